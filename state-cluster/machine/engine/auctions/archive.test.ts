import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { decodeEntry, encodeEntry } from '../../commands.ts'
import type { Command, Reply } from '../../core/domain.ts'
import { type Limits, limits } from '../../core/limits.ts'
import { streamCodes } from '../../core/streams.ts'
import { reads } from '../../reads.ts'
import { rows } from '../../state.ts'
import { Sale, startMs } from '../../testing/sale.ts'
import { Stream } from '../../testing/streams.ts'
import { TestGroup } from '../../testing/test-group.ts'
import { violationsOf } from '../../violations.ts'
import { auctionPage } from './page.ts'

const dayMs = 86_400_000
const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
const subjects = ['ann', 'bob', 'eve', 'sam', 'zoe'] as SubjectId[]

/** Limits under which an auction is archived at the end of the log entry that ends it. */
const atOnce: Limits = { ...limits, endedAuctionsMax: 0, archivedRowsPerEntry: 10_000 }

function sale(within?: Limits): Sale {
  const one = new Sale(within)
  one.enlist()
  return one
}

const inMemory = ({ state }: Sale): string[] => [...state.auctions.all()].map(({ id }) => id)

describe('what leaves memory', () => {
  it('ARCHIVE1: an auction leaves when it ended longer ago than the house says, and no other does', () => {
    const one = sale()
    one.auction('a1')
    one.accept('ann', 500)
    one.auction('a2', { durationMs: 60 * dayMs })
    one.auction('a3', { durationMs: 60 * dayMs })
    one.manage('cancel_auction', 'sam', 'a3')
    const endedMs = startMs + 60_000
    one.runTo(endedMs)
    one.atMs = startMs + 30 * dayMs
    one.conduct()
    expect(inMemory(one)).toEqual(['a1', 'a2', 'a3'])
    one.pass(1).conduct()
    expect(inMemory(one)).toEqual(['a1', 'a2'])
    one.atMs = endedMs + 30 * dayMs
    one.conduct()
    expect(inMemory(one)).toEqual(['a1', 'a2'])
    one.pass(1).conduct()
    expect(inMemory(one)).toEqual(['a2'])
    expect([...rows(one.state)].filter(({ key }) => key.startsWith('a1'))).toEqual([])
    expect(violationsOf(one.state)).toEqual([])
  })

  it('ARCHIVE1: the house decides how long that is', () => {
    const one = sale()
    one.auction()
    one.manage('cancel_auction')
    const configure = (archiveAfterMs: number): Reply =>
      one.ask({ type: 'configure_house', settings: { ...settings, archiveAfterMs }, features: [] })
    for (const wrong of [0, -1, 1.5, limits.archiveAfterMsMax + 1])
      expect(configure(wrong)).toEqual({ ok: false, code: 'terms_invalid' })
    expect(configure(5_000)).toEqual({ ok: true, type: 'done' })
    one.pass(5_000).conduct()
    expect(one.state.auctions.size).toBe(1)
    one.pass(1).conduct()
    expect(one.state.auctions.size).toBe(0)
  })

  it('ARCHIVE1: with too many that ended, the one that ended first leaves before its time', () => {
    const one = sale({ ...limits, endedAuctionsMax: 2 })
    for (const id of ['a1', 'a2', 'a3', 'a4', 'a5']) one.auction(id)
    for (const id of ['a4', 'a2', 'a5']) one.pass(1).manage('cancel_auction', 'sam', id)
    expect(inMemory(one)).toEqual(['a1', 'a2', 'a3', 'a5'])
    one.restart().pass(1).manage('cancel_auction', 'sam', 'a1')
    expect(inMemory(one)).toEqual(['a1', 'a3', 'a5'])
  })

  it('ARCHIVE2: those that are due at once leave with many entries, and faster than others end', () => {
    const one = sale({ ...limits, archivedRowsPerEntry: 4 })
    for (let at = 0; at < 40; at++) one.auction(`a${at}`)
    for (let at = 0; at < 20; at++) one.manage('cancel_auction', 'sam', `a${at}`)
    one.pass(30 * dayMs + 1).conduct()
    // The pulse after the silence extended the others; two rows each.
    expect(one.state.auctions.size).toBe(38)
    one.manage('cancel_auction', 'sam', 'a20')
    expect(one.state.auctions.size).toBe(35)
    for (let at = 0; at < 9; at++) one.pass(1).conduct()
    expect(one.state.auctions.size).toBe(20)
  })

  it('ARCHIVE2: one with thousands of bidders leaves whole, in events of bounded size', () => {
    const one = sale({ ...limits, endedAuctionsMax: 0 })
    one.auction('a1', { openingBid: 1, increments: [{ from: 0, step: 1 }] })
    for (let at = 1; at <= 1_000; at++) one.accept(`bidder-of-a-long-name-${at}`, at)
    one.manage('close_auction')
    const archive = { kind: streamCodes.archive, key: 'a1' }
    const sizes = one.group.history
      .eventsAfter(archive, 0, 100)
      .map(({ event }) => JSON.stringify(event).length)
    expect(sizes).toHaveLength(9)
    expect(Math.max(...sizes)).toBeLessThan(16_384)
    expect(one.standing('bidder-of-a-long-name-1000')).toEqual({ status: 'won', maxBid: 1_000 })
    expect(one.standing('bidder-of-a-long-name-1')).toEqual({ status: 'lost', maxBid: 1 })
  })

  it('TIME8: an auction that ended by a wrong time counts from the shift on', () => {
    const one = sale()
    one.pass(1_000 * dayMs).conduct()
    one.auction()
    one.manage('cancel_auction')
    one.ask({ type: 'shift_clock', toMs: startMs })
    one.atMs = startMs + 30 * dayMs
    one.conduct()
    expect(one.state.auctions.size).toBe(1)
    one.pass(1).conduct()
    expect(one.state.auctions.size).toBe(0)
  })
})

describe('what is archived', () => {
  it('ARCHIVE3: its id stays taken, and its seller gets it named', () => {
    const one = sale(atOnce)
    one.auction()
    one.manage('cancel_auction')
    expect(one.state.auctions.size).toBe(0)
    one.restart()
    expect(one.auction()).toEqual({ ok: true, type: 'auction', auctionId: 'a1', seq: 2 })
    expect(one.auction('a1', { openingBid: 7 })).toEqual({ ok: false, code: 'auction_exists' })
    expect(one.auction('a1', {}, 's1', 'eve')).toEqual({ ok: false, code: 'auction_exists' })
    expect(one.state.auctions.size).toBe(0)
  })

  it('ARCHIVE3: an id that was asked for in vain is found once it is archived', () => {
    const one = sale(atOnce)
    expect(one.refuse('ann', 500).code).toBe('auction_not_found')
    one.auction()
    one.manage('cancel_auction')
    expect(one.refuse('ann', 500).code).toBe('auction_closed')
  })

  it('ARCHIVE3: a bid and a managing command are refused as before; an accepted bid that comes again is answered', () => {
    const one = sale(atOnce)
    one.auction()
    const accepted = one.bid('ann', 500, 'max', 'a1', 'first')
    one.manage('close_auction')
    const seq = 3
    const closesAt = startMs + 60_000
    // The memory of requests has forgotten it.
    one.pass(dayMs).conduct()
    expect(one.bid('ann', 500, 'max', 'a1', 'first')).toEqual(accepted)
    expect(one.bid('bob', 900)).toEqual({ ok: false, code: 'auction_closed', closesAt, seq })
    expect(one.bid('sam', 900)).toEqual({ ok: false, code: 'own_auction' })
    expect(one.buyNow('bob')).toEqual({ ok: false, code: 'auction_closed', closesAt, seq })
    expect(one.extend(1_000)).toEqual({ ok: false, code: 'auction_closed', closesAt, seq })
    expect(one.extend(1_000, 'eve')).toEqual({ ok: false, code: 'not_the_seller' })
  })

  it('ARCHIVE3, ARCHIVE4: replies, views, standings, histories and lists do not depend on what is archived', async () => {
    let archived = 0
    await fc.assert(
      fc.property(fc.nat(2 ** 31), fc.nat(199), (seed, restartAt) => {
        const stream = new Stream(seed)
        const kept = new TestGroup()
        const left = new TestGroup({ ...limits, endedAuctionsMax: 2 })
        for (let at = 0; at < 200; at++) {
          // As the log gives it: there −0 is 0.
          const decoded = decodeEntry(encodeEntry(stream.next()))
          if (at === restartAt) left.restart()
          // CLERK7 is the one exception: an archived lot is not opened again.
          const isExcepted = (command: Command): boolean =>
            command.type === 'reopen_lot' &&
            kept.state.auctions.inMemory(command.auctionId) !== undefined &&
            left.state.auctions.inMemory(command.auctionId) === undefined
          const entry = { ...decoded, commands: decoded.commands.filter((command) => !isExcepted(command)) }
          expect(left.apply(entry).replies).toEqual(kept.apply(entry).replies)
        }
        const answers = (group: TestGroup): unknown => answersOf(group, [...kept.state.auctions.all()])
        expect(answers(left)).toEqual(answers(kept))
        archived += kept.state.auctions.size - left.state.auctions.size
      }),
      { numRuns: 30, examples: [[1_385_756_954, 0]] },
    )
    expect(archived).toBeGreaterThan(50)
  })

  it('ARCHIVE4: a list that has to look through many archived ones goes on with its cursor', () => {
    const one = sale(atOnce)
    const count = 9_000
    for (let at = 1; at <= count; at++) {
      one.auction(`a${at}`, { tags: [at === count ? 'rare' : 'common'] })
      one.manage('cancel_auction', 'sam', `a${at}`)
    }
    one.auction('open', { tags: ['rare'] })
    const found: string[] = []
    let after: string | undefined
    let pages = 0
    do {
      const page = auctionPage(one.state, { tag: 'rare', limit: 10, ...(after !== undefined && { after }) })
      found.push(...page.auctions.map(({ id }) => id))
      after = page.next
      pages++
    } while (after !== undefined)
    expect(found).toEqual([`a${count}`, 'open'])
    expect(pages).toBe(2)
    expect(auctionPage(one.state, { status: 'open', limit: 10 }).auctions.map(({ id }) => id)).toEqual([
      'open',
    ])
    expect(auctionPage(one.state, { limit: 1_000 }).auctions.length).toBeLessThan(1_000)
  })
})

/** Collects the results of all reads for these auctions. */
function answersOf(
  { source, state }: TestGroup,
  auctions: readonly { readonly id: AuctionId; readonly seq: number }[],
): unknown {
  const each = auctions.map(({ id: auctionId, seq }) => [
    reads.auction.run([source], { auctionId }),
    reads.bidders.run([source], { auctionId, after: 0, limit: 100 }),
    reads.events.run([source], { auctionId, afterSeq: 1, limit: 100 }),
    reads.eventsSince.run([source], { auctionId, since: { epoch: 1, seq }, limit: 100 }),
    ...subjects.flatMap((bidderId) => [
      reads.standing.run([source], { auctionId, bidderId }),
      reads.ownSince.run([source], { auctionId, bidderId, fromSeq: 0, limit: 10_000 }),
    ]),
  ])
  const lists = [{}, { status: 'sold' as const }, { tag: 'art' }, { status: 'passed' as const, tag: 'oak' }]
  const listed = lists.map((query) => {
    const pages: unknown[] = []
    for (let after: string | undefined; ;) {
      const page = auctionPage(state, { ...query, limit: 3, ...(after !== undefined && { after }) })
      pages.push(page)
      after = page.next
      if (after === undefined) return pages
    }
  })
  return [each, listed]
}
