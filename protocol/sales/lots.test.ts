import { expect, it } from 'vitest'
import { isLotNumber, lotIdOf, lotOfId, numberAtPlace, placeOfLot } from './lots.ts'

it('SALE2: lots stand in the order of a printed catalogue, and their ids have sale and number', () => {
  const numbers = ['13', '2', '12B', '999999Z', '12', '12A', '1', '100']
  const sorted = numbers.map(placeOfLot).sort().map(numberAtPlace)
  expect(sorted).toEqual(['1', '2', '12', '12A', '12B', '13', '100', '999999Z'])
  expect(['0', '012', '12a', '12AB', '', 'A', '1000000', '1 '].filter(isLotNumber)).toEqual([])
  expect(lotOfId(lotIdOf('spring' as never, '12A'))).toEqual({ saleId: 'spring', number: '12A' })
  for (const id of ['spring', ':12', 'spring:', 'spring:12:3']) expect(lotOfId(id)).toBeUndefined()
})

it('SALE2: numbers with a prefix follow the plain ones, by prefix and then by value', () => {
  const ordered = ['999999', 'A9', 'A101', 'A101B', 'AB1', 'L-2', 'L-10', 'SILENT-100']
  expect(ordered.toReversed().filter(isLotNumber).map(placeOfLot).sort().map(numberAtPlace)).toEqual(ordered)
})
