import { expect, test } from 'vitest'
import { findSaleDefaults, findSaleKind, findTraits } from './sale-kinds.ts'
import { saleBodies } from './sale-terms.ts'

const kinds = ['timed', 'silent', 'live'] as const
const charity = { isAuctionHouse: false }

test('KIND1: a sale without a mode is timed, and its catalogue can hide closed lots', () => {
  expect(findSaleKind({})).toBe('timed')
  expect(findTraits({}).filters).toContain('coming')
})

test.each(kinds)(
  'KIND2: the defaults of a %s sale create one, and limit no bid in an auction house',
  (kind) => {
    const defaults = findSaleDefaults(kind, { isAuctionHouse: true })
    expect(findSaleKind(saleBodies.createSale.strict().parse({ title: 'Farm', ...defaults }))).toBe(kind)
    expect(defaults.refusesImplausibleBids).toBeUndefined()
  },
)

test('KIND2: other organisations refuse implausible bids at their events', () => {
  expect(kinds.filter((kind) => findSaleDefaults(kind, charity).refusesImplausibleBids)).toEqual([
    'silent',
    'live',
  ])
})

test('KIND2: a late bid in a timed sale extends only its own lot', () => {
  expect(findSaleDefaults('timed', charity).extendsAlone).toBe(true)
})
