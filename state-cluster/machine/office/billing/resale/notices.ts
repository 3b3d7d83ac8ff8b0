/** Queues the notices about a lot whose result has changed. Source: docs/internals/spec.md UNDO6. */
import { flag, id, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, OutboxKind } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { listPeopleOf } from '../../../engine/auctions/sales/party.ts'
import { type Book, type BookPart, isLive, type Purchase } from '../book.ts'
import { bookEvent } from '../events.ts'

/** Staff hold back the notice of a win, or release it. Needs the feature `outside_checks`. */
export const winHoldSet = bookEvent('win_hold_set', 276, {
  auctionId: id<AuctionId>(),
  bidderId: id<SubjectId>(),
  isHeld: flag,
}).concerns({ people: ['bidderId'] })

declare module '../../../core/domain.ts' {
  interface BookEventTypes {
    readonly win_hold_set: VariantOf<typeof winHoldSet>
  }
}

type Win = Pick<Purchase, 'auctionId' | 'bidderId'>

/** By lot, the buyer who has not been told. A correction of their purchase keeps the hold, and a new sale of the lot ends it. */
const heldWins: BookPart<Map<AuctionId, SubjectId>> = {
  create: () => new Map(),
  fold(part, event) {
    if (event.type === 'win_hold_set' && event.isHeld) part.set(event.auctionId, event.bidderId)
    else if (event.type === 'win_hold_set' || (event.type === 'purchase_recorded' && event.via === 'hammer'))
      part.delete(event.auctionId)
  },
}

export const isWinHeld = (book: Book, { auctionId, bidderId }: Win): boolean =>
  book.part(heldWins).get(auctionId) === bidderId

export function setWinHeld(context: ApplyContext, book: Book, win: Win, isHeld: boolean): void {
  const { auctionId, bidderId } = win
  if (isWinHeld(book, win) !== isHeld) book.write(context, winHoldSet, { auctionId, bidderId, isHeld })
}

export function sendWinNotice(context: ApplyContext, book: Book, auction: Auction, purchase: Purchase): void {
  const { bidderId, price } = purchase
  setWinHeld(context, book, purchase, false)

  // As at a close, everybody who shares the paddle is told. One of them may have read that the lot was not theirs.
  const winners = book.hasPositions ? listPeopleOf(context.state, auction, bidderId) : [bidderId]
  for (const recipient of winners) queueNotice(context, 'WON_AUCTION', auction, recipient, { price })
}

/** Queues a notification about an ended auction, whose owner may have left the cluster since. */
export function queueNotice(
  context: ApplyContext,
  kind: OutboxKind,
  auction: Auction,
  recipient: SubjectId,
  { about = auction.id, price }: { readonly about?: string; readonly price?: number },
): void {
  const { atMs, state } = context
  const owner = state.servers.ownerFor(auction.owner.id, atMs)?.id
  const auctionId = about as Auction['id']
  const seq = about === auction.id ? auction.seq : undefined
  if (owner !== undefined) context.queue({ owner, kind, atMs, auctionId, seq, recipient, price })
}

/** Corrects the e-mail that told a buyer of their win, unless it is still held. */
export function correctWinNotice(
  context: ApplyContext,
  book: Book,
  kind: 'WIN_UNDONE' | 'WIN_REPRICED',
  { auctionId, bidderId, price }: Purchase,
): void {
  const { auctions, group } = context.state
  const auction = group.has('corrections') ? auctions.get(auctionId) : undefined
  if (auction === undefined || isWinHeld(book, { auctionId, bidderId })) return
  // Everybody who shares the paddle was told of the win.
  const told = group.has('own_records') ? listPeopleOf(context.state, auction, bidderId) : [bidderId]
  for (const recipient of told) queueNotice(context, kind, auction, recipient, { price })
}

/** A merge makes a lot that went from one of a person's records to the other their own again. Call this before the purchases move. */
export function tellRegainedWins(
  context: ApplyContext,
  book: Book,
  loserId: SubjectId,
  holderId: SubjectId,
): void {
  if (!book.hasPositions) return
  const lostLots = new Set(book.purchasesOf(loserId).flatMap((one) => (isLive(one) ? [] : [one.auctionId])))

  for (const purchase of book.purchasesOf(holderId)) {
    if (!isLive(purchase) || !lostLots.has(purchase.auctionId)) continue
    const auction = context.state.auctions.get(purchase.auctionId)
    if (auction !== undefined && !isWinHeld(book, purchase)) sendWinNotice(context, book, auction, purchase)
  }
}
