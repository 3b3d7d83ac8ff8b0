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
  ['finds them hopeless', async () => Array(8).fill(false), false],
  ['fails', () => Promise.reject(new ClusterError('unsupported', 'an older node')), true],
  ['hangs', () => new Promise(() => undefined), true],
])(
  'FAIR18 eight refusals of a lasting flood on one lot are decoded per second, and the check %s',
  async (_, read, isCounted) => {
    const clock = new ManualClock()
    const service = { hasFreshRefusal: false, noteRefusal: vi.fn() }
    const refused = new RefusedBids({
      clock,
      cluster: { groupOf: () => 0, read } as never,
      service,
      fault: vi.fn(),
    })
    const decode = vi.fn(() => bid)
    for (let second = 0; second < 2; second++) {
      refused.add(ann, () => undefined)
      clock.advance(1_000)
    }
    for (let at = 0; at < 1_000; at++) refused.add(ann, decode)

    clock.advance(20)
    await Promise.resolve()
    clock.advance(600)
    expect(decode).toHaveBeenCalledTimes(8)
    expect(service.noteRefusal).toHaveBeenCalledTimes(isCounted ? 8 : 0)
  },
)

/** Refuses a bid of a busy bidder on each of these lots. Returns how many refusals counted. */
async function countHolds(
  lots: readonly string[],
  isViable: (lot: string) => boolean,
  earlierSeconds = 0,
): Promise<number> {
  const clock = new ManualClock()
  let count = 0
  const service = {
    hasFreshRefusal: false,
    noteRefusal(): void {
      service.hasFreshRefusal = true
      count += 1
    },
  }
  const read = async (_: unknown, { bids }: { bids: (typeof bid)[] }) =>
    bids.map(({ auctionId }) => isViable(auctionId))
  const refused = new RefusedBids({
    clock,
    cluster: { groupOf: () => 0, read } as never,
    service,
    fault: vi.fn(),
  })

  for (let second = 0; second < earlierSeconds; second++) {
    refused.add(ann, () => undefined)
    clock.advance(1_000)
  }
  for (const lot of lots) refused.add(ann, { ...bid, auctionId: lot as AuctionId }, true)
  clock.advance(20)
  await new Promise(setImmediate)
  return count
}

test('FAIR15 one bid on each of many lots counts once, even if only the last is valid', async () => {
  const lots = Array.from({ length: 100 }, (_, at) => `lot-${at}`)
  expect(await countHolds(lots, () => true)).toBe(1)
  expect(await countHolds(lots, (lot) => lot === 'lot-99')).toBe(1)
})

test('FAIR18 a bidder who has been refused for a while keeps a lot open, behind their retries on other lots', async () => {
  const retries = Array.from({ length: 900 }, (_, at) => `later-${at % 300}`)
  expect(await countHolds([...retries, 'closing'], (lot) => lot === 'closing', 5)).toBe(1)
})

test('FAIR15 a flood of bids on one lot holds nothing', async () => {
  expect(await countHolds(Array(100).fill('lot'), () => true)).toBe(0)
})
