/** Plays whole sales through the API: lots, bids, closes, invoices and payments in cash. */
import { range } from 'es-toolkit'
import { apiOf } from '../../clients/core/api/index.ts'
import { recordPayment } from '../../clients/core/billing/invoices.ts'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../../tests/support/bidder.ts'

type Http = ReturnType<typeof houseHttp>

/** Times are those of `performance.now`. */
export interface Lot {
  readonly id: AuctionId
  /** When its sale was due to begin. */
  readonly dueMs: number
  /** When the first payment of its sale was sent. */
  readonly paidMs: number
}

const buyerCount = 200
const buyersPerSale = 5
const price = 10_000
const charges = {
  premium: [{ from: 0, basisPoints: 2_500 }],
  taxBasisPoints: 2_000,
  taxOn: 'premium' as const,
  feePerLot: 0,
}

export class SaleDesk {
  readonly #staff: Http
  readonly #buyers: readonly Http[]
  #saleCount = 0

  static async open(url: string, operatorToken: string): Promise<SaleDesk> {
    const staff = houseHttp(url, operatorToken)
    const buyers = range(buyerCount).map(async (at) => {
      const person = { name: `Buyer ${at}`, interests: [], postalAddress: `${at + 1} Example Street` }
      return houseHttp(url, (await staff.registerBuyer(person)).token)
    })
    return new SaleDesk(staff, await Promise.all(buyers))
  }

  private constructor(staff: Http, buyers: readonly Http[]) {
    this.#staff = staff
    this.#buyers = buyers
  }

  /** Resolves when every lot of a new sale has been sold and paid for. */
  async sell(lotCount: number, dueMs: number): Promise<readonly Lot[]> {
    const number = ++this.#saleCount
    const first = (number * buyersPerSale) % buyerCount
    const buyers = this.#buyers.slice(first, first + buyersPerSale)
    const { id: saleId } = await apiOf(this.#staff).createSale({ body: { title: `Sale ${number}`, charges } })
    await Promise.all(buyers.map((buyer) => buyer.enterSale(saleId)))
    const ids = await Promise.all(
      range(lotCount).map((at) => this.#sellLot(saleId, at + 1, buyers[at % buyersPerSale] as Http)),
    )

    const { invoices } = await apiOf(this.#staff).issueInvoices({ id: saleId, body: { send: false } })
    const paidMs = performance.now()
    await Promise.all(
      invoices.map(({ balance, id }) => recordPayment(this.#staff, id, { amount: balance, method: 'cash' })),
    )
    return ids.map((id) => ({ id, dueMs, paidMs }))
  }

  async #sellLot(saleId: SaleId, number: number, buyer: Http): Promise<AuctionId> {
    const terms = { title: `Lot ${number}`, tags: [], openingBid: price, durationMs: 3_600_000 }
    const { id } = await apiOf(this.#staff).createLot({ id: saleId, body: { ...terms, lot: String(number) } })
    await buyer.placeBid({ auctionId: id, amount: price })
    await this.#staff.manage(id, 'close')
    return id
  }
}
