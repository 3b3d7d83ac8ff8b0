/** Lists the sales on which a member of staff may work. */
import type { SaleBody, SalesBody } from '../../../protocol/sale-answers.ts'
import type { App } from '../base/app.ts'
import { allPages } from '../base/panels.ts'

/** Returns the newest sale first. */
export async function loadHeldSales({ http, identity }: App): Promise<readonly SaleBody[]> {
  const pages = await allPages<string, SalesBody>((query) => http.sales(query))
  return pages
    .flatMap(({ sales }) => sales)
    .filter(({ sellerId }) => sellerId === identity?.id || identity?.roles.includes('operator'))
    .reverse()
}
