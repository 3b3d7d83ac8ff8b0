/**
 * Decides which of a trading session's waiting requests leave in one batch. Sockets and HTTP follow the same rules.
 *
 * Invariant: a caller's batch is never split, and a merged batch that arrives twice does no more than one that arrives once.
 * Source: docs/internals/spec.md CLIENT27.
 */
import type { BatchedRequest } from '../../../protocol/exchange/exchange.ts'
import { splitBatches } from '../batches.ts'
import type { OrderRequest } from '../session-types.ts'

/** The fields of a request that name its trading session. */
interface TradingFields {
  readonly marketId?: string
  readonly bookId?: string | undefined
  readonly session?: number
  readonly requests?: readonly TradingFields[]
}

/** Order numbers belong to one session of an account, which covers all books of its market. */
export function findTradingSession(request: TradingFields): string {
  return `${findMarket(request)} ${request.session ?? 0}`
}

export function findMarket({ bookId, marketId, requests }: TradingFields): string {
  const first = bookId === undefined ? requests?.[0] : undefined
  return marketId ?? (first ? findMarket(first) : (String(bookId).split(':')[0] as string))
}

export const isCancellation = (request: { readonly type?: string } | undefined): boolean =>
  request?.type === 'cancel_order' || request?.type === 'cancel_orders'

/** Whether a request can place or replace an order. Only the others are still sent once their moment has passed. */
export function placesOrders(request: OrderRequest): boolean {
  if (request.type !== 'batch_orders') return request.type !== 'open_session' && !isCancellation(request)
  return !Array.isArray(request.requests) || !request.requests.every(isCancellation)
}

/**
 * The entries that stand for a request in a merged batch, each with its own book. It has none if a batch could not
 * carry all that it says, or would hide that it is malformed. Such a request goes alone.
 */
export function listEntries(request: OrderRequest): readonly BatchedRequest[] {
  const { session, ...fields } = request
  if (fields.type === 'open_session' || 'ageMs' in fields || typeof (session ?? 0) !== 'number') return []
  if (fields.type !== 'batch_orders') return fields.type === 'cancel_orders' || fields.bookId ? [fields] : []

  const { bookId, requests, type: _, ...others } = fields
  if (!Array.isArray(requests) || Object.keys(others).length > 0) return []
  const entries = (requests as readonly BatchedRequest[]).map((entry) =>
    entry?.type === 'cancel_orders' ? entry : { ...entry, bookId: entry?.bookId ?? bookId },
  )
  return entries.every((entry) => entry.type === 'cancel_orders' || entry.bookId) ? entries : []
}

/**
 * Gives each cancel-all the key by which the exchange recognises its repeats, whichever batch carries them. It is the key
 * that a server derives from the `Idempotency-Key` of a request that goes alone.
 */
export function withRequestKeys(request: OrderRequest, key: string): OrderRequest {
  const withKey = <Entry extends { readonly type?: string }>(entry: Entry, at: number): Entry =>
    entry?.type === 'cancel_orders' ? { requestKey: `${key}/${at}`, ...entry } : entry

  if (request.type !== 'batch_orders' || !Array.isArray(request.requests)) return withKey(request, 0)
  return { ...request, requests: request.requests.map(withKey) }
}

export const cancelsAll = (request: OrderRequest): boolean =>
  listEntries(request).some(({ type }) => type === 'cancel_orders')

/** Fallback for release 0.13.0, which reports `requestKey` as unknown. The caller did not write that field. */
export const omitRequestKeys = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => !/(^|\.)requestKey$/.test(path))

/** Returns how many of the oldest requests leave together, which is at least one. */
export function countMergeable(
  requests: Iterable<OrderRequest>,
  entriesMax: number,
  bytesMax: number,
): number {
  const entries: BatchedRequest[] = []
  /** For each request, the number of entries up to its last. */
  const ends: number[] = []
  let highest = 0

  for (const request of requests) {
    const own = listEntries(request)
    if (own.length === 0 || entries.length + own.length > entriesMax) break
    // Cancellations count too. Otherwise a resent batch would cancel an order that followed its cancellation.
    if (own.some((entry) => !isCancellation(entry) && findReach(entry) <= highest)) break

    highest = Math.max(highest, ...own.map(findReach))
    ends.push(entries.push(...own))
  }

  const fitting = splitBatches(entries, entriesMax, bytesMax)[0]?.length ?? 0
  return Math.max(1, ends.filter((end) => end <= fitting).length)
}

/** The highest order number that an entry uses or cancels. */
export const findReach = (entry: BatchedRequest): number =>
  entry.type === 'cancel_orders' ? entry.upTo : entry.number

/** A request's part of the response to a merged batch. */
export interface Share {
  readonly from: number
  readonly to: number
}

export function listShares(requests: readonly OrderRequest[]): readonly Share[] {
  let to = 0
  return requests.map((request) => {
    const from = to
    to += listEntries(request).length
    return { from, to }
  })
}
