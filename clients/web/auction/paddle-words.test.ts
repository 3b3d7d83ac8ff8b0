import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { paddleStatuses } from '../../../protocol/http/http-bodies.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { paddleLine, roomFor } from './paddle-words.ts'

const sale: SaleBody = {
  id: 'spring' as SaleId,
  sellerId: 'abe' as SubjectId,
  title: 'Spring sale',
  currency: 'USD',
  charges: noCharges,
  needsApproval: true,
  draft: false,
  version: 1,
  conditionsVersion: 1,
  lots: 1,
  paddles: 1,
}
const paddle: PaddleBody = {
  saleId: sale.id,
  bidderId: 'ann' as SubjectId,
  paddle: 12,
  status: 'approved',
  limit: 100_000,
  exposure: 70_000,
  won: 20_000,
  openLots: [],
}

describe('PADDLE1 a bidder reads what its paddle allows, and what to do next', () => {
  it('in every status', () => {
    for (const status of paddleStatuses) expect(paddleLine(sale, { ...paddle, status }).title).toContain('12')
    expect(paddleLine(sale, { ...paddle, status: 'refused' }).text).toContain('contact the organiser')
    expect(paddleLine(sale, null).text).toContain('must approve')
    expect(paddleLine({ ...sale, needsApproval: false }, null).text).toContain('straight away')
  })

  it('PADDLE4 with what left of its limit', () => {
    expect(paddleLine(sale, paddle).text).toBe(
      'Your limit is $1,000.00, and you have $300.00 left. Won so far: $200.00.',
    )
    // A limit that was lowered later may be below what the bidder owes.
    expect(paddleLine(sale, { ...paddle, limit: 10 }).text).toContain('$0.00 left')
  })
})

it('PADDLE7 who has paid no deposit reads how much it takes', () => {
  const asking = { ...sale, needsApproval: false, deposit: { least: 50_000, multiple: 10 } }
  const words =
    'a deposit of at least $500.00. You can then bid up to 10 times your deposit. Ask the organiser'
  expect(paddleLine(asking, null).text).toContain(words)
  expect(paddleLine(asking, { ...paddle, limit: 0, deposit: 0 }).text).toContain(words)
  expect(paddleLine(asking, { ...paddle, deposit: 10_000 }).text).toContain('$300.00 left')
})

it('PADDLE3 its own bid on a lot does not count against a new one, as in the house', () => {
  const auction = { format: 'english', status: 'open' } as AuctionView
  expect(roomFor(paddle, auction, { status: 'winning', maxBid: 50_000 })).toBe(80_000)
  expect(roomFor(paddle, auction, { status: 'outbid', maxBid: 50_000 })).toBe(30_000)
  expect(roomFor(paddle, { ...auction, format: 'sealed' }, { status: 'none', maxBid: 50_000 })).toBe(80_000)
  const { limit, ...unlimited } = paddle
  expect(limit).toBeDefined()
  expect(roomFor(unlimited, auction, { status: 'none' })).toBeUndefined()
})
