/**
 * Keeps the last word about a lot true. After a correction, it compares where a bidder stands now with what mail last told them.
 *
 * Source: docs/internals/spec.md NOTICE1 to NOTICE3.
 */

import {
  findStanding,
  type LotStanding,
  needsCorrection,
  takesBids,
} from '../../../protocol/auctions/last-word.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotsRememberedByMail, type MailNotice } from '../../../protocol/office/mail.ts'
import type { Lot, MailHistory, MailSource, OwnBid, ToldStanding } from './source.ts'

type Told = ToldStanding['told']

export type StandingNews =
  | { readonly kind: 'WIN_UNDONE' | 'BIDS_REMOVED'; readonly lot: Lot; readonly takesBids: boolean }
  | {
      readonly kind: 'REOPENED'
      readonly lot: Lot
      readonly isLeading: boolean
      readonly isBlocked?: boolean
    }
  | { readonly kind: 'LEADING' | 'LOST' | 'WITHDRAWN' | 'REPLACED'; readonly lot: Lot }

/** The history's standings, with these in place of earlier ones for the same lots. */
export function addTold({ standings = [] }: MailHistory, added: readonly ToldStanding[]): ToldStanding[] {
  const others = standings.filter((one) => added.every(({ auctionId }) => auctionId !== one.auctionId))
  return [...others, ...added].slice(-lotsRememberedByMail)
}

/** A notice from before a relisting is about the lot that was withdrawn. */
const findNoticedStanding = (own: OwnBid, { seq = 0 }: MailNotice): LotStanding =>
  (own.auction.relistedSeq ?? 0) > seq ? 'withdrawn' : findStanding(own).told

/** Releases that recorded no standings still listed the lots of the latest outbid message. */
function findTold({ outbid, standings }: MailHistory, id: AuctionId): ToldStanding | undefined {
  const wasOutbid = outbid?.lots.some(({ auctionId }) => auctionId === id)
  return (
    standings?.find(({ auctionId }) => auctionId === id) ??
    (wasOutbid ? { auctionId: id, told: 'outbid', seq: 0 } : undefined)
  )
}

/** `outbid` stands for the usual outbid message. */
function chooseNews(
  { kind, seq = 0 }: MailNotice,
  own: OwnBid,
  now: Told,
  last: ToldStanding | undefined,
): StandingNews | 'outbid' | undefined {
  const lot = own.auction
  const isOpen = takesBids(lot)
  const isCovered = last?.told === now && last.seq > 0 && last.seq >= seq
  if (kind === 'WIN_UNDONE' && (!isOpen || now === 'withdrawn')) return { kind, lot, takesBids: false }
  if (now === 'withdrawn') {
    const isNews = kind === 'LOT_WITHDRAWN' ? !isCovered : last !== undefined && last.told !== now
    return isNews ? { kind: lot.status === 'cancelled' ? 'WITHDRAWN' : 'REPLACED', lot } : undefined
  }
  if (isCovered) return undefined
  if (isOpen && (kind === 'WIN_UNDONE' || kind === 'LOT_REOPENED'))
    return { kind: 'REOPENED', lot, isLeading: now === 'leading' }
  if (kind === 'BIDS_REMOVED' && now !== 'leading') return { kind, lot, takesBids: isOpen }
  if (last === undefined || last.told === now) return undefined
  if (now === 'none') return isOpen ? { kind: 'BIDS_REMOVED', lot, takesBids: true } : undefined

  if (!needsCorrection(last, own)) return undefined
  return now === 'outbid' ? now : { kind: now === 'leading' ? 'LEADING' : 'LOST', lot }
}

export async function findStandingNews(
  source: MailSource,
  notice: MailNotice,
): Promise<{ readonly news: StandingNews; remember(): MailHistory } | 'outbid' | undefined> {
  const auctionId = notice.about as AuctionId
  const own = await source.readOwnBid(auctionId, notice.recipient)
  const now = own && findNoticedStanding(own, notice)
  // A win has its own message.
  if (own === undefined || now === undefined || now === 'won') return undefined
  const { history } = await source.readHistory(notice.recipient)
  const news = chooseNews(notice, own, now, findTold(history, auctionId))
  if (news === undefined || news === 'outbid') return news
  // Removing a hidden bid is no event of the lot, so the next removal must not look like this one.
  const seq = notice.kind === 'BIDS_REMOVED' && now === 'none' ? 0 : own.auction.seq
  const { outbid } = history
  const lots = outbid?.lots.filter((one) => now === 'outbid' || one.auctionId !== auctionId) ?? []
  return {
    news:
      news.kind === 'REOPENED'
        ? { ...news, isBlocked: await source.isBlocked(notice.recipient, auctionId) }
        : news,
    remember: () => ({
      standings: addTold(history, [{ auctionId, told: now, seq }]),
      ...(outbid && { outbid: { ...outbid, lots } }),
    }),
  }
}
