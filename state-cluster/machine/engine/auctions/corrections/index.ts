/**
 * The domain that corrects bids. Its one row holds unfinished removals from whole sales.
 *
 * Source: docs/internals/spec.md UNDO1 to UNDO6, LIVE14, LOWER1 to LOWER3.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { executeWrittenBidCommand } from '../sales/live/execute-written-bid.ts'
import { lowerMaximumCommand } from './lower-maximum.ts'
import { removeBidCommands } from './remove-bids.ts'
import { continueRemovals, Removals, removalsKind, removeSaleBidsCommand } from './remove-sale-bids.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly bidRemovals: Removals
  }
  interface OutboxKinds {
    readonly BIDS_REMOVED: true
    readonly WIN_UNDONE: true
    readonly WIN_REPRICED: true
    readonly STANDING_CHANGED: true
    readonly MAXIMUM_CUT: true
    readonly MAXIMUM_RESTORED: true
  }
}

const always = { isReplaceable: false, isDroppable: false }

const commands = [
  ...removeBidCommands,
  removeSaleBidsCommand,
  executeWrittenBidCommand,
  lowerMaximumCommand,
] as const

export const bidCorrections: Domain = {
  name: 'bid corrections',
  firstCode: 400,
  commands,
  outboxKinds: {
    BIDS_REMOVED: { code: 400, ...always },
    WIN_UNDONE: { code: 401, ...always },
    WIN_REPRICED: { code: 402, ...always },
    STANDING_CHANGED: { code: 403, ...always },
    MAXIMUM_CUT: { code: 404, ...always },
    MAXIMUM_RESTORED: { code: 405, ...always },
  },
  parts: () => ({ bidRemovals: new Removals() }),
  rowKinds: [removalsKind],
  rows: ({ bidRemovals }) => (bidRemovals.flags === 0 ? [] : [bidRemovals]),
  loader: ({ bidRemovals, changes }) => ({
    load({ value }) {
      bidRemovals.load(value)
      changes.load(bidRemovals)
      return true
    },
    finish: () => [],
  }),
  // At the start of an entry, so that the ledger files the audit events at its end.
  beginEntry: continueRemovals,
}
