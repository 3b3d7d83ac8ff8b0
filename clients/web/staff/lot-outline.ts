/** Loads a sale with what a form must know about its other lots, which is far less than the catalogue. */
import type { SaleId } from '../../../protocol/ids.ts'
import type { CatalogueBody, CatalogueOutline } from '../../../protocol/sales/catalogue-answers.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'

export interface SaleOutline extends CatalogueOutline, Pick<CatalogueBody, 'showsReserves'> {
  readonly sale: SaleBody
}

export async function loadOutline(http: HouseHttp, id: SaleId): Promise<SaleOutline> {
  const [sale, { outline, showsReserves }] = await Promise.all([
    http.sale(id),
    apiOf(http).listCatalogue({ id, query: { outline: 'true', limit: 1 } }),
  ])
  return { ...(outline as CatalogueOutline), sale, showsReserves }
}
