/**
 * Divides an invoice's write-off among its lines, so that money which will never come is neither counted as raised nor thanked for.
 *
 * A payer who paid a part is taken to have paid for goods first, so the write-off falls on donations, and then on the last lines.
 * Source: docs/internals/spec.md GIVE7.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { Book } from '../book.ts'
import { type Invoice, invoicesOf, type Line } from './invoice.ts'
import { sumGross } from './shares.ts'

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

/** The same for all invoices of a book. */
export const listForgone = (book: Book): Map<string, Amount> =>
  new Map([...invoicesOf(book).writtenOff].flatMap((invoice) => [...divideWriteOff(invoice)]))
