/**
 * Keeps the last word about a closing time true. It compares a lot's close with the time that its reminder stated.
 *
 * Source: docs/internals/spec.md OUTBOX10, SUMMARY3.
 */
import { memoize } from 'es-toolkit'
import { takesBids } from '../../../protocol/auctions/last-word.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import {
  closingNoticeMs,
  hasCloseMoved,
  lotsRememberedByMail,
  type MailNotice,
  wasRemindedOfSale,
} from '../../../protocol/office/mail.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findPracticeSale } from '../../../protocol/sales/practice.ts'
import { findTraits, saleBreakMs } from '../../../protocol/sales/sale-kinds.ts'
import { createBlockCheck } from './blocked.ts'
import type { Lot, MailHistory, MailSource } from './source.ts'

export interface ClosingNews {
  readonly kind: 'CLOSING_SOON' | 'CLOSE_MOVED'
  readonly lots: readonly Lot[]
  /** Some of the lots are in a timed sale, where bidders are reminded too. */
  readonly isGathered?: boolean
  /** The reader's other lots in such a sale. Nothing follows their times yet, so the message states none. */
  readonly later?: readonly Lot[]
}

type FollowedLot = Lot & { readonly isGathered: boolean }

const findSaleId = ({ id }: Lot): SaleId | undefined => lotOfId(id)?.saleId

/** A message lists either real lots or those of one practice sale. */
export const belongsIn = ({ about }: MailNotice, lotId: AuctionId): boolean =>
  findPracticeSale(lotId) === findPracticeSale(about)

export const sortByClose = (lots: readonly Lot[]): Lot[] => [...lots].sort((a, b) => a.closesAt - b.closesAt)

function wasToldOtherTime({ closes = [] }: MailHistory, lot: Lot): boolean {
  const told = closes.find(({ auctionId }) => auctionId === lot.id)
  return told !== undefined && hasCloseMoved(told, lot)
}

/** The history after a message about `lots`. Any that is not among `reminded` gets a new reminder before its close. */
function rememberCloses(
  { closes = [], closing = [] }: MailHistory,
  lots: readonly Lot[],
  reminded: readonly Lot[],
): MailHistory {
  const isOther = (id: AuctionId): boolean => lots.every((lot) => lot.id !== id)
  const times = reminded.map(({ closesAt, extensions, id }) => ({ auctionId: id, closesAt, extensions }))
  return {
    closing: [...closing.filter(isOther), ...reminded.map(({ id }) => id)].slice(-lotsRememberedByMail),
    closes: [...closes.filter(({ auctionId }) => isOther(auctionId)), ...times].slice(-lotsRememberedByMail),
  }
}

/** The lots that a person watches, and those of timed sales on which they have a public bid. */
async function listFollowedLots(source: MailSource, personId: SubjectId): Promise<FollowedLot[]> {
  const gathersNews = memoize(async (saleId: SaleId | undefined) => {
    const sale = saleId && (await source.readSale(saleId, personId))
    return sale !== undefined && findTraits(sale).gathersNews
  })

  const lots = new Map<AuctionId, FollowedLot>()
  for (const lot of await source.listWatchedLots(personId))
    lots.set(lot.id, { ...lot, isGathered: await gathersNews(findSaleId(lot)) })
  for await (const { auction, you } of source.listOwnBids(personId))
    if (you.status !== 'none' && (await gathersNews(findSaleId(auction))))
      lots.set(auction.id, { ...auction, isGathered: true })
  return [...lots.values()]
}

/** After a long interruption, the sale's own message states the new time, once staff have had their choice. */
async function omitUnannounced(
  source: MailSource,
  { recipient }: MailNotice,
  lots: readonly Lot[],
): Promise<Lot[]> {
  const waiting = new Set<SaleId | undefined>()
  for (const saleId of new Set(lots.map(findSaleId)))
    if (saleId && (await source.readSale(saleId, recipient))?.isCloseUnannounced) waiting.add(saleId)
  return lots.filter((lot) => !waiting.has(findSaleId(lot)))
}

/** Includes lots that will need a reminder soon, so that a sale with staggered closes sends few messages. */
export async function findClosingNews(
  source: MailSource,
  notice: MailNotice,
  nowMs: number,
): Promise<{ readonly news: ClosingNews; remember(): MailHistory } | undefined> {
  const { history } = await source.readHistory(notice.recipient)
  const followed = (await listFollowedLots(source, notice.recipient)).filter(
    (lot) => lot.status === 'open' && takesBids(lot) && belongsIn(notice, lot.id),
  )

  // A blocked bidder gets no reminder, but hears that the time in an earlier reminder has changed.
  const isBlockedOn = createBlockCheck(source, notice.recipient)
  const blocks = await Promise.all(followed.map(({ id }) => isBlockedOn(id)))
  const biddable = followed.filter((_, at) => !blocks[at])

  const isSoon = (lot: Lot): boolean => lot.closesAt <= nowMs + 2 * closingNoticeMs
  const wasReminded = (lot: FollowedLot): boolean =>
    history.closing?.includes(lot.id) || (lot.isGathered && wasRemindedOfSale(history.closes ?? [], lot))
  const due = biddable.filter((lot) => isSoon(lot) && !wasReminded(lot))
  const moved = await omitUnannounced(
    source,
    notice,
    followed.filter((lot) => wasToldOtherTime(history, lot)),
  )
  const lots = followed.filter((lot) => due.includes(lot) || moved.includes(lot))
  if (lots.length === 0) return undefined

  const dueSales = new Set(due.filter(({ isGathered }) => isGathered).map(findSaleId))
  const later = biddable.filter(
    (lot) => dueSales.has(findSaleId(lot)) && !lots.includes(lot) && lot.closesAt < nowMs + saleBreakMs,
  )
  return {
    news: {
      kind: lots.every((lot) => isSoon(lot) && biddable.includes(lot)) ? 'CLOSING_SOON' : 'CLOSE_MOVED',
      lots: sortByClose(lots),
      later: sortByClose(later),
      isGathered: lots.some(({ isGathered }) => isGathered),
    },
    remember: () => rememberCloses(history, lots, lots.filter(isSoon)),
  }
}

/** The history after the message about a sale's new date, which speaks for all of its lots. `undefined` if it stays the same. */
export async function forgetMovedCloses(
  source: MailSource,
  { about, recipient }: MailNotice,
): Promise<MailHistory | undefined> {
  const { history } = await source.readHistory(recipient)
  if (history.closes === undefined) return undefined

  const moved = (await listFollowedLots(source, recipient)).filter(
    (lot) => (findSaleId(lot) ?? lot.id) === about && wasToldOtherTime(history, lot),
  )
  return moved.length === 0 ? undefined : rememberCloses(history, moved, [])
}
