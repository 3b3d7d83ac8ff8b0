import { dropRetracted, explainRepricing } from '../../../protocol/auctions/retractions.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { BidPlaced, PublicEvent } from '../../../state-cluster/engine.ts'
import { type Caller, owns } from '../auth/caller.ts'
import { bidEntry } from '../frames/frames.ts'

/** Gathers the bids among a lot's events, and notes what later events did to them. */
export class BidList {
  readonly bids: BidPlaced[] = []
  readonly #standing: BidPlaced[] = []
  readonly #retracted = new Set<number>()
  readonly #repriced = new Map<number, 'removal' | 'link'>()

  /** Takes events in order of `seq`. */
  add(events: readonly PublicEvent[]): void {
    for (const event of events) {
      if (event.type === 'bid_placed') {
        this.bids.push(event)
        this.#standing.push(event)
      } else if (event.type === 'bid_retracted' && !event.renamed) {
        for (const { seq } of dropRetracted(this.#standing, event)) this.#retracted.add(seq)
        const last = this.#standing.at(-1)
        if (last !== undefined && last.price !== event.price)
          this.#repriced.set(last.seq, explainRepricing(event))
      }
    }
  }

  /** The first `limit` bids, as the reader may see them. */
  listEntries(reader: Caller | undefined, limit?: number): BidEntry[] {
    return this.bids.slice(0, limit).map((event) => {
      const entry = bidEntry(event, owns(reader, event.secret.bidderId))
      const repricedBy = this.#repriced.get(event.seq)
      if (this.#retracted.has(event.seq)) entry.retracted = true
      if (repricedBy !== undefined) entry.repricedBy = repricedBy
      return entry
    })
  }
}
