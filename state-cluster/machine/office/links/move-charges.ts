/**
 * Moves purchases, pledges and extra lines from one person's bill to another's. Invoiced ones are credited, and wait for a new invoice.
 *
 * Source: docs/internals/spec.md COUPLE4 to COUPLE6.
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import { purchasesPerStep } from '../../../../protocol/office/billing/resale-terms.ts'
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import { type Book, isLive, type Purchase } from '../billing/book.ts'
import { isPrepaid } from '../billing/cards/cover.ts'
import { cancelLine, retax, writeLine } from '../billing/giving/lines.ts'
import { asOneCorrection } from '../billing/invoices/cancel.ts'
import type { InvoiceLineAdded } from '../billing/invoices/events.ts'
import { invoicesOf, type Line } from '../billing/invoices/invoice.ts'
import { applyChanges, findMovedCharges } from '../billing/resale/corrections.ts'

export type Charge = Purchase | InvoiceLineAdded

export const isPurchase = (charge: Charge): charge is Purchase => 'via' in charge

export const isInvoiced = (book: Book, { id }: Charge): boolean => invoicesOf(book).placements.has(id)

/** Whether money or goods have changed hands for the charge's invoice. */
export function isSettling(book: Book, charge: Charge): boolean {
  const invoice = invoicesOf(book).placements.get(charge.id)?.invoice
  if (invoice !== undefined) return invoice.held > 0 || invoice.collected.size > 0
  return isPurchase(charge) && isPrepaid(book, charge)
}

/** Whether a link takes a charge to the shared bill. A merge that moves the money takes paid charges too. */
export const movesWithLink = (book: Book, charge: Charge, movesMoney: boolean): boolean =>
  movesMoney || !isSettling(book, charge)

/** Everything that a person is charged. A discount on a purchase is left out, because it follows that purchase. */
export function listCharges(book: Book, payerId: SubjectId): Charge[] {
  const account = invoicesOf(book).byPayer.get(payerId)
  const invoiced = (account?.invoices ?? []).flatMap((invoice) =>
    invoice.lines.flatMap((line, position) => {
      if (line.type !== 'invoice_line_added' || line.kind === 'discount' || invoice.cancelled.has(position))
        return []
      const { price, tax } = invoice.leftOf(position)
      return price > 0 ? [{ ...line, price, tax, total: price + tax }] : []
    }),
  )
  return [
    ...book
      .purchasesOf(payerId)
      .filter((one) => isLive(one) && !one.hasUnknownCharges && one.payerId === one.bidderId),
    ...invoiced,
    ...[...(account?.lines.values() ?? [])].filter(({ appliesTo }) => appliesTo === undefined),
  ]
}

/** Whether one of these people won or pledged the charge, or was billed for it first. */
export function comesFrom(
  { auctions }: DomainState,
  book: Book,
  charge: Charge,
  ids: readonly SubjectId[],
): boolean {
  const { lines } = invoicesOf(book)
  const party = book.paddleOf(charge.payerId)?.party.map(({ bidderId }) => bidderId) ?? []
  let first = lines.get(charge.id) as Line
  for (
    let line: Line | undefined = first;
    line && [...party, ...ids].includes(line.payerId);
    line = lines.get(line.replaces ?? '')
  )
    first = line
  if (ids.includes(first.payerId)) return true
  const author =
    first.type === 'purchase_recorded' ? (first.by ?? auctions.get(first.auctionId)?.winner?.id) : first.by
  return author !== undefined && ids.includes(author)
}

/** Moves up to `purchasesPerStep` purchases. The lines follow the last of them. */
export function moveCharges(
  context: ApplyContext,
  book: Book,
  all: readonly Charge[],
  to: Paddle,
  why: { readonly by: SubjectId; readonly reason: string },
): Reply {
  const { bidderId } = to
  const keepsTax = ({ payerId }: Charge) =>
    book.isTraced || book.paddleOf(payerId)?.isTaxExempt === to.isTaxExempt
  const purchases = all.filter(isPurchase)
  const changes = purchases.slice(0, purchasesPerStep).flatMap((old) => {
    const charges = findMovedCharges(book, old, bidderId)
    return 'ok' in charges ? [] : [{ old, bidderId, price: old.price, charges }]
  })
  return asOneCorrection(context, book, () => {
    const reply = applyChanges(context, book, changes, { ...why, isMerge: true })
    if (purchases.length > purchasesPerStep) return reply
    for (const line of all) {
      if (isPurchase(line)) continue
      cancelLine(context, book, line, why)
      writeLine(context, book, to, {
        ...line,
        ...(!keepsTax(line) && retax(book, line, to)),
        replaces: line.id,
      })
    }
    return reply
  })
}
