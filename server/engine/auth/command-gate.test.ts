import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { CatchUp } from '../../../state-cluster/engine.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { firstGroup } from '../access/revoked.ts'
import { CommandGate } from './command-gate.ts'

/** A server whose reads and barriers hang while it is away, as they do when its connections are silently lost. */
async function openRemoteHouse() {
  const joined: CatchUp[] = []
  let back = Promise.resolve()
  let comeBack = (): void => undefined

  const memory = new MemoryCluster(systemClock)
  const read = memory.read.bind(memory)
  const cluster = Object.assign(memory, {
    read: ((...given) => back.then(() => read(...given))) satisfies typeof read,
    async confirmReads() {
      await back
      return (await Promise.all(joined.map((one) => one()))).every(Boolean)
    },
    joinBarrier(_: unknown, catchUp: CatchUp) {
      joined.push(catchUp)
      return () => undefined
    },
  })

  const house = await TestHouse.openOn(cluster, { clock: systemClock })
  onTestFinished(() => {
    comeBack()
    return house.close()
  })
  return {
    house,
    cluster,
    leave: () => {
      back = new Promise((resolve) => {
        comeBack = resolve
      })
    },
    comeBack: () => comeBack(),
  }
}

test('AUTH21 a server that was away places the held bids, except those whose token was revoked meanwhile', async () => {
  const { cluster, comeBack, house, leave } = await openRemoteHouse()
  const auctionId = await house.createAuction()
  const revokedToken = await house.tokenFor('mal', 'bidder')
  const revoked = await house.client({ token: revokedToken })
  const honest = await house.client({ token: await house.tokenFor('ann', 'bidder') })
  const bid = (amount: number) => ({ auctionId, amount, kind: 'exact' })

  leave()
  await cluster.propose(firstGroup(cluster), { type: 'revoke_tokens', subject: 'mal' as SubjectId })
  const leftMs = systemClock.monotonicMs()
  await expect.poll(() => systemClock.monotonicMs() - leftMs, { timeout: 5_000 }).toBeGreaterThan(1_000)

  const overHttp = house.ask('/bids', { token: revokedToken, body: bid(900_000) })
  revoked.send({ type: 'place_bid', id: 1, requestId: 'revoked-bid', ...bid(800_000) })
  const accepted = honest.ask({ type: 'place_bid', requestId: 'honest-bid', ...bid(100_000) })
  await Promise.all([revoked, honest].map((client) => client.ask({ type: 'sync_time', t0: 0 })))
  comeBack()

  expect((await overHttp).status).toBe(401)
  expect(await revoked.closed()).toBe(4401)
  expect(await accepted).toMatchObject({ type: 'bid_accepted' })
  expect((await house.ask(`/auctions/${auctionId}`)).body).toMatchObject({ bidCount: 1, price: 100_000 })
})

test('AUTH21 held commands outlast a failed barrier in their order, and are refused once the server is cut off', async () => {
  const passes = [false, true, false]
  let nowMs = 0
  let isCutOff = false
  const gate = new CommandGate({
    cluster: { groups: [], confirmReads: async () => passes.shift() === true },
    clock: { ...systemClock, setTimer: systemClock.setTimer.bind(systemClock), monotonicMs: () => nowMs },
    isCutOff: () => isCutOff,
  })

  const order: string[] = []
  gate.add(() => order.push('bid'))
  gate.add(() => order.push('heartbeat'))
  expect(await gate.wait()).toBe(true)
  expect([order, gate.isOn]).toEqual([['bid', 'heartbeat'], false])

  nowMs = 1_001
  isCutOff = true
  expect(gate.isOn).toBe(true)
  expect(await gate.wait()).toBe(false)
})
