/** Law 4 for an upgrade in mid-story: switching features on changes no amount. */

import { pick } from 'es-toolkit'
import { listDifferences } from '../differences.ts'
import type { Json } from '../steps.ts'
import type { SaleView } from '../stories/view.ts'
import { type Episode, listClosedByTimer, type Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

const isUpgrade = ({ acts }: Episode): boolean => acts.some(({ name }) => name === 'upgrade')

const pickEach = (records: readonly Json[], key: string, fields: readonly string[]): Json =>
  Object.fromEntries(records.map((record) => [record[key], pick(record, fields)]))

/** What each person has bid, bought, owes or is owed. A statement without a balance may come or go with its lots' owner. */
const listAmounts = ({ buyers, invoices, lots, purchases, statements }: SaleView): Json => ({
  lots: pickEach(lots, 'id', ['status', 'price', 'bidCount']),
  purchases: pickEach(purchases, 'id', ['status', 'payerId', 'total', 'consignorId', 'commission']),
  invoices: pickEach(invoices, 'id', ['total', 'credited', 'balance']),
  buyers: pickEach(buyers, 'bidderId', ['balance']),
  statements: pickEach(
    statements.filter(({ balance }) => balance !== 0),
    'consignorId',
    ['balance'],
  ),
})

export function* upgradeChangesNoAmount(scene: Scene): Generator<Verdict> {
  if (!isUpgrade(scene)) return
  const closedIds = listClosedByTimer(scene).map(({ id }) => id)
  for (const sale of scene.before.sales) {
    if (sale.lots.some(({ id }) => closedIds.includes(id))) continue
    const now = scene.after.findSale(sale.id)
    const [difference] = listDifferences(listAmounts(sale), now && listAmounts(now), sale.id)
    yield check('an upgrade changes no amount', difference === undefined, difference?.[1] ?? '')
  }
}
