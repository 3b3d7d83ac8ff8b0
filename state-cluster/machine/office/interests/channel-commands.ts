/**
 * note_news: lets a notice of new or edited lots wait for these buyers, on each channel that reaches them.
 * note_sale_change: lets a correction wait for these readers of a sale's notice.
 * note_told: records what a delivered notice said.
 *
 * Replies: done. Events: none. `queue_matches` in commands.ts puts the notices that are due into the outbox.
 * Source: docs/internals/spec.md MATCH2, MATCH3, MATCH9.
 */
import { count, id, list, optional, record, word } from '../../../../lib/wire/codec.ts'
import { subscriptionOf } from '../../../../protocol/auctions/web-push.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { type NoticeChannel, noticeChannels } from '../../../../protocol/office/match-notices.ts'
import { declareCommand } from '../../core/command.ts'
import type { DomainState, Reply } from '../../core/domain.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { type ChannelNotices, saleFactsCodec } from '../../engine/buyers/notice-channels.ts'
import {
  addCause,
  type Cause,
  findSaleNotice,
  isNewsOnChannel,
  markTold,
  noNotices,
} from './channel-notices.ts'

/** Buyers whose rows one command changes. More would make the bids behind it wait. */
export const buyersPerCommandMax = 100

const done: Reply = { ok: true, type: 'done' }

export const channelCodec = word<NoticeChannel>({ mail: 1, push: 2 })

export const newsShape = {
  /** The channels that the deployment has. */
  channels: list(channelCodec, noticeChannels.length),
  saleId: optional(id<SaleId>()),
  fromMs: count,
  editedId: optional(id<AuctionId>()),
}

export const toldShape = {
  saleId: optional(id<SaleId>()),
  facts: optional(saleFactsCodec),
  items: optional(record('told items', { seen: list(count), named: list(id<AuctionId>()) })),
}

export function setChannel(
  { buyers }: DomainState,
  buyer: Buyer,
  channel: NoticeChannel,
  notices: ChannelNotices,
): void {
  if (buyer.interestNotices !== undefined)
    buyers.setInterestNotices(buyer, { ...buyer.interestNotices, [channel]: notices })
}

/** This only saves work. Delivery decides who may get a message. */
function hasAddress(buyer: Buyer, channel: NoticeChannel): boolean {
  const { contact, endpoint = '', endpoints = [], isAddressRefused } = buyer
  if (channel === 'mail') return contact?.email !== undefined && !contact.mailOptOut && !isAddressRefused
  return [endpoint, ...endpoints.map(({ url }) => url)].some(subscriptionOf)
}

export function listChannelsToTell(
  buyer: Buyer | undefined,
  news: Cause & { readonly channels: readonly NoticeChannel[] },
): NoticeChannel[] {
  const notices = buyer?.interestNotices
  if (buyer === undefined || notices?.isOn !== true) return []
  // A notice from before the feature counted when it was queued.
  if (notices.sales.some(({ saleId }) => saleId === news.saleId)) return []

  return news.channels.filter(
    (channel) => isNewsOnChannel(notices[channel] ?? noNotices, news) && hasAddress(buyer, channel),
  )
}

const noteNewsCommand = declareCommand('note_news', 868, {
  buyerIds: list(id<SubjectId>(), buyersPerCommandMax),
  ...newsShape,
}).as({
  mayRepeat: true,
  run({ state }, command) {
    for (const buyer of command.buyerIds.flatMap((buyerId) => state.buyers.getPresent(buyerId) ?? []))
      for (const channel of listChannelsToTell(buyer, command)) {
        const { itemsNotice, [channel]: notices = noNotices } = buyer.interestNotices ?? {}
        const earlierMs = itemsNotice && Math.max(itemsNotice.queuedAtMs, itemsNotice.mailedAtMs ?? 0)
        setChannel(state, buyer, channel, addCause(notices, command, earlierMs))
      }
    return done
  },
})

const noteSaleChangeCommand = declareCommand('note_sale_change', 869, {
  buyerIds: list(id<SubjectId>(), buyersPerCommandMax),
  saleId: id<SaleId>(),
}).as({
  mayRepeat: true,
  run({ atMs, state }, { buyerIds, saleId }) {
    for (const buyer of buyerIds.flatMap((buyerId) => state.buyers.getPresent(buyerId) ?? []))
      for (const channel of noticeChannels) {
        const notices = buyer.interestNotices?.isOn ? buyer.interestNotices[channel] : undefined
        if (notices !== undefined && findSaleNotice(notices, saleId) !== undefined)
          setChannel(state, buyer, channel, addCause(notices, { saleId, fromMs: atMs }))
      }
    return done
  },
})

const noteToldCommand = declareCommand('note_told', 870, {
  buyerId: id<SubjectId>(),
  channel: channelCodec,
  ...toldShape,
  /** For push: the position of the notice's outbox entry. */
  toldBy: optional(count),
}).as({
  mayRepeat: true,
  run({ atMs, state }, command) {
    const buyer = state.buyers.getPresent(command.buyerId)
    const notices = buyer?.interestNotices?.[command.channel] ?? noNotices
    if (buyer !== undefined) setChannel(state, buyer, command.channel, markTold(notices, command, atMs))
    return done
  },
})

export const channelCommands = [noteNewsCommand, noteSaleChangeCommand, noteToldCommand] as const
