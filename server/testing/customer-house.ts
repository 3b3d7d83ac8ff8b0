/** A server on a real node with three groups, in which a test or a benchmark holds one sale after another. */
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import type { CustomerAccountBody } from '../../protocol/office/billing/customers.ts'
import type { InvoiceBody, InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import { openSingleNode, type SingleNode } from '../../state-cluster/index.ts'
import { NodeBench } from '../../state-cluster/node/testing/nodes.ts'
import { type Answer, type AskOptions, TestHouse } from './test-server.ts'

/** `consignor` is a name. */
type SoldLot = readonly [buyerId: string, price: number, consignor?: string | undefined]

interface SaleOptions {
  readonly terms?: object
  readonly token?: string
  readonly isInvoiced?: boolean
}

export class CustomerHouse {
  house!: TestHouse<SingleNode>
  readonly #bench = new NodeBench()
  readonly #settings: object
  #sales = 0

  constructor(settings: object = {}) {
    this.#settings = settings
  }

  async start(): Promise<void> {
    const onFatal = (error: Error): never => {
      throw error
    }
    const node = await openSingleNode({
      dataDir: this.#bench.dataDirOf(1),
      groupCount: 3,
      clock: systemClock,
      onFatal,
    })
    const settings = { serverId: 'test', requestsBurst: 1_000_000, ...this.#settings }
    this.house = await TestHouse.openOn(node, { settings })
  }

  async restart(): Promise<void> {
    await this.#stop()
    await this.start()
  }

  async close(): Promise<void> {
    await this.#stop()
    await this.#bench.close()
  }

  /** Sends a request, by default as the operator. A body makes it a POST. */
  ask(path: string, body?: object, options: AskOptions = {}): Promise<Answer> {
    return this.house.ask(path, { ...options, token: options.token ?? this.house.operatorToken, body })
  }

  /** Like `ask`, but rejects unless the request succeeds. */
  async send<Body = { readonly id: string }>(
    path: string,
    body?: object,
    options?: AskOptions,
  ): Promise<Body> {
    const answer = await this.ask(path, body, options)
    if (answer.status >= 300) throw new Error(`${path}: ${answer.text}`)
    return answer.body as Body
  }

  /** Adds a person who can buy, and consigns for a commission of 10%. */
  async addCustomer(name: string): Promise<string> {
    return (
      await this.send('/consignors', { name, commission: { bands: [{ from: 0, basisPoints: 1_000 }] } })
    ).id
  }

  readAccount(personId: string, token?: string): Promise<CustomerAccountBody> {
    return this.send(`/people/${personId}/account`, undefined, { token })
  }

  /** Each sale is in the group after that of the previous one. */
  async holdSale(
    lots: readonly SoldLot[],
    { isInvoiced = true, terms, token }: SaleOptions = {},
  ): Promise<{ id: string; path: string; invoices: readonly InvoiceBody[] }> {
    const send = <Body = { id: string }>(path: string, body: object) => this.send<Body>(path, body, { token })
    const week = ++this.#sales
    let id: string
    do id = (await send('/sales', { title: `Week ${week}`, ...terms })).id
    while (this.house.cluster.groupOf(id as AuctionId) !== week % 3)
    const path = `/sales/${id}`
    const sell = async ([bidderId, amount, consignor]: SoldLot, at: number): Promise<void> => {
      const { paddle } = await send<{ paddle: number }>(`${path}/paddles`, { bidderId, status: 'approved' })
      const lot = await send(`${path}/lots`, {
        lot: String(at + 1),
        title: 'A chair',
        openingBid: amount,
        durationMs: 3_600_000,
        ...(consignor && { private: { consignor } }),
      })
      await send(`/auctions/${lot.id}/floor-bid`, { paddle, amount })
      await send(`/auctions/${lot.id}/close`, {})
    }
    await Promise.all(lots.map(sell))
    return {
      id,
      path,
      invoices: isInvoiced ? (await send<InvoicesBody>(`${path}/invoices`, {})).invoices : [],
    }
  }

  async #stop(): Promise<void> {
    await this.house.close()
    await this.house.cluster.close()
  }
}
