import { describe, expect, it } from 'vitest'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { limits } from '../../../core/limits.ts'
import { lot, Room, saleId } from '../../../testing/room.ts'
import { startMs } from '../../../testing/sale.ts'
import { bySchedule } from '../commands.ts'
import type { SaleTerms } from './commands.ts'
import type { SalePatch } from './drafts/commands.ts'

const at = (seconds: number) => startMs + seconds * 1_000
const softClose = { windowMs: 30_000, extensionMs: 30_000 }

/** The first lot closes after 600 s, and the others 60 s apart. */
class Timed extends Room {
  constructor(numbers: string, change: Partial<SaleTerms> = {}, within = limits) {
    super({ closesAtMs: at(600), closesEveryMs: 60_000, ...change }, within)
    this.add(numbers)
  }

  add(numbers: string) {
    for (const number of numbers.split(' ').filter(Boolean))
      expect(this.lot(number, { durationMs: bySchedule })).toMatchObject({ ok: true })
  }

  /** In seconds after the start. */
  closes(numbers: string) {
    return numbers.split(' ').map((number) => (this.view(lot(number)).closesAt - startMs) / 1_000)
  }

  change(patch: SalePatch, reason?: string) {
    return this.ask({
      type: 'edit_sale',
      ...this.by('sam'),
      operator: false,
      saleId,
      patch,
      ...(reason && { reason }),
    })
  }

  edit(number: string, patch: object) {
    const auctionId = lot(number) as AuctionId
    return this.ask({ type: 'edit_auction', ...this.by('sam'), operator: false, auctionId, patch })
  }
}

describe("a sale's schedule", () => {
  it('TIME8: a lot can be extended and edited after the clock was set back to before its opening', () => {
    const sale = new Timed('1')
    sale.ask({ type: 'shift_clock', toMs: at(-3_600) })
    sale.atMs = at(-3_600)
    expect(sale.extend(1_000, 'sam', lot('1')).ok).toBe(true)
    expect(sale.edit('1', { title: 'Clock' }).ok).toBe(true)
    sale.check()
  })

  it('SCHEDULE1: lots close in catalogue order, whatever the order in which they were added', () => {
    const sale = new Timed('1 10 2 3')
    expect(sale.closes('1 2 3 10')).toEqual([600, 660, 720, 780])
    sale.check()
  })

  it("SCHEDULE1: without an interval all close together, and take the sale's opening and soft close", () => {
    const sale = new Room({ opensAtMs: at(100), closesAtMs: at(600), softClose })
    for (const number of ['2', '1']) sale.lot(number, { durationMs: bySchedule })
    sale.lot('3', { durationMs: bySchedule, format: 'sealed' })
    for (const number of ['1', '2'])
      expect(sale.view(lot(number))).toMatchObject({
        status: 'scheduled',
        opensAt: at(100),
        closesAt: at(600),
        softClose,
      })
    expect(sale.view(lot('3')).closesAt).toBe(at(600))
    expect(sale.lot('1', { durationMs: bySchedule })).toMatchObject({ ok: true })
  })

  it('SCHEDULE1: a lot needs a duration unless there is a schedule that it fits', () => {
    const refused = { code: 'terms_invalid' }
    const plain = new Room({ closesEveryMs: 60_000 })
    expect(plain.lot('1', { durationMs: bySchedule })).toMatchObject(refused)
    expect(plain.auction('a1', { durationMs: bySchedule })).toMatchObject(refused)
    expect(plain.make({ opensAtMs: at(9), closesAtMs: at(9) }, 'other' as never)).toMatchObject(refused)
    expect(plain.make({ closesAtMs: startMs }, 'other' as never)).toMatchObject(refused)
    expect(new Timed('').lot('1', { durationMs: bySchedule, opensAtMs: at(600) })).toMatchObject(refused)
  })

  it('SCHEDULE2: a late lot takes its place, and lots with their own time are left alone', () => {
    const sale = new Timed('12 13 15')
    sale.lot('14', { durationMs: 5_000_000 })
    sale.add('12A')
    expect(sale.closes('12 12A 13 14 15')).toEqual([600, 660, 720, 5_000, 780])
    expect(sale.edit('14', { durationMs: bySchedule })).toMatchObject({ ok: true })
    expect(sale.closes('13 14 15')).toEqual([720, 780, 840])
    sale.edit('13', { durationMs: 100_000 })
    expect(sale.closes('13 14')).toEqual([100, 780])
    sale.check()
  })

  it('SCHEDULE2: a withdrawn lot leaves a gap, which its number fills again', () => {
    const sale = new Timed('1 2 3')
    sale.manage('cancel_auction', 'sam', lot('2'))
    expect(sale.closes('3')).toEqual([720])
    sale.pass(1_000).lot('2', { durationMs: bySchedule, title: 'Corrected' })
    expect(sale.closes('1 2 3')).toEqual([600, 660, 720])
    sale.manage('cancel_auction', 'sam', lot('2'))
    sale.add('1A')
    sale.lot('2', { durationMs: bySchedule, title: 'Again' })
    expect(sale.closes('1 1A 2 3')).toEqual([600, 660, 720, 780])
    sale.check()
  })

  it('SCHEDULE2: a lot whose place has passed closes next, and one after the sale gets an hour', () => {
    const sale = new Timed('1 2 3 4')
    sale.runTo(at(700))
    sale.add('1A')
    expect(sale.closes('2 1A 3 4')).toEqual([660, 760, 820, 880])
    sale.runTo(at(1_000))
    sale.add('5')
    expect(sale.closes('5')).toEqual([4_600])
    sale.check()
  })

  it.each([
    ['backwards', (index: number) => 2_000 - index],
    ['scattered', (index: number) => ((index * 773) % 2_000) + 1],
  ])('SCHEDULE3: adding lots %s moves each only a few times', (_, numberAt) => {
    const sale = new Timed('')
    for (let index = 0; index < 2_000; index++) sale.pass(1).add(String(numberAt(index)))
    sale.check()
    sale.runTo(at(10))
    const numbers = Array.from({ length: 2_000 }, (_, index) => index + 1)
    expect(sale.closes(numbers.join(' '))).toEqual(numbers.map((number) => 540 + 60 * number))
    expect(sale.typesSince(0).filter((type) => type === 'auction_extended').length).toBeLessThan(4_000)
  })

  it('SCHEDULE3: one entry moves a bounded number of lots, and the work survives a restart', () => {
    const sale = new Timed('1 2 3 4 5', {}, { ...limits, movedLotsMax: 2 })
    sale.change({ closesAtMs: at(900) })
    expect(sale.closes('1 2 3 4 5')).toEqual([900, 960, 720, 780, 840])
    sale.check()
    sale.runTo(at(5))
    expect(sale.closes('1 2 3 4 5')).toEqual([900, 960, 1_020, 1_080, 1_140])
  })

  it('SCHEDULE4: before a bid, lots follow every change of the times, also in their opening and soft close', () => {
    const sale = new Timed('1 2', { opensAtMs: at(100), softClose })
    const own = { windowMs: 5_000, extensionMs: 5_000 }
    sale.lot('3', { durationMs: bySchedule, softClose: own })
    const longer = { windowMs: 90_000, extensionMs: 90_000 }
    sale.change({ opensAtMs: at(50), closesAtMs: at(300), closesEveryMs: 10_000, softClose: longer })
    expect(sale.closes('1 2 3')).toEqual([300, 310, 320])
    expect(sale.view(lot('2'))).toMatchObject({ opensAt: at(50), softClose: longer, version: 2 })
    expect(sale.view(lot('3'))).toMatchObject({ opensAt: at(50), softClose: own })
    sale.change({ opensAtMs: at(2_000), closesAtMs: at(3_000), closesEveryMs: null })
    expect(sale.closes('1 2 3')).toEqual([3_000, 3_000, 3_000])
    sale.change({ opensAtMs: null })
    expect(sale.view(lot('1'))).toMatchObject({ status: 'open', closesAt: at(3_000) })
    expect(sale.change({ closesAtMs: startMs })).toMatchObject({ code: 'terms_invalid', field: 'closesAt' })
    sale.check()
  })

  it('SCHEDULE4: after a bid, the sale can only close later, with a reason', () => {
    const sale = new Timed('1 2')
    sale.enter('ann')
    sale.accept('ann', 500, 'max', lot('2'))
    for (const patch of [
      { closesAtMs: at(599) },
      { closesAtMs: null },
      { closesEveryMs: 1_000 },
      { closesEveryMs: null },
    ])
      expect(sale.change(patch, 'why')).toMatchObject({ code: 'terms_locked' })
    expect(sale.change({ closesAtMs: at(900) })).toMatchObject({ code: 'reason_required' })
    expect(sale.change({ closesAtMs: at(900), closesEveryMs: 120_000 }, 'Dinner is late')).toMatchObject({
      ok: true,
    })
    expect(sale.closes('1 2')).toEqual([900, 1_020])
  })

  it('SCHEDULE5: a soft close moves all later lots, also beyond one step', () => {
    const sale = new Timed('1 2 3 4 5 6', { softClose }, { ...limits, movedLotsMax: 2 })
    sale.enter('ann')
    sale.runTo(at(590))
    sale.accept('ann', 500, 'max', lot('1'))
    sale.runTo(at(595))
    expect(sale.closes('1 2 3 4 5 6')).toEqual([620, 720, 780, 840, 900, 960])
    sale.check()
  })

  it('SCHEDULE5: a soft close moves the later lots of the schedule past a lot with its own time', () => {
    const room = new Room({ closesAtMs: startMs + 10_000, closesEveryMs: 5_000, softClose })
    for (const [number, durationMs] of Object.entries({ 1: bySchedule, 2: 600_000, 3: bySchedule }))
      room.lot(number, { durationMs })
    room.enter('ann')
    room.accept('ann', 200, 'max', lot('1'))
    const closes = ['1', '2', '3'].map((number) => room.view(lot(number)).closesAt - startMs)
    expect(closes).toEqual([30_000, 600_000, 35_000])
  })

  it('SCHEDULE5: an outage keeps the order of the closes', () => {
    const sale = new Timed('1 2 3 4')
    sale.runTo(at(590))
    sale.pass(100_000).conduct()
    const [first = 0, ...others] = sale.closes('1 2 3 4')
    expect(first).toBeGreaterThanOrEqual(700)
    expect(others).toEqual([first + 60, first + 120, first + 180])
  })

  it('SCHEDULE6: a paused lot keeps its place if it can, and otherwise later lots wait for it', () => {
    const sale = new Timed('1 2')
    sale.manage('pause_auction', 'sam', lot('1'))
    sale.runTo(at(300))
    sale.manage('resume_auction', 'sam', lot('1'))
    expect(sale.closes('1 2')).toEqual([600, 660])
    sale.runTo(at(580))
    sale.manage('pause_auction', 'sam', lot('1'))
    sale.runTo(at(650))
    sale.manage('resume_auction', 'sam', lot('1'))
    expect(sale.closes('1 2')).toEqual([670, 730])
  })

  it('SCHEDULE6: an extended lot leaves the schedule, and one that opens early or reopens keeps its place', () => {
    const sale = new Timed('1 2 3', { opensAtMs: at(100) })
    for (const number of ['1', '2']) sale.clerk('open_lot', number)
    sale.manage('close_auction', 'sam', lot('1'))
    expect(sale.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
    sale.extend(86_400_000, 'sam', lot('2'))
    sale.add('2A')
    expect(sale.closes('1 2 2A 3')).toEqual([600, 87_060, 660, 720])
    sale.check()
  })
})
