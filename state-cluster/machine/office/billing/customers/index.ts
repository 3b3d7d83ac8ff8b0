/**
 * The domain of customers' accounts: the indexes of open balances and of offers, and the legs of transfers between books.
 *
 * Source: docs/internals/spec.md CUSTOMER1 to CUSTOMER6.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import * as legs from './legs.ts'
import { OfferIndex, offeredKind } from './offer-index.ts'
import { markKind, OpenAccounts, progressKind } from './open-accounts.ts'
import { postLegCommands } from './post-leg.ts'

const commands = [...postLegCommands] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const customers: Domain = {
  name: 'customers',
  firstCode: 720,
  commands,
  events: { billing: [legs.legDecided] },
  parts: ({ changes }) => ({ openAccounts: new OpenAccounts(changes), offerIndex: new OfferIndex(changes) }),
  rowKinds: [progressKind, markKind, offeredKind],
  *rows({ offerIndex, openAccounts }) {
    yield* openAccounts.rows()
    yield* offerIndex.rows
  },
  loader: ({ offerIndex, openAccounts }) => ({
    load({ kind, value }) {
      if (kind === offeredKind) offerIndex.load(value)
      else openAccounts.load(kind, value)
      return true
    },
    finish: () => [],
  }),
}
