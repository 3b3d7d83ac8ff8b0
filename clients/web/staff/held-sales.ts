/** Lists the sales on which a member of staff may work. */
import type { SaleBody, SalesBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { allPages } from '../base/all-pages.ts'

/** Returns the sales newest first. */
export async function loadHeldSales(http: HouseHttp): Promise<readonly SaleBody[]> {
  const pages = await allPages<string, SalesBody>((query) =>
    apiOf(http).listSales({ query: { ...query, staffed: 'true' } }),
  )
  return pages
    .flatMap(({ sales }) => sales)
    .reverse()
    .sort((one, other) => (other.createdAt ?? 0) - (one.createdAt ?? 0))
}
