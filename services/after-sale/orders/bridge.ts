/**
 * Turns auction sales into orders.
 *
 * The bridge reads the `sales` stream with a cursor, which is saved in the transaction that creates the
 * orders. Every sale creates exactly one order, even if a page is read twice. Auctions never wait for the
 * bridge: after an outage of any length, it resumes from its cursor.
 * Source: docs/reference/protocol.md, "Streams" and "Sales".
 */
import { createHash } from 'node:crypto'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import { billOf, type Charges } from '../../../protocol/charges.ts'
import { texts } from '../kit/columns.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import type { Session } from '../kit/session.ts'
import type { Envelope, Facts, Order } from '../schema/events.ts'
import { advanceUnpaid, type UnpaidPolicy, withdrawOffers } from './unpaid.ts'

export interface Sale {
  /** `undone` cancels the latest sale of this lot to this buyer. */
  readonly kind: 'made' | 'undone'
  readonly auctionId: string
  /** Together with `epoch`, identifies the sale within its auction. */
  readonly seq: number
  readonly epoch: number
  readonly atMs: number
  readonly sellerId: string
  readonly buyerId: string
  readonly currency: string
  /** The hammer price for all units together. */
  readonly hammer: number
  readonly quantity: number
  readonly charges: Charges
}

export interface SalesSource {
  /** Reads the sales after `cursor`, or from the beginning if it is undefined. */
  read(cursor: string | undefined): Promise<{ readonly sales: readonly Sale[]; readonly cursor: string }>
}

export const bridgeTables: Migration = `
  create table bridge (cursor text not null);
  create table purchases (
    number bigint generated always as identity,
    buyer_id text not null,
    auction_id text not null,
    order_id text not null,
    primary key (auction_id, buyer_id)
  );
  create index purchases_of_buyer on purchases (buyer_id, number);
  create index purchases_latest on purchases (number)`

/** Adds the seller to `purchases`, so that sellers can list their orders. */
export const sellerColumn: Migration = `
  alter table purchases add column seller_id text;
  update purchases set seller_id = facts->'order'->>'sellerId' from orders
    where orders.order_id = purchases.order_id;
  create index purchases_of_seller on purchases (seller_id, number)`

const idleMs = 250
/** While it catches up, the bridge waits briefly for the other services, so that orders finish while they are in memory. */
const pacing = { pageMin: 500, inFlightMax: 4_000, waitMs: 10, waitsMax: 100 }

export function startBridge(options: {
  readonly source: SalesSource
  readonly orders: Pick<Service, 'receive' | 'reader' | 'ordersInFlight' | 'isWriter'>
  readonly unpaid: UnpaidPolicy
  readonly clock: Clock
  readonly random: () => number
  readonly onFault: (error: unknown) => void
}): Loop {
  const { clock, onFault, orders, random, source, unpaid } = options
  const readSales = async (): Promise<boolean> => {
    const [place] = await orders.reader.rows<{ readonly cursor: string }>('select cursor from bridge')
    const { cursor, sales } = await source.read(place?.cursor)
    if (cursor === place?.cursor) return false
    const known = await ordersOf(orders.reader, sales)
    const events = sales.flatMap((sale) => eventOf(sale, known))
    await orders.receive([...events, ...(await withdrawOffers(orders, events))], async (session) => {
      await session.rows('delete from bridge')
      await session.rows('insert into bridge values ($1)', [cursor])
      await writePurchases(session, sales, known)
    })
    if (sales.length >= pacing.pageMin)
      for (let waits = 0; waits < pacing.waitsMax && orders.ordersInFlight > pacing.inFlightMax; waits++)
        await sleep(clock, pacing.waitMs)
    return sales.length > 0
  }
  // Sales and unpaid lots share one loop, so that an offer cannot become an order while its sale is being
  // undone.
  const turn = async (): Promise<boolean> => {
    if (!orders.isWriter) return false
    const hasSales = await readSales()
    return (await advanceUnpaid(orders, unpaid, clock)) || hasSales
  }
  return new Loop({ clock, random, idleMs, turn, onFault })
}

/** Derives the order id from the sale, so that a sale that is read twice gets the same id. */
export function orderIdOf({ auctionId, buyerId, epoch, seq }: Sale): string {
  return createHash('sha256').update(`${auctionId} ${epoch} ${seq} ${buyerId}`).digest('hex').slice(0, 24)
}

const lotOf = ({ auctionId, buyerId }: Sale): string => `${auctionId} ${buyerId}`

/** Finds the latest order id of each lot whose sale was undone. */
async function ordersOf(reader: Service['reader'], sales: readonly Sale[]): Promise<Map<string, string>> {
  const undone = sales.filter(({ kind }) => kind === 'undone').map(({ auctionId }) => auctionId)
  if (undone.length === 0) return new Map()
  const rows = await reader.rows<{ readonly lot: string; readonly orderId: string }>(
    `select auction_id || ' ' || buyer_id as lot, order_id as "orderId" from purchases where auction_id = any($1)`,
    [undone],
  )
  return new Map(rows.map(({ lot, orderId }) => [lot, orderId]))
}

function eventOf(sale: Sale, known: Map<string, string>): readonly Envelope[] {
  const isMade = sale.kind === 'made'
  if (isMade) known.set(lotOf(sale), orderIdOf(sale))
  const subject = known.get(lotOf(sale))
  // The undone sale is older than this database, so it has no order.
  if (subject === undefined) return []
  const order = isMade ? orderOf(sale) : undefined
  const facts: Facts = isMade ? { ...(order && { order }) } : { reason: 'the lot was opened again' }
  return [
    {
      source: 'sales',
      subject,
      number: isMade ? 1 : 2,
      type: isMade ? 'SaleMade' : 'SaleUndone',
      atMs: sale.atMs,
      data: Buffer.from(JSON.stringify(facts)),
      decoded: facts,
    },
  ]
}

/**
 * Returns undefined if the total is too large to be a valid amount. The order is then parked for an operator.
 */
function orderOf({
  atMs,
  auctionId,
  buyerId,
  charges,
  currency,
  hammer,
  quantity,
  sellerId,
}: Sale): Order | undefined {
  const bill = billOf(charges, hammer)
  if (bill === undefined) return undefined
  const { fee, premium, tax, total } = bill
  return {
    auctionId,
    sellerId,
    buyerId,
    currency,
    hammer,
    premium,
    tax,
    fee,
    total,
    quantity,
    soldAtMs: atMs,
  }
}

async function writePurchases(
  session: Session,
  sales: readonly Sale[],
  orderIds: ReadonlyMap<string, string>,
): Promise<void> {
  const made = [...new Map(sales.filter(({ kind }) => kind === 'made').map((sale) => [lotOf(sale), sale]))]
  if (made.length === 0) return
  await session.rows(
    `insert into purchases (buyer_id, seller_id, auction_id, order_id)
     select unnest($1::text[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[])
     on conflict (auction_id, buyer_id) do update set order_id = excluded.order_id`,
    [
      texts(made, ([, sale]) => sale.buyerId),
      texts(made, ([, sale]) => sale.sellerId),
      texts(made, ([, sale]) => sale.auctionId),
      texts(made, ([lot]) => orderIds.get(lot) ?? null),
    ],
  )
}
