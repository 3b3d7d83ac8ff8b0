/** Lot events for a site's webhook, for the recorded histories. */
import type { ServerId, SubjectId } from '../../../protocol/ids.ts'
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

/** A webhook with a stuck sale, offers that are declined, withdrawn and left to expire, mail that is requested twice, and a revoked backend. */
export function recordSiteBackends(): EntryTuple[] {
  const room = new InvoiceRoom()
  const kinds = ['offer_declined', 'offer_expired'] as const
  const stuck = { eventId: '0-1-1', kind: 'sold', failures: 1, lastError: 'status 400', retryAtMs: 1 }
  const lateSales = [{ saleId: 'other', group: 0, position: 0, atMs: 1, stuck }]
  const backlog = { lateSales, newFailures: 1, probeAtMs: 1 }
  const progress = { version: 1, positions: [1], notBeforeMs: 0, failures: 1 }
  room.ask({
    type: 'save_site_webhook',
    webhook: { id: 'site', url: 'https://site.invalid/', ...progress, kinds, backlog },
  })
  room.ask({ type: 'record_lot_events', kinds })

  room.enter('ann', 'bob', 'eve')
  room.lot('1', { openingBid: 1_000 })
  room.manage('close_auction', 'sam', lot('1'))
  const [declined, withdrawn] = ['ann', 'bob', 'eve'].map((bidderId) => {
    const reply = room.onBook('offer_lot', { auctionId: lot('1'), bidderId, price: 900, expiresInMs: 5_000 })
    if (!reply.ok || reply.type !== 'offer') throw new Error('the offer was refused')
    return reply.offerId
  })
  room.onBook('answer_offer', { offerId: declined, accept: false }, 'ann')
  room.onBook('withdraw_offer', { offerId: withdrawn })
  for (let second = 0; second < 7; second++) room.pass(1_000).conduct()

  room.buyer('ann')
  const mail = { ...room.by('sam'), serverId: 's1' as ServerId, buyerId: 'ann' as SubjectId }
  for (let attempt = 0; attempt < 2; attempt++)
    room.ask({ type: 'request_mail', ...mail, kind: 'INVITATION' })

  revokeBackend(room)
  room.check()
  return room.entries
}

function revokeBackend(room: InvoiceRoom): void {
  const shop = 'shop' as SubjectId
  const buyerId = 'ann' as SubjectId
  room.ask({ type: 'note_act', act: 'issue_token', object: shop, role: 'operator', tokenRole: 'backend' })
  const terms = { url: 'https://ann.invalid/', kinds: [], isPaused: false, secret: 1, formerForMs: 0 }
  room.ask({
    type: 'set_endpoint',
    buyerId,
    endpointId: 'site',
    ...terms,
    backend: { id: shop, issuedAtMs: 1 },
  })
  room.ask({ type: 'revoke_tokens', subject: 'bob' as SubjectId, isFromBackend: true })
  room.ask({ type: 'revoke_tokens', subject: shop })
}
