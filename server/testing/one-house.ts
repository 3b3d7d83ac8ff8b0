/**
 * One server that all tests of a file share, with a seller and two bidders.
 *
 * Call `openOneHouse` at the top of the file, and use the other exports in its tests. After each test,
 * injected faults are cleared, sockets are closed, and the received frames are checked against the protocol.
 */
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { type ClientOptions, type HouseOptions, type TestClient, TestHouse } from './test-server.ts'

export let house: TestHouse
/** The tokens of the seller and the two bidders. */
export let seller: string
export let ann: string
export let bob: string
const clients: TestClient[] = []

export function openOneHouse(options: HouseOptions = {}): void {
  beforeAll(async () => {
    house = await TestHouse.open(options)
    seller = await house.tokenFor('sam', 'seller')
    ann = await house.tokenFor('ann', 'bidder')
    bob = await house.tokenFor('bob', 'bidder')
  })
  afterAll(() => house.close())
  afterEach(() => {
    house.cluster.failure = undefined
    house.cluster.readFailure = undefined
    house.cluster.isReady = true
    for (const client of clients.splice(0)) {
      expect(client.faults).toEqual([])
      client.terminate()
    }
  })
}

/** Opens a client for one test, and waits for its `hello`. */
export async function client(options: ClientOptions = {}): Promise<TestClient> {
  const opened = await house.client(options)
  clients.push(opened)
  return opened
}
