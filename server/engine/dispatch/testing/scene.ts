/** One sale and its records, for the access table. Each record is created when it is first asked for, and gives its id. */
import { once } from 'es-toolkit'
import { saleJobs } from '../../../../protocol/http/permissions.ts'
import type { AccessServer, Caller } from './access-server.ts'

export const lotTerms = { title: 'A clock', openingBid: 1_000, durationMs: 3_600_000 }
const saleTerms = { title: 'Clocks', auctioneers: ['auctioneer'] }

interface SceneOptions {
  /** Runs once the sale has its two paddles. */
  readonly prepareSale?: (saleId: string) => Promise<void>
  /** The open lot has a hidden maximum below its reserve. */
  readonly hasBid?: boolean
  /** The standalone auction and the sold lot are then reverse auctions, in which the supplier has bid. It runs for the first. */
  readonly prepareReverse?: (auctionId: string) => Promise<void>
}

export class Scene {
  readonly server: AccessServer
  /** Whether `soldLot` was asked for. */
  hasPurchase = false
  readonly #options: SceneOptions

  constructor(server: AccessServer, options: SceneOptions = {}) {
    this.server = server
    this.#options = options
  }

  readonly buyer = once(() => this.#create('buyer', '/buyers', { name: 'Bea' }))
  readonly emptySale = once(() => this.#createSale(saleTerms))
  readonly sale = once(async () => {
    const id = await this.emptySale()
    await this.server.arrange('buyer', `/sales/${id}/paddle`, {})
    await this.server.arrange('rival', `/sales/${id}/paddle`, {})
    await this.#options.prepareSale?.(id)
    return id
  })
  readonly draft = once(() => this.#createSale({ ...saleTerms, draft: true }))
  readonly draftLot = once(async () => this.#addLot(await this.draft(), '1'))

  readonly auction = once(async () => {
    const { prepareReverse } = this.#options
    if (prepareReverse === undefined) return this.#create('seller', '/auctions', lotTerms)
    const id = await this.#openReverse()
    await prepareReverse(id)
    return id
  })

  readonly lot = once(async () => {
    if (!this.#options.hasBid) return this.#addLot(await this.sale(), '1')
    const auctionId = await this.#addLot(await this.sale(), '1', { reserve: 50_000 })
    await this.server.arrange('buyer', '/bids', { auctionId, amount: 30_000 })
    return auctionId
  })

  readonly unsoldLot = once(async () => {
    const id = await this.#addLot(await this.sale(), '2')
    await this.server.arrange('seller', `/auctions/${id}/close`, {})
    return id
  })

  readonly soldLot = once(async () => {
    this.hasPurchase = true
    const auctionId = await (this.#options.prepareReverse ? this.#openReverse() : this.#openWithBid())
    await this.server.arrange('seller', `/auctions/${auctionId}/close`, {})
    return auctionId
  })

  readonly saleWithPurchase = once(() =>
    this.#options.prepareReverse ? this.soldLot() : this.soldLot().then(this.sale),
  )
  readonly purchase = once(async () =>
    this.#first(`/auctions/${await this.soldLot()}/purchases`, 'purchases'),
  )

  /** It is partly paid. */
  readonly invoice = once(async () => {
    const payer = this.#options.prepareReverse ? {} : { bidderId: this.server.buyerId }
    const id = await this.#first(`/sales/${await this.saleWithPurchase()}/invoices`, 'invoices', payer)
    await this.server.arrange('seller', `/invoices/${id}/payments`, { amount: 500, method: 'cash' })
    return id
  })

  readonly payment = once(async () =>
    this.#first(`/invoices/${await this.invoice()}/payments`, 'payments', { amount: 1, method: 'cash' }),
  )

  readonly payout = once(async () => {
    const path = `/sales/${await this.saleWithPurchase()}/statements/${this.server.consignorId}/payouts`
    return this.#first(path, 'payouts', { amount: 1, method: 'cash' })
  })

  readonly creditNote = once(async () => {
    const path = `/invoices/${await this.invoice()}/credit-notes`
    const isPlain = Object.keys(this.#options).length === 0
    const credited = isPlain ? { amount: 1 } : { lines: [await this.purchase()] }
    return this.#first(path, 'creditNotes', { ...credited, reason: 'Scratched' })
  })

  readonly offer = once(async () =>
    this.#create('seller', `/auctions/${await this.unsoldLot()}/offers`, {
      bidderId: this.server.buyerId,
      price: 1_000,
    }),
  )

  readonly expense = once(async () => {
    const path = `/sales/${await this.saleWithPurchase()}/statements/${this.server.consignorId}/expenses`
    return this.#first(path, 'expenses', { description: 'Transport', amount: 10 })
  })

  readonly line = once(() =>
    this.#addToSale('seller', 'invoice-lines', {
      bidderId: this.server.buyerId,
      kind: 'shipping',
      amount: 10,
    }),
  )
  readonly appeal = once(() => this.#addToSale('seller', 'appeals', { title: 'A roof' }))
  readonly item = once(() => this.#addToSale('seller', 'items', { title: 'A ticket', price: 10 }))
  readonly donation = once(async () =>
    this.#addToSale('buyer', 'donations', { amount: 10, appealId: await this.appeal() }),
  )
  readonly itemOrder = once(async () =>
    this.#addToSale('buyer', 'item-orders', { itemId: await this.item() }),
  )
  readonly staff = once(() => this.#create('operator', '/staff', { name: 'Kit', role: 'seller' }))

  /** A person whom the seller added to the sale. */
  readonly guest = once(async () =>
    this.#create('seller', '/people', { name: 'Gus', saleId: await this.sale(), allowDuplicate: true }),
  )

  async #create(caller: Caller, path: string, body: object): Promise<string> {
    return String((await this.server.arrange(caller, path, body))['id'])
  }

  async #openWithBid(): Promise<string> {
    const auctionId = await this.#addLot(await this.sale(), '3')
    await this.server.arrange('buyer', '/bids', { auctionId, amount: 1_000 })
    return auctionId
  }

  async #openReverse(): Promise<string> {
    const auctionId = await this.#create('seller', '/auctions', { ...lotTerms, format: 'reverse' })
    await this.server.arrange('supplier', '/bids', { auctionId, amount: 1_000 })
    return auctionId
  }

  async #createSale(terms: object): Promise<string> {
    const id = await this.#create('seller', '/sales', terms)
    for (const job of saleJobs)
      await this.server.send('seller', 'PUT', `/sales/${id}/staff/${job}`, { jobs: [job] })
    return id
  }

  async #addToSale(caller: Caller, list: string, body: object): Promise<string> {
    return this.#create(caller, `/sales/${await this.sale()}/${list}`, body)
  }

  #addLot(saleId: string, lot: string, more: object = {}): Promise<string> {
    const terms = { ...lotTerms, ...more, lot, private: { consignor: 'Cleo' } }
    return this.#create('seller', `/sales/${saleId}/lots`, terms)
  }

  /** The id of the first entry of a list in the seller's response. */
  async #first(path: string, list: string, body?: object): Promise<string> {
    const [{ id }] = (await this.server.arrange('seller', path, body))[list] as [{ id: string }]
    return id
  }
}
