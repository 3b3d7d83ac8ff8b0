import { describe, expect, it } from 'vitest'
import { costOf, figure, readOrder, type Typed, withTotals } from './trade-model.ts'

const book = { id: 'nyx:gold', quote: 'USD', tick: 5 }
const typed: Typed = {
  side: 'buy',
  price: '12.50',
  lots: '3',
  force: 'day',
  stopPrice: '',
  isPostOnly: false,
}

it('sums levels from the best one on', () => {
  expect(
    withTotals(
      [
        [100, 2],
        [99, 5],
        [98, 1],
      ],
      2,
    ),
  ).toEqual([
    { price: 100, lots: 2, total: 2 },
    { price: 99, lots: 5, total: 7 },
  ])
})

it('MONEY4 shows currencies in units with their digits, anything else in its smallest units', () => {
  expect([
    figure(125_050, 'USD', 'en'),
    figure(125_050, 'USD', 'es-AR'),
    figure(125_050, 'GOLD', 'en'),
  ]).toEqual(['1,250.50', '1.250,50', '125,050'])
  expect([costOf(7, 3), costOf(2 ** 50, 2 ** 10)]).toEqual([21, undefined])
})

describe('an order as it was typed', () => {
  it('is sent as it is shown', () => {
    const order = { bookId: 'nyx:gold', side: 'buy', quantity: 3, price: 1_250, timeInForce: 'day' }
    expect(readOrder(typed, book, 'en')).toEqual({ ok: true, order })
    expect(readOrder({ ...typed, price: '12,50' }, book, 'es-ES')).toEqual({ ok: true, order })
    const more = readOrder({ ...typed, isPostOnly: true, stopPrice: '13' }, book, 'en')
    expect(more).toEqual({ ok: true, order: { ...order, postOnly: true, stopPrice: 1_300 } })
  })

  it('takes what there is where it has no price, whatever else is chosen', () => {
    const order = { bookId: 'nyx:gold', side: 'buy', quantity: 3 }
    expect(readOrder({ ...typed, price: ' ', isPostOnly: true }, book, 'en')).toEqual({ ok: true, order })
  })

  it.each([
    [{ lots: '' }, 'lots', 'invalid'],
    [{ lots: '0' }, 'lots', 'invalid'],
    [{ lots: '1.5' }, 'lots', 'invalid'],
    [{ lots: '99999999999999999' }, 'lots', 'invalid'],
    [{ price: 'cheap' }, 'price', 'invalid'],
    [{ price: '0' }, 'price', 'invalid'],
    [{ price: '12.51' }, 'price', 'off_tick'],
    [{ stopPrice: '-1' }, 'stopPrice', 'invalid'],
  ] as const)('is refused with %j, and says which field', (change, field, fault) => {
    expect(readOrder({ ...typed, ...change }, book, 'en')).toEqual({ ok: false, field, fault })
  })
})
