/** The reads for copies, moves and second ones. The server decides who may see their results. */

import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { practicePrefix } from '../../../../protocol/sales/practice.ts'
import { compact } from '../../core/compact.ts'
import { keys, listBookKeys, listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { disclosureOf } from '../../engine/auctions/sales/joining.ts'
import { lotsPerPageMax, ofSale, pageOf } from '../../engine/auctions/sales/reads.ts'
import { disclosure } from '../billing/events.ts'
import { findRelease, readMoves } from '../billing/lot-moves.ts'
import { findWinningPurchase, listRelistings } from '../billing/resale/offers.ts'
import { holderIn } from '../billing/view.ts'
import { copiedPaddles } from './commands.ts'
import { findStaffHold, isDeleted, isLeftOver } from './move-lot.ts'
import { findUnderbidder, suggestPrice } from './second-one.ts'

const saleId = id<SaleId>()
/** A lot's number. */
const cursor = optional(id())

const leftLot = message('lot without a buyer', {
  lot: id(),
  title: text(),
  isWithdrawn: flag,
  isRelisted: flag,
  release: optional(
    message('release', { moveId: id(), atMs: count, to: optional(saleId), isRecalled: optional(mark) }),
  ),
  /** Why staff hold the lot. */
  holdReason: added(text()),
})
export type LeftLot = ValueOf<typeof leftLot>

/** Among a page of a sale's lots, those that ended without a buyer. */
const leftLots = readOfGroup({
  code: 672,
  args: record('left lots', { saleId, after: cursor, limit: added(integer(1, lotsPerPageMax)) }),
  answer: message('left lots', { lots: list(leftLot), next: cursor }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listBookKeys(saleId),
  run({ state }, { after, limit = lotsPerPageMax, saleId }) {
    const book = state.books.get(saleId)
    if (book?.sale === undefined) return { lots: [] }
    const page = pageOf(state, book.sale, after, limit)
    const lots = page.lots.flatMap((lot): LeftLot[] => {
      const found = findRelease(book, lot)
      const isRelisted = listRelistings(book, lot).length > 0
      if (found === undefined && !isRelisted && !isLeftOver(book, lot)) return []
      const isWithdrawn = lot.status === 'cancelled'
      const facts = compact({
        lot: lotOfId(lot.id)?.number ?? '',
        title: lot.terms.title,
        isWithdrawn,
        isRelisted,
        holdReason: findStaffHold(state, book, lot.id)?.reason,
      })
      if (found === undefined) return [facts]
      const { bookId, lotId, lotSeq, type, ...release } = found
      return [{ ...facts, release }]
    })
    return { lots, ...page.next }
  },
})

/** The lots of other sales that this one received and has deleted since. */
const deletedReceipts = readOfGroup({
  code: 673,
  args: record('deleted receipts', { saleId }),
  answer: list(id()),
  scope: ofSale,
  dependsOn: ({ saleId }) => listBookKeys(saleId),
  run({ state }, { saleId }) {
    // A lot that has come twice counts as it came last.
    const latest = new Map(
      [...readMoves(state.books.getAny(saleId)).receipts.values()].map(({ from, lotId }) => [from, lotId]),
    )
    return [...latest].flatMap(([from, lotId]) => (isDeleted(state, lotId) ? [from] : []))
  },
})

/** A page of paddles in order of their numbers, with their own limits. */
const paddlesToCopy = readOfGroup({
  code: 674,
  args: record('paddles to copy', { saleId, after: count }),
  answer: copiedPaddles,
  scope: ofSale,
  dependsOn: ({ saleId }) => listBookKeys(saleId),
  run: ({ state }, { after, saleId }) =>
    (state.sales.get(saleId)?.paddlesAfter(after, 200) ?? []).map((paddle) => {
      const { bidderId, main } = paddle
      const { isTaxExempt, limit, number, status } = main
      return {
        bidderId,
        number,
        status,
        hasJoined: disclosureOf(paddle) === 'contact',
        ...(limit !== undefined && { limit }),
        ...(isTaxExempt && { isTaxExempt }),
        ...(main !== paddle && { isPartner: true as const }),
      }
    }),
})

/** The id that each person has now, after any merge. Absent for a person who was erased. */
const presentIds = readOfGroup({
  code: 676,
  args: record('present ids', { ids: list(id<SubjectId>(), 1_000) }),
  answer: list(message('person', { id: optional(id<SubjectId>()) })),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state: { buyers } }, { ids }) =>
    ids.map((one) => buyers.resolve(one)).map((one) => (buyers.get(one)?.isRemoved ? {} : { id: one })),
})

/** The practice guests who are copies of this person, or of a record that was merged into them. */
const practiceCopies = readOfGroup({
  code: 678,
  args: record('practice copies', { personId: id<SubjectId>() }),
  answer: list(id<SubjectId>()),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state: { buyers } }, { personId }) =>
    buyers
      .listByPrefix(practicePrefix)
      .filter(({ copyOf }) => copyOf !== undefined && buyers.resolve(copyOf) === buyers.resolve(personId))
      .map((copy) => copy.id),
})

const underbid = message('underbid', {
  lot: id(),
  title: text(),
  winningPrice: count,
  price: count,
  bidderId: id<SubjectId>(),
  paddle: optional(count),
  disclosure,
})

/** Among a page of a sale's lots, those that are sold and have an underbidder. */
const underbids = readOfGroup({
  code: 675,
  args: record('underbids', { saleId, after: cursor }),
  answer: message('underbids', { lots: list(underbid), next: cursor }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { after, saleId }) {
    const book = state.books.get(saleId)
    if (book?.sale === undefined) return { lots: [] }
    const page = pageOf(state, book.sale, after, lotsPerPageMax)
    const lots = page.lots.flatMap((lot) => {
      const first = findWinningPurchase(book, lot.id)
      const bidderId = first && findUnderbidder(state, book, lot, state.group.lastAtMs)
      if (first === undefined || bidderId === undefined) return []
      const prices = { winningPrice: first.price, price: suggestPrice(state, lot, bidderId, first) }
      return [
        { lot: first.lot ?? '', title: lot.terms.title, ...prices, bidderId, ...holderIn(book, bidderId) },
      ]
    })
    return { lots, ...page.next }
  },
})

export const copyReads = {
  deletedReceipts,
  leftLots,
  paddlesToCopy,
  practiceCopies,
  presentIds,
  underbids,
}
