/** A log in which an exempt dealer buys twenty units, which turn out to be nineteen. */
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function recordMultipliers(): EntryTuple[] {
  const scene = new Sale()
  const auctionId = lot('1')
  const common = { subject: 'sam', operator: false, bookId: saleId, saleId, auctionId }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }

  const features = Array.from({ length: featureNumbers.timed_sales }, (_, at) => at + 1)
  send('configure_house', { settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }, features })
  scene.enlist()
  send('set_standing_exemptions', { personId: 'dealer', decisions: [{ isExempt: true, rank: 1 }] })
  send('create_sale', { terms: standard })
  scene.auction(auctionId)
  send('edit_auction', { patch: { multiplier: 20 } })

  for (const subject of ['dealer', 'bob']) send('enter_sale', { subject })
  for (let amount = 1_000; amount <= 6_000; amount += 1_000) {
    send('place_floor_bid', { paddle: 2, amount, multiplier: 20 })
    send('place_bid', { subject: 'dealer', amount: amount + 500, kind: 'max', seen: { multiplier: 20 } })
  }
  scene.manage('close_auction', 'sam', auctionId)

  const purchaseId = scene.state.books.get(saleId)?.purchases[0]?.id
  send('correct_purchase', { purchaseId, quantity: 19, reason: 'One is missing' })
  return scene.entries
}
