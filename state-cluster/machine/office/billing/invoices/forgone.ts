/**
 * Divides write-offs and uninvoiced discounts among lines, so that money which will never come is neither counted as raised nor
 * thanked for.
 *
 * A payer who paid a part is taken to have paid for goods first, so the write-off falls on donations, and then on the last lines.
 * Source: docs/internals/spec.md GIVE7.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { Book, BookPart } from '../book.ts'
import { draftOf } from './draft.ts'
import { type Account, type Invoice, invoicesOf, isDiscount, type Line } from './invoice.ts'
import { planDiscounts } from './reductions.ts'
import { addShares, noShare, type Share, sumGross, toShare } from './shares.ts'

const isDonation = (line: Line): boolean => line.type === 'invoice_line_added' && line.kind === 'donation'

/** By line id: the part of the price that was written off. Charges and tax go in proportion. */
export function divideWriteOff(invoice: Invoice): Map<string, Amount> {
  const forgone = new Map<string, Amount>()
  let rest = invoice.writtenOff
  if (rest === 0) return forgone
  const lines = [...invoice.lines.entries()]
    .filter(([position]) => !invoice.cancelled.has(position))
    .reverse()
    .sort(([, one], [, other]) => Number(isDonation(other)) - Number(isDonation(one)))
  for (const [position, { id }] of lines) {
    const left = invoice.leftOf(position)
    const total = sumGross(left)
    const part = Math.min(rest, total)
    if (part <= 0) continue
    forgone.set(id, Number((BigInt(left.price) * BigInt(part)) / BigInt(total)))
    rest -= part
  }
  return forgone
}

/** By line id: what the payer's uninvoiced discounts will take off on their next invoice. */
export function divideWaitingDiscounts(account: Account | undefined): Map<string, Share> {
  const taken = new Map<string, Share>()
  const draft = account && [...account.lines.values()].some(isDiscount) ? draftOf(account) : undefined
  if (draft === undefined) return taken

  const lines = [...draft.purchases, ...draft.extras]
  for (const reduction of planDiscounts(lines).flatMap(({ reductions }) => reductions)) {
    const { id } = lines[reduction.position] as Line
    taken.set(id, addShares(taken.get(id) ?? noShare, reduction))
  }
  return taken
}

/** The payers who were ever given a discount, so that a sale's total need not look at every account. */
const discountedPayers: BookPart<Set<SubjectId>> = {
  create: () => new Set(),
  fold(payerIds, event) {
    if (event.type === 'invoice_line_added' && isDiscount(event)) payerIds.add(event.payerId)
  },
}

/** By line id, for a whole book: the part of the price that was written off, or that an uninvoiced discount will take. */
export function listForgone(book: Book): Map<string, Amount> {
  const { byPayer, writtenOff } = invoicesOf(book)
  const forgone = new Map([...writtenOff].flatMap((invoice) => [...divideWriteOff(invoice)]))
  for (const payerId of book.part(discountedPayers))
    for (const [id, { price }] of divideWaitingDiscounts(byPayer.get(payerId))) forgone.set(id, price)
  return forgone
}

interface LineProceeds {
  /** The price that counts towards the sale's total. */
  readonly raised: Amount
  /** What credits and discounts take off the line's total. */
  readonly reduction: Amount
}

/** The same rule as `listForgone`, for one live purchase or extra line. */
export function measureProceeds(book: Book, lineId: string): LineProceeds {
  const { byPayer, lines, placements } = invoicesOf(book)
  const line = lines.get(lineId)
  if (line === undefined) return { raised: 0, reduction: 0 }

  const placed = placements.get(lineId)
  const left = placed
    ? placed.invoice.leftOf(placed.position)
    : addShares(toShare(line), divideWaitingDiscounts(byPayer.get(line.payerId)).get(lineId) ?? noShare, -1)
  const writtenOff = (placed && divideWriteOff(placed.invoice).get(lineId)) ?? 0
  return {
    raised: Math.max(0, left.price - writtenOff),
    reduction: Math.max(0, sumGross(toShare(line)) - sumGross(left)),
  }
}
