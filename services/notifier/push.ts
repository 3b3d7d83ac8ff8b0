/**
 * Sends notifications to browsers through their push services.
 *
 * A push service cannot answer a challenge, so only configured hosts count as one. The VAPID key derives from the webhook key.
 * Invariant: the keys of a subscription are never sent anywhere, and the service sees only ciphertext.
 * Source: RFC 8030, RFC 8291, RFC 8292; docs/internals/spec.md PUSH1.
 */
import { createECDH, createHmac } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { type Subscription, subscriptionOf } from '../../protocol/auctions/web-push.ts'
import type { NotifierConfig } from './config.ts'
import { chooseTopic, chooseTtlSeconds } from './push-delivery.ts'
import { type PushData, sendIfNews } from './push-news.ts'
import type { BuyerSource } from './recipients.ts'
import type { WebhookKey } from './secret.ts'
import type { Post, PostResult, WebhookPoster } from './webhook.ts'

/** Apple asks senders to renew a VAPID token at most once an hour. RFC 8292 allows a lifetime of 24 hours. */
const tokenLifetimeMs = 12 * 3_600_000
const tokenReuseMs = tokenLifetimeMs / 2
/** One token is cached per origin, and buyers choose the subdomain. */
const cachedTokens = 256

function vapidKeysOf(key: WebhookKey) {
  // No signer of a webhook starts with a slash, so no buyer is ever given this secret.
  const secret = createHmac('sha256', key).update('/vapid').digest()
  const pair = createECDH('prime256v1')
  pair.setPrivateKey(secret)
  return { privateKey: secret.toString('base64url'), publicKey: pair.getPublicKey('base64url') }
}

interface Site {
  readonly publicUrl?: string | undefined
  readonly serverTlsCert?: string | undefined
}

/** The key that browsers subscribe with. Push is off, and the key `undefined`, if the site has neither HTTPS nor a contact address. */
export function pushKeyOf(
  { pushContact }: NotifierConfig,
  key: WebhookKey | undefined,
  site: Site = {},
): string | undefined {
  const hasHttps = site.publicUrl?.startsWith('https:') ?? site.serverTlsCert !== undefined
  return key !== undefined && (hasHttps || pushContact !== undefined) ? vapidKeysOf(key).publicKey : undefined
}

/** Whether an address is a subscription at a configured push service. */
export function isPush(config: NotifierConfig, address: string): boolean {
  const subscription = subscriptionOf(address)
  return subscription !== undefined && isListed(config, subscription)
}

/** Whether an address is a subscription at a host that is not a configured push service. */
export function isUnlistedPush(config: NotifierConfig, address: string): boolean {
  const subscription = subscriptionOf(address)
  return subscription !== undefined && !isListed(config, subscription)
}

function isListed({ pushHosts }: NotifierConfig, { endpoint }: Subscription): boolean {
  if (!URL.canParse(endpoint)) return false
  const { host } = new URL(endpoint)
  return pushHosts.some((known) => host === known || host.endsWith(`.${known}`))
}

/** Push services report an expired or cancelled subscription with 404 or 410 (RFC 8030, section 7.3). */
function markExpired(result: PostResult): PostResult {
  if (result.ok || (result.status !== 404 && result.status !== 410)) return result
  return { ...result, failure: 'gone', detail: `the push subscription has expired (${result.status})` }
}

/** Another program may have put the message on the queue. */
function readData({ body }: Post): PushData {
  try {
    const { data, time } = JSON.parse(body) as { readonly data?: PushData; readonly time?: string }
    return { ...data, ...(time && { atMs: Date.parse(time) }) }
  } catch {
    return {}
  }
}

/** Wraps a poster so that it encrypts posts to push subscriptions. */
export function withPush(
  poster: WebhookPoster,
  config: NotifierConfig,
  keyOf: () => WebhookKey,
  nowMs: () => number,
  findBuyers: () => BuyerSource | undefined = () => undefined,
): WebhookPoster {
  const tokens = new LRUCache<string, { readonly header: string; readonly signedMs: number }>({
    max: cachedTokens,
  })
  async function authorize(origin: string, contact: string): Promise<string> {
    const { getVapidHeaders } = await import('web-push')
    const cached = tokens.get(origin)
    const now = nowMs()
    if (cached !== undefined && Math.abs(now - cached.signedMs) < tokenReuseMs) return cached.header
    const { privateKey, publicKey } = vapidKeysOf(keyOf())
    const expiresS = Math.floor((now + tokenLifetimeMs) / 1_000)
    const header = getVapidHeaders(
      origin,
      contact,
      publicKey,
      privateKey,
      'aes128gcm',
      expiresS,
    ).Authorization
    tokens.set(origin, { header, signedMs: now })
    return header
  }
  async function encrypted(
    post: Post,
    subscription: Subscription,
    data: PushData,
    contact: string,
  ): Promise<Post> {
    const { generateRequestDetails } = await import('web-push')
    // A push message holds 4 kB, less than an auction's view.
    const { atMs, auction, kind, push } = data
    const message = JSON.stringify({
      kind,
      auctionId: auction?.id,
      title: auction?.title,
      heading: push?.heading,
      text: push?.text,
      path: push?.path,
      at: atMs,
      sentAt: nowMs(),
    })
    const topic = chooseTopic(subscription, data)
    const { body, headers } = generateRequestDetails(subscription, message, {
      headers: { Authorization: await authorize(new URL(subscription.endpoint).origin, contact) },
      TTL: chooseTtlSeconds(data, nowMs()),
      ...(topic && { topic }),
      urgency: 'high',
    })
    return { ...post, endpoint: subscription.endpoint, encrypted: { body, headers } }
  }
  const refused = (detail: string) => ({ ok: false, failure: 'endpoint_invalid', detail }) as const
  return {
    async post(post, stop) {
      const subscription = subscriptionOf(post.endpoint)
      if (subscription === undefined) return await poster.post(post, stop)

      const data = readData(post)
      const contact =
        config.pushContact ?? (data.push?.site.startsWith('https:') ? data.push.site : undefined)
      if (contact === undefined || !isPush(config, post.endpoint))
        return refused(
          'push notifications are not enabled for this host: check MARTILLO_PUSH_CONTACT and MARTILLO_PUSH_HOSTS',
        )

      const send = () =>
        encrypted(post, subscription, data, contact).then(
          async (ready) => markExpired(await poster.post(ready, stop)),
          () => refused('the keys of the push subscription are not valid'),
        )
      return await sendIfNews(findBuyers(), post.endpoint, data, send).catch((error: unknown) => ({
        ok: false,
        failure: 'deferred',
        detail: `the notice could not be checked with the state nodes: ${String(error)}`,
        retryAfterMs: 5_000,
      }))
    },
    close: () => poster.close(),
  }
}
