import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import type { Applied } from './apply.ts'
import { decodeEntry, encodeEntry, type MachineEntry } from './commands.ts'
import type { RowChange } from './core/changes.ts'
import type { Command, PublicEvent } from './core/domain.ts'
import { groupKind } from './core/group.ts'
import { type Limits, limits } from './core/limits.ts'
import { requestRowKinds } from './core/request-log.ts'
import { isPublic } from './core/streams.ts'
import { exposureOf, limitOf } from './engine/auctions/sales/bidder-checks.ts'
import { buyerKind } from './engine/buyers/buyer.ts'
import { exchange } from './engine/exchange/index.ts'
import { outboxRowKind } from './outbox.ts'
import { rows, type State, stateHash, takeDirty } from './state.ts'
import { rejectionCodes } from './tables.ts'
import { restored } from './testing/restored.ts'
import { Sale, terms } from './testing/sale.ts'
import { Stream } from './testing/streams.ts'
import { TestGroup } from './testing/test-group.ts'
import { violationsOf } from './violations.ts'

/** Bounds so low that the streams reach them. */
const low: Limits = {
  ...limits,
  auctionsMax: 30,
  endedAuctionsMax: 5,
  archivedRowsPerEntry: 4,
  historyForMsMin: 1_000,
  historyStepMs: 500,
  historyHeldMsMax: 2_000,
  buyersMax: 3,
  buyersReserved: 1,
  displacedAfterMs: 4_000,
  idleBuyerMsMax: 30_000,
  distinctTagsMax: 3,
  tagsReserved: 1,
  biddersMax: 3,
  conductBatchMax: 2,
  requestWindowMs: 20_000,
  requestsPerSubjectMax: 20,
  requestsMax: 70,
  refusalsPerSubjectMax: 5,
  refusalsMax: 30,
  requestTransitMs: 1_000,
  requestOwnTransitMs: 500,
  outboxMax: 40,
  outboxPerSubjectMax: 5,
}

const seeds = fc.nat(2 ** 31)

/** Checks the public events of one auction from outside. */
class Watcher {
  private readonly last = new Map<
    string,
    { seq: number; price: number; highBidder: string; ended: boolean }
  >()
  private readonly isFalling: (auctionId: AuctionId) => boolean

  constructor(isFalling: (auctionId: AuctionId) => boolean) {
    this.isFalling = isFalling
  }

  see(events: Applied['events'], atMs: number): void {
    for (const event of events) {
      expect(event.atMs).toBe(atMs)
      if (!isPublic(event)) continue
      const last = this.last.get(event.auctionId) ?? { seq: 0, price: -1, highBidder: '', ended: false }
      expect(event.seq).toBe(last.seq + 1)
      const isRelisting = event.type === 'auction_edited' && event.auction.relistedSeq === event.seq
      expect(last.ended).toBe(event.type === 'lot_reopened' || isRelisting)
      this.last.set(event.auctionId, { ...last, ...this.after(event, last), seq: event.seq })
    }
  }

  private after(event: PublicEvent, last: { price: number; highBidder: string }): object {
    if (event.type === 'auction_sold') {
      // Of sealed bids nothing was seen before.
      if (last.price !== -1) expect(event).toMatchObject({ hammerPrice: last.price, winner: last.highBidder })
      return { ended: true }
    }
    if (event.type === 'auction_passed' || event.type === 'auction_cancelled') return { ended: true }
    if (event.type === 'bid_retracted')
      return { price: event.price ?? -1, highBidder: event.highBidder ?? '' }
    if (event.type === 'lot_reopened') return { ended: false }
    if (event.type === 'auction_edited')
      return { ended: false, price: event.auction.price ?? -1, highBidder: event.auction.highBidder ?? '' }
    if (event.type !== 'bid_placed') return {}
    const isOwnRaise = event.bidder === last.highBidder && event.highBidder === last.highBidder
    const onward = this.isFalling(event.auctionId) ? -1 : 1
    const moved = last.price === -1 ? 1 : (event.price - last.price) * onward
    const isAbsenteeTie = event.secret.requestId.startsWith('absentee-') && event.bidder !== event.highBidder
    expect(isOwnRaise || isAbsenteeTie ? moved >= 0 : moved > 0).toBe(true)
    expect((event.askingBid - event.price) * onward).toBeGreaterThanOrEqual(0)
    return { price: event.price, highBidder: event.highBidder }
  }
}

/** What each paddle may owe, and its limit. */
function exposuresOf({ sales }: State) {
  const paddles = sales.after(undefined, sales.size).flatMap((sale) => sale.paddles)
  return new Map(paddles.map((paddle) => [paddle, { owed: exposureOf(paddle), limit: limitOf(paddle) }]))
}

/** PADDLE3. A limit may fall below what is owed, so only rises count, in entries without a command of the staff (PADDLE10). */
function expectWithinLimits(
  before: ReturnType<typeof exposuresOf>,
  state: State,
  { commands }: MachineEntry,
): void {
  const ofStaff = ['admit_bidder', 'record_deposit', 'place_floor_bid', 'retract_bid', 'reopen_lot']
  if (commands.some(({ type }) => ofStaff.includes(type))) return
  for (const [paddle, { limit, owed }] of exposuresOf(state))
    if (owed > (before.get(paddle)?.owed ?? 0)) expect(owed).toBeLessThanOrEqual(limit)
}

function copyOf(entry: MachineEntry): MachineEntry {
  return decodeEntry(encodeEntry(entry))
}

function shuffled<T>(list: readonly T[], seed: number): T[] {
  const random = new Random(seed)
  return list
    .map((item) => ({ item, rank: random.unit() }))
    .sort((x, y) => x.rank - y.rank)
    .map(({ item }) => item)
}

describe('random streams of commands', () => {
  it('ENTRY3, CLOSE2, BID10: nothing throws and no rule of the state or of the events breaks', async () => {
    await fc.assert(
      fc.property(seeds, fc.constantFrom(limits, low), (seed, bounds) => {
        const stream = new Stream(seed)
        const group = new TestGroup(bounds)
        const watcher = new Watcher((id) => group.state.auctions.get(id)?.format.direction === 'falling')
        for (let i = 0; i < 150; i++) {
          const entry = stream.next()
          const exposures = exposuresOf(group.state)
          const { replies, events } = group.apply(entry)
          expectWithinLimits(exposures, group.state, entry)
          expect(replies).toHaveLength(entry.commands.length)
          watcher.see(events, entry.atMs)
          expect(violationsOf(group.state)).toEqual([])
        }
      }),
      // In the example a paddle loses its own limit, and the sale's is below what it owes.
      { numRuns: 60, examples: [[142_961_195, limits]] },
    )
  })

  it('HASH1, HASH2: replay and restore, at any point, in any order of rows, give an equal state and equal answers', async () => {
    await fc.assert(
      fc.property(seeds, fc.nat(120), fc.constantFrom(limits, low), (seed, at, bounds) => {
        const stream = new Stream(seed)
        const entries = Array.from({ length: 150 }, () => stream.next())
        // The first entry switches the features on, and an empty state has no row that could store them.
        const one = new TestGroup(bounds, [])
        const other = new TestGroup(bounds, [])
        for (const [index, entry] of entries.entries()) {
          if (index === at) other.restart(shuffled([...rows(other.state)], seed))
          expect(other.apply(copyOf(entry))).toEqual(one.apply(copyOf(entry)))
          if (index % 10 === 0) expect(stateHash(other.state)).toBe(stateHash(one.state))
        }
        expect(stateHash(other.state)).toBe(stateHash(one.state))
        expect(stateHash(restored(rows(one.state), bounds))).toBe(stateHash(one.state))
        expect([...rows(other.state)]).toEqual([...rows(one.state)])
      }),
      { numRuns: 60 },
    )
  })

  it('HASH3: changed rows, applied to the stored ones, give the rows of the state', async () => {
    await fc.assert(
      fc.property(
        seeds,
        fc.constantFrom(limits, low),
        fc.integer({ min: 1, max: 40 }),
        (seed, bounds, every) => {
          const stream = new Stream(seed)
          const group = new TestGroup(bounds)
          const { state } = group
          const stored = new Map<string, RowChange>()
          const checkpoint = (): void => {
            const changes = takeDirty(state)
            expect(new Set(changes.map((change) => `${change.kind} ${change.key}`)).size).toBe(changes.length)
            for (const change of changes) {
              if (change.value === undefined) expect(stored.delete(`${change.kind} ${change.key}`)).toBe(true)
              else stored.set(`${change.kind} ${change.key}`, change)
            }
            const expected = [...rows(state)].map((row) => [`${row.kind} ${row.key}`, row] as const)
            expect(stored).toEqual(new Map(expected))
          }
          for (let i = 0; i < 120; i++) {
            // As the log gives it: there −0 is 0.
            group.apply(copyOf(stream.next()))
            if (i % every === 0) checkpoint()
          }
          checkpoint()
          const again = restored([...stored.values()] as Parameters<typeof restored>[0], bounds)
          expect(stateHash(again)).toBe(stateHash(state))
          expect(takeDirty(again)).toEqual([])
        },
      ),
      { numRuns: 40 },
    )
  })

  it('ENTRY3: they reach every kind of reply', () => {
    const owners = ['server', 'conducted', 'done', 'lease', 'reassigned']
    const answers = ['bid', 'auction', 'buyer', 'sale', 'paddle', ...owners]
    // The edge checks whether a subject is a bidder, and the exchange has streams of its own.
    const ofExchange = Object.keys(exchange.rejections ?? {}).filter((code) => code !== 'exists_already')
    // billing-fuzz.test.ts reaches these.
    const ofBilling = [
      'consignor_exists',
      'invoice_not_found',
      'balance_changed',
      'over_balance',
      'reference_used',
    ]
    // live-fuzz.test.ts reaches these.
    const ofDesk = ['paddle_needed', 'reserve_not_met', 'would_lower', 'room_only']
    const others = [
      // Only an incident causes this one.
      'set_aside',
      // The simulator reaches this one.
      'multiplier_mismatch',
      'not_a_bidder',
      // server/office/sales/book-guard.test.ts reaches this one.
      'would_void',
      ...ofDesk,
      ...ofExchange,
      ...ofBilling,
    ]
    const refusals = rejectionCodes.filter((code) => !others.includes(code))
    const expected = [...answers, ...refusals].sort()
    const seen = new Set<string>()
    // Many short ones: after some time no server has the epoch that they use, and auctions end by hand alone.
    for (let seed = 1; seed <= 1_000 && !expected.every((code) => seen.has(code)); seed++) {
      const stream = new Stream(seed)
      const group = new TestGroup(seed % 2 === 0 ? low : limits)
      for (let i = 0; i < 250; i++)
        for (const reply of group.apply(stream.next()).replies) seen.add(reply.ok ? reply.type : reply.code)
    }
    expect([...seen].sort()).toEqual(expected)
  })

  it('HASH2: the hash is right with more changes than stay unhashed, in one entry and over many', () => {
    const one = new Sale()
    one.enlist()
    const commands: Command[] = []
    for (let i = 0; i < 24_000; i++) {
      const id = { requestId: `r${i}` as RequestId, auctionId: `a${i}` as AuctionId }
      const subject = `seller-${i % 300}` as SubjectId
      commands.push({ type: 'create_auction', subject, ...id, serverId: 's1' as ServerId, terms })
      const bidder = `bidder-${i % 300}` as SubjectId
      commands.push({ type: 'place_bid', subject: bidder, ...id, amount: 500, kind: 'max' })
    }
    one.apply(...commands.slice(0, 40_000))
    for (const command of commands.slice(40_000)) one.apply(command)
    expect(one.state.auctions.size).toBe(24_000)
    expect(stateHash(restored(rows(one.state)))).toBe(stateHash(one.state))
  })

  it('HASH2: one row more, less or other gives another hash', () => {
    const one = new TestGroup()
    const { state } = one
    const stream = new Stream(11)
    for (let i = 0; i < 150; i++) one.apply(stream.next())
    const all = [...rows(state)]
    const hash = stateHash(state)
    const hashes = new Set([hash])
    // Only rows to which no other row refers can be left out: buyers, and blocks of requests and outbox entries.
    const loose = all.filter((row) =>
      [buyerKind, ...Object.values(requestRowKinds), outboxRowKind].includes(row.kind),
    )
    expect(loose.length).toBeGreaterThan(5)
    for (const row of loose) hashes.add(stateHash(restored(all.filter((other) => other !== row))))
    const group = all.find((row) => row.kind === groupKind)
    if (group === undefined) throw new Error('no row of the group')
    for (let field = 0; field < 7; field++) {
      const value = group.value.map((item, index) => (index === field ? Number(item) + 1 : item))
      hashes.add(stateHash(restored(all.map((row) => (row === group ? { ...row, value } : row)))))
    }
    expect(hashes.size).toBe(1 + loose.length + 7)
  })
})
