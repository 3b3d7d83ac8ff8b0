/** What a site's webhook still owes, as operators see and change it. Source: docs/internals/spec.md SELLER4, SELLER17. */
import type { SiteWebhookBody } from '../../../protocol/office/billing/marketplace.ts'
import type { Issuer } from '../billing/issue-invoices.ts'
import { readSitePage, type SiteWebhook } from './site-events.ts'

export type Backlog = NonNullable<SiteWebhook['backlog']>
export type LateSale = Backlog['lateSales'][number]

export const noBacklog: Backlog = { lateSales: [], newFailures: 0, probeAtMs: 0 }

/** The time of the webhook's oldest undelivered event, or infinity. Rejects with `ClusterError`. */
export async function readOldestAtMs(issuer: Issuer, webhook: SiteWebhook): Promise<number> {
  const { backlog, notBeforeMs, positions } = webhook
  if (backlog !== undefined)
    return Math.min(
      backlog.waitingAtMs ?? Number.POSITIVE_INFINITY,
      ...backlog.lateSales.map(({ atMs }) => atMs),
    )
  if (notBeforeMs === 0) return Number.POSITIVE_INFINITY

  // Until the upgrade is finished, a webhook stores no backlog, and its oldest events follow its positions.
  const pages = await Promise.all(
    issuer.cluster.groups.map((groupId, group) =>
      readSitePage(issuer, webhook, groupId, positions[group] ?? 0),
    ),
  )
  return Math.min(...pages.flatMap(({ events }) => events.map(({ event }) => event.at)))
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
