/**
 * Chooses the steps of a walk.
 *
 * Uniformly random requests would rarely get past the first bid. A walk is therefore a series of episodes, each of which stays
 * with one lot, or with one sale and one group of the registry.
 */
import { groupBy, pull, range } from 'es-toolkit'
import { Random } from '../../lib/runtime/random.ts'
import { type OperationId, operationGroups, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { pickWeighted, shuffle } from './choices.ts'
import { Experience } from './experience.ts'
import { onLot, playLot } from './lot-episode.ts'
import { Pool, toKind } from './pool.ts'
import { drawRequest, repairBody } from './requests.ts'
import type { Runner } from './runner.ts'
import { interruptions, type Json, type Request } from './steps.ts'
import { Tally } from './tally.ts'
import { moneyName, Values } from './values.ts'

const registry: Readonly<Record<OperationId, Operation>> = operations
const everything = Object.keys(registry) as OperationId[]
const groups = Object.values(operationGroups).map((group) => Object.keys(group) as OperationId[])
const isWrite = (id: OperationId): boolean => registry[id].method !== 'GET'
const onSale = everything.filter(
  (id) => /^\/(sales|invoices|purchases|offers)\/:id/.test(registry[id].path) && isWrite(id),
)

/** The operations that create or list a kind of record: their paths end in its name. */
const sources = groupBy(everything, (id) => registry[id].path.split('/').at(-1) ?? '')

/** The weight of each kind of episode. */
const episodeWeights = { lots: 75, sales: 8, repeats: 2, queues: 2, failing: 6, groups: 9 }
export const episodeKinds = Object.keys(episodeWeights) as (keyof typeof episodeWeights)[]

export interface Plan {
  readonly seed: number
  readonly steps: number
  /** Makes this kind of episode twenty times as likely. */
  readonly focus?: keyof typeof episodeWeights
  readonly isTimeUp?: () => boolean
}

export class Walk {
  readonly tally = new Tally()
  readonly #runner: Runner
  readonly #seed: number
  readonly #startedMs: number
  readonly #all = new Pool()
  readonly #sales: Pool[] = []
  readonly #experience = new Experience()
  readonly #random: Random
  /** The narrowest first. */
  #pools: readonly Pool[] = [this.#all]

  constructor(runner: Runner, seed: number, startedMs: number) {
    this.#runner = runner
    this.#seed = seed
    this.#startedMs = startedMs
    this.#random = new Random(seed)
  }

  /** Each walk has every kind of interruption once, in random order, and the last one ends it. */
  async run({ focus, isTimeUp = () => false, steps }: Plan): Promise<void> {
    const random = this.#random
    this.#all.add('consignorCode', (await this.#send('addConsignor', 0.8))?.code)
    for (const [at, how] of shuffle(random, interruptions).entries()) {
      const end = (steps * (at + 1)) / interruptions.length
      while (this.#runner.steps.length < end && !isTimeUp()) await this.#runEpisode(focus)
      await this.#carryCredit()
      await this.#mergeRivals()
      if (at === 1) await this.#sendEach(everything.filter((id) => !this.tally.wasSent(id)))
      if (at === 2) {
        // Mail arrives at its own pace, so reading it earlier would make the rest of the walk depend on timing.
        this.#readMail()
        await this.#sendEach(this.tally.listFailing())
      }
      if (at === 1 || random.chance(0.3)) await this.#runner.run('archive')
      await this.#runner.run('audit')
      await this.#runner.run(how)
      if (isTimeUp()) break
    }
    await this.#runner.run('audit')
  }

  async #runEpisode(focus: Plan['focus']): Promise<void> {
    const random = this.#random
    if (this.#sales.length === 0 || random.chance(0.02)) return this.#openSale()
    this.#pools = [random.pick(this.#sales.slice(random.chance(0.9) ? -2 : 0)), this.#all]

    const kind = pickWeighted(random, episodeKinds, (one) => episodeWeights[one] * (one === focus ? 20 : 1))
    if (kind === 'lots') return this.#runLot()
    if (kind === 'sales') return this.#sendSome(onSale, 30)
    // A few operations many times over fill pages and blocks of history.
    if (kind === 'repeats') return this.#sendSome(shuffle(random, onSale).slice(0, 4), 50)
    if (kind === 'queues') return this.#serveQueue()
    if (kind === 'failing') return this.#sendSome(this.tally.listFailing(), 15)
    // A group lists its operations roughly in the order in which they are used.
    for (const id of random.pick(groups))
      for (const _ of range(isWrite(id) ? 3 : 1)) if (random.chance(0.8)) await this.#send(id)
  }

  #sendSome(ids: readonly OperationId[], count: number): Promise<void> {
    return this.#sendEach(range(count).map(() => this.#random.pick(ids)))
  }

  async #sendEach(ids: readonly OperationId[]): Promise<void> {
    for (const id of ids) {
      await this.#prepare(id)
      await this.#send(id)
    }
  }

  /** Tries to create or find the records that the operation's path names, unless this sale has some. */
  async #prepare(id: OperationId): Promise<void> {
    for (const [, name = ''] of registry[id].path.matchAll(/\/([\w-]+)(?=\/:)/g)) {
      if (name === 'sales' || name === 'auctions') continue
      const isKnown = () => this.#pools.slice(0, -1).some((pool) => pool.list(toKind(name)).length > 0)
      for (const source of sources[name]?.slice(0, 2) ?? []) if (!isKnown()) await this.#send(source)
    }
  }

  async #openSale(): Promise<void> {
    const pool = new Pool()
    this.#pools = [pool, this.#all]
    const sale = await this.#send('createSale', 0.8)
    if (sale === undefined) return
    this.#sales.push(pool)
    pool.add('focus', sale.id)
    if (sale.draft)
      for (const id of ['createLot', 'deleteLot', 'createLot', 'createLot', 'publishSale'] as const)
        await this.#send(id, 0.8)
    for (const _ of range(4)) {
      const buyer = await this.#send('registerBuyer', 0.8)
      if (buyer === undefined) continue
      pool.add('buyer', buyer.id)
      await this.#send('admitBidder', 0, { bidderId: buyer.id, status: 'approved' })
      if (sale.deposit)
        await this.#send('recordDeposit', 0, { bidderId: buyer.id, kind: 'received', amount: 50_000 })
    }
  }

  /** Other episodes rarely get as far as a payment, so their books stay short. */
  async #serveQueue(): Promise<void> {
    await this.#openSale()
    for (const _ of range(2)) await this.#send('addSaleItem', 0.5)
    for (const _ of range(30)) {
      const buyer = { bidderId: this.#pools[0]?.pick('buyer', this.#random) }
      await this.#send(this.#random.pick(['orderItem', 'donate', 'addInvoiceLine'] as const), 0.5, buyer)
      if ((await this.#send('issueInvoices', 0, buyer))?.issued > 0) await this.#send('recordPayment', 0)
    }
  }

  /** A set-off needs credit in one sale and a debt in another, which chance rarely brings together. */
  async #carryCredit(): Promise<void> {
    this.#pools = [this.#all]
    const bidderId = (await this.#send('registerBuyer', 0.8))?.id
    if (bidderId === undefined) return
    for (const [id, body] of [
      ['payCustomerAccount', { amount: 900, keepCredit: true }],
      ['setOff', {}],
    ] as const) {
      const pool = new Pool()
      pool.add('buyer', bidderId)
      this.#pools = [pool, this.#all]
      await this.#send('createSale', 0)
      await this.#send('admitBidder', 0, { bidderId, status: 'approved' })
      await this.#send('addInvoiceLine', 0, { bidderId, kind: 'shipping', amount: 500 })
      await this.#send(id, 0, body)
    }
    await this.#send('undoCustomerTransfer', 0)
  }

  /** Two records win, pledge and bid against each other, and then turn out to be one person. */
  async #mergeRivals(): Promise<void> {
    await this.#openSale()
    const sale = this.#pools
    const [kept, duplicateId] = sale[0]?.list('buyer') ?? []
    if (duplicateId === undefined) return
    await this.#send('donate', 0, { amount: 900_000_000 })
    await this.#send('approvePledge', 0)
    for (const ending of [['closeAuction', 'sellSecond'], []] as const) {
      this.#pools = [new Pool(), ...sale]
      await this.#send('createLot', 0, { openingBid: 100 })
      await this.#send('openLot', 0)
      for (const amount of range(1_000, 5_000, 1_000)) await this.#send('placeBid', 0, { amount })
      for (const id of ending) await this.#send(id, 0)
    }
    const person = new Pool()
    person.add('buyer', kept)
    this.#pools = [person, ...sale]
    await this.#send('mergePeople', 0, { duplicateId })
  }

  async #runLot(): Promise<void> {
    const random = this.#random
    const pool = new Pool()
    this.#pools = [pool, ...this.#pools]
    const lot = await this.#send(random.chance(0.9) ? 'createLot' : 'createAuction', 0.85)
    if (lot === undefined) return
    pool.add('focus', lot.id)
    const played = await playLot(lot, pool.list('money'), this.#experience, random, (...request) =>
      this.#send(...request),
    )
    // Earlier steps may have paused the sale or barred its bidders.
    if (!played.bidCount && random.chance(0.15)) return this.#openSale()
    if (random.chance(0.15)) await this.#sendSome(onLot, 4)
    if (random.chance(0.15))
      for (const id of ['listPurchases', 'issueInvoices'] as const) await this.#send(id, 0)
  }

  /** Returns the response's body, or `undefined` for a refusal. */
  async #send(id: OperationId, fullness?: number, fixed?: object): Promise<Json> {
    const operation = registry[id]
    const random = new Random(this.#random.bits())
    const values = new Values(random, this.#pools, this.#startedMs, fullness ?? random.pick([0, 0.2, 0.5]))
    for (let request = drawRequest(id, values, fixed); ;) {
      const step = { ...request, key: `walk-${this.#seed}-${this.#runner.steps.length}` }
      const reply = await this.#runner.send(step)
      this.tally.count(id, reply)
      if (reply.status < 400) {
        if (isWrite(id) && random.chance(0.03)) await this.#runner.send({ ...step })
        this.#learn(operation, step, reply.body)
        return reply.body
      }
      // The sale was removed, or is still a draft.
      if (reply.body.code === 'sale_not_found') pull(this.#sales, this.#pools)
      request = structuredClone(request)
      if (!repairBody(operation, request.body, String(reply.body.detail), values)) return undefined
    }
  }

  #learn({ path }: Operation, request: Request, body: Json): void {
    const names = path.split('/').filter((part) => /^\w/.test(part))
    const sent = decodeURIComponent(request.path) + JSON.stringify(request.body)
    // An action, such as `/invoices/:id/payments`, often responds with the record that its path names.
    const name =
      (request.path.split(/[/?]/)[2] === encodeURIComponent(body.id) ? names[0] : names.at(-1)) ?? ''
    for (const pool of this.#pools) {
      if (!sent.includes(pool.list('focus')[0] ?? '')) continue
      if (request.caller?.role === 'bidder') pool.add('buyer', request.caller.subject)
      for (const fields of [request.body, body]) {
        if (typeof fields !== 'object') continue
        pool.learn(name, fields)
        for (const [key, value] of Object.entries(fields))
          if (moneyName.test(key) && typeof value === 'number') pool.add('money', value)
      }
    }
    if (path.includes('sign-in') && body.code) this.#all.add('signIn', body.code)
    if (body.proof && body.choices) {
      const [id, ...others] = body.choices.map((choice: Json) => choice.id)
      this.#all.add('accountChoice', { proof: body.proof, id, alsoMine: others.slice(0, 1) })
    }
    this.#learnLinks(`${body.url} ${body.payUrl}`)
  }

  #readMail(): void {
    for (const { parsed, text, to } of this.#runner.deployment.services.mail.messages.splice(0)) {
      this.#learnLinks(text + JSON.stringify(parsed.headerLines))
      const [code] = /^\s*\d{8}$/m.exec(text) ?? []
      if (code !== undefined) this.#all.add('mailedCode', { email: to, code: code.trim() })
    }
  }

  #learnLinks(text: string): void {
    for (const [, name = '', value = ''] of text.matchAll(/\/(pay|upload)s?\/([\w.~%-]+)/g))
      this.#all.add(name, decodeURIComponent(value))
    for (const [, key] of text.matchAll(/\?invitation=([\w.-]+)/g)) this.#all.add('invitationKey', key)
    const [, id, key] = /\/unsubscribe\/(\w+)\/(\w+)/.exec(text) ?? []
    if (id !== undefined) this.#all.add('unsubscribeLink', { id, key })
  }
}
