/** A log in which maximums are lowered and wins are summarised, for the recorded histories. */
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function playClosingNight(): EntryTuple[] {
  const scene = new Sale()
  const common = { subject: 'sam', operator: false, saleId }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }
  scene.enlist()
  send('open_ledger', { seed: 'seed' })
  send('create_sale', { terms: { ...standard, allowsLowerMaximum: true } })
  for (const subject of ['ann', 'bob']) send('enter_sale', { subject })

  const lots = ['1', '2', '3'].map(lot)
  for (const [at, auctionId] of lots.entries()) {
    scene.auction(auctionId, { durationMs: 600_000 })
    send('place_bid', { subject: 'ann', auctionId, amount: 25_000, kind: 'max' })
    send('lower_maximum', { subject: 'ann', auctionId, amount: 2_500 })
    send('place_bid', { subject: 'bob', auctionId, amount: 1_000 * (at + 1), kind: 'max' })
  }
  for (const auctionId of lots) send('close_auction', { auctionId })
  send('edit_sale', { patch: { collection: 'Saturday' } })
  return scene.entries
}
