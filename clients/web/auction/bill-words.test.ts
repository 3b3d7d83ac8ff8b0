import { describe, expect, it } from 'vitest'
import { amountMax } from '../../../protocol/money.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import { billWords, chargesInWords } from './bill-words.ts'

const charges = {
  premium: [
    { from: 0, basisPoints: 2_500 },
    { from: 500_000, basisPoints: 2_050 },
  ],
  taxBasisPoints: 2_000,
  taxOn: 'premium',
  feePerLot: 200,
} as const

describe('SALE8, CHARGE2 what a lot costs, before the bid', () => {
  it('names the total and its parts', () => {
    expect(billWords({ ...charges, feePerLot: 0 }, 100_000, 'USD', false)).toEqual({
      total: 'You would pay $1,300.00',
      parts: '$1,000.00 winning bid + $250.00 premium + $50.00 tax',
    })
    expect(billWords(charges, 100_000, 'USD', true)?.total).toBe('You would pay at most $1,302.00')
  })

  it('says where nothing is added, and where nobody can pay it', () => {
    expect(billWords(noCharges, 500, 'JPY', false)).toEqual({
      total: 'You would pay ¥500',
      parts: 'Nothing is added to the winning bid.',
    })
    expect(billWords(charges, amountMax, 'USD', false)).toBeUndefined()
  })
})

it('CHARGE1 charges are said as they are, by bands', () => {
  expect(chargesInWords(charges, 'USD')).toBe(
    'Buyer’s premium 25%, 20.5% on the amount above $5,000.00; 20% tax on the premium; $2.00 per lot',
  )
  expect(chargesInWords(noCharges, 'USD')).toBe('Nothing is added to the winning bid')
  // A tax on the premium adds nothing if there is no premium.
  expect(chargesInWords({ ...noCharges, taxBasisPoints: 500, taxOn: 'premium' }, 'USD')).toBe(
    'Nothing is added to the winning bid',
  )
  expect(chargesInWords({ ...noCharges, taxBasisPoints: 500 }, 'USD')).toBe('5% tax on the winning bid')
})
