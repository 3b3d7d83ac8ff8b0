/**
 * The keys in which writes and reads meet. An entry reports the keys that it touched, each read names those that it depends
 * on, and a server runs a live read again when the two overlap.
 *
 * Keys are neither stored nor hashed, but they travel between processes, so a released key keeps its text and is never
 * reported less often. No id has a space, so no two keys collide.
 *
 * Invariant: a hidden bid touches no key of its lot. Source: docs/internals/spec.md FRESH2, FRESH4.
 */
import { bookIdOfAuction } from './home-ids.ts'

export type Key = string

/** Collects the keys of one entry. */
export interface TouchedKeys {
  add(key: Key): void
}

const lotPrefix = 'lot '

/** A `homeId` names a sale, or an auction outside a sale. */
export const keys = {
  /** Every read depends on this key. It is for rare changes, such as a new feature or a shift of the clock. */
  everything: '*',
  /** No entry touches this key. It marks a result that contains the time or the position at which it was read. */
  moment: 'moment',

  /** The public view and the public events of one auction. */
  lot: (auctionId: string): Key => lotPrefix + auctionId,
  /** The public view of any lot of a sale. */
  prices: (saleId: string): Key => `prices ${saleId}`,
  /** The public view of any auction. */
  auctions: 'auctions',
  /** The list of lots, with their terms and statuses. */
  catalogue: (homeId: string): Key => `catalogue ${homeId}`,
  /** The terms or the status of any auction. */
  listings: 'listings',
  /** A correction of any lot or of any conditions of sale. */
  corrections: 'corrections',
  /** The withdrawal of any lot. */
  withdrawals: 'withdrawals',
  /** Any lot whose close a failure has moved. */
  movedCloses: 'moved',

  /** The terms and the staff, and whatever in the book concerns everybody. */
  sale: (homeId: string): Key => `sale ${homeId}`,
  /** A sale's version, where it rises without a change to the terms. */
  versionOf: (saleId: string): Key => `version ${saleId}`,
  /** A sale's announcement and its projector's screen. */
  evening: (saleId: string): Key => `evening ${saleId}`,
  /** The terms of any sale, and its number of lots. */
  sales: 'sales',
  paddles: (saleId: string): Key => `paddles ${saleId}`,
  allPaddles: 'paddles',
  /** The number of paddles in any sale. */
  paddleCounts: 'paddle-counts',
  book: (homeId: string): Key => `book ${homeId}`,
  books: 'books',
  /** The audit events about a sale, an auction outside a sale, or a person. */
  acts: (id: string): Key => `acts ${id}`,

  person: (personId: string): Key => `person ${personId}`,
  people: 'people',
  /** A person's bids, standings, exposure and private events. */
  bidsOf: (personId: string): Key => `bids ${personId}`,
  /** A spending limit has cut one of a person's maximums. No read uses it: it tells servers to refresh the person's watches. */
  cutsOf: (personId: string): Key => `cuts ${personId}`,
  /** The `won` events of a person's account, which every guest's page follows. */
  winsOf: (personId: string): Key => `wins ${personId}`,
  /** The `lost` events of a person's account. */
  lossesOf: (personId: string): Key => `losses ${personId}`,
  /** Anybody's bids, hidden ones included. Use it only in reads for staff. */
  allBids: 'bids',
  paddlesOf: (personId: string): Key => `paddles-of ${personId}`,
  /** Everything in any book that concerns a person. */
  accountOf: (personId: string): Key => `account ${personId}`,
  /** The same, except for issuing and paying invoices. */
  holdingsOf: (personId: string): Key => `holdings ${personId}`,

  stream: (kind: string, key: string): Key => `stream ${kind} ${key}`,
  access: 'access',
  blocks: 'blocks',
  consignors: 'consignors',
  exchange: 'exchange',
  house: 'house',
  incidents: 'incidents',
  intents: 'intents',
  recipients: 'recipients',
  recovery: 'recovery',
  revocations: 'revocations',
  sharedRecord: 'shared-record',
  texts: 'texts',
  webhooks: 'webhooks',
} as const

/** The auction that a key from `keys.lot` names. */
export const findLotOfKey = (key: Key): string | undefined =>
  key.startsWith(lotPrefix) ? key.slice(lotPrefix.length) : undefined

/** Reports a change to an auction's public view. */
export function reportLot(touched: TouchedKeys, auctionId: string): void {
  const homeId = bookIdOfAuction(auctionId)
  touched.add(keys.lot(auctionId))
  touched.add(keys.auctions)
  if (homeId !== auctionId) touched.add(keys.prices(homeId))
}

/** Reports a change to an auction's terms or status. */
export function reportListing(touched: TouchedKeys, auctionId: string): void {
  touched.add(keys.catalogue(bookIdOfAuction(auctionId)))
  touched.add(keys.listings)
}

/** Reports a change to what a book has about one person. */
export function reportAccount(touched: TouchedKeys, bookId: string, personId: string): void {
  touched.add(keys.accountOf(personId))
  touched.add(keys.book(bookId))
  touched.add(keys.books)
}

/** For a read of a sale's lots, without their bids. */
export const listCatalogueKeys = (homeId: string): Key[] => [
  keys.sale(homeId),
  keys.versionOf(homeId),
  keys.catalogue(homeId),
  keys.house,
]

/** For a read of the public views of all lots. */
export const listPriceKeys = (homeId: string): Key[] => [
  ...listCatalogueKeys(homeId),
  keys.prices(homeId),
  keys.lot(homeId),
]

/** For a read of anything in a sale and its book, except bids. */
export const listBookKeys = (homeId: string): Key[] => [
  ...listCatalogueKeys(homeId),
  keys.book(homeId),
  keys.paddles(homeId),
  keys.blocks,
  keys.consignors,
  keys.recipients,
]

/** For a read of anything in a sale, hidden bids included. */
export const listWholeSaleKeys = (homeId: string): Key[] => [
  ...listBookKeys(homeId),
  keys.prices(homeId),
  keys.lot(homeId),
  keys.allBids,
]

/** For a read across all books. */
export const allBookKeys: readonly Key[] = [
  keys.books,
  keys.sales,
  keys.allPaddles,
  keys.listings,
  keys.house,
]

/** For a read of one person's part in these books. */
export const listAccountKeys = (personId: string, bookIds: readonly string[] = []): Key[] => [
  keys.accountOf(personId),
  keys.paddlesOf(personId),
  ...bookIds.map(keys.sale),
]

/** For a read of one person's part in a book, or without a person, of the whole book. */
export const listShareKeys = (bookId: string, personId: string | undefined): Key[] =>
  personId === undefined ? listBookKeys(bookId) : listAccountKeys(personId, [bookId])

/** A longer list of people depends on all of them, which takes one key. */
const namedPeopleMax = 32

export const listPeopleKeys = (personIds: readonly string[]): Key[] =>
  personIds.length > namedPeopleMax ? [keys.people] : personIds.map(keys.person)

/** For a read of a person's standing in an auction. */
export const listStandingKeys = (auctionId: string, personId: string): Key[] => [
  keys.lot(auctionId),
  keys.bidsOf(personId),
  keys.paddlesOf(personId),
  keys.corrections,
]
