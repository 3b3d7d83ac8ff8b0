/** The reads of arrivals, of what waits for staff, and of a guest's own bill. */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  record,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { findTraits } from '../../../../../protocol/sales/sale-kinds.ts'
import { keys, listBookKeys, listShareKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { listBilledInvoices, sumOpenInvoices } from '../cards/charge.ts'
import { findDepositToRefund } from '../deposits/due.ts'
import { givingOf } from '../giving/giving.ts'
import { pledgeView, viewHeldPledge } from '../giving/reads.ts'
import { bookId, ofBook } from '../ids.ts'
import { findBillPosition } from '../invoices/position.ts'
import { accountView } from '../invoices/view.ts'
import { viewAccount, viewInvoice } from '../invoices/views.ts'
import { resolveParty } from '../shared-bills.ts'
import { listArrivals } from './arrivals.ts'
import { findUnpaidCover } from './card-fee.ts'
import { heldPledgesOf } from './held-pledges.ts'

const person = id<SubjectId>()
const waitingShown = 100

const arrivals = readOfGroup({
  code: 576,
  args: record('arrivals', { bookId }),
  answer: list(message('arrival', { guestId: person, atMs: count, insteadOf: added(person) })),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId }) {
    const book = state.books.get(bookId)
    return book === undefined ? [] : listArrivals(book)
  },
})

/** The oldest pledges that wait for staff. */
const waitingPledges = readOfGroup({
  code: 577,
  args: record('waiting pledges', { bookId, payerId: optional(person) }),
  answer: list(pledgeView),
  scope: ofBook,
  dependsOn: ({ bookId, payerId }) => listShareKeys(bookId, payerId),
  run({ state }, { bookId, payerId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const { byPayer, waiting } = heldPledgesOf(book)
    const held =
      payerId === undefined
        ? [...waiting.values()]
        : resolveParty(book, payerId).memberIds.flatMap((one) => byPayer.get(one) ?? [])
    return held
      .filter(({ id }) => waiting.has(id))
      .slice(0, waitingShown)
      .map((one) => viewHeldPledge(book, one))
  },
})

/** Only for the guest, because `mayWinMore` counts hidden bids. */
const ownBill = readOfGroup({
  code: 578,
  args: record('own bill', { bookId, guestId: person }),
  answer: optional(
    message('own bill', {
      account: accountView,
      unpaidCover: count,
      mayWinMore: flag,
      asksForGifts: flag,
      isShared: added(mark),
    }),
  ),
  scope: ofBook,
  dependsOn: ({ bookId, guestId }, bill) => [
    ...listShareKeys(bookId, guestId),
    keys.bidsOf(guestId),
    // A deposit is due back once the last lot has ended.
    ...(bill?.account.deposit || bill?.isShared ? [keys.catalogue(bookId)] : []),
  ],
  run({ state }, { bookId, guestId }) {
    const book = state.books.get(bookId)
    const paddle = book?.paddleOf(guestId)?.main
    const account = book && viewAccount(state, book, resolveParty(book, guestId).billedId)
    if (book === undefined || account === undefined) return undefined
    const { isFundraiser } = findTraits(book.sale?.terms ?? {})
    const { appeals, donations = appeals.size > 0 || isFundraiser } = givingOf(book)
    const unpaidCover = (paddle && findUnpaidCover(book, paddle.bidderId)?.total) ?? 0
    const party = resolveParty(book, account.bidderId)
    const invoices = listBilledInvoices(book, party).map((one) => viewInvoice(state, book, one))
    // A partner's deposit does not pay the shared bill, so it is not in that account.
    const ownDeposit = party.hasPartner(guestId) ? findDepositToRefund(state, book, guestId) : 0
    const depositToRefund = addCapped(account.depositToRefund ?? 0, ownDeposit)
    return {
      account: {
        ...account,
        invoices,
        position: findBillPosition(book, party),
        ...(depositToRefund > 0 && { depositToRefund }),
      },
      unpaidCover,
      mayWinMore: paddle?.party.some(({ claimed }) => claimed > 0) === true,
      asksForGifts: donations,
      ...(party.partnerIds.length > 0 && { isShared: true as const }),
    }
  },
})

/** The amount of one card payment for all of a payer's invoices. */
const openInvoicesTotal = readOfGroup({
  code: 579,
  args: record('total of open invoices', { bookId, payerId: person }),
  answer: count,
  scope: ofBook,
  dependsOn: ({ bookId, payerId }) => listShareKeys(bookId, payerId),
  run: ({ state }, { bookId, payerId }) => sumOpenInvoices(state.books.getAny(bookId), payerId, 'checkout'),
})

export const guestReads = { arrivals, openInvoicesTotal, ownBill, waitingPledges }
