/**
 * The steps of the intents that copy, move, return and restore lots. Each handles one page of the old sale.
 *
 * Source: docs/internals/spec.md MOVE1 to MOVE3.
 */

import { omit } from 'es-toolkit'
import type { AuctionId, SaleId, ServerId } from '../../../../protocol/ids.ts'
import type { LotChanges, LotsChangedBody } from '../../../../protocol/office/copies.ts'
import { lotIdOf, lotOfId, placeOfLot } from '../../../../protocol/sales/lots.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import {
  type Cluster,
  ClusterError,
  type Command,
  type LeftLot,
  type Reply,
  reads,
  type SaleView,
  type StaffTerms,
  termsOfSection,
} from '../../../../state-cluster/index.ts'
import { copyLotTerms } from './copied-terms.ts'

export interface StepContext {
  readonly cluster: Cluster
  readonly serverId: ServerId
}

export interface LotWork {
  readonly sender: Extract<Command, { readonly type: 'release_lot' }>['sender']
  readonly from: SaleId
  readonly result: LotsChangedBody
  /** The number of the last lot that was handled. */
  readonly after?: string | undefined
}

export interface Carrying extends LotWork {
  readonly to: SaleId
  readonly lots: 'all' | 'unsold' | readonly string[]
  readonly changes: LotChanges
  /** Set for a new sale. In an existing one, other lots may have a closing group of the same name. */
  readonly keepsGroups?: true
  /** One more step remains, which takes back the lots of the current page. Earlier pages stay moved. */
  readonly isAbandoned?: true
  /** The reserves that the sender may not see: all, or those outside live sections. Absent: none. */
  readonly hiddenReserves?: 'all' | 'timed'
}

export interface Marking extends LotWork {
  readonly action: 'return' | 'restore'
  readonly lots: readonly string[]
  /** Restores only the lots that are in this sale. */
  readonly onlyFrom?: SaleId
}

/** `refusal` is absent if the lot was changed. */
interface Outcome {
  readonly lot: string
  readonly refusal: string | undefined
}

export const nothingChanged: LotsChangedBody = { changed: 0, skippedCount: 0, skipped: [] }
const skippedListed = 50

const causes: Readonly<Record<string, string>> = {
  not_unsold: 'it is sold, still open, or has already left this sale',
  not_released: 'it has not left this sale',
  in_use: 'the other sale is offering it, or has sold or passed it on: withdraw it there first',
  held: 'staff have put it on hold in the other sale: move it from there, which keeps the hold',
  recalled: 'it was taken back into the sale that it came from',
  sale_not_found: 'the other sale no longer exists',
  not_the_seller: 'you no longer work on the other sale',
  limit_exceeded: 'the other sale has no room for more lots',
  hidden_reserve: 'it has a reserve that you cannot see: ask a manager, the seller or an operator',
  terms_invalid: 'its terms do not fit the other sale',
}

/** Throws if the outcome is not known, so that the step is retried. */
export async function proposeStep(cluster: Cluster, saleId: SaleId, command: Command): Promise<Reply> {
  const reply = await cluster.propose(cluster.groupOf(saleId as string as AuctionId), command)
  if (!reply.ok && reply.code === 'outcome_unknown')
    throw new ClusterError('unavailable', `${command.type} must be repeated`)
  return reply
}

const readRefusal = (reply: Reply): string | undefined => (reply.ok ? undefined : (reply.field ?? reply.code))

function advance<Work extends LotWork>(work: Work, outcomes: readonly Outcome[], after: string | undefined) {
  const { changed, skipped, skippedCount } = work.result
  const refused = outcomes.flatMap(({ lot, refusal }) =>
    refusal === undefined ? [] : [{ lot, detail: causes[refusal] ?? refusal }],
  )
  const result = {
    changed: changed + outcomes.length - refused.length,
    skippedCount: skippedCount + refused.length,
    skipped: [...skipped, ...refused].slice(0, skippedListed),
  }
  return { state: { ...work, result, after }, isDone: after === undefined }
}

/** The numbers that belong to a page, whether or not the sale has such lots. */
function listOnPage(lots: readonly string[], after: string | undefined, last: string | undefined): string[] {
  return [...new Set(lots)].filter(
    (lot) =>
      (after === undefined || placeOfLot(lot) > placeOfLot(after)) &&
      (last === undefined || placeOfLot(lot) <= placeOfLot(last)),
  )
}

/** A lot that this move has already released still counts as unsold, because the step may be a repeat. */
function chooseWay(
  { from, lots, to }: Carrying,
  moveId: string,
  lot: string,
  left: LeftLot | undefined,
): 'move' | 'copy' | undefined {
  if (typeof lots !== 'string') return lots.includes(lot) ? 'move' : undefined
  if (left === undefined) return lots === 'all' ? 'copy' : undefined
  if (left.isWithdrawn || left.isRelisted || (left.release?.moveId ?? moveId) !== moveId) return undefined
  return isPractice(from) || isPractice(to) ? 'copy' : 'move'
}

/** Reads a page of lots with their terms. The two reads may end at different lots, and the shorter one counts. */
async function readPage(cluster: Cluster, { after, from: saleId }: LotWork) {
  const start = { saleId, ...(after !== undefined && { after }) }
  const [catalogue, left] = await Promise.all([
    cluster.read(reads.catalogue, { ...start, limit: 100 }),
    cluster.read(reads.leftLots, start),
  ])
  const [next] = [catalogue?.next ?? [], left.next ?? []]
    .flat()
    .sort((one, other) => (placeOfLot(one) < placeOfLot(other) ? -1 : 1))
  const lots = (catalogue?.lots ?? [])
    .map((one) => ({ ...one, lot: lotOfId(one.id)?.number ?? '' }))
    .filter(({ lot }) => next === undefined || placeOfLot(lot) <= placeOfLot(next))
  return { lots, left: new Map(left.lots.map((one) => [one.lot, one])), next }
}

/** In the other sale, the sender may have more rights, or could arrange to. A practice sale gets no reserves. */
function wouldShowReserve(
  { hiddenReserves, to }: Carrying,
  source: SaleView,
  lot: StaffTerms['terms'],
): boolean {
  if (lot.reserve === undefined || hiddenReserves === undefined || isPractice(to)) return false
  return hiddenReserves === 'all' || termsOfSection(source.terms, lot.section).mode !== 'live'
}

export function abandonCarrying<Work extends Carrying>(
  work: Work,
): { readonly state: Work; readonly isDone: false } {
  return { state: { ...work, isAbandoned: true }, isDone: false }
}

/** A lot may have left its sale without arriving in the other. */
async function takeBackPage(cluster: Cluster, work: Carrying, moveId: string): Promise<void> {
  const { after, from: saleId } = work
  const { lots } = await cluster.read(reads.leftLots, { saleId, ...(after !== undefined && { after }) })
  const released = lots.filter(({ release }) => release?.moveId === moveId)
  await Promise.all(released.map(({ lot }) => restore(cluster, work, lot, { moveId, to: work.to })))
}

export async function carrySomeLots<Work extends Carrying>(
  { cluster, serverId }: StepContext,
  work: Work,
  moveId: string,
) {
  const { changes, from, sender, to } = work
  if (work.isAbandoned) {
    await takeBackPage(cluster, work, moveId)
    return advance(work, [], undefined)
  }
  const [source, target] = await Promise.all([from, to].map((saleId) => cluster.read(reads.sale, { saleId })))
  if (source === undefined) return advance(work, [], undefined)
  const { left, lots, next } = await readPage(cluster, work)
  const chosen = lots
    .map((one) => ({ ...one, way: chooseWay(work, moveId, one.lot, left.get(one.lot)) }))
    .filter(({ way }) => way !== undefined)
  // All releases come first, so that the lots arrive in catalogue order.
  const refusals = await Promise.all(
    chosen.map(async ({ id: auctionId, terms, way }) => {
      if (wouldShowReserve(work, source, terms)) return 'hidden_reserve'
      if (way !== 'move') return undefined
      return readRefusal(
        await proposeStep(cluster, from, { type: 'release_lot', auctionId, sender, moveId, to }),
      )
    }),
  )
  const outcomes = chosen.map(
    async ({ consignor, formerTexts, id, lot, private: fields, terms, way }, at): Promise<Outcome> => {
      if (refusals[at] !== undefined) return { lot, refusal: refusals[at] }
      const carried = work.keepsGroups ? terms : omit(terms, ['closingGroup'])
      const holdReason = way === 'move' ? left.get(lot)?.holdReason : undefined
      const reply = await proposeStep(cluster, to, {
        type: 'receive_lot',
        saleId: to,
        sender,
        moveId,
        from: id,
        serverId,
        private: fields,
        terms: copyLotTerms(
          isPractice(to) ? omit(carried, ['reserve', 'hidesReserve']) : carried,
          source.terms,
          (target ?? source).terms,
          changes,
        ),
        ...(changes.firstLot !== undefined && { firstLot: changes.firstLot }),
        ...(holdReason !== undefined && { holdReason }),
        ...(consignor && { consignorId: consignor.id }),
        ...(formerTexts && { formerTexts }),
      })
      if (!reply.ok && way === 'move') await restore(cluster, work, lot, { moveId, to })
      return { lot, refusal: readRefusal(reply) }
    },
  )
  const unknown = listOnPage(typeof work.lots === 'string' ? [] : work.lots, work.after, next)
    .filter((lot) => !chosen.some((one) => one.lot === lot))
    .map((lot) => ({ lot, refusal: 'the sale has no such lot' }))
  return advance(work, [...(await Promise.all(outcomes)), ...unknown], next)
}

/** The other sale gives the lot up before this one gets it back. Resolves with the refusal, if there is one. */
async function restore(
  cluster: Cluster,
  { from, sender }: LotWork,
  lot: string,
  { moveId, to }: { readonly moveId: string; readonly to?: SaleId },
): Promise<string | undefined> {
  const lotId = lotIdOf(from, lot)
  const refusal =
    to &&
    readRefusal(
      await proposeStep(cluster, to, { type: 'recall_lot', saleId: to, sender, moveId, from: lotId }),
    )
  return (
    refusal ?? readRefusal(await proposeStep(cluster, from, { type: 'restore_lot', lotId, sender, moveId }))
  )
}

export async function markSomeLots({ cluster }: StepContext, work: Marking, moveId: string) {
  const { action, after, from, onlyFrom, sender } = work
  const page = await cluster.read(reads.leftLots, { saleId: from, ...(after !== undefined && { after }) })
  async function mark(lot: string): Promise<string | undefined> {
    const left = page.lots.find((one) => one.lot === lot)
    if (left === undefined) return action === 'return' ? 'not_unsold' : 'not_released'
    if (action === 'return')
      return readRefusal(
        await proposeStep(cluster, from, {
          type: 'release_lot',
          auctionId: lotIdOf(from, lot),
          sender,
          moveId,
        }),
      )
    const { release } = left
    // A lot that is already back counts as restored, because the step may be a repeat.
    if (release === undefined || (onlyFrom ?? release.to) !== release.to) return undefined
    return release.isRecalled ? 'recalled' : await restore(cluster, work, lot, release)
  }
  const outcomes = listOnPage(work.lots, after, page.next).map(async (lot) => ({
    lot,
    refusal: await mark(lot),
  }))
  return advance(work, await Promise.all(outcomes), page.next)
}
