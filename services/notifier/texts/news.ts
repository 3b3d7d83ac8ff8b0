/**
 * Decides what a text has to say now. Outbid lots and standings follow the rules of e-mail. Because texts cost money, one
 * covers all of a person's wins in a sale, and a correction goes out only if an earlier text has become untrue.
 *
 * Source: docs/internals/spec.md SMS4.
 */

import { isStillTrue, needsCorrection, takesBids } from '../../../protocol/auctions/last-word.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { NextStep } from '../../../protocol/office/billing/next-step.ts'
import type { NewClose } from '../../../protocol/office/mail.ts'
import { lotsRememberedByMail, type MailNotice } from '../../../protocol/office/mail.ts'
import { isLinkMail } from '../../../protocol/office/mail-kinds.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import { findNews, outbidPaceMs } from '../mail/news.ts'
import type { Lot, MailHistory, MailSource, OwnBid, Sale, ToldStanding } from '../mail/source.ts'
import { addTold } from '../mail/standing.ts'
import type { AcceptedText, PhoneState, TextHistory, TextSource } from './source.ts'

export interface Win {
  readonly lot: Lot
  /** For all units. */
  readonly price: number
  readonly quantity: number
}

export type Correction =
  | ({ readonly kind: 'repriced' } & Win)
  | { readonly kind: 'undone' | 'reopened' | 'leading' | 'not_leading'; readonly lot: Lot }

export type TextNews =
  | { readonly kind: 'invitation'; readonly sale: Sale | undefined }
  | { readonly kind: 'bill'; readonly next: NextStep }
  | { readonly kind: 'new_close'; readonly close: NewClose }
  | { readonly kind: 'outbid'; readonly lots: readonly Lot[]; readonly isBlocked?: boolean }
  | {
      readonly kind: 'result'
      readonly corrections: readonly Correction[]
      readonly wins: readonly Win[]
      /** Without `wins`, this corrects the place that an earlier text gave. */
      readonly toCollect?: NextStep['toCollect']
    }

/** `history` is the one to record after sending. `undefined`: there is nothing to send. */
type TextFinding =
  { readonly news: TextNews; readonly history: TextHistory } | { readonly waitMs: number } | undefined

export interface Sources {
  readonly mail: MailSource
  readonly texts: TextSource
}

/** A merge joins paddles in every past sale, whose wins are no news. */
const recentWinMs = 7 * 86_400_000

const findBookId = (id: string): string => lotOfId(id)?.saleId ?? id

export async function findTextNews(
  sources: Sources,
  notice: MailNotice,
  { groupTimeMs, history }: PhoneState,
  nowMs: number,
): Promise<TextFinding> {
  if (notice.kind === 'INVOICE') {
    const next = await sources.mail.readNextStep(notice)
    const isDue = next?.type === 'pay_by_card' || next?.type === 'pay_directly'
    return isDue ? { news: { kind: 'bill', next }, history } : undefined
  }
  if (notice.kind === 'SALE_RESCHEDULED') {
    const close = notice.newClose
    return close && close.closesAtMs > nowMs ? { news: { kind: 'new_close', close }, history } : undefined
  }
  if (notice.kind === 'COLLECTION_CHANGED') {
    const wasTold = history.wins.some(({ auctionId }) => findBookId(auctionId) === notice.about)
    const toCollect = wasTold ? await findCollection(sources, notice) : undefined
    return toCollect && { news: { kind: 'result', corrections: [], wins: [], toCollect }, history }
  }
  if (notice.kind !== 'OUTBID' && notice.kind !== 'INVITATION')
    return await findResults(sources, notice, history, nowMs)

  const readHistory = async () => ({ history: history.bidding, groupTimeMs })
  const found = await findNews({ ...sources.mail, readHistory }, notice, nowMs)
  if (found === undefined || 'waitMs' in found) return found
  const { news } = found
  if (news.kind === 'INVITATION') return { news: { kind: 'invitation', sale: news.sale }, history }
  if (news.kind !== 'OUTBID') return undefined

  const bidding = { ...history.bidding, ...found.remember?.(nowMs) }
  const { isBlocked, lots } = news
  return { news: { kind: 'outbid', lots, isBlocked }, history: { ...history, bidding } }
}

/** What the state needs in order to take a text's news back, and to have it sent again. */
export function summariseText(
  news: TextNews,
  { about, resends = 0 }: MailNotice,
): Omit<AcceptedText, 'textId'> {
  const results = news.kind === 'result' ? [...news.corrections, ...news.wins] : []
  const lots = news.kind === 'outbid' ? news.lots : results.map(({ lot }) => lot)
  return {
    kind: news.kind,
    ...(about && { about: findBookId(about) }),
    resends,
    lots: lots.map(({ id }) => id),
  }
}

/** Guests at a venue collect there, so their texts stay short. */
async function findCollection({ mail }: Sources, notice: MailNotice): Promise<NextStep['toCollect']> {
  const sale = await mail.readSale(findBookId(notice.about ?? '') as SaleId, notice.recipient)
  if (sale === undefined || findTraits(sale).hasVenue) return undefined
  return (await mail.readNextStep(notice))?.toCollect
}

function findWin({ auction: lot, you }: OwnBid): Win | undefined {
  const outcome = findOutcome(lot, you)
  return outcome?.type === 'won' ? { lot, price: outcome.total, quantity: outcome.quantity } : undefined
}

/** Compares a lot with the latest text about it. */
function findCorrection(
  own: OwnBid,
  { bidding, wins }: TextHistory,
  { kind }: MailNotice,
  isBlocked: boolean,
): Correction | undefined {
  const { auction: lot, you } = own
  const win = findWin(own)
  const toldWin = wins.find(({ auctionId }) => auctionId === lot.id)
  if (toldWin !== undefined) {
    if (!needsCorrection({ told: 'won', price: toldWin.price }, own)) return undefined
    return win ? { kind: 'repriced', ...win } : { kind: takesBids(lot) ? 'reopened' : 'undone', lot }
  }

  // A new win has a sentence of its own.
  const last = bidding.standings?.find(({ auctionId }) => auctionId === lot.id)
  if (last === undefined || you.status === 'won') return undefined
  if (kind === 'LOT_REOPENED' && last.told === 'outbid' && isStillTrue(last, own))
    return isBlocked ? undefined : { kind: 'reopened', lot }
  if (!needsCorrection(last, own)) return undefined
  if (last.told === 'leading') return { kind: 'not_leading', lot }

  // A person who has bid again since needs no text about it. After a link, the higher maximum may be their partner's.
  const beaten = bidding.outbid?.lots.find(({ auctionId }) => auctionId === lot.id)
  const hasRaised = !isLinkMail(kind) && beaten !== undefined && (you.maxBid ?? 0) > beaten.bid
  return hasRaised ? undefined : { kind: 'leading', lot }
}

/** A notice about a lot is checked against that lot, and one about a sale against all that texts have said of the sale. */
function listToldLots({ bidding, wins }: TextHistory, about: string): AuctionId[] {
  const ids = new Set([...wins, ...(bidding.standings ?? [])].map(({ auctionId }) => auctionId))
  return [...ids].filter((id) => id === about || findBookId(id) === about)
}

async function listNewWins(
  { mail, texts }: Sources,
  notice: MailNotice,
  history: TextHistory,
): Promise<Win[]> {
  const { about = '', kind, recipient } = notice
  const ids = new Set(await texts.listWins(findBookId(about), recipient))
  for (const { auctionId } of history.wins) ids.delete(auctionId)
  // The lot was in an earlier text, or is not theirs.
  if (lotOfId(about) !== undefined && !ids.has(about as AuctionId)) return []

  const wins: Win[] = []
  for (const id of ids) {
    const own = await mail.readOwnBid(id, recipient)
    const win = own && findWin(own)
    if (win === undefined) continue
    if (!isLinkMail(kind) || win.lot.closesAt > notice.atMs - recentWinMs) wins.push(win)
  }

  // The lots of a section wait until the last of them has ended.
  const waits = wins.some(({ lot }) => lot.id === about && lot.section !== undefined)
  return waits && kind !== 'WIN_REPRICED' ? [] : wins
}

async function findResults(
  sources: Sources,
  notice: MailNotice,
  history: TextHistory,
  nowMs: number,
): Promise<TextFinding> {
  const isBlocked =
    notice.kind === 'LOT_REOPENED' && (await sources.mail.isBlocked(notice.recipient, notice.about))
  const corrections: Correction[] = []
  for (const id of listToldLots(history, notice.about ?? '')) {
    const own = await sources.mail.readOwnBid(id, notice.recipient)
    const correction = own && findCorrection(own, history, notice, isBlocked)
    if (correction !== undefined) corrections.push(correction)
  }
  const wins = notice.onlyCorrects ? [] : await listNewWins(sources, notice, history)
  if (corrections.length + wins.length === 0) return undefined

  // Lots often close seconds apart, so further wins gather for a minute.
  const sentAtMs = history.winSentAtMs
  if (corrections.length === 0 && Math.abs(nowMs - sentAtMs) < outbidPaceMs)
    return { waitMs: Math.min(outbidPaceMs, sentAtMs + outbidPaceMs - nowMs) }

  const toCollect = wins.length > 0 ? await findCollection(sources, notice) : undefined
  return {
    news: { kind: 'result', corrections, wins, toCollect },
    history: remember(history, corrections, wins, nowMs),
  }
}

function remember(
  history: TextHistory,
  corrections: readonly Correction[],
  newWins: readonly Win[],
  nowMs: number,
): TextHistory {
  const named = new Set([...corrections, ...newWins].map(({ lot }) => lot.id))
  const isOther = ({ auctionId }: { readonly auctionId: AuctionId }): boolean => !named.has(auctionId)

  const stated = [...corrections.filter((one) => one.kind === 'repriced'), ...newWins]
  const wins = [
    ...history.wins.filter(isOther),
    ...stated.map(({ lot, price }) => ({ auctionId: lot.id, price })),
  ]

  const leads = corrections.flatMap(({ kind, lot }): ToldStanding[] => {
    if (kind !== 'leading' && kind !== 'not_leading') return []
    return [{ auctionId: lot.id, told: kind === 'leading' ? 'leading' : 'outbid', seq: lot.seq }]
  })
  const { outbid, standings = [] } = history.bidding
  const bidding: MailHistory = {
    standings: addTold({ standings: standings.filter(isOther) }, leads),
    // Being outbid on these lots is news again.
    ...(outbid && { outbid: { ...outbid, lots: outbid.lots.filter(isOther) } }),
  }
  return {
    bidding,
    wins: wins.slice(-lotsRememberedByMail),
    winSentAtMs: newWins.length > 0 ? nowMs : history.winSentAtMs,
  }
}
