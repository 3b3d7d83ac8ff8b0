/**
 * The read of the auctions that match one buyer's interests, for their page and for a notice.
 *
 * Source: docs/internals/spec.md MATCH5.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { vouchedOrigin } from '../../../../protocol/office/billing/marketplace-terms.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { type Read, type ReadSource, readLimit } from '../../core/read.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'

/** Auctions that one read examines in a group's index of tags, so that it delays no bid. */
const examinedMax = 20_000
/** Lots of a sale that are listed at a time. The search ends with the page that completes it. */
const lotsPerPage = 100

const queryCodec = record('matches', {
  buyerId: id<SubjectId>(),
  /** `mail` and `push`: only what the buyer's notice may name now, which is the lots of `saleId`, or else the daily notice's. */
  purpose: word({ page: 1, mail: 2, push: 3 }),
  saleId: optional(id<SaleId>()),
  limit: readLimit,
})
type Query = ValueOf<typeof queryCodec>

const matchCodec = message('match', {
  id: id<AuctionId>(),
  title: text(),
  /** Those of its tags that interest the buyer. */
  tags: list(text()),
  isScheduled: flag,
  opensAtMs: count,
  /** Absent for a lot that an auctioneer closes, and during a pause. */
  closesAtMs: optional(count),
  /** Present if its seller is independent, and nobody has vouched for them. */
  sellerName: added(text()),
})
type Match = ValueOf<typeof matchCodec>

function isOffered({ sales }: DomainState, auction: Auction): boolean {
  return !auction.hasEnded && !isPractice(auction.id) && sales.ofLot(auction)?.isHidden !== true
}

/** `first` is the state of the first group, which has the original of the register. */
function findSellerName(first: DomainState, { terms: { sellerId } }: Auction): string | undefined {
  const entry = first.consignors.get(sellerId)
  return entry?.inMarketplace && entry.origin !== vouchedOrigin ? (entry.names[0] ?? sellerId) : undefined
}

/** In the order of the catalogue. */
function findInSale(state: DomainState, saleId: SaleId, { interests }: Buyer, limit: number): Auction[] {
  const sale = state.sales.get(saleId)
  const found: Auction[] = []

  let ids = sale?.lotsAfter(undefined, lotsPerPage) ?? []
  while (sale !== undefined && ids.length > 0 && found.length < limit) {
    for (const lot of ids.map((lotId) => state.auctions.inMemory(lotId)))
      if (lot?.terms.tags.some((tag) => interests.includes(tag)) && isOffered(state, lot)) found.push(lot)
    ids = sale.lotsAfter(lotOfId(ids.at(-1) as AuctionId)?.number, lotsPerPage)
  }
  return found.slice(0, limit)
}

/** The latest first. With `period`, only the single items and independent sellers' lots that were created in it. */
function findLatest(
  first: DomainState,
  state: DomainState,
  { interests }: Buyer,
  limit: number,
  period?: { readonly sinceMs: number; readonly queuedAtMs: number },
): Auction[] {
  const { queuedAtMs = Number.POSITIVE_INFINITY, sinceMs = 0 } = period ?? {}
  const sets = interests.flatMap((tag) => {
    const { open, paused, scheduled } = state.tags.get(tag)?.auctions ?? {}
    return [open, paused, scheduled].filter((set) => set !== undefined)
  })

  const found = new Set<Auction>()
  for (const set of sets) {
    let ordinal = set.lastBefore(undefined)
    for (let left = examinedMax / sets.length, taken = 0; left > 0 && taken < limit; left--) {
      const auction = ordinal === undefined ? undefined : state.auctions.at(ordinal)
      // No auction opens before it is created, so the remaining ones are too old as well.
      if (auction === undefined || auction.opensAtMs < sinceMs) break
      ordinal = set.lastBefore(ordinal)

      const isLater = auction.status !== 'scheduled' && auction.opensAtMs > queuedAtMs
      const hasOwnNotice = lotOfId(auction.id) !== undefined && findSellerName(first, auction) === undefined
      const isLeftOut = period !== undefined && (isLater || hasOwnNotice)
      if (isLeftOut || !isOffered(state, auction)) continue
      found.add(auction)
      taken++
    }
  }
  return [...found].sort((one, other) => other.ordinal - one.ordinal).slice(0, limit)
}

function findAuctions(sources: readonly ReadSource[], buyer: Buyer, query: Query): Auction[] {
  const { limit, purpose, saleId } = query
  const states = sources.map(({ state }) => state)
  const findEverywhere = (period?: Parameters<typeof findLatest>[4]): Auction[] =>
    states
      .flatMap((state) => findLatest(states[0] as DomainState, state, buyer, limit, period))
      .sort((one, other) => other.opensAtMs - one.opensAtMs)
      .slice(0, limit)

  if (purpose === 'page') return findEverywhere()
  if (buyer.interestNotices?.isOn !== true) return []
  if (saleId !== undefined) return states.flatMap((state) => findInSale(state, saleId, buyer, limit))

  // Two notices can wait for the mail server together, and the first has then named the items.
  const { itemsNotice } = buyer.interestNotices
  if (itemsNotice === undefined) return []
  const isMailed = (itemsNotice.mailedAtMs ?? 0) >= itemsNotice.queuedAtMs
  return purpose === 'mail' && isMailed ? [] : findEverywhere(itemsNotice)
}

function viewMatch(first: DomainState, auction: Auction, { interests }: Buyer): Match {
  const { closesAtMs, opensAtMs, status, terms } = auction
  const sellerName = findSellerName(first, auction)
  return {
    id: auction.id,
    title: terms.title,
    tags: terms.tags.filter((tag) => interests.includes(tag)),
    isScheduled: status === 'scheduled',
    opensAtMs,
    ...(!terms.isLive && status !== 'paused' && { closesAtMs }),
    ...(sellerName !== undefined && { sellerName }),
  }
}

export const matches: Read<Query, readonly Match[]> = {
  code: 864,
  args: queryCodec,
  answer: list(matchCodec),
  scope: () => 'all',
  dependsOn: ({ buyerId }) => [keys.person(buyerId), keys.listings, keys.sales, keys.consignors],
  fieldKeys: () => ({ closesAtMs: keys.auctions }),
  run(sources, query) {
    const first = sources[0]?.state
    const buyer = first?.buyers.getPresent(query.buyerId)
    if (first === undefined || buyer === undefined) return []
    return findAuctions(sources, buyer, query).map((one) => viewMatch(first, one, buyer))
  },
}
