/** Lots of twelve units get results from elsewhere, whose totals twelve does not divide. */
import type { Command } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function playLotTotals(): Sale {
  const scene = new Sale()
  const common = { subject: 'sam', operator: false, saleId }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }

  const released = Array.from({ length: featureNumbers.timed_sales }, (_, at) => at + 1)
  const features = [...released, featureNumbers.lot_totals]
  send('configure_house', { settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }, features })
  scene.enlist()
  scene.buyer('ann', [], 'https://ann.example/hook')
  send('create_sale', { terms: standard })
  send('enter_sale', { subject: 'ann' })

  const result = { paddle: 1, amount: 8_33, multiplier: 12, remainder: 4 }
  for (const number of [1, 2, 3, 4]) {
    const auctionId = lot(String(number))
    scene.auction(auctionId)
    send('edit_auction', { auctionId, patch: { multiplier: 12 } })
    if (number > 2) scene.manage('close_auction', 'sam', auctionId)
    send('enter_paper_result', { auctionId, ...result, ...(number % 2 === 0 && { holdsWin: true }) })
    send('enter_paper_result', { auctionId, ...result })
  }
  return scene
}
