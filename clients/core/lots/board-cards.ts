/** A board's cards with the reader's standings. Ticks and the reader's own frames can overtake each other, so each counts by its `seq`. */
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { BoardChanges, BoardStanding } from '../../../protocol/auctions/board.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'

const notFound = { code: 'auction_not_found', message: 'there is no such auction' } as const

export class BoardCards {
  /** Null stands for a missing lot. */
  readonly #cards = new Map<AuctionId, AuctionView | null>()
  readonly #standings = new Map<AuctionId, BoardStanding>()

  get(id: AuctionId): AuctionView | undefined {
    return this.#cards.get(id) ?? undefined
  }

  findRefusal(id: AuctionId): typeof notFound | undefined {
    return this.#cards.get(id) === null ? notFound : undefined
  }

  /** Returns the ids of the lots concerned. */
  apply({ cards = [], missing = [], rows = [], standings = [] }: BoardChanges): AuctionId[] {
    for (const id of missing) this.#cards.set(id, null)
    for (const card of cards) this.#cards.set(card.id, card)
    for (const row of rows) {
      const card = this.get(row.id)
      if (card !== undefined && row.seq >= card.seq) this.#cards.set(row.id, { ...card, ...row })
    }
    for (const standing of standings)
      if (standing.seq >= (this.#standings.get(standing.id)?.seq ?? 0))
        this.#standings.set(standing.id, standing)

    const changed = new Set([...cards, ...rows, ...standings].map(({ id }) => id))
    for (const id of changed) this.#addStanding(id)
    return [...changed, ...missing]
  }

  /** Shows a lead or its loss before the next tick. Returns false if that is no news. */
  applyOwn(frame: ServerFrameOf<'bid_accepted' | 'outbid'>): boolean {
    const { auctionId: id, price, seq, you } = frame
    const card = this.get(id)
    const known = this.#standings.get(id)
    const isRunning =
      card !== undefined && isBiddingOpen(card) && (you.status === 'winning' || you.status === 'outbid')
    if (!isRunning || known === undefined || seq <= known.seq || seq < card.seq) return false

    const { askingBid = card.askingBid } = frame
    if (seq > card.seq) this.#cards.set(id, { ...card, seq, price, askingBid })
    this.#standings.set(id, { id, seq, you: { ...known.you, ...you } })
    this.#addStanding(id)
    return true
  }

  keepOnly(ids: readonly AuctionId[]): void {
    const kept = new Set(ids)
    for (const id of this.#cards.keys()) {
      if (kept.has(id)) continue
      this.#cards.delete(id)
      this.#standings.delete(id)
    }
  }

  #addStanding(id: AuctionId): void {
    const known = this.get(id)
    const standing = this.#standings.get(id)
    if (known === undefined || standing === undefined) return

    const { outcome: _, ...card } = known
    const { you } = standing
    const held = standing.outcome?.type === 'won' ? standing.outcome : undefined
    const outcome = findOutcome(card, { status: you.status, held })
    this.#cards.set(id, { ...card, you, ...(outcome && { outcome }) })
  }
}
