/** A push service on loopback, which also decrypts each message as the browser would. */
import { createECDH, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { pushAddressOf, subscriptionOf } from '../../protocol/auctions/web-push.ts'

export interface ShownPush {
  readonly browser: string
  readonly auctionId: string
  readonly kind: string
  readonly heading?: string
  readonly text?: string
  readonly path?: string
  readonly headers: IncomingHttpHeaders
}

export interface PushService {
  readonly env: Record<string, string>
  /** As in a browser, a message replaces the previous one about its lot. */
  readonly shown: ReadonlyMap<string, ShownPush>
  /** Every message that was accepted, the oldest first. */
  readonly received: readonly ShownPush[]
  /** The number of messages that were refused, for each browser whose messages get 503. */
  readonly outages: Map<string, number>
  addressFor(browser: string): string
  /** Returns `undefined` for an address that is not one of these browsers. */
  findBrowser(address: string): string | undefined
  close(): void
}

export async function startPushService(): Promise<PushService> {
  const { decrypt } = createRequire(import.meta.url)('http_ece')
  const privateKey = createECDH('prime256v1')
  const keys = { p256dh: privateKey.generateKeys('base64url'), auth: randomBytes(16).toString('base64url') }
  const shown = new Map<string, ShownPush>()
  const received: ShownPush[] = []
  const outages = new Map<string, number>()

  const server = createServer(async (request, response) => {
    const browser = request.url?.slice(1) ?? ''
    const refused = outages.get(browser)
    if (refused !== undefined) {
      outages.set(browser, refused + 1)
      response.writeHead(503).end()
      return
    }

    const plain = decrypt(await buffer(request), { version: 'aes128gcm', privateKey, authSecret: keys.auth })
    const message = { ...JSON.parse(String(plain)), browser, headers: request.headers }
    shown.set(`${browser} ${message.auctionId}`, message)
    received.push(message)
    response.writeHead(201).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')

  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    env: { MARTILLO_PUSH_CONTACT: 'mailto:office@example.org', MARTILLO_PUSH_HOSTS: host },
    shown,
    received,
    outages,
    addressFor: (browser) => pushAddressOf({ endpoint: `http://${host}/${browser}`, keys }),
    findBrowser: (address) => subscriptionOf(address)?.endpoint.split(`${host}/`)[1],
    close: () => server.close().closeAllConnections(),
  }
}
