/**
 * Offers an unpaid lot to the underbidder, or lists it again, by policy.
 *
 *   refused ─→ offered ─→ accepted ─→ ordered
 *      │          └─→ declined, or expired ─┐
 *      └────────────────────────────────────┴─→ relisted, or closed
 *
 * Invariant: a lot gets at most one offer, and is never both sold to the underbidder and listed again. Each step can be repeated
 * after a crash, and an offer's deadline is a column. Source: docs/reference/spec.md AFTER23.
 */
import { createHash } from 'node:crypto'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OfferBody } from '../../../protocol/after-sale.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import type { Session } from '../kit/session.ts'
import { readOrders } from '../kit/tables.ts'
import { type Envelope, fullType, type Order } from '../schema/events.ts'

/** `offer_id` is also the id of the order that an accepted offer creates. */
export const unpaidTable: Migration = `
  create table unpaid (
    order_id text primary key,
    state text not null,
    due_ms bigint,
    offer_id text unique,
    bidder_id text,
    expires_ms bigint,
    answer text
  );
  create index unpaid_due on unpaid (due_ms) where due_ms is not null;
  create index unpaid_of_bidder on unpaid (bidder_id, expires_ms)`

/** A missing function turns its step off. */
export interface UnpaidPolicy {
  readonly offerMs: number
  readonly underbidderOf?: (order: Order) => Promise<string | undefined>
  /** Must be idempotent. Resolves with false if the lot cannot be listed again. */
  readonly relist?: (order: Order) => Promise<boolean>
}

type Orders = Pick<Service, 'reader' | 'receive'>

/** Records orders that are cancelled without a payment, in the transaction that cancels them. */
export async function recordUnpaid(session: Session, events: readonly Envelope[]): Promise<void> {
  const ids = events.filter(({ type }) => type === fullType('OrderCancelled')).map(({ subject }) => subject)
  if (ids.length > 0)
    await session.rows(
      `insert into unpaid select order_id, 'refused', 0 from orders
       where order_id = any($1) and position('"PaymentRefused"' in path::text) > 0 on conflict do nothing`,
      [ids],
    )
}

interface Due {
  readonly id: string
  readonly state: string
  readonly offerId: string
  readonly bidderId: string
  readonly isSecondOrder: boolean
}

/** Takes the next step for lots that are due. Resolves with whether there were any. */
export async function advanceUnpaid(orders: Orders, policy: UnpaidPolicy, clock: Clock): Promise<boolean> {
  const due = await orders.reader.rows<Due>(
    `select order_id as id, state, offer_id as "offerId", bidder_id as "bidderId",
       exists (select from unpaid earlier where earlier.offer_id = unpaid.order_id) as "isSecondOrder"
     from unpaid where due_ms <= $1 order by due_ms limit 100`,
    [clock.nowMs()],
  )
  for (const lot of due) await advance(orders, policy, lot, clock.nowMs())
  return due.length > 0
}

async function advance(orders: Orders, policy: UnpaidPolicy, lot: Due, nowMs: number): Promise<unknown> {
  const { id, state } = lot
  // The condition on the state protects a bidder's answer that arrived after the row was read.
  const move = (to: string, dueMs: number | null = null) =>
    orders.reader.rows('update unpaid set state = $3, due_ms = $4 where order_id = $1 and state = $2', [
      id,
      state,
      to,
      dueMs,
    ])
  const [row] = await readOrders(orders.reader, [id])
  const order = row?.facts.order
  if (order === undefined || row?.path.some(([, , type]) => type === 'SaleUndone'))
    return await move('closed')
  if (state === 'offered') return await move('expired', 0)
  if (state === 'accepted')
    return await createOrder(orders, lot, { ...order, buyerId: lot.bidderId, soldAtMs: nowMs })
  const bidderId = state === 'refused' && !lot.isSecondOrder ? await policy.underbidderOf?.(order) : undefined
  if (bidderId === undefined) return await move((await policy.relist?.(order)) ? 'relisted' : 'closed')
  return await orders.reader.rows(
    `update unpaid set state = 'offered', offer_id = $2, bidder_id = $3, due_ms = $4, expires_ms = $4
     where order_id = $1 and state = 'refused'`,
    [
      id,
      createHash('sha256').update(`offer ${id}`).digest('hex').slice(0, 24),
      bidderId,
      nowMs + policy.offerMs,
    ],
  )
}

async function createOrder(orders: Orders, { id, offerId }: Due, order: Order): Promise<void> {
  const data = Buffer.from(JSON.stringify({ order }))
  const sale: Envelope = {
    source: 'sales',
    subject: offerId,
    number: 1,
    type: 'SaleMade',
    atMs: order.soldAtMs,
    data,
  }
  await orders.receive([sale], async (session) => {
    await session.rows(`update unpaid set state = 'ordered', due_ms = null where order_id = $1`, [id])
    await session.rows(
      `insert into purchases (buyer_id, seller_id, auction_id, order_id) values ($1, $2, $3, $4)
       on conflict (auction_id, buyer_id) do update set order_id = excluded.order_id`,
      [order.buyerId, order.sellerId, order.auctionId, offerId],
    )
  })
}

/** For sales that were undone: closes open offers, and returns the events that withdraw orders made from offers. */
export async function withdrawOffers(
  { reader }: Orders,
  events: readonly Envelope[],
): Promise<readonly Envelope[]> {
  const withdrawals: Envelope[] = []
  for (const event of events.filter(({ type }) => type === 'SaleUndone')) {
    const [lot] = await reader.rows<Pick<Due, 'offerId' | 'state'>>(
      `update unpaid set state = case state when 'ordered' then state else 'closed' end, due_ms = null
       where order_id = $1 returning state, offer_id as "offerId"`,
      [event.subject],
    )
    if (lot?.state === 'ordered') withdrawals.push({ ...event, subject: lot.offerId })
  }
  return withdrawals
}

interface WantedOffers {
  readonly bidder: string
  readonly limit: number
  readonly id?: string
}

/** Lists a bidder's offers, newest first. */
export async function offersOf(
  { reader }: Orders,
  { bidder, id, limit }: WantedOffers,
  nowMs: number,
): Promise<readonly OfferBody[]> {
  const rows = await reader.rows<Pick<OfferBody, 'id' | 'status' | 'expiresAt'> & { readonly order: Order }>(
    `select offer_id as id, expires_ms as "expiresAt", facts->'order' as "order",
       coalesce(answer, case when unpaid.state = 'offered' and expires_ms > $3 then 'open' else 'expired' end) as status
     from unpaid join orders using (order_id)
     where bidder_id = $1 and ($2::text is null or offer_id = $2) order by expires_ms desc limit $4`,
    [bidder, id ?? null, nowMs, limit],
  )
  return rows.map(({ order: { auctionId, currency, hammer, total }, ...offer }) => ({
    ...offer,
    auctionId,
    currency,
    hammerPrice: hammer,
    total,
  }))
}

/** Only the first answer to an open offer counts. Resolves with the offer as it stands. */
export async function answerOffer(
  orders: Orders,
  { accept, bidder, id }: { readonly id: string; readonly bidder: string; readonly accept: boolean },
  nowMs: number,
): Promise<OfferBody | undefined> {
  await orders.reader.rows(
    `update unpaid set state = $3, answer = $3, due_ms = 0
     where offer_id = $1 and bidder_id = $2 and state = 'offered' and expires_ms > $4`,
    [id, bidder, accept ? 'accepted' : 'declined', nowMs],
  )
  return (await offersOf(orders, { bidder, id, limit: 1 }, nowMs))[0]
}
