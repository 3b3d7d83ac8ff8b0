/** Sam, the tour's bidder, and the rival who makes sure that Sam gets an e-mail. Use it only on a deployment that is a demo. */
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { isOfDemo, tourBidder } from '../../../protocol/sales/demo.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import type { HouseHttp } from '../../core/index.ts'
import { type Demo, isClosing, refusable, rivalId, takePaddle } from './bidders.ts'

const pollMs = 1_500

const actAsSam = ({ as }: Demo): Promise<HouseHttp> => as(tourBidder.id, ['bidder'])

export async function registerSam(operator: HouseHttp): Promise<void> {
  const { email, id, name } = tourBidder
  await refusable(operator.issueToken({ subject: id, roles: ['bidder'], name }))
  await refusable(operator.changeBuyer(id as SubjectId, { email, vouch: true }))
}

/** With a paddle, Sam's first bid takes one tap. */
export async function seatSam(demo: Demo, sale: SaleBody): Promise<void> {
  await refusable(takePaddle(await actAsSam(demo), sale))
}

/** Beats Sam's first bid on each lot of a gala, however high it is, until the demo ends. */
export async function outbidSam(demo: Demo): Promise<void> {
  const rival = await demo.as(rivalId, ['bidder'])
  let sam = await actAsSam(demo)
  /** The lots that the rival leaves alone. */
  const settled = new Set<AuctionId>()

  async function isOfGala({ id }: AuctionView): Promise<boolean> {
    const saleId = lotOfId(id)?.saleId
    const sale = saleId && (await refusable(rival.sale(saleId)))
    return sale ? isOfDemo(sale) && findTraits(sale).isFundraiser : false
  }

  /**
   * A bid far above the price may be refused as implausible, but Sam's maximum and the asking bid never are. So the rival
   * first matches the maximum, and beats it in the next round.
   */
  async function raise({ askingBid, id, you }: AuctionView): Promise<void> {
    await refusable(rival.placeBid({ auctionId: id, amount: Math.max(askingBid, you?.maxBid ?? 0) }))
    if ((await refusable(rival.auction(id)))?.you?.status === 'winning') settled.add(id)
  }

  while (!demo.signal.aborted) {
    const bids = await refusable(sam.ownBids())
    // Sam may have signed out all other devices.
    if (bids === undefined) sam = await actAsSam(demo)

    for (const lot of bids?.auctions ?? []) {
      if (settled.has(lot.id) || lot.status !== 'open' || isClosing(lot, demo)) continue
      if (lot.you?.status === 'winning' && (await isOfGala(lot))) await raise(lot)
      else settled.add(lot.id)
    }
    await sleep(systemClock, pollMs, demo.signal)
  }
}
