/** The handlers that change all lots of a sale. Source: docs/internals/spec.md WHOLE1 to WHOLE5, DATE5. */
import type { SaleId } from '../../../protocol/ids.ts'
import type { SaleChangeBody } from '../../../protocol/sales/sale-answers.ts'
import { otherLots } from '../../../protocol/sales/sale-modes.ts'
import { type AuctionView, type Command, noSection, type Reply } from '../../../state-cluster/index.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import { guardEnding } from '../../engine/auctions/ending-guard.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { type DateMove, planExtension, planMove } from './new-date.ts'
import { groupOf } from './routes.ts'
import { saleBody } from './sale-bodies.ts'

type Control = Pick<
  Extract<Command, { type: 'control_sale' }>,
  'action' | 'endedWithinMs' | 'reason' | 'section' | 'spanMs' | 'version' | 'withdraws'
>

export const wholeSaleHandlers = {
  async extendSale(call, { byMs, ...body }, sale) {
    const move = body.section === undefined ? await planExtension(call.cluster, sale, byMs) : undefined
    if (move === undefined) return control(call, sale.id, { ...body, action: 'extend', spanMs: byMs })
    return moveDate(call, sale.id, { ...move, request: { act: 'extend_sale', wish: `${byMs}` } }, body)
  },
  async moveSale(call, { from, to, ...body }, sale) {
    const move =
      from === undefined
        ? { shifts: [], seenVersion: sale.version ?? 1, postponedToMs: to }
        : await planMove(call.cluster, sale, from, to)
    return moveDate(call, sale.id, { ...move, request: { act: 'move_sale', wish: `${from} ${to}` } }, body)
  },
  pauseSale: (call, body, { id }) => control(call, id, { ...body, action: 'pause' }),
  resumeSale: (call, body, { id }) => control(call, id, { ...body, action: 'resume' }),
  async closeSale(call, { unlessReconnecting, withdraw, ...body }, { id: saleId }) {
    const includes = (lot: AuctionView): boolean =>
      body.section === undefined || body.section === (lot.section ?? otherLots)
    return (
      (await guardEnding(call.cluster, { within: { saleId }, includes }, unlessReconnecting)) ??
      control(call, saleId, { ...body, action: 'close', ...(withdraw && { withdraws: true }) })
    )
  },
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
  return respond(
    call,
    saleId,
    await finishTask(call, saleId, { type: 'control_sale', ...actorOf(call), saleId, ...fields }),
  )
}

async function moveDate(
  call: Call,
  saleId: SaleId,
  move: DateMove,
  body: Pick<Control, 'reason' | 'version'>,
): Promise<HttpAnswer> {
  const reply = await finishTask(call, saleId, {
    type: 'edit_sale',
    ...actorOf(call),
    saleId,
    patch: {},
    move,
    ...body,
  })
  return respond(call, saleId, reply.ok && reply.type === 'sale' ? await finishTask(call, saleId) : reply)
}

async function respond(call: Call, saleId: SaleId, reply: Reply): Promise<HttpAnswer> {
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
