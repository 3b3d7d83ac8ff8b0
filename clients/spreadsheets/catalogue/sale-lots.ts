/** Reads the lots that a sale has, for comparing a file with them and for exporting them. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { ProblemError } from '../../core/errors.ts'
import type { HouseHttp } from '../../core/http/http.ts'
import { listStoredIn, readStored } from './fields.ts'
import type { SaleLot } from './lots.ts'

/** Whether the server is too old for a catalogue request, or has the `catalogue` feature off. */
export const isUnsupported = (error: unknown): boolean =>
  error instanceof ProblemError &&
  (['not_found', 'method_not_allowed'].includes(error.problem.code) ||
    /\bfeature\b/.test(`${error.problem.title} ${error.problem.detail}`))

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

/** The lots in catalogue order, for staff. A server that cannot list reserves and private fields gives the public terms. */
export async function readSaleLots(http: HouseHttp, saleId: SaleId): Promise<SaleLot[]> {
  try {
    return await readPages((query) => http.catalogue(saleId, query))
  } catch (error) {
    if (!isUnsupported(error)) throw error
    return (await readLotViews(http, saleId)).map(toSaleLot)
  }
}
