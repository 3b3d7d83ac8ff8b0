import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { TestHouse } from '../../../server/testing/test-server.ts'
import { connect, type WebSocketClass } from '../index.ts'
import { toBase } from './addresses.ts'

const patient = { timeout: 20_000 }

async function watchLot(toAddress: (url: string) => string) {
  const house = await TestHouse.open()
  const auctionId = await house.createAuction()
  let isRefused = false
  class Socket extends WebSocket {
    constructor(url: string, subprotocols: string[]) {
      super(isRefused ? `${url}/wrong` : url, subprotocols)
    }
  }

  const { http, session } = connect(toAddress(house.server.url), {
    WebSocket: Socket as unknown as WebSocketClass,
    fallback: () => Promise.reject(new Error('only sockets')),
    lazy: true,
  })
  onTestFinished(() => {
    session.close()
    return house.close()
  })

  const refuse = (value: boolean): void => {
    isRefused = value
  }
  return { auctionId, house, http, lot: session.lot(auctionId), refuse }
}

it('CLIENT52 a snapshot has the address and the failure of an attempt, until one succeeds', async () => {
  const { house, lot, refuse } = await watchLot((url) => url)
  refuse(true)
  lot.subscribe(() => undefined)
  await expect.poll(() => lot.getSnapshot().error?.message, patient).toMatch(/response: 404\); still trying$/)
  expect(lot.getSnapshot().error?.message).toContain(`${house.server.url.replace('http', 'ws')}/ws`)

  refuse(false)
  await expect.poll(() => lot.getSnapshot().isLive, patient).toBe(true)
  expect(lot.getSnapshot().error).toBeUndefined()
})

it("the socket's own address works for watches and requests", async () => {
  const { auctionId, http, lot } = await watchLot((url) => `${url.replace('http', 'ws')}/ws`)
  lot.subscribe(() => undefined)
  await expect.poll(() => lot.getSnapshot().isLive, patient).toBe(true)
  expect(await http.auction(auctionId)).toMatchObject({ id: auctionId })
})

it.each(['ws://ws', 'https://house.example/ws'])('%s stays a base address', (url) => {
  expect(toBase(`${url}/`)).toBe(url)
})
