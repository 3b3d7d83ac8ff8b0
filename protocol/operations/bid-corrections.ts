/**
 * Operations with which staff correct bids, and bid from the book.
 *
 * Source: docs/internals/spec.md UNDO2 to UNDO5, LIVE14.
 */
import { auctionView } from '../auctions/auction-view.ts'
import { bidsRemovedBody } from '../sales/live-sales.ts'
import { byCommand, plain } from './effects.ts'
import { bidRefusals, decided, manageRefusals, type Operation } from './operation.ts'

const byStaff = { method: 'POST', allow: ['seller', 'operator'], status: 200 } as const
const onAuction = {
  ...byStaff,
  resource: 'auction',
  answer: auctionView,
  refusals: [...manageRefusals, ...bidRefusals, 'not_a_lot'],
} as const

export const bidCorrectionOperations = {
  removeBids: {
    ...onAuction,
    path: '/auctions/:id/remove-bids',
    summary: "Removes one person's bids for good. The auction then stands as the other bids leave it",
    permission: 'bids.enter',
    body: 'removeBids',
    personFields: ['bidderId'],
    audit: byCommand({ remove_bids: 'Removed bids' }, plain),
  },
  removeSaleBids: {
    ...byStaff,
    path: '/sales/:id/remove-bids',
    summary: "Removes one person's bids for good from every lot of a sale that has not ended",
    resource: 'sale',
    permission: 'bids.enter',
    body: 'removeSaleBids',
    personFields: ['bidderId'],
    answer: bidsRemovedBody,
    refusals: [...decided, 'sale_not_found', 'not_the_seller', 'not_admitted'],
    audit: byCommand({ remove_sale_bids: 'Removed bids' }, plain),
  },
  restartLot: {
    ...onAuction,
    path: '/auctions/:id/restart',
    summary: 'Starts a lot again: removes for good every bid since it opened, and keeps its absentee bids',
    permission: 'bids.enter',
    body: 'directLot',
    audit: byCommand({ restart_lot: 'Restarted a lot' }, plain),
  },
  executeWrittenBid: {
    ...onAuction,
    path: '/auctions/:id/execute-written-bid',
    summary:
      'Releases a telephone cover bid, places a written bid, or bids a leading one towards the reserve',
    permission: 'bids.enter',
    body: 'executeWrittenBid',
    audit: byCommand({ execute_written_bid: 'Placed a written bid' }, plain),
  },
} as const satisfies Readonly<Record<string, Operation>>
