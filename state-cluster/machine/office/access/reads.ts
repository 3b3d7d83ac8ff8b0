/** The reads of the access domain. */

import { count, flag, id, list, message, optional, record, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { belongsTo } from '../../../../protocol/sales/practice.ts'
import { keys, listBookKeys } from '../../core/keys.ts'
import { type Read, readOfGroup } from '../../core/read.ts'
import { isLedBy } from '../../engine/auctions/sales/sales.ts'
import { listAccounts } from '../billing/consignors/accounts.ts'
import { findConsignor } from '../billing/consignors/commission.ts'
import { bookId, ofBook } from '../billing/ids.ts'
import { linkCutoffs, signInLink, staffMember, staffNames } from './access.ts'
import { bookFigures } from './figures.ts'
import { owedChanges } from './owed.ts'

const invitedStaff = readOfGroup({
  code: 208,
  args: record('staff', {}),
  answer: list(staffMember),
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: ({ state }) => state.access.staff,
})

/** Whether a person has a paddle in a sale that this seller does not lead, or leads a sale themselves. */
const isInOtherSales: Read<{ readonly personId: SubjectId; readonly sellerId: SubjectId }, boolean> = {
  code: 209,
  args: record('other sales', { personId: id<SubjectId>(), sellerId: id<SubjectId>() }),
  answer: flag,
  scope: () => 'all',
  dependsOn: ({ personId }) => [keys.sales, keys.paddlesOf(personId)],
  run: (sources, { personId, sellerId }) =>
    sources
      .flatMap(({ state: { sales } }) => sales.after(undefined, sales.size))
      .filter(({ id: saleId }) => belongsTo(personId, saleId))
      .some(
        (sale) =>
          isLedBy(sale, personId) || (sale.paddleOf(personId) !== undefined && !isLedBy(sale, sellerId)),
      ),
}

const unusedLink = readOfGroup({
  code: 214,
  args: record('unused link', { hash: text(64) }),
  answer: optional(signInLink),
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: ({ state }, { hash }) => state.access.links.find((link) => link.hash === hash),
})

const formerStaff = readOfGroup({
  code: 210,
  args: record('former staff', {}),
  answer: staffNames,
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: ({ state }) => state.access.former,
})

const endedLinks = readOfGroup({
  code: 211,
  args: record('ended links', { afterMs: count }),
  answer: linkCutoffs,
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: (
    {
      state: {
        access: { cutoffs },
      },
    },
    { afterMs },
  ) => cutoffs.slice(cutoffs.findLastIndex(([, ms]) => ms <= afterMs) + 1),
})

const lotsPerRead = 500

/** The consignors whom a book's accounts and lots name, draft lots included. */
const namedConsignors = readOfGroup({
  code: 212,
  args: record('named consignors', { bookId, after: optional(text(16)) }),
  answer: message('named consignors', { ids: list(id<SubjectId>()), next: optional(text()) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after, bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { ids: [] }
    const lots = book.sale?.lotsAfter(after, lotsPerRead) ?? []
    const ids = new Set(lots.flatMap((lot) => findConsignor(state, book, lot)?.id ?? []))
    if (after === undefined) for (const { consignorId } of listAccounts(book)) ids.add(consignorId)
    const next = lotOfId(lots[lotsPerRead - 1] ?? '')?.number
    return { ids: [...ids], ...(next && { next }) }
  },
})

export const accessReads = {
  invitedStaff,
  isInOtherSales,
  formerStaff,
  unusedLink,
  endedLinks,
  namedConsignors,
  bookFigures,
  owedChanges,
}
