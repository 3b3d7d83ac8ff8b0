/**
 * Finds the sale or standalone auction that an id belongs to. Its book of purchases has the same id.
 *
 * The id of a lot or a record starts with that id and a colon, as in `spring:12` and `spring:p17`.
 */
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'

export const bookIdOfAuction = (auctionId: AuctionId): string => lotOfId(auctionId)?.saleId ?? auctionId

/** `undefined` if the text cannot be the id of a record. */
export function bookIdOfRecord(recordId: string): string | undefined {
  const book = /^(.+):[a-z]\d{1,16}(-[a-z\d]{1,8})?$/.exec(recordId)?.[1]
  return isId(book) ? book : undefined
}
