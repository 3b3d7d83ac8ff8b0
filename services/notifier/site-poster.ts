/** Signs and posts the webhooks of the operator's own site, with the same address guard as those of buyers. */
import type { Clock } from '../../lib/runtime/clock.ts'
import { endpointFault } from './address-guard.ts'
import { HostAddresses } from './addresses.ts'
import type { NotifierConfig } from './config.ts'
import { webhookPoster } from './webhook.ts'

export function createSitePoster(config: NotifierConfig, clock: Clock, secretOf: (signer: string) => string) {
  const { webhookTimeoutMs: timeoutMs } = config
  const privateAllowed = config.webhookPrivateAddresses === 'allow'
  const poster = webhookPoster({
    timeoutMs,
    privateAllowed,
    now: () => clock.nowMs(),
    // Eight webhooks have up to 16 posts in flight each, and one that hangs must not hold up the others.
    socketsMax: 128,
    addresses: new HostAddresses(clock),
  })
  // No buyer's signer starts with a space.
  const deriveSecret = (webhookId: string): string => secretOf(` site ${webhookId}`)
  return {
    timeoutMs,
    deriveSecret,
    findFault: (url: string) => endpointFault(url, privateAllowed),
    async post(
      webhook: { readonly id: string; readonly url: string },
      id: string,
      body: string,
      stop: AbortSignal,
    ) {
      const result = await poster.post(
        { endpoint: webhook.url, id, body, secrets: [deriveSecret(webhook.id)] },
        stop,
      )
      return result.ok ? undefined : result.detail.slice(0, 200)
    },
    close: () => poster.close(),
  }
}
