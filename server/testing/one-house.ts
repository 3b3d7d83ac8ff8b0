/**
 * One house for all tests of a file, with a seller and two bidders.
 *
 * A file calls `openOneHouse` at its top and reads the other exports in its tests. Invariant: a test leaves no fault of
 * the cluster and no socket to the next one, and no frame that it got broke the contract. Source: docs/internals/style.md, "Tests".
 */
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { type ClientOptions, type TestClient, TestHouse } from './test-server.ts'

export let house: TestHouse
/** Tokens. */
export let seller: string
export let ann: string
export let bob: string
const clients: TestClient[] = []

export function openOneHouse(): void {
  beforeAll(async () => {
    house = await TestHouse.open()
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

/** A client that has its `hello`, for one test. */
export async function client(options: ClientOptions = {}): Promise<TestClient> {
  const opened = await house.client(options)
  clients.push(opened)
  return opened
}
