/** What an operator reads about one story at one moment. It holds responses as they came, and computes no price. */

import { isEqual, pick, uniq, without } from 'es-toolkit'
import type { Deployment } from '../deployment.ts'
import type { ProviderCall } from '../order-providers.ts'
import { Finding, type Json } from '../steps.ts'
import { type Cast, guests } from './cast.ts'

export interface SaleView {
  readonly id: string
  readonly lots: Json[]
  readonly paddles: Json[]
  /** With each guest's table and notes. */
  readonly people: Json[]
  /** Voided ones too. */
  readonly purchases: Json[]
  readonly invoices: Json[]
  readonly statements: Json[]
  readonly problems: Json[]
  /** The checkout list, which has each buyer's deposit and uninvoiced lines. */
  readonly buyers: Json[]
  readonly donations: Json[]
  readonly offers: Json[]
  readonly totals: Json
}

/** An auction of several units. */
export interface AuctionView {
  readonly lot: Json
  readonly purchases: Json[]
}

const saleParts = [
  'lots',
  'paddles',
  'purchases?include=void',
  'invoices',
  'statements',
  'payment-problems',
  'checkout',
  'donations',
  'offers',
]

export const isPractice = (id: string): boolean => id.startsWith('practice-')

type ReadBody = (path: string) => Promise<Json>

const readSaleLists = (read: ReadBody, id: string): Promise<Json[]> =>
  Promise.all([read(`/people?saleId=${id}`), ...saleParts.map((part) => read(`/sales/${id}/${part}`))])

/** The item's id stands in for the `saleId` that its records lack. */
async function readItemLists(read: ReadBody, id: string): Promise<Json[]> {
  // This read issues the missing invoices, so it comes first.
  const { invoices = [] } = await read(`/auctions/${id}/invoices`)
  const [lot, { purchases = [] }, totalsAfterIssue, ...lists] = await Promise.all([
    read(`/auctions/${id}`),
    read(`/auctions/${id}/purchases?include=void`),
    read(`/sales/${id}/totals`),
    read(`/auctions/${id}/offers`),
    read(`/sales/${id}/payment-problems`),
    read(`/sales/${id}/checkout`),
  ])
  const place = (record: Json): Json => ({ ...record, saleId: id })
  const lots = lot.id === undefined ? [] : [lot]
  return [
    ...lists,
    { lots, totalsAfterIssue, invoices: invoices.map(place), purchases: purchases.map(place) },
  ]
}

/** `known` is returned if the totals have not changed. */
async function readSale(
  deployment: Deployment,
  id: string,
  readLists: typeof readSaleLists,
  known: SaleView | undefined,
): Promise<SaleView> {
  const read: ReadBody = async (path) => {
    const { body, status } = await deployment.read(path)
    if (status !== 200 && status !== 404) throw new Finding(`${status} ${body.code}`, `GET ${path}`)
    return status === 200 ? body : {}
  }
  const first = await read(`/sales/${id}/totals`)
  if (isEqual(first, known?.totals)) return known as SaleView

  const found = Object.assign({}, ...(await readLists(read, id)))
  const { invoices = [], lots = [], offers = [], paddles = [], people = [] } = found
  const { buyers = [], donations = [], problems = [], purchases = [], statements = [] } = found
  const totals = found.totalsAfterIssue ?? first
  return {
    id,
    lots,
    paddles,
    people,
    purchases,
    invoices,
    statements,
    problems,
    buyers,
    donations,
    offers,
    totals,
  }
}

async function readAuction(deployment: Deployment, id: string): Promise<AuctionView> {
  const lot = await deployment.read(`/auctions/${id}`)
  const sold = await deployment.read(`/auctions/${id}/purchases?include=void`)
  return { lot: lot.body, purchases: sold.body.purchases ?? [] }
}

export class View {
  readonly sales: readonly SaleView[]
  auctions: readonly AuctionView[] = []
  /** The register's entries for the consignors of the story's sales, with their present codes and terms. */
  consignors: readonly Json[] = []
  /** These four are empty unless the after-sale services are on. */
  orders: readonly Json[] = []
  parked: readonly Json[] = []
  providerCalls: readonly ProviderCall[] = []
  /** As Stripe has them at this moment, each with the metadata of its payment. */
  disputes: readonly Json[] = []
  /** By the id of each record. A merged record shows the one that was kept. */
  readonly people: Readonly<Record<string, Json>>
  /** By sale: the terms that a notice of matches states. This and `blockedIds` are read once somebody has interests. */
  announced: Readonly<Record<string, Json>> = {}
  blockedIds: readonly string[] = []
  /** The lists that span sales, by path. They are read only around a move in a practice sale. */
  lists: Readonly<Record<string, Json>> = {}
  readonly #joinedPaddles: ReadonlyMap<string, string>
  readonly #keptIds: ReadonlyMap<string, string>

  private constructor(sales: readonly SaleView[], people: Readonly<Record<string, Json>>, cast: Cast) {
    this.#joinedPaddles = new Map(cast.joinedPaddles)
    for (const [id, person] of Object.entries(people))
      if (person !== undefined && person.id !== id) cast.keptIds.set(id, person.id)
    this.#keptIds = new Map(cast.keptIds)
    this.sales = sales
    this.people = people
  }

  /** The `untouched` sales are read again only if their totals have changed. */
  static async read(deployment: Deployment, cast: Cast, untouched: readonly SaleView[] = []): Promise<View> {
    const sales = await Promise.all(
      cast.sales.map((id) => {
        const known = untouched.find((sale) => sale.id === id)
        return readSale(deployment, id, cast.singleItems.has(id) ? readItemLists : readSaleLists, known)
      }),
    )
    const ids = uniq([
      ...guests.map((guest) => cast.findId(guest)),
      ...sales.flatMap(({ paddles }) => paddles.map(({ bidderId }) => bidderId)),
    ])
    const people = ids.map(async (id) => {
      const { body, status } = await deployment.read(`/buyers/${id}`)
      return [id, status === 200 ? body : undefined]
    })
    const view = new View(sales, Object.fromEntries(await Promise.all(people)), cast)
    view.auctions = await Promise.all(cast.auctions.map((id) => readAuction(deployment, id)))
    await view.#readConsignors(deployment, cast)
    if (deployment.orderMode !== undefined) await view.#readOrders(deployment)
    if (Object.values(view.people).some((person) => person?.interests.length > 0))
      await view.#readAnnounced(deployment, cast)
    return view
  }

  async #readConsignors(deployment: Deployment, cast: Cast): Promise<void> {
    const stated = this.sales.flatMap(({ statements }) => statements.map(({ consignorId }) => consignorId))
    // The register also lists the independent seller, whose fee is no commission.
    const ids = without([...cast.consignorIds.values(), ...stated], cast.findId('sol'))
    const { consignors } = (await deployment.read('/consignors')).body
    this.consignors = consignors.filter(({ id }: Json) => ids.includes(id))
  }

  async #readAnnounced(deployment: Deployment, { singleItems }: Cast): Promise<void> {
    const readTerms = async ({ id }: SaleView) => {
      const { body } = await deployment.read(`/sales/${id}`)
      return [id, pick(body, ['closesAt', 'draft', 'opensAt', 'place', 'sellerId'])]
    }
    const sales = this.realSales.filter(({ id }) => !singleItems.has(id))
    this.announced = Object.fromEntries(await Promise.all(sales.map(readTerms)))

    const { blocked } = (await deployment.read('/blocks')).body
    this.blockedIds = blocked.map(({ bidderId }: Json) => bidderId)
  }

  async #readOrders(deployment: Deployment): Promise<void> {
    const read: ReadBody = async (path) => {
      const { body, status } = await deployment.read(path)
      if (status !== 200) throw deployment.explain(`${status} ${body.code}`, `GET ${path}`)
      return body
    }
    const lotIds = uniq(this.purchases.map(({ auctionId }) => auctionId))
    this.providerCalls = [...deployment.services.providers.calls.values()].filter(({ order }) =>
      lotIds.includes(order.auctionId),
    )

    const { stripe } = deployment.services
    this.disputes = stripe.all('dispute').map(({ amount, id, payment_intent, status }) => ({
      id,
      amount,
      status,
      paymentId: payment_intent,
      metadata: stripe.get(payment_intent)['metadata'],
    }))

    const lists = await Promise.all(lotIds.map((id) => read(`/after-sale/orders?auction=${id}`)))
    this.orders = lists.flatMap(({ orders }) => orders)
    const { parked } = await read('/after-sale/parked?limit=1000')
    this.parked = parked.filter(({ id }: Json) => this.findOrder(id) !== undefined)
  }

  static async readWithLists(deployment: Deployment, cast: Cast): Promise<View> {
    const view = await View.read(deployment, cast)
    const accounts = guests.map((guest) => `/people/${cast.findId(guest)}/account`)
    const paths = [
      `/people?q=${encodeURIComponent(`story ${cast.serial}`)}`,
      '/consignors',
      '/blocks',
      ...accounts,
    ]
    const read = async (path: string) => [path, (await deployment.read(path)).body]
    view.lists = Object.fromEntries(await Promise.all(paths.map(read)))
    return view
  }

  get realSales(): SaleView[] {
    return this.sales.filter(({ id }) => !isPractice(id))
  }

  /** Of the real sales. */
  get invoices(): Json[] {
    return this.realSales.flatMap(({ invoices }) => invoices)
  }

  /** Of the real sales, and of the auctions outside them. */
  get purchases(): Json[] {
    return [...this.realSales, ...this.auctions].flatMap(({ purchases }) => purchases)
  }

  /** Of the real sales, and the auctions outside them. */
  get lots(): Json[] {
    return [...this.realSales.flatMap(({ lots }) => lots), ...this.auctions.map(({ lot }) => lot)]
  }

  /** Of the real sales. */
  get offers(): Json[] {
    return this.realSales.flatMap(({ offers }) => offers)
  }

  findLot(id: string): Json {
    return this.lots.find((lot) => lot.id === id)
  }

  /** The live purchases of a lot that are on the bill of one of these records. A second one can go to its winner. */
  listWins(lotId: string, ids: readonly string[]): Json[] {
    return this.purchases.filter(
      ({ auctionId, bidderId, saleId, status }) =>
        status === 'live' && auctionId === lotId && ids.some((id) => this.shareBill(saleId, id, bidderId)),
    )
  }

  /** A join that only moves purchases closes one paddle. The accounts stay apart, so its holder has not won those lots. */
  isBuyer(lotId: string, ids: readonly string[]): boolean {
    return this.listWins(lotId, ids).some(({ saleId }) =>
      ids.some((id) => !this.#hasClosedPaddle(saleId, id)),
    )
  }

  #hasClosedPaddle(saleId: string, id: string): boolean {
    const findListed = (holderId: string): Json =>
      this.findSale(saleId)?.paddles.find(({ bidderId }) => this.resolve(bidderId) === this.resolve(holderId))
    // A record that an earlier join made part of another is listed under that one.
    const own = findListed(id) ?? findListed(this.findBillHolder(saleId, id))
    return own !== undefined && own.paddle !== this.findPaddle(saleId, id)?.paddle
  }

  findSale(id: string): SaleView | undefined {
    return this.sales.find((sale) => sale.id === id)
  }

  findPurchase(id: string | undefined): Json {
    return this.purchases.find((purchase) => purchase.id === id)
  }

  findOrder(id: string): Json {
    return this.orders.find((order) => order.id === id)
  }

  findInvoice(id: string | undefined): Json {
    return this.invoices.find((invoice) => invoice.id === id)
  }

  /** The id that a merge has kept. */
  resolve(id: string): string {
    return this.people[id]?.id ?? id
  }

  findPaddle(saleId: string, id: string, seen: readonly string[] = []): Json {
    const paddles = this.findSale(saleId)?.paddles ?? []
    const joinedTo = this.#joinedPaddles.get(`${saleId} ${this.resolve(id)}`)
    const own =
      paddles.find(({ bidderId }) => bidderId === id) ??
      paddles.find(({ bidderId }) => this.resolve(bidderId) === this.resolve(id))
    const isJoined = joinedTo !== undefined && !seen.includes(joinedTo)
    if (isJoined && own?.status !== 'approved') return this.findPaddle(saleId, joinedTo, [...seen, id])
    return own ?? this.#findFamilyPaddle(saleId, id)
  }

  /** A merge of records can follow a join of paddles, and then lists the paddle under any of the family. */
  #findFamilyPaddle(saleId: string, id: string): Json {
    const family = this.listFamily(saleId, id)
    const listed = this.findSale(saleId)?.paddles.filter(({ bidderId }) => family.includes(bidderId)) ?? []
    return listed.find(({ status }) => status === 'approved') ?? listed[0]
  }

  /** The records whose money is one in a sale, because they or their paddles were merged. The record itself is among them. */
  listFamily(saleId: string, id: string): string[] {
    const joined = [...this.#joinedPaddles]
      .filter(([key]) => key.startsWith(`${saleId} `))
      .map(([key, into]) => [key.slice(saleId.length + 1), into])
    const pairs = [
      ...joined,
      ...this.#keptIds,
      ...Object.keys(this.people).map((one) => [one, this.resolve(one)]),
    ]
    const family = new Set([id])
    for (const member of family)
      for (const other of pairs.filter((pair) => pair.includes(member)).flat()) family.add(other)
    return [...family].sort()
  }

  /** The person whose bill this record's purchases go on. */
  findPayer(saleId: string, id: string): string {
    const paddle = this.findPaddle(saleId, id)
    return paddle?.linkedTo ?? paddle?.bidderId ?? id
  }

  /** The person whose page asks for this record's invoices. A paddle that only lost its purchases stays listed, and keeps them. */
  findBillHolder(saleId: string, id: string): string {
    const paddles = this.findSale(saleId)?.paddles ?? []
    // The loop also visits the records that it adds.
    const chain = new Set([id])
    for (const member of chain) {
      const listed = paddles.find(({ bidderId }) => this.resolve(bidderId) === this.resolve(member))
      if (listed !== undefined) return listed.linkedTo ?? listed.bidderId
      chain.add(this.#joinedPaddles.get(`${saleId} ${this.resolve(member)}`) ?? member)
    }
    return this.findPayer(saleId, id)
  }

  isApproved(saleId: string, id: string): boolean {
    const paddles = this.findSale(saleId)?.paddles ?? []
    return paddles.some(
      ({ bidderId, status }) => status === 'approved' && this.resolve(bidderId) === this.resolve(id),
    )
  }

  /** Whether two records are merged, or have one paddle number in this sale. */
  shareBill(saleId: string, one: string, other: string): boolean {
    const number = this.findPaddle(saleId, one)?.paddle
    return (
      this.resolve(one) === this.resolve(other) ||
      (number !== undefined && number === this.findPaddle(saleId, other)?.paddle)
    )
  }

  /** The address to which this record gets mail. Receipts and invoices ignore an unsubscription. */
  findAddress(id: string, about: 'money' | 'news'): string | undefined {
    const { email, emailStatus, mailOptOut } = this.people[id] ?? {}
    return emailStatus === 'unverified' || (mailOptOut && about === 'news') ? undefined : email
  }
}
