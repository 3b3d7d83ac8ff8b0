import { expect, test } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import { describePurchase } from './own-purchases.ts'

const id = 'gala:1' as AuctionId
const hammer = { auctionId: id, price: 4_100, status: 'live', via: 'hammer' } as const
const voided = { ...hammer, status: 'void' } as const
const corrected = { ...hammer, price: 3_500, via: 'correction' } as const

test.each([
  ['an unchanged win', [hammer], 'won', undefined],
  ['a win that was corrected away', [voided], 'won', /^Purchase cancelled/],
  ['a lot that was broken and credited', [{ ...hammer, lost: true }], 'won', /^Purchase cancelled/],
  ['a corrected price', [voided, corrected], 'won', /^You bought.*35\.00/],
  ['a lot that was corrected to an underbidder', [corrected], 'lost', /^You bought.*35\.00/],
  ['a second one', [{ ...corrected, via: 'second_one' }], 'won', /^You bought this lot Price: \$35\.00$/],
  ['a returned lot, which nobody else has won', [voided], 'lost', /^Purchase cancelled/],
  ['a reopened lot that was won again', [voided, hammer], 'won', undefined],
  ['a win without a record', [], 'won', undefined],
] as const)('the standing after %s', (_, purchases, status, expected) => {
  const line = describePurchase(purchases, { status }, { id, currency: 'USD' })
  expect(line && `${line.title} ${line.text}`).toEqual(expected && expect.stringMatching(expected))
})
