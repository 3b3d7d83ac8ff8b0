/** Helpers shared by the `martillo sale` commands. */

import type { AuctionView } from '../../protocol/auction-view.ts'
import type { SaleId } from '../../protocol/ids.ts'
import type { HouseHttp } from '../core/index.ts'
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
