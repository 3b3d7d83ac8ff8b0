/**
 * Tells the people on a paddle that somebody has joined or left it, or that it was swapped.
 *
 * Source: docs/reference/spec.md RECORD3, GUEST9, NOTICE3.
 */
import type { ApplyContext } from '../../core/domain.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import { type Book, isLive, type Purchase } from '../billing/book.ts'
import { isWinHeld, sendWinNotice } from '../billing/resale/notices.ts'

declare module '../../core/domain.ts' {
  interface OutboxKinds {
    readonly PADDLE_SHARED: true
    readonly PADDLE_UNSHARED: true
    readonly PADDLE_SWAPPED: true
  }
}

const always = { isReplaceable: false, isDroppable: false }

export const linkOutboxKinds = {
  PADDLE_SHARED: { code: 544, ...always },
  PADDLE_UNSHARED: { code: 545, ...always },
  PADDLE_SWAPPED: { code: 546, ...always },
}

export function tellParty(
  context: ApplyContext,
  kind: keyof typeof linkOutboxKinds,
  members: readonly Paddle[],
): void {
  const { group, servers } = context.state
  const through = servers.leastLoaded()?.id
  if (through === undefined || !group.has('own_records')) return
  for (const { bidderId: recipient, sale } of members)
    if (sale.stage !== 'draft') queueMailEntry(context, { kind, recipient, about: sale.id, through })
}

/** The live purchases of `holder` for lots that were taken from `loser`, who was then told that they are not the buyer. */
function listTakenFrom(book: Book, loser: Paddle, holder: Paddle): Purchase[] {
  const lostLots = new Set(
    book.purchasesOf(loser.bidderId).flatMap((one) => (isLive(one) ? [] : [one.auctionId])),
  )
  return book.purchasesOf(holder.bidderId).filter((one) => isLive(one) && lostLots.has(one.auctionId))
}

/** A merge makes a lot that went from one record to the other the person's own again. Call this before the purchases move. */
export function tellRegainedWins(context: ApplyContext, book: Book, from: Paddle, into: Paddle): void {
  if (!book.hasPositions) return

  for (const purchase of [...listTakenFrom(book, from, into), ...listTakenFrom(book, into, from)]) {
    const auction = context.state.auctions.get(purchase.auctionId)
    if (auction !== undefined && !isWinHeld(book, purchase)) sendWinNotice(context, book, auction, purchase)
  }
}
