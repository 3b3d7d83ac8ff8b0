/** Helpers shared by the `martillo sale` commands. */

import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../protocol/ids.ts'
import type { SaleBody } from '../../protocol/sales/sale-answers.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import { type Io, printJson, printLine } from './io.ts'
import type { Target } from './target.ts'

/** Prints `body` as JSON under `--json`, and as text otherwise. */
export function print<Body>(target: Target, io: Io, body: Body, text: (body: Body) => string): void {
  if (target.isJson) printJson(io, body)
  else printLine(io, text(body))
}

/** All lots, page by page. */
export async function lotsOf(http: HouseHttp, saleId: SaleId): Promise<AuctionView[]> {
  const lots: AuctionView[] = []
  let after: string | undefined
  do {
    const page = await http.lots(saleId, after === undefined ? {} : { after })
    lots.push(...page.lots)
    after = page.next
  } while (after !== undefined)
  return lots
}

/** Whether a request failed because the token is not one of the sale's staff. */
export const isDenied = (error: unknown): boolean =>
  error instanceof ProblemError && [401, 403].includes(error.problem.status)

/** Reads a sale with the given token. A draft is visible only to staff, so the data folder's token is tried next. */
export async function readSale(target: Target, saleId: SaleId): Promise<{ sale: SaleBody; http: HouseHttp }> {
  const read = async (http: HouseHttp) => ({ sale: await http.sale(saleId), http })
  try {
    return await read(target.http(target.givenToken))
  } catch (error) {
    const isHidden = error instanceof ProblemError && error.problem.code === 'sale_not_found'
    if (!isHidden || target.managingToken === target.givenToken) throw error
    return await read(target.http(target.managingToken)).catch((other: unknown) => {
      throw isDenied(other) ? error : other
    })
  }
}
