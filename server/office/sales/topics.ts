/** The topics of sales, their catalogues and their paddles. */

import type { CatalogueIndex } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { keys } from '../../../state-cluster/office.ts'
import { countOwnChanges, runOperation, type TopicSet } from '../../engine/topics/topic-set.ts'

export const salesTopics = {
  sources: {
    catalogue: {
      read: async (reading) => (await runOperation<CatalogueIndex>('searchLots', reading))?.summary ?? null,
    },
    evening: { read: (reading) => runOperation('showEvening', reading) },
    sale: {
      async read(reading) {
        const sale = await runOperation<SaleBody>('showSale', reading)
        return sale && { version: sale.version, isPublished: !sale.unpublishedLots }
      },
    },
    watchers: { read: (reading) => runOperation('countWatchers', reading) },
    paddle: {
      isPrivate: true,
      read: (reading) => runOperation('showPaddle', reading),
    },
    paddles: countOwnChanges((subject) => [keys.everything, keys.paddlesOf(subject)]),
    listings: {
      counts: () => [keys.everything, keys.listings, keys.sales],
      gapMs: 15_000,
      read: async ({ changes }) => changes,
    },
    limits: { isPrivate: true, read: (reading) => runOperation('listReachedLimits', reading) },
    office: {
      isPrivate: true,
      counts: (id) => [keys.everything, keys.acts(id), keys.book(id)],
      gapMs: 3_000,
      async read(reading) {
        const sale = await runOperation<SaleBody>('showSale', reading)
        // Only staff are told their permissions. The key of the paddles is left out, because a hidden bid can touch it.
        return sale?.permissions === undefined ? null : reading.changes + sale.paddles
      },
    },
  },
} satisfies TopicSet
