/**
 * Operations on auctions and bids, including an auctioneer's actions on a lot. Every write requires a role.
 *
 * Source: docs/reference/protocol.md, "HTTP" and "Sales"; docs/internals/spec.md HTTP30.
 */
import { auctionView } from '../auctions/auction-view.ts'
import { auctionsBody, bidPlaced, bidsBody } from '../http/http-answers.ts'
import type { HttpBodyName } from '../http/http-bodies.ts'
import { deskBody } from '../sales/live-sales.ts'
import { byCommand, plain } from './effects.ts'
import { bidRefusals, decided, manageRefusals, type Operation } from './operation.ts'

const sellers = ['seller', 'operator'] as const
const missing = ['auction_not_found', 'history_removed'] as const

/** Defines a bidder's action in an auction. */
const bid = <const Path extends string, const Body extends HttpBodyName>(
  path: Path,
  body: Body,
  summary: string,
) =>
  ({
    method: 'POST',
    path,
    summary,
    allow: ['bidder'],
    body,
    status: 201,
    answer: bidPlaced,
    refusals: [...bidRefusals, 'reveal_early', 'reveal_late', 'reveal_mismatch', 'state_changed'],
  }) as const

/** Defines a seller's or operator's action on an auction. */
const manage = <const Path extends string, const Body extends HttpBodyName>(
  path: Path,
  body: Body,
  summary: string,
) =>
  ({
    method: 'POST',
    path,
    summary,
    allow: sellers,
    body,
    status: 200,
    answer: auctionView,
    refusals: manageRefusals,
  }) as const

/** Like `manage`, for an action that ends the auction. */
const end = <const Path extends string>(path: Path, summary: string) =>
  ({ ...manage(path, 'endAuction', summary), refusals: [...manageRefusals, 'bidders_reconnecting'] }) as const

const directRefusals = [
  ...manageRefusals,
  ...bidRefusals,
  'not_a_lot',
  'no_last_bid',
  'sale_moved_on',
  'reserve_not_met',
] as const
const endingRefusals = [...directRefusals, 'bidders_reconnecting'] as const

/** Like `manage`, for an action on a lot that its auctioneer may also take. */
const direct = <const Path extends string, const Body extends HttpBodyName>(
  path: Path,
  body: Body,
  summary: string,
) =>
  ({
    ...manage(path, body, summary),
    refusals: directRefusals,
  }) as const

export const auctionOperations = {
  listAuctions: {
    method: 'GET',
    path: '/auctions',
    summary: 'Lists auctions; a page ends early at 1 MiB',
    resource: 'none',
    permission: 'public',
    link: 'none',
    audit: 'none',
    query: 'auctions',
    status: 200,
    answer: auctionsBody,
    live: { sharedBy: ['guests'], urgency: 'low' },
  },
  createAuction: {
    method: 'POST',
    path: '/auctions',
    summary: 'Creates an auction. It has no soft close unless you send `softClose`',
    allow: sellers,
    resource: 'none',
    permission: 'sales.create',
    audit: byCommand({ create_auction: 'Added a lot' }, plain),
    body: 'createAuction',
    status: 201,
    answer: auctionView,
    headers: ['Location'],
    refusals: [...decided, 'auction_exists'],
  },
  showAuction: {
    method: 'GET',
    path: '/auctions/:id',
    summary: 'Returns an auction; a bidder also gets their own standing',
    resource: 'none',
    permission: 'public',
    link: 'path.id',
    audit: 'none',
    status: 200,
    answer: auctionView,
    refusals: missing,
  },
  editAuction: {
    ...manage('/auctions/:id', 'editAuction', 'Edits an auction or a lot'),
    method: 'PATCH',
    resource: 'auction',
    permission: 'lots.edit',
    audit: byCommand(
      {
        edit_auction: 'Edited a lot',
        edit_draft_lot: 'Edited a lot',
        correct_value: 'Corrected a lot’s value',
      },
      { ...plain, amounts: 'lot' },
    ),
    refusals: [...manageRefusals, 'terms_locked', 'reason_required', 'auction_exists', 'would_void'],
  },
  listBids: {
    method: 'GET',
    path: '/auctions/:id/bids',
    summary: 'The public bids of an auction in order of `seq`',
    resource: 'none',
    permission: 'public',
    link: 'path.id',
    audit: 'none',
    query: 'bids',
    status: 200,
    answer: bidsBody,
    refusals: missing,
  },
  closeAuction: {
    ...end('/auctions/:id/close', 'Closes an auction now'),
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ close_auction: 'Closed a lot' }, plain),
  },
  cancelAuction: {
    ...end('/auctions/:id/cancel', 'Cancels an auction'),
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ cancel_auction: 'Withdrew a lot' }, plain),
  },
  cancelAuctionByOldPath: {
    ...end('/auction/:id/cancel', 'The same as `/auctions/:id/cancel`'),
    isDeprecated: true,
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ cancel_auction: 'Withdrew a lot' }, plain),
  },
  pauseAuction: {
    ...manage('/auctions/:id/pause', 'manageAuction', 'Pauses an auction'),
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ pause_auction: 'Paused a lot' }, plain),
  },
  resumeAuction: {
    ...manage('/auctions/:id/resume', 'manageAuction', 'Resumes a paused auction'),
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ resume_auction: 'Resumed a lot' }, plain),
  },
  extendAuction: {
    ...manage('/auctions/:id/extend', 'extendAuction', 'Extends an auction'),
    resource: 'auction',
    permission: 'lots.manage',
    audit: byCommand({ extend_auction: 'Extended a lot' }, plain),
  },
  openLot: {
    ...direct('/auctions/:id/open', 'directLot', 'Opens a lot'),
    resource: 'auction',
    permission: 'lots.call',
    audit: byCommand({ open_lot: 'Opened a lot' }, plain),
  },
  reopenLot: {
    ...direct('/auctions/:id/reopen', 'reopenLot', 'Reopens a lot that has ended, and voids its result'),
    resource: 'auction',
    permission: 'bids.enter',
    fieldPermissions: { override: 'purchases.correct' },
    audit: byCommand({ reopen_lot: 'Reopened a lot' }, { ...plain, voids: 'purchases-of-lot' }),
  },
  retractBid: {
    ...direct('/auctions/:id/retract-bid', 'directLot', 'Retracts the last bid on a lot'),
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand({ retract_bid: 'Took back a bid' }, plain),
  },
  setAskingBid: {
    ...direct('/auctions/:id/asking-bid', 'setAskingBid', 'Sets the asking bid until the next bid'),
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand({ set_asking_bid: 'Set the asking bid' }, plain),
  },
  placeFloorBid: {
    ...direct('/auctions/:id/floor-bid', 'placeFloorBid', 'Places a bid from the room or the telephone'),
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand(
      { place_floor_bid: 'Took a bid in the room', place_room_bid: 'Took a bid in the room' },
      plain,
    ),
  },
  hammerLot: {
    ...direct(
      '/auctions/:id/hammer',
      'hammerLot',
      'Sells a lot to its leading bid, and names the paddle if that bid has none',
    ),
    refusals: endingRefusals,
    resource: 'auction',
    permission: 'lots.call',
    fieldPermissions: { paddle: 'bids.enter' },
    audit: byCommand({ hammer_lot: 'Sold a lot', sell_below_reserve: 'Sold below the reserve' }, plain),
  },
  passLot: {
    ...direct('/auctions/:id/pass', 'passLot', 'Ends a lot unsold'),
    refusals: endingRefusals,
    resource: 'auction',
    permission: 'lots.call',
    audit: byCommand({ pass_lot: 'Passed a lot' }, plain),
  },
  enterPaperResult: {
    ...direct(
      '/auctions/:id/paper-result',
      'enterPaperResult',
      'Records who bought a lot while the sale ran on paper',
    ),
    refusals: endingRefusals,
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand(
      { enter_paper_result: 'Entered a result from paper' },
      { ...plain, voids: 'purchases-of-lot' },
    ),
  },
  enterWrittenBid: {
    ...direct(
      '/auctions/:id/written-bid',
      'enterWrittenBid',
      "Enters a paddle's written or telephone bid. On an open lot, a written bid is placed immediately",
    ),
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand({ enter_written_bid: 'Entered a written bid' }, plain),
    answer: deskBody,
  },
  withdrawWrittenBid: {
    ...direct(
      '/auctions/:id/withdraw-written-bid',
      'withdrawWrittenBid',
      'Withdraws a written or telephone bid',
    ),
    resource: 'auction',
    permission: 'bids.enter',
    audit: byCommand({ withdraw_written_bid: 'Withdrew a written bid' }, plain),
    answer: deskBody,
  },
  showDesk: {
    method: 'GET',
    path: '/auctions/:id/desk',
    summary:
      'Returns a lot for its staff, with the reserve, the source of the current bid and the written bids',
    allow: sellers,
    resource: 'lot',
    permission: 'desk.read',
    audit: 'none',
    status: 200,
    answer: deskBody,
    refusals: ['auction_not_found', 'not_the_seller'],
  },
  announce: {
    ...direct('/auctions/:id/announce', 'announce', 'Sends an announcement to everyone following the sale'),
    resource: 'auction',
    permission: 'lots.call',
    audit: byCommand({ announce: 'Made an announcement' }, plain),
  },
  listOwnBids: {
    method: 'GET',
    path: '/bids',
    summary:
      'Lists the unfinished or the ended auctions in which the caller has bid, with their standing in each',
    allow: ['bidder'],
    resource: 'none',
    permission: 'bids.place',
    link: 'list',
    audit: 'none',
    query: 'ownBids',
    status: 200,
    answer: auctionsBody,
    refusals: ['sale_not_found'],
    live: { urgency: 'low' },
  },
  placeBid: {
    ...bid('/bids', 'placeBid', 'Places a bid, by the rules of `place_bid`'),
    resource: 'none',
    permission: 'bids.place',
    link: 'body.auctionId',
    audit: 'none',
    skipsBarrier: true,
  },
  buyNow: {
    ...bid('/auctions/:id/buy-now', 'buyNow', 'Buys at the buy-now price'),
    resource: 'none',
    permission: 'bids.place',
    link: 'path.id',
    audit: 'none',
    skipsBarrier: true,
  },
  withdrawBid: {
    ...bid(
      '/auctions/:id/withdraw-bid',
      'withdrawBid',
      'Withdraws a sealed or absentee bid or, after a correction, the unexecuted part of a maximum',
    ),
    resource: 'none',
    permission: 'bids.place',
    link: 'path.id',
    audit: 'none',
    skipsBarrier: true,
  },
  lowerMaximum: {
    ...bid(
      '/auctions/:id/lower-maximum',
      'lowerMaximum',
      "Lowers the leader's maximum, once for each lot, if the sale allows it. A bid raises it again",
    ),
    resource: 'none',
    permission: 'bids.place',
    link: 'path.id',
    audit: byCommand({ lower_maximum: 'Lowered their maximum' }, plain),
  },
  commitBid: {
    ...bid('/auctions/:id/commit-bid', 'commitBid', 'Commits to a sealed bid'),
    resource: 'none',
    permission: 'bids.place',
    link: 'path.id',
    audit: 'none',
    skipsBarrier: true,
  },
  revealBid: {
    ...bid('/auctions/:id/reveal-bid', 'revealBid', 'Reveals the bid behind a commitment'),
    resource: 'none',
    permission: 'bids.place',
    link: 'path.id',
    audit: 'none',
    skipsBarrier: true,
  },
} as const satisfies Readonly<Record<string, Operation>>
