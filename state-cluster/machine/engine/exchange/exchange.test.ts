/** The commands of the exchange, one rule at a time. */
import { describe, expect, it } from 'vitest'
import type { GroupId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { entryVersion } from '../../apply.ts'
import { decodeEntry, encodeEntry } from '../../commands.ts'
import type { Command, Rejected, Reply, StreamEvent } from '../../core/domain.ts'
import { decodeHistory, encodeHistory, keyOfEvent } from '../../core/events.ts'
import { featureNumbers } from '../../core/feature-numbers.ts'
import { type Limits, limits } from '../../core/limits.ts'
import { streamCodes, streamKindOf } from '../../core/streams.ts'
import { reads } from '../../reads.ts'
import { rows, stateHash } from '../../state.ts'
import { replyCodec } from '../../tables.ts'
import { TestGroup } from '../../testing/test-group.ts'
import { violationsOf } from '../../violations.ts'
import type { BookTerms, PlaceOrder } from './commands.ts'
import type { OrderPlace, RestingOrder } from './reads.ts'

const bookId = 'm:gold'
const plain: BookTerms = {
  base: 'GOLD',
  quote: 'USD',
  tick: 5,
  lotUnits: 10,
  makerPpm: 0,
  takerPpm: 0,
  staticBandPpm: 0,
  dynamicBandPpm: 0,
  volatilityMs: 0,
  protectionPpm: 100_000,
}

class Floor {
  readonly group: TestGroup
  atMs = 1_000
  events: readonly StreamEvent[] = []
  private readonly numbers = new Map<string, number>()

  constructor(terms: Partial<BookTerms> = {}, within: Partial<Limits> = {}) {
    this.group = new TestGroup({ ...limits, ...within })
    this.ok({ type: 'create_market', marketId: 'm', feesTo: 'house' as SubjectId })
    this.ok({ type: 'create_book', bookId, terms: { ...plain, ...terms } })
    for (const trader of ['ann', 'bob', 'eve']) {
      this.account(trader)
      this.move(`${trader} in`, trader, 'USD', 100_000)
      this.move(`${trader} gold`, trader, 'GOLD', 1_000)
    }
    this.phase('continuous')
  }

  ask(command: Command): Reply {
    const tuple = encodeEntry({ version: entryVersion, atMs: this.atMs, commands: [command] })
    const { events, replies } = this.group.apply(decodeEntry(JSON.parse(JSON.stringify(tuple))))
    this.events = events
    const reply = replies[0] as Reply
    expect(replyCodec.decode(replyCodec.encode(reply))).toEqual(reply)
    for (const event of events) {
      const stream = { kind: streamCodes[streamKindOf(event)], key: keyOfEvent(event) }
      expect(decodeHistory(stream, encodeHistory(event))).toEqual(event)
    }
    expect(violationsOf(this.group.state)).toEqual([])
    return reply
  }

  ok(command: Command): Extract<Reply, { ok: true }> {
    const reply = this.ask(command)
    if (!reply.ok) throw new Error(`${command.type}: ${reply.code}`)
    return reply
  }

  /** The code of a command that must be refused. */
  no(command: Command): Rejected['code'] {
    const reply = this.ask(command)
    if (reply.ok) throw new Error(`${command.type} was accepted`)
    return reply.code
  }

  account(trader: string, change: { readonly group?: number; readonly isSuspended?: boolean } = {}): void {
    this.ok({ type: 'configure_account', marketId: 'm', subject: trader as SubjectId, ...change })
  }

  move(transferId: string, trader: string, asset: string, amount: number): Reply {
    const of = { transferId, marketId: 'm', subject: trader as SubjectId, asset }
    return this.ask({ type: 'move_funds', ...of, amount: Math.abs(amount), isDeposit: amount >= 0 })
  }

  phase(
    phase: 'continuous' | 'halted' | 'closed' | 'opening_auction' | 'closing_auction',
    reference?: number,
  ): void {
    this.ok({ type: 'change_phase', bookId, phase, ...(reference !== undefined && { reference }) })
  }

  /** An order with the next number of its trader. */
  order(
    trader: string,
    isBuy: boolean,
    quantity: number,
    price: number,
    more: Partial<PlaceOrder> = {},
  ): PlaceOrder {
    const number = more.number ?? (this.numbers.get(trader) ?? 0) + 1
    this.numbers.set(trader, number)
    const of = { subject: trader as SubjectId, bookId, session: 0, number }
    return { type: 'place_order', ...of, isBuy, price, quantity, force: 'gtc', ...more }
  }

  replace(trader: string, order: number, quantity: number, price: number): Command {
    const number = (this.numbers.get(trader) ?? 0) + 1
    this.numbers.set(trader, number)
    const of = { subject: trader as SubjectId, bookId, session: 0, number }
    return { type: 'replace_order', ...of, order, price, quantity }
  }

  /** Returns a trader's available and held balances. */
  has(trader: string, asset: 'GOLD' | 'USD'): readonly number[] {
    const market = this.group.state.exchange.markets.get('m')
    const at = market?.assets.indexOf(asset)
    const balance = market?.accounts.get(trader as SubjectId)?.balances.find((one) => one.asset === at)
    return [balance?.available ?? 0, balance?.held ?? 0]
  }

  /** Lists the traders whose resting orders were filled, in order. */
  makers(): readonly string[] {
    return this.events.flatMap((event) =>
      event.type === 'order_filled' && event.isMaker ? [event.bidderId] : [],
    )
  }
}

describe('the exchange', () => {
  it('MARKET1: a market and a book are made once', () => {
    const floor = new Floor()
    const feesTo = 'house' as SubjectId
    floor.ok({ type: 'create_market', marketId: 'm', feesTo })
    floor.ok({ type: 'create_book', bookId, terms: plain })
    expect(floor.no({ type: 'create_market', marketId: 'm', feesTo: 'ann' as SubjectId })).toBe(
      'exists_already',
    )
    expect(floor.no({ type: 'create_book', bookId, terms: { ...plain, tick: 1 } })).toBe('exists_already')
    expect(floor.no({ type: 'create_book', bookId: 'n:gold', terms: plain })).toBe('market_not_found')
    for (const fault of [
      { tick: 0 },
      { lotUnits: 0 },
      { quote: 'GOLD' },
      { makerPpm: 500_001 },
      { volatilityMs: 5 },
    ])
      expect(floor.no({ type: 'create_book', bookId: 'm:x', terms: { ...plain, ...fault } })).toBe(
        'terms_invalid',
      )
    floor.ok({ type: 'create_book', bookId: 'm:new', terms: plain })
    expect(floor.no(floor.order('ann', true, 1, 100, { bookId: 'm:new' }))).toBe('book_not_open')
    expect(floor.no(floor.order('ann', true, 1, 100, { bookId: 'm:none' }))).toBe('book_not_found')
    expect(floor.no(floor.order('zoe', true, 1, 100))).toBe('account_not_found')
  })

  it('FUNDS2, FUNDS4: what is held can be neither spent nor withdrawn, and a transfer counts once', () => {
    const floor = new Floor()
    floor.ok(floor.order('ann', true, 100, 900))
    expect(floor.has('ann', 'USD')).toEqual([10_000, 90_000])
    expect(floor.no(floor.order('ann', true, 100, 105))).toBe('funds_insufficient')
    expect(floor.no(floor.order('ann', false, 101, 1_000))).toBe('funds_insufficient')
    expect(floor.move('out', 'ann', 'USD', -10_001)).toMatchObject({ code: 'funds_insufficient' })
    floor.move('out', 'ann', 'USD', -10_000)
    floor.group.restart()
    expect(floor.move('out', 'ann', 'USD', -10_000)).toEqual({ ok: true, type: 'done' })
    expect(floor.events).toEqual([])
    expect(floor.has('ann', 'USD')).toEqual([0, 90_000])
    expect(floor.move('out', 'ann', 'USD', -9)).toMatchObject({ code: 'duplicate_request_differs' })
    expect(floor.move('much', 'ann', 'USD', Number.MAX_SAFE_INTEGER)).toMatchObject({
      code: 'limit_exceeded',
    })
    expect(floor.move('silver', 'ann', 'SILVER', 1)).toMatchObject({ code: 'asset_not_found' })
  })

  it('FUNDS3: fees of one order are rounded once, however many trades it takes', () => {
    const floor = new Floor({ makerPpm: 1_000, takerPpm: 2_500 })
    for (let at = 0; at < 10; at++) floor.ok(floor.order('bob', false, 1, 150))
    floor.ok(floor.order('ann', true, 10, 150, { force: 'ioc' }))
    // 2.5 ‰ of 1,500 are 3.75; each of the ten trades alone is worth less than a unit.
    expect(floor.has('ann', 'USD')).toEqual([100_000 - 1_500 - 3, 0])
    expect(floor.has('house', 'USD')).toEqual([3, 0])
  })

  it('ORDER1, ORDER2: a number counts once, and its repeat is answered by what rests', () => {
    const floor = new Floor()
    const order = floor.order('ann', true, 10, 100, { number: 7 })
    const taken = floor.ok(order)
    expect(taken).toMatchObject({ type: 'order', left: 10 })
    floor.ok(floor.order('bob', false, 4, 100))
    const hash = stateHash(floor.group.state)
    expect(floor.ok(order)).toEqual({ ...taken, type: 'order_known', left: 6 })
    expect(floor.ok({ ...order, number: 3 })).toMatchObject({ type: 'order_known', orderId: 0, left: 0 })
    expect(floor.events).toEqual([])
    expect(stateHash(floor.group.state)).toBe(hash)
    const poor = floor.order('ann', true, 10_000, 100)
    expect(floor.no(poor)).toBe('funds_insufficient')
    expect(floor.events).toMatchObject([{ type: 'order_refused', number: 8, code: 'funds_insufficient' }])
    floor.move('more', 'ann', 'USD', 10_000_000)
    expect(floor.ok(poor), 'a late copy of a refused order').toMatchObject({ type: 'order_known', left: 0 })
    expect(floor.no({ ...order, session: 19 })).toBe('terms_invalid')
    expect(floor.ok({ ...order, session: 18 }), 'another session').toMatchObject({ type: 'order' })
  })

  it('ORDER9: an account has no session above 15 before `client_sessions`', () => {
    const floor = new Floor()
    const { group } = floor.group.state
    group.features = group.features.filter((feature) => feature !== featureNumbers.client_sessions)
    const order = floor.order('ann', true, 1, 100)
    expect(floor.no({ ...order, session: 16 })).toBe('terms_invalid')
    expect(floor.ok({ ...order, session: 15 })).toMatchObject({ type: 'order' })
  })

  it('FUNDS4, ORDER5: a refusal changes no row, where the account has neither the asset nor the session', () => {
    const floor = new Floor()
    floor.account('kim')
    const hash = stateHash(floor.group.state)
    expect(floor.move('out', 'kim', 'USD', -1)).toMatchObject({ code: 'funds_insufficient' })
    expect(floor.no(floor.order('kim', true, 1, 100, { session: 5, epoch: 9 }))).toBe('stale_epoch')
    expect(stateHash(floor.group.state)).toBe(hash)
  })

  it('ORDER3: only less at the same price keeps its place', () => {
    const floor = new Floor()
    for (const trader of ['ann', 'bob', 'eve']) floor.ok(floor.order(trader, true, 10, 100))
    floor.ok(floor.replace('ann', 1, 5, 100))
    floor.ok(floor.replace('bob', 1, 11, 100))
    expect(floor.no(floor.replace('eve', 1, 10, 101))).toBe('price_invalid')
    expect(floor.no(floor.replace('eve', 9, 10, 100))).toBe('order_not_found')
    floor.ok(floor.order('ann', false, 26, 100, { force: 'ioc', selfTrade: 'cancel_oldest' }))
    expect(floor.makers()).toEqual(['eve', 'bob'])
    const other = new Floor()
    for (const trader of ['ann', 'bob', 'eve']) other.ok(other.order(trader, true, 10, 100))
    other.ok(other.replace('ann', 1, 5, 100))
    other.ok(other.replace('bob', 1, 11, 100))
    other.account('kim')
    other.move('kim', 'kim', 'GOLD', 1_000)
    other.ok(other.order('kim', false, 26, 100))
    expect(other.makers()).toEqual(['ann', 'eve', 'bob'])
    expect(other.no(other.replace('ann', 1, 5, 100)), 'it is filled').toBe('order_not_found')
  })

  describe('ORDER4: a cancel-all with a request key', () => {
    const cancelAll = (requestKey: string, trader = 'ann', upTo = 1_000): Command => ({
      type: 'cancel_orders',
      marketId: 'm',
      subject: trader as SubjectId,
      session: 0,
      upTo,
      requestKey,
    })
    const rest = (floor: Floor, trader = 'ann'): unknown => floor.ok(floor.order(trader, true, 1, 100))

    it('takes effect once for each account and terms, and repeats its count', () => {
      const floor = new Floor()
      rest(floor)
      rest(floor)
      expect(floor.ok(cancelAll('k'))).toMatchObject({ count: 2 })

      rest(floor)
      rest(floor, 'bob')
      expect(floor.ok(cancelAll('k'))).toMatchObject({ count: 2 })
      expect(floor.events).toEqual([])
      expect(floor.ok(cancelAll('k', 'bob'))).toMatchObject({ count: 1 })
      expect(floor.ok(cancelAll('k', 'ann', 3))).toMatchObject({ count: 1 })
    })

    it('is forgotten after the request window, or beyond its own limit', () => {
      const floor = new Floor({}, { cancellationsMax: 2 })
      for (const key of ['a', 'b', 'c']) floor.ok(cancelAll(key))
      rest(floor)
      expect(floor.ok(cancelAll('b'))).toMatchObject({ count: 0 })
      expect(floor.ok(cancelAll('a'))).toMatchObject({ count: 1 })

      rest(floor)
      floor.atMs += limits.requestWindowMs + 1
      expect(floor.ok(cancelAll('c'))).toMatchObject({ count: 1 })
      expect(floor.group.state.exchange.cancellations.sorted()).toHaveLength(1)
    })

    it('is still known after a restart', () => {
      const floor = new Floor({}, { cancellationsMax: 2 })
      for (const key of ['a', 'b', 'c']) floor.ok(cancelAll(key))
      rest(floor)

      const hash = stateHash(floor.group.state)
      floor.group.restart()
      expect(stateHash(floor.group.state)).toBe(hash)
      const replies = ['b', 'd', 'c'].map((key) => floor.ok(cancelAll(key)))
      expect(replies).toMatchObject([{ count: 0 }, { count: 1 }, { count: 0 }])

      rest(floor)
      expect(floor.ok(cancelAll('b')), 'it was the oldest').toMatchObject({ count: 1 })
    })
  })

  it('ORDER4, MARKET2: a trader ends what it had, and a suspension ends everything at once', () => {
    const floor = new Floor()
    for (const price of [100, 105, 110]) floor.ok(floor.order('ann', true, 1, price))
    floor.ok(floor.order('ann', false, 1, 200))
    const all = { type: 'cancel_orders', marketId: 'm', subject: 'ann' as SubjectId, session: 0 } as const
    expect(floor.ok({ ...all, upTo: 2 })).toMatchObject({ count: 2 })
    expect(floor.ok({ ...all, upTo: 2 })).toMatchObject({ count: 0 })
    expect(floor.ok({ ...all, upTo: 9, isBuy: false })).toMatchObject({ count: 1 })
    expect(
      floor.no({ type: 'cancel_order', subject: 'bob' as SubjectId, bookId, session: 0, number: 3 }),
    ).toBe('order_not_found')
    floor.account('ann', { group: 7 })
    floor.account('ann', { isSuspended: true })
    expect(floor.events).toMatchObject([
      { type: 'order_removed' },
      { type: 'order_ended', reason: 'suspended' },
    ])
    expect(floor.has('ann', 'USD')).toEqual([100_000, 0])
    expect(floor.no(floor.order('ann', true, 1, 100))).toBe('account_suspended')
    floor.account('ann')
    expect(floor.no(floor.order('ann', true, 1, 100)), 'nothing was said of it').toBe('account_suspended')
    floor.account('ann', { isSuspended: false })
    floor.account('bob', { group: 7 })
    floor.ok(floor.order('bob', false, 1, 100))
    floor.ok(floor.order('ann', true, 1, 100))
    expect(floor.makers(), 'they are still one party').toEqual([])
  })

  it('ORDER5: a session that is opened again ends what it had, and its late end touches nothing newer', () => {
    const floor = new Floor()
    const session = { marketId: 'm', subject: 'ann' as SubjectId, session: 0 }
    expect(floor.ok({ type: 'open_session', ...session })).toEqual({
      ok: true,
      type: 'session',
      epoch: 1,
      last: 0,
    })
    floor.ok(floor.order('ann', true, 1, 100, { epoch: 1 }))
    floor.ok(floor.order('ann', true, 1, 105))
    expect(floor.ok({ type: 'open_session', ...session })).toMatchObject({ epoch: 2, last: 2 })
    expect(floor.events).toMatchObject([
      { type: 'order_removed' },
      { type: 'order_ended', number: 1, reason: 'disconnected' },
    ])
    floor.ok(floor.order('ann', true, 1, 110, { epoch: 2 }))
    expect(floor.no(floor.order('ann', true, 1, 110, { epoch: 1 }))).toBe('stale_epoch')
    expect(floor.ok({ type: 'end_session', ...session, epoch: 1 })).toMatchObject({ count: 0 })
    expect(floor.ok({ type: 'end_session', ...session, epoch: 2 })).toMatchObject({ count: 1 })
    expect(floor.has('ann', 'USD')).toEqual([100_000 - 105, 105])
  })

  it('ORDER6: a session ends with its gateway, and nothing comes into one that is over', () => {
    const floor = new Floor()
    const serverId = 's1' as ServerId
    const session = { marketId: 'm', subject: 'ann' as SubjectId, session: 0 }
    floor.ok({ type: 'enlist_server', serverId })
    expect(floor.no({ type: 'open_session', ...session, gateway: { serverId, epoch: 2 } })).toBe(
      'stale_epoch',
    )
    floor.ok({ type: 'open_session', ...session, gateway: { serverId, epoch: 1 } })
    floor.ok(floor.order('ann', true, 1, 100, { epoch: 1 }))
    floor.ok(floor.order('ann', true, 1, 105))
    floor.group.restart([...rows(floor.group.state)].reverse())
    expect(floor.group.state.exchange.orders.size).toBe(2)
    floor.ok({ type: 'enlist_server', serverId })
    expect(floor.events).toMatchObject([
      { type: 'order_removed' },
      { type: 'order_ended', reason: 'disconnected' },
    ])
    expect(floor.no(floor.order('ann', true, 1, 110, { epoch: 1 })), 'it was on its way').toBe('stale_epoch')
    expect(floor.ok({ type: 'open_session', ...session, gateway: { serverId, epoch: 2 } })).toMatchObject({
      epoch: 2,
    })
    floor.ok(floor.order('ann', true, 1, 110, { epoch: 2 }))
    floor.ok({ type: 'end_session', ...session, epoch: 2 })
    expect(floor.no(floor.order('ann', true, 1, 110, { epoch: 2 }))).toBe('stale_epoch')
    floor.ok({ type: 'open_session', ...session, gateway: { serverId, epoch: 2 } })
    floor.ok(floor.order('ann', true, 1, 110, { epoch: 3 }))
    floor.ok({ type: 'release_server', serverId, epoch: 2 })
    expect(floor.has('ann', 'USD')).toEqual([100_000 - 105, 105])
  })

  it('ORDER6: who opens its session at another gateway leaves nothing with the dead one', () => {
    const floor = new Floor()
    const dead = 's1' as ServerId
    const other = 's2' as ServerId
    const session = { marketId: 'm', subject: 'ann' as SubjectId, session: 0 }
    for (const serverId of [dead, other]) floor.ok({ type: 'enlist_server', serverId })
    floor.ok({ type: 'open_session', ...session, gateway: { serverId: dead, epoch: 1 } })
    floor.ok(floor.order('ann', true, 1, 100, { epoch: 1 }))
    floor.ok({ type: 'open_session', ...session, gateway: { serverId: other, epoch: 1 } })
    floor.ok(floor.order('ann', true, 1, 105, { epoch: 2 }))
    floor.ok({ type: 'release_server', serverId: dead, epoch: 1 })
    expect(floor.has('ann', 'USD')).toEqual([100_000 - 105, 105])
  })

  it('PHASE4: after a silence of the house a book opens by an auction', () => {
    const floor = new Floor({ dynamicBandPpm: 50_000, volatilityMs: 500 })
    floor.ok({ type: 'enlist_server', serverId: 's1' as ServerId })
    const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 100 }
    floor.ok({ type: 'configure_house', settings, features: [] })
    floor.ok(floor.order('bob', false, 1, 100))
    floor.atMs += 2_000
    floor.ok(floor.order('bob', false, 1, 105))
    floor.atMs += 2_001
    floor.ok(floor.order('ann', true, 2, 105))
    expect(floor.makers()).toEqual([])
    floor.atMs += 500
    floor.account('kim')
    const ofBook = floor.events.filter((event) => 'bookId' in event && !('bidderId' in event))
    expect(ofBook).toMatchObject([
      { type: 'phase_changed', phase: 'uncrossing' },
      { type: 'trade_made', price: 105 },
      { type: 'order_reduced', left: 1 },
      { type: 'trade_made', price: 105 },
      { type: 'order_removed' },
      { type: 'phase_changed', phase: 'continuous' },
    ])
  })

  it('PHASE5: planned phases come at their moments, each of them also after an outage', () => {
    const floor = new Floor()
    const plan = [
      { atMs: 2_000, phase: 'closing_auction' as const },
      { atMs: 3_000, phase: 'closed' as const },
      { atMs: 9_000, phase: 'opening_auction' as const },
    ]
    floor.ok({ type: 'plan_phases', bookId, plan })
    expect(floor.no({ type: 'plan_phases', bookId, plan: plan.toReversed() })).toBe('terms_invalid')
    expect(floor.no({ type: 'plan_phases', bookId: 'm:none', plan })).toBe('book_not_found')
    const phase = () => floor.group.state.exchange.books.get(bookId)?.phase
    floor.ok(floor.order('ann', true, 1, 100, { force: 'day' }))
    expect(phase()).toBe('continuous')
    floor.atMs = 2_000
    floor.account('kim')
    expect(phase()).toBe('closing_auction')
    floor.group.restart()
    floor.atMs = 9_500
    floor.account('kim')
    expect(phase()).toBe('closed')
    for (let at = 0; at < 2; at++) floor.account('kim')
    expect(phase()).toBe('opening_auction')
    expect(floor.group.state.exchange.orders.size).toBe(0)
    expect(floor.group.state.exchange.busy.size).toBe(0)
  })

  it('TRADER3: what rests is read in pages, in the order in which it trades', () => {
    const floor = new Floor()
    for (const [trader, isBuy, price] of [
      ['ann', true, 95],
      ['bob', true, 100],
      ['eve', true, 100],
      ['ann', false, 110],
      ['bob', false, 105],
      ['eve', true, 100],
    ] as const)
      floor.ok(floor.order(trader, isBuy, 1, price))
    floor.ok(floor.order('ann', true, 1, 90, { stopPrice: 120 }))
    const read = (limit: number): readonly (readonly [boolean, number])[] => {
      const found: RestingOrder[] = []
      for (let after: OrderPlace | undefined; ;) {
        const page = reads.orders.run([floor.group.source], { bookId, limit, ...(after && { after }) })
        found.push(...(page?.orders ?? []))
        const last = found.at(-1)
        if (page === undefined || page.isEnd || last === undefined)
          return found.map((one) => [one.isBuy, one.price])
        after = { side: last.isBuy ? 'buy' : 'sell', price: last.price, orderId: last.orderId }
      }
    }
    const all = [...[100, 100, 100, 95].map((price) => [true, price]), [false, 105], [false, 110]]
    for (const limit of [1, 2, 3, 4, 100]) expect(read(limit)).toEqual(all)
    const account = (after?: number) => {
      const of = { marketId: 'm', subject: 'ann' as SubjectId, limit: 2 }
      return reads.account.run([floor.group.source], { ...of, ...(after !== undefined && { after }) })
    }
    const first = account()
    expect(first).toMatchObject({ numbers: [3], orders: [{ number: 1, left: 1 }, { number: 2 }] })
    expect(account(first?.next)).toMatchObject({ orders: [{ number: 3, stopPrice: 120 }] })
    expect(account(first?.next)?.next).toBeUndefined()
    expect(reads.markets.run([floor.group.source], { groupId: 0 as GroupId })).toMatchObject([
      { id: 'm', assets: ['GOLD', 'USD'], books: [{ id: bookId, phase: 'continuous' }] },
    ])
  })

  it('TRADER1, TRADER2: all have the same book from its events, and both sides have their fills', () => {
    const floor = new Floor()
    const seqs = new Map<string, number>()
    const book = new Map<number, number>()
    const see = (): void => {
      for (const event of floor.events) {
        if (!('seq' in event)) continue
        const key = `${streamKindOf(event)} ${keyOfEvent(event)}`
        if (seqs.has(key)) expect(event.seq).toBe((seqs.get(key) as number) + 1)
        seqs.set(key, event.seq)
        if (event.type === 'order_added') book.set(event.orderId, event.quantity)
        if (event.type === 'order_removed') book.delete(event.orderId)
        if (event.type === 'order_reduced') book.set(event.orderId, event.left)
        if (event.type !== 'trade_made') continue
        const left = (book.get(event.orderId) ?? 0) - event.quantity
        if (left === 0) book.delete(event.orderId)
        else book.set(event.orderId, left)
      }
      const resting = floor.group.state.exchange.orders.sorted().map(({ left, ordinal }) => [ordinal, left])
      expect([...book].sort(([one], [other]) => one - other)).toEqual(resting)
    }
    for (let at = 0; at < 120; at++) {
      const trader = ['ann', 'bob', 'eve'][at % 3] as string
      const price = 100 + 5 * ((at * 7) % 6)
      if (at === 60) floor.phase('closing_auction')
      else if (at === 90) floor.phase('continuous')
      else if (at % 11 === 5) floor.ask(floor.replace(trader, Math.floor(at / 3), 3, price))
      else floor.ask(floor.order(trader, at % 2 === 0, 1 + (at % 5), price, { selfTrade: 'decrement' }))
      see()
    }
    floor.ok(floor.order('ann', true, 2, 500, { force: 'ioc', selfTrade: 'cancel_oldest' }))
    const fills = floor.events.filter((event) => event.type === 'order_filled')
    expect(fills.filter(({ isMaker }) => isMaker).length * 2).toBe(fills.length)
    expect(fills.length).toBeGreaterThan(0)
  })

  it('PHASE1, PHASE2: a book takes orders by its phase, and opens again by itself', () => {
    const floor = new Floor({ dynamicBandPpm: 50_000, volatilityMs: 500 })
    floor.ok(floor.order('bob', false, 1, 100))
    floor.ok(floor.order('eve', true, 1, 100))
    floor.ok(floor.order('bob', false, 5, 200))
    floor.ok(floor.order('ann', true, 3, 200))
    expect(floor.events).toMatchObject([
      { type: 'order_accepted' },
      { type: 'phase_changed', phase: 'volatility_auction' },
      { type: 'order_added', quantity: 3 },
    ])
    expect(floor.no(floor.order('ann', true, 1, 200, { force: 'ioc' }))).toBe('book_not_open')
    floor.atMs += 499
    floor.account('kim')
    expect(floor.group.state.exchange.books.get(bookId)?.phase).toBe('volatility_auction')
    floor.group.restart()
    floor.atMs += 1
    floor.account('kim')
    expect(floor.group.state.exchange.books.get(bookId)).toMatchObject({
      phase: 'continuous',
      lastPrice: 200,
    })
    floor.phase('halted')
    expect(floor.no(floor.order('ann', true, 1, 100))).toBe('book_not_open')
  })

  it('PHASE3, BOOK9: a large auction goes on with the next entries, also after a restart', () => {
    const floor = new Floor({}, { meetingsPerCommandMax: 4 })
    floor.phase('opening_auction')
    for (let at = 0; at < 10; at++) {
      floor.ok(floor.order('ann', true, 1, 100))
      floor.ok(floor.order('bob', false, 1, 100))
    }
    floor.phase('continuous')
    const book = () => floor.group.state.exchange.books.get(bookId)
    expect(book()).toMatchObject({ phase: 'uncrossing', auctionPrice: 100 })
    floor.group.restart([...rows(floor.group.state)].reverse())
    expect(floor.no(floor.order('eve', true, 1, 100))).toBe('book_not_open')
    expect(book()).toMatchObject({ phase: 'continuous', reference: 100 })
    expect(floor.group.state.exchange.orders.size).toBe(0)
  })

  it('BOOK3, BOOK6: bad prices, sizes and terms change nothing', () => {
    const floor = new Floor({ staticBandPpm: 100_000 })
    floor.phase('continuous', 1_000)
    const code = (quantity: number, price: number, more: Partial<PlaceOrder> = {}): string =>
      floor.no(floor.order('ann', true, quantity, price, more))
    expect(code(1, 1_001)).toBe('price_invalid')
    expect(code(0, 1_000)).toBe('quantity_invalid')
    expect(code(2 ** 50, 1_000)).toBe('quantity_invalid')
    expect(code(1, 1_105)).toBe('price_outside_band')
    expect(code(1, 0)).toBe('terms_invalid')
    expect(code(1, 0, { force: 'ioc' })).toBe('not_filled')
    expect(code(1, 1_000, { force: 'gtd' })).toBe('terms_invalid')
    expect(code(1, 1_000, { force: 'gtd', untilMs: 1_000 })).toBe('terms_invalid')
    expect(code(1, 1_000, { force: 'ioc', isPostOnly: true })).toBe('terms_invalid')
    floor.ok(floor.order('bob', false, 1, 1_000))
    floor.ok(floor.order('bob', false, 1, 1_100))
    // At most a tenth above the best price.
    floor.ok(floor.order('ann', true, 2, 0, { force: 'ioc' }))
    expect(floor.makers()).toEqual(['bob', 'bob'])
  })

  it('BOOK3: the largest amount that can be counted can be offered, and no larger one', () => {
    const floor = new Floor()
    const all = Number.MAX_SAFE_INTEGER
    const of = { subject: 'ann' as SubjectId, bookId: 'n:gold', session: 0 }
    floor.ok({ type: 'create_market', marketId: 'n', feesTo: 'house' as SubjectId })
    floor.ok({ type: 'create_book', bookId: 'n:gold', terms: { ...plain, tick: 1 } })
    floor.ok({ type: 'configure_account', marketId: 'n', subject: of.subject, group: 0, isSuspended: false })
    const money = { marketId: 'n', subject: of.subject, asset: 'USD', isDeposit: true }
    floor.ok({ type: 'move_funds', transferId: 'all', ...money, amount: all })
    expect(floor.no({ type: 'move_funds', transferId: 'more', ...money, amount: 1 })).toBe('limit_exceeded')
    floor.ok({ type: 'change_phase', bookId: 'n:gold', phase: 'continuous' })
    const offer = (number: number, price: number, quantity: number): PlaceOrder => {
      return { type: 'place_order', ...of, number, isBuy: true, price, quantity, force: 'gtc' }
    }
    expect(floor.no(offer(1, 2 ** 52, 2))).toBe('quantity_invalid')
    floor.ok(offer(2, all, 1))
    floor.ok({ type: 'cancel_order', ...of, number: 2 })
    floor.ok(offer(3, 6_361, all / 6_361))
  })

  it('BOOK4: an order that must not take does not do so as a replacement either, nor after a restart', () => {
    const floor = new Floor()
    floor.ok(floor.order('bob', false, 1, 110))
    floor.ok(floor.order('ann', true, 1, 100, { isPostOnly: true }))
    expect(floor.no(floor.replace('ann', 1, 1, 110))).toBe('would_take')
    floor.ok(floor.replace('ann', 1, 2, 105))
    floor.group.restart([...rows(floor.group.state)].reverse())
    expect(floor.no(floor.replace('ann', 1, 2, 110))).toBe('would_take')
    expect(floor.has('ann', 'USD')).toEqual([100_000 - 210, 210])
  })

  it('BOOK6: orders that end on the way count as much as trades', () => {
    const floor = new Floor({}, { meetingsPerCommandMax: 4 })
    const until = { force: 'gtd', untilMs: 2_000 } as const
    for (let at = 0; at < 5; at++) floor.ok(floor.order('bob', false, 1, 100, until))
    floor.ok(floor.order('eve', false, 1, 100))
    floor.atMs = 2_000
    expect(floor.no(floor.order('ann', true, 1, 100))).toBe('limit_exceeded')
    floor.ok(floor.order('ann', true, 1, 100))
    expect(floor.makers()).toEqual(['eve'])
    for (let at = 0; at < 5; at++) floor.ok(floor.order('ann', false, 1, 100))
    expect(floor.no(floor.order('ann', true, 9, 100, { selfTrade: 'cancel_oldest' }))).toBe('limit_exceeded')
    floor.ok(floor.order('ann', true, 9, 100))
    expect(floor.has('ann', 'GOLD')).toEqual([1_010 - 50, 50])
  })

  it('BOOK3: who has as many orders as may rest can still trade at once', () => {
    const floor = new Floor({}, { ordersPerAccountMax: 1 })
    floor.ok(floor.order('bob', false, 2, 100))
    floor.ok(floor.order('ann', true, 1, 90))
    expect(floor.no(floor.order('ann', true, 1, 100))).toBe('limit_exceeded')
    floor.ok(floor.order('ann', true, 1, 100, { force: 'ioc' }))
    expect(floor.makers()).toEqual(['bob'])
  })

  it('STOP1: a stop price is a price of the book, and one that is reached already does not wait', () => {
    const floor = new Floor()
    expect(floor.no(floor.order('ann', true, 1, 120, { stopPrice: 112 }))).toBe('price_invalid')
    floor.ok(floor.order('bob', false, 2, 110))
    floor.ok(floor.order('ann', true, 1, 110))
    floor.ok(floor.order('eve', true, 1, 120, { stopPrice: 110 }))
    expect(floor.makers()).toEqual(['bob'])
    expect(floor.no(floor.replace('eve', 1, 1, 0))).toBe('order_not_found')
    floor.ok(floor.order('eve', true, 1, 100))
    expect(floor.no(floor.replace('eve', 3, 1, 0))).toBe('price_invalid')
  })

  it('STOP1, TRADER2: a stop that comes in and trades nothing is an event of its account', () => {
    const floor = new Floor()
    floor.ok(floor.order('eve', true, 1, 110, { stopPrice: 110 }))
    floor.ok(floor.order('bob', false, 1, 110))
    floor.ok(floor.order('ann', true, 1, 110))
    expect(floor.events.at(-1)).toMatchObject({ type: 'order_added', price: 110 })
    const seq = floor.group.state.exchange.markets.get('m')?.accounts.get('eve' as SubjectId)?.seq
    floor.group.restart()
    floor.ok({ type: 'cancel_order', subject: 'eve' as SubjectId, bookId, session: 0, number: 1 })
    expect(floor.events).toMatchObject([
      { type: 'order_removed' },
      { type: 'order_ended', seq: (seq ?? 0) + 1 },
    ])
  })

  it('PHASE5: where many books change at one moment, entry after entry has its part', () => {
    const floor = new Floor({}, { meetingsPerCommandMax: 2 })
    const bookIds = ['m:1', 'm:2', 'm:3', 'm:4', 'm:5']
    for (const other of bookIds) {
      floor.ok({ type: 'create_book', bookId: other, terms: plain })
      floor.ok({ type: 'plan_phases', bookId: other, plan: [{ atMs: 2_000, phase: 'continuous' }] })
    }
    const open = (): number =>
      bookIds.filter((other) => floor.group.state.exchange.books.get(other)?.phase === 'continuous').length
    const seen: number[] = []
    for (floor.atMs = 2_000; seen.length < 3; floor.atMs++) {
      floor.move('none', 'nobody', 'USD', 1)
      seen.push(open())
    }
    expect(seen).toEqual([2, 4, 5])
  })
})
