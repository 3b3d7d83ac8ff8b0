/** The entry point `martillo/webhooks`: checks and reads a delivery to a site's webhook. */
import { openWebhook } from '../../lib/runtime/webhook-secret.ts'
import type { SiteEvent } from '../../protocol/office/billing/marketplace.ts'

export type { LotEvent, MoneyEvent, SiteEvent } from '../../protocol/office/billing/marketplace.ts'

/** The headers of Node's requests, or those of the Fetch API. */
export type WebhookHeaders =
  | Readonly<Record<string, string | readonly string[] | undefined>>
  | { entries(): Iterable<readonly [string, string]> }

/**
 * Returns the event in a delivery. `body` must be the text as it arrived, not parsed JSON. Throws if the signature is
 * wrong, or its timestamp is more than five minutes off. An event can arrive twice, with the same `id`.
 */
export function readWebhook(secret: string, body: string | Uint8Array, headers: WebhookHeaders): SiteEvent {
  // `instanceof` fails for a Buffer in Jest's sandbox.
  if (typeof body !== 'string' && !ArrayBuffer.isView(body))
    throw new TypeError(
      'the signature covers the exact text of the body: pass it before any JSON parser has read it. ' +
        "In Express, use express.raw({ type: 'application/cloudevents+json' })",
    )

  const text = typeof body === 'string' ? body : new TextDecoder().decode(body)
  const named = typeof headers.entries === 'function' ? Object.fromEntries(headers.entries()) : headers
  const delivery = openWebhook(secret).verify(text, named as Record<string, string>)
  return (delivery as { readonly data: SiteEvent }).data
}
