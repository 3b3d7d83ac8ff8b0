/**
 * Sells lots for the after-sale drills, and waits for their orders to end.
 *
 * Invariant: `sales` has exactly the sales that the house acknowledged.
 */
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { houseHttp } from '../support/bidder.ts'
import type { House } from '../support/processes.ts'
import type { AuditedSale } from './audit-orders.ts'
import type { DrillOptions } from './drill.ts'
import { pause } from './load.ts'

const buyers = 50
/** Lots that are sold at the same time. */
const sellers = 24
/** If no order ends for this long, the rest are stuck. */
const patienceMs = 120_000

/** Sells lots at a fixed price, one after the other, and notes what each buyer owes. */
export class Market {
  readonly sales: AuditedSale[] = []
  readonly operator: HouseHttp
  /** Returns a client that retries for as long as a fault lasts. */
  readonly connect: (token: string) => HouseHttp
  readonly #buyers: readonly HouseHttp[]

  private constructor(connect: Market['connect'], operator: HouseHttp, buyers: readonly HouseHttp[]) {
    this.connect = connect
    this.operator = operator
    this.#buyers = buyers
  }

  static async open({ operatorToken, url }: Pick<House, 'operatorToken' | 'url'>): Promise<Market> {
    // The house dies and comes back meanwhile; the same request under the same key is one sale.
    const callsMax = 1_000
    const connect = (token: string): HouseHttp => houseHttp(url, token, callsMax)
    const seller = connect(operatorToken())
    const tokens: string[] = []
    for (let at = 0; at < buyers; at++)
      tokens.push((await seller.registerBuyer({ name: `Buyer ${at}`, interests: [] })).token)
    return new Market(connect, seller, tokens.map(connect))
  }

  async sell(count: number, signal: AbortSignal): Promise<void> {
    let begun = 0
    const one = async (): Promise<void> => {
      while (begun < count && !signal.aborted) {
        const number = begun++
        const owed = 1_000 + number
        const terms = { title: 'A clock', openingBid: 100, buyNow: owed, durationMs: 36_000_000 }
        const { id: auctionId } = await this.operator.createAuction(terms)
        const buyer = this.#buyers[number % buyers]
        if (buyer !== undefined) await apiOf(buyer).buyNow({ id: auctionId })
        this.sales.push({ auctionId, owed })
      }
    }
    await Promise.all(Array.from({ length: sellers }, one))
  }
}

/** Resolves when all have ended, or when none did for a long time: then the audit says which. */
export async function settle(
  countEnded: () => Promise<number>,
  count: number,
  { note, signal }: DrillOptions,
): Promise<void> {
  let before = -1
  let changedMs = performance.now()
  while (!signal.aborted && performance.now() < changedMs + patienceMs) {
    // The database server may be starting.
    const done = await countEnded().catch(() => before)
    if (done >= count) return
    if (done !== before) changedMs = performance.now()
    before = done
    note(`${done} of ${count} have ended`)
    await pause(2_000)
  }
}

/** Rejects with the first failure, but only after all have ended, so that no process starts after the cleanup. */
export async function allSettled(work: readonly Promise<unknown>[]): Promise<void> {
  for (const end of await Promise.allSettled(work)) if (end.status === 'rejected') throw end.reason
}
