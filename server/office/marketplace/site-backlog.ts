/** What a site's webhook still owes, as operators see and change it. Source: docs/internals/spec.md SELLER4, SELLER17. */
import type { SiteWebhookBody } from '../../../protocol/office/billing/marketplace.ts'
import type { SiteWebhook } from './site-events.ts'

export type Backlog = NonNullable<SiteWebhook['backlog']>
export type LateSale = Backlog['lateSales'][number]

export const noBacklog: Backlog = { lateSales: [], newFailures: 0, probeAtMs: 0 }

/** How long the oldest undelivered event of these webhooks has waited, or 0. */
export function measureWaitMs(webhooks: readonly SiteWebhook[], nowMs: number): number {
  const times = webhooks.flatMap(({ backlog = noBacklog }) => [
    backlog.waitingAtMs ?? nowMs,
    ...backlog.lateSales.map(({ atMs }) => atMs),
  ])
  return nowMs - Math.min(nowMs, ...times)
}

export function listStuckEvents({ backlog = noBacklog }: SiteWebhook): NonNullable<SiteWebhookBody['stuck']> {
  const events = backlog.lateSales.flatMap(({ atMs: at, saleId, stuck }) => {
    if (stuck === undefined) return []
    const { eventId, failures, kind, lastError } = stuck
    return { eventId, kind, saleId, at, failures, lastError }
  })
  return events.sort((a, b) => a.at - b.at)
}

/** Moves a sale past its stuck event. Returns `undefined` if the event is not stuck. */
export function skipEvent(webhook: SiteWebhook, eventId: string): SiteWebhook | undefined {
  const { backlog = noBacklog, lastError: _, ...rest } = webhook
  const sale = backlog.lateSales.find(({ stuck }) => stuck?.eventId === eventId)
  if (sale === undefined) return undefined

  // A stuck event directly follows its sale's position.
  const { atMs, group, position, saleId } = sale
  const resumed: LateSale = { saleId, group, position: position + 1, atMs }
  const lateSales = backlog.lateSales.map((one): LateSale => (one === sale ? resumed : one))
  const isLastFailure = lateSales.every(({ stuck }) => stuck === undefined)
  return { ...(isLastFailure ? { ...rest, failures: 0 } : webhook), backlog: { ...backlog, lateSales } }
}
