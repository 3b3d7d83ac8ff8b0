/** Describes an auction that matches a buyer's interests, for their page and for a notice. Source: docs/internals/spec.md MATCH5. */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import {
  collectLotWords,
  hasAllWords,
  type InterestWords,
} from '../../../../protocol/auctions/interest-words.ts'
import { detailsOf, thumbnailOf } from '../../../../protocol/auctions/lot-details.ts'
import { listWholeWords } from '../../../../protocol/auctions/search-words.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { describeEntry, platformId } from '../../../../protocol/office/billing/marketplace-terms.ts'
import {
  decideStanding,
  isKnownOperator,
  type Listing,
  type SellerFacts,
} from '../../../../protocol/sales/seller-standing.ts'
import { compact } from '../../core/compact.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { visibleBids } from '../../engine/auctions/visibility.ts'

const priceCodec = record('price of a match', {
  amount: count,
  currency: text(),
  multiplier: optional(count),
  /** The amount is the current bid. */
  hasBids: flag,
  /** The amount is the present one of a price that falls by itself. */
  isFalling: optional(mark),
})

/** A state node of release 0.11.0 leaves out the fields from `interests` on. */
export const matchCodec = message('match', {
  id: id<AuctionId>(),
  title: text(),
  /** Its tags that have a word of a matching interest. */
  tags: list(text()),
  isScheduled: flag,
  opensAtMs: count,
  /** Absent for a lot that an auctioneer closes, and during a pause. */
  closesAtMs: optional(count),
  /** Present if its seller is independent, and nobody has vouched for them. */
  sellerName: added(text()),
  /** The buyer's interests that it matches. */
  interests: added(list(text())),
  price: added(priceCodec),
  /** The address of its first picture. */
  picture: added(text()),
})
export type Match = ValueOf<typeof matchCodec>

export interface ParsedInterest {
  readonly interest: string
  readonly words: InterestWords
}

/** An auction, and the state of its group. */
export interface Found {
  readonly state: DomainState
  readonly auction: Auction
}

/** The name of an independent seller. An unknown one may be an operator. `first` is the state of the first group. */
export function findSellerName(first: DomainState, listing: Listing): string | undefined {
  const { sellerId } = listing
  if (decideStanding(viewSellerFacts(first), listing) !== 'independent') return undefined
  return first.consignors.get(sellerId)?.names[0] ?? first.buyers.get(sellerId)?.name ?? sellerId
}

function viewSellerFacts({ access, consignors, group, house }: DomainState): SellerFacts {
  const { earlierSellers: earlier, operatorIds = [] } = house
  return {
    hasFee: consignors.get(platformId)?.inMarketplace === true,
    trustsEarlier: !group.has('own_sales') || group.lastAtMs < (earlier?.trustedUntilMs ?? 0),
    isOperator: (id) => isKnownOperator(id, operatorIds, earlier),
    wasInvited: (id) =>
      access.staff.some((one) => one.id === id) || access.former.some(([one]) => one === id),
    findEntry: (id) => describeEntry(consignors.get(id)),
  }
}

interface Parsed {
  readonly version: number
  readonly words: ReadonlySet<string>
  readonly tags: readonly { readonly name: string; readonly words: readonly string[] }[]
  readonly picture: string | undefined
}

/** Thousands of notices name the same lots, so each version of a lot is parsed once. */
const parsedLots = new WeakMap<Auction, Parsed>()

function findPicture(item: string | undefined): string | undefined {
  try {
    const image = item === undefined ? undefined : detailsOf(JSON.parse(item)).images?.[0]
    return image && thumbnailOf(image)
  } catch {
    // The state machine does not check that an item is JSON.
    return undefined
  }
}

function parseLot(auction: Auction): Parsed {
  const { item, tags, version } = auction.terms
  const known = parsedLots.get(auction)
  if (known?.version === version) return known

  const parsed = {
    version,
    words: collectLotWords(auction.terms),
    tags: tags.map((name) => ({ name, words: listWholeWords(name) })),
    picture: findPicture(item),
  }
  parsedLots.set(auction, parsed)
  return parsed
}

export function listMatchedInterests(
  auction: Auction,
  interests: readonly ParsedInterest[],
): ParsedInterest[] {
  const lotWords = parseLot(auction).words
  return interests.filter(({ words }) => hasAllWords(lotWords, words))
}

function viewPrice({ auction, state }: Found): ValueOf<typeof priceCodec> {
  const { currency, multiplier, openingBid } = auction.terms
  const { askingBid, price } = visibleBids(auction, state.group.lastAtMs)
  const isFalling = price === undefined && auction.clock !== undefined
  return compact({
    amount: price ?? (isFalling ? askingBid : openingBid),
    currency,
    multiplier,
    hasBids: price !== undefined,
    isFalling: isFalling || undefined,
  })
}

export function viewMatch(first: DomainState, found: Found, interests: readonly ParsedInterest[]): Match {
  const { auction } = found
  const { closesAtMs, opensAtMs, status, terms } = auction
  const { picture, tags } = parseLot(auction)
  const matched = listMatchedInterests(auction, interests)
  const isWanted = (word: string): boolean =>
    matched.some(({ words }) => words.some((forms) => forms.includes(word)))

  return compact({
    id: auction.id,
    title: terms.title,
    tags: tags.filter(({ words }) => words.some(isWanted)).map(({ name }) => name),
    isScheduled: status === 'scheduled',
    opensAtMs,
    closesAtMs: terms.isLive || status === 'paused' ? undefined : closesAtMs,
    sellerName: findSellerName(first, found.state.sales.ofLot(auction) ?? terms),
    interests: matched.map(({ interest }) => interest),
    price: viewPrice(found),
    picture,
  })
}
