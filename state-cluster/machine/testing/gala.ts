/** An evening from check-in to the thank-you letters, for the recorded histories. */
import type { EntryTuple } from '../commands.ts'
import type { Reply } from '../core/domain.ts'
import { GivingRoom, idOf } from './giving.ts'
import { saleId } from './room.ts'

export function playGala(): EntryTuple[] {
  const room = new GivingRoom({
    sections: [{ id: 'wine', title: 'Wine', mode: 'silent' }],
    plausibleAmount: 10_000,
    selfPaddlesFrom: 500,
  })
  function send(type: string, fields: object, by = 'sam'): Reply {
    const reply = room.onBook(type, { saleId, again: false, ...fields }, by)
    if (!reply.ok) throw new Error(`${type} was refused: ${reply.code}`)
    return reply
  }
  room.enter('ann', 'bob')
  send('check_in', { guestId: 'ann', hasArrived: true, approves: true, number: 7 })
  for (const hasArrived of [true, false]) send('check_in', { guestId: 'bob', hasArrived, approves: false })
  send('announce_sale', { text: 'Ten minutes left', forMs: 60_000, byMail: true })
  send('end_announcement', {})
  room.sell('1', 'ann', 1_000, { section: 'wine' })
  send('switch_projector', { screen: 'totals' })
  send('set_giving', { donations: true })
  send('approve_pledge', { id: idOf(send('donate', { amount: 20_000 }, 'ann')) })
  send('cancel_pledge', { id: idOf(send('donate', { amount: 900_000 }, 'bob')) })
  for (const amount of [600, 658]) send('cover_card_fee', { amount }, 'ann')
  const invoiceId = room.invoice('ann').id
  send('record_payment', { invoiceId, kind: 'payment', method: 'card', amount: 21_658, again: undefined })
  send('set_letter', { kind: 'buyers', wording: { subject: 'Thank you', text: 'Dear {name}' } })
  for (const recipients of [['ann'], ['ann', 'bob']])
    send('send_letters', { kind: 'buyers', recipients, serverId: 's1' })
  room.check()
  return room.entries
}
