/**
 * Assigns each credit and discount to the lines that it reduces, so that no line gives back more than it cost.
 *
 * Source: docs/internals/spec.md INVOICE14, INVOICE15.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { LinePart } from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { type InvoiceLineAdded, type LineReduced, lineReduced } from './events.ts'
import { type Invoice, invoicesOf, isDiscount, type Line } from './invoice.ts'
import {
  addShares,
  addTax,
  capShare,
  noShare,
  pickPart,
  type Share,
  sumGross,
  sumNet,
  takeFromLine,
  toShare,
} from './shares.ts'

export type Reduction = Share & Pick<LineReduced, 'position' | 'isTaxed'>

/** An invoice, or the lines of one that is about to be issued. */
type Reducible = Pick<Invoice, 'cancelled' | 'leftOf' | 'lines'>

/** The positions that can be reduced, in the order in which an amount without a line uses them: donations come last. */
function listReducible({ cancelled, lines }: Reducible): number[] {
  const live = lines.flatMap((line, at) => (cancelled.has(at) || isDiscount(line) ? [] : [at]))
  const isGift = (line?: Line): boolean => line?.type === 'invoice_line_added' && line.kind === 'donation'
  return [...live.filter((at) => !isGift(lines[at])), ...live.filter((at) => isGift(lines[at]))]
}

/** Divides an amount that includes tax. `undefined` if the line, or its part, has less left. */
export function planCredit(
  invoice: Invoice,
  amount: number,
  only?: number,
  part?: LinePart,
): Reduction[] | undefined {
  const reductions: Reduction[] = []
  let rest = amount
  for (const position of listReducible(invoice).filter((at) => at === (only ?? at))) {
    const left = invoice.leftOf(position)
    const available =
      part === undefined ? left : addTax(invoice.lines[position] as Line, left, pickPart(left, part))
    const share = takeFromLine(invoice.lines[position] as Line, available, rest)
    if (sumGross(share) > 0) reductions.push({ ...share, position, isTaxed: true })
    rest -= sumGross(share)
    if (rest === 0) return reductions
  }
  return undefined
}

export function writeReductions(
  context: ApplyContext,
  book: Book,
  { id: invoiceId, lines }: Invoice,
  sourceId: string,
  reductions: readonly Reduction[],
): void {
  for (const one of reductions)
    book.write(context, lineReduced, {
      ...one,
      invoiceId,
      sourceId,
      lineId: (lines[one.position] as Line).id,
    })
  invoicesOf(book)
}

/** What a discount takes off, in positive amounts. */
export function measureDiscount({ appliesTo, price, tax }: InvoiceLineAdded): Share {
  const { fee = 0, premium = 0 } = appliesTo ?? {}
  return { price: 0 - price - premium - fee, premium, fee, tax: 0 - tax }
}

export type NewDiscount = Omit<InvoiceLineAdded, 'type' | 'bookId' | 'atMs' | 'id'>

/** The discount line that takes a share off a purchase. */
export function describeDiscount(
  purchase: {
    readonly id: string
    readonly payerId: SubjectId
    readonly taxBasisPoints?: number | undefined
  },
  share: Share,
  isTaxed: boolean,
): NewDiscount {
  const { fee, premium, tax } = share
  return {
    payerId: purchase.payerId,
    kind: 'discount' as const,
    description: 'discount',
    price: 0 - sumNet(share),
    tax: 0 - tax,
    total: 0 - sumGross(share),
    taxBasisPoints: tax === 0 ? 0 : (purchase.taxBasisPoints ?? 0),
    appliesTo: { lineId: purchase.id, premium, fee, isTaxed },
  }
}

/** What one discount takes off the other lines. */
interface DiscountPlan {
  readonly discountId: string
  readonly reductions: readonly Reduction[]
  /** The discount was divided among all lines, as opposed to taken off the lot that it names. */
  readonly isSpread: boolean
}

/** Divides the discounts among the lines of a new invoice. Discounts that name their lot go first, and the others take what is left. */
export function planDiscounts(lines: readonly Line[]): DiscountPlan[] {
  const discounts = [...lines.entries()].flatMap(([at, line]) => (isDiscount(line) ? [{ at, line }] : []))
  if (discounts.length === 0) return []

  const positions = new Map(lines.map(({ id }, position) => [id, position]))
  const left = lines.map(toShare)
  const leftOf = (position: number): Share => left[position] as Share
  const plans: DiscountPlan[] = []
  function take(at: number, reductions: readonly Reduction[], isSpread: boolean): void {
    for (const one of reductions) {
      left[one.position] = addShares(leftOf(one.position), one, -1)
      left[at] = addShares(leftOf(at), { ...noShare, price: sumNet(one), tax: one.tax })
    }
    plans.push({ discountId: (lines[at] as Line).id, reductions, isSpread })
  }

  for (const { at, line } of discounts) {
    const position = positions.get(line.appliesTo?.lineId ?? '')
    if (line.appliesTo === undefined || position === undefined) continue
    const share = capShare(measureDiscount(line), leftOf(position))
    take(at, [{ ...share, position, isTaxed: line.appliesTo.isTaxed }], false)
  }

  for (const { at } of discounts) {
    const rest = addShares(noShare, leftOf(at), -1)
    if (sumGross(rest) > 0) take(at, spreadDiscount({ lines, cancelled: new Set(), leftOf }, rest), true)
  }
  return plans
}

/** Call this for a new invoice. */
export function assignDiscounts(context: ApplyContext, book: Book, invoice: Invoice): void {
  for (const { discountId, isSpread, reductions } of planDiscounts(invoice.lines)) {
    if (isSpread) context.searched(invoice.lines.length)
    writeReductions(context, book, invoice, discountId, reductions)
  }
}

function spreadDiscount(invoice: Reducible, discount: Share): Reduction[] {
  const reductions: Reduction[] = []
  let net = sumNet(discount)
  let tax = Math.max(0, discount.tax)
  for (const position of listReducible(invoice)) {
    if (net <= 0 && tax === 0) break
    const left = invoice.leftOf(position)
    const share = {
      ...takeFromLine(invoice.lines[position] as Line, { ...left, tax: 0 }, net),
      tax: Math.min(tax, left.tax),
    }
    if (sumGross(share) > 0) reductions.push({ ...share, position, isTaxed: discount.tax > 0 })
    net -= sumNet(share)
    tax -= share.tax
  }
  return reductions
}

/** The reductions that cancelling these lines takes back: those that their discounts made on other live lines. */
export function listReleased(
  { cancelled, lines, reductions }: Invoice,
  positions: readonly number[],
): LineReduced[] {
  const ending = new Set(positions)
  const ids = new Set(positions.map((position) => lines[position]?.id))
  return reductions.filter(
    ({ position, sourceId }) => ids.has(sourceId) && !cancelled.has(position) && !ending.has(position),
  )
}

/** What cancelling these lines is worth, after their credits and discounts. */
export function measureCancellation(invoice: Invoice, positions: readonly number[]): Share {
  const left = positions.reduce((sum, position) => addShares(sum, invoice.leftOf(position)), noShare)
  return listReleased(invoice, positions).reduce((sum, one) => addShares(sum, one, -1), left)
}
