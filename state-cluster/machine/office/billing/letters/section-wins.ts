/**
 * Queues one message for each winner when the last lot of a section has ended.
 *
 * Events, at the end of any log entry: wins_announced. Source: docs/internals/spec.md LETTER4.
 */

import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Sale } from '../../../engine/auctions/sales/sales.ts'
import { listUnfinishedLots } from '../../../engine/auctions/sales/sections/terms.ts'
import type { Book, BookPart } from '../book.ts'
import { bookIdOfAuction } from '../ids.ts'
import { isWinHeld } from '../resale/notices.ts'
import { resolveParty } from '../shared-bills.ts'
import { winsAnnounced } from './records.ts'
import { queueLetters } from './send.ts'

interface Win {
  readonly id: string
  readonly auctionId: AuctionId
  readonly bidderId: SubjectId
  readonly replaces?: string
}

/** Both are by the id of the purchase. A correction of an announced win is not announced again. */
const wins: BookPart<{
  readonly waiting: Map<string, Win>
  readonly told: Map<string, SubjectId | undefined>
}> = {
  create: () => ({ waiting: new Map(), told: new Map() }),
  fold({ told, waiting }, event) {
    if (event.type === 'purchase_voided') waiting.delete(event.purchaseId)
    else if (event.type === 'wins_announced')
      for (const id of event.purchaseIds) {
        told.set(id, waiting.get(id)?.bidderId)
        waiting.delete(id)
      }
    else if (event.type !== 'purchase_recorded') return
    else if (told.get(event.replaces ?? '') === event.bidderId) told.set(event.id, event.bidderId)
    else waiting.set(event.id, event)
  },
}

/** An edit can move the last open lot out of its section. */
const endings: ReadonlySet<string> = new Set([
  'auction_sold',
  'auction_passed',
  'auction_cancelled',
  'auction_edited',
])

export function announceSectionWins(context: ApplyContext): void {
  const { books, sales } = context.state
  const ids = books.written
    .filter(({ type }) => type === 'purchase_recorded' || type === 'win_hold_set')
    .map(({ bookId }) => bookId)
  for (const event of context.events)
    if (endings.has(event.type) && 'auctionId' in event)
      ids.push(bookIdOfAuction(event.auctionId as AuctionId))
  if (ids.length === 0 || !books.isReady) return
  for (const id of new Set(ids)) {
    const sale = sales.get(id as SaleId)
    if (sale?.terms.sections !== undefined) announceInSale(context, sale)
  }
}

function announceInSale(context: ApplyContext, sale: Sale): void {
  const { state } = context
  const book = state.books.getAny(sale.id)
  const waiting = [...book.part(wins).waiting.values()].filter((one) => !isWinHeld(book, one))
  if (waiting.length === 0) return
  const open = new Set(listUnfinishedLots(state, sale).map(({ terms }) => terms.section))
  const sectionOf = waiting.map(({ auctionId }) => state.auctions.inMemory(auctionId)?.terms.section)
  for (const { id, title } of sale.terms.sections ?? []) {
    const won = open.has(id) ? [] : waiting.filter((_, at) => sectionOf[at] === id)
    if (won.length === 0) continue
    const cause = book.write(context, winsAnnounced, { title, purchaseIds: won.map((one) => one.id) })
    const news = state.group.has('own_records') ? won.filter((one) => !wasToldBefore(book, one)) : won
    queueLetters(context, 'SECTION_WON', cause, [...new Set(news.map(({ bidderId }) => bidderId))])
  }
}

/** Whether a merge or a link has only moved a win that was announced under another id. */
function wasToldBefore(book: Book, { bidderId, replaces = '' }: Win): boolean {
  const toldId = book.part(wins).told.get(replaces)
  return toldId !== undefined && resolveParty(book, bidderId).has(toldId)
}
