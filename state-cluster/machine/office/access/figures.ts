/** The amounts of a record in a book, which a server reads before and after a staff act for its audit event. */
import { list, number, optional, pair, record, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { listBookKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { type Book, isLive } from '../billing/book.ts'
import { bookId, ofBook, recordId } from '../billing/ids.ts'

type Figures = Record<string, number>

function measureBook({ events }: Book): Figures {
  const sums = { invoiced: 0, charged: 0 }
  for (const event of events)
    if (event.type === 'invoice_issued') sums.invoiced += event.total
    else if (event.type === 'provider_payment_recorded') sums.charged += event.amount
  return sums
}

/** A purchase is measured as its lot, because a correction replaces it with another. */
function measureRecord(book: Book, id: string): Figures {
  const purchases = book.purchasesOfLot(book.purchase(id)?.auctionId ?? (id as AuctionId))
  if (purchases.length > 0) {
    const sum = (name: 'price' | 'total' | 'commission'): number =>
      purchases.filter(isLive).reduce((all, purchase) => all + purchase[name], 0)
    return { price: sum('price'), total: sum('total'), commission: sum('commission') }
  }
  const last = book.events.findLast((event) => 'id' in event && event.id === id)
  if (last?.type === 'invoice_line_added') return { [last.kind]: Math.abs(last.total) }
  if (last?.type === 'problem_resolved') return { amount: last.amount }
  return last?.type === 'sale_item_set' ? { price: last.price } : {}
}

/** `id` names a lot, purchase, extra line, pledge, item or payment problem. Without it, the whole book is measured. */
export const bookFigures = readOfGroup({
  code: 213,
  args: record('figures', { bookId, id: optional(recordId) }),
  answer: list(pair(text(), number)),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, id }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    return Object.entries(id === undefined ? measureBook(book) : measureRecord(book, id))
  },
})
