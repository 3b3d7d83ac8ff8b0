/**
 * One service after the sale: its inbox, its transactions, its outbox, and whom it asks.
 *
 * All that comes in while a transaction runs is in the next one. `batch.ts` applies it, `relay.ts` carries what was said.
 * Invariant: who hands something over gets its answer after the commit; what is answered with an error was not done, or is
 * known as a repeat when it comes again. Time-outs are rows (`due_ms`), so they outlive the process.
 */
import { backoffMs } from '../../runtime/backoff.ts'
import type { Clock } from '../../runtime/clock.ts'
import type { Logger } from '../../runtime/logger.ts'
import { withDeadline } from '../../runtime/services.ts'
import { type Bus, ConsumerAway } from '../bus/bus.ts'
import { type Envelope, shortType } from '../schema/events.ts'
import { type AnsweredTask, Batch, RecentOrders } from './batch.ts'
import { Database, DatabaseError } from './database.ts'
import { Loop } from './loop.ts'
import type { Machine } from './machine.ts'
import type { Migration } from './migrations.ts'
import type { Party, Reply, Request } from './party.ts'
import { Relay } from './relay.ts'
import type { Session } from './session.ts'
import { type OrderRow, readDue, serviceTables } from './tables.ts'

export interface ServiceOptions {
  readonly machine: Machine
  readonly url: string
  readonly bus: Bus
  /** Who does what the tasks of the machine need. */
  readonly party?: Party
  /** Tables of this service alone, after those of every service. */
  readonly migrations?: readonly Migration[]
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
  /** Counts events and answers that were committed, and orders that were parked. */
  readonly count?: (committed: number, parked: number) => void
  /** Called for each event that a service has committed. */
  readonly onEvent?: ((service: string, orderId: string, type: string) => void) | undefined
  /** How long the other side may take; default 10 s. */
  readonly askMs?: number
}

/** What is committed together. */
interface Work {
  readonly events?: readonly Envelope[]
  readonly answers?: readonly AnsweredTask[]
  /** Events that cannot be handled, and why. */
  readonly aside?: readonly { readonly event: Envelope; readonly reason: string }[]
  /** Orders that an operator wants tried again. */
  readonly retries?: readonly string[]
  /** More to write in the same transaction. */
  readonly also?: (session: Session) => Promise<void>
}

interface Job extends Omit<Work, 'aside'> {
  resolve(): void
  reject(error: unknown): void
}

/** Orders in one transaction, and requests in one call. */
const itemsMax = 2_000
const idleMs = 500
const askAgain = { baseMs: 1_000, maxMs: 5 * 60_000 }
/** Three days of them. */
const attemptsMax = 900

export class Service {
  readonly #options: ServiceOptions
  readonly #writer: Database
  /** For what only reads, and for the outbox. */
  readonly #reader: Database
  #relay: Relay | undefined
  #loops: readonly Loop[] = []
  #leave: () => void = () => undefined
  /** Tries to open the database, where that was away at the start. */
  #opening: Loop | undefined
  readonly #recent = new RecentOrders()
  #jobs: Job[] = []
  /** To be done now, as far as it is known without asking the database. */
  #due: OrderRow[] = []
  /** When the database was asked for them last. */
  #lookedMs = 0
  #hasStopped = false

  private constructor(options: ServiceOptions) {
    this.#options = options
    const { migrations = [], url } = options
    this.#writer = new Database({ url, isSole: true, migrations: [serviceTables, ...migrations] })
    this.#reader = new Database({ url })
  }

  /**
   * A database that is away, or that another process writes, is waited for: the service works once it has it. Rejects where
   * waiting does not help; nothing runs then.
   */
  static async start(options: ServiceOptions): Promise<Service> {
    const { clock, random } = options
    const service = new Service(options)
    try {
      await service.#open()
    } catch (error) {
      if (!(error instanceof DatabaseError)) {
        await service.stop()
        throw error
      }
      service.#fault('database', error)
      const turn = async (): Promise<boolean> => {
        if (service.#relay === undefined) await service.#open()
        return false
      }
      service.#opening = new Loop({ clock, random, idleMs: 60_000, turn, onFault: () => undefined })
    }
    return service
  }

  /** Begins to work, with the lock of the database. */
  async #open(): Promise<void> {
    await this.#writer.rows('select 1')
    const { bus, clock, logger, machine, party, random } = this.#options
    this.#relay = new Relay({
      source: machine.name,
      bus,
      database: this.#reader,
      clock,
      random,
      onFault: (channel, error) => this.#fault(`outbox to ${channel}`, error),
    })
    const loop = (part: string, turn: () => Promise<boolean>) =>
      new Loop({ clock, random, idleMs, turn, onFault: (error) => this.#fault(part, error) })
    this.#loops = [
      loop('inbox', () => this.#write()),
      ...(party ? [loop('tasks', () => this.#ask(party))] : []),
    ]
    this.#leave = bus.consume({
      name: machine.name,
      hears(type) {
        const known = shortType(type)
        return known === undefined || machine.hears[known] !== undefined
      },
      receive: (events) => this.receive(events),
    })
    logger.info('after_sale_service_started', { service: machine.name })
  }

  #fault(part: string, error: unknown): void {
    const { logger, machine } = this.#options
    const facts = { service: machine.name, part, error }
    // As long as the house starts or stops.
    if (error instanceof ConsumerAway) logger.info('after_sale_waits', facts)
    else logger.warn('after_sale_waits', facts)
  }

  /** Resolves once the events, and what `also` writes, are committed. */
  async receive(events: readonly Envelope[], also?: (session: Session) => Promise<void>): Promise<void> {
    await this.#submit({ events, ...(also && { also }) })
  }

  /** Handles what a parked order waits with, and asks again what was asked without an answer. */
  async retry(orderId: string): Promise<void> {
    await this.#submit({ retries: [orderId] })
    this.#options.logger.info('after_sale_retried', { service: this.#options.machine.name, orderId })
  }

  /** Reads beside the transactions. */
  get reader(): Pick<Database, 'rows'> {
    return this.#reader
  }

  async stop(): Promise<void> {
    await this.#opening?.stop()
    this.#leave()
    // The inbox ends last, for those who wait for their commit.
    await Promise.all([this.#relay?.stop(), ...this.#loops.slice(1).map((loop) => loop.stop())])
    await this.#loops[0]?.stop()
    this.#hasStopped = true
    for (const job of this.#jobs.splice(0)) job.reject(new ConsumerAway(this.#options.machine.name))
    await Promise.all([this.#writer.close(), this.#reader.close()])
  }

  #submit(job: Omit<Job, 'resolve' | 'reject'>): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#hasStopped || this.#relay === undefined)
        return reject(new ConsumerAway(this.#options.machine.name))
      this.#jobs.push({ ...job, resolve, reject })
      this.#loops[0]?.wake()
    })
  }

  /** One transaction of what is there. */
  async #write(): Promise<boolean> {
    const jobs = this.#take()
    if (jobs.length === 0) return false
    try {
      await this.#commit({
        events: jobs.flatMap(({ events = [] }) => events),
        answers: jobs.flatMap(({ answers = [] }) => answers),
        retries: jobs.flatMap(({ retries = [] }) => retries),
        also: async (session) => {
          for (const { also } of jobs) await also?.(session)
        },
      })
      for (const job of jobs) job.resolve()
    } catch (error) {
      if (error instanceof DatabaseError) {
        for (const job of jobs) job.reject(error)
        throw error
      }
      // One of them cannot be handled: the others must not wait for it.
      for (const job of jobs) await this.#oneByOne(job)
    }
    return this.#jobs.length > 0
  }

  async #commit({ also, answers = [], aside = [], events = [], retries = [] }: Work): Promise<void> {
    const { clock, machine } = this.#options
    const { connection, due, parked, said } = await this.#writer
      .transaction(async (session) => {
        const ids = [...events, ...aside.map(({ event }) => event)].map(({ subject }) => subject)
        const all = new Set([...ids, ...answers.map(({ orderId }) => orderId), ...retries])
        const batch = await Batch.load(session, all, { machine, nowMs: clock.nowMs(), recent: this.#recent })
        for (const orderId of retries) batch.retry(orderId)
        for (const answer of answers) batch.answer(answer)
        for (const event of events) batch.hear(event)
        for (const { event, reason } of aside) batch.setAside(event, reason)
        await also?.(session)
        return { ...(await batch.save(session)), connection: session.id }
      })
      .catch((error: unknown) => {
        this.#recent.forget()
        throw error
      })
    this.#recent.trim()
    this.#options.count?.(events.length + answers.length, parked)
    for (const { subject, type } of said)
      this.#options.onEvent?.(machine.name, subject, shortType(type) ?? type)
    if (said.length > 0) this.#relay?.offer(said, connection)
    if (due.length > 0 && this.#due.length < itemsMax * 5) this.#due.push(...due)
    if (due.length > 0) this.#loops[1]?.wake()
  }

  async #oneByOne({ also, answers = [], events = [], reject, resolve, retries = [] }: Job): Promise<void> {
    try {
      for (const answer of answers) await this.#commit({ answers: [answer] })
      for (const event of events)
        await this.#commit({ events: [event] }).catch(async (error: unknown) => {
          if (error instanceof DatabaseError) throw error
          await this.#commit({ aside: [{ event, reason: (error as Error).message }] })
        })
      if (retries.length > 0) await this.#commit({ retries })
      if (also !== undefined) await this.#commit({ also })
      resolve()
    } catch (error) {
      reject(error)
    }
  }

  #take(): readonly Job[] {
    let items = 0
    const end = this.#jobs.findIndex(({ answers = [], events = [] }, at) => {
      items += answers.length + events.length
      return at > 0 && items > itemsMax
    })
    return this.#jobs.splice(0, end < 0 ? this.#jobs.length : end)
  }

  /** Asks for what is due. One call at a time, so that a party that hangs costs one, and is tried with one. */
  async #ask(party: Party): Promise<boolean> {
    const { askMs = 10_000, clock } = this.#options
    const { requestsMax = itemsMax } = party
    // Under steady load there are always new ones: those that are asked again have their turn too.
    const nowMs = clock.monotonicMs()
    const isTimeToLook = nowMs > this.#lookedMs + idleMs
    const known = isTimeToLook ? [] : this.#due.splice(0, requestsMax)
    if (known.length === 0) this.#lookedMs = nowMs
    const rows = known.length > 0 ? known : await readDue(this.#reader, clock.nowMs(), requestsMax)
    if (rows.length === 0) return false
    if (known.length === 0) {
      const asked = new Set(rows.map(({ orderId }) => orderId))
      this.#due = this.#due.filter(({ orderId }) => !asked.has(orderId))
    }
    const requests = rows.map(
      ({ facts, orderId, state }): Request => ({ key: `${orderId}/${state}`, orderId, state, facts }),
    )
    let replies: readonly Reply[] = []
    let fault: unknown
    try {
      replies = await withDeadline({ work: party.ask(requests), deadlineMs: askMs, what: 'an answer', clock })
    } catch (error) {
      fault = error
    }
    await this.#submit({ answers: rows.map((row, at) => this.#answered(row, replies[at])) })
    if (fault !== undefined) throw fault
    return true
  }

  #answered(row: OrderRow, reply: Reply = { answer: 'unknown' }): AnsweredTask {
    const { clock, random } = this.#options
    const { attempts, orderId, state } = row
    if (reply.answer === 'done') return { orderId, state, answer: 'done', facts: reply.facts }
    if (reply.answer === 'refused')
      return { orderId, state, answer: 'refused', facts: { reason: reply.reason } }
    if (attempts >= attemptsMax) return { orderId, state, answer: 'unknown' }
    const againMs = clock.nowMs() + Math.ceil(backoffMs(askAgain, attempts + 1, random))
    return { orderId, state, answer: 'unknown', againMs }
  }
}
