/**
 * Gathers the wins of a timed sale while its lots are closing, and then queues one summary for each winner.
 *
 *     won while others close ──► waiting ──► announced, once no lot is about to close
 *
 * Any other win, such as a second chance on the next day, keeps its own message.
 * Events, at the end of any log entry: wins_gathered, wins_announced. Source: docs/internals/spec.md SUMMARY1, SUMMARY2.
 */

import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { saleBreakMs } from '../../../../../protocol/sales/sale-kinds.ts'
import type { ApplyContext, StreamEvent } from '../../../core/domain.ts'
import type { Sale } from '../../../engine/auctions/sales/sales.ts'
import { type Book, type BookPart, isLive, type Purchase } from '../book.ts'
import { isWinHeld } from '../resale/notices.ts'
import { winsAnnounced, winsGathered } from './records.ts'
import { queueLetters } from './send.ts'

/** Unless lots close in turn, they end together or at any time of day. A win then waits only for those that end this soon. */
const shortBreakMs = 15 * 60_000
/** The lots after the latest to end, among which the next close usually is. */
const likelyLots = 8

/** Both are by the id of the purchase. A correction of a waiting win waits too. */
export const gathered: BookPart<{
  readonly waiting: Set<string>
  readonly announcedAtMs: Map<string, number>
}> = {
  create: () => ({ waiting: new Set(), announcedAtMs: new Map() }),
  fold({ announcedAtMs, waiting }, event) {
    if (event.type === 'wins_gathered') for (const id of event.purchaseIds) waiting.add(id)
    if (event.type === 'purchase_recorded' && waiting.has(event.replaces ?? '')) waiting.add(event.id)
    if (event.type === 'wins_announced' && event.isSale) {
      waiting.clear()
      for (const id of event.purchaseIds) announcedAtMs.set(id, event.atMs)
    }
  },
}

/** The lot of an event after which its sale may have nothing left to wait for. */
function findSettledLot(event: StreamEvent): AuctionId | undefined {
  switch (event.type) {
    case 'auction_sold':
    case 'auction_passed':
    case 'auction_cancelled':
    case 'auction_paused':
    case 'auction_edited':
      return event.auctionId
    case 'auction_extended':
      return event.reason === 'operator' ? event.auctionId : undefined
    default:
      return undefined
  }
}

export function summariseSaleWins(context: ApplyContext): void {
  const { books, group, sales } = context.state
  let changed: Set<Sale> | undefined
  for (const event of context.events) {
    const lotId = findSettledLot(event)
    const saleId = lotId && lotOfId(lotId)?.saleId
    const sale = saleId && sales.get(saleId)
    if (sale) changed = (changed ?? new Set<Sale>()).add(sale)
  }
  if (changed === undefined || !books.isReady || !group.has('timed_sales')) return

  for (const sale of changed) if (summarisesWins(sale)) summariseInSale(context, sale)
}

function summariseInSale(context: ApplyContext, sale: Sale): void {
  const { auctions, books } = context.state
  const book = books.getAny(sale.id)
  const newIds = books.written.flatMap((event) => {
    if (event.type !== 'purchase_recorded' || event.bookId !== sale.id || event.replaces !== undefined)
      return []
    return auctions.inMemory(event.auctionId)?.terms.section === undefined ? [event.id] : []
  })
  const waitingIds = [...book.part(gathered).waiting, ...newIds]
  if (waitingIds.length === 0) return

  if (isStillClosing(context, sale)) {
    if (newIds.length > 0) book.write(context, winsGathered, { purchaseIds: newIds })
    return
  }

  const isAlone = waitingIds.length === 1 && newIds.length === 1
  if (isAlone) return

  const won = waitingIds.flatMap((id) => book.purchase(id) ?? []).filter((one) => mayBeTold(book, one))
  const purchaseIds = won.map(({ id }) => id)
  const cause = book.write(context, winsAnnounced, { title: sale.terms.title, purchaseIds, isSale: true })
  queueLetters(context, 'SECTION_WON', cause, listWinners(sale, won))
}

/** A single lot that is paused or postponed holds nothing up. */
function isStillClosing({ atMs, state }: ApplyContext, sale: Sale): boolean {
  const breakMs = sale.terms.closesEveryMs === undefined ? shortBreakMs : saleBreakMs
  function isAwaited(id: AuctionId): boolean {
    const lot = state.auctions.inMemory(id)
    if (lot === undefined || lot.hasEnded || lot.terms.section !== undefined) return false
    // Closing a whole sale early takes several entries.
    if (sale.isBusy || sale.pausedAtMs !== undefined) return true
    return lot.status !== 'paused' && lot.closesAtMs <= atMs + breakMs
  }
  return (
    sale.lotsAfter(sale.lastOver, likelyLots).some(isAwaited) ||
    sale.lotsAfter(undefined, sale.lots.size).some(isAwaited)
  )
}

const mayBeTold = (book: Book, purchase: Purchase): boolean => isLive(purchase) && !isWinHeld(book, purchase)

/** Whether the buyer has been sent news of this win, and it still stands. */
export const isAnnounced = (book: Book, purchase: Purchase): boolean =>
  mayBeTold(book, purchase) && !book.part(gathered).waiting.has(purchase.id)

/** Everybody on the buyers' paddles, once each. */
function listWinners(sale: Sale, purchases: readonly Purchase[]): SubjectId[] {
  const people = purchases.flatMap(
    ({ bidderId }) => sale.paddleOf(bidderId)?.party.map(({ person }) => person.bidderId) ?? [bidderId],
  )
  return [...new Set(people)]
}

/** Messages about wins say where to collect, so a change goes to everybody who has had one. */
export function tellCollectionChange(context: ApplyContext, sale: Sale): void {
  const { atMs, state } = context
  if (!state.group.has('timed_sales') || !state.books.isReady) return
  const owner = state.servers.leastLoaded()?.id
  if (owner === undefined) return

  const book = state.books.getAny(sale.id)
  const told = book.purchases.filter((one) => isAnnounced(book, one))
  const auctionId = sale.id as string as AuctionId
  context.searched(told.length)
  for (const recipient of listWinners(sale, told))
    context.queue({
      owner,
      kind: 'COLLECTION_CHANGED',
      atMs,
      recipient,
      auctionId,
      seq: undefined,
      price: undefined,
    })
}

/** Only a timed sale does. Old logs depend on this rule, so it does not ask the table of kinds, which is free to change. */
export function summarisesWins({ terms }: Sale): boolean {
  return terms.mode === undefined
}
