/**
 * Remembers a sale's earlier charges, so that no buyer pays a higher premium or fee than applied when they bid.
 *
 * Source: docs/internals/spec.md RATES1.
 */
import { count, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import { applyBands, type Charges } from '../../../../../protocol/sales/charges.ts'
import type { ByType } from '../../../core/command.ts'
import type { Auction, Bidder } from '../../../engine/auctions/auction.ts'
import { charges } from '../../../engine/auctions/sales/commands.ts'
import type { Book, BookPart } from '../book.ts'
import { onlyStaff } from '../concerns.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

/** The charges `before` applied up to and including this version of the conditions. */
export const ratesCorrected = bookEvent('rates_corrected', 432, {
  conditionsVersion: count,
  before: charges,
}).concerns(onlyStaff)
/** The winning bid of this purchase was placed under an earlier version of the conditions. */
export const earlierRatesKept = bookEvent('earlier_rates_kept', 433, {
  purchaseId: recordId,
  conditionsVersion: count,
}).concerns(onlyStaff)

export const agreedRateEvents = [ratesCorrected, earlierRatesKept] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof agreedRateEvents> {}
}

/** Says under which conditions a lot was bought: by their version, or as an existing purchase was. */
export type Agreement = { readonly conditionsVersion: number } | { readonly purchaseId: string }

interface RateHistory {
  readonly corrections: VariantOf<typeof ratesCorrected>[]
  /** By purchase. Those from before the first correction are absent, and count as version 1. */
  readonly versions: Map<string, number>
}

const rateHistory: BookPart<RateHistory> = {
  create: () => ({ corrections: [], versions: new Map() }),
  fold({ corrections, versions }, event) {
    const latest = corrections.at(-1)
    if (event.type === 'rates_corrected') corrections.push(event)
    else if (event.type === 'earlier_rates_kept') versions.set(event.purchaseId, event.conditionsVersion)
    else if (event.type === 'purchase_recorded' && latest !== undefined) {
      const { id, replaces = '', via } = event
      versions.set(id, via === 'correction' ? (versions.get(replaces) ?? 1) : latest.conditionsVersion + 1)
    }
  },
}

/** Returns `undefined` if the charges have not changed since the agreement. */
function findAgreed(book: Book, agreement: Agreement): Charges | undefined {
  const { corrections, versions } = book.part(rateHistory)
  const version =
    'purchaseId' in agreement ? (versions.get(agreement.purchaseId) ?? 1) : agreement.conditionsVersion
  return corrections.find(({ conditionsVersion }) => version <= conditionsVersion)?.before
}

/** The current charges, with the agreed premium and fee where those are lower at this price. */
export function capCharges(
  book: Book,
  current: Charges,
  agreement: Agreement | undefined,
  price: Amount,
): Charges {
  const agreed = agreement && findAgreed(book, agreement)
  if (agreed === undefined) return current
  const { premium } =
    applyBands(agreed.premium, price) < applyBands(current.premium, price) ? agreed : current
  return { ...current, premium, feePerLot: Math.min(agreed.feePerLot, current.feePerLot) }
}

/** The version of the winning bid, if the charges have changed since. A buyer named at the hammer takes over the room's bid. */
export function findEarlierBid(
  book: Book,
  { bidders, lot }: Auction,
  winner: Bidder,
): { readonly conditionsVersion: number } | undefined {
  if ((book.sale?.conditionsVersion ?? 1) === 1 || lot?.named?.onPaper) return undefined
  const alias = lot?.named?.highBidder ?? winner.alias
  const agreement = { conditionsVersion: bidders[alias - 1]?.binding?.conditionsVersion ?? 1 }
  return findAgreed(book, agreement) && agreement
}
