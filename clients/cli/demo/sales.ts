/** Creates the demo's three kinds of sale, and the sale that the tour's auctioneer calls. */

import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { demoCurrency, demoSellerId, isTourSale, looksLikeDemo } from '../../../protocol/sales/demo.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import {
  findKindTraits,
  findSaleDefaults,
  hasAuctioneer,
  isCalledKind,
  type SaleKind,
} from '../../../protocol/sales/sale-kinds.ts'
import { incrementsForMode } from '../../../protocol/sales/sale-modes.ts'
import { apiOf } from '../../core/api/index.ts'
import { type HouseHttp, isEnded } from '../../core/index.ts'
import { cents, type Demo } from './bidders.ts'
import { prizes } from './prizes.ts'
import { type Thing, things } from './things.ts'

export const saleKinds: readonly SaleKind[] = ['timed', 'silent', 'live']

/** The sale `tour` is a live one without a simulated auctioneer. */
export type DemoSale = SaleKind | 'tour'

const tourSaleAheadMs = 19 * 86_400_000
/** The first timed lot closes after this many intervals. */
const firstTurn = 6
const liveLotCount = 10
const softCloseMsMax = 15_000
const charges = {
  premium: [{ from: 0, basisPoints: 2_000 }],
  taxBasisPoints: 1_800,
  taxOn: 'premium' as const,
  feePerLot: 0,
}

const terms: Readonly<Record<DemoSale, HttpRequestOf<'createSale'>>> = {
  timed: {
    title: 'An evening of good old things',
    place: 'Online',
    increments: incrementsForMode('silent', demoCurrency),
    description:
      'The lots close one after another. Try it: register and bid on any lot. A simulated rival outbids you once, so bid again to win.',
    charges,
  },
  silent: {
    title: 'Harbour lights gala',
    place: 'The Boathouse',
    description:
      'A silent auction for the sailing school. Try it: bid on a prize, make a donation, and open “My bids”.',
    conditions: 'This is a demo. Nobody pays, and nothing is delivered.',
  },
  live: {
    title: 'Fine clocks, ceramics and instruments',
    place: 'Lima, Great Room',
    description:
      'A simulated auctioneer calls one lot at a time. Try it: leave a bid on a later lot, or bid against the room.',
    charges,
  },
  tour: {
    title: 'The collection of a sea captain',
    place: 'Lima, Great Room',
    description:
      'Ten antiques from one house. Leave a bid in advance, or be the auctioneer and call the lots yourself.',
    charges,
  },
}

const imageOf = (name: string, width = 400) => ({ url: `/pictures/demo/${name}.svg`, width, height: 300 })

interface Stock {
  readonly things: readonly Thing[]
  /** The opening bid as a share of the low estimate. */
  readonly openingShare: number
}

const stocks: Readonly<Record<DemoSale, Stock>> = {
  timed: { things: things.toReversed(), openingShare: 1 / 4 },
  silent: { things: prizes, openingShare: 1 / 4 },
  live: { things: things.slice(0, liveLotCount), openingShare: 1 / 2 },
  tour: { things: things.slice(liveLotCount, 2 * liveLotCount), openingShare: 1 / 2 },
}

/**
 * The demo has the office's defaults, at its own pace. By default, the first timed lot is open for three minutes, and silent
 * lots close after ten.
 */
function setPace(kind: SaleKind, everyMs: number) {
  // Nobody is there to approve a visitor.
  if (isCalledKind(kind)) return { needsApproval: false }

  const closesInTurn = findKindTraits(kind).closing === 'in_turn'
  const softCloseMs = Math.min(softCloseMsMax, everyMs)
  return {
    closesAt: Date.now() + (closesInTurn ? firstTurn : 20) * everyMs,
    ...(closesInTurn && { closesEveryMs: everyMs }),
    softClose: { windowMs: softCloseMs, extensionMs: softCloseMs },
  }
}

/** On the hour, as a real sale would be. */
const findTourDate = (): number => new Date(Date.now() + tourSaleAheadMs).setUTCMinutes(0, 0, 0)

/** A live sale from an earlier run would wait for its auctioneer for ever, so the demo goes on with it. */
async function findUnfinished(seller: HouseHttp, isForTour: boolean): Promise<SaleBody | undefined> {
  const { sales } = await apiOf(seller).listSales({ query: { limit: 1_000 } })
  const own = sales.filter(({ coverPicture, sellerId }) =>
    looksLikeDemo({ sellerId, coverUrl: coverPicture?.url }),
  )
  const candidates = own.filter((sale) => hasAuctioneer(sale) && isTourSale(sale) === isForTour)
  for (const sale of candidates.slice(-1)) if (!(await seller.lots(sale.id)).lots.every(isEnded)) return sale
  return undefined
}

export async function openSale({ as, everyMs }: Demo, name: DemoSale, lotCount: number): Promise<SaleBody> {
  const isForTour = name === 'tour'
  const kind = isForTour ? 'live' : name
  const seller = await as(demoSellerId, ['operator', 'seller'])
  const unfinished = isCalledKind(kind) ? await findUnfinished(seller, isForTour) : undefined
  if (unfinished !== undefined) return unfinished

  const { isFundraiser } = findKindTraits(kind)
  const stock = stocks[name]
  const { id } = await apiOf(seller).createSale({
    body: {
      ...findSaleDefaults(kind, { isAuctionHouse: !isFundraiser }),
      ...terms[name],
      ...setPace(kind, everyMs),
      ...(isForTour && { opensAt: findTourDate() }),
      coverPicture: isForTour ? imageOf('ship-1') : imageOf(`cover-${kind}`, 820),
      currency: demoCurrency,
    },
  })
  for (const [at, { description, high, low, picture, tags, title }] of stock.things
    .slice(0, lotCount)
    .entries())
    await apiOf(seller).createLot({
      id,
      body: {
        lot: String(at + 1),
        title,
        tags: [...tags],
        openingBid: roundOpening(low * stock.openingShare) * cents,
        item: {
          description,
          estimate: { low: low * cents, high: high * cents },
          images: [{ ...imageOf(picture), alt: title }],
        },
      },
    })
  if (isFundraiser) await askForGifts(seller, id)
  return await seller.sale(id)
}

/** Rounds down to one significant digit, as 270 to 200. */
function roundOpening(euros: number): number {
  const unit = 10 ** Math.floor(Math.log10(euros))
  return Math.floor(euros / unit) * unit
}

async function askForGifts(seller: HouseHttp, saleId: string): Promise<void> {
  await apiOf(seller).setGiving({ id: saleId, body: { goal: 5_000 * cents } })
  await apiOf(seller).addAppeal({
    id: saleId,
    body: {
      title: 'A new boat for the sailing school',
      levels: [
        { amount: 250 * cents, label: 'A sail' },
        { amount: 100 * cents, label: 'A pair of oars' },
        { amount: 25 * cents, label: 'A life jacket' },
      ],
    },
  })
  await apiOf(seller).addSaleItem({
    id: saleId,
    body: { title: 'Gala tote bag', price: 15 * cents, stock: 50 },
  })
}
