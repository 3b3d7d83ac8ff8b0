import { dropRetracted, explainRepricing } from '../../../protocol/auctions/retractions.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { BidPlaced, PublicEvent } from '../../../state-cluster/engine.ts'
import type { Merges } from '../auth/merges.ts'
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
      } else if (event.type === 'bid_retracted') {
        for (const { seq } of dropRetracted(this.#standing, event)) this.#retracted.add(seq)
        const last = this.#standing.at(-1)
        if (last !== undefined && last.price !== event.price)
          this.#repriced.set(last.seq, explainRepricing(event))
      }
    }
  }

  /** The first `limit` bids, as the reader may see them. A bid under a merged id is its person's own. */
  listEntries(merges: Merges, reader: SubjectId | undefined, limit?: number): BidEntry[] {
    return this.bids.slice(0, limit).map((event) => {
      const entry = bidEntry(event, merges.resolve(event.secret.bidderId) === reader)
      const repricedBy = this.#repriced.get(event.seq)
      if (this.#retracted.has(event.seq)) entry.retracted = true
      if (repricedBy !== undefined) entry.repricedBy = repricedBy
      return entry
    })
  }
}
