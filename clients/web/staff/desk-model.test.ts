import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { incrementsForMode, uncalledAtMs } from '../../../protocol/sales/sale-modes.ts'
import { SaleLots } from '../auction/sale-lots.ts'
import { findLot, findLowerAsk, keyOfAct, listActs, lotAtRostrum, lotToOpen } from './desk-model.ts'
import { describeHammer } from './desk-words.ts'

const id = (number: number): AuctionId => lotIdOf('spring' as SaleId, String(number))

function lot(number: number, status: AuctionView['status'], more: Partial<AuctionView> = {}): AuctionView {
  const times = { opensAt: number * 1_000, closesAt: number * 1_000 + 500 }
  const money = { currency: 'USD', openingBid: 100, price: null, askingBid: 100 }
  return {
    id: id(number),
    title: `Lot ${number}`,
    format: 'english',
    reserve: 'none',
    status,
    seq: 1,
    bidCount: 0,
    highBidder: null,
    ...times,
    ...money,
    ...more,
  } as AuctionView
}

function catalogue(...all: readonly AuctionView[]): SaleLots {
  const lots = new SaleLots()
  lots.add(all)
  lots.isComplete = true
  return lots
}

describe('CLERK11 the desk', () => {
  it('keeps a lot at the rostrum after its end, until another one is open', () => {
    const before = catalogue(lot(1, 'sold'), lot(2, 'scheduled'), lot(3, 'scheduled'))
    expect(lotAtRostrum(before, id(1))?.id).toBe(id(1))
    expect(lotAtRostrum(before, undefined)?.id).toBe(id(2))
    const after = catalogue(lot(1, 'sold'), lot(2, 'scheduled'), lot(3, 'open'))
    expect(lotAtRostrum(after, id(1))?.id).toBe(id(3))
    expect(lotAtRostrum(catalogue(lot(1, 'sold'), lot(2, 'passed')), undefined)?.id).toBe(id(2))
    expect(lotAtRostrum(catalogue(), undefined)).toBeUndefined()
  })

  it('LIVE16 goes on after the last call when it is loaded between two lots', () => {
    const uncalled = (number: number) => lot(number, 'scheduled', { live: true, opensAt: uncalledAtMs })
    const lots = catalogue(uncalled(1), lot(2, 'sold', { live: true }), uncalled(3))
    expect(lotAtRostrum(lots, undefined)?.id).toBe(id(3))
  })

  it('shows no upcoming lot until the whole catalogue is read, and then the first', () => {
    const lots = new SaleLots()
    lots.add([lot(1, 'scheduled'), lot(2, 'scheduled')])
    expect(lotAtRostrum(lots, undefined)).toBeUndefined()
    lots.isComplete = true
    expect(lotAtRostrum(lots, undefined)?.id).toBe(id(1))
  })

  it('opens the lot at the rostrum, or the next in the catalogue; those that were skipped come last', () => {
    const lots = catalogue(lot(1, 'scheduled'), lot(2, 'sold'), lot(3, 'scheduled'), lot(4, 'scheduled'))
    const nextOf = (current: number | undefined) =>
      lotToOpen(lots, current === undefined ? undefined : lots.get(id(current)))?.id
    expect([nextOf(2), nextOf(4), nextOf(undefined)]).toEqual([id(3), id(4), id(1)])
    expect(lotToOpen(lots, lot(9, 'open'))).toBeUndefined()
    expect(lotToOpen(catalogue(lot(1, 'scheduled'), lot(2, 'sold')), lot(2, 'sold'))?.id).toBe(id(1))
  })

  it('offers what the server would carry out', () => {
    const next = lot(2, 'scheduled')
    const acts = (view: AuctionView, toOpen?: AuctionView) => listActs(view, toOpen).join(' ')
    expect(acts(next, next)).toBe('open')
    expect(acts(lot(1, 'open'))).toBe('room ask warn hammer extend pause')
    expect(acts(lot(1, 'open', { live: true }))).toBe('room telephone ask warn pass')
    expect(acts(lot(1, 'open', { live: true, bidCount: 1, price: 100, askingBid: 300 }))).toBe(
      'room telephone ask less warn hammer pass undo',
    )
    expect(acts(lot(1, 'paused'))).toBe('resume')
    expect(acts(lot(1, 'sold'), next)).toBe('open undo')
    expect(acts(lot(1, 'sold', { format: 'sealed' }), next)).toBe('open')
    expect(acts(lot(1, 'open', { revealing: true }))).toBe('')
  })

  it('says what the hammer means at this moment', () => {
    const words = (more: Partial<AuctionView>, leader?: string) =>
      describeHammer(lot(1, 'open', more), leader)
    expect(words({})).toBe('Pass: no bids')
    expect(words({ price: 12_550 }, 'Paddle 7')).toBe('Sell to Paddle 7 for $125.50')
    expect(words({ price: 12_500, reserve: 'not_met' }, 'Paddle 7')).toBe('Pass: reserve not met')
    expect(words({ price: 12_500, live: true, highBidder: 'room' }, 'In the room')).toBe('Hammer at $125')
    expect(words({ format: 'sealed' })).toBe('Close and open the bids')
  })

  it('has one act for a key, whatever is at the rostrum', () => {
    for (const status of ['scheduled', 'open', 'paused', 'sold', 'passed'] as const)
      for (const mode of [{}, { live: true } as const]) {
        const view = lot(1, status, { bidCount: 1, price: 100, highBidder: 'bidder-1', ...mode })
        const keys = listActs(view, lot(2, 'scheduled')).map((act) => keyOfAct[act])
        expect(new Set(keys).size, status).toBe(keys.length)
      }
  })

  it('asks for a step less before the first bid, and for half the increment after it', () => {
    const increments = incrementsForMode('live', 'USD')
    const lower = (askingBid: number, price: number | null) =>
      findLowerAsk(lot(1, 'open', { increments, askingBid, price }))
    expect([lower(20_000, null), lower(12_500, null), lower(200, null)]).toEqual([19_000, 12_000, undefined])
    expect([lower(22_000, 20_000), lower(5_500, 5_000), lower(5_100, 5_000)]).toEqual([
      21_000,
      5_200,
      undefined,
    ])
  })

  it('finds a lot by a number as people type it', () => {
    const late = lot(12, 'scheduled', { id: lotIdOf('spring' as SaleId, '12A') })
    expect(findLot([lot(12, 'open'), late], ' 012 a')).toBe(late)
    expect(findLot([late], '')).toBeUndefined()
  })
})
