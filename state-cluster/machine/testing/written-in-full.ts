/** A recorded history of written bids between two rungs, and of edits that would empty the book. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { lot, Room } from './room.ts'

export function playWrittenInFull(): EntryTuple[] {
  const room = new Room({ mode: 'live' })
  const send = (type: string, number: string, fields: object = {}): Reply =>
    room.ask({ type, ...room.by('sam'), operator: false, auctionId: lot(number), ...fields } as Command)
  const write = (number: string, paddle: number, amount: number): Reply =>
    send('enter_written_bid', number, { paddle, amount, kind: 'written' })

  room.ask({ type: 'open_ledger', seed: 'seed' })
  const terms = { openingBid: 10_000, usesHouseIncrements: true } as const
  room.lot('1', terms)
  room.lot('2', { ...terms, reserve: 25_000 })
  room.lot('3', { ...terms, reserve: 40_000 })
  room.lot('4', terms)
  room.enter('ann', 'bob')

  write('1', 1, 25_500)
  send('open_lot', '1')
  send('place_floor_bid', '1', { paddle: 2, amount: 25_000 })
  send('remove_bids', '1', { bidderId: 'bob' as SubjectId })
  send('hammer_lot', '1')

  write('2', 1, 25_000)
  send('open_lot', '2')
  send('hammer_lot', '2')

  write('3', 2, 25_500)
  send('open_lot', '3')
  send('edit_auction', '3', { patch: { reserve: 25_000 }, reason: 'The seller agreed' })
  send('hammer_lot', '3')

  write('4', 1, 20_000)
  for (const bookGuard of ['unreadable', 'unconfirmed', undefined])
    send('edit_auction', '4', { patch: { lotFee: 500 }, bookGuard })
  return room.entries
}
