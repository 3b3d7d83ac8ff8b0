/**
 * Keeps the last word about a closing time true. It compares a watched lot's close with the time that its reminder stated.
 *
 * Source: docs/internals/spec.md OUTBOX10.
 */
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import {
  closingNoticeMs,
  hasCloseMoved,
  lotsRememberedByMail,
  type MailNotice,
} from '../../../protocol/office/mail.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findPracticeSale } from '../../../protocol/sales/practice.ts'
import type { Lot, MailHistory, MailSource } from './source.ts'
import { takesBids } from './standing.ts'

export interface ClosingNews {
  readonly kind: 'CLOSING_SOON' | 'CLOSE_MOVED'
  readonly lots: readonly Lot[]
}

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

/** Includes lots that will need a reminder soon, so that a sale with staggered closes sends few messages. */
export async function findClosingNews(
  source: MailSource,
  notice: MailNotice,
  nowMs: number,
): Promise<{ readonly news: ClosingNews; remember(): MailHistory } | undefined> {
  const { history } = await source.readHistory(notice.recipient)
  const watched = (await source.listWatchedLots(notice.recipient)).filter(
    (lot) => lot.status === 'open' && takesBids(lot) && belongsIn(notice, lot.id),
  )

  const isSoon = (lot: Lot): boolean => lot.closesAt <= nowMs + 2 * closingNoticeMs
  const needsReminder = (lot: Lot): boolean => isSoon(lot) && !history.closing?.includes(lot.id)
  const lots = sortByClose(watched.filter((lot) => needsReminder(lot) || wasToldOtherTime(history, lot)))
  if (lots.length === 0) return undefined

  return {
    news: { kind: lots.every(isSoon) ? 'CLOSING_SOON' : 'CLOSE_MOVED', lots },
    remember: () => rememberCloses(history, lots, lots.filter(isSoon)),
  }
}

/** The history after the message about a sale's new date, which speaks for all of its lots. `undefined` if it stays the same. */
export async function forgetMovedCloses(
  source: MailSource,
  { recipient }: MailNotice,
  saleId: SaleId,
): Promise<MailHistory | undefined> {
  const { history } = await source.readHistory(recipient)
  if (history.closes === undefined) return undefined

  const moved = (await source.listWatchedLots(recipient)).filter(
    (lot) => lotOfId(lot.id)?.saleId === saleId && wasToldOtherTime(history, lot),
  )
  return moved.length === 0 ? undefined : rememberCloses(history, moved, [])
}
