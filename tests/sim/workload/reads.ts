/** Reads auctions, and checks that no read is older than an acknowledged request. */

import type { AuctionId } from '../../../protocol/ids.ts'
import type { AuctionView } from '../../../state-cluster/machine/index.ts'
import { pickLot } from './auctions.ts'
import type { SimClients } from './clients.ts'

export function readAuction(clients: SimClients): void {
  const { world, checks, history, counts } = clients.context
  const answered = clients.random.chance(0.5) ? clients.findLot(clients.lastAnsweredId) : undefined
  const lot = answered ?? pickLot(clients)
  if (lot === undefined) return
  const server = clients.pickServer()
  const fromMs = world.elapsedMs
  const acknowledged = clients.acknowledgedSeq.get(lot.id) ?? 0
  server.read(lot.id as AuctionId, (view) => {
    // The auction's history was removed, which may have happened at any point during the read.
    if (view === undefined && clients.context.groupOf(lot.id).auditor.removal.removed.has(lot.id)) return
    const seq = view?.seq ?? 0
    counts.add('reads')
    const known = clients.context.groupOf(lot.id).ledger.events.get(lot.id)?.length ?? 0
    checks.hold(
      seq >= acknowledged && seq <= known,
      'linearizable',
      () =>
        `${server.host} read seq ${seq} of ${lot.id}; ${acknowledged} was acknowledged before, ${known} are committed`,
    )
    const atMs = world.elapsedMs
    history.note({
      type: 'read',
      server: server.host,
      fromMs,
      atMs,
      auctionId: lot.id,
      seq,
      ...(view && { view: shown(view) }),
    })
  })
}

function shown({ status, price, bidCount }: AuctionView) {
  return { status, bidCount, ...(price !== undefined && { price }) }
}
