import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import type { ServerId } from '../../../../protocol/ids.ts'
import { featureNumbers } from '../../core/feature-numbers.ts'
import { knownFeatures } from '../../core/features.ts'
import { limits } from '../../core/limits.ts'
import { lot, Room, saleId } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { bySchedule } from '../auctions/commands.ts'
import { roomRecovery } from './lost-room.ts'

const numbers = ['1', '2', '3']

/** Its lots close after 10, 15 and 20 seconds. The feature `returning_bidders` is off. */
class Gala extends Room {
  constructor(within = limits) {
    super({ closesAtMs: startMs + 10_000, closesEveryMs: 5_000 }, within)
    this.state.group.features = knownFeatures.filter((one) => one <= featureNumbers.delivered_notices)
    for (const number of numbers) this.lot(number, { durationMs: bySchedule })
  }

  lose(bidders: number, serverId = 's1', noticedMs = this.atMs) {
    return this.ask({
      type: 'report_lost_bidders',
      saleId,
      serverId: serverId as ServerId,
      bidders,
      noticedMs,
    })
  }

  readCloses(): number[] {
    return numbers.map((number) => this.view(lot(number)).closesAt - startMs)
  }
}

it('FAIR26 a lost room gives its own sale one recovery time, in order, and no other auction', () => {
  const gala = new Gala()
  gala.auction('other', { durationMs: 10_000 })
  gala.lose(20)
  gala.pass(7_000)
  gala.lose(20, 's1', startMs)

  expect(gala.readCloses()).toEqual([30_000, 35_000, 40_000])
  expect(gala.view('other').extensions).toBe(0)
  gala.check()
  expect(roomRecovery.run([gala.group.source], { saleId })).toMatchObject({ untilMs: startMs + 30_000 })
})

it('FAIR26 the parts of a room add up, if different servers report them together', () => {
  const gala = new Gala()
  gala.lose(19, 's3')
  gala.pass(6_000)
  gala.lose(10)
  gala.lose(12)
  expect(gala.readCloses()).toEqual([10_000, 15_000, 20_000])

  gala.lose(8, 's2')
  expect(gala.readCloses()).toEqual([36_000, 41_000, 46_000])
})

it('FAIR26 a room that keeps vanishing adds five recovery times to the whole sale', () => {
  const gala = new Gala()
  for (const _ of range(40)) {
    gala.lose(100)
    gala.pass(6_000)
  }
  expect(gala.readCloses()).toEqual([160_000, 165_000, 170_000])
})

it('FAIR26 a large sale is extended in batches', () => {
  const gala = new Gala({ ...limits, conductBatchMax: 1, movedLotsMax: 1 })
  expect(gala.lose(20)).toMatchObject({ more: true })
  expect(gala.lose(20)).toMatchObject({ more: false })
  expect(Math.min(...gala.readCloses())).toBe(30_000)
})
