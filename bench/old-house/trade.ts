/** One week of business in an auction house or a marketplace, through the public routes. */
import { range } from 'es-toolkit'
import type { InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import { until } from '../../tests/support/until.ts'
import type { Api } from './api.ts'

export const lotsPerSale = 200
export const itemsPerWeek = 40
export const customerCount = 1_000
/** The first customers buy every week. The others take turns. */
export const regularCount = 10
const buyersPerWeek = 40
const sellerCount = 4
const openingBid = 1_000
const hourMs = 3_600_000

export const nameCustomerId = (at: number): string => `customer-${at}`
export const nameSellerId = (at: number): string => `seller-${at}`

const materials = ['oak', 'brass', 'silver', 'walnut', 'painted', 'marble', 'pewter']
const things = ['chair', 'clock', 'mirror', 'table', 'lamp', 'bowl', 'chest', 'frame', 'vase', 'desk', 'tray']
const pick = <Item>(items: readonly Item[], at: number): Item => items[at % items.length] as Item
/** Four lots in five find a buyer. */
const sells = (at: number, count: number): boolean => at < 0.8 * count

function describeLot(week: number, at: number): object {
  const thing = pick(things, week + at)
  const title = `A ${pick(materials, at)} ${thing}`
  const description = `${title} from a country house, with light wear and a later base. `.repeat(5)
  return { title, tags: [thing], openingBid, item: { description: `${description}Stock ${week}x${at}.` } }
}

interface Person {
  readonly id: string
  readonly token: string
}

export class Trade {
  readonly #api: Api
  readonly #people = new Map<string, Promise<Person>>()

  constructor(api: Api) {
    this.#api = api
  }

  /** Registers the customers, and the consignors or the marketplace's fee. */
  async setUp(isMarketplace: boolean): Promise<void> {
    await Promise.all(range(customerCount).map((at) => this.#signInCustomer(at)))

    const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
    if (isMarketplace) await this.#api.send('/marketplace/fee', { fee: commission })
    else
      for (const at of range(sellerCount))
        await this.#api.send('/consignors', { name: `Consignor ${at}`, commission })
  }

  /** Opens a sale in which this week's buyers have bid. Resolves with its id. */
  async openSale(week: number, nowMs: number): Promise<string> {
    const api = this.#api
    const { id } = await api.send('/sales', {
      title: `Week ${week}`,
      mode: 'silent',
      closesAt: nowMs + hourMs,
    })
    const lots = range(lotsPerSale).map((at) => ({
      lot: String(at + 1),
      ...describeLot(week, at),
      private: { consignor: `Consignor ${at % sellerCount}` },
    }))
    for (let from = 0; from < lots.length; from += 100)
      await api.send(`/sales/${id}/lots/batch`, { lots: lots.slice(from, from + 100) })

    const buyers = await this.#listBuyers(week)
    await Promise.all(buyers.map(({ token }) => api.send(`/sales/${id}/paddle`, {}, token)))
    const bid = (at: number): Promise<unknown> =>
      api.send('/bids', { auctionId: `${id}:${at + 1}`, amount: openingBid }, pick(buyers, at).token)
    await Promise.all(
      range(lotsPerSale)
        .filter((at) => sells(at, lotsPerSale))
        .map(bid),
    )
    return id
  }

  /** Closes a sale, takes every payment and pays the consignors. */
  async finishSale(id: string): Promise<void> {
    const api = this.#api
    await api.send(`/sales/${id}/close`, { reason: 'The sale is over' })
    await until('every lot has closed', async () => {
      const { summary } = await api.send<{ summary: { open: number } }>(`/sales/${id}/index`)
      return summary.open === 0
    })
    await this.#settle(id, await api.send(`/sales/${id}/invoices`, {}))
  }

  /** Lists this week's single items, most of which get a bid. Resolves with their ids. */
  async openItems(week: number): Promise<readonly string[]> {
    const buyers = await this.#listBuyers(week)
    const open = async (at: number): Promise<string> => {
      const seller = await this.#signIn(
        nameSellerId(at % sellerCount),
        'seller',
        `Seller ${at % sellerCount}`,
      )
      const terms = { ...describeLot(week, at), durationMs: hourMs }
      const { id } = await this.#api.send('/auctions', terms, seller.token)
      if (sells(at, itemsPerWeek))
        await this.#api.send('/bids', { auctionId: id, amount: openingBid }, pick(buyers, at).token)
      return id
    }
    return await Promise.all(range(itemsPerWeek).map(open))
  }

  async finishItems(ids: readonly string[]): Promise<void> {
    const finish = async (id: string, at: number): Promise<void> => {
      await this.#api.send(`/auctions/${id}/close`, {})
      if (sells(at, itemsPerWeek)) await this.#settle(id, await this.#api.send(`/auctions/${id}/invoices`))
    }
    await Promise.all(ids.map(finish))
  }

  async #settle(bookId: string, { invoices }: InvoicesBody): Promise<void> {
    const api = this.#api
    await Promise.all(
      invoices.map(({ id, total }) =>
        api.send(`/invoices/${id}/payments`, { amount: total, method: 'cash' }),
      ),
    )

    const path = `/sales/${bookId}/statements`
    const { statements } = await api.send<{ statements: { consignorId: string; balance: number }[] }>(path)
    await Promise.all(
      statements.map(({ balance, consignorId }) =>
        api.send(`${path}/${consignorId}/payouts`, { amount: balance, method: 'transfer' }),
      ),
    )
  }

  #listBuyers(week: number): Promise<readonly Person[]> {
    const visitors = buyersPerWeek - regularCount
    const numbers = range(visitors).map(
      (at) => regularCount + ((week * visitors + at) % (customerCount - regularCount)),
    )
    return Promise.all([...range(regularCount), ...numbers].map((at) => this.#signInCustomer(at)))
  }

  #signInCustomer(at: number): Promise<Person> {
    return this.#signIn(nameCustomerId(at), 'bidder', `${at < regularCount ? 'Regular' : 'Visitor'} ${at}`)
  }

  #signIn(id: string, role: 'bidder' | 'seller', name: string): Promise<Person> {
    return this.#people.getOrInsertComputed(id, () =>
      this.#api.issueToken(id, role, name).then((token) => ({ id, token })),
    )
  }
}
