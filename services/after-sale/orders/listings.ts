/** The table that finds orders by lot, buyer and seller. It is called `purchases`, and has one row for each order. */
import { bigints, texts } from '../kit/columns.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Session } from '../kit/session.ts'
import type { Order } from '../schema/events.ts'

type Rows = Pick<Session, 'rows'>

/** Release 0.3.0 listed only the latest order of each lot and buyer. The others are added before all of those. */
export const everyOrderListed: Migration = `
  alter table purchases drop constraint purchases_pkey, add primary key (order_id),
    add column purchase_id text, add column winner_id text, add column seq bigint, add column sold_at_ms bigint;
  create index purchases_of_lot on purchases (auction_id);
  insert into purchases (number, buyer_id, seller_id, auction_id, order_id) overriding system value
    select -row_number() over (order by (facts->'order'->>'soldAtMs')::bigint desc), facts->'order'->>'buyerId',
      facts->'order'->>'sellerId', facts->'order'->>'auctionId', order_id
    from orders where facts->'order' is not null
      and not exists (select from purchases where purchases.order_id = orders.order_id);
  update purchases set sold_at_ms = (facts->'order'->>'soldAtMs')::bigint from orders
    where orders.order_id = purchases.order_id`

export const laterPurchasesColumn: Migration = `alter table purchases add column later_ids text[] not null default '{}'`

export interface Listing extends Pick<Order, 'auctionId' | 'buyerId' | 'sellerId'> {
  readonly orderId: string
  /** The purchase with which the order began, and those that have replaced it. */
  readonly purchaseId: string | null
  readonly laterIds: readonly string[]
  readonly winnerId: string
  readonly seq: number | null
  readonly soldAtMs: number | null
}

export function toListing(orderId: string, order: Order): Listing {
  const { auctionId, buyerId, purchaseId = null, sellerId, soldAtMs } = order
  return {
    orderId,
    auctionId,
    buyerId,
    sellerId,
    purchaseId,
    laterIds: [],
    winnerId: buyerId,
    seq: null,
    soldAtMs,
  }
}

export const hasPurchase = (listing: Listing, purchaseId: string | undefined): boolean =>
  purchaseId !== undefined && (listing.purchaseId === purchaseId || listing.laterIds.includes(purchaseId))

/** The orders of these lots, by auction id, oldest first. */
export async function readListings(
  database: Rows,
  lots: readonly { readonly auctionId: string }[],
): Promise<Map<string, readonly Listing[]>> {
  const byLot = new Map<string, Listing[]>()
  if (lots.length === 0) return byLot
  const rows = await database.rows<Listing>(
    `select order_id as "orderId", auction_id as "auctionId", buyer_id as "buyerId", seller_id as "sellerId",
       purchase_id as "purchaseId", coalesce(winner_id, buyer_id) as "winnerId", seq, sold_at_ms as "soldAtMs",
       later_ids as "laterIds"
     from purchases where auction_id = any($1::text[]) order by number`,
    [texts(lots, ({ auctionId }) => auctionId)],
  )
  for (const row of rows) if (!byLot.get(row.auctionId)?.push(row)) byLot.set(row.auctionId, [row])
  return byLot
}

export async function addListings(session: Rows, listings: readonly Listing[]): Promise<void> {
  if (listings.length === 0) return
  await session.rows(
    `insert into purchases (order_id, auction_id, buyer_id, seller_id, purchase_id, winner_id, seq, sold_at_ms)
     select unnest($1::text[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::text[]),
       unnest($6::text[]), unnest($7::bigint[]), unnest($8::bigint[]) on conflict do nothing`,
    [
      ...(['orderId', 'auctionId', 'buyerId', 'sellerId', 'purchaseId', 'winnerId'] as const).map((name) =>
        texts(listings, (one) => one[name]),
      ),
      bigints(listings, ({ seq }) => seq),
      bigints(listings, ({ soldAtMs }) => soldAtMs),
    ],
  )
}

export async function amendListings(session: Rows, listings: readonly Listing[]): Promise<void> {
  for (const { buyerId, laterIds, orderId, sellerId } of listings)
    await session.rows(
      'update purchases set buyer_id = $2, seller_id = $3, later_ids = $4 where order_id = $1',
      [orderId, buyerId, sellerId, laterIds],
    )
}
