/**
 * The domain of sales: lots in order, with paddles, limits, charges and an auctioneer.
 *
 * Invariant: the lots of a sale are auctions of the same group.
 * Source: docs/internals/spec.md SALE1 to SALE6, PADDLE1 to PADDLE9, CLERK1 to CLERK10, CHARGE1 to CHARGE3.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { arrangeLots } from './arrange-lots.ts'
import { auctioneerCommands } from './auctioneer.ts'
import { blockBidderCommand } from './block-bidder.ts'
import { alignChangedGroups } from './closing-groups.ts'
import { paddleGiven, saleChanged } from './commands.ts'
import { createSaleCommand } from './create-sale.ts'
import { depositEvents, lotEvents, paddleEvents, saleEvents, undoneEvents } from './events.ts'
import { keepOrderAfterFailure } from './keep-order.ts'
import { restoreCutMaximums } from './limit-cuts.ts'
import { notifyUncoveredEntries } from './live/passed-book.ts'
import { SaleLoader } from './loader.ts'
import { lotKind } from './lot-row.ts'
import { paddleCommands } from './paddles.ts'
import { removeSaleCommand } from './remove-sale.ts'
import { reopenLotCommand } from './reopen-lot.ts'
import { Sales } from './sale-store.ts'
import { blockKind, depositKind, paddleKind, saleKind } from './sales.ts'
import { violationsOfSales } from './violations.ts'
import { pauseOpenedLots } from './whole-sale/change-lots.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly sales: Sales
  }
  interface StreamKinds {
    /** What happens in a sale, lot by lot. */
    readonly sale: true
  }
  interface RejectionTypes {
    readonly sale_not_found: true
    readonly sale_exists: true
    readonly sale_not_over: true
    readonly not_admitted: true
    readonly over_limit: true
    readonly not_a_lot: true
    readonly no_last_bid: true
    readonly bidder_blocked: true
    readonly related_account: true
    readonly deposit_short: true
    readonly sale_moved_on: true
    readonly paddle_taken: true
    readonly room_only: true
  }
  interface OutboxKinds {
    readonly REOPENED_AUCTION: true
  }
}

const commands = [
  createSaleCommand,
  ...paddleCommands,
  blockBidderCommand,
  removeSaleCommand,
  ...auctioneerCommands,
  reopenLotCommand,
] as const

export const sales: Domain = {
  name: 'sales',
  firstCode: 112,
  commands,
  replies: [saleChanged, paddleGiven],
  streams: { sale: { code: 112, key: 'saleId', audience: 'readers' } },
  events: {
    account: paddleEvents,
    auction: lotEvents,
    sale: saleEvents,
    sales: [...undoneEvents, ...depositEvents],
  },
  rejections: {
    sale_not_found: { code: 112, mayTurn: true },
    sale_exists: { code: 113, mayTurn: false },
    sale_not_over: { code: 114, mayTurn: true },
    // A retry may succeed, because the staff can approve a bidder or change a limit.
    not_admitted: { code: 115, mayTurn: true },
    over_limit: { code: 116, mayTurn: true },
    not_a_lot: { code: 117, mayTurn: false },
    no_last_bid: { code: 118, mayTurn: true },
    bidder_blocked: { code: 119, mayTurn: true },
    related_account: { code: 120, mayTurn: false },
    sale_moved_on: { code: 121, mayTurn: true },
    deposit_short: { code: 122, mayTurn: true },
    paddle_taken: { code: 123, mayTurn: true },
    room_only: { code: 127, mayTurn: true },
  },
  /** Sent to all of the lot's bidders, because they were told that it had ended. */
  outboxKinds: { REOPENED_AUCTION: { code: 112, isReplaceable: false, isDroppable: false } },
  parts: ({ changes }) => ({ sales: new Sales(changes) }),
  rowKinds: [saleKind, paddleKind, lotKind, depositKind, blockKind],
  rows: ({ sales }) => sales.rows(),
  loader: (state) => new SaleLoader(state),
  endEntry(context) {
    arrangeLots(context)
    alignChangedGroups(context)
    keepOrderAfterFailure(context)
    pauseOpenedLots(context)
    restoreCutMaximums(context)
    notifyUncoveredEntries(context)
  },
  violations: violationsOfSales,
}
