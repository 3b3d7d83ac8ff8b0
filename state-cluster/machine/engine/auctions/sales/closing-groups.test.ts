import { describe, expect, it } from 'vitest'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { closingGroupLotsMax } from '../../../../../protocol/limits.ts'
import type { Command } from '../../../core/domain.ts'
import { limits } from '../../../core/limits.ts'
import { lot, Room, saleId } from '../../../testing/room.ts'
import { startMs } from '../../../testing/sale.ts'
import { bySchedule } from '../commands.ts'

const at = (seconds: number) => startMs + seconds * 1_000
const softClose = { windowMs: 120_000, extensionMs: 120_000 }
const smallSteps = { ...limits, movedLotsMax: 2 }

/** The first lot closes after 200 s, and the others 20 s apart. Each letter of `groups` is a lot's group, and a dot is none. */
class Farm extends Room {
  private amount = 0

  constructor(groups: string, within = limits, extendsAlone = true) {
    super({ closesAtMs: at(200), closesEveryMs: 20_000, softClose, extendsAlone }, within)
    this.enter('ann', 'ben')
    for (const [index, name] of [...groups].entries())
      expect(this.add(String(index + 1), name === '.' ? undefined : name)).toMatchObject({ ok: true })
  }

  add(number: string, closingGroup?: string) {
    return this.lot(number, { durationMs: bySchedule, ...(closingGroup && { closingGroup }) })
  }

  /** In catalogue order, in seconds after the start. */
  get closes() {
    const ids = this.state.sales.get(saleId)?.lotsAfter(undefined, 1_000) ?? []
    return ids.map((id) => (this.view(id).closesAt - startMs) / 1_000)
  }

  bidAt(seconds: number, number: number) {
    this.runTo(at(seconds))
    this.amount += 1_000
    this.accept(this.amount % 2_000 === 0 ? 'ann' : 'ben', this.amount, 'exact', lot(String(number)))
  }

  asStaff(type: Command['type'], fields: object) {
    return this.ask({
      type,
      ...this.by('sam'),
      operator: false,
      saleId,
      reason: 'Agreed',
      ...fields,
    } as Command)
  }

  join(number: string, closingGroup: string | null) {
    return this.asStaff('edit_auction', { auctionId: lot(number) as AuctionId, patch: { closingGroup } })
  }
}

describe('lots that extend alone', () => {
  it('TURN1: 300 lots end at the advertised time, although a third get late bids', () => {
    const sale = new Farm('.'.repeat(300))
    const turns = sale.closes
    for (let index = 0; index < 300; index += 3) sale.bidAt(199 + 20 * index, index + 1)
    expect(sale.closes).toEqual(turns.map((turn, index) => (index % 3 === 0 ? turn + 119 : turn)))
    sale.check()
  })

  it('TURN1: a lot that is added later, also after a restart, keeps its distance from the turns', () => {
    const sale = new Farm('...')
    sale.bidAt(190, 1)
    sale.check()
    sale.add('1A')
    expect(sale.closes).toEqual([310, 220, 240, 260])
  })

  it('TURN1: a lot that is resumed or reopened delays no other', () => {
    const sale = new Farm('....')
    sale.manage('pause_auction', 'sam', lot('2'))
    sale.runTo(at(230))
    sale.manage('resume_auction', 'sam', lot('2'))
    sale.clerk('reopen_lot', '1')
    expect(sale.closes).toEqual([290, 290, 240, 260])
  })

  it('TURN1: the rule is fixed after the first bid', () => {
    const sale = new Farm('..')
    sale.bidAt(1, 1)
    expect(sale.asStaff('edit_sale', { patch: { extendsAlone: null } })).toMatchObject({
      code: 'terms_locked',
    })
  })

  it.each([3, 10, 100, 500, 1_000])('TURN2: a failure of %i s keeps the order of the closes', (seconds) => {
    const sale = new Farm('..aa.a...')
    sale.bidAt(181, 1)
    sale.runTo(at(218))
    const before = sale.closes
    sale.pass(seconds * 1_000).enlist()
    sale.conduct()

    const delays = sale.closes.map((close, index) => close - (before[index] as number))
    const rank = (closes: number[]) => closes.map((close) => closes.filter((other) => other < close).length)
    expect(rank(sale.closes)).toEqual(rank(before))
    const expected = seconds < 600 ? seconds : 86_400
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(expected)
    expect(Math.max(...delays)).toBeLessThanOrEqual(expected + 30)
    sale.check()
  })

  it('TURN2: a sale that is reopened closes in its first order again', () => {
    const sale = new Farm('.a.a')
    sale.bidAt(190, 1)
    sale.runTo(at(400))
    sale.asStaff('control_sale', { action: 'reopen', spanMs: 600_000, endedWithinMs: 3_600_000 })
    expect(sale.closes).toEqual([1_000, 1_060, 1_040, 1_060])
  })
})

describe('a closing group', () => {
  it.each([true, false])(
    'TURN3: stays open while any of its lots gets bids (extendsAlone: %s)',
    (extendsAlone) => {
      const sale = new Farm('aa.a.', limits, extendsAlone)
      expect(sale.closes).toEqual([260, 260, 240, 260, 280])
      sale.bidAt(250, 1)
      sale.bidAt(360, 4)
      sale.check()
      sale.bidAt(470, 2)
      expect(sale.closes).toEqual([590, 590, 240, 590, 280])

      sale.runTo(at(591))
      expect(['1', '2', '4'].map((number) => sale.view(lot(number)).status)).toEqual(['sold', 'sold', 'sold'])
    },
  )

  it('TURN3: a sale can have hundreds', () => {
    const sale = new Farm('')
    for (let index = 0; index < 600; index++) sale.add(String(index + 1), `pair ${index >> 1}`)
    expect(sale.closes).toEqual(Array.from({ length: 600 }, (_, index) => 220 + 40 * (index >> 1)))
  })

  it.each([
    ['an earlier date', 'edit_sale', { patch: { closesAtMs: at(100) } }, [180, 120, 140, 160, 180]],
    ['a later date', 'edit_sale', { patch: { closesAtMs: at(230) } }, [310, 250, 270, 290, 310]],
    ['a shorter interval', 'edit_sale', { patch: { closesEveryMs: 10_000 } }, [240, 210, 220, 230, 240]],
    ['an extended sale', 'control_sale', { action: 'extend', spanMs: 100_000 }, [380, 320, 340, 360, 380]],
    ['an extended lot', 'extend_auction', { auctionId: lot('1'), byMs: 100_000 }, [380, 220, 240, 260, 380]],
  ] as const)('TURN4: follows %s once, also over several entries', (_, type, fields, closes) => {
    const sale = new Farm('a...a', smallSteps)
    expect(sale.asStaff(type, fields)).toMatchObject({ ok: true })
    sale.runTo(at(10))
    expect(sale.closes).toEqual(closes)
    sale.check()
  })

  it('TURN4: a withdrawn or paused lot leaves the others their time, and rejoins them', () => {
    const sale = new Farm('aaa.')
    sale.manage('cancel_auction', 'sam', lot('3'))
    sale.manage('pause_auction', 'sam', lot('2'))
    sale.bidAt(230, 1)
    expect(sale.closes).toEqual([350, 240, 240, 260])

    sale.manage('resume_auction', 'sam', lot('2'))
    sale.clerk('reopen_lot', '3')
    expect(sale.closes).toEqual([350, 350, 350, 260])
  })

  it('TURN5: a lot that leaves returns to its turn, unless it has a bid', () => {
    const sale = new Farm('...a')
    sale.bidAt(1, 2)
    for (const number of ['1', '2']) sale.join(number, 'a')
    expect(sale.closes).toEqual([260, 260, 240, 260])

    for (const number of ['1', '2']) sale.join(number, null)
    sale.add('2A')
    expect(sale.closes).toEqual([200, 260, 240, 260, 280])
    sale.check()
  })

  it('TURN5: takes only English lots of a sale, up to a limit', () => {
    const sale = new Farm(`.${'a'.repeat(closingGroupLotsMax)}`)
    const full = { code: 'limit_exceeded', field: 'closingGroup' }
    expect([sale.add('99', 'a'), sale.join('1', 'a')]).toMatchObject([full, full])
    expect(sale.lot('98', { format: 'sealed', closingGroup: 'b' })).toMatchObject({ code: 'terms_invalid' })
    expect(sale.auction('single', { closingGroup: 'b' })).toMatchObject({ code: 'terms_invalid' })
  })
})
