import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { test } from 'node:test'
import { connectHttp } from 'martillo/client'
import { createApi } from 'martillo/client/api'
import { startServer } from 'martillo/testing'
import { openShop } from './shop.ts'

test('only the shop’s users bid, and the shop learns who won', async (t) => {
  const { operatorToken, stop, url } = await startServer({ env: { MARTILLO_REGISTRATION_OPEN: 'false' } })
  t.after(stop)
  const operator = createApi(connectHttp(url, operatorToken))
  const { token: backendToken } = await operator.issueToken({ body: { subject: 'shop', roles: ['backend'] } })
  const events = new EventEmitter()
  const shop = await openShop({
    martilloUrl: url,
    backendToken,
    port: 0,
    onEvent: (event) => events.emit(event.kind, event),
  })
  t.after(shop.close)

  async function bid(user: string, password: string, amount: number) {
    const body = new URLSearchParams({ user, password })
    const signedIn = await fetch(`${shop.url}/sign-in`, { method: 'POST', body, redirect: 'manual' })
    const headers = { cookie: signedIn.headers.get('set-cookie') ?? '' }
    const token = await (await fetch(`${shop.url}/token`, { method: 'POST', headers })).text()
    await createApi(connectHttp(url, token)).placeBid({ body: { auctionId: shop.auctionId, amount } })
  }

  await assert.rejects(createApi(connectHttp(url)).registerBuyer({ body: { name: 'Otto' } }))
  await assert.rejects(bid('ada', 'a guess', 12_000))

  const outbid = once(events, 'outbid')
  await bid('ada', 'engine', 12_000)
  await bid('ben', 'kite', 15_000)
  assert.equal((await outbid)[0].bidderId, 'shop:ada')

  const sold = once(events, 'sold')
  await createApi(connectHttp(url, backendToken)).closeAuction({ id: shop.auctionId })
  assert.equal((await sold)[0].bidderId, 'shop:ben')
})
