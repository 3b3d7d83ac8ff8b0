/** Carries out steps on a deployment, records them, and throws a `Finding` when the product fails. */
import { range } from 'es-toolkit'
import pLimit from 'p-limit'
import { operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { auditAccounts, auditBooks, readPages } from './books.ts'
import type { Deployment } from './deployment.ts'
import { listDifferences } from './differences.ts'
import {
  Finding,
  type Interruption,
  type Json,
  operator,
  type Reply,
  type Request,
  type Step,
} from './steps.ts'

const dayMs = 86_400_000

/** The records whose reads must survive an interruption, with how many of the latest are compared. */
const compared = { sales: 8, auctions: 12, buyers: 4, invoices: 10, books: 3 }
const lists = ['/sales?limit=3', '/people?limit=20', '/consignors', '/staff', '/blocks', '/markets']
const jsonReads = Object.values<Operation>(operations).filter(
  ({ answer, audit, method }) => method === 'GET' && answer && audit === 'none',
)

export class Runner {
  readonly steps: Step[] = []
  /** Reads and refused requests, which a reproduction rarely needs. */
  readonly idle = new Set<Step>()
  readonly deployment: Deployment
  /** The paths of the records that were written to, the latest last. */
  readonly #written = new Set<string>()

  constructor(deployment: Deployment) {
    this.deployment = deployment
  }

  async run(step: Step): Promise<void> {
    if (typeof step !== 'string') return void (await this.send(step))
    this.steps.push(step)
    if (step === 'audit') await this.#audit()
    else if (step === 'archive') await this.#archive()
    else await this.#interrupt(step)
  }

  async send(step: Request): Promise<Reply> {
    this.steps.push(step)
    const reply = await this.deployment.send(step)
    if (step.method === 'GET' || reply.status >= 400) this.idle.add(step)
    else {
      if (reply.status === 201 && typeof reply.body.id === 'string') step.created = reply.body.id
      const record = step.path.split('/', 3).join('/')
      this.#written.delete(record)
      this.#written.add(record)
      await this.#enterCard(step, reply)
    }
    return reply
  }

  /** Acts as a buyer who was sent to Stripe's page and returns from it. */
  async #enterCard({ caller, path }: Request, { body }: Reply): Promise<void> {
    const { stripe } = this.deployment.services
    if (!String(body.url).startsWith(stripe.url)) return
    stripe.submitPage(body.url)
    await this.deployment.send({ method: 'POST', path: path.replace(/[^/]+$/, 'card-check'), caller })
  }

  #listWritten(kind: string): string[] {
    return [...this.#written].filter((path) => path.startsWith(`/${kind}/`))
  }

  /** Repeats reads that overlapped with background work, such as charging cards, because they may contradict each other. */
  async #whileQuiet<Result>(read: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      const before = await this.deployment.countEvents()
      const result = read()
      await Promise.allSettled([result])
      if (before === (await this.deployment.countEvents()) || attempt === 10) return result
    }
  }

  async #audit(): Promise<void> {
    const sales = this.#listWritten('sales')
    await this.#whileQuiet(() => pLimit(4).map(sales, (sale) => auditBooks(this.deployment, sale)))
    for (const sale of sales) await auditAccounts(this.deployment, sale)
    await this.#checkIncidents()
  }

  /** Moves the ended lots to the archive. */
  async #archive(): Promise<void> {
    // Every entry archives some more lots.
    for (const delayMs of [...range(1, 20), dayMs]) await this.#setArchiveDelay(delayMs)
  }

  /** Writes an entry in every group, which also moves the group's time on. */
  async #setArchiveDelay(archiveAfterMs: number): Promise<void> {
    const body = { archiveAfterMs, historyForMs: 'forever' }
    const reply = await this.deployment.send({ method: 'POST', path: '/house', caller: operator, body })
    if (reply.status !== 200) throw new Error(`cannot set archiveAfterMs: ${JSON.stringify(reply.body)}`)
  }

  async #checkIncidents(): Promise<void> {
    const { body } = await this.deployment.read('/incidents')
    if (body.incidents?.length !== 0) throw this.deployment.explain('incident', JSON.stringify(body))
    // A command that succeeded on a clean replay appears only here.
    const counted = /^martillo_incidents_total\S* [1-9].*/m.exec(
      (await this.deployment.read('/metrics')).body,
    )
    if (counted !== null) throw this.deployment.explain('incident', counted[0])
  }

  async #readAll(): Promise<Json> {
    const paths = Object.entries(compared).flatMap(([kind, count]) =>
      this.#listWritten(kind)
        .slice(-count)
        .flatMap((record) =>
          jsonReads
            .map(({ path }) => path.replace(`/${kind}/:id`, record))
            .filter((path) => path.startsWith(record) && !path.includes('/:')),
        ),
    )
    return Object.fromEntries(
      await pLimit(8).map([...lists, ...paths], async (path) => [
        path,
        await readPages(this.deployment, path),
      ]),
    )
  }

  async #interrupt(how: Interruption): Promise<void> {
    // A standalone auction's invoice is issued when it is first read, which changes other reads.
    await this.#readAll()
    const before = await this.#whileQuiet(() => this.#readAll())
    await this.#checkIncidents()
    await this.deployment.interrupt(how)
    const after = await this.#readAll()
    const differences = [...listDifferences(before, after)]
    if (differences.length === 0) return
    // Some values follow the clock, such as the times of a draft's lots. They also change without an interruption.
    await this.#setArchiveDelay(2 * dayMs + this.steps.length)
    const moving = new Map(listDifferences(after, await this.#readAll()))
    const [, lasting] = differences.find(([place]) => !moving.has(place)) ?? []
    if (lasting !== undefined) throw new Finding('a read changed', `after a ${how}, ${lasting}`)
  }
}
