/** A cancel-all's first attempt is held on its way, and arrives after its repeat and after a later order. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { houseHttp } from '../support/bidder.ts'
import { clientTable } from '../support/client-table.ts'
import { openMarket } from '../support/dead-connections.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

const dataDir = temporaryFolder()
let house: House

beforeAll(async () => {
  house = await startHouse({ dataDir })
})
afterAll(async () => {
  await house.stop()
  removeFolder(dataDir)
})

/** A line that can hold what its open connections send. New connections pass. */
async function openLine() {
  const links: { readonly near: Socket; readonly far: Socket; held?: Buffer[] }[] = []
  const server = createServer((near) => {
    const link: (typeof links)[number] = { near, far: connect(Number(new URL(house.url).port), '127.0.0.1') }
    links.push(link)
    near
      .on('error', () => undefined)
      .on('data', (chunk: Buffer) => link.held?.push(chunk) ?? link.far.write(chunk))
    link.far.on('error', () => undefined).on('data', (chunk) => link.held ?? near.write(chunk))
    link.far.on('close', () => near.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    hold(): void {
      for (const link of links) link.held = []
    },
    /** Delivers each connection's first held message, and returns the number of responses to a cancel-all. */
    async deliver(): Promise<number> {
      const holding = links.filter(({ held }) => held?.length)
      const responses = holding.map(({ far, held = [] }) => {
        const isHttp = held[0]?.toString().startsWith('POST')
        far.write(isHttp ? Buffer.concat(held) : (held[0] as Buffer))
        return new Promise((resolve) => far.on('data', (chunk) => chunk.includes('count') && resolve(chunk)))
      })
      return (await Promise.all(responses)).length
    },
    [Symbol.dispose](): void {
      for (const { far } of links) far.destroy()
      server.close()
    },
  }
}

async function openTrader() {
  const operator = houseHttp(house.url, house.operatorToken())
  const marketId = `t${randomUUID().slice(0, 8)}`
  const { token } = await operator.send<{ token: string }>('POST', '/tokens', {
    subject: marketId,
    roles: ['bidder'],
  })
  const bookId = await openMarket(operator, marketId, marketId)
  const http = houseHttp(house.url, token)

  const sell = (number: number) => ({ bookId, number, side: 'sell', quantity: 1, price: 1_000 }) as const
  const listResting = async () => (await http.account(marketId)).orders.map(({ number }) => number)
  return { http, listResting, marketId, sell, token }
}

for (const row of clientTable.filter(({ name }) => /^(Node by|Python by HTTP)/.test(name)))
  test.runIf(row.isHere)(
    `ORDER4 a late attempt cancels no later order: ${row.name}`,
    async ({ onTestFinished }) => {
      const { http, listResting, marketId, sell, token } = await openTrader()
      using line = await openLine()
      const client = await row.open(line.url, token, '')
      onTestFinished(async () => void (await client.close()))
      await http.order('/orders', sell(1))
      await client.warmUp()

      line.hold()
      await client.cancelAll?.(marketId, 1_000_000)
      await http.order('/orders', sell(2))
      expect(await line.deliver()).toBe(1)
      expect(await listResting()).toEqual([2])
    },
  )

test('ORDER4 each cancel-all of a repeated batch keeps its own count, also when it is sent alone', async () => {
  const { http, listResting, marketId, sell, token } = await openTrader()
  const post = async (path: string, body: object, key: string): Promise<unknown> => {
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': key,
    }
    return (await fetch(house.url + path, { method: 'POST', headers, body: JSON.stringify(body) })).json()
  }
  const cancelAll = { type: 'cancel_orders', marketId, upTo: 1_000 }
  const batch = { requests: [cancelAll, sell(1), cancelAll] }
  const counted = { answers: [{ count: 0 }, {}, { count: 1 }] }
  expect(await post('/orders/batch', batch, 'first')).toMatchObject(counted)

  await http.order('/orders', sell(2))
  expect(await post('/orders/batch', batch, 'first')).toMatchObject(counted)
  const alone = { marketId, upTo: 1_000, requestKey: 'first/2' }
  expect(await post('/orders/cancel-all', alone, 'second')).toEqual({ count: 1 })
  expect(await listResting()).toEqual([2])
})
