/**
 * Finds the people to tell that a live sale has started or that a lot is coming up, and writes their push messages.
 *
 * Source: docs/internals/spec.md CALL2, CALL3.
 */
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { PushNote } from '../../../protocol/auctions/notifications.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type OutboxEntry, reads } from '../../../state-cluster/index.ts'

const watchersPerRead = 1_000

const pushHeadings = {
  en: {
    started: (number: string) => `The sale has started. Your first lot is ${number}`,
    comingUp: (number: string) => `Lot ${number} is coming up`,
    called: (number: string) => `Lot ${number} is being sold now`,
  },
  es: {
    started: (number: string) => `La venta ha empezado. Tu primer lote es el ${number}`,
    comingUp: (number: string) => `El lote ${number} está a punto de salir`,
    called: (number: string) => `El lote ${number} se está subastando`,
  },
}

async function listWatchers(cluster: Cluster, auctionId: AuctionId): Promise<SubjectId[]> {
  const watchers: SubjectId[] = []
  for (;;) {
    const after = watchers.at(-1)
    const page = await cluster.read(reads.watchers, {
      auctionId,
      limit: watchersPerRead,
      ...(after && { after }),
    })
    watchers.push(...page)
    if (page.length < watchersPerRead) return watchers
  }
}

/**
 * The watchers and public bidders of the entry's lot, or of all live lots of its sale, each with the first of their lots.
 * Lots that have ended are left out. Rejects with `ClusterError`.
 */
export async function findFollowers(
  cluster: Cluster,
  { auctionId: about = '' as AuctionId }: OutboxEntry,
): Promise<Map<SubjectId, AuctionId>> {
  const ofLot = lotOfId(about)
  const scope = ofLot ? { saleId: ofLot.saleId, auctionId: about } : { saleId: about as string as SaleId }
  const pages = iteratePages((after?: string) =>
    cluster.read(reads.liveLotBidders, { ...scope, ...(after && { after }) }),
  )

  const firstLots = new Map<SubjectId, AuctionId>()
  for await (const { lots } of pages) {
    const watchers = await Promise.all(lots.map(({ id }) => listWatchers(cluster, id)))
    for (const [at, { bidderIds, id }] of lots.entries())
      for (const personId of [...bidderIds, ...(watchers[at] ?? [])])
        if (!firstLots.has(personId)) firstLots.set(personId, id)
  }
  return firstLots
}

/** A tap opens the sale's page, which follows the auctioneer. */
export function writeCallPush(
  { kind }: OutboxEntry,
  lot: { readonly id: AuctionId; readonly status: string },
  language: keyof typeof pushHeadings,
): Omit<PushNote, 'site'> {
  const { number = '', saleId = '' } = lotOfId(lot.id) ?? {}
  const { called, comingUp, started } = pushHeadings[language]
  const nameLot = lot.status === 'scheduled' ? comingUp : called
  return {
    heading: kind === 'SALE_STARTED' ? started(number) : nameLot(number),
    path: `/#/sale/${encodeURIComponent(saleId)}`,
    isReminder: true,
  }
}
