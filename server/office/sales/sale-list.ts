/** The HTTP handler that lists sales. Source: docs/reference/protocol.md, "Sales". */
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { currentAfterCloseMs, pageLimitDefault } from '../../../protocol/limits.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { SaleBody, SalesBody } from '../../../protocol/sales/sale-answers.ts'
import { placeOfSale, reads, type SaleView } from '../../../state-cluster/index.ts'
import { isStaff } from '../../engine/access/policy.ts'
import { maySeeSale } from '../../engine/access/sale-access.ts'
import { type Caller, expireAfter } from '../../engine/dependencies.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readAllSales } from '../directory/all-sales.ts'
import { saleBody } from './sale-bodies.ts'

/** The latest time that a sale's terms give to any lot. Without one, it is when the sale was created. */
function findLastDate({ lots, madeMs, terms }: SaleView): number {
  const parts = [terms, ...(terms.sections ?? [])]
  const dates = parts.map(({ closesAtMs, opensAtMs }) => closesAtMs ?? opensAtMs ?? madeMs)
  return Math.max(...dates) + (lots - 1) * (terms.closesEveryMs ?? 0)
}

/** Whether a sale's last date is still to come, or at most three days ago. */
function isRecent(call: Caller, sale: SaleView, nowMs: number): boolean {
  const leftMs = findLastDate(sale) + currentAfterCloseMs - nowMs
  if (leftMs >= 0) expireAfter(call, leftMs)
  return leftMs >= 0
}

/**
 * Returns a function that ranks a sale's claim to a place among the current ones, which is 0 if it is not current.
 * Dates alone do not tell, because a lot may have its own close, be paused, or wait for an auctioneer.
 */
async function readRanks(call: Pick<Call, 'cluster'>, nowMs: number): Promise<(sale: SaleView) => number> {
  const unfinishedIds = new Set(await call.cluster.read(reads.unfinishedSales, {}))
  return (sale) => {
    if (sale.stage === 'draft' || sale.lots === 0) return 0
    return (unfinishedIds.has(sale.id) ? 2 : 0) + (isRecent(call, sale, nowMs) ? 1 : 0)
  }
}

/** Lists the sales of all groups, one group after another. The cursor is `GROUP.PLACE`. */
export async function listSales(call: Call<HttpQueryOf<'sales'>>, nowMs: number): Promise<HttpAnswer> {
  const { after: cursor = '0.', current, limit, newest, staffed } = call.query
  const { cluster, identity } = call
  const isShown = (sale: SaleView): boolean =>
    staffed === undefined
      ? maySeeSale(identity, sale) && !sale.isHidden && !isPractice(sale.id)
      : isStaff(identity, sale)
  const rank = current === undefined ? () => 1 : await readRanks(call, nowMs)
  const isWanted = (sale: SaleView): boolean => rank(sale) > 0 && isShown(sale)
  const describe = (sale: SaleView): SaleBody => ({
    ...saleBody(sale, identity),
    ...(staffed !== undefined && { createdAt: sale.madeMs }),
  })

  if (newest !== undefined) {
    const all = (await readAllSales(cluster)).filter(isWanted).sort((one, other) => one.madeMs - other.madeMs)
    // Otherwise finished or abandoned sales would push out one that was created long before its day.
    const kept = new Set(all.toSorted((one, other) => rank(one) - rank(other)).slice(-newest))
    const sales = all.filter((sale) => kept.has(sale)).reverse()
    return jsonAnswer(200, { sales: sales.map(describe) } satisfies SalesBody)
  }

  const dot = cursor.indexOf('.')
  const group = cursor.slice(0, dot)
  const sales: SaleBody[] = []
  let after: string | undefined = cursor.slice(dot + 1)
  for (const groupId of cluster.groups.filter((one) => one >= Number(group))) {
    if (sales.length === limit) return jsonAnswer(200, { sales, next: `${groupId}.` } satisfies SalesBody)
    // Pages are filled, and end with a sale that is shown, so that neither their length nor their cursor reveals a draft.
    for (after ??= ''; after !== undefined;) {
      const from: { readonly after?: string } = after === '' ? {} : { after }
      const page = await cluster.read(reads.sales, {
        groupId,
        limit: Math.max(limit, pageLimitDefault),
        ...from,
      })
      for (const sale of page.sales.filter(isWanted)) {
        sales.push(describe(sale))
        if (sales.length === limit)
          return jsonAnswer(200, { sales, next: `${groupId}.${placeOfSale(sale)}` } satisfies SalesBody)
      }
      after = page.next
    }
  }
  return jsonAnswer(200, { sales } satisfies SalesBody)
}
