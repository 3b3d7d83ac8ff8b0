/**
 * The demo's simulated bidders.
 *
 * Nobody bids above a private valuation, so bidding on every lot comes to an end. A real person is outbid at most
 * once on a lot, and never in its last moments, so that a newcomer can win.
 */

import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import type { Random } from '../../../lib/runtime/random.ts'
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { demoSellerId, tourBidder } from '../../../protocol/sales/demo.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../core/api/index.ts'
import { type HouseHttp, isEnded, ProblemError } from '../../core/index.ts'

export const cents = 100
const prefix = 'demo-'

const names = ['Ana', 'Ben', 'Carla', 'Dmitri', 'Elif', 'Farid', 'Greta', 'Hugo'] as const
const idOf = (name: string): string => prefix + name.toLowerCase()

export interface Demo {
  /** Returns an HTTP client with a new token for this subject and these roles. */
  readonly as: (subject: string, roles: readonly ('bidder' | 'operator' | 'seller')[]) => Promise<HouseHttp>
  readonly random: Random
  /** The time between two closings in the timed sale, which sets the pace of everything. */
  readonly everyMs: number
  /** Aborted when the demo ends. */
  readonly signal: AbortSignal
}

/** Whether a bidder's id is a real person's. A bid from the room may have none. */
export const isPerson = (bidderId: string | undefined): boolean => bidderId?.startsWith(prefix) === false

export const takePaddle = (bidder: HouseHttp, sale: SaleBody): Promise<{ readonly paddle: number }> =>
  sale.conditions === undefined
    ? bidder.enterSale(sale.id)
    : apiOf(bidder).enterSale({ id: sale.id, body: { conditionsVersion: sale.conditionsVersion } })

/** The simulated bidder who outbids the tour's bidder. */
export const rivalId = idOf(names[0])

/** Nobody outbids a person this close to a timed lot's close. By default, it is the last minute. */
export const isClosing = (lot: AuctionView, { everyMs }: Demo): boolean =>
  lot.closesAt - Date.now() < 2 * everyMs

/** Registers the simulated bidders and gives them paddles. */
export async function seatBidders({ as }: Demo, sale: SaleBody) {
  const room: { readonly http: HouseHttp; readonly paddle: number }[] = []
  for (const name of names) {
    const http = await as(idOf(name), ['bidder'])
    await refusable(http.registerBuyer({ name }))
    const { paddle } = await takePaddle(http, sale)
    room.push({ http, paddle })
  }
  return room
}

async function checkInGuests(seller: HouseHttp, { id }: SaleBody): Promise<void> {
  for (const name of names) await refusable(apiOf(seller).checkIn({ id, body: { bidderId: idOf(name) } }))
}

/** Bids online until every lot has ended or the demo is stopped. */
export async function bidInSale(demo: Demo, sale: SaleBody): Promise<void> {
  const { as, everyMs, random, signal } = demo
  const room = await seatBidders(demo, sale)
  const seller = await as(demoSellerId, ['operator', 'seller'])
  if (findTraits(sale).isFundraiser) await checkInGuests(seller, sale)
  /** The most that anybody here pays for each lot. It is 0 once a person has been outbid on it. */
  const worth = new Map<AuctionId, number>()
  const appeal = findTraits(sale).isFundraiser
    ? (await apiOf(seller).showGiving({ id: sale.id })).appeals[0]
    : undefined
  for (let turn = 0; !signal.aborted; turn += 1) {
    const { http } = random.pick(room)
    const { lots } = await http.lots(sale.id)
    if (lots.every(isEnded)) return
    // Every other turn is for the lot that is being called, if there is one.
    const open = lots.filter((lot) => (turn % 2 === 0 ? isBiddingOpen(lot) : lot.status === 'open'))
    // The smaller of two random indexes favours the first lots, so the last ones wait for their first bid.
    const lot =
      open.length > 0 ? open[Math.min(random.below(open.length), random.below(open.length))] : undefined
    if (lot !== undefined) {
      if (!worth.has(lot.id))
        worth.set(lot.id, Math.round((lot.openingBid * (150 + random.below(350))) / 100))
      await bidOn(lot, http)
    }
    if (appeal !== undefined && turn % 12 === 0)
      await refusable(
        apiOf(http).donate({
          id: sale.id,
          body: { appealId: appeal.id, amount: random.pick(appeal.levels).amount },
        }),
      )
    await sleep(
      systemClock,
      ((hasAuctioneer(sale) ? 4 : 1) * (100 + random.below(900)) * everyMs) / 15_000 + 50,
      signal,
    )
  }

  async function bidOn(lot: AuctionView, bidder: HouseHttp): Promise<void> {
    // Advance bids stop early, so that the room has something left to bid for.
    const isAdvance = lot.status === 'scheduled'
    if (lot.askingBid > (worth.get(lot.id) ?? 0) * (isAdvance ? 0.7 : 1)) return
    const leaderId = (await refusable(apiOf(seller).showDesk({ id: lot.id })))?.current?.bidderId
    if (isPerson(leaderId)) {
      worth.set(lot.id, 0)
      if (!hasAuctioneer(sale) && isClosing(lot, demo)) return
      // At a gala, the tour has its own rival.
      if (leaderId === tourBidder.id && findTraits(sale).isFundraiser) return
    }
    // Only the asking bid, because a higher maximum would outbid a person again and again.
    await refusable(
      bidder.placeBid({ auctionId: lot.id, amount: lot.askingBid, kind: isAdvance ? 'max' : 'exact' }),
    )
  }
}

/**
 * Resolves with `undefined` if the server refuses. Refusals are normal here: another bidder was faster, or the lot has
 * just closed.
 */
export async function refusable<Result>(work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work
  } catch (error) {
    if (error instanceof ProblemError) return undefined
    throw error
  }
}
