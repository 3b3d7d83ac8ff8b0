/**
 * Finds what staff have entered under a paddle's number, and so may belong to whoever held the printed paddle.
 *
 * What a guest did on their own phone is never among it, nor is a written bid, which is left by name.
 * Source: docs/internals/spec.md GUEST9.
 */

import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../../protocol/money.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { takesHandOver } from '../../engine/auctions/corrections/hand-over-lead.ts'
import { listOpenLots } from '../../engine/auctions/sales/live/leader-name.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import type { Book, Purchase } from '../billing/book.ts'
import { retax } from '../billing/giving/lines.ts'
import { heldPledgesOf } from '../billing/guests/held-pledges.ts'
import type { InvoiceLineAdded } from '../billing/invoices/events.ts'
import { wasMoved } from '../billing/invoices/inherit.ts'
import { invoicesOf } from '../billing/invoices/invoice.ts'
import { chargesFor, factsOfPurchase, type PurchaseCharges } from '../billing/purchases.ts'
import { isPurchase, isSettling, listCharges } from './move-charges.ts'

export type StaffEntry = {
  /** The id of the purchase or pledge. A bid has its lot's id and its `seq`. */
  readonly id: string
  readonly from: Paddle
  readonly to: Paddle
  /** What `to` would owe for it. For a bid, its amount. */
  readonly amount: Amount
  /** When it was first entered. Absent for a bid. */
  readonly atMs?: number
  /** Why it cannot move. With the feature `one_answer`, a paid entry moves and leaves its payment behind. */
  readonly obstacle?: 'paid' | 'running'
} & (
  | { readonly kind: 'purchase'; readonly purchase: Purchase; readonly charges: PurchaseCharges }
  | { readonly kind: 'pledge'; readonly line: InvoiceLineAdded }
  | { readonly kind: 'bid'; readonly auction: Auction }
)

const isInParty = ({ party }: Paddle, id: string | undefined): boolean =>
  party.some(({ bidderId }) => bidderId === id)

/** The purchase with which this buyer got the lot, before any correction of its price and any link. */
function findFirstPurchase(book: Book, purchase: Purchase): Purchase {
  for (let later = purchase; ;) {
    const earlier = book.purchase(later.replaces ?? '')
    if (earlier === undefined || !(earlier.bidderId === later.bidderId || wasMoved(book, later))) return later
    later = earlier
  }
}

function wasSoldByStaff({ auctions }: DomainState, first: Purchase, from: Paddle): boolean {
  if (first.via === 'paper') return true
  if (first.by !== undefined) return first.by !== first.bidderId && !isInParty(from, first.by)
  const lot = auctions.get(first.auctionId)?.lot
  return lot?.named !== undefined || lot?.floorLeads === true
}

function findFirstLine(book: Book, line: InvoiceLineAdded): InvoiceLineAdded {
  for (let later = line; ;) {
    const earlier = invoicesOf(book).lines.get(later.replaces ?? '')
    if (earlier?.type !== 'invoice_line_added') return later
    later = earlier
  }
}

/** A pledge that waited for approval names the member of staff who approved it, but is the guest's own. */
const wasPledgedByStaff = (book: Book, { by, id, kind, payerId }: InvoiceLineAdded, from: Paddle): boolean =>
  (kind === 'donation' || kind === 'item') &&
  by !== payerId &&
  !isInParty(from, by) &&
  !heldPledgesOf(book).byId.has(id)

function listChargeEntries(state: DomainState, book: Book, from: Paddle, to: Paddle): StaffEntry[] {
  return from.party
    .flatMap(({ bidderId }) => listCharges(book, bidderId))
    .flatMap((charge): StaffEntry[] => {
      const entry = {
        id: charge.id,
        from,
        to,
        ...(!state.group.has('one_answer') && isSettling(book, charge) && { obstacle: 'paid' as const }),
      }
      if (isPurchase(charge)) {
        const first = findFirstPurchase(book, charge)
        const charges = chargesFor(book, factsOfPurchase(charge), to.bidderId, charge.price)
        if (charges === undefined || !wasSoldByStaff(state, first, from)) return []
        const amount = charge.price + charges.premium + charges.tax + charges.fee
        return [{ ...entry, kind: 'purchase', purchase: charge, charges, amount, atMs: first.soldAtMs }]
      }
      const first = findFirstLine(book, charge)
      if (!wasPledgedByStaff(book, first, from)) return []
      const line = { ...charge, ...(from.isTaxExempt !== to.isTaxExempt && retax(book, charge, to)) }
      return [{ ...entry, kind: 'pledge', line, amount: line.total, atMs: first.atMs }]
    })
}

function listBidEntries(from: Paddle, to: Paddle, atMs: number): StaffEntry[] {
  return listOpenLots(from.party)
    .filter(({ highBidder, lot }) => lot?.floorLeads === true && isInParty(from, highBidder?.id))
    .map((auction) => ({
      kind: 'bid',
      id: `${auction.id}@${auction.highBidder?.maxSeq}`,
      from,
      to,
      auction,
      amount: computeLotTotal(auction.terms, auction.price ?? 0),
      ...(!takesHandOver(auction, atMs) && { obstacle: 'running' as const }),
    }))
}

/** Both paddles must be main ones. */
export function listStaffEntries(
  state: DomainState,
  book: Book,
  [one, other]: readonly [Paddle, Paddle],
  atMs: number,
): StaffEntry[] {
  const listFrom = (from: Paddle, to: Paddle): StaffEntry[] => [
    ...listChargeEntries(state, book, from, to),
    ...listBidEntries(from, to, atMs),
  ]
  return [...listFrom(one, other), ...listFrom(other, one)]
}
