/**
 * The domain of customers' accounts: the index of open balances, and the legs of transfers between books.
 *
 * Source: docs/reference/spec.md CUSTOMER1 to CUSTOMER6.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import * as legs from './legs.ts'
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
  parts: ({ changes }) => ({ openAccounts: new OpenAccounts(changes) }),
  rowKinds: [progressKind, markKind],
  rows: ({ openAccounts }) => openAccounts.rows(),
  loader: ({ openAccounts }) => ({
    load({ kind, value }) {
      openAccounts.load(kind, value)
      return true
    },
    finish: () => [],
  }),
}
