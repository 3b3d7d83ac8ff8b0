import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import type { Cluster } from '../../state-cluster/index.ts'
import { Arrivals } from './arrivals.ts'

it('LEDGER12 a bid has its arrival only with a ledger, also if that opened after the server started', async () => {
  const groupId = 0 as GroupId
  const house = { hasLedger: false }
  const clock = new ManualClock()
  const arrivals = new Arrivals({
    cluster: { groups: [groupId], groupOf: () => groupId, read: (async () => house) as Cluster['read'] },
    serverId: 's' as ServerId,
    clock,
    houseTime: { corrected: (ms) => ms },
    fault: (error) => expect.unreachable(String(error)),
  })
  await arrivals.look()
  expect(arrivals.stamp('a' as AuctionId)).toBeUndefined()
  house.hasLedger = true
  arrivals.fed(groupId)
  await clock.advance(0)
  expect(arrivals.stamp('a' as AuctionId)).toMatchObject({ serverId: 's' })
})
