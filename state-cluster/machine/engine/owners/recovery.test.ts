import { describe, expect, it } from 'vitest'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import { stateHash } from '../../state.ts'
import { lot, Room } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { bySchedule } from '../auctions/commands.ts'
import { saleView } from '../auctions/sales/view.ts'
import { ownersView } from './view.ts'

/** A sale whose lots belong to `s1`. Only `s2` has clients. Times are in ms since the start. */
class TwoServers extends Room {
  constructor(...args: ConstructorParameters<typeof Room>) {
    super(...args)
    this.enlist('s2')
    this.beat('s1', 's2')
  }

  beat(...ids: string[]): void {
    for (const id of ids) {
      const { epoch = 0 } = this.state.servers.get(id as ServerId) ?? {}
      this.apply({
        type: 'conduct',
        serverId: id as ServerId,
        epoch,
        ...(id === 's2' && { hasClients: true }),
      })
    }
  }

  beatUntil(ms: number, ...ids: string[]): this {
    while (this.atMs < startMs + ms) {
      this.atMs = Math.min(this.atMs + 250, startMs + ms)
      this.beat(...ids)
    }
    return this
  }

  closes(...numbers: string[]): number[] {
    return numbers.map((number) => this.view(lot(number)).closesAt - startMs)
  }

  declareDead(id: string): void {
    this.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 1_200 })
    const { epoch = 0 } = this.state.servers.get(id as ServerId) ?? {}
    this.ask({
      type: 'reassign',
      monitorId: 'm1',
      token: this.state.lease.token,
      serverId: id as ServerId,
      epoch,
    })
  }

  configure(recoveryMs: number): void {
    this.ask({
      type: 'configure_house',
      settings: { ...this.state.house.settings, recoveryMs },
      features: [],
    })
  }
}

function withLot(durationMs = 20_000): TwoServers {
  const sale = new TwoServers()
  sale.lot('1', { durationMs })
  sale.enter('ann')
  return sale
}

describe('a lost server', () => {
  it.each([
    ['is declared dead', (sale: TwoServers) => sale.declareDead('s2'), 10_000],
    ['restarts', (sale: TwoServers) => sale.enlist('s2'), 10_000],
    ['stays silent', (sale: TwoServers) => sale.beatUntil(15_000, 's1'), 12_500],
  ])('FAIR1: when a server with clients %s, the lots of others stay open for 30 s', (_, fail, noticedMs) => {
    const sale = withLot()
    sale.lot('2', { durationMs: 600_000 })
    fail(sale.beatUntil(10_000, 's1', 's2'))
    expect(sale.closes('1', '2')).toEqual([noticedMs + 30_000, 600_000])
    expect(sale.events.filter(({ type }) => type === 'auction_extended')).toMatchObject([
      { reason: 'outage' },
    ])
    expect([sale.view(lot('1')).extendedByOutage, sale.view(lot('2')).extendedByOutage]).toEqual([
      true,
      undefined,
    ])

    const hash = stateHash(sale.state)
    expect(stateHash(sale.restart().state)).toBe(hash)
    sale.check()
  })

  it('FAIR1: a sale states the close to which a failure has moved its lots', () => {
    const sale = new TwoServers({ mode: 'silent', closesAtMs: startMs + 20_000 })
    sale.lot('1', { durationMs: bySchedule })
    const readViews = () => sale.state.sales.after(undefined, 1).map((one) => saleView(sale.state, one))
    expect(readViews()[0]).not.toHaveProperty('effectiveClosesAtMs')

    sale.beatUntil(10_000, 's1', 's2').declareDead('s2')
    expect(readViews()).toMatchObject([
      { terms: { closesAtMs: startMs + 20_000 }, effectiveClosesAtMs: startMs + 40_000 },
    ])
  })

  it('FAIR1: one failure counts once, however it is noticed afterwards', () => {
    const sale = withLot().beatUntil(10_000, 's1', 's2').beatUntil(13_000, 's1')
    sale.declareDead('s2')
    sale.beatUntil(20_000, 's1').enlist('s2')
    expect(sale.closes('1')).toEqual([42_500])
  })

  it('FAIR1: the monitor still sees when a lost owner was last heard from', () => {
    const sale = withLot().beatUntil(10_000, 's1', 's2').beatUntil(19_500, 's2')
    expect(ownersView(sale.state).servers[0]).toMatchObject({
      serverId: 's1',
      lastConductedMs: startMs + 10_000,
    })
  })

  it('FAIR1: a server without clients gives lots only the minimum of an outage', () => {
    const sale = new TwoServers()
    sale.auction('a1', { durationMs: 12_000 }, 's2')
    sale.auction('a2', { durationMs: 20_000 }, 's2')
    sale.beatUntil(10_000, 's1', 's2').declareDead('s1')
    expect([sale.view('a1').closesAt - startMs, sale.view('a2').closesAt - startMs]).toEqual([15_000, 20_000])
  })

  it.each([
    ['is killed', () => undefined],
    [
      'stops in good order',
      (sale: Room) => sale.ask({ type: 'release_server', serverId: 's1' as ServerId, epoch: 1 }),
    ],
  ])('FAIR1: when the only server %s, the recovery begins with its next start', (_, stop) => {
    const sale = new Room()
    sale.lot('1', { durationMs: 20_000 })
    sale.apply({ type: 'conduct', serverId: 's1' as ServerId, epoch: 1, hasClients: true })
    stop(sale)
    // A monitor's entries go on meanwhile, but nobody can bid.
    for (let second = 0; second < 4; second++)
      sale.pass(1_000).ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 1_200 })
    expect(sale.view(lot('1')).extensions).toBe(0)
    sale.enlist('s1')
    expect(sale.view(lot('1')).closesAt).toBe(sale.atMs + 30_000)
  })

  it('FAIR9: the owners view says for how long clients are reconnecting', () => {
    const sale = withLot(600_000)
    sale.declareDead('s2')
    expect(ownersView(sale.beatUntil(29_750, 's1').state).reconnectingUntilMs).toBe(startMs + 30_000)
    expect(ownersView(sale.beatUntil(30_000, 's1').state).reconnectingUntilMs).toBeUndefined()
  })
})

describe('the last second', () => {
  it('FAIR2: a lot closes once every server has been heard from since its deadline', () => {
    const sale = withLot().beatUntil(19_900, 's1', 's2')
    expect(sale.conduct('s1').replies).toMatchObject([{ nextDueMs: startMs + 20_000, isAwaited: true }])
    const waiting = sale.pass(100).conduct('s1')
    expect(waiting.replies).toMatchObject([{ more: false, nextDueMs: startMs + 20_025 }])
    expect(sale.view(lot('1')).status).toBe('open')
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ code: 'auction_closed' })

    sale.pass(25).beat('s2', 's1')
    expect(sale.view(lot('1'))).toMatchObject({ status: 'passed', extensions: 0 })
  })

  it.each([19_000, 19_500, 19_990])(
    'FAIR3: a server that falls silent at %d ms keeps the lot open',
    (silentMs) => {
      const sale = withLot().beatUntil(silentMs, 's1', 's2').beatUntil(21_000, 's1')
      expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ ok: true })
      expect(sale.beatUntil(49_000, 's1').view(lot('1')).status).toBe('open')
    },
  )

  it('FAIR3: a server that was frozen for the last second delivers its bid to an open lot, which gets 5 s', () => {
    const sale = withLot().beatUntil(18_990, 's1', 's2').beatUntil(19_850, 's1').pass(200)
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ ok: true })
    expect(sale.beatUntil(30_000, 's1', 's2').closes('1')).toEqual([25_050])
  })

  it('FAIR3: a bid that an election delayed counts, although it comes before any heartbeat', () => {
    const sale = withLot().beatUntil(18_900, 's1', 's2').pass(1_500)
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ ok: true })
  })
})

describe('what moves nothing new', () => {
  it.each([
    [3_000, 1_500],
    [17_000, 800],
    [18_900, 1_500],
    [19_500, 4_000],
  ])('FAIR4: an election at %d ms that takes %d ms moves closes as with hard deadlines', (atMs, tookMs) => {
    const [fair, hard] = [30_000, 0].map((recoveryMs) => {
      const sale = withLot()
      sale.configure(recoveryMs)
      sale.lot('2', { durationMs: 24_000 })
      sale.lot('3', { durationMs: 40_000 })
      sale.beatUntil(atMs, 's1', 's2').pass(tookMs).beat('s2', 's1')
      return sale.beatUntil(60_000, 's1', 's2').closes('1', '2', '3')
    })
    expect(fair).toEqual(hard)
  })

  it('FAIR4: a drain moves no close, and lots do not wait for the server afterwards', () => {
    const sale = withLot().beatUntil(19_000, 's1', 's2')
    sale.ask({ type: 'release_server', serverId: 's2' as ServerId, epoch: 1 })
    expect(sale.beatUntil(20_000, 's1').view(lot('1'))).toMatchObject({ status: 'passed', extensions: 0 })
  })

  it('FAIR8: with a recovery time of 0, a lot closes on time although another server has died', () => {
    const sale = withLot()
    sale.configure(0)
    sale.beatUntil(18_000, 's1', 's2').declareDead('s2')
    expect(sale.beatUntil(20_000, 's1').view(lot('1'))).toMatchObject({ status: 'passed', extensions: 0 })
  })
})

describe('which lots move', () => {
  it.each([
    ['its schedule', { closesAtMs: startMs + 10_000, closesEveryMs: 10_000 }, () => bySchedule],
    ['own durations', { closesEveryMs: 10_000 }, (place: number) => place * 10_000],
    ['no stagger in its terms', {}, (place: number) => place * 10_000],
  ])('FAIR5: a sale with %s keeps its stagger, with one event for each lot', (_, terms, durationOf) => {
    const sale = new TwoServers(terms)
    const numbers = ['1', '2', '3', '4', '5']
    for (const number of numbers) sale.lot(number, { durationMs: durationOf(Number(number)) })
    sale.beatUntil(5_000, 's1', 's2').declareDead('s2')
    expect(sale.beatUntil(6_000, 's1').closes(...numbers)).toEqual([35_000, 45_000, 55_000, 65_000, 75_000])
    expect(numbers.map((number) => sale.view(lot(number)).extensions)).toEqual([1, 1, 1, 1, 1])
    sale.check()
  })

  it('FAIR5: a Dutch price stands still for the recovery time, and its schedule then continues', () => {
    const sale = new TwoServers()
    const formatTerms = { floor: 100, fallBy: 100, fallEveryMs: 10_000 }
    sale.auction('a1', { format: 'dutch', openingBid: 1_000, formatTerms, durationMs: 100_000 })
    sale.beatUntil(15_000, 's1', 's2').declareDead('s2')
    expect(sale.beatUntil(44_750, 's1').view()).toMatchObject({ askingBid: 900, closesAt: startMs + 125_000 })
    expect(sale.beatUntil(45_000, 's1').view().askingBid).toBe(800)
  })

  it('FAIR5: lots that resume or open during a recovery wait for its end, and a new lot keeps its own time', () => {
    const sale = withLot(8_000)
    sale.lot('2', { opensAtMs: startMs + 9_000, durationMs: 10_000 })
    const formatTerms = { floor: 100, fallBy: 100, fallEveryMs: 1_000 }
    sale.auction('a1', { format: 'dutch', openingBid: 1_000, formatTerms, opensAtMs: startMs + 9_000 })
    sale.beatUntil(5_000, 's1', 's2').manage('pause_auction', 'sam', lot('1'))
    sale.declareDead('s2')

    sale.beatUntil(7_000, 's1').manage('resume_auction', 'sam', lot('1'))
    sale.auction('new', { durationMs: 3_000 })
    sale.beatUntil(34_750, 's1')
    expect(sale.closes('1', '2')).toEqual([35_000, 35_000])
    expect(sale.view('a1').askingBid).toBe(1_000)
    expect(sale.view('new')).toMatchObject({ status: 'passed', extensions: 0 })
    sale.check()
  })

  it('FAIR3: a lot whose dead owner no monitor replaces takes a bid after its deadline', () => {
    const sale = withLot().beatUntil(10_000, 's1', 's2').beatUntil(90_000, 's2')
    expect(sale.closes('1')[0]).toBeLessThan(90_000)
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ ok: true })
  })

  it('FAIR6: nothing closes until all lots are extended, and a bid does not wait for its batch', () => {
    const sale = new TwoServers({}, { ...limits, conductBatchMax: 2 })
    const ids = Array.from({ length: 9 }, (_, at) => `a${at}`)
    for (const id of ids) sale.auction(id, { durationMs: 20_000 })
    sale.beatUntil(19_000, 's1', 's2').beatUntil(19_750, 's1').pass(300)
    const bid = {
      subject: 'ann' as SubjectId,
      requestId: 'late' as RequestId,
      amount: 100,
      kind: 'max',
    } as const
    const command: Command = { type: 'place_bid', auctionId: 'a8' as AuctionId, ...bid }
    expect(sale.ask(command)).toMatchObject({ ok: true })

    expect(sale.restart().conduct('s1').replies).toMatchObject([{ more: true }])
    sale.beatUntil(21_000, 's1', 's2')
    expect(ids.map((id) => sale.view(id))).toMatchObject(ids.map(() => ({ status: 'open', extensions: 1 })))
    sale.check()
  })

  it.each([
    ['another server', 's2', 20_000],
    ['the owner', 's1', 3_000],
  ])('FAIR7: a crash loop of %s adds at most five recovery times', (_, id, upMs) => {
    const sale = withLot()
    for (let ms = upMs; ms < 400_000; ms += upMs) sale.beatUntil(ms, 's1', 's2').enlist(id)
    expect(sale.view(lot('1')).status).toBe('passed')
    expect(sale.closes('1')).toEqual([170_000])
  })
})

describe('a correction near a soft close', () => {
  function withTwoBids(limit?: number): TwoServers {
    const sale = new TwoServers()
    sale.lot('1', { softClose: { windowMs: 30_000, extensionMs: 30_000, ...(limit && { limit }) } })
    sale.enter('ann', 'bob')
    sale.accept('ann', 100, 'max', lot('1'))
    sale.accept('bob', 5_000, 'max', lot('1'))
    return sale.beatUntil(50_000, 's1', 's2')
  }
  const ofStaff = (sale: Room) => ({ ...sale.by('sam'), operator: false, auctionId: lot('1') as AuctionId })
  const remove = (sale: Room, bidderId: string) =>
    sale.ask({ type: 'remove_bids', ...ofStaff(sale), bidderId: bidderId as SubjectId })

  it.each([
    ['removing the leader’s bids', (sale: Room) => remove(sale, 'bob')],
    ['removing the bids that set the price', (sale: Room) => remove(sale, 'ann')],
    ['retracting the last bid', (sale: Room) => sale.ask({ type: 'retract_bid', ...ofStaff(sale) })],
  ])('SOFT4: %s extends it', (_, correct) => {
    const sale = withTwoBids()
    expect(correct(sale)).toMatchObject({ ok: true })
    expect(sale.closes('1')).toEqual([80_000])
  })

  it('SOFT4: a lot that was paused for the removal has the extension left when it resumes', () => {
    const sale = withTwoBids()
    sale.manage('pause_auction', 'sam', lot('1'))
    remove(sale.beatUntil(200_000, 's1', 's2'), 'bob')
    sale.manage('resume_auction', 'sam', lot('1'))
    expect(sale.closes('1')).toEqual([230_000])
  })

  it('SOFT4: it counts against the limit of the soft close', () => {
    const sale = withTwoBids(1)
    remove(sale, 'bob')
    sale.beatUntil(70_000, 's1', 's2').accept('bob', 500, 'max', lot('1'))
    expect(sale.closes('1')).toEqual([80_000])
  })
})
