/**
 * Decides what a queued notice has to say now. A notice only prompts a look at the current state, so one that is no longer
 * true is dropped, and one message covers all of a person's outbid or closing lots.
 */

import { hasBookAbovePrice, takesAdvanceBids } from '../../../protocol/auctions/advance-bids.ts'
import { findStanding, isStillTrue, needsCorrection } from '../../../protocol/auctions/last-word.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import type { NextStep } from '../../../protocol/office/billing/next-step.ts'
import type { NewClose } from '../../../protocol/office/mail.ts'
import { lotsRememberedByMail, type MailNotice } from '../../../protocol/office/mail.ts'
import { isCallNotice, isLinkMail, messageRules } from '../../../protocol/office/mail-kinds.ts'
import { billOf } from '../../../protocol/sales/charges.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { createBlockCheck } from './blocked.ts'
import { type CallNews, findCallNews } from './calls.ts'
import { belongsIn, type ClosingNews, findClosingNews, forgetMovedCloses, sortByClose } from './closing.ts'
import { findMatchNews, type MatchNews } from './matches.ts'
import type { InvitationDetails, Lot, MailHistory, MailSource, OwnBid, Sale } from './source.ts'
import { addTold, findStandingNews, type StandingNews } from './standing.ts'

export const outbidPaceMs = 60_000
/** Allowance for the difference between the clocks of two Raft groups. */
const groupSkewMs = 5_000

export type News =
  | ({ readonly kind: 'INVITATION'; readonly sale: Sale | undefined } & Partial<InvitationDetails>)
  | { readonly kind: 'PADDLE_APPROVED'; readonly sale: Sale; readonly paddle: number }
  | { readonly kind: 'OUTBID'; readonly lots: readonly Lot[]; readonly isBlocked: boolean }
  | ClosingNews
  | CallNews
  | MatchNews
  | {
      readonly kind: 'WON_AUCTION' | 'WIN_REPRICED'
      readonly lot: Lot
      readonly price: number
      /** Present for a lot of several units, or one that the reader bought twice. `price` is for all of them. */
      readonly quantity?: number
      readonly hasCharges: boolean
      readonly next?: NextStep | undefined
    }
  | StandingNews
  | { readonly kind: 'NEW_CLOSE'; readonly close: NewClose }
  | { readonly kind: 'PADDLE_SHARED'; readonly sale: Sale; readonly partners: readonly string[] }
  | { readonly kind: 'COLLECTION_CHANGED'; readonly sale: Sale; readonly place: string | undefined }
  | { readonly kind: 'MAXIMUM_CUT'; readonly lot: Lot; readonly maxBid: UnitPrice }
  | { readonly kind: 'MAXIMUM_RESTORED'; readonly lot: Lot; readonly maxBid: UnitPrice }
  | { readonly kind: 'LOT_CORRECTED'; readonly own: OwnBid; readonly isBlocked: boolean }
  | { readonly kind: 'CONDITIONS_CORRECTED' | 'SALE_RESCHEDULED' | 'PADDLE_SWAPPED'; readonly sale: Sale }

/**
 * The result of looking for news, or `undefined` if there is nothing to send. `remember` gives the history to
 * record after sending.
 */
export type Finding =
  | { readonly news: News; readonly remember?: (sentAtMs: number) => MailHistory }
  | { readonly waitMs: number; readonly reason?: string }
  | undefined

export async function findNews(source: MailSource, notice: MailNotice, nowMs: number): Promise<Finding> {
  const { kind, about, recipient } = notice
  if (kind === 'OUTBID') return await findOutbid(source, notice, nowMs)
  if (kind === 'MAXIMUM_CUT') return await findCut(source, notice)
  if (kind === 'MAXIMUM_RESTORED') return await findRestored(source, notice)
  if (kind === 'CLOSING_SOON') return await findClosingNews(source, notice, nowMs)
  if (isCallNotice(kind)) return await findCallNews(source, notice)
  if (kind === 'NEW_MATCHES' || kind === 'MATCHES_CORRECTED')
    return await findMatchNews(source, notice, nowMs)
  if (notice.newClose !== undefined) return await findNewClose(source, notice, notice.newClose, nowMs)
  if (messageRules[kind].topic === 'standing') {
    const found = await findStandingNews(source, notice)
    return found === 'outbid' ? await findOutbid(source, notice, nowMs) : found
  }
  if (kind === 'WON_AUCTION' || kind === 'WIN_REPRICED') {
    const own = await source.readOwnBid(about as AuctionId, recipient)
    if (own === undefined || findStanding(own).told !== 'won') return undefined
    const { auction: lot, you } = own
    const outcome = findOutcome(lot, you)
    const won = outcome?.type === 'won' ? outcome : undefined
    // For a lot that closed before the feature `one_answer`, only the notice has the price of one of several buyers.
    const price = won?.total ?? notice.price ?? 0
    const units = won && (lot.allocations !== undefined || won.quantity > 1) && { quantity: won.quantity }
    // One message covers all lots of a section or a timed sale, when the last of them has ended.
    if (kind === 'WON_AUCTION' && (lot.section !== undefined || (await source.isSummarised(notice))))
      return undefined
    const hasCharges = await addsCharges(source, lot, price, notice)
    return { news: { kind, lot, price, ...units, hasCharges, next: await source.readNextStep(notice) } }
  }
  if (kind === 'LOT_CORRECTED') {
    const own = await source.readOwnBid(about as AuctionId, recipient)
    // A later correction has a notice of its own, which covers this one.
    const isLatest = (own?.auction.corrections?.at(-1)?.atMs ?? 0) <= notice.atMs
    if (own?.you.corrected?.version === undefined || !isLatest) return undefined
    return { news: { kind, own, isBlocked: await source.isBlocked(recipient, about) } }
  }
  return await findSaleNews(source, notice)
}

/** A cut is no news once the reader has won the lot or raised the maximum again, and a called lot is sold before anybody could read it. */
async function findCut(source: MailSource, { about, recipient }: MailNotice): Promise<Finding> {
  const own = await source.readOwnBid(about as AuctionId, recipient)
  if (own === undefined) return undefined

  const { auction: lot, you } = own
  const isCalled = lot.live && !takesAdvanceBids(lot)
  if (!you.isCapped || you.maxBid === undefined || isCalled) return undefined
  if (you.status === 'won' || lot.status === 'cancelled') return undefined
  // A cut can explain why a sealed bid lost, but it never moves an English lot below its reserve.
  if (lot.status === 'passed' && lot.format === 'english') return undefined
  return { news: { kind: 'MAXIMUM_CUT', lot, maxBid: you.maxBid } }
}

/** It corrects the message about a cut, so it goes out for a called lot too. A result or an outbid notice replaces it. */
async function findRestored(source: MailSource, { about, recipient }: MailNotice): Promise<Finding> {
  const own = await source.readOwnBid(about as AuctionId, recipient)
  if (own === undefined) return undefined

  const { auction: lot, you } = own
  if (you.status !== 'winning' || you.isCapped || you.maxBid === undefined) return undefined
  return { news: { kind: 'MAXIMUM_RESTORED', lot, maxBid: you.maxBid } }
}

async function findNewClose(
  source: MailSource,
  notice: MailNotice,
  close: NewClose,
  nowMs: number,
): Promise<Finding> {
  if (close.closesAtMs <= nowMs) return undefined
  const history = await forgetMovedCloses(source, notice)
  return { news: { kind: 'NEW_CLOSE', close }, ...(history && { remember: () => history }) }
}

async function findSaleNews(source: MailSource, notice: MailNotice): Promise<Finding> {
  const { kind, about, recipient } = notice
  const sale = about === undefined ? undefined : await source.readSale(about as SaleId, recipient)
  if (kind === 'INVITATION') {
    const details = sale && (await source.readInvitation?.(sale.id, recipient))
    return about !== undefined && !sale ? undefined : { news: { kind, sale, ...details } }
  }
  if (kind === 'COLLECTION_CHANGED') {
    const toCollect = (await source.readNextStep(notice))?.toCollect
    return sale && toCollect && { news: { kind, sale, place: toCollect.place } }
  }
  if (kind === 'PADDLE_SWAPPED') return sale && { news: { kind, sale } }
  if (sale !== undefined && isLinkMail(kind)) {
    const partners = await source.readPartnerNames(sale.id, recipient)
    // A merge of one person's records joins paddles too.
    if (kind === 'PADDLE_SHARED' && partners.length === 0) return undefined
    return { news: { kind: 'PADDLE_SHARED', sale, partners } }
  }
  if (kind === 'CONDITIONS_CORRECTED') return sale && { news: { kind, sale } }
  if (kind === 'SALE_RESCHEDULED' && sale !== undefined) {
    const history = await forgetMovedCloses(source, notice)
    return { news: { kind, sale }, ...(history && { remember: () => history }) }
  }
  if (kind !== 'PADDLE_APPROVED' || sale?.paddle === undefined) return undefined
  return { news: { kind, sale, paddle: sale.paddle } }
}

async function addsCharges(
  source: MailSource,
  lot: Lot,
  price: number,
  { recipient }: MailNotice,
): Promise<boolean> {
  const saleId = lotOfId(lot.id)?.saleId
  const charges = saleId && (await source.readSale(saleId, recipient))?.charges
  return Boolean(lot.lotFee) || (charges !== undefined && billOf(charges, price)?.total !== price)
}

/**
 * An auctioneer sells a called lot before anybody could read "outbid", a blocked bidder cannot bid again, and a bidder whose
 * written bid is above the price need not. In these cases, the bidder gets that message only if it corrects an earlier message.
 */
function isOutbidNews(own: OwnBid, { standings }: MailHistory, isBlocked: boolean): boolean {
  const { auction: lot, you } = own
  const isCalled = lot.live && !takesAdvanceBids(lot)
  if (!isBlocked && !isCalled && !hasBookAbovePrice(lot, you)) return true

  const last = standings?.find(({ auctionId }) => auctionId === lot.id)
  return last !== undefined && needsCorrection(last, own)
}

async function findOutbid(source: MailSource, notice: MailNotice, nowMs: number): Promise<Finding> {
  const { history, groupTimeMs } = await source.readHistory(notice.recipient)
  const last = history.outbid
  // `coversUntilMs` is about real lots only.
  const isReal = !isPractice(notice.about)
  if (last !== undefined && Math.abs(nowMs - last.sentAtMs) < outbidPaceMs)
    return isReal && notice.atMs < last.coversUntilMs - groupSkewMs
      ? undefined
      : { waitMs: Math.min(outbidPaceMs, last.sentAtMs + outbidPaceMs - nowMs) }
  const isBlockedOn = createBlockCheck(source, notice.recipient)
  const beaten: OwnBid[] = []
  for await (const own of source.listOwnBids(notice.recipient)) {
    if (!isStillTrue({ told: 'outbid' }, own) || !belongsIn(notice, own.auction.id)) continue
    if (isOutbidNews(own, history, await isBlockedOn(own.auction.id))) beaten.push(own)
    if (beaten.length === lotsRememberedByMail) break
  }
  // Being outbid on a lot is news again only after the reader has bid again.
  const told = new Map(last?.lots.map(({ auctionId, bid }) => [auctionId, bid]))
  const fresh = beaten.filter(({ auction, you }) => told.get(auction.id) !== (you.maxBid ?? 0))
  if (fresh.length === 0) return undefined
  const lots = [
    ...beaten.map(({ auction, you }) => ({ auctionId: auction.id, bid: you.maxBid ?? 0 })),
    ...(last?.lots.filter(({ auctionId }) => !belongsIn(notice, auctionId)) ?? []),
  ].slice(0, lotsRememberedByMail)
  const coversUntilMs = isReal ? groupTimeMs : (last?.coversUntilMs ?? 0)
  const blocks = await Promise.all(fresh.map(({ auction }) => isBlockedOn(auction.id)))
  return {
    news: {
      kind: 'OUTBID',
      lots: sortByClose(fresh.map(({ auction }) => auction)),
      isBlocked: blocks.includes(true),
    },
    remember: (sentAtMs) => ({
      outbid: { sentAtMs, coversUntilMs, lots },
      standings: addTold(
        history,
        fresh.map(({ auction }) => ({ auctionId: auction.id, told: 'outbid', seq: 0 })),
      ),
    }),
  }
}
