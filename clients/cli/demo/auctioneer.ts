/** The demo's auctioneer. It opens one lot after another, takes bids from the room, and sells when the bidding stops. */
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { demoSellerId } from '../../../protocol/sales/demo.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import { isEnded } from '../../core/index.ts'
import { type Demo, isPerson, refusable, seatBidders } from './bidders.ts'

/** The steps of one lot, in each of which the room may bid. */
const rounds = 6

/** Somebody may use the desk at the same time, so every refusal is ignored and the next lot is looked up afresh. */
export async function callLots(demo: Demo, sale: SaleBody): Promise<void> {
  const { as, everyMs, random, signal } = demo
  const seller = await as(demoSellerId, ['operator', 'seller'])
  const room = await seatBidders(demo, sale)
  const pause = (): Promise<unknown> => sleep(systemClock, everyMs / rounds, signal)

  async function sell({ id, status }: AuctionView): Promise<void> {
    if (status === 'scheduled') await refusable(apiOf(seller).openLot({ id }))
    let desk = await apiOf(seller).showDesk({ id })
    for (
      let round = 0, before = -1;
      !signal.aborted && (round < rounds || desk.auction.bidCount > before);
      round += 1
    ) {
      const source = round % 3 === 2 ? 'telephone' : 'room'
      // The room never bids against a person.
      if (round < rounds - 1 && !isPerson(desk.current?.bidderId))
        await refusable(apiOf(seller).placeFloorBid({ id, body: { amount: desk.auction.askingBid, source } }))
      before = (await seller.auction(id)).bidCount
      await pause()
      desk = await apiOf(seller).showDesk({ id })
    }
    if (signal.aborted) return
    const paddle = desk.current?.paddle ?? random.pick(room).paddle
    await refusable(
      desk.current === undefined
        ? apiOf(seller).passLot({ id })
        : apiOf(seller).hammerLot({ id, body: { paddle } }),
    )
  }

  while (!signal.aborted) {
    const waiting = (await seller.lots(sale.id)).lots.filter((lot) => !isEnded(lot))
    const lot = waiting.find(({ status }) => status !== 'scheduled') ?? waiting[0]
    if (lot === undefined) return
    await sell(lot)
    await pause()
  }
}
