/**
 * The billing domain: the books, and the purchases in them. Its sub-domains add their own events to the same books.
 *
 * Source: docs/internals/spec.md PURCHASE1 to PURCHASE7.
 */

import type { Domain } from '../../core/domain.ts'
import { BillingBooks, booksKind } from './books.ts'
import { watchPayers } from './cards/problems.ts'
import { reportBooks } from './changes.ts'
import { repairSomeTexts } from './consignors/lot-texts.ts'
import { trimWriteOffs } from './consignors/statements.ts'
import { indexOpenAccounts } from './customers/follow.ts'
import { indexOffers } from './customers/offer-index.ts'
import { deriveSome } from './derive.ts'
import * as events from './events.ts'
import { purchaseEvents } from './events.ts'
import { summariseSaleWins } from './letters/sale-wins.ts'
import { announceSectionWins } from './letters/section-wins.ts'
import { mailReceipts } from './letters/send.ts'
import { resendCorrected } from './resend-corrected.ts'
import { tellChanges } from './tell-changes.ts'

export const billing: Domain = {
  name: 'billing',
  firstCode: 240,
  streams: {
    billing: { code: 240, key: 'bookId', audience: 'house' },
    booksOf: { code: 241, key: 'bidderId', audience: 'house' },
    billingFeed: { code: 242, audience: 'house' },
    // The marketplace writes it, but a stream's code must fit in one byte.
    lotFeed: { code: 247, audience: 'house' },
  },
  events: {
    billing: purchaseEvents,
    booksOf: [events.bookJoined],
    billingFeed: [events.booksChanged],
  },
  parts: (state) => ({ books: new BillingBooks(state) }),
  rowKinds: [booksKind],
  rows: ({ books: { row } }) => (row.flags === 0 ? [] : [row]),
  loader: ({ books: { row }, changes }) => ({
    load({ value }) {
      row.load(value)
      changes.load(row)
      return true
    },
    finish: () => [],
  }),
  beginEntry(context) {
    context.state.books.beginEntry()
    deriveSome(context)
    repairSomeTexts(context)
  },
  // Nothing may be written to a book after this, so sub-domains must not write in their own `endEntry`.
  endEntry(context) {
    const { state } = context
    announceSectionWins(context)
    summariseSaleWins(context)
    if (state.books.written.length > 0) {
      trimWriteOffs(context)
      watchPayers(state, state.books.written)
      if (state.group.has('one_answer')) tellChanges(context)
      else resendCorrected(context)
      if (state.group.has('whole_gala')) mailReceipts(context)
      reportBooks(state)
    }
    indexOpenAccounts(context)
    indexOffers(context)
    state.books.endEntry(context)
  },
}
