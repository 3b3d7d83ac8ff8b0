/** A log in which a consigned lot changes its class and premium, and is settled, for the recorded histories. */
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

const untaxed = { hammerTaxBasisPoints: 0, premiumTaxBasisPoints: 0, commissionTaxBasisPoints: 0 }
const bands = [{ from: 0, basisPoints: 1_500 }]
const classes = [
  { ...untaxed, name: 'Art', hammerTaxBasisPoints: 500, levy: { name: 'Royalty', bands } },
  { ...untaxed, name: 'Used', marginScheme: { goods: 'second_hand', taxBasisPoints: 2_000, addsTax: true } },
]

export function recordChargeClasses(): EntryTuple[] {
  const scene = new Sale()
  const auctionId = lot('1')
  const common = { subject: 'sam', operator: false, bookId: saleId, saleId, auctionId, consignorId: 'cleo' }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }
  const features = Array.from({ length: 25 }, (_, at) => at + 1)
  send('configure_house', { settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }, features })
  scene.enlist()
  const charges = { ...standard.charges, commissionTaxBasisPoints: 2_000, classes }
  const consignor = { id: 'cleo', origin: 'cleo', version: 1, names: ['Cleo'], terms: { bands } }
  send('create_sale', { terms: { ...standard, charges } })
  send('set_consignor', { consignor })
  scene.auction(auctionId)
  send('edit_auction', { patch: { chargeClass: 'Art' }, private: [['consignor', 'Cleo']] })
  send('enter_sale', { subject: 'ann' })
  scene.accept('ann', 500, 'max', auctionId)
  scene.manage('close_auction', 'sam', auctionId)
  const purchaseId = scene.state.books.get(saleId)?.purchases[0]?.id
  send('correct_purchase', { purchaseId, chargeClass: 'Used', reason: 'A slip' })
  send('set_buyer_premium', { bidderId: 'ann', basisPoints: 2_900 })
  for (let amount = 21; amount <= 25; amount++) {
    send('add_expense', { description: 'Transport', amount })
    send('settle_statement', { salt: 'a'.repeat(32), by: 'sam', groupId: 0 })
  }
  return scene.entries
}
