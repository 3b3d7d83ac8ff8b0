/**
 * A book's record of the lots that have left its sale, and of those that came from other sales.
 *
 * Source: docs/internals/spec.md MOVE1 to MOVE3.
 */
import { added, count, id, mark, optional, text, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import type { ByType } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import type { Book, BookPart } from './book.ts'
import { onlyStaff } from './concerns.ts'
import { bookEvent } from './events.ts'
import { bookIdOfAuction } from './ids.ts'

const lotId = id<AuctionId>()

export const saleCopied = bookEvent('sale_copied', 672, { from: id<SaleId>() }).concerns(onlyStaff)

export const lotReleased = bookEvent('lot_released', 673, {
  lotId,
  /** A new lot may take the number of a withdrawn one. The release does not apply to it. */
  lotSeq: count,
  moveId: id(),
  /** Absent: the lot went back to its owner. */
  to: optional(id<SaleId>()),
  /** The sale from which the lot came has taken it back, so this sale cannot restore it. */
  isRecalled: optional(mark),
}).concerns(onlyStaff)

export const lotRestored = bookEvent('lot_restored', 674, { lotId }).concerns(onlyStaff)

/** Written again when the draft is renumbered. Without `lotId`, the lot was refused, deleted or recalled. */
export const lotReceived = bookEvent('lot_received', 675, {
  moveId: id(),
  from: lotId,
  lotId: optional(lotId),
  /** A validation error, or the rejection code. */
  refusal: optional(text()),
  /** Why staff held the lot in the sale that it came from. Only the first receipt has it. */
  holdReason: added(text()),
}).concerns(onlyStaff)

type Release = VariantOf<typeof lotReleased>
export type Receipt = VariantOf<typeof lotReceived>

class Moves {
  isCopy = false
  readonly releases = new Map<AuctionId, Release>()
  /** By `keyOfMove`. Includes restored lots, so that a late repeat cannot release them again. */
  readonly everReleased = new Set<string>()
  /** By `keyOfMove`. */
  readonly receipts = new Map<string, Receipt>()
  readonly receiptsByLot = new Map<AuctionId, Receipt>()
}

export const keyOfMove = (moveId: string, from: AuctionId): string => `${moveId} ${from}`

const part: BookPart<Moves> = {
  create: () => new Moves(),
  fold(moves, event) {
    if (event.type === 'sale_copied') moves.isCopy = true
    else if (event.type === 'lot_restored') moves.releases.delete(event.lotId)
    else if (event.type === 'lot_released') {
      moves.releases.set(event.lotId, event)
      moves.everReleased.add(keyOfMove(event.moveId, event.lotId))
    } else if (event.type === 'lot_received') {
      const key = keyOfMove(event.moveId, event.from)
      const formerId = moves.receipts.get(key)?.lotId
      if (formerId !== undefined) moves.receiptsByLot.delete(formerId)
      moves.receipts.set(key, event)
      if (event.lotId !== undefined) moves.receiptsByLot.set(event.lotId, event)
    }
  },
}

export const readMoves = (book: Book): Moves => book.part(part)

/** Present if the lot has moved to another sale, or has gone back to its owner. */
export function findRelease(book: Book, { id: auctionId, terms }: Auction): Release | undefined {
  const release = readMoves(book).releases.get(auctionId)
  return release && release.lotSeq >= (terms.revision?.relistedSeq ?? 0) ? release : undefined
}

/** Call when a draft lot gets another number, or without `newId` when it is deleted. */
export function followDraft(context: ApplyContext, oldId: AuctionId, newId?: AuctionId): void {
  const { books, group } = context.state
  if (!group.has('whole_gala')) return
  const book = books.getAny(bookIdOfAuction(oldId))
  const receipt = readMoves(book).receiptsByLot.get(oldId)
  if (receipt !== undefined)
    book.append(context, lotReceived, {
      moveId: receipt.moveId,
      from: receipt.from,
      ...(newId && { lotId: newId }),
    })
}

export const lotMoveEvents = [saleCopied, lotReleased, lotRestored, lotReceived] as const

declare module '../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof lotMoveEvents> {}
}
