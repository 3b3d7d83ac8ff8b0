/** A paddle whose one limit covers a live lot and several silent ones, for tests and for a recorded history. */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Reply } from '../core/domain.ts'
import { type AuctionTerms, bySchedule } from '../engine/auctions/commands.ts'
import type { SaleTerms } from '../engine/auctions/sales/commands.ts'
import { lot, saleId } from './room.ts'
import { startMs } from './sale.ts'
import { dayMs, type Guest, paddles, Saleroom } from './saleroom.ts'

export const on = (number: number): { auctionId: AuctionId } => ({ auctionId: lot(`${number}`) as AuctionId })

/** Cy's limit is $1,000. Lot 1 is live, and lots 2 and 3 are open at the silent tables. The methods take and return dollars. */
export class LimitRoom extends Saleroom {
  constructor(ofSilentLots: Partial<AuctionTerms> = {}, ofSale: Partial<SaleTerms> = {}) {
    const times = { opensAtMs: startMs, closesAtMs: startMs + 8 * dayMs }
    super(
      {},
      {
        allowsLowerMaximum: true,
        sections: [{ id: 'tables', title: 'Tables', mode: 'silent', ...times }],
        ...ofSale,
      },
    )

    const terms = {
      openingBid: 10_000,
      usesHouseIncrements: true,
      durationMs: bySchedule,
      section: 'tables',
    } as const
    for (const number of ['2', '3']) this.lot(number, { ...terms, ...ofSilentLots })
    this.admit('cy', 'approved', 100_000)
  }

  bidOn(number: number, guest: Guest, dollars: number): Reply {
    return this.bid(guest, dollars * 100, 'max', on(number).auctionId)
  }

  /** Staff bid for Cy in the room, which is measured at public prices. */
  leadLiveLot(dollars: number, number = 1): void {
    this.send('open_lot', on(number))
    this.send('place_floor_bid', { ...on(number), paddle: paddles.cy, amount: dollars * 100 })
  }

  winLiveLot(dollars: number, number = 1): void {
    this.leadLiveLot(dollars, number)
    this.send('hammer_lot', on(number))
  }

  /** The clerk sells the room's bid on lot 1 to Cy. */
  hammerToCy(dollars: number): void {
    this.send('open_lot')
    this.takeFromRoom(dollars)
    this.send('hammer_lot', { paddle: paddles.cy })
  }

  sendToBook(type: string, fields: object): Reply {
    return this.send(type, { bookId: saleId, reason: 'A mistake', ...fields })
  }

  /** Corrects or cancels the latest purchase. */
  changePurchase(type: 'correct_purchase' | 'cancel_purchase', fields: object = {}): Reply {
    const purchase = this.state.past
      .eventsOf('billing', saleId)
      .findLast((event) => event.type === 'purchase_recorded')
    return this.sendToBook(type, { purchaseId: purchase?.id, ...fields })
  }

  /** Cy's own maximum. */
  findMaximum(number: number): number {
    return (this.standing('cy', on(number).auctionId).maxBid ?? 0) / 100
  }

  /** Ends a silent lot, and returns whether its offline audit passes. */
  closeAndAudit(number: number): boolean {
    const { auctionId } = on(number)
    this.send('close_auction', { auctionId })
    return this.audit({}, auctionId).ok
  }
}

/**
 * A win cuts two maximums, and a rival's bid cuts one of them again. A lower price restores a part. Then the
 * price passes a written bid, and a sealed bid is cut.
 */
export function playHeldLimits(): EntryTuple[] {
  const room = new LimitRoom()
  room.lot('4', { openingBid: 10_000, usesHouseIncrements: true })
  room.lot('5', { openingBid: 10_000, format: 'sealed', durationMs: bySchedule, section: 'tables' })
  room.bidOn(2, 'cy', 400)
  room.bidOn(3, 'cy', 400)
  room.bidOn(5, 'cy', 200)
  room.winLiveLot(600)
  room.bidOn(2, 'bob', 280)
  room.bidOn(3, 'bob', 280)
  room.changePurchase('correct_purchase', { price: 55_000 })

  room.bidOn(4, 'di', 150)
  room.write('di', 300, 'written', on(4))
  room.bidOn(4, 'ann', 500)
  room.bidOn(4, 'bob', 400)

  for (const number of [2, 3, 5]) room.send('close_auction', on(number))
  return room.entries
}
