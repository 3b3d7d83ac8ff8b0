import { expect, it } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import { view } from '../../core/testing/frames.ts'
import { rowsOf } from './lot-terms.ts'

it("names the seller's account only for an auction outside a sale", () => {
  const namesOf = (id: string) => rowsOf(view({ id: id as AuctionId })).map(([name]) => name)
  expect(namesOf('clock')).toContain('Sold by')
  expect(namesOf('gala:12')).not.toContain('Sold by')
})
