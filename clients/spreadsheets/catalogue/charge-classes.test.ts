import { expect, test } from 'vitest'
import { noCharges } from '../../../protocol/sales/charges.ts'
import { matchClasses } from './charge-classes.ts'
import type { FileLot } from './lots.ts'

const rates = { hammerTaxBasisPoints: 0, premiumTaxBasisPoints: 0, commissionTaxBasisPoints: 0 }
const charges = { ...noCharges, classes: [{ name: 'Zero-rated', ...rates }] }

function match(...rows: Partial<FileLot>[]): unknown[] {
  const all = rows.map((row, at) => ({ row: at + 2, lot: String(at + 1), facts: {}, private: {}, ...row }))
  const { errors, lots } = matchClasses(all, charges)
  return [...lots.map(({ chargeClass }) => chargeClass), ...errors.map(({ message }) => message)]
}

test('a class is found in any case and spacing, and an unknown one is an error', () => {
  expect(match({ chargeClass: 'ZERO rated' }, { chargeClass: 'n/a' }, { chargeClass: 'Zero' })).toEqual([
    'Zero-rated',
    '',
    undefined,
    expect.stringMatching(/row 4.*use one of Zero-rated/),
  ])
})

test('a column "Class" counts only if it names a charge class', () => {
  expect(match({ facts: { Class: 'Heifers' } })).toEqual([undefined])
  expect(match({ facts: { Class: 'zero-rated' } }, {})).toEqual(['Zero-rated', ''])
})
