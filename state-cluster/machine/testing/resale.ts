/** A log in which a lot is corrected, offered, merged, voided and listed again, for the recorded histories. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function recordResale(): EntryTuple[] {
  const one = new Sale()
  let lastId = ''
  const send = (type: string, fields: object, subject = 'sam'): void => {
    const sender = { subject: subject as SubjectId, requestId: one.nextRequest(), operator: false }
    const reply = one
      .pass(100)
      .ask({ type, ...sender, bookId: saleId, saleId, ...fields } as unknown as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
    if (reply.type === 'offer') lastId = reply.offerId
    else if (reply.type === 'purchases_changed') lastId = reply.created[0] ?? ''
  }
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: Array.from({ length: 14 }, (_, at) => at + 1) })
  one.enlist()
  send('create_sale', { terms: { ...standard, charges: { ...standard.charges, taxBasisPoints: 2_000 } } })
  const auctionId = lot('1')
  one.auction(auctionId)
  for (const [at, bidder] of ['ann', 'bob', 'cy'].entries()) {
    send('enter_sale', {}, bidder)
    one.accept(bidder, 500 * (at + 1), 'max', auctionId)
  }
  one.manage('close_auction', 'sam', auctionId)
  const reason = 'A slip'
  const offer = { auctionId, paddle: 2, price: 150, expiresInMs: 60_000 }
  send('correct_purchase', { purchaseId: one.state.books.get(saleId)?.purchases[0]?.id, price: 900, reason })
  send('correct_value', { purchaseId: lastId, value: 300, reason })
  send('set_tax_exempt', { bidderId: 'cy', isExempt: true })
  send('offer_lot', { ...offer, replaces: lastId })
  send('answer_offer', { offerId: lastId, accept: true }, 'bob')
  send('merge_paddles', { from: 2, into: 1, reason })
  send('cancel_purchase', { purchaseId: lastId, reason })
  send('offer_lot', { ...offer, paddle: 1 })
  send('withdraw_offer', { offerId: lastId })
  send('offer_lot', { ...offer, paddle: 3 })
  send('relist_auction', { auctionId, newId: 'again', serverId: 's1' })
  return one.entries
}
