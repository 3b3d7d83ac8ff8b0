/**
 * Offers an unpaid lot to the underbidder, or lists it again, by policy.
 *
 *   refused ─→ offered ─→ accepted ─→ ordered
 *      │          └─→ declined, or expired ─┐
 *      └────────────────────────────────────┴─→ relisted, or closed
 *
 * The books make the offer and the relisting (resale.ts), and an accepted offer comes back as a sale. Only while invoices are
 * off does this table hold the offer itself. A closed lot is still watched: if its buyer pays after all, it gets a new order.
 *
 * Invariant: a lot gets at most one offer, and is never both sold to the underbidder and listed again. Each step can be repeated
 * after a crash, and an offer's deadline is a column. Source: docs/internals/spec.md AFTER23.
 */
import { createHash } from 'node:crypto'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OfferBody } from '../../../protocol/office/after-sale.ts'
import { DatabaseError } from '../kit/database.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import type { Session } from '../kit/session.ts'
import { readOrders } from '../kit/tables.ts'
import { type Envelope, fullType, type Order } from '../schema/events.ts'
import { addListings, type Listing, toListing } from './listings.ts'
import type { BookOffer, Resale } from './resale.ts'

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

export const bookOfferColumn: Migration = `
  alter table unpaid add column book_offer_id text;
  update unpaid set due_ms = 0 where state in ('closed', 'relisted')`

/** A missing function turns its step off. Once invoices are on, only `resale` is used. */
export interface UnpaidPolicy {
  readonly resale?: Resale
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
       where order_id = any($1) and position('"PaymentRefused"' in path::text) > 0
         and facts->'order'->>'commandId' is null on conflict do nothing`,
      [ids],
    )
}

interface Due {
  readonly id: string
  readonly state: string
  readonly offerId: string
  readonly bidderId: string
  readonly bookOfferId: string | null
  readonly isSecondOrder: boolean
}

/** An unpaid purchase is looked at less often as it gets older. */
const watchDelay = { minMs: 1_000, offerMaxMs: 10_000, maxMs: 300_000, perAge: 0.05 }
const deriveId = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 24)

/** Takes the next step for lots that are due. Resolves with whether there were any. */
export async function advanceUnpaid(orders: Orders, policy: UnpaidPolicy, clock: Clock): Promise<boolean> {
  const due = await orders.reader.rows<Due>(
    `select order_id as id, state, offer_id as "offerId", bidder_id as "bidderId", book_offer_id as "bookOfferId",
       exists (select from unpaid earlier where earlier.offer_id = unpaid.order_id) as "isSecondOrder"
     from unpaid where due_ms <= $1 order by due_ms limit 100`,
    [clock.nowMs()],
  )
  for (const lot of due) await advance(orders, policy, lot, clock.nowMs())
  return due.length > 0
}

async function advance(orders: Orders, policy: UnpaidPolicy, lot: Due, nowMs: number): Promise<void> {
  const [row] = await readOrders(orders.reader, [lot.id])
  const order = row?.facts.order
  if (order === undefined || row?.path.some(([, , type]) => type === 'SaleUndone'))
    return await move(orders, lot, 'closed')
  const { resale } = policy
  if (resale === undefined) return await advanceWithoutBooks(orders, policy, lot, order, nowMs)
  const purchase = await resale.findPurchase({ orderId: lot.id, order })
  if (purchase === 'later') return await move(orders, lot, lot.state, nowMs + watchDelay.minMs)
  if (purchase === undefined || purchase.status === 'gone') return await move(orders, lot, 'closed')
  if (lot.state === 'relisted') {
    // The lot was listed again without the books, which would still bill its first buyer.
    if (purchase.status === 'due') await resale.release(purchase.id)
    return await move(orders, lot, 'relisted')
  }
  if (purchase.status === 'paid') {
    // A refusal is final for its order, so the lot is sent out under a new one.
    const { earlierOrderIds: _earlier, firstPurchaseId: _first, ...terms } = order
    return await createOrder(orders, lot, deriveId(`paid ${lot.id}`), { ...terms, purchaseId: purchase.id })
  }
  const delayMs = Math.max(watchDelay.minMs, Math.ceil((nowMs - order.soldAtMs) * watchDelay.perAge))
  const watch = (state: string, maxMs: number) => move(orders, lot, state, nowMs + Math.min(delayMs, maxMs))
  if (lot.state === 'closed' || purchase.status === 'held') return await watch(lot.state, watchDelay.maxMs)
  if (lot.state === 'offered' && lot.bookOfferId === null) return await move(orders, lot, 'expired', 0)
  const offer = await findOffer(resale, lot, purchase.id, order)
  if (offer !== undefined && lot.bookOfferId === null)
    await orders.reader.rows(
      'update unpaid set offer_id = $2, book_offer_id = $3, bidder_id = $4, expires_ms = $5 where order_id = $1',
      [lot.id, deriveId(`offer ${lot.id}`), offer.id, offer.bidderId, offer.expiresAt],
    )
  if (offer?.status === 'open' || offer?.status === 'accepted')
    return await watch('offered', watchDelay.offerMaxMs)
  if (await resale.relist(purchase.id)) await move(orders, lot, 'relisted')
  else await watch('closed', watchDelay.maxMs)
}

async function findOffer(
  resale: Resale,
  lot: Due,
  purchaseId: string,
  order: Order,
): Promise<BookOffer | undefined> {
  if (lot.bookOfferId !== null) return await resale.readOffer(lot.bookOfferId)
  if (lot.state === 'accepted') return await resale.sell(purchaseId, lot.bidderId, order.hammer)
  return lot.state === 'refused' && !lot.isSecondOrder ? await resale.offer(purchaseId) : undefined
}

/** The condition on the state protects a bidder's answer that arrived after the row was read. */
async function move(
  { reader }: Orders,
  { id, state }: Due,
  to: string,
  dueMs: number | null = null,
): Promise<void> {
  await reader.rows('update unpaid set state = $3, due_ms = $4 where order_id = $1 and state = $2', [
    id,
    state,
    to,
    dueMs,
  ])
}

async function advanceWithoutBooks(
  orders: Orders,
  policy: UnpaidPolicy,
  lot: Due,
  order: Order,
  nowMs: number,
): Promise<void> {
  const { id, state } = lot
  const end = (to: string) => move(orders, lot, to, null)
  if (state === 'closed' || state === 'relisted') return await end(state)
  if (state === 'offered') return await move(orders, lot, 'expired', 0)
  if (state === 'accepted')
    return await createOrder(orders, lot, lot.offerId, { ...order, buyerId: lot.bidderId, soldAtMs: nowMs })
  const bidderId = state === 'refused' && !lot.isSecondOrder ? await policy.underbidderOf?.(order) : undefined
  if (bidderId === undefined) return await end((await policy.relist?.(order)) ? 'relisted' : 'closed')
  await orders.reader.rows(
    `update unpaid set state = 'offered', offer_id = $2, bidder_id = $3, due_ms = $4, expires_ms = $4
     where order_id = $1 and state = 'refused'`,
    [id, deriveId(`offer ${id}`), bidderId, nowMs + policy.offerMs],
  )
}

async function createOrder(
  orders: Orders,
  { id, offerId, state: from }: Due,
  orderId: string,
  order: Order,
): Promise<void> {
  const data = Buffer.from(JSON.stringify({ order }))
  const sale: Envelope = {
    source: 'sales',
    subject: orderId,
    number: 1,
    type: 'SaleMade',
    atMs: order.soldAtMs,
    data,
  }
  await orders.receive([sale], async (session) => {
    const state = orderId === offerId ? 'ordered' : 'paid'
    const moved = await session.rows(
      'update unpaid set state = $2, due_ms = null where order_id = $1 and state = $3 returning 1',
      [id, state, from],
    )
    if (moved.length === 0) throw new DatabaseError('database_away', 'another process has handled this lot')
    await addListings(session, [toListing(orderId, order)])
  })
}

/** The order of an accepted offer has the id under which `offersOf` lists the offer. */
export async function findOfferOrderId(
  { reader }: Orders,
  { resale }: UnpaidPolicy,
  { buyerId, purchaseId }: { readonly buyerId: string; readonly purchaseId?: string | undefined },
  ofLot: readonly Listing[],
): Promise<string | undefined> {
  if (resale === undefined || purchaseId === undefined) return undefined
  const rows = await reader.rows<{ readonly id: string; readonly bookOfferId: string }>(
    `select offer_id as id, book_offer_id as "bookOfferId" from unpaid
     where order_id = any($1) and bidder_id = $2 and book_offer_id is not null`,
    [ofLot.map(({ orderId }) => orderId), buyerId],
  )
  for (const { bookOfferId, id } of rows)
    if ((await resale.readOffer(bookOfferId))?.purchaseId === purchaseId) return id
  return undefined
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
  resale: Resale | undefined,
): Promise<readonly OfferBody[]> {
  const rows = await reader.rows<
    Pick<OfferBody, 'id' | 'status' | 'expiresAt'> & Pick<Due, 'bookOfferId'> & { readonly order: Order }
  >(
    `select offer_id as id, expires_ms as "expiresAt", facts->'order' as "order", book_offer_id as "bookOfferId",
       coalesce(answer, case when unpaid.state = 'offered' and expires_ms > $3 then 'open' else 'expired' end) as status
     from unpaid join orders using (order_id)
     where bidder_id = $1 and ($2::text is null or $2 in (offer_id, book_offer_id)) order by expires_ms desc limit $4`,
    [bidder, id ?? null, nowMs, limit],
  )
  const offers: OfferBody[] = []
  for (const { bookOfferId, order, ...listed } of rows) {
    const booked = bookOfferId === null ? undefined : await resale?.readOffer(bookOfferId)
    // A restore may have forgotten the offer.
    if (bookOfferId !== null && booked === undefined) continue
    const { auctionId, currency, hammerPrice, status, total } = booked ?? {
      ...order,
      ...listed,
      hammerPrice: order.hammer,
    }
    offers.push({ ...listed, status, auctionId, currency, hammerPrice, total })
  }
  return offers
}

/** Only the first answer to an open offer counts. Resolves with the offer as it stands. */
export async function answerOffer(
  orders: Orders,
  { accept, bidder, id }: { readonly id: string; readonly bidder: string; readonly accept: boolean },
  nowMs: number,
  resale: Resale | undefined,
): Promise<OfferBody | undefined> {
  const [booked] = await orders.reader.rows<{ readonly offerId: string }>(
    `select book_offer_id as "offerId" from unpaid
     where bidder_id = $2 and $1 in (offer_id, book_offer_id) and book_offer_id is not null`,
    [id, bidder],
  )
  if (booked !== undefined) await resale?.answer(booked.offerId, bidder, accept)
  else
    await orders.reader.rows(
      `update unpaid set state = $3, answer = $3, due_ms = 0
       where offer_id = $1 and bidder_id = $2 and state = 'offered' and expires_ms > $4`,
      [id, bidder, accept ? 'accepted' : 'declined', nowMs],
    )
  return (await offersOf(orders, { bidder, id, limit: 1 }, nowMs, resale))[0]
}
