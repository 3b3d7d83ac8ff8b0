/** Reads the lots that a sale has, for comparing a file with them and for exporting them. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/http/http.ts'
import { listStoredIn, readStored } from './fields.ts'
import type { SaleLot } from './lots.ts'

async function readPages<Lot>(
  read: (query: { after?: string; limit: number }) => Promise<{ lots: readonly Lot[]; next?: string }>,
): Promise<Lot[]> {
  const lots: Lot[] = []
  let after: string | undefined
  do {
    const page = await read({ ...(after !== undefined && { after }), limit: pageLimitMax })
    lots.push(...page.lots)
    after = page.next
  } while (after !== undefined)
  return lots
}

export const readLotViews = (http: HouseHttp, saleId: SaleId): Promise<AuctionView[]> =>
  readPages((query) => http.lots(saleId, query))

/** What the public view shows of a lot's terms. */
export function toSaleLot(view: AuctionView): SaleLot {
  const { bidCount, id, item, openingBid, status, tags, title } = view
  const terms = listStoredIn('terms')
    .filter(({ isSecret }) => !isSecret)
    .map((field) => [field.name, readStored(view, field)])
    .filter(([, value]) => value !== undefined && value !== null)

  return {
    lot: lotOfId(id)?.number ?? id,
    title,
    tags,
    openingBid,
    ...Object.fromEntries(terms),
    ...(item !== null && { item }),
    status,
    hasBids: bidCount > 0,
  }
}

/** The lots in catalogue order, for staff. */
export const readSaleLots = (http: HouseHttp, saleId: SaleId): Promise<SaleLot[]> =>
  readPages((query) => apiOf(http).listCatalogue({ id: saleId, query }))
