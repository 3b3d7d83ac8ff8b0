/** Books on sockets that a test blocks and closes: whether what a client has is what the house has. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Random } from '../../../lib/runtime/random.ts'
import { LevelBook } from '../../../protocol/exchange/order-book.ts'
import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import { type Command, reads } from '../../../state-cluster/index.ts'
import { FakeCarrier, type FakeSocket } from '../../testing/fake-carrier.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { sessionOn } from '../../testing/sessions.ts'
import { BookFanOut, type BookFanOutContext } from './books.ts'
import type { SocketSession } from './socket-session.ts'
import { TaskScheduler } from './task-scheduler.ts'

const group = 0 as GroupId
const bookId = 'm:gold'
const bufferedBytesMax = 2_000
const queuedBytesMax = 20_000
const subjects = ['ann', 'bob'] as SubjectId[]

/** A client that keeps the best levels, and asks anew where a checksum is wrong. */
interface Watching {
  readonly socket: FakeSocket
  readonly session: SocketSession
  book: LevelBook
  read: number
  wrong: number
}

class Bench {
  readonly clock = new ManualClock()
  readonly cluster = new MemoryCluster(this.clock)
  readonly random = new Random(3)
  readonly failures: unknown[] = []
  readonly watching: Watching[] = []
  /** Pages of orders that were read. */
  pages = 0
  readonly #deferred: (() => void)[] = []
  readonly #carrier = new FakeCarrier(bufferedBytesMax, {
    dropped: () => undefined,
    drained: (socket) => {
      const session = this.watching.find((one) => one.socket === socket)?.session
      if (session === undefined) return
      session.drained(0)
      this.books.drained(session)
    },
    closed: () => undefined,
  })
  readonly books: BookFanOut
  readonly #context: Omit<BookFanOutContext, 'sweeps'> = {
    cluster: {
      groupOf: () => group,
      read: (read, args) => {
        this.pages++
        return this.cluster.read(read, args)
      },
    },
    afterTurn: (work) => setImmediate(work),
    sleep: () => new Promise((resolve) => setImmediate(resolve)),
    nowMs: () => this.clock.nowMs(),
    monotonicMs: () => this.clock.monotonicMs(),
    readFailed: (_session, _replyTo, error) => this.failures.push(error),
  }
  #number = 0

  constructor(turnCost?: number) {
    this.books = new BookFanOut({ ...this.#context, sweeps: new TaskScheduler(setImmediate, turnCost) })
    this.cluster.subscribe(
      group,
      (batch) => this.books.deliver(batch),
      () => this.books.missed(group),
    )
  }

  async #act(command: Command): Promise<void> {
    expect(await this.cluster.propose(group, command)).toMatchObject({ ok: true })
  }

  async open(): Promise<void> {
    const marketId = 'm'
    const terms = {
      base: 'GOLD',
      quote: 'USD',
      tick: 1,
      lotUnits: 1,
      makerPpm: 0,
      takerPpm: 0,
      staticBandPpm: 0,
      dynamicBandPpm: 0,
      volatilityMs: 0,
      protectionPpm: 0,
    }
    await this.#act({ type: 'create_market', marketId, feesTo: 'house' as SubjectId })
    await this.#act({ type: 'create_book', bookId, terms })
    for (const subject of subjects) {
      await this.#act({ type: 'configure_account', marketId, subject, group: 0, isSuspended: false })
      for (const asset of ['GOLD', 'USD']) {
        const transferId = `${subject}-${asset}`
        await this.#act({
          type: 'move_funds',
          transferId,
          marketId,
          subject,
          asset,
          amount: 1e12,
          isDeposit: true,
        })
      }
    }
    await this.#act({ type: 'change_phase', bookId, phase: 'continuous' })
  }

  /** Orders that rest, trade or go, as they come. */
  async trade(count: number): Promise<void> {
    const { random } = this
    const commands = Array.from({ length: count }, (): Command => {
      const number = ++this.#number
      const subject = subjects[random.below(2)] as SubjectId
      const order = { subject, bookId, session: 0 }
      if (random.chance(0.3)) return { type: 'cancel_order', ...order, number: 1 + random.below(number) }
      const isBuy = random.chance(0.5)
      const price = 1_000 + random.below(60) - (isBuy ? 40 : 20)
      const quantity = 1 + random.below(9)
      return { type: 'place_order', ...order, number, isBuy, price, quantity, force: 'gtc' }
    })
    await Promise.all(commands.map((command) => this.cluster.propose(group, command)))
  }

  connect(depth: number): Watching {
    const socket = this.#carrier.socket()
    const session = sessionOn(socket, {
      bufferedBytesMax,
      queuedBytesMax,
      closing: () => undefined,
      defer: (work) => this.#deferred.push(work),
    })
    const one = { socket, session, book: new LevelBook(), read: 0, wrong: 0 }
    this.watching.push(one)
    this.books.subscribe(session, 1, bookId, depth)
    return one
  }

  disconnect(one: Watching): void {
    one.socket.terminate()
    one.session.detach()
    this.books.leave(one.session)
    this.watching.splice(this.watching.indexOf(one), 1)
  }

  /** Lets promises and deferred sends happen, and each client take what it has read. */
  async turn(): Promise<void> {
    for (let round = 0; round < 6; round++) {
      await new Promise((resolve) => setImmediate(resolve))
      for (const work of this.#deferred.splice(0)) work()
    }
    for (const one of this.watching)
      for (const frame of one.socket.received.slice(one.read)) {
        one.read++
        if (frame['type'] === 'book_subscribed') continue
        if (!one.book.take(frame as never)) one.wrong++
      }
  }

  /** Reads until nothing is left to read. */
  async settle(): Promise<void> {
    for (let round = 0; round < 30; round++) {
      for (const { socket } of this.watching) {
        socket.isReading = true
        socket.read()
      }
      await this.turn()
    }
  }

  async levels(depth: number): Promise<string> {
    const book = await this.cluster.read(reads.book, { bookId, depth })
    return JSON.stringify([book?.bids, book?.asks])
  }
}

const levelsOf = ({ book }: Watching): string => JSON.stringify([book.bids, book.asks])

test('TRADER4 clients read slowly, come and go: each has the levels of the house, and every checksum is right', async () => {
  const depths = [1, 10, 100]
  const moves = [
    'few',
    'many',
    'block',
    'read',
    'turn',
    'come',
    'go',
    'depth',
    'late',
    'in time',
    'gap',
  ] as const
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom(...moves), fc.nat(5)), { minLength: 5, maxLength: 25 }),
      // With the least, each turn writes to one socket.
      fc.constantFrom(1, undefined),
      async (chosen, turnCost) => {
        const bench = new Bench(turnCost)
        await bench.open()
        await bench.trade(80)
        const depthOf = new Map(depths.map((depth) => [bench.connect(depth), depth]))
        for (const [move, which] of chosen) {
          const one = bench.watching[which % Math.max(1, bench.watching.length)]
          if (move === 'few') await bench.trade(5)
          if (move === 'many') for (let turn = 0; turn < 40; turn++) await bench.trade(10)
          if (move === 'block' && one !== undefined) one.socket.isReading = false
          if (move === 'read') one?.socket.read()
          if (move === 'turn') await bench.turn()
          if (move === 'go' && one !== undefined) bench.disconnect(one)
          const depth = depths[which % 3] as number
          if (move === 'come') depthOf.set(bench.connect(depth), depth)
          if (move === 'depth' && one !== undefined) {
            await bench.settle()
            one.book = new LevelBook()
            bench.books.subscribe(one.session, 2, bookId, depth)
            depthOf.set(one, depth)
          }
          if (move === 'late') bench.cluster.holdFeed()
          if (move === 'in time') bench.cluster.releaseFeed()
          if (move === 'gap') await bench.cluster.loseFeed(() => bench.trade(5))
          for (const { session } of bench.watching)
            expect(session.queuedBytes, 'a slow reader holds no more').toBeLessThan(queuedBytesMax / 2)
        }
        bench.cluster.releaseFeed()
        await bench.settle()
        for (const one of bench.watching) {
          expect([one.wrong, one.socket.closeCode]).toEqual([0, undefined])
          expect(levelsOf(one)).toBe(await bench.levels(depthOf.get(one) as number))
        }
        expect(bench.failures).toEqual([])
      },
    ),
    { numRuns: 60 },
  )
})

test('TRADER4 a stranger who comes and goes does not have the book read each time', async () => {
  const bench = new Bench()
  await bench.open()
  await bench.trade(50)
  for (let round = 0; round < 20; round++) {
    const one = bench.connect(100)
    await bench.turn()
    bench.disconnect(one)
    await bench.trade(1)
  }
  expect(bench.pages).toBe(1)
  const last = bench.connect(100)
  await bench.settle()
  expect(levelsOf(last)).toBe(await bench.levels(100))
  bench.clock.advance(3_600_000)
  bench.books.tend()
  expect(bench.pages, 'somebody watches').toBe(1)
  bench.disconnect(last)
  bench.books.tend()
  bench.connect(1)
  expect(bench.pages, 'a moment later').toBe(1)
  bench.disconnect(bench.watching[0] as Watching)
  bench.clock.advance(3_600_000)
  bench.books.tend()
  bench.connect(1)
  expect(bench.pages, 'long after the last one went').toBe(2)
})

test('FLOW14 a crowd of watchers is written to over many turns, and what changes meanwhile comes as one change', async () => {
  const bench = new Bench()
  await bench.open()
  await bench.trade(50)
  const crowd = Array.from({ length: 1_000 }, () => bench.connect(10))
  await bench.settle()
  const reached = (): number => crowd.filter(({ session }) => session.queuedBytes > 0).length
  await bench.trade(20)
  await new Promise((resolve) => setImmediate(resolve))
  await new Promise((resolve) => setImmediate(resolve))
  expect(reached()).toBeGreaterThan(0)
  expect(reached()).toBeLessThan(400)
  const late = bench.connect(10)
  for (let turn = 0; turn < 4; turn++) await bench.trade(20)
  await bench.settle()
  const levels = await bench.levels(10)
  for (const one of [...crowd, late]) expect([one.wrong, levelsOf(one)]).toEqual([0, levels])
  expect(crowd[0]?.socket.received.filter(({ type }) => type === 'book_changed')).toHaveLength(2)
})
