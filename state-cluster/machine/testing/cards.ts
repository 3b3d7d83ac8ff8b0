/** A sale whose buyers can be charged in one line, for tests and for a recorded history. */

import type { GroupId } from '../../../protocol/ids.ts'
import { decodeEntry, type EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import type { ChargeDecided, ReturnDecided } from '../office/billing/cards/commands.ts'
import { cardReads } from '../office/billing/cards/reads.ts'
import type { PaymentProblemView, PurchaseStanding } from '../office/billing/cards/view.ts'
import { consignor } from './consignors.ts'
import { InvoiceRoom } from './invoices.ts'
import { saleId } from './room.ts'
import { Sale } from './sale.ts'

export class CardRoom extends InvoiceRoom {
  tell(type: string, fields: object): Reply {
    return this.ask({ type, bookId: saleId, ...fields } as unknown as Command)
  }

  /** `id` is that of a purchase or of an invoice. */
  charge({ id }: { readonly id: string }, more: object = {}): ChargeDecided {
    const target = id.includes(':i') ? { invoiceId: id } : { purchaseId: id }
    const fields = { ...target, provider: 'stripe', kind: 'charge', hasLooked: false, ...more }
    return this.tell('begin_charge', fields) as ChargeDecided
  }

  report({ attempt }: ChargeDecided, status: string, more: object = {}): Reply {
    return this.tell('record_attempt', { attemptId: attempt?.id, status, ...more })
  }

  /** Reports a payment: by default of the attempt's amount, with the attempt's metadata. */
  paid({ attempt }: Partial<ChargeDecided>, reference: string, more: object = {}): Reply {
    const { amount, id: attemptId, invoiceId, lots = '', payerId, purchaseId } = attempt ?? {}
    const purpose = { amount, attemptId, invoiceId, lots, payerId, purchaseId }
    const currency = this.state.sales.get(saleId)?.terms.currency
    const fields = { ...purpose, provider: 'stripe', method: 'card', reference, currency, ...more }
    return this.tell('record_provider_payment', fields)
  }

  refund(payment: string, request: string, more: object = {}): ReturnDecided {
    return this.tell('begin_refund', { payment, request, ...more }) as ReturnDecided
  }

  returned(payment: string, reference: string, status: string, amount: number, more: object = {}): Reply {
    return this.tell('record_return', { payment, reference, status, amount, ...more })
  }

  saveCard(payerId: string): Reply {
    return this.tell('save_card', {
      payerId,
      card: { customerId: 'cus_1', cardId: 'pm_1', brand: 'visa', last4: '4242' },
    })
  }

  standingOf({ id: purchaseId }: { readonly id: string }): PurchaseStanding | undefined {
    return cardReads.purchaseStanding.run([this.group.source], { bookId: saleId, purchaseId })
  }

  problems(): readonly PaymentProblemView[] {
    return cardReads.paymentProblems.run([this.group.source], { groupId: 0 as GroupId, after: '' }).problems
  }

  /** Resolves the first problem. */
  resolve(action: string, more: object = {}): Reply {
    return this.onBook('resolve_problem', { problemId: this.problems()[0]?.id, action, ...more })
  }
}

/** Uses every command and event of the cards domain. */
export function playCards(): EntryTuple[] {
  const room = new CardRoom({ requiresCard: true })
  room.enter('ann', 'bob')
  room.saveCard('ann')
  room.saveCard('bob')
  room.paid(room.charge(room.sell('1', 'ann')), 'pi_1')
  room.sell('2', 'ann', 4_000)
  const invoice = room.invoice('ann')
  room.report(room.charge(invoice), 'declined', { reference: 'pi_2', reason: 'Insufficient funds' })
  const page = room.charge(invoice, { kind: 'checkout' })
  room.report(page, 'open', { pageId: 'cs_1' })
  room.pay(invoice, 500)
  room.paid(page, 'pi_3')
  const refundId = room.refund('pi_3', 'first').record?.id
  room.returned('pi_3', 're_1', 'failed', 500, { refundId })
  room.returned('pi_1', 'dp_1', 'lost', 1_000, { dueAtMs: 5 })
  room.resolve('dismiss', { note: 'Written off' })
  room.ask({ type: 'begin_timeline', timeline: 'restored' })
  room.sell('3', 'bob')
  room.paid({}, 'pi_4', { payerId: 'ann', lots: '3', amount: 900 })
  room.paid({}, 'pi_5', { bookId: 'forgotten', payerId: 'ann', amount: 900 })
  return room.entries
}

/** Uses every command and event of the feature `lot_handovers`. */
export function playHandovers(): EntryTuple[] {
  const room = new CardRoom()
  const reason = 'A slip'
  const { id: purchaseId, total: amount } = room.sell('1', 'ann')
  room.paid({}, 'staff-1', { purchaseId, amount, payerId: 'ann', provider: 'staff', method: 'cheque' })
  room.tell('record_shipment', { purchaseId, status: 'with_carrier' })
  for (const number of ['2', '3', '4'])
    room.onBook('release_purchase', { purchaseId: room.sell(number, 'bob').id, isReleased: true, reason })
  room.onBook('merge_paddles', { from: 1, into: 2, reason })

  const { id: invoiceId, payments } = room.invoice('bob')
  room.onBook('record_collection', { invoiceId, isCollected: true })
  room.tell('record_shipment', { purchaseId, status: 'delivered' })
  room.onBook('undo_payment', {
    invoiceId,
    paymentId: payments[0]?.id,
    cause: 'bounced',
    reason,
    uncollects: true,
  })
  return room.entries
}

/** Uses the command and the event of the feature `simulation_undo`, on an invoiced lot and on two that are not. */
export function playSimulationUndo(): EntryTuple[] {
  const upgrade = new Sale()
  const released = Array.from({ length: featureNumbers.public_pickup }, (_, at) => at + 1)
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  upgrade.ask({ type: 'configure_house', settings, features: [...released, featureNumbers.simulation_undo] })

  const room = new CardRoom()
  const purchaseIds = ['ann', 'bob', 'bob'].map((buyer, at) => {
    const purchase = room.sell(String(at + 1), buyer)
    room.paid(room.charge(purchase, { provider: 'simulated' }), `pay-${at}`, { provider: 'simulated' })
    room.tell('record_shipment', { purchaseId: purchase.id, status: 'delivered' })
    return purchase.id
  })
  room.invoice('ann')
  for (const [at, purchaseId] of purchaseIds.entries())
    room.onBook('undo_simulation', { purchaseId, reason: 'Only simulated', deliveredBy: `order-${at}` })
  return [...upgrade.entries, ...room.entries]
}

/** Uses the command and the event of the feature `held_lots`, and renews a release that a dispute has overtaken. */
export function playHolds(): EntryTuple[] {
  const upgrade = new Sale()
  const features = Array.from({ length: featureNumbers.held_lots }, (_, at) => at + 1)
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  upgrade.ask({ type: 'configure_house', settings, features })

  const room = new CardRoom()
  for (const [at, buyer] of ['ann', 'bob'].entries()) {
    const purchase = room.sell(String(at + 1), buyer)
    const { id: purchaseId, total } = purchase
    room.onBook('release_purchase', { purchaseId, isReleased: true })
    room.paid(room.charge(purchase), `pi_${at}`)
    room.returned(`pi_${at}`, `dp_${at}`, 'open', total)
    room.onBook('release_purchase', { purchaseId, isReleased: true })
    room.onBook('hold_purchase', { purchaseId, isHeld: true, reason: 'Chipped' })
    room.onBook('hold_purchase', { purchaseId, isHeld: false })
  }
  return [...upgrade.entries, ...room.entries]
}

/** Uses every command, event and field of the feature `lasting_holds`. */
export function playLastingHolds(): EntryTuple[] {
  const upgrade = new Sale()
  const features = Array.from({ length: featureNumbers.interest_notices }, (_, at) => at + 1)
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  upgrade.ask({ type: 'configure_house', settings, features: [...features, featureNumbers.lasting_holds] })

  const room = new CardRoom()
  for (const [at, buyer] of ['ann', 'bob'].entries()) {
    const purchase = room.sell(String(at + 1), buyer)
    const { id: purchaseId, total } = purchase
    room.onBook('release_purchase', { purchaseId, isReleased: true, holds: ['unpaid'], amount: total })
    room.paid(room.charge(purchase), `pi_${at}`)
    room.returned(`pi_${at}`, `dp_${at}`, 'open', total)
    const farDisputes = [{ key: 'other:r1 open', amount: 500, isLost: false }]
    room.onBook('release_purchase', { purchaseId, isReleased: true, isForAllLots: true, farDisputes })
    room.onBook('hold_purchase', { purchaseId, isHeld: true, reason: 'Chipped' })
    room.onBook('hold_purchase', { purchaseId, isHeld: false })
    room.tell('record_packing', { purchaseId, addressVersion: `${buyer}/0` })
    room.tell('record_shipment', { purchaseId, status: 'pick_up_asked' })
    room.tell('repeat_shipment', { purchaseId, orderId: `order-${at}`, by: 'sam' })
    room.onBook('cancel_purchase', { purchaseId, reason: 'Not delivered', isAutomatic: true })
  }
  return [...upgrade.entries, ...room.entries]
}

/** Uses every command and event of the feature `traced_money`. */
export function playTracedMoney(): EntryTuple[] {
  const premium = [{ from: 0, basisPoints: 2_000 }]
  const room = new CardRoom({
    charges: { premium, taxBasisPoints: 800, taxOn: 'both', feePerLot: 50, taxesFee: true },
  })
  const reason = 'A slip'
  room.sell('1', 'ann')
  room.sell('2', 'ann')
  room.paid(room.charge(room.invoice('ann'), { kind: 'checkout' }), 'pi_1')
  room.sell('3', 'bob')
  const invoiceId = room.invoice('bob').id
  room.onBook('write_off_invoice', { invoiceId, isWrittenOff: true, reason })
  room.onBook('merge_paddles', { from: 1, into: 2, reason })
  const merged = room.invoice('bob')
  room.onBook('issue_credit_note', {
    invoiceId: merged.id,
    reason,
    lineId: merged.lines[0]?.id,
    isLost: true,
  })
  const refundId = room.refund('pi_1', 'first', { invoiceId: merged.id }).record?.id
  room.returned('pi_1', 're_1', 'failed', 500, { refundId })
  room.onBook('record_payment', { invoiceId, kind: 'payment', method: 'cash', amount: 100 })
  const consignorId = 'cleo'
  const payout = { consignorId, method: 'transfer', reference: '' }
  room.ask({ type: 'set_consignor', consignor: consignor(consignorId) })
  room.onBook('record_payout', {
    ...payout,
    kind: 'payout',
    amount: 900,
    overpays: true,
    received: { atMs: 5 },
  })
  room.onBook('write_off_statement', { consignorId, isWrittenOff: true, reason })
  room.onBook('record_payout', { ...payout, kind: 'repayment', amount: 100 })
  return room.entries
}

export const cardCommands = (): Command[] =>
  [...playCards(), ...playTracedMoney(), ...playHandovers(), ...playSimulationUndo(), ...playHolds()]
    .flatMap((entry) => decodeEntry(entry).commands)
    .filter((command) => 'bookId' in command)
