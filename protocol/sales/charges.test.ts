import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { amountMax } from '../money.ts'
import { billOf, type Charges, chargesFault, formatPercent, noCharges, parsePercent } from './charges.ts'

/** 26 % up to 8,000.00, 20 % of what is above, 13.5 % above 45,000.00; 20 % tax on the premium; 1.50 a lot. */
const usual: Charges = {
  premium: [
    { from: 0, basisPoints: 2_600 },
    { from: 800_000, basisPoints: 2_000 },
    { from: 4_500_000, basisPoints: 1_350 },
  ],
  taxBasisPoints: 2_000,
  taxOn: 'premium',
  feePerLot: 150,
}

describe('charges', () => {
  it('CHARGE1: the premium of each band is of the part of the price within it', () => {
    expect(billOf(usual, 100_000)).toEqual({
      hammer: 100_000,
      premium: 26_000,
      tax: 5_200,
      fee: 150,
      total: 131_350,
    })
    expect(billOf(usual, 800_000)?.premium).toBe(208_000)
    expect(billOf(usual, 1_000_000)?.premium).toBe(208_000 + 40_000)
    expect(billOf(usual, 5_000_000)?.premium).toBe(208_000 + 740_000 + 67_500)
    expect(billOf(noCharges, 777)).toEqual({ hammer: 777, premium: 0, tax: 0, fee: 0, total: 777 })
  })

  it('CHARGE2: premium and tax are rounded once each, half a unit up', () => {
    const odd = { ...usual, premium: [{ from: 0, basisPoints: 2_500 }], feePerLot: 0 }
    expect(billOf(odd, 2)).toMatchObject({ premium: 1, tax: 0, total: 3 })
    expect(billOf(odd, 1)).toMatchObject({ premium: 0, total: 1 })
    expect(billOf({ ...odd, taxOn: 'hammer', taxBasisPoints: 750 }, 20)).toMatchObject({ premium: 5, tax: 2 })
    expect(billOf({ ...odd, taxOn: 'both', taxBasisPoints: 1_000 }, 20)).toMatchObject({ premium: 5, tax: 3 })
  })

  it('CHARGE2: what is no amount any more has no bill, and below that a higher price never costs less', async () => {
    expect(billOf(usual, amountMax)).toBeUndefined()
    expect(billOf(noCharges, amountMax)?.total).toBe(amountMax)
    await fc.assert(
      fc.property(fc.nat(10 ** 9), fc.nat(10 ** 6), (price, more) => {
        const one = billOf(usual, price)
        const other = billOf(usual, price + more)
        expect(other?.total).toBeGreaterThanOrEqual((one?.total ?? 0) + more)
      }),
    )
  })

  it('CHARGE3: a tax rate may have four decimals of a percent, and the tax is exact', async () => {
    const taxOn = (hammer: number, taxBasisPoints: number) =>
      billOf({ ...noCharges, taxBasisPoints }, hammer)?.tax
    expect([887.5, 662.5, 997.5].map((rate) => taxOn(100_000, rate))).toEqual([8_875, 6_625, 9_975])
    expect([taxOn(400, 887.5), taxOn(399, 887.5)]).toEqual([36, 35])
    expect(taxOn(8_000_000_000_000_001, 887.55)).toBe(710_040_000_000_000)
    for (const taxBasisPoints of [887.555, 10_000.01, Number.NaN])
      expect(chargesFault({ ...usual, taxBasisPoints })).toContain('taxBasisPoints')
    await fc.assert(
      fc.property(fc.nat(1_000_000), (millionths) => {
        const taxBasisPoints = millionths / 100
        expect(chargesFault({ ...usual, taxBasisPoints })).toBeUndefined()
        expect(parsePercent(formatPercent(taxBasisPoints), 4)).toBe(taxBasisPoints)
        expect(taxOn(1_000_000, taxBasisPoints)).toBe(millionths)
      }),
    )
    expect(['8.875', '12.500', '8,5', '', '1e2'].map((text) => parsePercent(text, 2))).toEqual([
      undefined,
      1_250,
      undefined,
      undefined,
      undefined,
    ])
  })

  it('CHARGE3: bands with a gap at the beginning, out of order or beyond the whole are none', () => {
    const premium = (...bands: readonly (readonly [number, number])[]): string | undefined =>
      chargesFault({ ...usual, premium: bands.map(([from, basisPoints]) => ({ from, basisPoints })) })
    expect(chargesFault(usual)).toBeUndefined()
    expect(premium()).toBeUndefined()
    expect(premium([100, 5])).toContain('starts at 0')
    expect(premium([0, 5], [0, 6])).toContain('rise')
    expect(premium([0, 10_001])).toContain('bands')
    expect(premium([0, 1.5])).toContain('bands')
    expect(premium(...Array.from({ length: 17 }, (_, at) => [at, 1] as const))).toContain('at most')
    expect(chargesFault({ ...usual, taxBasisPoints: -1 })).toContain('taxBasisPoints')
    expect(chargesFault({ ...usual, feePerLot: 0.5 })).toContain('feePerLot')
  })
})
