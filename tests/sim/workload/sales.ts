/** Holds sales: their lots, paddles and deposits, and the auctioneer's commands. */

import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { AuctionTerms } from '../../../state-cluster/machine/index.ts'
import { beginningMs } from '../clock.ts'
import { pickAmount } from './bids.ts'
import { bidderId, type ClientCommand, type SimClients } from './clients.ts'

/** A bidder's limit in a sale. */
const saleLimit = 12_000
/** The interval between lot closes, in sales where one lot's soft close delays the later ones. */
const closesEveryMs = 4_000
const auctioneer = 'auctioneer' as SubjectId

/** Creates a sale with some of the bidders, and removes an older sale if that is over. */
export function openSale(clients: SimClients): void {
  const random = clients.random
  const { bidders } = clients.context.options
  const saleId = `sale-${clients.sales.length + 1}` as SaleId
  const subject = `seller-${random.below(3)}` as SubjectId
  const charges = {
    premium: [{ from: 0, basisPoints: 2_500 }],
    taxBasisPoints: 0,
    taxOn: 'hammer',
  } as const
  const terms = {
    title: 'Clocks',
    currency: 'EUR',
    charges: { ...charges, feePerLot: 0 },
    needsApproval: random.chance(0.3),
    limit: saleLimit,
    ...(!clients.context.options.isUpgraded && { allowsLowerMaximum: true }),
    auctioneers: [auctioneer],
    ...(clients.sales.length % 2 === 0 && { closesEveryMs }),
    // Uses no random number, so that existing seeds keep their runs.
    ...(shouldExtendAlone(clients) && { extendsAlone: true }),
    ...(clients.sales.length % 2 === 1 && { deposit: { least: 500, multiple: 6 } }),
  }
  clients.submit(
    subject,
    { type: 'create_sale', subject, requestId: clients.nextRequestId(), saleId, terms },
    (reply) => {
      if (!reply?.ok) return
      clients.sales.push(saleId)
      for (let bidder = 0; bidder < bidders; bidder++)
        if (random.chance(0.8)) enterSale(clients, saleId, bidder)
      if ('closesEveryMs' in terms) fillSale(clients, saleId, subject, 'extendsAlone' in terms)
    },
  )
  blockBidder(clients, bidderId(clients.sales.length % bidders), true)
  const former = clients.sales.at(-2)
  if (former === undefined) return
  const by = { subject, requestId: clients.nextRequestId(), operator: random.chance(0.7) }
  clients.submit(subject, { type: 'remove_sale', ...by, saleId: former })
}

/** Every other staggered sale. The number of bidders varies which comes first, and uses no random number. */
function shouldExtendAlone(clients: SimClients): boolean {
  const { bidders, isUpgraded } = clients.context.options
  return !isUpgraded && (clients.sales.length + 2 * bidders) % 4 === 2
}

/** Lots that open together and close one after the other, each with soft close. */
function fillSale(clients: SimClients, saleId: SaleId, subject: SubjectId, hasGroup: boolean): void {
  const opensAtMs = beginningMs + Math.round(clients.context.world.elapsedMs) + 6_000
  for (let lot = 1; lot <= 5; lot++) {
    clients.auctions += 1
    const auctionId = `${saleId}:${clients.auctions}` as AuctionId
    const terms: AuctionTerms = {
      title: `Lot ${clients.auctions}`,
      tags: [],
      format: 'english',
      currency: 'EUR',
      openingBid: 100,
      durationMs: 4_000 + lot * closesEveryMs,
      opensAtMs,
      increments: [{ from: 0, step: 10 }],
      softClose: { windowMs: closesEveryMs, extensionMs: closesEveryMs },
      ...(hasGroup && [1, 2, 4].includes(lot) && { closingGroup: 'pair and spare' }),
    }
    const serverId = clients.pickServer().id
    const requestId = clients.nextRequestId()
    clients.submit(
      subject,
      { type: 'create_auction', subject, requestId, auctionId, serverId, terms },
      (reply) => {
        if (reply?.ok) clients.lots.push(auctionId)
      },
    )
  }
}

/** Asks for a paddle, and at times the auctioneer decides about it. */
function enterSale(clients: SimClients, saleId: SaleId, bidder: number): void {
  const random = clients.random
  const subject = bidderId(bidder)
  clients.submit(subject, { type: 'enter_sale', subject, requestId: clients.nextRequestId(), saleId }, () => {
    recordDeposit(clients, saleId, subject)
    if (random.chance(0.3)) return
    const by = { subject: auctioneer, requestId: clients.nextRequestId(), operator: false }
    const status = random.pick(['approved', 'approved', 'approved', 'blocked'] as const)
    // Never above the sale's limit, so that nobody is over that limit when their own is removed.
    const limit = random.chance(0.5) ? { limit: random.below(saleLimit) } : {}
    clients.submit(auctioneer, { type: 'admit_bidder', ...by, saleId, bidderId: subject, status, ...limit })
  })
}

/**
 * Records deposits, which set the bidder's limit if the sale requires one. Part is later refunded or
 * forfeited.
 */
function recordDeposit(clients: SimClients, saleId: SaleId, bidder: SubjectId, step = 1): void {
  if (clients.isStopped || step > 4) return
  const by = { subject: auctioneer, requestId: clients.nextRequestId(), operator: false }
  const kind = step === 3 ? 'refunded' : step === 4 ? 'forfeited' : 'received'
  const of = {
    saleId,
    bidderId: bidder,
    kind,
    amount: 400 * step,
    reference: `${bidder}-${step >> 1}`,
  } as const
  clients.submit(auctioneer, { type: 'record_deposit', ...by, ...of }, () =>
    clients.context.world.schedule(4_000, () => recordDeposit(clients, saleId, bidder, step + 1)),
  )
}

/** Blocks a bidder in the first group only, and unblocks them later. */
function blockBidder(clients: SimClients, bidder: SubjectId, isBlocked: boolean): void {
  const subject = 'operator' as SubjectId
  const command = { type: 'block_bidder', subject, bidderId: bidder, isBlocked, isAct: true } as const
  clients.submit(subject, { ...command, requestId: clients.nextRequestId() }, () => {
    if (!isBlocked || clients.isStopped) return
    clients.context.world.schedule(5_000, () => !clients.isStopped && blockBidder(clients, bidder, false))
  })
}

/** Sends a random auctioneer's command, usually for a lot in a recent sale. */
export function leadLot(clients: SimClients): void {
  const random = clients.random
  const lots = clients.lots.filter((id) => random.chance(0.1) || id.includes(':'))
  const lot = lots.length === 0 ? undefined : clients.findLot(random.pick(lots))
  if (lot === undefined) return
  const operator = random.chance(0.1)
  const subject = operator ? ('operator' as SubjectId) : random.chance(0.05) ? bidderId(1) : auctioneer
  const base = { subject, requestId: clients.nextRequestId(), auctionId: lot.id as AuctionId, operator }
  const { closesAt: closesAtMs, seq } = lot
  const led = { ...base, ...(random.chance(0.3) && { expected: { seq, closesAtMs } }) }
  const amount = pickAmount(clients, lot)
  const roll = random.unit()
  const mistaken = lot.terms.format === 'english' && roll < 0.15 ? lot.log?.[seq % lot.log.length] : undefined
  if (mistaken !== undefined) {
    clients.submit(subject, {
      type: 'remove_bids',
      ...led,
      bidderId: mistaken.by as SubjectId,
      reason: 'mistyped',
    })
    return
  }
  const command: ClientCommand =
    lot.status === 'scheduled' && roll < 0.6
      ? { type: 'open_lot', ...led }
      : roll < 0.4
        ? { type: 'retract_bid', ...led, reason: 'not meant' }
        : roll < 0.7
          ? {
              type: 'place_floor_bid',
              ...led,
              paddle: 1 + random.below(6),
              amount,
              ...pickMultiplier(lot.terms),
            }
          : roll < 0.9
            ? { type: 'set_asking_bid', ...led, amount }
            : { type: 'announce', ...base, kind: 'fair_warning', text: 'Going twice' }
  clients.submit(subject, command)
}

/** The auctioneer reopens a sale's last lot, usually before the next one opens. */
export function reopenLot(clients: SimClients): void {
  const random = clients.random
  const saleId = clients.sales.at(random.chance(0.7) ? -1 : -2)
  const sale = saleId === undefined ? undefined : clients.context.groupOf(saleId).auditor.sales.get(saleId)
  const id = random.chance(0.05) ? sale?.lots.at(0)?.id : sale?.lastOver
  if (random.chance(0.5)) return
  if (id === undefined) return
  const by = { subject: auctioneer, requestId: clients.nextRequestId(), operator: false }
  const what = { auctionId: id as AuctionId, reason: 'a bid was not seen' }
  clients.submit(auctioneer, { type: 'reopen_lot', ...by, ...what }, (reply) => {
    if (reply?.ok && !clients.lots.includes(id)) clients.lots.push(id)
  })
}
