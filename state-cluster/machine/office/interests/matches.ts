/**
 * The reads of the auctions that match one buyer's interests, for their page and for a notice.
 *
 * Source: docs/internals/spec.md MATCH2, MATCH3, MATCH5, MATCH9, MATCH10.
 */
import {
  count,
  id,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { findSaleChange, type SaleChange } from '../../../../protocol/office/match-notices.ts'
import { announcedMoveMs } from '../../../../protocol/sales/sale-modes.ts'
import { compact } from '../../core/compact.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { type Read, type ReadSource, readLimit } from '../../core/read.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import type { InterestNotices } from '../../engine/buyers/interests.ts'
import {
  findEarliestItemsMs,
  type ItemsNotice,
  type SaleNotice,
} from '../../engine/buyers/notice-channels.ts'
import { channelCodec, toldShape } from './channel-commands.ts'
import { findSaleNotice } from './channel-notices.ts'
import { MatchSearch } from './match-search.ts'
import { findSellerName, type Match, matchCodec } from './match-view.ts'
import { type FoundSale, findSale, readSaleFacts } from './sale-facts.ts'

/** Whether the house, or the staff of this sale, refuse the person's bids. A block also stops those who share the paddle. */
function isBarred({ sales }: DomainState, { id }: Buyer, found?: FoundSale): boolean {
  const paddle = found?.sale.paddleOf(id)
  if (paddle?.main.status === 'blocked' || paddle?.main.status === 'refused') return true

  const bidderIds = [id, ...(paddle?.party ?? []).map(({ bidderId }) => bidderId)]
  return bidderIds.some((bidderId) => sales.blockOf(bidderId) !== undefined)
}

/** A daily notice from before the feature `delivered_notices`. Two can wait together, and the first has then named the items. */
function findUnmailed({ itemsNotice }: InterestNotices): InterestNotices['itemsNotice'] {
  return itemsNotice && (itemsNotice.mailedAtMs ?? 0) < itemsNotice.queuedAtMs ? itemsNotice : undefined
}

const queryCodec = record('matches', {
  buyerId: id<SubjectId>(),
  /**
   * `mail` and `push` serve notices until the feature `delivered_notices` is on: the lots of `saleId`, or else those of the daily
   * notice.
   */
  purpose: word({ page: 1, mail: 2, push: 3 }),
  saleId: optional(id<SaleId>()),
  limit: readLimit,
})

export const matches: Read<ValueOf<typeof queryCodec>, readonly Match[]> = {
  code: 864,
  args: queryCodec,
  answer: list(matchCodec),
  scope: () => 'all',
  dependsOn: ({ buyerId }, found) => [
    keys.person(buyerId),
    keys.listings,
    keys.sales,
    keys.consignors,
    keys.blocks,
    keys.paddlesOf(buyerId),
    ...found.map(({ id }) => keys.lot(id)),
  ],
  run(sources, { buyerId, limit, purpose, saleId }) {
    const first = sources[0]?.state
    const buyer = first?.buyers.getPresent(buyerId)
    if (first === undefined || buyer === undefined) return []

    const search = new MatchSearch(sources, buyer, limit)
    if (purpose === 'page') return search.listLatest()

    const notices = buyer.interestNotices
    if (notices?.isOn !== true || isBarred(first, buyer, saleId && findSale(sources, saleId))) return []
    if (saleId !== undefined) return search.listInSale(saleId)

    const daily = purpose === 'mail' ? findUnmailed(notices) : notices.itemsNotice
    return daily ? search.listItems({ sinceMs: daily.sinceMs, untilMs: daily.queuedAtMs }) : []
  },
}

const noticeQueryCodec = record('notice of matches', {
  buyerId: id<SubjectId>(),
  channel: channelCodec,
  /** Absent for the daily notice. */
  saleId: optional(id<SaleId>()),
  limit: readLimit,
})

const noticeCodec = message('news of matches', {
  /** In a correction, only the lots that now close earlier. */
  matches: list(matchCodec),
  /** What to record once the notice is delivered. Absent if there is no news. */
  told: optional(record('told matches', toldShape)),
  change: optional(
    word<SaleChange>({ new_date: 1, new_place: 2, called_off: 3, ended: 4, resumed: 5, earlier_lot: 6 }),
  ),
  place: optional(text()),
  /** One of the reader's matches has its own closing time, which is before the sale's date. */
  hasEarlierLot: optional(mark),
  /** Present if the sale's seller is independent. */
  sellerName: optional(text()),
  /** The outbox position of the last push message that was delivered. */
  toldBy: optional(count),
  nowMs: count,
})
type Notice = ValueOf<typeof noticeCodec>
type News = Omit<Notice, 'nowMs' | 'toldBy'>

const noNews: News = { matches: [] }

interface Reader {
  readonly sources: readonly ReadSource[]
  readonly first: DomainState
  readonly buyer: Buyer
  readonly search: MatchSearch
}

function findSaleNews({ buyer, first, search, sources }: Reader, saleId: SaleId, last?: SaleNotice): News {
  const found = findSale(sources, saleId)
  const facts = readSaleFacts(found)
  // The end of a sale invites nobody to bid.
  if (facts.end === undefined && isBarred(first, buyer, found)) return noNews

  const dateMs = facts.closesAtMs ?? facts.nextCloseMs ?? facts.opensAtMs ?? 0
  const recordsEarlierLot = first.group.has('recorded_messages')
  const saleChange = last?.told && findSaleChange(last.told, facts, first.group.lastAtMs)
  const isEarlierLotNews =
    recordsEarlierLot && last?.told !== undefined && !last.told.hasEarlierLot && !saleChange
  const earlier = isEarlierLotNews ? search.listInSale(saleId, dateMs - announcedMoveMs) : []
  const change = earlier.length > 0 ? 'earlier_lot' : saleChange

  const matches = last?.told === undefined ? search.listInSale(saleId) : earlier
  if (change === undefined && matches.length === 0) return noNews

  const hasEarlierLot = search.listInSale(saleId, dateMs - 1).length > 0 || undefined
  return compact({
    matches,
    change,
    told: { saleId, facts: recordsEarlierLot ? compact({ ...facts, hasEarlierLot }) : facts },
    place: found?.sale.terms.place,
    hasEarlierLot,
    sellerName: found && findSellerName(first, found.sale),
  })
}

function findItemsNews({ buyer, first, search, sources }: Reader, last?: ItemsNotice): News {
  if (first.group.lastAtMs < findEarliestItemsMs(last) || isBarred(first, buyer)) return noNews

  const earlier = buyer.interestNotices && findUnmailed(buyer.interestNotices)
  const starts = [last?.sinceMs, earlier?.sinceMs].filter((ms) => ms !== undefined)
  const matches = search.listItems({
    seen: last?.seen,
    sinceMs: Math.min(...starts),
    edited: last?.edited ?? [],
  })
  if (matches.length === 0) return noNews

  const seen = sources.map(({ state }) => state.auctions.made.auctions)
  return { matches, told: { items: { seen, named: matches.map(({ id }) => id) } } }
}

/** What a queued notice has to say now. Needs the feature `delivered_notices`. */
export const matchNotice: Read<ValueOf<typeof noticeQueryCodec>, Notice> = {
  code: 874,
  args: noticeQueryCodec,
  answer: noticeCodec,
  scope: () => 'all',
  dependsOn: () => [keys.moment],
  run(sources, { buyerId, channel, limit, saleId }) {
    const { state: first } = sources[0] as ReadSource
    const nowMs = first.group.lastAtMs
    const buyer = first.buyers.getPresent(buyerId)
    if (buyer?.interestNotices?.isOn !== true) return { ...noNews, nowMs }

    const notices = buyer.interestNotices[channel]
    const ofSale = saleId && findSaleNotice(notices, saleId)
    const last = saleId === undefined ? notices?.items : ofSale
    // The merge lets this notice wait again under the person's id, and the two must not be sent side by side.
    if (buyer.id !== buyerId && last !== undefined) return { ...noNews, nowMs }

    const reader = { sources, first, buyer, search: new MatchSearch(sources, buyer, limit) }
    const news =
      saleId === undefined ? findItemsNews(reader, notices?.items) : findSaleNews(reader, saleId, ofSale)
    return compact({ ...news, toldBy: last?.toldBy, nowMs })
  },
}
