/**
 * Carries what a payer has been granted or has paid over to the purchases that replace theirs.
 *
 * Source: docs/internals/spec.md INVOICE10, RESALE8.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book, Purchase } from '../book.ts'
import { isSameClass } from '../tax/classes.ts'
import { accountsMerged, invoiceLineAdded, invoiceLineRemoved, lotLost } from './events.ts'
import { type Invoice, invoicesOf } from './invoice.ts'
import { describeDiscount, measureDiscount } from './reductions.ts'
import { settleAccount } from './settle.ts'
import {
  addShares,
  addTax,
  capShare,
  type Share,
  sumGross,
  sumNet,
  sumShares,
  takeShare,
  toShare,
} from './shares.ts'

type Granted = Share & { readonly isTaxed: boolean; readonly description?: string }

/** The sums of a line's credits and discounts: one for those that lower its tax, and one for the others. */
export function listGranted({ reductions }: Invoice, position: number): Granted[] {
  const own = reductions.filter((one) => one.position === position)
  return [true, false]
    .map((isTaxed) => ({ ...sumShares(own.filter((one) => one.isTaxed === isTaxed)), isTaxed }))
    .filter((share) => sumGross(share) > 0)
}

/** Takes the same amounts off the new purchase, as far as it has them, and at its own rate of tax. */
function grantAgain(
  context: ApplyContext,
  book: Book,
  old: Purchase,
  purchase: Purchase,
  all: readonly Granted[],
): void {
  const { by } = purchase
  const isRetaxed =
    old.taxBasisPoints !== purchase.taxBasisPoints || !isSameClass(old.chargeClass, purchase.chargeClass)
  let left = toShare(purchase)
  for (const granted of all) {
    const { description = 'discount', isTaxed } = granted
    const same = capShare(granted, left)
    const elsewhere = takeShare({ ...addShares(left, same, -1), tax: 0 }, sumNet(granted) - sumNet(same))
    const moved = addShares(same, elsewhere)
    const share = isTaxed && isRetaxed ? addTax(purchase, left, moved) : moved
    if (sumGross(share) === 0) continue
    left = addShares(left, share, -1)
    const id = context.state.books.newId(book, 'l')
    book.write(context, invoiceLineAdded, {
      ...describeDiscount(purchase, share, isTaxed),
      id,
      description,
      ...(by && { by }),
    })
  }
}

/**
 * The credit note of a voided purchase may have cancelled discounts and earlier credits with it. They become a discount on the
 * invoice of the purchase that replaces it, up to that purchase's total.
 */
export function carryDiscount(context: ApplyContext, book: Book, old: Purchase, purchase: Purchase): void {
  const placed = invoicesOf(book).placements.get(old.id)
  const note = placed?.invoice.acts.findLast(
    (act) => act.type === 'credit_note_issued' && act.positions.includes(placed.position),
  )
  // The invoices of a reverse auction have no extra lines.
  if (old.payerId !== old.bidderId) return
  if (invoicesOf(book).lost.has(old.id)) {
    book.write(context, lotLost, { purchaseId: purchase.id, payerId: purchase.payerId })
    grantAgain(context, book, purchase, purchase, [{ ...toShare(purchase), isTaxed: true }])
    return
  }
  const assigned = placed ? listGranted(placed.invoice, placed.position) : []
  const waiting = (invoicesOf(book).lostDiscounts.get(old.id) ?? []).map((line) => ({
    ...measureDiscount(line),
    isTaxed: line.appliesTo?.isTaxed === true,
    description: line.description,
  }))
  grantAgain(context, book, old, purchase, [...assigned, ...waiting])
  if (note?.type !== 'credit_note_issued') return
  // The rest belongs to no line, like all credits and discounts from before the feature `corrections`.
  const granted = (note.adjustment?.price ?? 0) + sumNet(sumShares(assigned))
  const grantedTax = (note.adjustment?.tax ?? 0) + sumShares(assigned).tax
  const wasTaxRemoved = purchase.tax === 0 && old.tax > 0
  const kept = { price: granted, tax: wasTaxRemoved ? 0 : grantedTax }
  const { price, tax } =
    -(kept.price + kept.tax) <= purchase.total
      ? kept
      : { price: purchase.tax - purchase.total, tax: 0 - purchase.tax }
  if (price + tax >= 0) return
  book.write(context, invoiceLineAdded, {
    id: context.state.books.newId(book, 'l'),
    payerId: purchase.payerId,
    kind: 'discount' as const,
    description: 'discount',
    price,
    tax,
    total: price + tax,
    taxBasisPoints: tax === 0 ? 0 : (purchase.taxBasisPoints ?? 0),
    ...(purchase.by !== undefined && { by: purchase.by }),
  })
}

type AccountMerge = Readonly<Record<'payerId' | 'intoId' | 'by', SubjectId>>

/** Moves the uninvoiced extra lines of a person's second account, and pools the two. */
export function mergeAccounts(context: ApplyContext, book: Book, merge: AccountMerge): void {
  const { by, intoId, payerId } = merge
  const account = invoicesOf(book).byPayer.get(payerId)
  if (account === undefined) return
  for (const line of [...account.lines.values()]) {
    book.write(context, invoiceLineRemoved, { id: line.id, payerId, by })
    book.write(context, invoiceLineAdded, {
      ...line,
      id: context.state.books.newId(book, 'l'),
      payerId: intoId,
    })
  }
  poolAccounts(context, book, merge)
}

/** Lets what either of a person's accounts has overpaid settle the other's invoices. */
export function poolAccounts(context: ApplyContext, book: Book, { by, intoId, payerId }: AccountMerge): void {
  const account = invoicesOf(book).byPayer.get(payerId)
  if (account === undefined) return

  if (account.invoices.length > 0 && !account.family.some((one) => one.payerId === intoId))
    book.write(context, accountsMerged, { payerId, intoId, by })
  settleAccount(context, book, intoId)
}
