/**
 * Encodes a browser's push subscription as a webhook URL.
 *
 *     <endpoint>?martillo-push=<p256dh>.<auth>
 *
 * It is then stored, ordered and retried like any webhook. `subscriptionOf` is the inverse of
 * `pushAddressOf`, and removes the keys from the endpoint. Source: RFC 8291; docs/internals/spec.md PUSH1.
 */
export interface Subscription {
  readonly endpoint: string
  readonly keys: { readonly p256dh: string; readonly auth: string }
}

export const pushAddressOf = ({ endpoint, keys }: Subscription): string =>
  `${endpoint}${endpoint.includes('?') ? '&' : '?'}martillo-push=${keys.p256dh}.${keys.auth}`

export function subscriptionOf(address: string): Subscription | undefined {
  const [, endpoint, p256dh = '', auth = ''] =
    /^(.+)[?&]martillo-push=([\w-]{87})\.([\w-]{22})$/.exec(address) ?? []
  return endpoint === undefined ? undefined : { endpoint, keys: { p256dh, auth } }
}
