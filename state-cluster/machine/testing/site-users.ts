/** Lot events for a site's webhook, for the recorded histories. */
import type { EntryTuple } from '../commands.ts'
import { InvoiceRoom } from './invoices.ts'
import { lot } from './room.ts'

export function recordSiteUsers(): EntryTuple[] {
  const room = new InvoiceRoom()
  const kinds = ['sold', 'unsold', 'outbid'] as const
  const webhook = {
    id: 'site',
    url: 'https://site.invalid/',
    version: 1,
    positions: [0],
    notBeforeMs: 0,
    failures: 0,
  }
  room.ask({ type: 'save_site_webhook', webhook: { ...webhook, kinds } })
  room.ask({ type: 'record_lot_events', kinds })

  room.enter('ann', 'bob')
  for (const number of ['1', '2', '3']) room.lot(number, { openingBid: 1_000 })
  room.accept('ann', 5_000, 'max', lot('1'))
  room.accept('bob', 9_000, 'max', lot('1'))
  room.manage('close_auction', 'sam', lot('1'))
  room.manage('close_auction', 'sam', lot('2'))
  room.manage('cancel_auction', 'sam', lot('3'))

  room.ask({ type: 'record_lot_events', kinds: [] })
  for (const number of ['4', '5', '6']) room.sell(number, 'ann')
  room.check()
  return room.entries
}
