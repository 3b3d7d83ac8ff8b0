/** Serves the figures of a sale's overview and of the list of sales. Source: docs/internals/spec.md FIGURES1 to FIGURES3. */
import { LRUCache } from 'lru-cache'
import type { SaleId } from '../../../../protocol/ids.ts'
import type {
  SaleFiguresBody,
  SaleProgress,
  SaleProgressBody,
} from '../../../../protocol/office/billing/figures.ts'
import { keys, listPriceKeys, reads, type SaleView } from '../../../../state-cluster/index.ts'
import { isStaff, may } from '../../../engine/access/policy.ts'
import { dependOnKeys } from '../../../engine/dependencies.ts'
import type { Engine } from '../../../engine/feature.ts'
import { jsonAnswer } from '../../../engine/http/answers.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import { readProgress } from '../giving/progress.ts'
import { readUnsettled } from '../read-position.ts'
import { type SaleFigures, SaleHistory } from './sale-history.ts'

const keptLots = 30_000
/** A history is dropped after this long, which frees the memory of a sale that nobody looks at. */
const keptMs = 10 * 60_000

export function figuresHandlers({ clusterFor, readAuctionTime }: Engine) {
  const cluster = clusterFor('sale figures')
  const histories = new LRUCache<string, SaleHistory>({ maxSize: keptLots, ttl: keptMs, ttlAutopurge: true })

  async function readFigures({ id, lots }: SaleView): Promise<SaleFigures> {
    const history = histories.get(id) ?? new SaleHistory(cluster, id, readAuctionTime)
    histories.set(id, history, { size: Math.min(keptLots, lots + 10), noUpdateTTL: true })
    return await history.read()
  }

  return {
    async showSaleFigures(call, _, sale) {
      const { identity, query } = call
      const seesMoney = may(identity, 'money.read', sale)
      const seesBidders = seesMoney || may(identity, 'desk.read', sale)

      dependOnKeys(call, [...listPriceKeys(sale.id), keys.book(sale.id), keys.paddles(sale.id), keys.moment])
      const [figures, unsettled] = await Promise.all([
        readFigures(sale),
        seesMoney ? readUnsettled(call.cluster, sale.id) : undefined,
      ])
      const bidderIds = seesBidders ? figures.bidderIds : undefined
      return jsonAnswer(200, {
        trend: figures.trend,
        ...(bidderIds && { bidders: bidderIds.length, ...(query.with && { bidderIds }) }),
        ...(unsettled && { unsettled }),
      } satisfies SaleFiguresBody)
    },

    async listSaleProgress(call) {
      const sales: SaleProgress[] = []
      // One sale at a time, because an old sale's book is read from disk.
      for (const saleId of new Set(call.query.sales?.split(',')))
        sales.push(...(await readSaleProgress(call, saleId as SaleId)))
      return jsonAnswer(200, { sales } satisfies SaleProgressBody)
    },
  } satisfies Partial<Handlers>
}

async function readSaleProgress({ cluster, identity }: Call, saleId: SaleId): Promise<SaleProgress[]> {
  const sale = await cluster.read(reads.sale, { saleId })
  if (sale === undefined || !isStaff(identity, sale)) return []

  const progress = await readProgress(cluster, saleId, sale.terms.currency)
  if (progress === undefined) return []
  const { lotCounts, raised } = progress
  return [{ id: saleId, raised, ...(lotCounts && { lotCounts }) }]
}
