/**
 * Differential fuzzing of the exchange: sends the same random commands to it and to a naive reference model.
 *
 * The expected balances are computed independently from the trades. A test and `npm run tool --
 * exchange:fuzz` run it. A seed gives the same commands on every machine.
 * Source: docs/internals/spec/exchange.md "The exchange", "The order book".
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import { apply, entryVersion } from '../apply.ts'
import { decodeEntry, encodeEntry } from '../commands.ts'
import type { Row } from '../core/changes.ts'
import type { Command, Reply, StreamEvent } from '../core/domain.ts'
import { limits } from '../core/limits.ts'
import { restoring } from '../restore.ts'
import { emptyState, rows, type State, stateHash } from '../state.ts'
import { violationsOf } from '../violations.ts'
import { NaiveBook, type NaiveOffer } from './naive-book.ts'

const low = { ...limits, meetingsPerCommandMax: 5, ordersPerAccountMax: 1_000 }
const subjects = ['ann', 'bob', 'eve', 'sam', 'zoe', 'kim'] as SubjectId[]
const bookId = 'm:gold'
const startMs = 1_000

const terms = {
  base: 'GOLD',
  quote: 'USD',
  tick: 5,
  lotUnits: 3,
  makerPpm: 1_234,
  takerPpm: 25_678,
  staticBandPpm: 0,
  protectionPpm: 0,
}

type NaiveNeed = Pick<NaiveOffer, 'name' | 'isBuy' | 'price' | 'left'>

/** The source of random choices. */
export interface Chance {
  /** Returns an integer from 0 to `bound` − 1. */
  below(bound: number): number
  pick<T>(items: readonly T[]): T
}

/** The exchange and the reference model disagree. The message says how. */
export class Difference extends Error {
  override readonly name = 'Difference'
}

function same(found: unknown, wanted: unknown, what: string): void {
  if (found === wanted) return
  const one = JSON.stringify(found)
  const other = JSON.stringify(wanted)
  if (one !== other) throw new Difference(`${what}: ${one}, and the naive one has ${other}`)
}

export class ExchangePair {
  /** The replies, order outcomes and phases that have occurred, for checking coverage. */
  readonly seen = new Set<string>()
  private state = emptyState(low)
  private readonly naive: NaiveBook
  private atMs = startMs
  private readonly random: Chance
  private names = 0
  /** The trader of each order, by order number. */
  private readonly owners: SubjectId[] = []
  /** Each trader's expected balances, computed from the trades alone. */
  private readonly gold = new Map<string, number>()
  private readonly usd = new Map<string, number>()
  /** Each order's accumulated fees, in millionths of a minor unit. */
  private readonly fees = new Map<number, bigint>()
  private readonly buys = new Map<number, boolean>()
  private lines: string[] = []
  /** The last order that was filled as the maker. */
  private maker = 0
  private isAuction = false

  constructor(random: Chance) {
    this.random = random
    const band = random.pick([0, 60_000])
    const { meetingsPerCommandMax: meetingsMax } = low
    this.naive = new NaiveBook({ tick: terms.tick, bandPpm: band, meetingsMax, volatilityMs: 40 })
    this.ask({ type: 'create_market', marketId: 'm', feesTo: 'house' as SubjectId })
    const volatilityMs = band === 0 ? 0 : 40
    this.ask({ type: 'create_book', bookId, terms: { ...terms, dynamicBandPpm: band, volatilityMs } })
    // In half of the markets, traders have too little to pay for every order.
    const deposits = random.pick([
      { GOLD: 1e9, USD: 1e9 },
      { GOLD: 300, USD: 40_000 },
    ])
    for (const [at, subject] of subjects.entries()) {
      // The last two traders share a self-trade prevention group.
      this.ask({
        type: 'configure_account',
        marketId: 'm',
        subject,
        group: at < 4 ? 0 : 7,
        isSuspended: false,
      })
      for (const [asset, has] of [['GOLD', this.gold] as const, ['USD', this.usd] as const]) {
        const deposit = deposits[asset]
        const money = { marketId: 'm', subject, asset, amount: deposit, isDeposit: true }
        this.ask({ type: 'move_funds', transferId: `${subject} ${asset}`, ...money })
        has.set(subject, deposit)
      }
    }
    this.ask({ type: 'change_phase', bookId, phase: 'continuous' })
  }

  /**
   * Sends `count` random commands to both sides, with occasional restarts from shuffled rows. Events are
   * compared after each command, and the whole state after every `lookEvery` commands. Throws `Difference`.
   */
  run(count: number, lookEvery: number): void {
    for (let at = 1; at <= count; at++) {
      this.step()
      this.compare()
      if (at % lookEvery === 0) this.look()
      if (this.random.below(10 * lookEvery) === 0) this.restart()
    }
    this.look()
    this.endAll()
  }

  /** Cancels all orders, and checks that no funds stay on hold. */
  private endAll(): void {
    for (const { name: number } of [...this.naive.orders]) {
      const subject = this.owners[number] as SubjectId
      this.ask({ type: 'cancel_order', subject, bookId, session: 0, number })
      this.naive.cancel(number)
    }
    this.compare()
    this.look()
    const { accounts } = this.market
    const held = [...accounts.values()].flatMap(({ balances }) => balances.map((balance) => balance.held))
    same(Math.max(...held), 0, 'what is held without an order')
  }

  private restart(): void {
    const hash = stateHash(this.state)
    this.state = restored(shuffled([...rows(this.state)], this.random))
    same(stateHash(this.state), hash, 'the hash after a restart')
  }

  /** Sends one random command to both sides. */
  private step(): void {
    this.atMs += this.random.below(3)
    this.naive.atMs = this.atMs
    const phase = this.naive.phase
    const roll = this.random.below(40)
    if (roll === 0) this.shift(phase)
    else if (roll < 8) this.cancel()
    else if (roll < 12) this.replace()
    else if (roll < 16 && phase !== 'continuous') this.shift(phase)
    else this.place()
  }

  private ask(command: Command): Reply {
    const tuple = encodeEntry({ version: entryVersion, atMs: this.atMs, commands: [command] })
    const { events, replies } = apply(this.state, decodeEntry(tuple))
    this.lines.push(...events.flatMap((event) => this.lineOf(event)))
    return replies[0] as Reply
  }

  /** Compares the events of both sides since the last comparison. */
  private compare(): void {
    // An uncrossing with many trades takes several log entries, so send no-op commands until it ends.
    const nothing: Command = {
      type: 'cancel_orders',
      marketId: 'm',
      subject: 'ann' as SubjectId,
      session: 1,
      upTo: 0,
    }
    while (this.book.phase === 'uncrossing') this.ask(nothing)
    this.naive.endEntry()
    same(inOrder(this.lines), inOrder(this.naive.log), 'what happened')
    for (const line of this.lines) this.seen.add(line.replace(/ \d+/g, ''))
    this.lines = []
    this.naive.log = []
    this.seen.add(this.book.phase)
    same(this.book.phase, this.naive.phase, 'the phase')
  }

  /** Checks the invariants, and compares all resting orders and balances. */
  private look(): void {
    same(violationsOf(this.state), [], 'broken rules')
    const resting = this.state.exchange.orders.sorted().map(({ left, number }) => [number, left])
    const others = this.naive.orders.toSorted((x, y) => x.since - y.since).map((one) => [one.name, one.left])
    same(resting, others, 'what rests')
    this.compareMoney()
  }

  private get book() {
    const book = this.state.exchange.books.get(bookId)
    if (book === undefined) throw new Error('no book')
    return book
  }

  private get market() {
    return this.book.market
  }

  private compareMoney(): void {
    const { accounts } = this.market
    for (const subject of [...subjects, 'house' as SubjectId]) {
      const has = (asset: number): number => {
        const balance = accounts.get(subject)?.balances.find((one) => one.asset === asset)
        return (balance?.available ?? 0) + (balance?.held ?? 0)
      }
      same(
        [has(0), has(1)],
        [this.gold.get(subject) ?? 0, this.usd.get(subject) ?? 0],
        `the money of ${subject}`,
      )
    }
  }

  private place(): void {
    const { random } = this
    const party = random.below(subjects.length)
    const offer = this.offer(party)
    const subject = subjects[party] as SubjectId
    this.owners[offer.name] = subject
    const {
      force,
      isBuy,
      isPostOnly,
      left: quantity,
      name: number,
      price,
      selfTrade,
      stopPrice,
      untilMs,
    } = offer
    const answer = this.naive.place({ ...offer, party: Math.min(party, 4) }, this.canPay(subject, offer))
    const reply = this.ask({
      type: 'place_order',
      subject,
      bookId,
      session: 0,
      number,
      isBuy,
      price,
      quantity,
      force,
      selfTrade,
      ...(stopPrice !== 0 && { stopPrice }),
      ...(untilMs !== 0 && { untilMs }),
      ...(isPostOnly && { isPostOnly }),
    })
    same(reply.ok ? 'ok' : reply.code, answer, `the answer to ${JSON.stringify(offer)}`)
    this.seen.add(answer)
  }

  /** Whether a trader can fund an order in addition to its other orders. */
  private canPay(subject: SubjectId, wanted: NaiveNeed): boolean {
    const own = this.naive.orders.filter(
      ({ isBuy, name }) => this.owners[name] === subject && isBuy === wanted.isBuy && name !== wanted.name,
    )
    const needed = [...own, wanted].reduce((sum, order) => sum + this.needOf(order), 0)
    return needed <= ((wanted.isBuy ? this.usd : this.gold).get(subject) ?? 0)
  }

  /** The funds that an order needs, assuming the highest fee. */
  private needOf({ isBuy, left, name, price }: NaiveNeed): number {
    if (!isBuy) return left * terms.lotUnits
    const before = (this.fees.get(name) ?? 0n) % 1_000_000n
    const fee = (before + BigInt(price * left) * BigInt(terms.takerPpm)) / 1_000_000n
    return price * left + Number(fee)
  }

  private offer(party: number): NaiveOffer {
    const { random } = this
    const isStop = random.below(7) === 0
    const force = random.pick(['gtc', 'gtc', 'gtc', 'gtc', 'day', 'gtd', 'ioc', 'fok'] as const)
    return {
      name: ++this.names,
      party,
      isBuy: random.below(2) === 0,
      price: terms.tick * (95 + random.below(11)),
      left: 1 + random.below(random.below(5) === 0 ? 40 : 9),
      force,
      selfTrade: random.pick(['cancel_newest', 'cancel_oldest', 'cancel_both', 'decrement'] as const),
      untilMs: force === 'gtd' ? this.atMs + 1 + random.below(30) : 0,
      isPostOnly: !isStop && force !== 'ioc' && force !== 'fok' && random.below(9) === 0,
      stopPrice: isStop ? terms.tick * (94 + random.below(13)) : 0,
    }
  }

  private pick(): { readonly number: number; readonly subject: SubjectId } {
    const number = 1 + this.random.below(this.names + 1)
    return { number, subject: this.owners[number] ?? (subjects[0] as SubjectId) }
  }

  private cancel(): void {
    const { number, subject } = this.pick()
    const reply = this.ask({ type: 'cancel_order', subject, bookId, session: 0, number })
    same(reply.ok ? 'ok' : reply.code, this.naive.cancel(number), `the answer to a cancellation of ${number}`)
  }

  private replace(): void {
    const { number: order, subject } = this.pick()
    const price = terms.tick * (95 + this.random.below(11))
    const quantity = 1 + this.random.below(12)
    const number = ++this.names
    const { isBuy = false } = this.naive.orders.find(({ name }) => name === order) ?? {}
    const canPay = (left: number): boolean => this.canPay(subject, { name: order, isBuy, price, left })
    const answer = this.naive.replace(order, price, quantity, canPay)
    const reply = this.ask({
      type: 'replace_order',
      subject,
      bookId,
      session: 0,
      number,
      order,
      price,
      quantity,
    })
    same(reply.ok ? 'ok' : reply.code, answer, `the answer to ${number}`)
    this.seen.add(answer)
  }

  private shift(phase: string): void {
    if (phase === 'continuous') {
      const next = this.random.pick(['closing_auction', 'halted'] as const)
      this.naive.phase = next
      this.ask({ type: 'change_phase', bookId, phase: next })
    } else if (phase === 'closing_auction' && this.random.below(2) === 0) {
      this.ask({ type: 'change_phase', bookId, phase: 'closed' })
      this.naive.open('closed')
    } else {
      this.ask({ type: 'change_phase', bookId, phase: 'continuous' })
      this.naive.open('continuous')
    }
  }

  private lineOf(event: StreamEvent): string[] {
    if (event.type === 'phase_changed') this.isAuction = event.phase === 'uncrossing'
    if (event.type === 'order_accepted') this.buys.set(event.number, event.isBuy)
    if (event.type === 'order_ended') return [`end ${event.number} ${event.reason} ${event.left}`]
    if (event.type === 'order_changed') return [`change ${event.number} ${event.left}`]
    if (event.type !== 'order_filled') return []
    this.pay(event)
    if (!event.isMaker) return [`trade ${event.number} ${this.maker} ${event.price} ${event.quantity}`]
    this.maker = event.number
    return []
  }

  /** Books one side of a trade. Fees are rounded on the order's running total, not per trade. */
  private pay(event: Extract<StreamEvent, { readonly type: 'order_filled' }>): void {
    const { bidderId, fee, isMaker, number, price, quantity } = event
    const ppm = isMaker || this.isAuction ? terms.makerPpm : terms.takerPpm
    const before = this.fees.get(number) ?? 0n
    const after = before + BigInt(price * quantity) * BigInt(ppm)
    this.fees.set(number, after)
    same(fee, Number(after / 1_000_000n - before / 1_000_000n), `the fee of ${number}`)
    const sign = this.buys.get(number) === true ? 1 : -1
    add(this.gold, bidderId, sign * quantity * terms.lotUnits)
    add(this.usd, bidderId, -sign * price * quantity - fee)
    add(this.usd, 'house', fee)
  }
}

function add(to: Map<string, number>, name: string, amount: number): void {
  to.set(name, (to.get(name) ?? 0) + amount)
}

/**
 * Sorts expiries to the end. An expired order is removed when it is matched against or at the end of the
 * entry, so its position is not specified.
 */
function inOrder(lines: readonly string[]): readonly string[] {
  const isExpiry = (line: string): boolean => line.includes(' expired ')
  return [...lines.filter((line) => !isExpiry(line)), ...lines.filter(isExpiry).sort()]
}

function shuffled(all: readonly Row[], random: Chance): Row[] {
  return all
    .map((row) => ({ row, rank: random.below(2 ** 30) }))
    .sort((x, y) => x.rank - y.rank)
    .map(({ row }) => row)
}

function restored(from: readonly Row[]): State {
  const steps = restoring(from, low)
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  return step.value
}
