/** Kills a client's open connections before a bid and before a cancel-all, and checks that both arrive in time. */
import { randomUUID } from 'node:crypto'
import { expect } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { houseHttp } from './bidder.ts'
import type { ClientRow } from './client-table.ts'
import type { House } from './processes.ts'
import { TcpProxy } from './tcp-proxy.ts'

/** A client needs about three seconds. One that reuses a dead connection needs twenty or more. */
const deadlineMs = 10_000

/** `proxyUrl` leads to `house`, with a certificate whose authority is in `caFile`. */
export async function checkDeadConnections(
  row: ClientRow,
  house: House,
  proxyUrl: string,
  caFile: string,
): Promise<void> {
  const operator = houseHttp(house.url, house.operatorToken())
  const subject = `t${randomUUID().slice(0, 8)}`
  const { token } = await operator.send<{ token: string }>('POST', '/tokens', { subject, roles: ['bidder'] })
  const trader = houseHttp(house.url, token)

  await using cleanups = new AsyncDisposableStack()
  const line = cleanups.adopt(await TcpProxy.open(proxyUrl), (opened) => opened.close())
  const client = await row.open(new URL(line.reroute(proxyUrl)).origin, token, caFile)
  cleanups.defer(async () => void (await client.close()))

  async function sendIntoDeadConnections(send: () => Promise<unknown>): Promise<void> {
    const bytesBefore = line.bytesIntoDead
    const sentMs = performance.now()
    line.kill()
    await send()
    expect(line.bytesIntoDead, 'the first attempt met a dead connection').toBeGreaterThan(bytesBefore)
    expect(performance.now() - sentMs).toBeLessThan(deadlineMs)
  }

  await client.warmUp()
  const { id } = await operator.createAuction({
    title: 'A clock',
    tags: [],
    openingBid: 100,
    durationMs: deadlineMs,
  })
  await sendIntoDeadConnections(() => client.bid(id, 500))
  expect((await operator.bids(id)).bids).toHaveLength(1)

  const { cancelAll } = client
  if (cancelAll === undefined) return
  const marketId = subject
  const bookId = await openMarket(operator, marketId, subject)
  await trader.order('/orders', { bookId, number: 1, side: 'sell', quantity: 1, price: 1_000 })
  expect((await trader.account(marketId)).orders).toHaveLength(1)

  await client.warmUp()
  await sendIntoDeadConnections(() => cancelAll(marketId, 1))
  expect((await trader.account(marketId)).orders).toEqual([])
}

/** Returns the id of a book in which the subject can sell. */
export async function openMarket(operator: HouseHttp, marketId: string, subject: string): Promise<string> {
  const id = `${marketId}:gold`
  await apiOf(operator).createMarket({ body: { id: marketId, feesTo: 'house' } })
  await apiOf(operator).createBook({ body: { id, base: 'GOLD', quote: 'USD' } })
  await apiOf(operator).changePhase({ id, body: { phase: 'continuous' } })

  await apiOf(operator).configureAccount({ body: { marketId, subject } })
  const deposit = { id: subject, marketId, subject, asset: 'GOLD', amount: 1, direction: 'deposit' }
  await apiOf(operator).moveFunds({ body: deposit })
  return id
}
