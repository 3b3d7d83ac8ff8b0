/** A log with practice guests, a substitute, merged notes and a link, for the recorded histories. */
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { lot, saleId, standard } from './room.ts'
import { Sale } from './sale.ts'

export function recordOwnRecords(): EntryTuple[] {
  const scene = new Sale()
  const common = { subject: 'sam', operator: false, serverId: 's1', saleId, bookId: saleId }
  function send(type: string, fields: object): void {
    const reply = scene.ask({ type, requestId: scene.nextRequest(), ...common, ...fields } as Command)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
  }
  const features = [...Array.from({ length: 27 }, (_, at) => at + 1), 29]
  send('configure_house', { settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }, features })
  scene.enlist()
  send('create_sale', { terms: standard })
  const guests = ['ann', 'bob', 'eve', 'gus']
  for (const buyerId of guests) {
    const details = { name: buyerId, email: `${buyerId}@example.org`, interests: [] }
    send('register_buyer', { buyerId, ...details, byStaff: true, isSellersEntry: true })
    send('change_buyer', { buyerId, seat: { saleId, table: '7', notes: `About ${buyerId}` } })
    send('enter_sale', { subject: buyerId })
  }

  const rehearsal = `practice-${'a'.repeat(20)}`
  const copies = guests.map((fromId) => ({ fromId, id: `${rehearsal}.${fromId.padEnd(20, 'a')}` }))
  send('copy_guests', { from: saleId, guests: copies })
  send('discard_guests', { saleId: rehearsal, guestId: copies[0]?.id })
  send('discard_guests', { saleId: rehearsal })

  const arrival = { guestId: 'ida', approves: false, again: false }
  send('check_in', { ...arrival, hasArrived: true, insteadOf: 'gus' })
  send('check_in', { ...arrival, hasArrived: false })

  const auctionId = lot('1')
  scene.auction(auctionId)
  scene.accept('ann', 2_000, 'max', auctionId)
  scene.accept('bob', 3_000, 'max', auctionId)
  send('note_mail', { buyerId: 'ann', standings: [{ auctionId, told: 'outbid', seq: 3 }] })
  send('link_paddles', { bidderId: 'bob', intoId: 'ann' })
  send('unlink_paddle', { bidderId: 'bob' })
  send('merge_records', { fromId: 'ann', intoId: 'eve', prefersFrom: false })
  return scene.entries
}
