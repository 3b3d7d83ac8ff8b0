/**
 * Makes orders of what the auctions sell.
 *
 * Reads the stream `sales` by a cursor, which is written in the transaction that makes the orders.
 * Invariant: every sale makes one order, also where a page is read again. The auctions wait for nothing here: down for a
 * week, this reads on from where it was.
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
  /** `undone`: the last one of this lot to this buyer does not count. */
  readonly kind: 'made' | 'undone'
  readonly auctionId: string
  /** With the epoch, which sale of the auction it is. */
  readonly seq: number
  readonly epoch: number
  readonly atMs: number
  readonly sellerId: string
  readonly buyerId: string
  readonly currency: string
  /** For all units together. */
  readonly hammer: number
  readonly quantity: number
  readonly charges: Charges
}

export interface SalesSource {
  /** What was sold after a cursor; without one, from the beginning. */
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

/** So that sellers find what they sold. */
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
  // One loop for both, so that an offer cannot become an order while its sale is being undone.
  const turn = async (): Promise<boolean> => {
    if (!orders.isWriter) return false
    const hasSales = await readSales()
    return (await advanceUnpaid(orders, unpaid, clock)) || hasSales
  }
  return new Loop({ clock, random, idleMs, turn, onFault })
}

/** The id of the order of a sale: a repeat has the same. */
export function orderIdOf({ auctionId, buyerId, epoch, seq }: Sale): string {
  return createHash('sha256').update(`${auctionId} ${epoch} ${seq} ${buyerId}`).digest('hex').slice(0, 24)
}

const lotOf = ({ auctionId, buyerId }: Sale): string => `${auctionId} ${buyerId}`

/** The last order of each lot whose sale was undone. */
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
  // Of a sale that was before the beginning of this database.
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

/** `undefined`: the total is no amount any more. The order is then parked, for a person. */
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
