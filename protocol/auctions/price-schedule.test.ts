import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { amountMax } from '../money.ts'
import { continued, nextFallAfter, type PriceSchedule, priceAt } from './price-schedule.ts'

const schedule: PriceSchedule = { price: 1_000, nextAt: 10_000, step: 300, stepMs: 2_000, floor: 50 }

describe('a price that falls by the clock', () => {
  it('DUTCH2: stands until it falls, falls by equal steps, and ends at the floor', () => {
    const prices = [0, 9_999, 10_000, 11_999, 12_000, 14_000, 16_000, 10 ** 15].map((atMs) =>
      priceAt(schedule, atMs),
    )
    expect(prices).toEqual([1_000, 1_000, 700, 700, 400, 100, 50, 50])
    expect(nextFallAfter(schedule, 9_999)).toBe(10_000)
    expect(nextFallAfter(schedule, 10_000)).toBe(12_000)
    expect(nextFallAfter(schedule, 16_000)).toBeUndefined()
  })

  it('DUTCH3: where it stood still it goes on at the same price, with the time that was left', () => {
    const later = continued(schedule, { fromMs: 12_500, toMs: 60_000 })
    expect(later).toEqual({ ...schedule, price: 400, nextAt: 61_500 })
    expect(continued(schedule, { fromMs: 12_500, toMs: 60_000, leastMs: 5_000 }).nextAt).toBe(65_000)
  })

  it('DUTCH2: equals the price that is counted step by step, also at the top of the range', async () => {
    const one = fc.record({
      price: fc.oneof(fc.nat(5_000), fc.integer({ min: amountMax - 5_000, max: amountMax })),
      nextAt: fc.nat(5_000),
      step: fc.integer({ min: 1, max: 900 }),
      stepMs: fc.integer({ min: 1, max: 900 }),
      short: fc.nat(4_000),
    })
    await fc.assert(
      fc.property(one, fc.nat(20_000), ({ short, ...rest }, atMs) => {
        const drawn = { ...rest, floor: Math.max(0, rest.price - short) }
        let { price, nextAt } = drawn
        while (nextAt <= atMs && price > drawn.floor) {
          price = Math.max(drawn.floor, price - drawn.step)
          nextAt += drawn.stepMs
        }
        expect(priceAt(drawn, atMs)).toBe(price)
        expect(nextFallAfter(drawn, atMs)).toBe(price > drawn.floor ? nextAt : undefined)
      }),
    )
  })
})
