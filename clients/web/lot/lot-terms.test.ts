import { expect, it } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import { view } from '../../core/testing/frames.ts'
import { listTerms } from './lot-terms.ts'

it.each(['clock', 'gala:12'])("lists the terms of %s without the seller's account id", (id) => {
  const auction = view({ id: id as AuctionId })
  const cells = listTerms(auction).flat()
  expect(cells).toContain('Opening bid')
  expect(cells).not.toContain(auction.sellerId)
})
