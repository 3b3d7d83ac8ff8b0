/** The routes, topics and rules of sales, their lots and their copies. */

import { createAuction } from '../../engine/auctions/routes.ts'
import type { Engine } from '../../engine/feature.ts'
import { copyHandlers } from './copies/routes.ts'
import { draftHandlers } from './draft-routes.ts'
import { firstScreenHandlers } from './first-screen.ts'
import { historyHandlers } from './history-routes.ts'
import { liveHandlers } from './live-routes.ts'
import { batchHandlers } from './lot-batch/routes.ts'
import { pageHandlers } from './page-routes.ts'
import { salesPolicy } from './policy.ts'
import { saleHandlers } from './routes.ts'
import { salesTopics } from './topics.ts'

type Context = Engine & Parameters<typeof saleHandlers>[0] & Parameters<typeof copyHandlers>[0]

/** Copies wrap some of the plain handlers. */
function createSaleHandlers(context: Context) {
  const plain = {
    ...saleHandlers(context, (call, body, lotId, sale) => createAuction(context, call, body, lotId, sale)),
    ...draftHandlers(context),
  }
  return { ...plain, ...copyHandlers(context, plain) }
}

export const sales = {
  routes: [
    createSaleHandlers,
    batchHandlers,
    liveHandlers,
    pageHandlers,
    firstScreenHandlers,
    () => historyHandlers,
  ],
  topics: salesTopics,
  policy: () => salesPolicy,
} as const
