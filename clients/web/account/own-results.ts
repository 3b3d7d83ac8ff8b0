/** Reads the results of the reader's bids from the account's events and purchases. Source: docs/reference/protocol.md, "Streams". */
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { HouseHttp } from '../../core/index.ts'
import { readAccountEvents } from '../auction/account-events.ts'
import { noteResult, type OwnResult } from '../auction/own-mark.ts'
import { applyPurchases, hasInvoices, isAsHammered, readOwnPurchases } from '../invoices/own-purchases.ts'

/** A first guess. A lot takes an event for each bid and each loss of the lead, and one for its result. */
const eventsPerResult = 5

const sortByTime = (results: Iterable<OwnResult>): OwnResult[] =>
  [...results].sort((one, other) => one.atMs - other.atMs)

/** The results in one sale or in all, ordered by the time of their last change, oldest first. */
export async function readResults(
  http: HouseHttp,
  buyerId: string,
  scope: { readonly saleId?: SaleId } = {},
): Promise<readonly OwnResult[]> {
  const [events, purchases] = await Promise.all([
    readAccountEvents(http, scope),
    readOwnPurchases(http, buyerId, scope),
  ])

  const results = new Map<AuctionId, OwnResult>()
  for (const event of events) noteResult(results, event)
  applyPurchases(results, purchases)
  return [...results.values()]
}

/** At least the wins in one sale. The purchases alone tell those, unless staff have changed one. */
export async function readWins(
  http: HouseHttp,
  buyerId: string,
  scope: { readonly saleId: SaleId },
): Promise<readonly OwnResult[]> {
  const purchases = await readOwnPurchases(http, buyerId, scope)
  const isUnchanged =
    isAsHammered(purchases) && purchases.every(({ lost, status }) => status === 'live' && !lost)
  if (!isUnchanged || !(await hasInvoices(http))) return await readResults(http, buyerId, scope)

  return purchases.map(({ at, auctionId, price }) => ({ auctionId, status: 'won', price, atMs: at }))
}

/**
 * The latest results, oldest first: more than `count`, unless those are all. A regular's earlier years are not read, so only the
 * last `count` are sure to show what became of their purchases.
 */
export async function readLatestResults(
  http: HouseHttp,
  buyerId: string,
  count: number,
): Promise<readonly OwnResult[]> {
  for (let last = count * eventsPerResult; last <= pageLimitMax; last *= 3) {
    const events = await readAccountEvents(http, { last })
    const results = new Map<AuctionId, OwnResult>()
    for (const event of events) noteResult(results, event)

    const firstHidden = sortByTime(results.values()).at(-count - 1)
    if (firstHidden === undefined && events.length >= last) continue

    const scope = firstHidden && { changedSince: firstHidden.atMs }
    applyPurchases(results, await readOwnPurchases(http, buyerId, scope ?? {}))
    return sortByTime(results.values())
  }
  return sortByTime(await readResults(http, buyerId))
}
