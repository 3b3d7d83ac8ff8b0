/** The topics of sales, their catalogues and their paddles, and the events that change them. */

import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { listingActs, paddleActs } from '../../../protocol/operations/history-lines.ts'
import type { CatalogueIndex } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { type ActFacts, type PaddleView, reads } from '../../../state-cluster/office.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import {
  countOwnChanges,
  runOperation,
  staffNotice,
  type TopicSet,
  type Watch,
} from '../../engine/topics/topic-set.ts'
import { actKey, bookKey, holdingsKey, paddlesKey, personKey } from '../topic-keys.ts'

/** A sale or an auction may have entered a list, left one, or changed in it. */
const listingsKey = 'listings'

const reportListing = (_event: unknown, { changed }: Watch): void => changed(listingsKey)

/** An audit event names a paddle as `SALE/NUMBER`, and not the people who hold it. */
const paddleName = /^([^:/]+)\/([1-9]\d{0,8})$/

function reportAct({ act, home, object, person }: ActFacts, watch: Watch): void {
  const { changed, failed } = watch
  if (listingActs.has(act)) changed(listingsKey)
  if (home !== undefined) changed(actKey(home))
  if (person !== undefined) changed(personKey(person))
  if (object === undefined) return

  if (person !== undefined && paddleActs.has(act))
    reportPaddleOf(object as SaleId, person, watch).catch(failed)

  const [, saleId, number] = paddleName.exec(object) ?? []
  changed(actKey(saleId ?? findHomeId(object)))
  if (saleId !== undefined) reportHolders(saleId as SaleId, Number(number), watch).catch(failed)
}

/** The holder of a joined paddle is in no list of paddles, but has their own account and shows the same number. */
function reportParty({ bidderId, partnerIds = [] }: PaddleView, { changed }: Watch): void {
  for (const personId of [bidderId, ...partnerIds]) changed(paddlesKey(personId))
}

async function reportHolders(saleId: SaleId, number: number, watch: Watch): Promise<void> {
  const [paddle] = (await watch.cluster.read(reads.paddles, { saleId, after: number - 1, limit: 1 })) ?? []
  if (paddle !== undefined) reportParty(paddle, watch)
}

async function reportPaddleOf(saleId: SaleId, bidderId: SubjectId, watch: Watch): Promise<void> {
  const paddle = await watch.cluster.read(reads.paddle, { saleId, bidderId })
  if (paddle !== undefined) reportParty(paddle, watch)
}

export const salesTopics = {
  sources: {
    catalogue: {
      everyMs: 500,
      read: async (reading) => (await runOperation<CatalogueIndex>('searchLots', reading))?.summary ?? null,
    },
    evening: { everyMs: 500, read: (reading) => runOperation('showEvening', reading) },
    sale: {
      everyMs: 1_000,
      async read(reading) {
        const sale = await runOperation<SaleBody>('showSale', reading)
        return sale && { version: sale.version, isPublished: !sale.unpublishedLots }
      },
    },
    watchers: { everyMs: 10_000, read: (reading) => runOperation('countWatchers', reading) },
    paddle: {
      everyMs: 2_000,
      keys: (_, subject) => [paddlesKey(subject), holdingsKey(subject)],
      read: (reading) => runOperation('showPaddle', reading),
    },
    paddles: { keys: (_, subject) => [paddlesKey(subject)], read: countOwnChanges },
    listings: { sharedKeys: [listingsKey], gapMs: 15_000, read: async ({ changes }) => changes },
    limits: { ...staffNotice, read: (reading) => runOperation('listReachedLimits', reading) },
    office: {
      everyMs: 2_000,
      keys: (id) => [actKey(id), bookKey(id)],
      gapMs: 3_000,
      async read(reading) {
        const sale = await runOperation<SaleBody>('showSale', reading)
        // Only staff are told their permissions. A new paddle has no event.
        return sale?.permissions === undefined ? null : reading.changes + sale.paddles
      },
    },
  },
  events: {
    act_done: reportAct,
    auction_opened: reportListing,
    auction_sold: reportListing,
    auction_passed: reportListing,
    auction_cancelled: reportListing,
    lot_changed: reportListing,
    sale_edited: reportListing,
  },
} satisfies TopicSet
