import { expect, it } from 'vitest'
import type { ServerId } from '../../../../protocol/ids.ts'
import type { Reply } from '../../core/domain.ts'
import { featureNumbers } from '../../core/feature-numbers.ts'
import { stateHash } from '../../state.ts'
import { lot, saleId } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { WholeSaleRoom } from '../../testing/whole-sale.ts'
import { bySchedule } from '../auctions/commands.ts'
import type { SaleTerms } from '../auctions/sales/commands.ts'
import type { Sale } from '../auctions/sales/sales.ts'
import { saleView } from '../auctions/sales/view.ts'
import { countOverdueLots } from './long-interruption.ts'

// Times are in minutes from the sale's announced close.
const minuteMs = 60_000
const day = 1_440
const at = (minutes: number): number => startMs + (day + minutes) * minuteMs

/** Three lots that close a minute apart. Ann leads the first two. */
class Evening extends WholeSaleRoom {
  constructor(terms: Partial<SaleTerms> = {}) {
    super({ closesAtMs: at(0), closesEveryMs: minuteMs, ...terms })
    this.addScheduled('1', '2', '3')
    this.enter('ann', 'bob')
    for (const number of ['1', '2']) this.accept('ann', 500, 'max', lot(number))
  }

  get shown() {
    return saleView(this.state, this.state.sales.get(saleId) as Sale)
  }

  beat(minutes: number): this {
    this.atMs = at(minutes)
    this.conduct('s1', this.state.servers.get('s1' as ServerId)?.epoch)
    return this
  }

  fail(from: number, until: number): this {
    this.beat(from).atMs = at(until)
    this.enlist()
    return this
  }

  closes(...numbers: string[]): number[] {
    return ['1', '2', '3', ...numbers].map((one) => (this.view(lot(one)).closesAt - at(0)) / minuteMs)
  }

  closeAt(minutes: number): Reply {
    const move = { shifts: [], seenVersion: this.shown.version ?? 1, postponedToMs: at(minutes) }
    return this.ask({ type: 'edit_sale', ...this.by('sam'), operator: false, saleId, patch: {}, move })
  }

  listMessages(): string[] {
    return this.outbox()
      .map(({ kind }) => kind)
      .filter((kind) => kind === 'SALE_RESCHEDULED' || kind === 'LOT_CORRECTED')
  }
}

it.each([
  ['nine minutes over the close', -6, 3, 9],
  ['ten minutes over the close', -6, 4, day],
  ['a night, with twelve hours left', -60, 720, day],
  ['a night, with less left', -60, 721, 2 * day],
  ['three days', -60, 3 * day, 4 * day],
  ['two hours that end in the last hour', -180, -60, day],
  ['two hours that end earlier', -181, -61, 0],
  ['less than two hours before the close', -129, -10, 0],
])('LONG1: %s', (_, from, until, first) => {
  const sale = new Evening().fail(from, until)
  expect(sale.closes()).toEqual([first, first + 1, first + 2])
  expect(sale.shown.effectiveClosesAtMs ?? sale.shown.terms.closesAtMs).toBe(at(first))

  sale.accept('bob', 900, 'max', lot('1'))
  const hash = stateHash(sale.state)
  expect(stateHash(sale.restart().state)).toBe(hash)
  sale.check()
})

it('LONG1: a bid that comes before any heartbeat finds its lot moved, although a monitor kept the log busy', () => {
  const sale = new Evening().beat(-6)
  for (let minute = 0; minute < 20; minute++)
    sale.pass(minuteMs).ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 1_200 })
  sale.accept('bob', 900, 'max', lot('1'))
  expect(sale.closes()[0]).toBe(day)
})

it('LONG1: hard deadlines, and a group without the feature, only get the lost time back', () => {
  const hard = new Evening()
  hard.ask({
    type: 'configure_house',
    settings: { ...hard.state.house.settings, recoveryMs: 0 },
    features: [],
  })
  const old = new Evening()
  old.state.group.features = old.state.group.features.filter((one) => one !== featureNumbers.interruptions)
  expect([hard, old].map((sale) => sale.fail(-60, 60).closes()[0])).toEqual([120, 120])
})

it('LONG1: a single item moves if it was planned for a day', () => {
  const sale = new Evening()
  sale.auction('planned', { durationMs: day * minuteMs })
  sale.auction('brief', { durationMs: (day - 1) * minuteMs })
  sale.fail(-60, 60)
  expect(['planned', 'brief'].map((id) => sale.view(id).closesAt)).toEqual([at(day), at(119)])
  expect(sale.listMessages()).toHaveLength(1)
})

function openWeekend(): Evening {
  const sections = [
    { id: 'late', title: 'Late', mode: 'silent', opensAtMs: at(5), closesAtMs: at(120) },
    { id: 'sunday', title: 'Sunday', mode: 'silent', closesAtMs: at(day) },
    { id: 'stage', title: 'Stage', mode: 'live', opensAtMs: at(60) },
  ] as const
  const sale = new Evening({ mode: 'silent', sections })
  for (const [index, { id }] of sections.entries())
    sale.lot(`${index + 4}`, { durationMs: bySchedule, section: id })
  sale.lot('7', { durationMs: (day + 30) * minuteMs })
  return sale.fail(-6, 9)
}

it("LONG2: that day's other closes move too, and the next day's stay", () => {
  const sale = openWeekend().beat(9)
  expect(sale.closes('4', '5', '7')).toEqual([0, 1, 2, 120, 0, 30].map((minutes) => day + minutes))
  expect(sale.shown.postponed).toMatchObject({ lots: 5, overdue: 3 })
  expect(sale.shown.terms.sections).toMatchObject([
    { closesAtMs: at(day + 120) },
    { closesAtMs: at(day) },
    { opensAtMs: at(60) },
  ])
})

it('LONG2: a sale that had begun to close states the close of its next lot', () => {
  const sale = new Evening()
  sale.manage('close_auction', 'sam', lot('1'))
  expect(sale.fail(-6, 60).shown.terms.closesAtMs).toBe(at(day + 1))
})

it('LONG3: guests are told once, after a quarter of an hour, also across a restart and a pause', () => {
  const sale = new Evening().fail(-6, 60)
  sale.control('pause')
  sale.beat(61).control('resume')
  expect(sale.restart().beat(74).listMessages()).toEqual([])
  expect(sale.beat(75).beat(76).listMessages()).toEqual(['SALE_RESCHEDULED'])
  expect(sale.shown.postponed).toMatchObject({ stage: 'told', closesAtMs: at(day + 1) })
})

it('LONG3: nobody is told of a new close if staff have closed the lots', () => {
  const sale = new Evening().fail(-6, 60)
  sale.control('close')
  expect(sale.beat(80).listMessages()).toEqual([])
})

it('LONG4: only the postponed lots come back, with one message and no correction', () => {
  const sale = openWeekend()
  expect(sale.closeAt(9)).toMatchObject({ code: 'terms_invalid' })
  expect(sale.closeAt(39)).toMatchObject({ ok: true, changed: 5 })
  expect(sale.closes('4', '5', '7')).toEqual([39, 40, 41, 159, day, 69])
  expect(sale.shown.terms.closesAtMs).toBe(at(39))
  expect(sale.beat(25).listMessages()).toEqual(['SALE_RESCHEDULED'])
  expect(sale.closeAt(30)).toMatchObject({ code: 'state_changed', field: 'not_postponed' })
  sale.check()
})

it('LONG4: no lot comes back to before its former close', () => {
  const sale = new Evening().fail(-200, -40)
  sale.closeAt(-30)
  expect(sale.closes()).toEqual([0, 1, 2])
})

it('DATE4: undoing an automatic move needs no notice', () => {
  const sale = new Evening().fail(-6, 60).beat(600)
  expect(sale.edit({ closesAtMs: at(610) })).toMatchObject({ ok: true })
  expect(sale.closes()).toEqual([610, 611, 612])
  expect(sale.listMessages()).toEqual(['SALE_RESCHEDULED', 'SALE_RESCHEDULED'])
})

it('LONG5: a restore postpones overdue lots however short the gap, in its own timeline', () => {
  const sale = new Evening().beat(-6)
  expect(countOverdueLots([sale.state], at(1))).toEqual({ postponed: 2, closing: 0 })
  sale.atMs = at(1)
  const { events } = sale.apply({ type: 'begin_timeline', timeline: 'restored' })
  sale.enlist()

  expect(sale.closes()).toEqual([day, day + 1, day + 2])
  expect(events[0]).toMatchObject({ type: 'auction_extended', epoch: sale.state.house.timelineEpoch })
  expect(sale.shown.lostBids).toEqual({ fromMs: at(-6), untilMs: at(1) })

  // A lot whose result is entered keeps tomorrow's close, which must not stand for the sale's.
  sale.manage('close_auction', 'sam', lot('1'))
  sale.closeAt(11)
  expect(sale.shown.effectiveClosesAtMs ?? sale.shown.terms.closesAtMs).toBe(at(11))
})

it('LONG5: staff end the notice of missing bids, and nobody else can', () => {
  const sale = new Evening().beat(-6)
  sale.apply({ type: 'begin_timeline', timeline: 'restored' })
  const endNotice = (by: string): Reply =>
    sale.ask({ type: 'edit_sale', ...sale.by(by), operator: false, saleId, patch: {}, endsLostBids: true })

  expect(endNotice('ann')).toMatchObject({ code: 'not_the_seller' })
  expect(sale.shown).toHaveProperty('lostBids')
  expect(endNotice('sam')).toMatchObject({ ok: true })
  expect(sale.shown).not.toHaveProperty('lostBids')
})

it.each([
  ['past the close, to dawn', -6, 600, day],
  ['two hours, into the last hour', -180, -30, day],
  ['to the morning before the close', -1_200, -600, 0],
  ['to just before the close', -20, -1, 19],
  ['less than ten minutes', -6, 3, 9],
])('LONG7: the clock is set ahead %s', (_, from, until, first) => {
  const sale = new Evening().beat(from)
  sale.ask({ type: 'shift_clock', toMs: at(until) })
  expect(sale.closes()).toEqual([first, first + 1, first + 2])
  expect(sale.shown.postponed?.lots).toBe(first === day ? 3 : undefined)
  sale.check()
})

it('LONG7: without the feature, lots keep the time that they had left', () => {
  const sale = new Evening().beat(-6)
  const { group } = sale.state
  group.features = group.features.filter((one) => one !== featureNumbers.unseen_closes)
  sale.ask({ type: 'shift_clock', toMs: at(600) })
  expect(sale.closes()).toEqual([606, 607, 608])
})

it('LONG6: a sale returns to its date when a clock that was ahead is set back', () => {
  const sale = new Evening().fail(-300, 20 * day)
  sale.ask({ type: 'shift_clock', toMs: at(-290) })
  expect(sale.closes()).toEqual([0, 1, 2])
  expect(sale.shown.terms.closesAtMs).toBe(at(0))
})

it.each([
  ['a move', (sale: Evening) => sale.move(day * minuteMs), day],
  ['an edit', (sale: Evening) => sale.edit({ closesAtMs: at(day) }), day],
  ['an edit to before the delayed close', (sale: Evening) => sale.edit({ closesAtMs: at(7) }), 7],
])('DATE6: after a short failure, %s gives lots the time that staff named', (_, change, first) => {
  const sale = new Evening().fail(-6, 3)
  expect(change(sale)).toMatchObject({ ok: true })
  expect(sale.closes()).toEqual([first, first + 1, first + 2])
  expect(sale.shown).not.toHaveProperty('effectiveClosesAtMs')
})

it.each([{}, { extendsAlone: true } as const])(
  'DATE6: late bids leave no trace in a new date: %o',
  (terms) => {
    const sale = new Evening({ softClose: { windowMs: 10 * minuteMs, extensionMs: 10 * minuteMs }, ...terms })
    sale.beat(-6).accept('bob', 900, 'max', lot('1'))
    expect(sale.closes()[0]).toBe(4)
    sale.move(day * minuteMs)
    expect(sale.closes()).toEqual([day, day + 1, day + 2])
  },
)

it('DATE6: lots that close together do so again on the new date', () => {
  const sale = new WholeSaleRoom({
    closesAtMs: startMs + 1_000,
    softClose: { windowMs: minuteMs, extensionMs: minuteMs },
  })
  sale.addScheduled('1', '2')
  sale.enter('ann')
  sale.accept('ann', 500, 'max', lot('1'))
  sale.move(day * minuteMs - 1_000)
  expect(['1', '2'].map((one) => sale.view(lot(one)).closesAt)).toEqual([at(0), at(0)])
})
