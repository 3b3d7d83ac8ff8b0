import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { Reply } from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { buildRoutes } from '../dispatch/dispatcher.ts'
import { type Engine, openFeatures } from '../feature.ts'
import { engineFeatures } from '../features.ts'
import { Prover } from '../ledger/prover.ts'
import { Backlog } from '../limits/backlog.ts'
import type { Call } from './route.ts'

const call = {
  identity: { subject: 'ann' as SubjectId, roles: ['bidder'] },
  requestId: 'one' as RequestId,
  query: new URLSearchParams(),
} as unknown as Call<URLSearchParams>
const counter = { add: () => {}, observe: () => {} }
const bodies = {
  '/bids': { auctionId: 'some-auction', amount: 500 },
  '/orders': { bookId: 'some:book', number: 1, side: 'buy', price: 500, quantity: 1 },
}

describe.each(Object.entries(bodies))('POST %s', (wanted, fields) => {
  test('LOAD1: beyond the bound of the backlog one is refused before it is proposed', async () => {
    const body = JSON.stringify(fields)
    const clock = new ManualClock()
    const cluster = new MemoryCluster(clock)
    const outcomes: ((reply: Reply) => void)[] = []
    cluster.propose = () => new Promise((settle) => outcomes.push(settle))
    const backlog = new Backlog(clock, new Scheduler({ clock }).bids)
    const context = {
      arrivals: { stamp: () => undefined },
      config: {},
      keyedCancels: { isOn: () => true },
      prover: new Prover(cluster, clock),
      clientLimits: { bid: () => 0, worked: () => {} },
      backlog,
      clock,
      cluster,
      metrics: { bids: counter, bidSeconds: counter, orders: counter, orderSeconds: counter },
    } as unknown as Engine
    const { handlers, policies } = openFeatures<Engine>(engineFeatures, context)
    const route = buildRoutes(handlers, policies).find(
      ({ operation }) => operation.method === 'POST' && operation.path === wanted,
    )
    const answers: unknown[] = []
    while (!backlog.isFullFor('ann') && answers.length < 100_000) answers.push(route?.handle(call, body))
    const most = outcomes.length
    expect(most).toBeGreaterThan(255)
    expect(await route?.handle(call, body)).toMatchObject({ status: 503 })
    expect(outcomes).toHaveLength(most)
    for (const settle of outcomes) settle({ ok: false, code: 'auction_not_found' })
    await Promise.all(answers)
    expect(backlog.isFullFor('ann')).toBe(false)
  })
})
