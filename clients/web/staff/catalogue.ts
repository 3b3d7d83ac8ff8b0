/** Loads a sale with all its lots, as its staff see them. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { CatalogueBody, CatalogueEntry } from '../../../protocol/sales/catalogue-answers.ts'
import type { LotsBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { otherLots } from '../../../protocol/sales/sale-modes.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { findSection } from '../auction/sale-words.ts'
import type { App } from '../base/app.ts'
import { isCharity } from '../base/organisation.ts'
import { readLotPages } from './lot-pages.ts'

export interface Lot {
  readonly terms: CatalogueEntry
  /** What bidders see, with the price and the closing time. */
  readonly view: AuctionView
}

export interface Catalogue {
  readonly sale: SaleBody
  readonly lots: readonly Lot[]
  readonly showsReserves: boolean
}

/** The first lots of a sale, for a page that shows no more. It is no `Catalogue`, so that nothing counts or searches it. */
export interface CatalogueStart extends Omit<Catalogue, 'lots'> {
  readonly firstLots: readonly Lot[]
  readonly isWhole: boolean
}

export const loadTerms = (http: HouseHttp, id: SaleId, count?: number): Promise<readonly CatalogueBody[]> =>
  readLotPages<CatalogueBody>(
    (query) => callRoute(http, 'GET /sales/:id/catalogue', { id, query }),
    ({ lot }) => lot,
    count,
  )

/** Loads at least `count` lots, if the sale has so many. Default: all. */
export async function loadCatalogueStart(
  http: HouseHttp,
  id: SaleId,
  count?: number,
): Promise<CatalogueStart> {
  const [sale, termPages, viewPages] = await Promise.all([
    http.sale(id),
    loadTerms(http, id, count),
    readLotPages<LotsBody>((query) => http.lots(id, query), numberOf, count),
  ])
  const views = new Map(viewPages.flatMap(({ lots }) => lots).map((view) => [numberOf(view), view]))
  const firstLots = termPages
    .flatMap((page) => page.lots)
    .flatMap((terms) => {
      const view = views.get(terms.lot)
      return view === undefined ? [] : [{ terms, view }]
    })

  const isWhole = [termPages, viewPages].every((pages) => pages.at(-1)?.next === undefined)
  return { sale, firstLots, isWhole, showsReserves: termPages[0]?.showsReserves === true }
}

export async function loadCatalogue(http: HouseHttp, id: SaleId): Promise<Catalogue> {
  const { firstLots, sale, showsReserves } = await loadCatalogueStart(http, id)
  return { sale, lots: firstLots, showsReserves }
}

/** Keeps only the lots of one section, if one is given. */
export function narrowCatalogue(catalogue: Catalogue, section: string | undefined): Catalogue {
  if (section === undefined) return catalogue
  const { lots, sale } = catalogue
  return {
    ...catalogue,
    lots: lots.filter(({ view }) => (findSection(sale, view.section)?.id ?? otherLots) === section),
  }
}

/** Clerks see no reserves, and cannot choose other clerks. */
export const isSellerOrOperator = ({ identity }: App, sellerId: string): boolean =>
  identity?.id === sellerId || identity?.roles.includes('operator') === true

/** New lots need times of their own, unless the sale has a closing time or an auctioneer closes them. */
export const needsLotTimes = (sale: SaleBody): boolean => sale.closesAt === undefined && !hasAuctioneer(sale)

/** A charity is shown premiums and tax only in a sale that has some. */
export const showsTrade = ({ charges }: Pick<SaleBody, 'charges'>): boolean =>
  !isCharity() ||
  charges.premium.some(({ basisPoints }) => basisPoints > 0) ||
  charges.feePerLot + charges.taxBasisPoints + (charges.classes?.length ?? 0) > 0
