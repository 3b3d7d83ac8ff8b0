/** Links, a merge and a platform fee, for the recorded histories. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { platformId } from '../../../protocol/office/billing/marketplace-terms.ts'
import type { EntryTuple } from '../commands.ts'
import type { Reply } from '../core/domain.ts'
import { InvoiceRoom } from './invoices.ts'
import { lot } from './room.ts'

function requireAccepted(reply: Reply): void {
  if (!reply.ok) throw new Error(`refused: ${reply.code}`)
}

export function recordLinks(): EntryTuple[] {
  const room = new InvoiceRoom()
  const terms = { bands: [{ from: 0, basisPoints: 1_000 }] }
  for (const id of [platformId, 'sam' as SubjectId])
    requireAccepted(
      room.ask({
        type: 'set_consignor',
        consignor: { id, version: 1, origin: id, names: [], terms, inMarketplace: true },
      }),
    )
  room.sell('1', 'bob')
  room.enter('ann', 'eve')
  room.lot('2', { openingBid: 1_000 })
  room.accept('ann', 5_000, 'max', lot('2'))
  room.accept('bob', 9_000, 'max', lot('2'))
  requireAccepted(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' }))
  requireAccepted(room.onBook('unlink_paddle', { bidderId: 'bob' }))
  requireAccepted(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'eve', isMerge: true }))
  requireAccepted(room.manage('close_auction', 'sam', lot('2')))
  const progress = { version: 1, positions: [0], notBeforeMs: 0, failures: 0 }
  requireAccepted(
    room.ask({
      type: 'save_site_webhook',
      webhook: { id: 'site', url: 'https://site.invalid/', ...progress },
    }),
  )
  requireAccepted(room.pay(room.invoice('eve'), 500))
  room.sell('3', 'ann')
  room.check()
  return room.entries
}
