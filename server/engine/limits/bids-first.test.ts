import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { loadProfiles } from '../../../lib/runtime/load-tuning.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
/** While this is set, the scheduler has no time, and its tasks collect here. */
let held: (() => void)[] | undefined

function release(): void {
  const tasks = held ?? []
  held = undefined
  for (const task of tasks) task()
}

beforeEach(async () => {
  const add = (_client: string, task: () => void): void => void (held?.push(task) ?? setImmediate(task))
  const waitForTurn = (client: string): Promise<void> => new Promise((resolve) => add(client, resolve))
  vi.spyOn(Scheduler.prototype, 'openQueue').mockReturnValue({
    add,
    waitForTurn,
    waitToContinue: waitForTurn,
    mayContinue: () => false,
  })
  vi.spyOn(Scheduler.prototype, 'mayRunNow').mockImplementation(() => held === undefined)
  house = await TestHouse.open()
})

afterEach(async () => {
  release()
  await house.close()
  vi.restoreAllMocks()
})

test.each([false, true])(
  'LOAD7 a bid and a heartbeat overtake waiting frames (binary: %s)',
  async (binary) => {
    const auctionId = await house.createAuction()
    const ann = await house.client({ token: await house.tokenFor('ann', 'bidder'), binary })

    held = []
    ann.send({ type: 'unsubscribe', id: 1, auctionId })
    ann.send({ type: 'subscribe', id: 2 })
    await ann.ask({ type: 'place_bid', auctionId, amount: 100, requestId: 'first' })
    await ann.ask({ type: 'sync_time', t0: 1 })
    expect(ann.frames.map(({ type }) => type)).toEqual(['hello', 'bid_accepted', 'time'])

    release()
    await ann.find((frame) => frame['replyTo'] === 2)
    expect(ann.all('error')).toMatchObject([{ code: 'not_subscribed' }, { code: 'field_invalid' }])
  },
)

test('LOAD7 a frame that only begins like a bid waits', async () => {
  const ann = await house.client({ token: await house.tokenFor('ann', 'bidder') })

  held = []
  ann.raw('{"type":"place_bid","id":1,"type":"unsubscribe","auctionId":"lot"}')
  await ann.ask({ type: 'sync_time', t0: 1 })
  expect(ann.all('error')).toEqual([])

  release()
  expect(await ann.next('error')).toMatchObject({ replyTo: 1 })
})

test('LOAD10 a bid and a probe overtake waiting requests', async () => {
  const auctionId = await house.createAuction()
  const token = await house.tokenFor('ann', 'bidder')

  held = []
  const read = house.ask(`/auctions/${auctionId}`)
  const write = house.ask('/buyers', { body: { name: 'Bob' } })
  await expect.poll(() => held?.length, { timeout: 30_000 }).toBeGreaterThanOrEqual(2)
  expect((await house.ask('/bids', { token, body: { auctionId, amount: 100 } })).status).toBe(201)
  expect((await house.ask('/livez')).status).toBe(200)

  release()
  expect((await read).body).toMatchObject({ bidCount: 1 })
  expect((await write).status).toBe(201)
})

test('AUTH19 the first new tokens need no turn, and the others wait as far as their address has room for them', async () => {
  const burst = 20
  vi.spyOn(loadProfiles.single.promptTokens, 'burst', 'get').mockReturnValue(burst)
  await house.close()
  house = await TestHouse.open({ settings: { heldBytesPerAddressMax: 64 * 1024 } })
  const token = await house.tokenFor('ann', 'bidder')

  held = []
  for (let at = 0; at < burst; at++)
    expect(await house.socket({ token: `${token}${at}` }).closed()).toBe(4401)

  const sockets = Array.from({ length: 128 }, () => house.socket({ token }))
  expect(await Promise.race(sockets.map((socket) => socket.closed()))).toBe(1013)
  expect(sockets.flatMap(({ frames }) => frames)).toEqual([])

  release()
  const hello = await Promise.any(sockets.map((socket) => socket.next('hello')))
  expect(hello).toMatchObject({ you: { id: 'ann' } })
})
