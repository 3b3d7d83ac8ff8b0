/** Links, a merge and a platform fee, for the recorded histories. */
import { platformId } from '../../../protocol/billing/marketplace-terms.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import { BillingRoom } from './billing.ts'
import { lot } from './room.ts'

export function recordLinks(): EntryTuple[] {
  const room = new BillingRoom()
  const terms = { bands: [{ from: 0, basisPoints: 1_000 }] }
  for (const id of [platformId, 'sam' as SubjectId])
    room.ask({
      type: 'set_consignor',
      consignor: { id, version: 1, origin: id, names: [], terms, inMarketplace: true },
    })
  room.sell('1', 'bob')
  room.enter('ann', 'eve')
  room.lot('2', { openingBid: 1_000 })
  room.accept('ann', 5_000, 'max', lot('2'))
  room.accept('bob', 9_000, 'max', lot('2'))
  room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' })
  room.onBook('unlink_paddle', { bidderId: 'bob' })
  room.onBook('link_paddles', { bidderId: 'bob', intoId: 'eve', isMerge: true })
  room.manage('close_auction', 'sam', lot('2'))
  const progress = { version: 1, positions: [0], notBeforeMs: 0, failures: 0 }
  room.ask({ type: 'save_site_webhook', webhook: { id: 'site', url: 'https://site.invalid/', ...progress } })
  return room.entries
}
