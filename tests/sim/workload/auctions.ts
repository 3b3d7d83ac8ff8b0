/** Creates, manages and edits auctions of every format. */

import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { defaultIncrements } from '../../../protocol/money.ts'
import { type AuctionTerms, type CreateAuction, formats } from '../../../state-cluster/machine/index.ts'
import { beginningMs } from '../clock.ts'
import { drawPatch } from '../edit-rule.ts'
import { fitted } from '../fitted-terms.ts'
import { hasEnded, type ModelLot } from '../model-lot.ts'
import { bidderId, type ClientCommand, type SimClients, tagLists } from './clients.ts'

/** The most auctions that are open or scheduled at a time. */
const lotsMax = 60

export function createAuction(clients: SimClients): void {
  if (clients.lots.length >= lotsMax) return
  const random = clients.random
  const sale = pickSale(clients)
  const drawn = (random.chance(0.1) ? bidderId(0) : `seller-${random.below(3)}`) as SubjectId
  const subject = sale?.seller ?? drawn
  clients.auctions += 1
  const auctionId = (
    sale === undefined ? `lot-${clients.auctions}` : `${sale.saleId}:${clients.auctions}`
  ) as AuctionId
  const requestId = clients.nextRequestId()
  const server = clients.pickServer()
  const command: CreateAuction = {
    type: 'create_auction',
    subject,
    requestId,
    auctionId,
    serverId: server.id,
    // Uses no random number, so that existing seeds keep their runs.
    terms: {
      ...pickTerms(clients),
      ...(sale !== undefined &&
        clients.auctions % 5 === 0 && { lotTerms: { related: [bidderId(1)], fee: 250 } }),
      ...(sale !== undefined && clients.auctions % 7 === 3 && { multiplier: 2 + (clients.auctions % 3) }),
    },
  }
  clients.submit(subject, command, (reply) => {
    if (reply?.ok) clients.lots.push(auctionId)
  })
  if (clients.auctions % 4 === 0) createAgain(clients, command)
}

/** Picks the sale, if any, in which the next auction will be a lot. */
function pickSale(clients: SimClients): { readonly saleId: SaleId; readonly seller: SubjectId } | undefined {
  const saleId = clients.sales.at(-1)
  if (saleId === undefined || clients.random.chance(0.3)) return undefined
  const seller = clients.context.groupOf(saleId).auditor.sales.get(saleId)?.seller
  return seller === undefined ? undefined : { saleId, seller: seller as SubjectId }
}

/** Reuses an old auction id, which must still be taken even if that auction is archived. */
function createAgain(clients: SimClients, command: CreateAuction): void {
  const auctionId = `lot-${clients.auctions / 4}` as AuctionId
  clients.submit(command.subject, { ...command, requestId: clients.nextRequestId(), auctionId })
}

function pickTerms(clients: SimClients): AuctionTerms {
  const random = clients.random
  const [least, most] = clients.context.options.durationMs
  const openingBid = random.pick([0, 1, 100, 100, 2_500])
  const reserve = openingBid + random.below(6_000)
  const hasReserve = random.chance(0.3)
  const windowMs = 500 + random.below(5_000)
  const nowMs = beginningMs + Math.round(clients.context.world.elapsedMs)
  return fitted({
    title: `Lot ${clients.auctions}`,
    tags: random.pick(tagLists),
    format: random.pick(clients.context.options.formats ?? formats.map(({ name }) => name)),
    currency: 'EUR',
    openingBid,
    durationMs: random.chance(0.02) ? 0 : least + random.below(most - least),
    ...(random.chance(0.5)
      ? { increments: defaultIncrements('EUR'), usesHouseIncrements: true as const }
      : {
          increments: [
            { from: 0, step: 1 + random.below(90) },
            // Derived from an existing random number, so that seeds keep their runs.
            {
              from: 1_000,
              step: 1 + random.below(500),
              ...(windowMs % 3 === 0 && { stepBasisPoints: 1_250 }),
            },
          ],
        }),
    ...(windowMs % 4 === 0 ? { bidsOnLadder: true as const } : {}),
    ...(random.chance(0.2) ? { opensAtMs: nowMs + random.below(8_000) } : {}),
    ...(hasReserve ? { reserve } : {}),
    ...(random.chance(0.25) ? { buyNow: reserve + random.below(20_000) + 1 } : {}),
    ...(random.chance(0.5)
      ? {
          softClose: {
            windowMs,
            extensionMs: 500 + random.below(5_000),
            ...(random.chance(0.5) ? { limit: random.below(4) } : {}),
            // Derived from an existing random number, so that seeds keep their runs.
            ...(windowMs % 5 === 0 ? { anyBid: true as const } : {}),
          },
        }
      : {}),
  })
}

/** Picks an auction to act on, usually the one that closes next. */
export function pickLot(clients: SimClients): ModelLot | undefined {
  const random = clients.random
  clients.lots = clients.lots.filter((id) => {
    const lot = clients.findLot(id)
    // Requests for an ended auction continue for a while.
    return lot === undefined || !hasEnded(lot) || !random.chance(0.02)
  })
  if (clients.lots.length === 0) return undefined
  const some = Array.from({ length: random.chance(0.6) ? 4 : 1 }, () =>
    clients.findLot(random.pick(clients.lots)),
  )
  const found = some.filter((lot) => lot !== undefined)
  const open = found.filter((lot) => lot.status === 'open')
  const from = open.length > 0 ? open : found
  return from.reduce<ModelLot | undefined>(
    (best, lot) => (best === undefined || lot.closesAt < best.closesAt ? lot : best),
    undefined,
  )
}

/** Picks an auction that has ended, which no request may change. */
function pickEndedLot(clients: SimClients): ModelLot | undefined {
  const lots = clients.context.groups.flatMap(({ auditor }) => [...auditor.lots.values()])
  const ended = lots.filter(hasEnded)
  return ended.length === 0 ? undefined : clients.random.pick(ended)
}

export function manageAuction(clients: SimClients): void {
  const random = clients.random
  const lot = random.chance(0.2) ? pickEndedLot(clients) : pickLot(clients)
  if (lot === undefined) return
  const operator = random.chance(0.3)
  const subject = (operator ? 'operator' : random.chance(0.1) ? bidderId(1) : lot.seller) as SubjectId
  const expected = random.chance(0.5) ? { expected: { closesAtMs: lot.closesAt } } : {}
  const requestId = clients.nextRequestId()
  const base = { subject, requestId, auctionId: lot.id as AuctionId, operator, ...expected }
  const roll = random.unit()
  const command: ClientCommand =
    lot.status === 'paused' && roll < 0.7
      ? { type: 'resume_auction', ...base }
      : roll < 0.3
        ? { type: 'pause_auction', ...base }
        : roll < 0.6
          ? { type: 'extend_auction', ...base, byMs: 1 + random.below(10_000) }
          : roll < 0.75
            ? { type: 'cancel_auction', ...base }
            : roll < 0.95
              ? { type: 'close_auction', ...base }
              : { type: 'resume_auction', ...base }
  clients.submit(subject, command)
}

/** Half of the edits race the next close. The others go to any auction, so that many come before its first bid. */
export function editAuction(clients: SimClients): void {
  const random = clients.random
  const id = clients.lots.at(-1 - random.below(6))
  const lot = id === undefined || random.chance(0.5) ? pickLot(clients) : clients.findLot(id)
  if (lot === undefined) return
  const operator = random.chance(0.3)
  const subject = (operator ? 'operator' : random.chance(0.05) ? bidderId(1) : lot.seller) as SubjectId
  if (!clients.mayRequest(subject)) return
  const requestId = clients.nextRequestId()
  clients.submit(subject, {
    type: 'edit_auction',
    subject,
    requestId,
    operator,
    auctionId: lot.id as AuctionId,
    patch: drawPatch(lot, random, `Lot ${requestId}`),
    ...(random.chance(0.4) && { version: lot.version }),
    ...(random.chance(0.9) && { reason: 'a typo' }),
  })
}
