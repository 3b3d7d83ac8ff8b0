/** Holds live sales with advance bids. The rest of the workload bids on their lots, edits them and ends them too. */

import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { noCharges } from '../../../protocol/sales/charges.ts'
import type { AuctionTerms } from '../../../state-cluster/machine/index.ts'
import { takesAdvanceBids } from '../live-rule.ts'
import { sendBid } from './bids.ts'
import { bidderId, type SimClients } from './clients.ts'

const seller = 'seller-0' as SubjectId
const lotsPerSale = 6

export function openLiveSale(clients: SimClients): void {
  const requestId = clients.nextRequestId()
  const saleId = `live-${requestId}` as SaleId
  const terms = {
    title: 'Clocks, live',
    currency: 'EUR',
    charges: noCharges,
    needsApproval: false,
    limit: 30_000,
    auctioneers: ['auctioneer' as SubjectId],
    mode: 'live',
    allowsLowerMaximum: true,
    ...(clients.random.chance(0.85) && { showsAdvanceBids: true }),
  } as const

  clients.submit(seller, { type: 'create_sale', subject: seller, requestId, saleId, terms }, (reply) => {
    if (!reply?.ok) return
    for (let bidder = 0; bidder < Math.min(8, clients.context.options.bidders); bidder++) {
      const subject = bidderId(bidder)
      clients.submit(subject, { type: 'enter_sale', subject, requestId: clients.nextRequestId(), saleId })
    }
    for (let lot = 1; lot <= lotsPerSale; lot++) addLot(clients, `${saleId}:${lot}` as AuctionId)
  })
}

function addLot(clients: SimClients, auctionId: AuctionId): void {
  const { random } = clients
  const terms: AuctionTerms = {
    title: `Lot ${auctionId}`,
    tags: [],
    format: 'english',
    currency: 'EUR',
    openingBid: 100,
    durationMs: 1,
    increments: [{ from: 0, step: 10 }],
    ...(random.chance(0.4) && { reserve: 100 + random.below(3_000) }),
  }
  const request = { subject: seller, requestId: clients.nextRequestId(), serverId: clients.pickServer().id }
  clients.submit(seller, { type: 'create_auction', ...request, auctionId, terms }, (reply) => {
    if (reply?.ok) clients.lots.push(auctionId)
  })
}

const listLiveLots = (clients: SimClients) =>
  clients.lots.flatMap((id) => clients.findLot(id) ?? []).filter(({ liveSale }) => liveSale !== undefined)

export function bidInAdvance(clients: SimClients): void {
  const uncalled = listLiveLots(clients).filter(takesAdvanceBids)
  if (uncalled.length > 0) sendBid(clients, clients.random.pick(uncalled))
}

/** Sells the lot that is open, or else calls the next one while its advance bids are still arriving. */
export function callLiveLot(clients: SimClients): void {
  const lots = listLiveLots(clients)
  const lot =
    lots.find(({ status }) => status === 'open') ?? lots.find(({ status }) => status === 'scheduled')
  if (lot === undefined) return

  const isCall = lot.status === 'scheduled'
  const request = { subject: seller, requestId: clients.nextRequestId(), operator: false }
  const type = isCall ? 'open_lot' : 'close_auction'
  if (isCall && lot.bidCount > 0) clients.context.counts.add('calls.after_advance_bids')
  clients.submit(seller, { type, ...request, auctionId: lot.id as AuctionId })
}
