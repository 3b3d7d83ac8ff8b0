/**
 * correct_value: staff replace a purchase with one that has another fair market value. The buyer owes the same.
 *
 * Replies: purchases_changed · sale_not_found · state_changed (the purchase is void) · terms_invalid.
 * Events: those of a void and a purchase; an audit event.
 *
 * Source: docs/internals/spec.md RESALE1.
 */

import { count, optional } from '../../../../../lib/wire/codec.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { publishStaffAct } from '../../../engine/house/acts.ts'
import { isLive } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { factsOfPurchase } from '../purchases.ts'
import { reason } from './commands.ts'
import { refuseField } from './purchase-checks.ts'
import { resell, withdrawOvertaken } from './resell.ts'

/** Without `value`, the purchase has no fair market value. */
export const correctValueCommand = declareBookCommand('correct_value', 287, {
  purchaseId: recordId,
  value: optional(count),
  reason,
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { purchaseId: replaces, reason, subject: by, value } = command
    const old = book.purchase(replaces)
    if (old === undefined) return refuse('sale_not_found')
    if (!isLive(old)) return refuseState('void')
    if (old.hasUnknownCharges) return refuseField('unknown_charges')
    if (old.value === value) return refuseField('unchanged')
    const { auctionId, bidderId, hasConsent, price, quantity } = old
    const auction = context.state.auctions.get(auctionId)
    const lot = { ...factsOfPurchase(old), ...(auction && { seq: auction.seq, epoch: auction.epoch }), value }
    const same = { bidderId, hasConsent, price, quantity, charges: old }
    const { id } = resell(context, book, { ...same, lot, replaces, by, reason, via: 'correction' })
    if (auction !== undefined) withdrawOvertaken(context, book, auction, by)
    publishStaffAct(context, command, auctionId)
    return { ok: true, type: 'purchases_changed', voided: [replaces], created: [id] }
  },
})
