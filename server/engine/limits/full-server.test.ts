/** Checks what the clients of a whole server see while one of them has filled its backlog. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type TestClient, TestHouse } from '../../testing/test-server.ts'
import { commandKinds } from '../ws/command-heads.ts'

const floodSize = 4_100
let house: TestHouse
let token: string
let auctionId: string
let flooder: TestClient
let guest: TestClient
let answerBids = (): void => undefined

beforeAll(async () => {
  house = await TestHouse.open({ settings: { bidsBurst: 2 * floodSize, commandsPerSocketMax: floodSize } })
  token = await house.tokenFor('ann', 'bidder')
  auctionId = await house.createAuction()
  flooder = await house.client({ token })
  guest = await house.client({ token: await house.tokenFor('ben', 'bidder') })
  house.cluster.replyGate = new Promise((resolve) => {
    answerBids = resolve
  })

  for (const id of range(floodSize))
    flooder.send({ type: 'place_bid', id, auctionId, amount: 100, requestId: `flood-${id}` })
  await flooder.find(({ replyTo }) => replyTo === floodSize - 1)
})

afterAll(async () => {
  answerBids()
  await house.close()
})

test.each([false, true])(
  'LOAD1 every command is refused before it is validated (msgpack: %s)',
  async (binary) => {
    const client = await house.client({ token, binary })
    for (const type of commandKinds.keys())
      expect(await client.ask({ type })).toMatchObject({ code: 'overloaded' })

    expect(await client.ask({ type: 'subscribe', auctionId })).toMatchObject({ type: 'subscribed' })
  },
)

test.each(['/orders', '/orders/replace', '/orders/cancel', '/orders/cancel-all', '/orders/batch'])(
  'LOAD1 POST %s is refused before its body is validated',
  async (path) => {
    expect((await house.ask(path, { token, body: {} })).body).toMatchObject({ code: 'overloaded' })
  },
)

test('LOAD1 ordinary bidders are served beside the flood, and each of its bids has an outcome', async () => {
  const bids = range(15).map((at) =>
    guest.ask({ type: 'place_bid', auctionId, amount: 500, requestId: `ben-${at}` }),
  )
  await guest.ask({ type: 'sync_time', t0: 0 })
  answerBids()
  expect((await Promise.all(bids)).filter(({ type }) => type === 'error')).toEqual([])

  const countAnswers = (): number => flooder.frames.filter((frame) => 'replyTo' in frame).length
  await flooder.until(() => countAnswers() === floodSize, 'a response to every bid')
  expect(new Set(flooder.all('error').map(({ code }) => code))).toEqual(new Set(['overloaded']))
})
