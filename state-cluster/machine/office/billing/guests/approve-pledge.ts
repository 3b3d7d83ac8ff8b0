/**
 * approve_pledge: puts a pledge that waits for staff on its giver's bill. A repeat changes nothing.
 *
 * Replies: giving_record · sale_not_found · terms_invalid (`id`) · state_changed (`declined`, `removed`, `stock`) · bidder_blocked ·
 * not_admitted · amount_invalid · limit_exceeded. Event: invoice_line_added. Source: docs/internals/spec.md GUEST4.
 */
import { refuse, refuseState } from '../../../core/refuse.ts'
import { refuseBlocked } from '../../../engine/auctions/sales/bidder-checks.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { givingOf } from '../giving/giving.ts'
import { chargeTax } from '../giving/lines.ts'
import { addPledge } from '../giving/pledge.ts'
import { recordId } from '../ids.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import { heldPledgesOf } from './held-pledges.ts'

export const approvePledgeCommand = declareBookCommand('approve_pledge', 577, { id: recordId }).as({
  run(context, command) {
    const { id, subject: by } = command
    return withStaffBook(context, command, (book) => {
      const { byId, waiting } = heldPledgesOf(book)
      const giving = givingOf(book)
      const held = byId.get(id)
      if (held === undefined) return refuseField('id')
      if (giving.byId.has(id)) return { ok: true, type: 'giving_record', id, isRepeat: true }
      if (!waiting.has(id)) return refuseState('declined')
      const { offeringId = '', payerId, price, quantity = 1 } = held
      const item = giving.items.get(offeringId)
      if (offeringId !== '' && item === undefined && !giving.appeals.has(offeringId))
        return refuseState('removed')
      if (item?.stock !== undefined && quantity > item.stock - giving.tallyOf(offeringId).count)
        return refuseState('stock')
      const giver = book.paddleOf(payerId)?.main
      if (giver?.status !== 'approved') return refuse('not_admitted')
      const taxed = chargeTax(giver, item?.taxable === true, price)
      if (taxed === undefined) return refuse('amount_invalid')
      return (
        refuseBlocked(context.state, payerId) ??
        addPledge(context, book, giver, { ...held, ...taxed, by }, id)
      )
    })
  },
})
