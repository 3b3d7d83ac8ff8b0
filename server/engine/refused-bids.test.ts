import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { ClusterError } from '../../state-cluster/engine.ts'
import type { Identity } from './auth/auth.ts'
import { toTokenSubject } from './auth/caller.ts'
import { RefusedBids } from './refused-bids.ts'

const ann = { subject: toTokenSubject('ann') } as Identity
const bid = { type: 'place_bid', auctionId: 'a1' as AuctionId, amount: 1 } as const

test.each([
  ['finds them hopeless', async () => [false, false], false],
  ['fails', () => Promise.reject(new ClusterError('unsupported', 'an older node')), true],
  ['hangs', () => new Promise(() => undefined), true],
])('FAIR18 two refusals of a flood are decoded, and the check %s', async (_, read, isCounted) => {
  const clock = new ManualClock()
  const service = { hasFreshRefusal: false, noteRefusal: vi.fn() }
  const refused = new RefusedBids({
    clock,
    cluster: { groupOf: () => 0, read } as never,
    service,
    fault: vi.fn(),
  })
  const decode = vi.fn(() => bid)
  for (let at = 0; at < 1_000; at++) refused.add(ann, decode)

  clock.advance(20)
  await Promise.resolve()
  clock.advance(600)
  expect(decode).toHaveBeenCalledTimes(2)
  expect(service.noteRefusal).toHaveBeenCalledTimes(isCounted ? 2 : 0)
})
