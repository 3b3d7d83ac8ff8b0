import { expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { Identity } from './auth.ts'
import { chargeForOldLot } from './old-lot-bids.ts'

test.each([
  ['a lot that closed yesterday', { code: 'auction_closed', closesAt: Date.now() - 86_400_000 }, 10],
  ['a busy archive', { code: 'outcome_unknown', isBusy: true }, 10],
  ['a lot that has just closed', { code: 'auction_closed', closesAt: Date.now() - 1_000 }, 0],
  ['an open lot', { code: 'bid_too_low' }, 0],
] as const)('RATE19 the extra charge for a refusal by %s', (_, refusal, expected) => {
  let charged = 0
  const worked = (_bidder: Identity, bids: number) => {
    charged += bids
  }
  chargeForOldLot({ clientLimits: { worked }, clock: systemClock }, {} as Identity, { ok: false, ...refusal })
  expect(charged).toBe(expected)
})
