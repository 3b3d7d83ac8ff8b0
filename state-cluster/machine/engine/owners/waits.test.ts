import { describe, expect, it } from 'vitest'
import type { ServerId } from '../../../../protocol/ids.ts'
import type { CommandOf } from '../../core/domain.ts'
import { limits } from '../../core/limits.ts'
import { stateHash } from '../../state.ts'
import { lot, Room } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { ownersView } from './view.ts'

type Report = Pick<CommandOf<'conduct'>, 'arrived' | 'sentAway' | 'service'>

/** A lot of `s1` that closes after 20 s, and a second server. Times are in ms since the start. */
class Closing extends Room {
  #running = ['s2', 's1']

  constructor(...args: ConstructorParameters<typeof Room>) {
    super(...args)
    this.enlist('s2')
    this.lot('1', { durationMs: 20_000 })
    this.enter('ann')
  }

  beat(id: string, report: Report = {}): this {
    const serverId = id as ServerId
    const { epoch = 0 } = this.state.servers.get(serverId) ?? {}
    this.apply({ type: 'conduct', serverId, epoch, hasClients: true, service: 'serving', ...report })
    return this
  }

  /** `report` is that of `s2`. */
  runUntil(ms: number, report: Report = {}, everyMs = 250): this {
    while (this.atMs < startMs + ms) {
      this.atMs = Math.min(this.atMs + everyMs, startMs + ms)
      for (const id of this.#running) this.beat(id, id === 's2' ? report : {})
    }
    return this
  }

  stop(id: string, bidders: readonly number[]): this {
    this.beat(id, { sentAway: { bidders, withinMs: 10_000 } })
    this.ask({ type: 'release_server', serverId: id as ServerId, epoch: 1 })
    this.#running = this.#running.filter((other) => other !== id)
    return this
  }

  read(number = '1'): { status: string; closesMs: number; extensions: number } {
    const { closesAt, extensions, status } = this.view(lot(number))
    return { status, closesMs: closesAt - startMs, extensions }
  }

  expectToSurviveRestart(): void {
    const hash = stateHash(this.state)
    expect(stateHash(this.restart().state)).toBe(hash)
    this.check()
  }
}

const onTime = { status: 'passed', closesMs: 20_000, extensions: 0 }

describe('a server that is not serving', () => {
  it('FAIR10: the recovery time starts when the room is back, and the wait needs few events and no messages', () => {
    const sale = new Closing().runUntil(10_000)
    sale.accept('ann', 100, 'max', lot('1'))
    const messageCount = sale.state.outbox.size
    sale.enlist('s2')
    sale.runUntil(100_000, { service: 'returning' }).expectToSurviveRestart()
    expect(ownersView(sale.state).service).toBe('returning')

    expect(sale.runUntil(130_000).read()).toEqual({ status: 'open', closesMs: 130_250, extensions: 6 })
    expect(ownersView(sale.state)).not.toHaveProperty('service')
    expect(sale.state.outbox.size).toBe(messageCount)
    expect(sale.runUntil(130_250).read().status).toBe('sold')
  })

  it.each([
    ['returning', 'passed'],
    ['busy', 'open'],
  ] as const)('FAIR10: while it says %s, a newer lot is %s after its deadline', (service, status) => {
    const sale = new Closing().runUntil(10_000)
    sale.enlist('s2')
    sale.runUntil(11_000, { service }).auction(lot('2'), { durationMs: 2_000 })
    expect(sale.runUntil(14_000, { service }).read('2').status).toBe(status)
  })

  it('FAIR14: it holds a whole sale for ten minutes at most', () => {
    const sale = new Closing()
    sale.lot('2', { durationMs: 40_000 })
    sale.lot('3', { durationMs: 60_000 })
    sale.runUntil(660_000, { service: 'busy' })
    expect(['1', '2', '3'].map((number) => sale.read(number))).toMatchObject(
      [620_000, 640_000, 660_000].map((closesMs) => ({ status: 'passed', closesMs })),
    )
  })

  it('FAIR14: a lot that has waited for as long as it may is still protected from a crash', () => {
    const sale = new Closing().runUntil(619_000, { service: 'busy' })
    sale.enlist('s2')
    expect(sale.read().closesMs).toBe(649_000)
  })

  it('FAIR14: staff can close a lot that waits', () => {
    const sale = new Closing().runUntil(25_000, { service: 'busy' })
    sale.manage('close_auction', 'sam', lot('1'))
    expect(sale.read().status).toBe('passed')
  })

  it('FAIR8: with a recovery time of 0, it moves nothing', () => {
    const sale = new Closing()
    sale.ask({
      type: 'configure_house',
      settings: { ...sale.state.house.settings, recoveryMs: 0 },
      features: [],
    })
    expect(sale.runUntil(19_000, { service: 'busy' }).stop('s2', [1]).runUntil(20_000).read()).toEqual(onTime)
  })
})

describe('a server that stalls', () => {
  it('FAIR11: a bid that queued behind a late heartbeat finds its lot open', () => {
    const sale = new Closing().runUntil(900).runUntil(20_700, {}, 1_800)
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ ok: true })
    expect(sale.read()).toEqual({ status: 'open', closesMs: 25_700, extensions: 1 })
  })

  it('FAIR11: a bid that cannot have been sent in time is late', () => {
    const sale = new Closing().runUntil(19_750).pass(300)
    expect(sale.bid('ann', 100, 'max', lot('1'))).toMatchObject({ code: 'auction_closed' })
  })

  it('FAIR13: a short stall that held up no bid delays the result, and moves no close', () => {
    const sale = new Closing().runUntil(16_000).pass(700).runUntil(19_000).runUntil(20_400, {}, 1_400)
    expect(sale.read().status).toBe('open')
    expect(sale.runUntil(20_425).read()).toEqual(onTime)
  })

  it.each([250, 1_800])('FAIR11: with heartbeats %d ms apart, it reveals no sealed bid', (everyMs) => {
    const [withBid, without] = [true, false].map((hasBid) => {
      const sale = new Closing()
      sale.auction('a1', { format: 'sealed', durationMs: 20_000 })
      sale.runUntil(900).runUntil(18_900, {}, everyMs).pass(1_400)
      if (hasBid) sale.accept('ann', 1_000, 'max', 'a1')
      return sale.beat('s2').beat('s1').runUntil(22_000).view('a1')
    })
    expect(withBid).toEqual(without)
    expect(without).toMatchObject({ status: 'open', closesAt: startMs + 25_300 })
  })

  it('FAIR14: late bids on a slow server hold a lot only up to the limit', () => {
    const sale = new Closing({}, { ...limits, waitMsMax: 10_000 })
    const accepted = [1_000, 2_000, 3_000].map((amount) => {
      sale.runUntil(sale.read().closesMs - 1_000).pass(1_000)
      return sale.bid('ann', amount, 'max', lot('1')).ok
    })
    expect(accepted).toEqual([true, true, false])
  })

  it('FAIR14: longer stalls leave the allowance for crashes whole', () => {
    const sale = new Closing({}, { ...limits, recoveriesMax: 1 })
    for (let stall = 0; stall < 20; stall++)
      sale
        .runUntil(sale.read().closesMs - 500)
        .pass(2_500)
        .beat('s1')
        .beat('s2')
    sale.enlist('s1')
    expect(sale.view(lot('1')).closesAt).toBe(sale.atMs + 30_000)
  })
})

describe('a planned stop', () => {
  it('FAIR12: moves no close if every bidder arrives elsewhere in time', () => {
    const sale = new Closing()
      .runUntil(17_000)
      .stop('s2', [1, 2])
      .beat('s1', { arrived: [2] })
    sale.expectToSurviveRestart()
    expect(
      sale
        .runUntil(19_000)
        .beat('s1', { arrived: [1] })
        .runUntil(20_000)
        .read(),
    ).toEqual(onTime)
  })

  it.each([
    ['a lot falls due', 17_000, 50_000],
    ['the time to move is over', 2_000, 42_000],
  ])(
    'FAIR12: is one failure if a bidder is missing when %s, whoever else has come',
    (_, stopMs, closesMs) => {
      const sale = new Closing()
        .runUntil(stopMs)
        .stop('s2', [1, 2])
        .beat('s1', { arrived: [2, 3, 4] })
      expect(sale.runUntil(60_000).read()).toEqual({ status: 'passed', closesMs, extensions: 1 })
    },
  )

  it('FAIR12: bids while the last server stops do not start its recovery early', () => {
    const sale = new Closing().runUntil(15_000).stop('s2', []).stop('s1', [1])
    for (const amount of [100, 200, 300]) sale.pass(1_500).accept('ann', amount, 'max', lot('1'))
    sale.pass(60_000).enlist('s1')
    expect(sale.view(lot('1')).closesAt).toBe(sale.atMs + 30_000)
  })
})
