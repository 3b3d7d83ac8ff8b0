/**
 * The ids of books, and of the purchases, invoices and other records in them.
 *
 * A record's id is its book's id, a colon and a suffix, such as `spring:p17`. So `groupOf` finds the group of either.
 */
import { type Codec, id, text } from '../../../../lib/wire/codec.ts'
import { type AuctionId, idLengthMax } from '../../../../protocol/ids.ts'

export { bookIdOfAuction, bookIdOfRecord } from '../../core/home-ids.ts'

/** The id of a sale, or of an auction outside a sale. */
export type BookId = string

export const bookId: Codec<BookId> = id()

/** Leaves room for the suffix after the longest id of a book. */
export const recordId: Codec<string> = text(idLengthMax + 32)

/** The timeline in which a record was created: 0 until the first restore. */
export const timelineOfRecord = (recordId: string): number =>
  Number.parseInt(/:[a-z]\d+-([a-z\d]+)$/.exec(recordId)?.[1] ?? '0', 36)

/** The scope of a read of one book. */
export const ofBook = (args: { readonly bookId: BookId }): { readonly auctionId: AuctionId } => ({
  auctionId: args.bookId as AuctionId,
})
