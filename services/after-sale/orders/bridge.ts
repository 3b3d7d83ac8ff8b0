/**
 * Turns auction sales into orders.
 *
 * The bridge reads the `sales` stream with a cursor, which is saved in the transaction that creates the
 * orders. Every sale creates exactly one order, even if a page is read twice. A purchase that replaces
 * another of the same person amends that order instead. Auctions never wait for the
 * bridge: after an outage of any length, it resumes from its cursor.
 * Source: docs/reference/protocol.md, "Streams" and "Sales".
 */
import { createHash } from 'node:crypto'
import type { Activity } from '../../../lib/runtime/activity.ts'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import { billOf, type Charges } from '../../../protocol/sales/charges.ts'
import { DatabaseError } from '../kit/database.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import type { Session } from '../kit/session.ts'
import type { Amendment, Envelope, Facts, Order } from '../schema/events.ts'
import { addListings, amendListings, hasPurchase, type Listing, readListings, toListing } from './listings.ts'
import { advanceUnpaid, findOfferOrderId, type UnpaidPolicy, withdrawOffers } from './unpaid.ts'

export interface Sale {
  /** `undone` cancels its purchase, or else the latest sale of this lot to this buyer. */
  readonly kind: 'made' | 'undone'
  readonly auctionId: string
  /** Together with `epoch`, identifies the sale within its auction. */
  readonly seq: number
  readonly epoch: number
  readonly atMs: number
  readonly sellerId: string
  /** The winner. */
  readonly buyerId: string
  /** Default: the winner pays the seller. */
  readonly payerId?: string | undefined
  readonly payeeId?: string | undefined
  readonly purchaseId?: string | undefined
  /** For `undone`: the same person keeps the lot under these terms. Their `made` follows. */
  readonly replacement?: Amendment | undefined
  /** Why the sale was undone. Default: the lot was opened again. */
  readonly reason?: string | undefined
  readonly currency: string
  /** The hammer price for all units together. */
  readonly hammer: number
  readonly quantity: number
  /** The recorded charges. If they are unknown, and there are no `charges` either, the order is parked. */
  readonly charged?: Pick<Order, 'premium' | 'tax' | 'fee'> | undefined
  /** The sale's terms, only for an old sale whose charges were never recorded. */
  readonly charges?: Charges | undefined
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
/** The key of the advisory lock on the cursor, which has no row to lock before the first page. */
const cursorLock = 4_715
/** An order names at most this many earlier orders of its lot, which keeps its events small. */
const earlierOrdersMax = 1_000
/** While it catches up, the bridge waits briefly for the other services, so that orders finish while they are in memory. */
const pacing = { pageMin: 500, inFlightMax: 4_000, waitMs: 10, waitsMax: 100 }

export function startBridge(options: {
  readonly source: SalesSource
  readonly orders: Pick<Service, 'receive' | 'reader' | 'ordersInFlight' | 'isLeader'>
  readonly unpaid: UnpaidPolicy
  readonly clock: Clock
  readonly random: () => number
  readonly activity?: Activity | undefined
  readonly onFault: (error: unknown) => void
}): Loop {
  const { activity, clock, onFault, orders, random, source, unpaid } = options
  const findKnownId = async (sale: Sale, ofLot: readonly Listing[]): Promise<string | undefined> =>
    ofLot.find((one) => hasPurchase(one, sale.purchaseId))?.orderId ??
    (await findOfferOrderId(orders, unpaid, sale, ofLot))
  const readSales = async (): Promise<boolean> => {
    const [place] = await orders.reader.rows<{ readonly cursor: string }>('select cursor from bridge')
    const { cursor, sales } = await source.read(place?.cursor)
    if (cursor === place?.cursor) return false
    const listings = await readListings(orders.reader, sales)
    const added: Listing[] = []
    const amended: Listing[] = []
    const events: Envelope[] = []
    for (const sale of sales) {
      const ofLot = listings.get(sale.auctionId) ?? []
      if (sale.replacement !== undefined) {
        const changes = amendOrders(sale, sale.replacement, ofLot)
        listings.set(
          sale.auctionId,
          ofLot.map((one) => changes.get(one)?.listing ?? one),
        )
        amended.push(...Array.from(changes.values(), ({ listing }) => listing))
        events.push(...Array.from(changes.values(), ({ event }) => event))
        continue
      }
      if (sale.kind === 'undone') {
        const facts = { reason: sale.reason ?? 'the lot was opened again' }
        for (const { orderId } of findUndone(sale, ofLot)) events.push(toEvent(orderId, sale, facts))
        continue
      }
      // Only a lot that has an order can have an offer.
      const named = ofLot.length === 0 ? undefined : await findKnownId(sale, ofLot)
      const orderId = named ?? orderIdOf(sale)
      const order = copyOrder(sale, ofLot)
      events.push(toEvent(orderId, sale, order ? { order } : {}))
      if (order === undefined || ofLot.some((one) => one.orderId === orderId)) continue
      const listing = { ...toListing(orderId, order), winnerId: sale.buyerId, seq: sale.seq }
      listings.set(sale.auctionId, [...ofLot, listing])
      added.push(listing)
    }
    await orders.receive([...events, ...(await withdrawOffers(orders, events))], async (session) => {
      await moveCursor(session, place?.cursor, cursor)
      await addListings(session, added)
      await amendListings(session, amended)
    })
    if (sales.length >= pacing.pageMin)
      for (let waits = 0; waits < pacing.waitsMax && orders.ordersInFlight > pacing.inFlightMax; waits++)
        await sleep(clock, pacing.waitMs)
    return sales.length > 0
  }
  // Sales and unpaid lots share one loop, so that an offer cannot become an order while its sale is being
  // undone.
  const turn = async (): Promise<boolean> => {
    if (!orders.isLeader) return false
    const hasSales = await readSales()
    return (await advanceUnpaid(orders, unpaid, clock)) || hasSales
  }
  const readDueMs = async () => (orders.isLeader ? await readUnpaidDueMs(orders.reader) : null)
  return new Loop({ clock, random, activity, idleMs, readDueMs, turn, onFault })
}

/** An open offer that is not in the books counts as due, because its answer is written straight into the table. */
async function readUnpaidDueMs(reader: Service['reader']): Promise<number | null> {
  const [row] = await reader.rows<{ readonly ms: number | null }>(
    `select min(case when state = 'offered' and book_offer_id is null then 0 else due_ms end) as ms
     from unpaid where due_ms is not null`,
  )
  return row?.ms ?? null
}

/** Fails the transaction if another process has moved the cursor since this one read it, for example during a pause. */
async function moveCursor(session: Session, from: string | undefined, to: string): Promise<void> {
  await session.rows('select pg_advisory_xact_lock($1)', [cursorLock])
  const [place] = await session.rows<{ readonly cursor: string }>('delete from bridge returning cursor')
  if (place?.cursor !== from) throw new DatabaseError('database_away', 'another process has read these sales')
  await session.rows('insert into bridge values ($1)', [to])
}

/** Derives the order id from the sale, so that a sale that is read twice gets the same id. */
export function orderIdOf({
  auctionId,
  buyerId,
  epoch,
  seq,
}: Pick<Sale, 'auctionId' | 'buyerId' | 'epoch' | 'seq'>): string {
  return createHash('sha256').update(`${auctionId} ${epoch} ${seq} ${buyerId}`).digest('hex').slice(0, 24)
}

/** There are none if the undone sale is older than this database, and two if its first order was refused and then paid. */
function findUndone({ atMs, buyerId, purchaseId, seq }: Sale, ofLot: readonly Listing[]): readonly Listing[] {
  const named = ofLot.filter((one) => hasPurchase(one, purchaseId))
  // After a restore the stream is read again, so later sales of the lot may already be listed.
  const isEarlier = (one: Listing): boolean =>
    one.seq === null ? (one.soldAtMs ?? 0) <= atMs : one.seq < seq
  const unnamed = ofLot.filter((one) => one.purchaseId === null && one.winnerId === buyerId && isEarlier(one))
  return named.length > 0 ? named : unnamed.slice(-1)
}

/** Returns the event and the new listing for each order of the replaced purchase. */
function amendOrders(sale: Sale, replacement: Amendment, ofLot: readonly Listing[]) {
  const { buyerId, purchaseId, sellerId } = replacement
  const changes = new Map<Listing, { readonly event: Envelope; readonly listing: Listing }>()
  // After a restore the stream is read again.
  if (ofLot.some((one) => hasPurchase(one, purchaseId))) return changes

  for (const old of findUndone(sale, ofLot)) {
    const laterIds = [...old.laterIds, purchaseId]
    const amendment = { ...replacement, firstPurchaseId: old.purchaseId ?? replacement.firstPurchaseId }
    // SaleMade and SaleUndone have the numbers 1 and 2.
    const event = {
      ...toEvent(old.orderId, sale, { amendment }),
      type: 'SaleReplaced',
      number: 2 + laterIds.length,
    }
    changes.set(old, { event, listing: { ...old, buyerId, sellerId, laterIds } })
  }
  return changes
}

function toEvent(subject: string, { atMs, kind }: Sale, facts: Facts): Envelope {
  const [number, type] = kind === 'made' ? [1, 'SaleMade'] : [2, 'SaleUndone']
  return {
    source: 'sales',
    subject,
    number,
    type,
    atMs,
    data: Buffer.from(JSON.stringify(facts)),
    decoded: facts,
  }
}

/** Returns undefined if the charges are unknown, or the total is too large. The order is then parked for an operator. */
function copyOrder(sale: Sale, ofLot: readonly Listing[]): Order | undefined {
  const { atMs: soldAtMs, auctionId, charges, currency, hammer, purchaseId, quantity } = sale
  const charged = sale.charged ?? (charges && billOf(charges, hammer))
  if (charged === undefined) return undefined
  const { fee, premium, tax } = charged
  // The winners of a multi-unit auction share one close.
  const ids = ofLot
    .filter((one) => one.soldAtMs !== soldAtMs || one.winnerId === sale.buyerId)
    .slice(-earlierOrdersMax)
  return {
    auctionId,
    sellerId: sale.payeeId ?? sale.sellerId,
    buyerId: sale.payerId ?? sale.buyerId,
    currency,
    hammer,
    premium,
    tax,
    fee,
    total: hammer + premium + tax + fee,
    quantity,
    soldAtMs,
    ...(purchaseId !== undefined && { purchaseId }),
    ...(ids.length > 0 && { earlierOrderIds: ids.map(({ orderId }) => orderId).join(' ') }),
  }
}
