/** A push service on loopback, which also decrypts each message as the browser would. */
import { createECDH, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { pushAddressOf } from '../../protocol/auctions/web-push.ts'

interface ShownPush {
  readonly buyerId: string
  readonly auctionId: string
  readonly kind: string
}

export interface PushService {
  readonly env: Record<string, string>
  /** As in a browser, a message replaces the previous one about its lot. */
  readonly shown: ReadonlyMap<string, ShownPush>
  addressFor(buyerId: string): string
  close(): void
}

export async function startPushService(): Promise<PushService> {
  const { decrypt } = createRequire(import.meta.url)('http_ece')
  const privateKey = createECDH('prime256v1')
  const keys = { p256dh: privateKey.generateKeys('base64url'), auth: randomBytes(16).toString('base64url') }
  const shown = new Map<string, ShownPush>()

  const server = createServer(async (request, response) => {
    const buyerId = request.url?.slice(1) ?? ''
    const plain = decrypt(await buffer(request), { version: 'aes128gcm', privateKey, authSecret: keys.auth })
    const { auctionId, kind } = JSON.parse(String(plain))
    shown.set(`${buyerId} ${auctionId}`, { buyerId, auctionId, kind })
    response.writeHead(201).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')

  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    env: { MARTILLO_PUSH_CONTACT: 'mailto:office@example.org', MARTILLO_PUSH_HOSTS: host },
    shown,
    addressFor: (buyerId) => pushAddressOf({ endpoint: `http://${host}/${buyerId}`, keys }),
    close: () => server.close().closeAllConnections(),
  }
}
