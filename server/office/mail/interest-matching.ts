/**
 * Notes who is to hear of new and edited lots, and who needs a correction about a sale. The rules are in
 * state-cluster/machine/office/interests/, and interest-notices.ts sends what is noted here.
 *
 * Source: docs/internals/spec.md MATCH2, MATCH3, MATCH6, MATCH9.
 */
import { setImmediate } from 'node:timers/promises'
import { chunk, groupBy, partition, uniq } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { tagsPerAuctionMax } from '../../../protocol/limits.ts'
import { type NoticeChannel, noticeChannels } from '../../../protocol/office/match-notices.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, type OutboxEntry, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { EntryWatcher } from '../../engine/jobs/watched-entries.ts'
import { readSeller } from './seller-notices.ts'

/** Lots whose words one read looks up, so that it delays no bid. */
const lotsPerRead = 100

type Kind = OutboxEntry['kind']
type LotEntry = OutboxEntry & { readonly auctionId: AuctionId }

const matchingKinds: readonly Kind[] = ['NEW_AUCTION', 'LOT_REWORDED']
/** These entries name a sale whose date or place may have changed. */
const saleKinds: readonly Kind[] = ['SALE_RESCHEDULED', 'SALE_EDITED']
/** These entries name a lot that may have ended its sale, or may continue a sale that was over. */
const causesByKind: Partial<Record<Kind, 'lot_ended' | 'lot_added' | 'other'>> = {
  CANCELED_AUCTION: 'lot_ended',
  END_OF_AUCTION: 'lot_ended',
  NEW_AUCTION: 'lot_added',
  REOPENED_AUCTION: 'other',
}

/** The sale whose readers may need a correction. */
function findChangedSale({ auctionId, kind, seq }: OutboxEntry): SaleId | undefined {
  // Only an entry about an auction has a `seq`.
  if (saleKinds.includes(kind) && seq === undefined) return auctionId as string as SaleId
  return auctionId && kind in causesByKind ? lotOfId(auctionId)?.saleId : undefined
}

/** A mail server can be set up while the server runs. */
export function createListingWatcher(setup: { readonly mailer: unknown }): EntryWatcher {
  return {
    watches: (entry) =>
      (matchingKinds.includes(entry.kind) || findChangedSale(entry) !== undefined) &&
      !isPractice(entry.auctionId),

    async note({ cluster, groupId }, entries) {
      const restored = await cluster.read(reads.restoredOutboxPosition, { groupId })
      const fresh = entries.filter(({ position }) => position > restored)
      const lots = fresh.filter((entry): entry is LotEntry => matchingKinds.includes(entry.kind))
      const homes = Object.values(
        groupBy(lots, ({ auctionId }) => `sale ${lotOfId(auctionId)?.saleId ?? ''}`),
      )

      const channels = noticeChannels.filter((channel) => channel !== 'mail' || setup.mailer !== undefined)
      for (const ofHome of homes) await noteLots(cluster, ofHome, channels)
      for (const ofSale of Object.values(groupBy(fresh, (entry) => `sale ${findChangedSale(entry)}`)))
        await noteSaleChange(cluster, ofSale)
    },
  }
}

/** The sale that gets a notice of its own. An independent seller's lots go into the daily notice, as single items do. */
async function findAnnouncedSale(cluster: Cluster, [lot]: readonly LotEntry[]): Promise<SaleId | undefined> {
  const saleId = lot && lotOfId(lot.auctionId)?.saleId
  return saleId && (await readSeller(cluster, saleId)) === undefined ? saleId : undefined
}

interface BuyerPage {
  readonly buyerIds: readonly SubjectId[]
  readonly next?: SubjectId
}

async function notePages(
  read: (from: { readonly after?: SubjectId }) => Promise<BuyerPage>,
  note: (buyerIds: readonly SubjectId[]) => Promise<unknown>,
): Promise<void> {
  for await (const { buyerIds } of iteratePages((after?: SubjectId) => read(after ? { after } : {}))) {
    // Concurrent commands would share a log entry. A read in this process does not let bids in by itself.
    if (buyerIds.length === 0) await setImmediate()
    else await note(buyerIds)
  }
}

async function readMatchedInterests(cluster: Cluster, lots: readonly LotEntry[]): Promise<string[]> {
  const found: string[] = []
  for (const auctionIds of chunk(uniq(lots.map(({ auctionId }) => auctionId)), lotsPerRead)) {
    for (const interest of await cluster.read(reads.matchedInterests, { auctionIds })) found.push(interest)
    await setImmediate()
  }
  return uniq(found)
}

/** `lots` belong to one sale, or are all single items. */
async function noteLots(
  cluster: Cluster,
  lots: readonly LotEntry[],
  channels: readonly NoticeChannel[],
): Promise<void> {
  const saleId = await findAnnouncedSale(cluster, lots)

  async function note(some: readonly LotEntry[], editedId?: AuctionId): Promise<void> {
    const fromMs = Math.min(...some.map(({ atMs }) => atMs))
    const news = { channels, fromMs, ...(saleId && { saleId }), ...(editedId && { editedId }) }
    for (const interests of chunk(await readMatchedInterests(cluster, some), tagsPerAuctionMax))
      await notePages(
        (from) => cluster.read(reads.subscribersWithNews, { ...news, interests, ...from }),
        (buyerIds) => cluster.propose(firstGroup(cluster), { type: 'note_news', buyerIds, ...news }),
      )
  }

  // The daily notice finds new items by itself, but must be given the edited ones.
  const [edited, others] = partition(lots, ({ kind }) => saleId === undefined && kind === 'LOT_REWORDED')
  await note(others)
  for (const lot of edited) await note([lot], lot.auctionId)
}

/** `entries` change one sale, or none. */
async function noteSaleChange(cluster: Cluster, entries: readonly OutboxEntry[]): Promise<void> {
  const [saleId] = entries.map(findChangedSale)
  if (saleId === undefined) return

  for (const cause of uniq(entries.map(({ kind }) => causesByKind[kind] ?? 'other')))
    await notePages(
      (from) => cluster.read(reads.readersToCorrect, { saleId, cause, ...from }),
      (buyerIds) => cluster.propose(firstGroup(cluster), { type: 'note_sale_change', buyerIds, saleId }),
    )
}
