/** A sale whose lots can be sold in one line, for tests of the books. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Command, Reply } from '../core/domain.ts'
import type { AuctionTerms } from '../engine/auctions/commands.ts'
import { type Book, isLive, type Purchase } from '../office/billing/book.ts'
import { lot, Room, saleId } from './room.ts'

export class BillingRoom extends Room {
  book(id: string = saleId): Book {
    const book = this.state.books.get(id)
    if (book === undefined) throw new Error(`no book ${id}`)
    return book
  }

  /** Adds a lot that opens at `price`, lets the bidder take a paddle and bid that, and closes the lot. */
  sell(number: string, bidder: string, price = 1_000, change: Partial<AuctionTerms> = {}): Purchase {
    this.lot(number, { openingBid: price, ...change })
    this.enter(bidder)
    this.accept(bidder, price, 'max', lot(number))
    this.manage('close_auction', 'sam', lot(number))
    return this.book().purchases.at(-1) as Purchase
  }

  live(id: string = saleId): Purchase[] {
    return this.book(id).purchases.filter(isLive)
  }

  /** Sends a command on a book: by default on the sale's, from its seller. */
  onBook(type: string, fields: object = {}, by = 'sam', bookId: string = saleId): Reply {
    const sender = { ...this.by(by as SubjectId), operator: false, bookId }
    return this.ask({ type, ...sender, ...fields } as unknown as Command)
  }
}
