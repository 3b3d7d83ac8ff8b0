import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { amountMax } from '../../../protocol/money.ts'
import { leastBid, raises } from './raises.ts'

const eur = { currency: 'EUR', format: 'english' }

describe('suggested amounts', () => {
  it('are the asking bid and two and five increments above it', () => {
    expect(raises(eur, 34_000)).toEqual([34_000, 35_000, 36_500])
    expect(raises(eur, 2_450)).toEqual([2_450, 2_600, 2_900])
    expect(raises({ ...eur, increments: [{ from: 0, step: 10 }] }, 100)).toEqual([100, 120, 150])
  })

  it('begin above the own maximum for who leads', () => {
    expect(leastBid(eur, 34_000)).toBe(34_000)
    expect(leastBid(eur, 34_000, 35_000)).toBe(35_500)
    expect(leastBid(eur, 34_000, 20_000)).toBe(34_000)
  })

  it('BID14 and BID15: are rungs where bids are, and rise by a part of the price where the table says so', () => {
    const increments = [
      { from: 0, step: 200 },
      { from: 3_000, step: 500 },
    ]
    expect(raises({ ...eur, increments, bidsOnLadder: true }, 2_900)).toEqual([2_900, 3_500, 5_000])
    expect(leastBid({ ...eur, increments, bidsOnLadder: true }, 3_000, 3_300)).toBe(3_500)
    const byPart = [{ from: 0, step: 100, stepBasisPoints: 500 }]
    expect(raises({ ...eur, increments: byPart }, 10_000)).toEqual([10_000, 11_025, 12_761])
  })

  it('REVERSE2: fall where the price does, and end at 0', () => {
    const reverse = { ...eur, format: 'reverse' }
    expect(raises(reverse, 34_000)).toEqual([34_000, 33_000, 31_500])
    expect(leastBid(reverse, 34_000, 30_000)).toBe(29_500)
    expect(leastBid(reverse, 34_000, 36_000)).toBe(34_000)
    expect(raises(reverse, 5)).toEqual([5, 0])
  })

  it('rise strictly and stay within amounts', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: amountMax }), (asking) => {
        const amounts = raises(eur, asking)
        expect(amounts[0]).toBe(asking)
        expect([...amounts].sort((a, b) => a - b)).toEqual(amounts)
        expect(new Set(amounts).size).toBe(amounts.length)
        expect(amounts.every((amount) => amount <= amountMax)).toBe(true)
      }),
    )
    expect(raises(eur, amountMax)).toEqual([amountMax])
  })
})
