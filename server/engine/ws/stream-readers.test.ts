/** Followers on sockets that a test blocks: what a slow client gets, and what it may hold. */
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, RequestId, SubjectId } from '../../../protocol/ids.ts'
import { ClusterError, type Command, reads, type StreamEvent } from '../../../state-cluster/index.ts'
import { saleId, standard } from '../../../state-cluster/machine/testing/room.ts'
import { FakeCarrier, type FakeSocket } from '../../testing/fake-carrier.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { openAuction, sessionOn } from '../../testing/sessions.ts'
import { placesOf, streamOf } from '../streams/stream-pages.ts'
import type { SocketSession } from './socket-session.ts'
import { StreamReaders, type StreamReadersContext, unsweptEventsMax } from './stream-readers.ts'
import { TaskScheduler } from './task-scheduler.ts'

const group = 0 as GroupId
const auctionId = 'a' as AuctionId
const noLeader = new ClusterError('unavailable', 'there is no leader')
const bufferedBytesMax = 20_000
const queuedBytesMax = 20_000

class Bench {
  readonly clock = new ManualClock()
  readonly cluster = new MemoryCluster(this.clock)
  readonly carrier: FakeCarrier = new FakeCarrier(bufferedBytesMax, {
    dropped: () => undefined,
    drained: () => {
      this.session.drained(0)
      this.readers.drained(this.session)
    },
    closed: () => undefined,
  })
  readonly socket: FakeSocket = this.carrier.socket()
  readonly failures: unknown[] = []
  readonly readers: StreamReaders
  readonly #context: Omit<StreamReadersContext, 'sweeps'> = {
    clusterFor: () => this.cluster,
    pause: () => new Promise((resolve) => setImmediate(resolve)),
    sleep: () => new Promise((resolve) => setImmediate(resolve)),
    readFailed: (_session, _replyTo, error) => this.failures.push(error),
  }
  readonly session: SocketSession
  #deferred: (() => void)[] = []
  #bids = 0

  constructor(sweeps = new TaskScheduler(setImmediate)) {
    this.readers = new StreamReaders({ ...this.#context, sweeps })
    this.session = this.sessionOn(this.socket)
    this.cluster.subscribe(group, (batch) => this.readers.deliver(batch))
  }

  sessionOn(socket: FakeSocket): SocketSession {
    return sessionOn(socket, {
      bufferedBytesMax,
      queuedBytesMax,
      defer: (work) => this.#deferred.push(work),
      closing: () => undefined,
    })
  }

  /** Others who follow the auction from this cursor, and read at once. */
  async gather(count: number, since = '0'): Promise<readonly FakeSocket[]> {
    const sockets = Array.from({ length: count }, () => this.carrier.socket())
    await Promise.all(sockets.map((socket) => this.follow(since, this.sessionOn(socket))))
    await this.turn()
    return sockets
  }

  async open(): Promise<void> {
    await openAuction(this.cluster, auctionId)
  }

  follow(since: string, session = this.session): Promise<void> {
    const stream = streamOf(this.cluster, { kind: 'auction', id: auctionId }, undefined)
    return this.readers.follow(session, 1, {
      name: `auction/${auctionId}`,
      stream,
      after: placesOf(stream, since),
    })
  }

  async bid(count: number): Promise<void> {
    const bids = Array.from({ length: count }, () => {
      this.#bids += 1
      return this.cluster.propose(group, {
        type: 'place_bid',
        subject: `bidder-${this.#bids % 2}` as SubjectId,
        requestId: `r${this.#bids}` as RequestId,
        auctionId,
        amount: 1000 * this.#bids,
        kind: 'exact',
      })
    })
    await Promise.all(bids)
  }

  /** Lets promises and deferred sends happen. */
  async turn(): Promise<void> {
    for (let round = 0; round < 6; round += 1) {
      await new Promise((resolve) => setImmediate(resolve))
      for (const work of this.#deferred.splice(0)) work()
    }
  }

  /** Whether the frame that asked was answered. */
  get isFollowed(): boolean {
    return this.socket.received.some(({ type }) => type === 'stream_subscribed')
  }

  get seqs(): number[] {
    return seqsOf(this.socket)
  }
}

function seqsOf({ received }: FakeSocket): number[] {
  return received.flatMap((frame) =>
    frame['type'] === 'stream_event' ? [(frame['event'] as { seq: number }).seq] : [],
  )
}

const upTo = (end: number): number[] => Array.from({ length: end }, (_, at) => at + 1)

test('STREAM5 however slowly a client reads, it gets each event once and in order, and is never closed for them', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.constantFrom('one', 'few', 'many', 'block', 'read', 'again', 'turn', 'outage', 'over'), {
        maxLength: 14,
      }),
      // With four others the stream is swept once it is followed.
      fc.constantFrom(0, 4),
      async (moves, others) => {
        const bench = new Bench()
        await bench.open()
        await bench.gather(others)
        await bench.bid(3)
        const following = bench.follow('0')
        for (const move of moves) {
          if (move === 'one') await bench.bid(1)
          if (move === 'few') await bench.bid(40)
          if (move === 'many') await bench.bid(600)
          if (move === 'block') bench.socket.isReading = false
          if (move === 'read') bench.socket.read()
          if (move === 'again') {
            bench.socket.isReading = true
            bench.socket.read()
          }
          if (move === 'turn') await bench.turn()
          if (move === 'outage' && bench.isFollowed) bench.cluster.readFailure = noLeader
          if (move === 'over') bench.cluster.readFailure = undefined
          expect(bench.session.queuedBytes).toBeLessThan(queuedBytesMax)
        }
        bench.cluster.readFailure = undefined
        await following
        bench.socket.isReading = true
        const end = (await bench.cluster.state.auctions.get(auctionId))?.seq ?? 0
        for (let round = 0; round < 40 && bench.seqs.length < end; round++) {
          bench.socket.read()
          await bench.turn()
        }
        expect(bench.socket.closeCode).toBeUndefined()
        expect(bench.failures).toEqual([])
        expect(bench.seqs).toEqual(upTo(end))
      },
    ),
    { numRuns: 60 },
  )
})

test('STREAM5 a long stream is sent a page a turn, so that others have theirs', async () => {
  const bench = new Bench()
  await bench.open()
  await bench.bid(3_000)
  await bench.follow('0')
  const turns: number[] = []
  while (bench.seqs.length < 3_001) {
    await new Promise((resolve) => setImmediate(resolve))
    bench.session.flush()
    turns.push(bench.seqs.length)
  }
  expect(turns.length).toBeGreaterThan(10)
})

test('FLOW14 a crowd of followers is written to over many turns, and each gets every event once', async () => {
  const bench = new Bench()
  await bench.open()
  const crowd = await bench.gather(500)
  await bench.bid(10)
  await bench.turn()
  const served = crowd.filter((socket) => seqsOf(socket).length === 11).length
  expect(served).toBeGreaterThan(0)
  expect(served).toBeLessThan(crowd.length)
  await bench.bid(5)
  const late = await bench.gather(1)
  await bench.bid(5)
  for (let round = 0; round < 10; round++) await bench.turn()
  for (const socket of [...crowd, ...late]) expect(seqsOf(socket)).toEqual(upTo(21))
  await bench.gather(1)
  const reads = vi.spyOn(bench.cluster, 'read')
  await bench.bid(1)
  for (let round = 0; round < 10; round++) await bench.turn()
  expect(reads, 'one that joins after a sweep is live too').not.toHaveBeenCalled()
})

test('FLOW14 where too many events wait for a sweep, followers read them from the cluster', async () => {
  const held: (() => void)[] = []
  const bench = new Bench(new TaskScheduler((work) => held.push(work), 1))
  await bench.open()
  const crowd = await bench.gather(5)
  await bench.bid(3)
  const reads = vi.spyOn(bench.cluster, 'read')
  // Events that all have had already: they fill the bound, and push the three out.
  const [created] = bench.cluster.state.past.eventsOf('auction', auctionId)
  const events = Array.from({ length: unsweptEventsMax }, () => created as StreamEvent)
  const batch = { groupId: group, index: 0, atMs: 0, hasOutboxEntries: false }
  bench.readers.deliver({ ...batch, keys: [], events, firstPosition: -unsweptEventsMax })
  for (let turn = 0; turn < 100; turn++) held.shift()?.()
  await bench.turn()
  expect(reads).toHaveBeenCalledTimes(crowd.length)
  for (const socket of crowd) expect(seqsOf(socket)).toEqual(upTo(4))
})

test('STREAM7 a follower reads no further page where the feed is ahead of each one that arrives', async () => {
  const bench = new Bench()
  await bench.open()
  await openAuction(bench.cluster, 'other')
  const read = bench.cluster.read.bind(bench.cluster)
  const reads = vi.spyOn(bench.cluster, 'read').mockImplementation(async (which, args) => {
    const answer = await read(which, args)
    await bench.bid(2)
    await openAuction(bench.cluster, `other-${reads.mock.calls.length}`)
    return answer
  })
  await bench.follow('0')
  for (let round = 0; round < 10; round++) await bench.turn()
  // That it exists, that the cursor is known, and one page.
  expect(reads).toHaveBeenCalledTimes(3)
  await bench.bid(1)
  await bench.turn()
  expect(bench.seqs).toEqual(upTo(8))
})

test('STREAM5 a crowd that returns at the end of a stream shares one read, until there is a new event', async () => {
  const bench = new Bench()
  await bench.open()
  await bench.bid(1)
  await bench.follow('0')
  await bench.turn()
  const cursor = String(bench.socket.received.at(-1)?.['cursor'])
  const read = vi.spyOn(bench.cluster, 'read')

  const early = [...(await bench.gather(1, cursor)), ...(await bench.gather(20, cursor))]
  expect(read.mock.calls.filter(([{ code }]) => code === reads.stream.code)).toHaveLength(1)

  await bench.bid(1)
  const late = await bench.gather(1, cursor)
  expect(bench.seqs).toEqual(upTo(3))
  for (const socket of [...early, ...late]) expect(seqsOf(socket)).toEqual([3])
})

test('ROOM5 a brief crowd gets an event that only moves its cursor only if no later one is waiting', async () => {
  const bench = new Bench()
  const creation = { type: 'create_sale', subject: 'sam', requestId: 'sale', saleId, terms: standard }
  await bench.cluster.propose(group, creation as Command)
  const stream = { ...streamOf(bench.cluster, { kind: 'sale', id: saleId }, undefined), isBrief: true }
  const crowd = Array.from({ length: 5 }, () => bench.carrier.socket())
  for (const socket of crowd)
    await bench.readers.follow(bench.sessionOn(socket), 1, { name: 'sale', stream, after: undefined })

  // After the first ten, events 210, 410 and 610 pass for their cursors.
  const edit = { type: 'lot_edited', saleId, lot: '1', atMs: 0, status: 'open', version: 1, fields: [] }
  const events = upTo(610).map((seq) => ({ ...edit, auctionId, seq }) as StreamEvent)
  const batch = { groupId: group, index: 0, atMs: 0, hasOutboxEntries: false }
  bench.readers.deliver({ ...batch, keys: [], events, firstPosition: 100 })
  await bench.turn()

  for (const socket of crowd) expect(seqsOf(socket)).toEqual([...upTo(10), 610])
})
