/** The handlers that change all lots of a sale. Source: docs/reference/spec.md WHOLE1 to WHOLE5. */
import type { SaleId } from '../../../protocol/ids.ts'
import type { SaleChangeBody } from '../../../protocol/sale-answers.ts'
import { otherLots } from '../../../protocol/sale-modes.ts'
import { type Command, noSection } from '../../../state-cluster/index.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { groupOf } from './routes.ts'
import { saleBody } from './sale-bodies.ts'

type Control = Pick<
  Extract<Command, { type: 'control_sale' }>,
  'action' | 'endedWithinMs' | 'reason' | 'section' | 'spanMs' | 'version'
>

export const wholeSaleHandlers = {
  extendSale: (call, { byMs, ...body }, { id }) =>
    control(call, id, { ...body, action: 'extend', spanMs: byMs }),
  pauseSale: (call, body, { id }) => control(call, id, { ...body, action: 'pause' }),
  resumeSale: (call, body, { id }) => control(call, id, { ...body, action: 'resume' }),
  closeSale: (call, body, { id }) => control(call, id, { ...body, action: 'close' }),
  reopenSale: (call, { forMs, ...body }, { id }) =>
    control(call, id, { ...body, action: 'reopen', spanMs: forMs }),
} satisfies Partial<Handlers>

/** Proposes `first`, and then further steps until the sale's task is done. Bids are applied between the steps. */
export async function finishTask(
  { cluster, span }: Call,
  saleId: SaleId,
  first?: Command,
): ReturnType<typeof propose> {
  const step = { type: 'continue_sale_task', saleId } as const
  for (let command: Command = first ?? step; ; command = step) {
    const reply = await propose(cluster, groupOf(cluster, saleId), command, span)
    if (!reply.ok || reply.type !== 'sale_progress' || reply.isDone) return reply
  }
}

async function control(call: Call, saleId: SaleId, { section, ...rest }: Control): Promise<HttpAnswer> {
  const fields = {
    ...rest,
    ...(section !== undefined && { section: section === otherLots ? noSection : section }),
  }
  const reply = await finishTask(call, saleId, { type: 'control_sale', ...actorOf(call), saleId, ...fields })
  if (!reply.ok) return rejectionAnswer(reply)
  const sale = await findSale(call, saleId)
  if (sale === undefined || reply.type !== 'sale_progress') return problemAnswer('sale_not_found')
  const { changed, skipped, skippedCount } = reply
  return jsonAnswer(200, {
    sale: saleBody(sale, call.identity),
    changed,
    skippedCount,
    skipped,
  } satisfies SaleChangeBody)
}
