import { expect, it } from 'vitest'
import type { MappedColumn } from '../../../spreadsheets/catalogue/mapping.ts'
import { applyChoice, type SaleChoice } from './apply-choice.ts'

const column: MappedColumn = { heading: 'Remarks', index: 3, letter: 'D', samples: [], target: 'private' }
const sale = { id: 'spring', showsDonors: true }

function recall(choice: Partial<SaleChoice>, proposal = column): MappedColumn {
  const whole: SaleChoice = { target: 'private', language: '', isAlsoPublic: false, ...choice }
  return applyChoice(proposal, { choice: whole, isEarlier: true }, sale)
}

it.each<Partial<SaleChoice>>([
  { target: 'public' },
  { target: 'description' },
  { target: 'title' },
  { target: 'donor' },
  { target: 'reserve', isAlsoPublic: true },
])('a remembered choice publishes a column only in its own sale: %j', (choice) => {
  expect(recall({ ...choice, saleId: sale.id })).toMatchObject(choice)
  expect(recall({ ...choice, saleId: 'autumn' })).toEqual(column)
  expect(recall(choice)).toEqual(column)
})

it('a remembered choice that publishes nothing applies in every sale', () => {
  expect(recall({ target: 'reserve', saleId: 'autumn' }).target).toBe('reserve')
  expect(recall({ saleId: 'autumn' }, { ...column, target: 'description' }).target).toBe('private')
})

it('a remembered choice never publishes a hidden column', () => {
  const hidden: MappedColumn = { ...column, isHidden: true }
  expect(recall({ target: 'description', saleId: sale.id }, hidden)).toEqual(hidden)
})
