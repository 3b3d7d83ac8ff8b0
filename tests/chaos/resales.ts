/**
 * Sales that do not stay as the hammer left them, for the after-sale chaos tests: a purchase that is voided, a lot that is reopened
 * and sold to somebody else, a second chance, and a lot that closes again after a restore. It also plays the staff who settle them.
 */

import { chunk } from 'es-toolkit'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { laterWorkKinds } from '../../protocol/sales/later-work.ts'
import { until } from '../support/until.ts'
import { auditInvoices, readBooks } from './audit-invoices.ts'
import { type Act, type Audit, audit, auditedOrders } from './audit-orders.ts'
import { pause } from './load.ts'
import { allSettled, type Market } from './market.ts'
import { refusedBuyer, trustedBuyers } from './parties.ts'

/** The orders service needs this to offer second chances. */
export const resaleEnv = { MARTILLO_SECOND_CHANCE_MS: '86400000' }

const patienceMs = 180_000
/** How long the books may lag behind orders that have ended. */
const reportMs = 30_000
const restoredLots = 5

export class Resales {
  readonly counts = { voided: 0, reopened: 0, secondChances: 0, restored: 0, parkedAfterRestore: 0 }
  /** The number of orders that each lot must get. */
  readonly #lots = new Map<string, number>()
  readonly #market: Market
  readonly #operator: HouseHttp
  readonly #ada: HouseHttp
  readonly #bob: HouseHttp
  readonly #broke: HouseHttp

  private constructor(market: Market, [ada, bob, broke]: readonly HouseHttp[]) {
    this.#market = market
    this.#operator = market.operator
    this.#ada = ada as HouseHttp
    this.#bob = bob as HouseHttp
    this.#broke = broke as HouseHttp
  }

  static async open(market: Market): Promise<Resales> {
    const connect = async (subject: string): Promise<HouseHttp> =>
      market.connect(
        (await market.operator.issueToken({ subject: subject as SubjectId, roles: ['bidder'] })).token,
      )
    return new Resales(market, await Promise.all([...trustedBuyers, refusedBuyer].map(connect)))
  }

  get orderCount(): number {
    return [...this.#lots.values()].reduce((sum, count) => sum + count, 0)
  }

  /** Makes one sale of each kind but the last. The undo comes after `delayMs`, so that it meets orders in different states. */
  async sell(delayMs: number): Promise<void> {
    await allSettled([this.#void(delayMs), this.#reopen(delayMs), this.#refuse()])
    await this.#tend()
  }

  async #open(orders: number, ...bidders: readonly HouseHttp[]): Promise<AuctionId> {
    const { id } = await this.#operator.createAuction({
      title: 'A map',
      openingBid: 100,
      durationMs: 36_000_000,
    })
    this.#lots.set(id, orders)
    for (const [at, bidder] of bidders.entries())
      await bidder.placeBid({ auctionId: id, amount: 1_000 * (at + 1) })
    return id
  }

  async #close(id: AuctionId): Promise<void> {
    await apiOf(this.#operator).closeAuction({ id })
  }

  async #void(delayMs: number): Promise<void> {
    const id = await this.#open(1, this.#ada)
    await this.#close(id)
    await pause(delayMs)
    const [purchase] = (await apiOf(this.#operator).listAuctionPurchases({ id })).purchases
    await apiOf(this.#operator).voidPurchase({ id: purchase?.id as string, body: { reason: 'a mistake' } })
    this.counts.voided++
  }

  async #reopen(delayMs: number): Promise<void> {
    // Only a lot of a sale can be reopened.
    const { id: saleId } = await apiOf(this.#operator).createSale({ body: { title: 'Maps' } })
    const { id } = await apiOf(this.#operator).createLot({
      id: saleId,
      body: {
        lot: '1',
        title: 'A map',
        openingBid: 100,
        durationMs: 36_000_000,
      },
    })
    this.#lots.set(id, 2)
    for (const bidder of [this.#ada, this.#bob]) await bidder.enterSale(saleId)
    await this.#ada.placeBid({ auctionId: id, amount: 1_000 })
    await this.#close(id)
    await pause(delayMs)
    await apiOf(this.#operator).reopenLot({ id, body: { override: laterWorkKinds } })
    await this.#bob.placeBid({ auctionId: id, amount: 5_000 })
    await this.#close(id)
    this.counts.reopened++
  }

  async #refuse(): Promise<void> {
    await this.#close(await this.#open(2, this.#ada, this.#broke))
    this.counts.secondChances++
  }

  /** Cancels every order that a carrier's refusal has parked. A mark that fails is tried again by the next call. */
  async cancelRefusedDeliveries(): Promise<void> {
    const { parked } = await apiOf(this.#operator).listParkedOrders({ query: { limit: 1_000 } })
    const refused = parked.filter(({ reason }) => reason?.startsWith('the carrier did not deliver'))
    for (const some of chunk(refused, 20))
      await Promise.allSettled(
        some.map(({ id }) => apiOf(this.#operator).markOrder({ id, body: { status: 'failed' } })),
      )
  }

  /** Accepts the open offers, and retries the parked orders of these lots. Resolves with whether any was parked. */
  async #tend(): Promise<boolean> {
    await this.cancelRefusedDeliveries()
    for (const { id, status } of (await apiOf(this.#ada).listOffers({ query: { limit: 1_000 } })).offers)
      if (status === 'open') await apiOf(this.#ada).answerOffer({ id, body: { accept: true } })
    const { parked } = await apiOf(this.#operator).listParkedOrders({ query: { limit: 1_000 } })
    for (const { id, reason } of parked)
      if (reason !== undefined && this.#lots.has((await this.#operator.saleOrder(id)).auctionId))
        // The order may have gone on by itself meanwhile.
        await apiOf(this.#operator)
          .retryOrder({ id })
          .catch(() => undefined)
    return parked.length > 0
  }

  /** Resolves when every lot has all its orders, and they have ended. */
  async finish(): Promise<void> {
    for (const [auction, count] of this.#lots)
      await until(
        `the ${count} orders of ${auction} end`,
        async () => {
          const isParked = await this.#tend()
          const { orders } = await this.#operator.saleOrders({ auction })
          const ended = orders.filter(({ path, state }) =>
            path.some(({ event }) => event === 'SaleUndone')
              ? state === 'cancelled'
              : state === 'cancelled' || state === 'delivered',
          )
          if (ended.length === count && !isParked) return true
          await pause(250)
          return false
        },
        patienceMs,
      )
  }

  /** Lots that are open at the backup are sold and paid, and close again after the restore. Call it once all orders have ended. */
  async sellAcrossRestore(
    backUp: () => Promise<() => Promise<void>>,
    untilCaughtUp: () => Promise<void>,
  ): Promise<void> {
    const ids = await Promise.all(Array.from({ length: restoredLots }, () => this.#open(1, this.#ada)))
    const restore = await backUp()
    for (const id of ids) await this.#close(id)
    await this.finish()
    await restore()
    for (const id of ids) await this.#close(id)
    this.counts.restored = ids.length
    await untilCaughtUp()
    for (const auction of ids) {
      await until(
        `the second order of ${auction} is parked`,
        async () => {
          const { orders } = await this.#operator.saleOrders({ auction })
          await pause(250)
          const second = orders.find(({ state }) => state !== 'delivered')
          const { parked } = await apiOf(this.#operator).listParkedOrders({ query: { limit: 1_000 } })
          return parked.some(({ id, reason }) => id === second?.id && reason !== undefined)
        },
        patienceMs,
      )
      this.counts.parkedAfterRestore++
      await until(
        `the forgotten payment of ${auction} is shown to staff`,
        () => this.#applyPayment(auction),
        patienceMs,
      )
    }
  }

  async #applyPayment(auctionId: string): Promise<boolean> {
    const { problems } = await apiOf(this.#operator).listPaymentProblems()
    const problem = problems.find(({ actions, bookId }) => bookId === auctionId && actions.includes('apply'))
    if (problem === undefined) await pause(250)
    else await apiOf(this.#operator).resolvePaymentProblem({ id: problem.id, body: { action: 'apply' } })
    return problem !== undefined
  }

  /**
   * Audits the market's plain sales, and the invoices of all lots. `plainInvoices` limits how many of the plain sales are invoiced.
   * The money in the result is that of the plain sales.
   */
  async audit(
    ordersUrl: string,
    acts: readonly Act[],
    plainInvoices?: number,
  ): Promise<Audit & { readonly invoices: number }> {
    const { sales } = this.#market
    const orders = await auditedOrders(ordersUrl)
    const resold = new Set(orders.filter(({ auctionId }) => this.#lots.has(auctionId)).map(({ id }) => id))
    const plain = audit(
      sales,
      orders.filter(({ id }) => !resold.has(id)),
      acts.filter(({ orderId }) => !resold.has(orderId)),
    )
    const lots = [...this.#lots.keys(), ...sales.slice(0, plainInvoices).map(({ auctionId }) => auctionId)]
    let books = await readBooks(this.#operator, lots)
    const invoices = books.reduce((sum, book) => sum + book.invoices.length, 0)
    const untilMs = performance.now() + reportMs
    let faults = auditInvoices(books, orders, acts)
    while (faults.length > 0 && performance.now() < untilMs) {
      await pause(1_000)
      const wrong = new Set(faults.map((fault) => fault.split(',')[0] as string))
      books = await readBooks(this.#operator, [...wrong])
      faults = auditInvoices(books, orders, acts)
    }
    return { ...plain, faults: [...plain.faults, ...faults], invoices }
  }
}
