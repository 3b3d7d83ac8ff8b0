/** Operations on a buyer's contact details and watch list. Source: docs/reference/protocol.md, "HTTP". */
import { watchListBody } from '../auctions/buyers.ts'
import { buyerProfile } from '../http/page-answers.ts'
import { byDispatcher, ofOwner, outsideSales } from './effects.ts'
import { decided, type Operation } from './operation.ts'

export const buyerOperations = {
  changeBuyer: {
    method: 'PATCH',
    path: '/buyers/:id',
    summary: "Changes a buyer's name or contact details; an empty text or null clears a detail",
    allow: ['bidder', 'seller', 'operator'],
    resource: 'person',
    permission: 'people.edit',
    allowsOwn: true,
    link: 'account',
    audit: byDispatcher(outsideSales, ofOwner),
    body: 'changeBuyer',
    status: 200,
    answer: buyerProfile,
    refusals: [...decided, 'state_changed'],
  },
  showWatchList: {
    method: 'GET',
    path: '/buyers/:id/watching',
    summary: 'Lists the auctions that a buyer watches',
    allow: ['bidder', 'operator'],
    resource: 'person',
    permission: 'people.manage',
    allowsOwn: true,
    link: 'list',
    audit: 'none',
    status: 200,
    answer: watchListBody,
  },
  watchAuction: {
    method: 'PUT',
    path: '/buyers/:id/watching/:auctionId',
    summary: "Adds an auction to a buyer's watch list",
    allow: ['bidder', 'operator'],
    resource: 'person',
    permission: 'people.manage',
    allowsOwn: true,
    link: 'path.auctionId',
    audit: 'none',
    status: 204,
    refusals: [...decided, 'auction_not_found'],
  },
  unwatchAuction: {
    method: 'DELETE',
    path: '/buyers/:id/watching/:auctionId',
    summary: "Removes an auction from a buyer's watch list",
    allow: ['bidder', 'operator'],
    resource: 'person',
    permission: 'people.manage',
    allowsOwn: true,
    link: 'path.auctionId',
    audit: 'none',
    status: 204,
    refusals: decided,
  },
} as const satisfies Readonly<Record<string, Operation>>
