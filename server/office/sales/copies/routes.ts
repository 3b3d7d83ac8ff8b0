/** The handlers that copy and hide a sale, and dispose of its unsold lots. Source: docs/internals/spec/copies.md. */

import type { Clock } from '../../../../lib/runtime/clock.ts'
import { readPages } from '../../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { SaleId, ServerId } from '../../../../protocol/ids.ts'
import type { UnsoldLotsBody } from '../../../../protocol/office/copies.ts'
import { isOfAnyDemo } from '../../../../protocol/sales/demo.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { isPractice, practicePrefix } from '../../../../protocol/sales/practice.ts'
import { type Cluster, reads, type SaleView, saleFault } from '../../../../state-cluster/index.ts'
import { chooseListedAs } from '../../../engine/access/listed-as.ts'
import { findStanding, may } from '../../../engine/access/policy.ts'
import { findSale } from '../../../engine/access/sale-access.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { actorOf, identityOf, invalid } from '../../../engine/http/call-parts.ts'
import { derive } from '../../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { sendToBook } from '../../billing/find-book.ts'
import { tooManyLots } from '../../directory/seller-lots.ts'
import { readCopyOwner } from '../../directory/seller-standings.ts'
import { deriveIntentId, type IntentJob, type Intents } from '../../intents.ts'
import { findZone } from '../new-date.ts'
import { saleBody } from '../sale-bodies.ts'
import { copySaleTerms } from './copied-terms.ts'
import { abandonCopy, type Copying, copySome } from './copy-steps.ts'
import {
  abandonCarrying,
  type Carrying,
  carrySomeLots,
  type LotWork,
  type Marking,
  markSomeLots,
  nothingChanged,
  proposeStep,
} from './lot-steps.ts'

interface CopyContext {
  readonly clock: Clock
  readonly cluster: Cluster
  readonly config: Pick<ServerConfig, 'serverId'>
  readonly intents: Intents
}

/** `plain` has the handlers that delete a sale or a lot. They are wrapped here, so that a deleted lot goes back to its old sale. */
export function copyHandlers(
  { clock, cluster, config, intents }: CopyContext,
  plain: Pick<Handlers, 'deleteLot' | 'removeSale'>,
) {
  const context = { cluster, serverId: config.serverId as ServerId }
  const concerns = ({ from }: LotWork) => ({ saleId: from })
  const copying = intents.define<Copying>('copy_sale', {
    step: (work, id) => copySome(context, work, id),
    abandon: abandonCopy,
    concerns,
  })
  const moving = intents.define<Carrying>('move_lots', {
    step: (work, id) => carrySomeLots(context, work, id),
    abandon: abandonCarrying,
    concerns,
  })
  const marking = intents.define<Marking>('mark_lots', {
    step: (work, id) => markSomeLots(context, work, id),
    abandon: (state) => ({ state, isDone: true }),
    concerns,
  })
  return {
    copySale: (call, body, sale) => copySale(copying, call, sale, body, Math.round(clock.nowMs())),
    hideSale: (call, { hidden }, sale) => hideSale(call, sale, hidden),
    listUnsoldLots: (call, _, { id }) => listUnsold(call, id),
    moveLots: async (call, { lots, to, ...changes }, sale) =>
      (await refuseTarget(call, sale, to)) ??
      changeLots(moving, {
        ...beginWork(call, sale.id),
        ...limitReserves(call, sale),
        to,
        lots: lots ?? 'unsold',
        changes,
      }),
    returnLots: (call, { lots }, { id }) =>
      changeLots(marking, { ...beginWork(call, id), action: 'return', lots }),
    restoreLots: (call, { lots }, { id }) =>
      changeLots(marking, { ...beginWork(call, id), action: 'restore', lots }),
    deleteLot: async (call, body, sale) =>
      sendBackDeleted(marking, call, await plain.deleteLot(call, body, sale)),
    async removeSale(call, body, sale) {
      if (sale !== undefined && isPractice(sale.id)) await endPractice(call.cluster, sale.id)
      return sendBackDeleted(marking, call, await plain.removeSale(call, body, sale))
    },
  } satisfies Partial<Handlers>
}

function beginWork(call: Call, from: SaleId): LotWork {
  const { operator, requestId, subject } = actorOf(call)
  return { sender: { subject, requestId, operator }, from, result: nothingChanged }
}

function limitReserves({ identity }: Call, sale: SaleView): Pick<Carrying, 'hiddenReserves'> {
  if (may(identity, 'reserves.read', sale)) return {}
  return { hiddenReserves: may(identity, 'desk.read', sale) ? 'timed' : 'all' }
}

/** The content is part of the id, so another request with the same key is not mistaken for a retry. */
const identifyWork = ({ sender }: LotWork, content: unknown): string =>
  deriveIntentId(JSON.stringify(content), sender.subject, sender.requestId)

async function changeLots<Work extends LotWork>(job: IntentJob<Work>, work: Work): Promise<HttpAnswer> {
  return jsonAnswer(200, (await job.run(identifyWork(work, work), work)).result)
}

async function copySale(
  job: IntentJob<Copying>,
  call: Call,
  sale: SaleView,
  body: HttpBodyOf<'copySale'>,
  askedAtMs: number,
): Promise<HttpAnswer> {
  const { closesAt, guests, lots, practice } = body
  if (closesAt !== undefined && closesAt <= askedAtMs) return invalid('closesAt must be in the future')
  const detail = saleFault(copySaleTerms(sale.terms, body, askedAtMs, await findZone(call.cluster, sale)))
  if (detail !== undefined) return problemAnswer('terms_invalid', { detail })
  const work = beginWork(call, sale.id)
  const id = identifyWork(work, [sale.id, body])
  const to = `${practice ? practicePrefix : ''}${derive('copy', id)}` as SaleId
  // A copy of the demo's sale is the caller's own.
  const caller = identityOf(call)
  const listedAs = isOfAnyDemo(sale)
    ? chooseListedAs(caller)
    : await readCopyOwner(call.cluster, caller, sale)
  const { refusal, result } = await job.run(id, {
    ...work,
    ...(listedAs && { listedAs }),
    ...(findStanding(caller, sale) === 'independent' && { limitedId: sale.sellerId }),
    to,
    askedAtMs,
    wishes: body,
    changes: body,
    keepsGroups: true,
    ...limitReserves(call, sale),
    lots: lots === 'none' ? [] : lots,
    parts: [
      'settings',
      ...(guests ? ['guests' as const] : []),
      ...(lots === 'none' ? [] : ['lots' as const]),
    ],
  })
  if (refusal?.code === 'limit_exceeded' && refusal.field === 'lots')
    return problemAnswer('limit_exceeded', { detail: `the new sale lacks some lots, because ${tooManyLots}` })
  if (refusal !== undefined) return rejectionAnswer(refusal)
  const copy = await findSale(call, to)
  if (copy === undefined) return problemAnswer('sale_not_found')
  const { skipped, skippedCount } = result
  return jsonAnswer(
    201,
    { ...saleBody(copy, call.identity), skippedCount, skipped },
    { Location: `/sales/${to}` },
  )
}

async function refuseTarget(call: Call, source: SaleView, to: SaleId): Promise<HttpAnswer | undefined> {
  const { identity } = call
  const target = await findSale(call, to)
  if (target === undefined || to === source.id || !may(identity, 'lots.edit', target))
    return invalid('to must be another sale whose lots you may edit')
  if (isPractice(to) || isPractice(source.id))
    return invalid('lots cannot move into or out of a practice sale')
  if (target.terms.currency !== source.terms.currency)
    return invalid(`to must be a sale in ${source.terms.currency}`)
  return undefined
}

async function hideSale(call: Call, sale: SaleView, isHidden: boolean): Promise<HttpAnswer> {
  const reply = await sendToBook(call, sale, 'hide_sale', { isHidden })
  if (!reply.ok)
    return rejectionAnswer(reply, {
      details: { sale_not_over: 'a sale can be hidden once all its lots have ended' },
    })
  return jsonAnswer(200, saleBody((await findSale(call, sale.id)) ?? sale, call.identity))
}

async function listUnsold({ cluster }: Call, saleId: SaleId): Promise<HttpAnswer> {
  const pages = await readPages((after?: string) =>
    cluster.read(reads.leftLots, { saleId, ...(after && { after }) }),
  )
  const lots = pages
    .flatMap((page) => page.lots)
    .filter(({ isRelisted }) => !isRelisted)
    .map(({ isWithdrawn, lot, release, title }): UnsoldLotsBody['lots'][number] => {
      if (release === undefined) return { lot, title, status: isWithdrawn ? 'withdrawn' : 'unsold' }
      const { atMs: at, to: movedTo } = release
      return { lot, title, at, ...(movedTo ? { status: 'moved', movedTo } : { status: 'returned' }) }
    })
  return jsonAnswer(200, { lots })
}

/** Runs while the sale still exists, so that a retry can finish it. */
async function endPractice(cluster: Cluster, saleId: SaleId): Promise<void> {
  for (;;) {
    const reply = await proposeStep(cluster, saleId, { type: 'end_practice', saleId })
    if (!reply.ok || reply.type !== 'sale_progress' || reply.isDone) break
  }
  for (const groupId of cluster.groups) await cluster.propose(groupId, { type: 'discard_guests', saleId })
}

/** If the server dies before this, the old sale still lists the lots as moved, and staff can restore them there. */
async function sendBackDeleted(job: IntentJob<Marking>, call: Call, answer: HttpAnswer): Promise<HttpAnswer> {
  const saleId = call.params['id'] as SaleId
  if (answer.status !== 204 || isPractice(saleId)) return answer
  const deleted = (await call.cluster.read(reads.deletedReceipts, { saleId })).flatMap(
    (id) => lotOfId(id) ?? [],
  )
  for (const from of new Set(deleted.map((one) => one.saleId))) {
    const lots = deleted.filter((one) => one.saleId === from).map(({ number }) => number)
    const work: Marking = { ...beginWork(call, from), action: 'restore', lots, onlyFrom: saleId }
    await job.run(identifyWork(work, work), work)
  }
  return answer
}
