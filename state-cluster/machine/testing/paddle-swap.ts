/** A log with a swap of paddles that moves a win, a pledge and a leading bid, and with an invitation's words. */
import type { EntryTuple } from '../commands.ts'
import { fail } from '../core/assert.ts'
import type { Command } from '../core/domain.ts'
import { listStaffEntries } from '../office/links/staff-entries.ts'
import { findSwapped } from '../office/links/swap-paddles.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function recordPaddleSwap(): EntryTuple[] {
  const scene = new Sale()
  const common = { subject: 'sam', operator: false, serverId: 's1', saleId, bookId: saleId }
  function send(type: string, fields: object) {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
    return reply
  }
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  send('configure_house', { settings, features: Array.from({ length: 30 }, (_, at) => at + 1) })
  scene.enlist()
  send('create_sale', { terms: standard })
  for (const subject of ['ann', 'bob', 'eve']) send('enter_sale', { subject })
  for (const auctionId of [lot('1'), lot('2'), lot('3')]) {
    scene.auction(auctionId)
    scene.accept('eve', 1_000, 'max', auctionId)
    send('place_floor_bid', { auctionId, paddle: 1, amount: 2_000 })
  }
  send('close_auction', { auctionId: lot('1') })
  send('donate', { paddle: 2, amount: 500, again: false })
  send('configure_house', { settings, features: [31] })
  send('set_letter', { kind: 'invitation', wording: { subject: 'Join us', text: 'Dear {name}' } })
  const numbers = { paddle: 1, withPaddle: 2 }
  for (let time = 0; time < 2; time++) {
    const book = scene.state.books.getAny(saleId)
    const pair = findSwapped(book, numbers) ?? fail('the sale has both paddles', {})
    const move = listStaffEntries(scene.state, book, pair, scene.atMs).map(({ id }) => id)
    if (move.length !== 4) throw new Error(`staff have ${move.length} entries`)
    send('swap_paddles', { ...numbers, move })
  }
  return scene.entries
}
