/**
 * Counts money and lots after a run, and names what is wrong.
 *
 * Compares what was sold with the end that the orders say, and with the books of the outside parties: who was paid, who carried
 * what. It has its own connection and its own arithmetic, and nothing of the services. Invariant: an empty list of faults means
 * that every sale ended once, and that money taken = delivered + refunded.
 */
import pg from 'pg'

/** What was sold, and what its buyer owes. */
export interface AuditedSale {
  readonly auctionId: string
  readonly owed: number
}

export interface AuditedOrder {
  readonly id: string
  readonly state: string
  readonly auctionId: string
  readonly buyerId?: string
}

/** Something that an outside party did; `state` is what it was asked for, as `taking`. */
export interface Act {
  readonly orderId: string
  readonly state: string
  readonly amount: number
}

export interface Audit {
  readonly faults: readonly string[]
  readonly delivered: number
  readonly cancelled: number
  /** Sales without an order. */
  readonly missing: number
  /** Auctions with more than one, and deeds of an outside party that were done again. */
  readonly twice: number
  /** In minor units: what was taken, what of that went back, and what delivered lots cost. */
  readonly money: { readonly taken: number; readonly refunded: number; readonly delivered: number }
}

export function audit(
  sales: readonly AuditedSale[],
  orders: readonly AuditedOrder[],
  acts: readonly Act[],
): Audit {
  const faults: string[] = []
  const deeds = new Map<string, { count: number; amount: number }>()
  for (const { amount, orderId, state } of acts) {
    const deed = deeds.get(`${orderId} ${state}`) ?? { count: 0, amount: 0 }
    deeds.set(`${orderId} ${state}`, { count: deed.count + 1, amount: deed.amount + amount })
  }
  const repeated = [...deeds].filter(([, { count }]) => count > 1)
  for (const [deed, { count }] of repeated) faults.push(`${deed} was done ${count} times`)
  const byAuction = Map.groupBy(orders, (order) => order.auctionId)
  const doubled = [...byAuction].filter(([, { length }]) => length > 1)
  for (const [auctionId, { length }] of doubled) faults.push(`${auctionId} has ${length} orders`)

  let delivered = 0
  let cancelled = 0
  let missing = 0
  let worth = 0
  for (const { auctionId, owed } of sales) {
    const order = byAuction.get(auctionId)?.[0]
    if (order === undefined) {
      missing++
      faults.push(`${auctionId} has no order`)
      continue
    }
    const amountOf = (state: string): number => deeds.get(`${order.id} ${state}`)?.amount ?? 0
    const taken = amountOf('taking')
    const refunded = amountOf('refunding')
    const isCarried = deeds.has(`${order.id} delivering`)
    if (isCarried) worth += owed
    if (order.state === 'delivered') delivered++
    else if (order.state === 'cancelled') cancelled++
    else faults.push(`${auctionId} ended nowhere: ${order.state}`)
    if (isCarried !== (order.state === 'delivered'))
      faults.push(`${auctionId} is ${order.state}, the carrier says otherwise`)
    if (taken - refunded !== (isCarried ? owed : 0))
      faults.push(`${auctionId}: taken ${taken}, refunded ${refunded}, owed ${owed}`)
  }
  if (byAuction.size > sales.length) faults.push(`${byAuction.size - sales.length} orders without a sale`)
  const sumOf = (state: string): number =>
    acts.reduce((sum, act) => sum + (act.state === state ? act.amount : 0), 0)
  const money = { taken: sumOf('taking'), refunded: sumOf('refunding'), delivered: worth }
  if (money.taken !== money.delivered + money.refunded)
    faults.push(`taken ${money.taken}, delivered ${money.delivered}, refunded ${money.refunded}`)
  return { faults, delivered, cancelled, missing, twice: repeated.length + doubled.length, money }
}

/** From the database of the orders. */
export async function auditedOrders(url: string): Promise<readonly AuditedOrder[]> {
  return await read(
    url,
    `select order_id as id, state, facts->'order'->>'auctionId' as "auctionId",
       facts->'order'->>'buyerId' as "buyerId" from orders`,
  )
}

/** How many have come to their end, whichever it is. */
export async function endedOrders(url: string): Promise<number> {
  const [row] = await read<{ readonly count: number }>(
    url,
    `select count(*)::int as count from orders where state in ('delivered', 'cancelled')`,
  )
  return row?.count ?? 0
}

/** From the books in which a house notes what it has nobody for. */
export async function actsOfHouse(url: string): Promise<readonly Act[]> {
  return await read(
    url,
    `select order_id as "orderId", state, amount::float8 as amount from acts where reply->>'answer' = 'done'`,
  )
}

/** Runs one statement on a connection of its own. */
export async function read<Row>(url: string, text: string): Promise<readonly Row[]> {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: 30_000 })
  // A server that dies ends the query too, which rejects.
  client.on('error', () => undefined)
  await client.connect()
  try {
    return (await client.query(text)).rows as Row[]
  } finally {
    await client.end()
  }
}
