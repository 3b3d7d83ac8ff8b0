/** Signs and posts the webhooks of the operator's own site, with the same address guard, log of attempts and counter as those of buyers. */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { endpointFault } from './address-guard.ts'
import { HostAddresses } from './addresses.ts'
import type { AttemptLog } from './attempt-log.ts'
import type { NotifierConfig } from './config.ts'
import { notifierCounters } from './counters.ts'
import { timed, webhookPoster } from './webhook.ts'

interface SitePosterParts {
  readonly config: NotifierConfig
  readonly clock: Clock
  readonly metrics: Metrics
  readonly attempts: Pick<AttemptLog, 'add'>
  readonly secretOf: (signer: string) => string
}

export function createSitePoster({ attempts, clock, config, metrics, secretOf }: SitePosterParts) {
  const counters = notifierCounters(metrics)
  const { webhookTimeoutMs: timeoutMs } = config
  const privateAllowed = config.webhookPrivateAddresses === 'allow'
  const plain = webhookPoster({
    timeoutMs,
    privateAllowed,
    now: () => clock.nowMs(),
    // Eight webhooks have up to 20 posts in flight each, and one that hangs must not hold up the others.
    socketsMax: 160,
    addresses: new HostAddresses(clock),
  })
  const poster = timed(plain, clock)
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
      attempt: number,
    ) {
      const result = await poster.post(
        { endpoint: webhook.url, id, body, secrets: [deriveSecret(webhook.id)] },
        stop,
      )
      counters.attempts.add(1, { result: result.ok ? 'ok' : result.failure })
      // No buyer's id has a space, so an erasure leaves these lines.
      attempts.add(id, { endpoint: webhook.url, groupId: `site ${webhook.id}`, receives: attempt }, result)
      return result.ok ? undefined : result.detail.slice(0, 200)
    },
    close: () => poster.close(),
  }
}
