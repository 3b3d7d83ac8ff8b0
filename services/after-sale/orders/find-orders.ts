/** The SQL that filters, sorts, pages and counts orders. */
import type { OrderCounts, WantedOrders } from '../../../protocol/office/after-sale.ts'
import { type LotHold, orderWaits } from '../../../protocol/office/order-marks.ts'
import type { Session } from '../kit/session.ts'
import type { OrderRow } from '../kit/tables.ts'

type Rows = Pick<Session, 'rows'>

export type OrderFilter = WantedOrders & { readonly id?: string }

export interface FoundOrder extends Pick<OrderRow, 'orderId' | 'state' | 'facts' | 'path'> {
  readonly hold: LotHold | null
  /** The `after` of a page that begins with the next row. */
  readonly cursor: string
}

/** Collects the values of a statement. `bind` returns the placeholder of its value. */
function createBinder() {
  const values: unknown[] = []
  return { values, bind: (value: unknown): string => `$${values.push(value)}` }
}
type Bind = ReturnType<typeof createBinder>['bind']

/** The conditions on a row of `purchases`. They do not depend on what its order waits for. */
function listConditions({ auction, buyer, buyers, id, seller, staff }: OrderFilter, bind: Bind): string[] {
  const conditions = Object.entries({ order_id: id, buyer_id: buyer, seller_id: seller, auction_id: auction })
    .filter(([, value]) => value !== undefined)
    .map(([column, value]) => `${column} = ${bind(value)}`)
  if (buyers !== undefined) conditions.push(`buyer_id = any(${bind(buyers)}::text[])`)

  if (staff !== undefined) {
    const sales = `select unnest(${bind(staff.sales.map(({ id }) => id))}::text[]),
      unnest(${bind(staff.sales.map(({ sellerId }) => sellerId))}::text[])`
    conditions.push(
      `(seller_id = ${bind(staff.id)} or (split_part(auction_id, ':', 1), seller_id) in (${sales}))`,
    )
  }
  return conditions
}

/** A parked order waits for a person, whatever else it waits for. */
function matchWait({ parkedIds = [], waitsFor }: OrderFilter, bind: Bind): string[] {
  if (waitsFor === undefined) return []
  const condition = waitsFor === 'anything' ? 'is not null' : `= ${bind(waitsFor)}`
  const operator = waitsFor === 'anything' || waitsFor === 'person' ? 'union' : 'except'
  return [
    `order_id in (select order_id from waits where waits_for ${condition} ${operator} select unnest(${bind(parkedIds)}::text[]))`,
  ]
}

/**
 * A buyer's place in a list is that of their first order in the sales concerned. Orders that have moved on count too, so a
 * group stays where it is while staff work through it.
 */
const placeOfBuyer = `min((select min(number) from purchases earlier where earlier.buyer_id = purchases.buyer_id
  and split_part(earlier.auction_id, ':', 1) = split_part(purchases.auction_id, ':', 1))) over (partition by buyer_id)`

/** Waiting orders come oldest first, and other lists newest first. */
export function findOrders(database: Rows, wanted: OrderFilter): Promise<readonly FoundOrder[]> {
  const { after, isForOffice, limit, waitsFor } = wanted
  const { bind, values } = createBinder()
  const conditions = [
    ...listConditions(wanted, bind),
    ...matchWait(wanted, bind),
    `facts->'order' is not null`,
  ]

  const isGrouped = isForOffice && waitsFor !== undefined
  const [direction, follows] = waitsFor === undefined ? ['desc', '<'] : ['asc', '>']
  const cursor = after?.split('.').map((part) => `${bind(part)}::bigint`)
  return database.rows<FoundOrder>(
    `select "orderId", state, facts, path, hold, place || '.' || number as cursor
     from (select order_id as "orderId", state, facts, path, hold, number, ${isGrouped ? placeOfBuyer : 'number'} as place
       from purchases join orders using (order_id) left join waits using (order_id)
       where ${conditions.join(' and ')}) as matching
     ${cursor === undefined ? '' : `where (place, number) ${follows} (${cursor.join(', ')})`}
     order by place ${direction}, number ${direction} limit ${bind(limit)}`,
    values,
  )
}

/** Counts the orders that match the filter, whatever its `waitsFor` and its page. */
export async function countOrders(database: Rows, wanted: OrderFilter): Promise<OrderCounts> {
  const { bind, values } = createBinder()
  const rows = await database.rows<{ readonly wait: string | null; readonly count: number }>(
    `select case when order_id = any(${bind(wanted.parkedIds ?? [])}::text[]) then 'person' else waits_for end as wait, count(*)
     from purchases left join waits using (order_id)
     where ${['true', ...listConditions(wanted, bind)].join(' and ')} group by 1`,
    values,
  )

  const counts = { all: 0, payment: 0, packing: 0, delivery: 0, person: 0 }
  for (const { count, wait } of rows) {
    counts.all += count
    const known = orderWaits.find((one) => one === wait)
    if (known !== undefined) counts[known] = count
  }
  return counts
}
