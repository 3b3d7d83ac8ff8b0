/**
 * The domain of customers' accounts: the indexes of open balances, of offers and of uninvoiced single items, and the legs of transfers between books.
 *
 * Source: docs/internals/spec.md CUSTOMER1 to CUSTOMER6.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import * as legs from './legs.ts'
import { OfferIndex, offeredKind } from './offer-index.ts'
import { markKind, OpenAccounts, progressKind } from './open-accounts.ts'
import { postLegCommands } from './post-leg.ts'
import { UninvoicedItems, uninvoicedItemKind } from './uninvoiced-items.ts'

const commands = [...postLegCommands] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const customers: Domain = {
  name: 'customers',
  firstCode: 720,
  commands,
  events: { billing: [legs.legDecided] },
  parts: ({ changes }) => ({
    openAccounts: new OpenAccounts(changes),
    offerIndex: new OfferIndex(changes),
    uninvoicedItems: new UninvoicedItems(changes),
  }),
  rowKinds: [progressKind, markKind, offeredKind, uninvoicedItemKind],
  *rows({ offerIndex, openAccounts, uninvoicedItems }) {
    yield* openAccounts.rows()
    yield* offerIndex.rows
    yield* uninvoicedItems.rows()
  },
  loader: ({ offerIndex, openAccounts, uninvoicedItems }) => ({
    load({ kind, value }) {
      if (kind === offeredKind) offerIndex.load(value)
      else if (kind === uninvoicedItemKind) uninvoicedItems.load(value)
      else openAccounts.load(kind, value)
      return true
    },
    finish: () => [],
  }),
}
