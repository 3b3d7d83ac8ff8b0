/**
 * Reads the money events and lot events that a site's webhook asks for, merged in the order of their Raft group.
 *
 * Source: docs/internals/spec.md SELLER4, SELLER7.
 */
import { xor } from 'es-toolkit'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import { type MultipliedLot, pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { AuctionId, GroupId } from '../../../protocol/ids.ts'
import {
  type LotEvent,
  lotEventKinds,
  moneyEventKinds,
  type SiteEvent,
} from '../../../protocol/office/billing/marketplace.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type Command, reads } from '../../../state-cluster/index.ts'
import type { Issuer } from '../billing/issue-invoices.ts'
import { nameEvent, readMoneyPage, restoreUserIds } from './money-events.ts'

export type SiteWebhook = Extract<Command, { readonly type: 'save_site_webhook' }>['webhook']

export interface SitePage {
  readonly events: readonly { readonly position: number; readonly event: SiteEvent }[]
  /** The page has every event up to this position. */
  readonly next: number
  readonly isEnd: boolean
}

export const readSiteWebhooks = (cluster: Cluster): Promise<readonly SiteWebhook[]> =>
  cluster.read(reads.siteWebhooks, {})

/** A webhook that names no kinds gets the events of money. */
const listKinds = ({ kinds }: SiteWebhook): readonly string[] => kinds ?? moneyEventKinds

const listLotKinds = (webhooks: readonly SiteWebhook[]): LotEvent['kind'][] =>
  lotEventKinds.filter((kind) => webhooks.some((webhook) => listKinds(webhook).includes(kind)))

/**
 * Makes every group record the lot events that the webhooks ask for, and no others. It checks again after each change, so
 * that the later of two concurrent calls notices any difference. Rejects with `ClusterError`.
 */
export async function alignLotFeeds(cluster: Cluster): Promise<void> {
  for (const groupId of cluster.groups) {
    for (;;) {
      const kinds = listLotKinds(await readSiteWebhooks(cluster))
      const feed = await cluster.read(reads.lotFeed, { groupId })
      if (xor(kinds, feed.kinds).length === 0) break
      if (!(await cluster.propose(groupId, { type: 'record_lot_events', kinds })).ok) break
    }
  }
}

/** Rejects with `ClusterError`. */
export async function readSitePage(
  issuer: Issuer,
  webhook: SiteWebhook,
  groupId: GroupId,
  after: number,
): Promise<SitePage> {
  const kinds = listKinds(webhook)
  const pages: SitePage[] = []
  if (moneyEventKinds.some((kind) => kinds.includes(kind))) {
    const { events, isEnd, place } = await readMoneyPage(issuer, groupId, after)
    pages.push({ events, next: place.position, isEnd })
  }
  if (listLotKinds([webhook]).length > 0)
    pages.push(await readLotPage(issuer.cluster, webhook, groupId, after))

  // One position stands for both sources, so events beyond the shorter page wait for the next read.
  const next = Math.min(...pages.map((page) => page.next))
  const wanted = pages.flatMap(({ events }) => events).filter(({ event }) => kinds.includes(event.kind))
  const events = wanted.filter(({ position }) => position <= next).sort((a, b) => a.position - b.position)
  return { events, next, isEnd: events.length === wanted.length && pages.every(({ isEnd }) => isEnd) }
}

async function readLotPage(
  cluster: Cluster,
  webhook: SiteWebhook,
  groupId: GroupId,
  after: number,
): Promise<SitePage> {
  const { events, isEnd, kinds, next } = await cluster.read(reads.lotFeed, { groupId, after })
  // The server that added the webhook may have stopped before it had told every group.
  if (listLotKinds([webhook]).some((kind) => !kinds.includes(kind))) await alignLotFeeds(cluster)

  const units = new Map<AuctionId, MultipliedLot>()
  for (const { auctionId, kind } of events.map(({ event }) => event)) {
    if (kind !== 'outbid' || lotOfId(auctionId) === undefined || units.has(auctionId)) continue
    const lot = await cluster.read(reads.auction, { auctionId })
    units.set(auctionId, lot === undefined ? {} : pickMultiplier(asBidOn(lot)))
  }

  const described = events.map(({ event: { type: _, atMs: at, kind, ...facts }, position }) => ({
    position,
    event: restoreUserIds({
      id: nameEvent(groupId, position, at),
      kind,
      at,
      ...facts,
      ...(kind === 'outbid' && units.get(facts.auctionId)),
    } as LotEvent),
  }))
  return { events: described, next, isEnd }
}
