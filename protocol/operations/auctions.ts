/**
 * Operations of auctions and bids, and of what an auctioneer does with a lot.
 *
 * Invariant: everything that acts takes a role. The rules are left to the machine.
 * Source: docs/reference/protocol.md, "HTTP" and "Sales"; docs/reference/spec.md HTTP30.
 */
import { auctionView } from '../auction-view.ts'
import { auctionsBody, bidPlaced, bidsBody } from '../http-answers.ts'
import type { HttpBodyName } from '../http-bodies.ts'
import { bidRefusals, decided, manageRefusals, type Operation } from './operation.ts'

const sellers = ['seller', 'operator'] as const
const missing = ['auction_not_found', 'history_removed'] as const

/** Something that a bidder does in an auction. */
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
    refusals: [...bidRefusals, 'reveal_early', 'reveal_late', 'reveal_mismatch'],
  }) as const

/** Something that a seller or an operator does to an auction. */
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

/** The same to a lot, by its auctioneer too. */
const direct = <const Path extends string, const Body extends HttpBodyName>(
  path: Path,
  body: Body,
  summary: string,
) =>
  ({
    ...manage(path, body, summary),
    refusals: [...manageRefusals, ...bidRefusals, 'not_a_lot', 'no_last_bid', 'sale_moved_on'],
  }) as const

export const auctionOperations = {
  listAuctions: {
    method: 'GET',
    path: '/auctions',
    summary: 'Auctions, page by page; a page ends early at 1 MiB',
    query: 'auctions',
    status: 200,
    answer: auctionsBody,
  },
  createAuction: {
    method: 'POST',
    path: '/auctions',
    summary: 'Creates an auction',
    allow: sellers,
    body: 'createAuction',
    status: 201,
    answer: auctionView,
    headers: ['Location'],
    refusals: [...decided, 'auction_exists'],
  },
  showAuction: {
    method: 'GET',
    path: '/auctions/:id',
    summary: 'An auction; a bidder also gets its own standing',
    status: 200,
    answer: auctionView,
    refusals: missing,
  },
  listBids: {
    method: 'GET',
    path: '/auctions/:id/bids',
    summary: 'The public bids of an auction in order of `seq`',
    query: 'bids',
    status: 200,
    answer: bidsBody,
    refusals: missing,
  },

  closeAuction: manage('/auctions/:id/close', 'manageAuction', 'Closes an auction now'),
  cancelAuction: manage('/auctions/:id/cancel', 'manageAuction', 'Cancels an auction'),
  cancelAuctionByOldPath: {
    ...manage('/auction/:id/cancel', 'manageAuction', 'The same as `/auctions/:id/cancel`'),
    isDeprecated: true,
  },
  pauseAuction: manage('/auctions/:id/pause', 'manageAuction', 'Pauses an auction'),
  resumeAuction: manage('/auctions/:id/resume', 'manageAuction', 'Lets a paused auction go on'),
  extendAuction: manage('/auctions/:id/extend', 'extendAuction', 'Gives an auction more time'),

  openLot: direct('/auctions/:id/open', 'directLot', 'Opens a lot'),
  reopenLot: direct('/auctions/:id/reopen', 'directLot', 'Opens a lot again whose end does not count'),
  retractBid: direct('/auctions/:id/retract-bid', 'directLot', 'Takes back the last bid on a lot'),
  setAskingBid: direct(
    '/auctions/:id/asking-bid',
    'setAskingBid',
    'Asks for this amount, until the next bid',
  ),
  placeFloorBid: direct(
    '/auctions/:id/floor-bid',
    'placeFloorBid',
    'Places a bid from the room, by its paddle',
  ),
  announce: direct('/auctions/:id/announce', 'announce', 'Says something to all who follow the sale'),

  listOwnBids: {
    method: 'GET',
    path: '/bids',
    summary: 'Auctions that are not over and in which the bidder has a bid, each with its standing',
    allow: ['bidder'],
    query: 'ownBids',
    status: 200,
    answer: auctionsBody,
  },
  placeBid: bid('/bids', 'placeBid', 'Places a bid, by the rules of `place_bid`'),
  buyNow: bid('/auctions/:id/buy-now', 'buyNow', 'Buys at the buy-now price'),
  withdrawBid: bid('/auctions/:id/withdraw-bid', 'withdrawBid', 'Takes back a sealed bid'),
  commitBid: bid('/auctions/:id/commit-bid', 'commitBid', 'Commits to a sealed bid'),
  revealBid: bid('/auctions/:id/reveal-bid', 'revealBid', 'Reveals what a commitment was made of'),
} as const satisfies Readonly<Record<string, Operation>>
