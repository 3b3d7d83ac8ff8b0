/**
 * The domain that corrects bids. Its one row holds unfinished removals from whole sales.
 *
 * Source: docs/reference/spec.md UNDO1 to UNDO6, LIVE14.
 */
import type { Domain } from '../../../core/domain.ts'
import { executeWrittenBid } from '../sales/live/execute-written-bid.ts'
import { defineStaffCommand } from '../sales/live/index.ts'
import * as commands from './commands.ts'
import { removeBids, restartLot } from './remove-bids.ts'
import { continueRemovals, Removals, removalsKind, removeSaleBids } from './remove-sale-bids.ts'

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly bidRemovals: Removals
  }
  interface OutboxKinds {
    readonly BIDS_REMOVED: true
    readonly WIN_UNDONE: true
    readonly WIN_REPRICED: true
  }
}

const always = { isReplaceable: false, isDroppable: false }

export const bidCorrections: Domain = {
  name: 'bid corrections',
  firstCode: 400,
  commands: [
    defineStaffCommand(commands.removeBids, removeBids, ['auctionId', 'bidderId'], 'corrections'),
    defineStaffCommand(commands.removeSaleBids, removeSaleBids, ['saleId', 'bidderId'], 'corrections'),
    defineStaffCommand(commands.restartLot, restartLot, ['auctionId'], 'corrections'),
    defineStaffCommand(
      commands.executeWrittenBid,
      executeWrittenBid,
      ['auctionId', 'paddle', 'amount', 'holdsBid'],
      'corrections',
    ),
  ],
  outboxKinds: {
    BIDS_REMOVED: { code: 400, ...always },
    WIN_UNDONE: { code: 401, ...always },
    WIN_REPRICED: { code: 402, ...always },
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
