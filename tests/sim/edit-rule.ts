/**
 * The reference model of an edit, and the edits that the workload sends.
 *
 * It covers the title, opening bid, reserve, duration and fee, and shares no code with the state machine.
 *
 * Source: docs/internals/spec.md EDIT1 to EDIT7.
 */

import type { Random } from '../../lib/runtime/random.ts'
import type {
  AuctionTerms,
  Command,
  Reply,
  StreamEvent,
  TermsPatch,
} from '../../state-cluster/machine/index.ts'
import { takesAdvanceBids } from './live-rule.ts'
import { areLawful, hasEnded, type ModelLot, takesAbsentee } from './model-lot.ts'

type Edit = Extract<Command, { type: 'edit_auction' }>
type Refusal = Extract<Reply, { ok: false }>

const reserveCutsMax = 3

/** The title is always new, so every accepted edit is a version. Many edits are too late, or invalid. */
export function drawPatch({ isLot, price, terms }: ModelLot, random: Random, title: string): TermsPatch {
  const roll = random.unit()
  if (terms.format === 'dutch' || roll < 0.15) return { title }
  if (roll < 0.3) return { title, openingBid: Math.max(1, terms.openingBid + random.below(600) - 200) }
  if (roll < 0.45) return { title, durationMs: Math.max(1, terms.durationMs + random.below(9_000) - 6_000) }
  if (roll < 0.55) return isLot ? { title, lotFee: random.below(400) } : { title, reserve: null }
  const reserve = terms.reserve ?? (price ?? terms.openingBid) + 3_000
  return { title, reserve: Math.max(1, reserve + random.below(2_400) - 1_600) }
}

function merge(before: AuctionTerms, { lotFee, reserve, ...patch }: TermsPatch): AuctionTerms {
  const terms = { ...before, ...patch } as AuctionTerms
  if (typeof lotFee === 'number')
    return { ...terms, lotTerms: { related: [], ...before.lotTerms, fee: lotFee } }
  if (reserve !== null) return reserve === undefined ? terms : { ...terms, reserve }
  const { hidesReserve: _, reserve: __, ...rest } = terms
  return rest
}

const refusal = (code: Refusal['code'], field: string): Refusal => ({ ok: false, code, field })

/** What the auditor must emit for an accepted edit. */
interface Edited {
  readonly ok: true
  readonly fields: readonly string[]
  readonly voidsBids: boolean
  readonly isCorrection: boolean
}

/** Applies an edit whose sender may manage the lot, or refuses it. */
export function editLot(
  lot: ModelLot,
  { patch, reason, version }: Edit,
  atMs: number,
  meetReserve: () => void,
): Edited | Refusal {
  const { closesAt, price, seq, terms: before } = lot
  if (version !== undefined && version !== lot.version) return { ok: false, code: 'state_changed', seq }
  const terms = merge(before, lot.liveSale ? { ...patch, durationMs: before.durationMs } : patch)
  if (!areLawful(terms)) return refusal('terms_invalid', terms.format === 'english' ? 'buyNow' : 'reserve')
  if (hasEnded(lot) || (lot.status === 'open' && atMs >= closesAt))
    return { ok: false, code: 'auction_closed', closesAt, seq }
  const valuesOf = (one: AuctionTerms) => ({ ...one, lotFee: one.lotTerms?.fee })
  const fields = (['durationMs', 'lotFee', 'openingBid', 'reserve', 'title'] as const).filter(
    (name) => valuesOf(before)[name] !== valuesOf(terms)[name],
  )
  const isLocked = price !== undefined || lot.hidden?.isRevealing === true
  const refused = isLocked ? correct(lot, terms, fields, reason) : undefined
  if (refused !== undefined) return refused
  const nextClose = closesAt + terms.durationMs - before.durationMs
  if (lot.status !== 'scheduled' && nextClose <= (lot.pausedAt ?? atMs))
    return refusal('terms_invalid', 'durationMs')
  const mayWait = takesAbsentee(lot) || (takesAdvanceBids(lot) && price === undefined)
  const mayHide = lot.twin.isSealed ? lot.status !== 'scheduled' || lot.version > 1 : mayWait
  const costsMore =
    (terms.lotTerms?.fee ?? 0) > (before.lotTerms?.fee ?? 0) ||
    (lot.hidden !== undefined && terms.openingBid > before.openingBid)
  const voidsBids = mayHide && costsMore
  if (voidsBids) voidBids(lot)
  Object.assign(lot, { terms, closesAt: nextClose, version: lot.version + 1 })
  lot.units?.setTerms(terms)
  meetReserve()
  if (lot.price !== price || fields.includes('openingBid')) lot.askedFor = undefined
  const shown = fields.filter((name) => name !== 'reserve' || !before.hidesReserve)
  const isCorrection = shown.length > 0 && (isLocked || mayHide || reason !== undefined)
  if (isCorrection) lot.correctedIn = lot.version
  return { ok: true, fields: shown, voidsBids, isCorrection }
}

export function bind(lot: ModelLot, key: string): void {
  lot.bound.set(key, { version: lot.version, seq: lot.seq })
}

/** Whether a correction lets this bidder withdraw something now. */
export function isReleased(lot: ModelLot, subject: string, atMs: number): boolean {
  const isEarlier = (key: string): boolean => (lot.bound.get(key)?.version ?? 1) < (lot.correctedIn ?? 1)
  const { hidden, price, status, twin, units } = lot
  if (hasEnded(lot) || (status === 'open' && atMs >= lot.closesAt)) return false
  if (units !== undefined) return units.bidsOf(subject).some((bid) => isEarlier(`${subject} ${bid.price}`))
  const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
  if (own === undefined || !isEarlier(subject)) return false
  if (twin.isSealed) return twin.ranks === undefined && hidden?.isRevealing !== true
  return twin.highBid(lot)?.bidder === subject && own.max !== price
}

/** Cuts the leader's maximum to the price, also in what a retraction would restore. It keeps winning a tie. */
export function cutMaximum(lot: ModelLot, subject: string, max = lot.price as number): void {
  const sign = lot.terms.format === 'reverse' ? -1 : 1
  for (const bid of lot.log ?? [])
    if (bid.by === subject && bid.max > max)
      Object.assign(bid, { max, isCut: true, placedMax: bid.placedMax ?? bid.max })
  for (const offers of [lot.offers, lot.undo?.offers ?? []]) {
    const own = offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
    if (own !== undefined && (own.max - max) * sign > 0) Object.assign(own, { max, reachedAt: 0.5 })
  }
}

/** The rules for an edit after a public bid. */
function correct(
  lot: ModelLot,
  { format, reserve }: AuctionTerms,
  fields: readonly string[],
  reason?: string,
): Refusal | undefined {
  const isHarder = (one: number, other: number): boolean => (format === 'reverse' ? one < other : one > other)
  const { price, terms: before } = lot
  const isEased = reserve === undefined || (before.reserve !== undefined && isHarder(before.reserve, reserve))
  const locked = fields.find((name) => name !== 'title' && (name !== 'reserve' || !isEased))
  if (locked !== undefined) return refusal('terms_locked', locked)
  if (reason === undefined) return refusal('reason_required', 'reason')
  if (
    !fields.includes('reserve') ||
    reserve === undefined ||
    price === undefined ||
    !isHarder(reserve, price)
  )
    return undefined
  if (lot.reserveCuts === reserveCutsMax) return refusal('limit_exceeded', 'reserve')
  lot.reserveCuts += 1
  return undefined
}

function voidBids(lot: ModelLot): void {
  for (const offer of lot.offers) Object.assign(offer, { max: 0, reachedAt: 0 })
  lot.left.clear()
  lot.hidden?.of.clear()
  lot.bidCount = 0
}

/** The part of `auction_edited` that the auditor predicts. */
export function summariseEdit(
  event: Extract<StreamEvent, { type: 'auction_edited' }>,
): Record<string, unknown> {
  const { atMs, auction, auctionId, correction, fields, seq, type } = event
  const { closesAt, openingBid, price, reserve, title, version } = auction
  const voidsBids = correction?.voidsBids === true
  return {
    type,
    auctionId,
    seq,
    atMs,
    fields,
    voidsBids,
    closesAt,
    openingBid,
    price,
    reserve,
    title,
    version,
  }
}
