/** The conditions on records of money that go beyond an operation's permission. Source: docs/reference/permissions.md. */

import type { SalePermission } from '../../../protocol/http/permissions.ts'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import type { PaperKind } from '../../../protocol/office/billing/giving-terms.ts'
import type { BillingBookView } from '../../../state-cluster/index.ts'
import { findReserveEditFault } from '../../engine/access/hidden-reserve.ts'
import { may, type Principal } from '../../engine/access/policy.ts'
import { type Rules, refuseRole, refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { owns } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Resources } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { explainLinkRefusal, refuseLinking, refuseUnlinking } from '../directory/link-rules.ts'
import { findScope } from './consignor-scope.ts'
import { findBook } from './find-book.ts'
import { isItemCashier } from './item-cashiers.ts'
import { needsRightToCorrect } from './paddle-swap.ts'

/** The papers that show more than the public may see. */
const alsoNeeded: Partial<Record<PaperKind, SalePermission>> = {
  'paddle-list': 'paddles.read',
  'auctioneers-book': 'desk.read',
  'consignment-receipts': 'statements.read',
}

/** The guard admits both owners of an invoice, but its payee has no business with the payer's card. */
function refusePayee(call: Call, _: unknown, { book, invoice }: Resources['invoice']): Verdict {
  const isPayer = [invoice.bidderId, ...(invoice.sharedWith ?? [])].some((id) => owns(call.identity, id))
  return isPayer || may(call.identity, 'payments.record', book)
    ? undefined
    : problemAnswer('invoice_not_found')
}

/** The donors' details are private fields of lots, which a cashier does not see. */
const refuseDonorLetters = ({ identity, params }: Call, _: unknown, book: BillingBookView): Verdict =>
  params['kind'] === 'donors' && !may(identity, 'results.export', book)
    ? refuseStaff('letters to donors need the permission results.export')
    : undefined

export const billingRules: Rules = {
  openCardCheckout: refusePayee,
  checkCardPayment: refusePayee,
  checkSavedCard: ({ identity }, { bidderId }, book) =>
    bidderId === undefined || owns(identity, bidderId) || may(identity, 'paddles.read', book)
      ? undefined
      : refuseStaff(),
  movePayment: ({ identity }, _, { book }) =>
    isItemCashier(identity, book)
      ? refuseStaff("only the seller or an operator can move a single item's payment: undo it instead")
      : undefined,
  showLetter: refuseDonorLetters,
  setLetter: refuseDonorLetters,
  resetLetter: refuseDonorLetters,
  previewLetter: refuseDonorLetters,
  printLetters: refuseDonorLetters,
  sendLetters: refuseDonorLetters,
  getPaper({ identity, params }, _, book) {
    const needed = alsoNeeded[params['kind'] as PaperKind]
    return needed === undefined || may(identity, needed, book)
      ? undefined
      : refuseStaff(`this paper needs the permission ${needed}`)
  },
  // A packing slip shows no money, and the policy of its orders decides who may print it.
  getPickUpList: ({ identity, query }, _, book) =>
    query.orders !== undefined || may(identity, 'money.read', book)
      ? undefined
      : refuseStaff('the pick-up list needs the permission money.read'),
  async admitBidder(call, { taxExempt }) {
    if (taxExempt === undefined) return undefined
    const book = await findBook(call)
    return 'headers' in book || may(call.identity, 'invoices.adjust', book)
      ? undefined
      : refuseStaff('a tax exemption needs the permission invoices.adjust')
  },
  addConsignor: async (call) =>
    (await findScope(call.cluster, identityOf(call))).mayAdd
      ? undefined
      : refuseRole('your jobs do not include consignors: ask a manager'),
  async linkPeople(call, { bidderId, withId: intoId }, { id: bookId }) {
    const refusal = await refuseLinking(call.cluster, identityOf(call), { bookId, bidderId, intoId })
    return refusal && refuseStaff(explainLinkRefusal(refusal))
  },
  async unlinkPerson(call, _, { id: bookId }) {
    const bidderId = call.params['subject'] as SubjectId
    if (!isId(bidderId)) return undefined
    const refusal = await refuseUnlinking(call.cluster, identityOf(call), { bookId, bidderId })
    return refusal && refuseStaff(explainLinkRefusal(refusal))
  },
  swapPaddles: async (call, swap, book) =>
    !may(call.identity, 'purchases.correct', book) && (await needsRightToCorrect(call, swap, book))
      ? refuseStaff('staff have entered bids or pledges under these numbers: ask a manager of the sale')
      : undefined,
  async relistAuction(call, changes) {
    const fault = await findReserveEditFault(call, call.params['id'] as AuctionId, changes)
    return fault === undefined ? undefined : refuseStaff(fault)
  },
}

/** A bidder lists only the purchases of their own paddle. */
export const refuseOtherPaddle = (own: number | undefined, asked: number | undefined): Verdict =>
  own === undefined || (asked ?? own) !== own ? refuseStaff() : undefined

/** One side of a customer's position in one book. */
interface Position {
  readonly book: BillingBookView
  readonly side: 'invoices' | 'statement'
}

export const mayChange = (who: Principal, { book, side }: Position): boolean =>
  side === 'statement'
    ? may(who, 'payouts.record', book)
    : may(who, 'payments.record', book) && may(who, 'refunds.record', book)

/** For a transfer that finds no debt which the caller may change. */
export const refuseTransfer = (): HttpAnswer => refuseStaff('you may not record payments in these sales')

export const refuseUndo = (who: Principal, parts: readonly Position[]): Verdict =>
  parts.every((part) => mayChange(who, part))
    ? undefined
    : refuseStaff('it reaches a sale in which you may not correct payments: ask an operator')
