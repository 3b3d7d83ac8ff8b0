/** The shop's backend. It lists one lot, gives its signed-in users their tokens, and learns the result by webhook. */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { connectHttp } from 'martillo/client'
import { createApi } from 'martillo/client/api'
import { readWebhook, type SiteEvent } from 'martillo/webhooks'
import { findUser, signIn } from './users.ts'

export interface ShopOptions {
  readonly martilloUrl: string
  /** A token with the role `backend`. It must never reach a browser. */
  readonly backendToken: string
  readonly port: number
  /** An event can arrive twice, with the same `id`. */
  readonly onEvent: (event: SiteEvent) => void
}

export interface Shop {
  readonly url: string
  readonly auctionId: string
  readonly close: () => void
}

/** What the page needs to start. */
export interface PageData {
  readonly martilloUrl: string
  readonly auctionId: string
  readonly userName: string | undefined
}

export async function openShop({ backendToken, martilloUrl, onEvent, port }: ShopOptions): Promise<Shop> {
  const server = createServer().listen(port, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  const api = createApi(connectHttp(martilloUrl, backendToken))
  const lot = { title: 'A ship’s clock', openingBid: 10_000, durationMs: 3_600_000 }
  const { id: auctionId } = await api.createAuction({ body: lot })
  const { secret } = await api.addSiteWebhook({
    body: { url: `${url}/webhook`, kinds: ['sold', 'unsold', 'outbid'] },
  })

  async function respond(request: IncomingMessage, response: ServerResponse): Promise<ServerResponse> {
    const user = findUser(request)
    switch (`${request.method} ${request.url}`) {
      case 'POST /sign-in': {
        const cookie = signIn(new URLSearchParams(await text(request)))
        if (cookie === undefined) return response.writeHead(401).end('Wrong user or password.')
        return response.writeHead(303, { 'set-cookie': cookie, location: '/' }).end()
      }
      case 'POST /token': {
        if (user === undefined) return response.writeHead(401).end()
        const bidder = { subject: `shop:${user.id}`, name: user.name, ttlSeconds: 3_600 }
        const { token } = await api.issueToken({ body: { ...bidder, roles: ['bidder'] } })
        return response.end(token)
      }
      case 'POST /webhook':
        onEvent(readWebhook(secret, await text(request), request.headers))
        return response.end()
      case 'GET /page.json':
        return response.end(
          JSON.stringify({ martilloUrl, auctionId, userName: user?.name } satisfies PageData),
        )
      default:
        return await sendPage(request, response)
    }
  }

  server.on('request', (request, response) => {
    respond(request, response).catch((error) => {
      console.error(`${request.method} ${request.url}: ${error}`)
      response.writeHead(500).end()
    })
  })
  return { url, auctionId, close: () => server.close().closeAllConnections() }
}

/** Serves what `vite build` wrote. */
async function sendPage({ url = '' }: IncomingMessage, response: ServerResponse): Promise<ServerResponse> {
  const isScript = /^\/assets\/[\w-]+\.js$/.test(url)
  if (!isScript && url !== '/') return response.writeHead(404).end()

  const file = await readFile(new URL(`../dist${isScript ? url : '/index.html'}`, import.meta.url))
  return response.writeHead(200, { 'content-type': isScript ? 'text/javascript' : 'text/html' }).end(file)
}
