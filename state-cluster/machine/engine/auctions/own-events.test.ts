import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { apply } from '../../apply.ts'
import type { PrivateEvent, StreamEvent } from '../../core/domain.ts'
import { isPrivate } from '../../core/streams.ts'
import { emptyState, type State } from '../../state.ts'
import { MemoryHistory } from '../../testing/memory-history.ts'
import { Sale } from '../../testing/sale.ts'
import { Stream } from '../../testing/streams.ts'
import { ownSince, ownSinceEach } from './own-events.ts'
import { standingOf } from './views.ts'

const subjects = ['ann', 'bob', 'eve', 'sam', 'zoe'] as SubjectId[]

function sourceOf(state: State, history: MemoryHistory) {
  const { events, eventsAfter, positionOf } = history
  return { state, events, eventsAfter, positionOf }
}

function ownOf(sale: Sale, bidder: string, fromSeq: number, limit = 10_000) {
  const history = new MemoryHistory()
  history.add(sale.events, 1)
  const query = { auctionId: 'a1' as AuctionId, bidderId: bidder as SubjectId, fromSeq, limit }
  return ownSince(sourceOf(sale.state, history), query)
}

describe("a bidder's own events", () => {
  it('STREAM1, AUCTION7: a bidder gets its private events as they were published, from every event on', async () => {
    let compared = 0
    await fc.assert(
      fc.property(fc.nat(2 ** 31), (seed) => {
        const stream = new Stream(seed)
        const state = emptyState()
        const history = new MemoryHistory()
        const published: StreamEvent[] = []
        for (let at = 0; at < 200; at += 1) {
          const { events, firstPosition } = apply(state, stream.next())
          expect(firstPosition).toBe(published.length + 1)
          history.add(events, firstPosition)
          published.push(...events)
        }
        // Ranks are in the standing, and offers in the ranking.
        const own = published.filter(
          (event): event is PrivateEvent =>
            isPrivate(event) && event.type !== 'ranked' && event.type !== 'offer_made',
        )
        for (const { id: auctionId, seq } of state.auctions.all())
          for (const bidderId of subjects)
            for (let fromSeq = 0; fromSeq <= seq; fromSeq += 1) {
              const events = own.filter(
                (event) =>
                  event.auctionId === auctionId && event.bidderId === bidderId && event.seq >= fromSeq,
              )
              const query = { auctionId, bidderId, fromSeq, limit: 10_000 }
              const you = standingOf(state, auctionId, bidderId)
              expect(ownSince(sourceOf(state, history), query)).toEqual({ seq, you, events })
              compared += events.length
            }
        const source = sourceOf(state, history)
        const lots = [...state.auctions.all()].flatMap(({ id: auctionId, seq }) =>
          [0, seq >> 1, seq, seq + 1].map((fromSeq) => ({ auctionId, fromSeq })),
        )
        for (const bidderId of subjects)
          expect(ownSinceEach(source, bidderId, lots)).toEqual(
            lots.map((lot) => ownSince(source, { ...lot, bidderId, limit: 10_000 })),
          )
      }),
      { numRuns: 60 },
    )
    expect(compared).toBeGreaterThan(1_000)
  })

  it('AUCTION7: gives all of a thousand, none beyond the limit, and nothing of an event that is not there yet', () => {
    const sale = new Sale()
    sale.enlist()
    sale.auction('a1', { openingBid: 10, increments: [{ from: 0, step: 1 }] })
    sale.bid('ann', 10)
    for (let at = 0; at < 1_000; at += 1) {
      sale.bid('bob', 100 + 4 * at)
      sale.bid('ann', 102 + 4 * at)
    }
    const own = ownOf(sale, 'ann', 1)
    expect(own?.events).toHaveLength(1_000)
    expect(own?.events.at(-1)?.seq).toBe((own?.seq ?? 0) - 1)
    expect(ownOf(sale, 'ann', 1, 999)).toMatchObject({ you: { status: 'winning' }, events: [] })
    expect(ownOf(sale, 'ann', (own?.seq ?? 0) + 1)).toBeUndefined()
    expect(ownOf(sale, 'zoe', 1)).toEqual({ seq: own?.seq, you: { status: 'none' }, events: [] })
  })

  /** Ann is outbid on `a1` and on `a2` by turns: so often on each, and a millisecond passes where it says so. */
  function dealing(runs: readonly (readonly [times: number, isLater: boolean])[]): Sale {
    const sale = new Sale()
    sale.enlist()
    for (const id of ['a1', 'a2']) sale.auction(id, { openingBid: 10, increments: [{ from: 0, step: 1 }] })
    let amount = 100
    for (const [at, [times, isLater]] of runs.entries()) {
      if (isLater) sale.pass(1)
      for (let time = 0; time < times; time += 1)
        for (const bidder of ['ann', 'bob']) {
          amount += 2
          sale.accept(bidder, amount, 'max', at % 2 === 0 ? 'a1' : 'a2')
        }
    }
    return sale
  }

  it('AUCTION7: misses none among the events of other auctions, whether those have the same stamp or not', async () => {
    const runs = fc.array(fc.tuple(fc.constantFrom(1, 2, 63, 64, 65, 140), fc.boolean()), {
      minLength: 1,
      maxLength: 7,
    })
    await fc.assert(
      fc.property(runs, fc.nat(), (drawn, from) => {
        const sale = dealing(drawn)
        const fromSeq = from % (sale.view().seq + 1)
        const outbids = sale.events.filter((event) => event.type === 'outbid')
        const owed = outbids.filter(
          (event) => event.auctionId === 'a1' && event.bidderId === 'ann' && event.seq >= fromSeq,
        )
        expect(ownOf(sale, 'ann', fromSeq)?.events).toEqual(owed)
      }),
      { numRuns: 60 },
    )
  })

  it('AUCTION7: finds one that comes late in the entry of its public event', () => {
    const sale = dealing([1, 200].map((times) => [times, false]))
    const at = sale.events.findIndex(({ type }) => type === 'outbid')
    const late = sale.events.splice(at, 1)
    sale.events.push(...late)
    expect(ownOf(sale, 'ann', 3)?.events).toEqual(late)
  })

  it('AUCTION7: reads little of a busy account for a quiet lot', () => {
    const sale = dealing([1, 1_000, 1, 1_000].map((times) => [times, true]))
    expect(ownOf(sale, 'ann', 1, 400)?.events.map(({ seq }) => seq)).toEqual([3, 5])
  })
})
