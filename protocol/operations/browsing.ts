/** Operations that read part of a catalogue. Source: docs/reference/protocol.md, "Browsing a catalogue". */

import { boardChanges } from '../auctions/board.ts'
import { cardPrices, cardTexts, catalogueIndex, firstScreen } from '../sales/browsing.ts'
import type { Operation } from './operation.ts'

const read = {
  method: 'GET',
  resource: 'sale',
  permission: 'public',
  audit: 'none',
  status: 200,
  refusals: ['sale_not_found'],
} as const

export const browsingOperations = {
  showFirstScreen: {
    ...read,
    path: '/sales/:id/first-screen',
    summary:
      "Everything public that a sale's page shows first: the site, the sale, its index and its first lots",
    answer: firstScreen,
    link: 'path.id',
    live: { sharedBy: ['guests'] },
  },
  searchLots: {
    ...read,
    path: '/sales/:id/index',
    summary:
      "Searches, filters and sorts all lots of a sale, and returns their numbers with the sale's totals",
    query: 'lotIndex',
    answer: catalogueIndex,
    link: 'path.id',
    live: { sharedBy: ['guests'] },
  },
  listLotTexts: {
    ...read,
    path: '/sales/:id/index/texts',
    summary: 'The titles and first pictures of up to 24 lots; with the current version, caches may keep them',
    query: 'lotTexts',
    answer: cardTexts,
    link: 'path.id',
    live: { sharedBy: ['guests'] },
  },
  listLotPrices: {
    ...read,
    path: '/sales/:id/index/prices',
    summary: 'The views of up to 24 lots without their texts',
    query: 'lotPrices',
    answer: cardPrices,
    link: 'path.id',
    live: { sharedBy: ['guests'] },
  },
  showBoard: {
    method: 'GET',
    path: '/board',
    summary: 'The cards of up to 100 lots; a bidder also gets their standings and their running bids',
    resource: 'none',
    permission: 'public',
    link: 'account',
    audit: 'none',
    query: 'board',
    status: 200,
    answer: boardChanges,
  },
} as const satisfies Readonly<Record<string, Operation>>
