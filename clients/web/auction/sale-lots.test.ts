import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { view } from '../../core/testing/frames.ts'
import { type LotChanged, SaleLots } from './sale-lots.ts'

const saleId = 'spring' as SaleId
const idOf = (number: string): AuctionId => `spring:${number}` as AuctionId

function lot(number: string, fields: Partial<AuctionView> = {}): AuctionView {
  return view({ id: idOf(number), title: `Lot ${number}`, opensAt: 1_000, closesAt: 61_000, ...fields })
}

const event = (number: string, fields: Partial<LotChanged>): LotChanged => ({
  type: 'lot_changed',
  saleId,
  serverTime: 500,
  lot: number,
  seq: 9,
  status: 'sold',
  ...fields,
})

function saleOf(...lots: AuctionView[]): SaleLots {
  const all = new SaleLots()
  all.add(lots)
  all.isComplete = true
  return all
}

describe('the lots of a sale', () => {
  it('SALE2 are in the order of the catalogue, however they come', () => {
    const lots = saleOf(lot('13'), lot('2'), lot('12A'))
    lots.add([lot('12')])
    expect(lots.all.map(({ id }) => id)).toEqual(['2', '12', '12A', '13'].map(idOf))
  })

  it('SALE5 follow the stream of the sale, and never go back by a page that was read before', () => {
    const lots = saleOf(lot('1', { seq: 2 }))
    expect(lots.change(event('1', { hammerPrice: 900 }))).toMatchObject({ status: 'sold', price: 900 })
    lots.add([lot('1', { seq: 8 })])
    expect(lots.get(idOf('1'))?.status).toBe('sold')
    lots.add([lot('1', { seq: 9, status: 'sold', price: 900, hammerPrice: 900 })])
    expect(lots.change(event('1', { seq: 1, status: 'open' }))?.status).toBe('sold')
    expect(lots.change(event('2', { status: 'sold', hammerPrice: 50 }))).toBeUndefined()
    lots.add([lot('2')])
    expect(lots.get(idOf('2'))).toMatchObject({ status: 'sold', hammerPrice: 50 })
    expect(lots.totals).toEqual({ over: 2, sold: 2, hammer: 950 })
  })

  it('CLERK1 a lot that is opened before its time is open for as long as its terms say, and in front', () => {
    const waiting = lot('2', { status: 'scheduled', opensAt: 10_000, closesAt: 70_000 })
    const lots = saleOf(lot('1', { closesAt: 20_000 }), waiting)
    expect(lots.front()?.id).toBe(idOf('1'))
    expect(lots.change(event('2', { status: 'open', serverTime: 4_000 }))).toMatchObject({
      opensAt: 4_000,
      closesAt: 64_000,
    })
    expect(lots.front(idOf('1'))?.id).toBe(idOf('2'))
  })
})

describe('SALE7 the lot in front', () => {
  it('CLERK8 is one that the auctioneer opens again, without its result', () => {
    const lots = saleOf(lot('1', { seq: 4 }), lot('2', { closesAt: 20_000 }))
    lots.change(event('1', { seq: 5, hammerPrice: 900 }))
    expect(lots.front()?.id).toBe(idOf('2'))
    const again = lots.change(event('1', { seq: 6, status: 'open', serverTime: 70_000 }))
    expect(again).toMatchObject({ status: 'open', closesAt: 130_000 })
    expect(again).not.toHaveProperty('hammerPrice')
    expect(lots.front(idOf('2'))?.id).toBe(idOf('1'))
    expect(lots.totals).toEqual({ over: 0, sold: 0, hammer: 0 })
  })

  it('is the next to close, and stays until it is over, also where a soft close gives it more time', () => {
    const lots = saleOf(lot('1', { closesAt: 300 }), lot('2', { closesAt: 200 }), lot('3', { closesAt: 200 }))
    expect(lots.front()?.id).toBe(idOf('2'))
    lots.add([lot('2', { closesAt: 900 })])
    expect(lots.front(idOf('2'))?.id).toBe(idOf('2'))
    lots.change(event('2', { status: 'passed' }))
    expect(lots.front(idOf('2'))?.id).toBe(idOf('3'))
  })

  it('is the one of which the auctioneer gives fair warning', () => {
    const lots = saleOf(lot('1'), lot('2'))
    lots.warned(idOf('2'))
    expect(lots.front(idOf('1'))?.id).toBe(idOf('2'))
    expect(lots.isLed(idOf('2'))).toBe(true)
    lots.change(event('2', { hammerPrice: 1 }))
    expect(lots.front(idOf('2'))?.id).toBe(idOf('1'))
  })

  it('is the next to open where none is open, once all lots are known; then there is none', () => {
    const lots = saleOf(
      lot('1', { status: 'scheduled', opensAt: 9 }),
      lot('2', { status: 'scheduled', opensAt: 8 }),
    )
    expect(lots.front()?.id).toBe(idOf('2'))
    lots.isComplete = false
    expect(lots.front()).toBeUndefined()
    expect(saleOf(lot('1', { status: 'cancelled' })).front()).toBeUndefined()
  })
})
