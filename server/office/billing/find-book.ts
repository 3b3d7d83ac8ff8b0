/**
 * Finds the book that a request names, and proposes commands to its group.
 *
 * `/sales/:id/…` and `/auctions/:id/…` reach a book alike, also after the sale was removed or the auction has expired. A lot's
 * id, and the id of a purchase, invoice or offer, lead to the book that has it.
 */

import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import {
  type BillingBookView,
  bookIdOfAuction,
  bookIdOfRecord,
  type Cluster,
  type Command,
  type PurchaseView,
  type Reply,
  reads,
} from '../../../state-cluster/index.ts'
import { isStaff } from '../../engine/access/policy.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { actorOf, propose } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { Readiness } from '../billing-readiness.ts'
import { isItemCashier } from './item-cashiers.ts'

/** `undefined` if the books are ready. */
export function unreadyAnswer({ isReady }: Readiness): HttpAnswer | undefined {
  const detail = 'earlier sales are still being entered in the books: try again shortly'
  return isReady ? undefined : problemAnswer('unavailable', { detail })
}

/** The 404 for a book that does not exist, or that the caller may not see. */
export function missingBookAnswer({ params, request }: Call): HttpAnswer {
  if (bookIdOfRecord(params['id'] ?? '') !== undefined) return problemAnswer('not_found')
  if (request.path.startsWith('/sales/')) return problemAnswer('sale_not_found')
  return problemAnswer(request.path.startsWith('/auctions/') ? 'auction_not_found' : 'not_found')
}

/** The book that the path's `id` leads to, or the refusal if there is none or it is another seller's draft. */
export async function findBook(call: Call): Promise<BillingBookView | HttpAnswer> {
  const id = call.params['id'] ?? ''
  const bookId = bookIdOfRecord(id) ?? (isId(id) ? bookIdOfAuction(id as AuctionId) : undefined)
  if (bookId === undefined) return missingBookAnswer(call)
  const { book, ...readiness } = await call.cluster.read(reads.billingBook, { bookId })
  const refusal = unreadyAnswer(readiness)
  if (refusal !== undefined) return refusal
  const isHidden = book === undefined || (book.isDraft && !isStaff(call.identity, book))
  return isHidden ? missingBookAnswer(call) : book
}

/** The fields that every command on a book begins with. */
export function onBook(
  call: Call,
  book: Pick<BillingBookView, 'id'> & Partial<Pick<BillingBookView, 'kind' | 'staff'>>,
) {
  const actor = actorOf(call)
  // The job of a single item's cashier is stored with a sale in any group, so the state machine cannot check it again.
  return { ...actor, operator: actor.operator || isItemCashier(call.identity, book), bookId: book.id }
}

export function proposeToBook(call: Call, command: Command & { readonly bookId: string }): Promise<Reply> {
  return propose(call.cluster, call.cluster.groupOf(command.bookId as AuctionId), command, call.span)
}

export { readBookIdsOf } from '../directory/account-use.ts'

/** All purchases of a book, live and void, in order of recording: or those of one lot, or of one person. */
export async function readPurchases(
  cluster: Pick<Cluster, 'read'>,
  wanted: { readonly bookId: string; readonly auctionId?: AuctionId; readonly personId?: SubjectId },
): Promise<PurchaseView[]> {
  const purchases: PurchaseView[] = []
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.bookPurchases, { ...wanted, after, limit: pageLimitMax }),
  )
  for await (const page of pages) purchases.push(...page.purchases)
  return purchases
}

type BookCommand = Extract<Command, Pick<ReturnType<typeof onBook>, 'bookId' | 'requestId'>>
export type BookCommandType = BookCommand['type']
/** A command's own fields, without those that say who sends it to which book. */
export type FieldsOf<Type extends BookCommandType> = Omit<
  Extract<BookCommand, { readonly type: Type }>,
  'type' | keyof ReturnType<typeof onBook>
>

/** Sends a command to a book as the caller. */
export function sendToBook<Type extends BookCommandType>(
  call: Call,
  book: Parameters<typeof onBook>[1],
  type: Type,
  fields: NoInfer<FieldsOf<Type>>,
): Promise<Reply> {
  return proposeToBook(call, { type, ...onBook(call, book), ...fields } as unknown as BookCommand)
}
