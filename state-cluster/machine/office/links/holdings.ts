/**
 * Lists what a person has in a sale: public bids on open lots, charges, money and a saved card.
 *
 * Written and sealed bids are left out, and a bid has an amount only while it is the lot's public price.
 * Source: docs/internals/spec.md GUEST12.
 */

import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../core/domain.ts'
import { listOpenLots } from '../../engine/auctions/sales/live/leader-name.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import { type Book, isLive } from '../billing/book.ts'
import { cardsOf, heldOf } from '../billing/cards/records.ts'
import { heldPledgesOf } from '../billing/guests/held-pledges.ts'
import type { PaymentRecorded } from '../billing/invoices/events.ts'
import { findInvoicing } from '../billing/invoices/follow.ts'
import { listFunds, type Origin } from '../billing/invoices/funds.ts'
import { freeDepositOf, invoicesOf } from '../billing/invoices/invoice.ts'
import { sumGross, sumOf } from '../billing/invoices/shares.ts'
import { countPublicBidders } from './link-paddles.ts'
import { type Charge, isPurchase, listCharges } from './move-charges.ts'

export interface Holding {
  readonly kind: 'bid' | 'purchase' | 'donation' | 'order' | 'charge' | 'payment' | 'deposit' | 'card'
  /** The record's id. A bid has that of its lot. */
  readonly id?: string
  readonly title?: string
  readonly lot?: string
  readonly amount?: number
  readonly method?: PaymentRecorded['method']
  readonly isCollected?: true
  /** A pledge that staff have not approved yet. */
  readonly isWaiting?: true
  /** Present if it is on the person's bill. */
  readonly charge?: Charge
}

const lineKinds = {
  donation: 'donation',
  item: 'order',
  shipping: 'charge',
  discount: 'charge',
  other: 'charge',
} as const

function listBids(paddle: Paddle): Holding[] {
  return listOpenLots([paddle])
    .filter((auction) => countPublicBidders(auction, [paddle]) > 0)
    .map(({ highBidder, id, price, terms }) => ({
      kind: 'bid',
      id,
      title: terms.title,
      lot: lotOfId(id)?.number ?? '',
      ...(highBidder?.id === paddle.bidderId && { amount: computeLotTotal(terms, price ?? 0) }),
    }))
}

/** What the charge costs after credits and discounts. */
function measureCharge(book: Book, { id, payerId, total }: Charge): number {
  const { byPayer, placements } = invoicesOf(book)
  const placed = placements.get(id)
  if (placed !== undefined) return sumGross(placed.invoice.leftOf(placed.position))
  return total + sumOf(byPayer.get(payerId)?.listDiscounts(id) ?? [], 'total')
}

function describeCharge(book: Book, charge: Charge): Holding {
  const common = { id: charge.id, amount: measureCharge(book, charge), charge }
  if (!isPurchase(charge)) return { ...common, kind: lineKinds[charge.kind], title: charge.description }

  const isCollected = findInvoicing(book, charge).collectedAtMs !== undefined
  return {
    ...common,
    kind: 'purchase',
    title: charge.title,
    lot: charge.lot ?? '',
    ...(isCollected && { isCollected }),
  }
}

/** Purchases of unknown charges, and pledges that wait for staff. */
function listUnbilled(book: Book, { bidderId }: Paddle): Holding[] {
  const { byPayer, waiting } = heldPledgesOf(book)
  const purchases = book.purchasesOf(bidderId).filter((one) => isLive(one) && one.hasUnknownCharges)
  const pledges = (byPayer.get(bidderId) ?? []).filter(({ id }) => waiting.has(id))
  return [
    ...purchases.map(({ id, lot = '', title }): Holding => ({ kind: 'purchase', id, title, lot })),
    ...pledges.map(
      ({ description: title, id, kind, total: amount }): Holding => ({
        kind: lineKinds[kind],
        id,
        title,
        amount,
        isWaiting: true,
      }),
    ),
  ]
}

/** Each payment once, less its refunds, on whichever of the person's invoices its money is now. */
function listPayments(book: Book, { bidderId }: Paddle): Holding[] {
  const sums = new Map<Origin, number>()
  for (const invoice of invoicesOf(book).byPayer.get(bidderId)?.invoices ?? [])
    for (const { held, origin } of listFunds(book, invoice.id))
      sums.set(origin, (sums.get(origin) ?? 0) + held)

  const invoiced = [...sums].map(([{ first }, amount]) => ({ id: first.id, method: first.method, amount }))
  const ahead = (cardsOf(book).byPayer.get(bidderId)?.payments ?? []).map((payment) => ({
    id: payment.recorded.id,
    method: payment.recorded.method,
    amount: heldOf(payment),
  }))
  return [...invoiced, ...ahead]
    .filter(({ amount }) => amount > 0)
    .map((one) => ({ ...one, kind: 'payment' }))
}

export function listHoldings({ cardPayers }: DomainState, book: Book, paddle: Paddle): Holding[] {
  const { bidderId, sale } = paddle
  const holdings = [
    ...listBids(paddle),
    ...listCharges(book, bidderId).map((charge) => describeCharge(book, charge)),
    ...listUnbilled(book, paddle),
    ...listPayments(book, paddle),
  ]

  const deposit = freeDepositOf(book, bidderId)
  if (deposit > 0) holdings.push({ kind: 'deposit', amount: deposit })
  if (cardPayers.cardOf(sale.id, bidderId) !== undefined) holdings.push({ kind: 'card' })
  return holdings
}
