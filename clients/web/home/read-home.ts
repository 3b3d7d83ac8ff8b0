/** The reads of the home page. They are all public, so every guest shares them. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { readLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf, lotOfId } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { readSales } from '../browse/sale-card.tsx'
import { type CurrentSale, lotsPerRow } from './arrangement.ts'

/** Each costs every guest a live read. Today's sale was usually published before several others. */
const salesSearched = 12
/** No query selects single items, so they are picked from this many open lots. */
const lotsSearched = 24

async function readCurrentSale(http: HouseHttp, sale: SaleBody): Promise<CurrentSale> {
  const query = { show: 'coming' } as const
  const { lots, summary } = await callRoute(http, 'GET /sales/:id/index', { id: sale.id, query })
  const numbers = readLotRanges(lots, summary.count)?.slice(0, lotsPerRow) ?? []
  return { sale, summary, lotIds: numbers.map((number) => lotIdOf(sale.id, number)) }
}

/** Newest first. Some may have no lot left, because a sale stays current for some days after its end. */
export async function readCurrentSales(http: HouseHttp): Promise<readonly CurrentSale[]> {
  const listed = await readSales(http, salesSearched, 'true')
  return await Promise.all(listed.map((sale) => readCurrentSale(http, sale)))
}

/** The open auctions outside any sale that close first. */
export async function readSingleItems(http: HouseHttp): Promise<readonly AuctionId[]> {
  const page = await http.auctions({ status: 'open', order: 'closing', item: 'picture', limit: lotsSearched })
  const ids = page.auctions.map(({ id }) => id)
  return ids.filter((id) => lotOfId(id) === undefined).slice(0, lotsPerRow)
}

/** A board would subscribe each guest to a lot that is being called. This read is computed once for all of them. */
export async function readCalledLot(
  http: HouseHttp,
  { sale, summary }: CurrentSale,
  lots: string,
): Promise<AuctionView | undefined> {
  const { id } = sale
  const [texts, prices] = await Promise.all([
    callRoute(http, 'GET /sales/:id/index/texts', { id, query: { lots, version: summary.version } }),
    callRoute(http, 'GET /sales/:id/index/prices', { id, query: { lots } }),
  ])
  const [text] = texts.lots
  const [price] = prices.lots
  return text && price && { ...price, ...text }
}
