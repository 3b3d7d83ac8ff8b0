/**
 * Lists the ended lots in which a person had a part, with the latest result first.
 *
 * The person's account streams are the index: read backwards, they name the lots and give the order. Each result comes from
 * the lot and its book as they are now, so no event is replayed.
 *
 * Source: docs/internals/spec.md LIST4.
 */
import {
  added,
  count,
  id,
  list,
  mark,
  message,
  optional,
  record,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState, PrivateEvent, StreamEvent } from '../../core/domain.ts'
import { bookIdOfAuction } from '../../core/home-ids.ts'
import { keys } from '../../core/keys.ts'
import { type Read, type ReadSource, readLimit } from '../../core/read.ts'
import { AccountWalk } from './account-walk.ts'
import type { Auction } from './auction.ts'
import { standing } from './events.ts'
import { findOwnRow, findWrittenRow } from './sales/party.ts'
import { auctionViewCodec } from './view.ts'
import { standingOf, viewOf } from './views.ts'

/** A page ends early after this many events, or this many characters of descriptions. */
const eventsMax = 4_096
const textMax = 262_144

const queryCodec = record('own results', {
  /** All ids of one person. */
  personIds: list(id<SubjectId>()),
  onlyWins: optional(mark),
  saleId: optional(id<SaleId>()),
  fromMs: count,
  /** The `next` of the previous page, or empty. */
  before: list(count),
  limit: readLimit,
})
type Query = ValueOf<typeof queryCodec>

const resultCodec = message('own result', {
  auction: auctionViewCodec,
  you: standing,
  atMs: count,
  cancelledTotal: optional(count),
})
type Result = ValueOf<typeof resultCodec>

const pageCodec = message('page of own results', {
  results: list(resultCodec),
  next: optional(list(count)),
  /** The running lots on which the person has a cancelled purchase. Each becomes a result when it ends, even without a bid of theirs. */
  reopenedIds: added(list(id<AuctionId>())),
})
type Page = ValueOf<typeof pageCodec>

/** These events name a lot as a result only if it was withdrawn. They cover linked partners, and archived lots. */
const isAboutLead = ({ type }: StreamEvent): boolean => type === 'outbid' || type === 'leading'

function isWanted(event: StreamEvent, { fromMs, onlyWins, saleId }: Query): event is PrivateEvent {
  if (event.type !== 'won' && event.type !== 'lost' && event.type !== 'outbid' && event.type !== 'leading')
    return false
  if (event.atMs < fromMs || (onlyWins && event.type !== 'won')) return false
  return saleId === undefined || bookIdOfAuction(event.auctionId) === saleId
}

/** A hidden, absentee or written bid gives no standing in a lot that was withdrawn before the bid could count. */
function hadWaitingBid(state: DomainState, lot: Auction, personId: SubjectId): boolean {
  if (lot.status !== 'cancelled') return false
  const order = findOwnRow(state, lot, personId)?.order ?? 0
  return order > 0 || findWrittenRow(state, lot, personId)?.onLot?.written?.amount !== undefined
}

/** Events outlast a person's part in a lot, as when staff remove their bids or undo a link. There is then no result. */
function findResult(state: DomainState, lot: Auction, event: PrivateEvent, query: Query): Result | undefined {
  if (!lot.hasEnded || (isAboutLead(event) && lot.status !== 'cancelled')) return undefined

  const standings = query.personIds.map((personId) => standingOf(state, lot.id, personId))
  const you =
    standings.find(({ status }) => status === 'won') ??
    standings.find(({ maxBid, status }) => status === 'lost' || maxBid !== undefined) ??
    standings.find((_, at) => hadWaitingBid(state, lot, query.personIds[at] as SubjectId))
  const cancelledTotal = state.office.findCancelledTotal(state, lot, query.personIds)
  const isListed = query.onlyWins ? you?.status === 'won' : you !== undefined
  if (!isListed && cancelledTotal === undefined) return undefined

  return {
    auction: viewOf(state, lot),
    you: you ?? { status: 'none' },
    atMs: event.atMs,
    ...(cancelledTotal !== undefined && { cancelledTotal }),
  }
}

const isReopenedPurchase = (state: DomainState, lot: Auction, event: PrivateEvent, query: Query): boolean =>
  !lot.hasEnded &&
  !isAboutLead(event) &&
  state.office.findCancelledTotal(state, lot, query.personIds) !== undefined

/** Most lots send a person one result, so most pages need not look at the pages before them. */
const mayHaveLaterEvent = (state: DomainState, lot: Auction, event: PrivateEvent, query: Query): boolean =>
  query.personIds.length > 1 ||
  event.seq !== lot.seq ||
  state.office.findChangedPrice(state, lot, event.bidderId) !== undefined

function readPage(sources: readonly ReadSource[], query: Query): Page {
  const walk = new AccountWalk(sources, query)
  const results: Result[] = []
  const reopenedIds: AuctionId[] = []
  const seen = new Set<AuctionId>()
  let listedBefore: ReadonlySet<AuctionId> | undefined
  const used = { events: 0, archivedRows: 0, text: 0 }

  for (let step = walk.peek(); step !== undefined; step = walk.advance()) {
    const { event, state } = step
    const isSpent = used.archivedRows >= state.limits.archivedRowsPerPage || used.text >= textMax
    if (isSpent || ++used.events > eventsMax) return { results, reopenedIds, next: walk.cursor }
    if (!isWanted(event, query) || seen.has(event.auctionId)) continue

    seen.add(event.auctionId)
    const lot = state.auctions.get(event.auctionId)
    if (lot === undefined) continue
    if (state.auctions.inMemory(lot.id) === undefined) used.archivedRows += 1 + lot.bidders.length

    if (isReopenedPurchase(state, lot, event, query)) reopenedIds.push(lot.id)

    const result = findResult(state, lot, event, query)
    if (result === undefined) continue
    if (mayHaveLaterEvent(state, lot, event, query)) {
      listedBefore ??= new Set(
        walk.listPassed(eventsMax).flatMap((later) => (isWanted(later, query) ? later.auctionId : [])),
      )
      if (listedBefore.has(lot.id)) continue
    }

    if (results.length === query.limit) return { results, reopenedIds, next: walk.cursor }
    results.push(result)
    used.text += result.auction.item?.length ?? 0
  }
  return { results, reopenedIds }
}

/**
 * Every guest's page keeps this read open, so an ordinary bid must not make it run again.
 * The exception is a bid on a lot that the guest had bought, and that was then reopened.
 */
export const ownResults: Read<Query, Page> = {
  code: 74,
  args: queryCodec,
  answer: pageCodec,
  scope: () => 'all',
  dependsOn: ({ onlyWins, personIds }, { next, reopenedIds = [], results }) => [
    ...personIds.flatMap((one) => [keys.winsOf(one), keys.holdingsOf(one), keys.paddlesOf(one)]),
    ...(onlyWins ? [] : [keys.withdrawals, ...personIds.map(keys.lossesOf)]),
    // The exception is a cursor, which can move with any new event of the person's.
    ...(next === undefined ? [] : personIds.map(keys.bidsOf)),
    ...(results.length === 0 ? [] : [keys.corrections]),
    ...results.map(({ auction }) => keys.lot(auction.id)),
    ...reopenedIds.map(keys.lot),
  ],
  run: readPage,
}
