/**
 * Runs one after-sale service: its inbox, its transactions, its outbox and the calls to its provider.
 *
 * Everything that arrives during a transaction is batched into the next one. `batch.ts` applies the batch,
 * and `relay.ts` publishes the resulting events. Callers get a response only after the transaction commits.
 * Retrying after an error is safe, because duplicates are detected. Timeouts are stored in the database
 * (`due_ms`), so they survive a restart.
 *
 * With `isShared`, several processes run the service. Each handles the events that reach it (shared-store.ts),
 * and the tasks of its own partitions (partitions.ts).
 */
import type { Activity } from '../../../lib/runtime/activity.ts'
import { backoffMs } from '../../../lib/runtime/backoff.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { Loop, type LoopOptions } from '../../../lib/runtime/loop.ts'
import { withDeadline } from '../../../lib/runtime/services.ts'
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import { type Bus, ConsumerAway } from '../bus/bus.ts'
import { type Envelope, shortType } from '../schema/events.ts'
import { type AnsweredTask, Batch, type Saved } from './batch.ts'
import type { Capture } from './cdc.ts'
import { Database, DatabaseError } from './database.ts'
import { CallError } from './http-client.ts'
import type { Machine } from './machine.ts'
import type { Migration } from './migrations.ts'
import { OrderStore, type Store } from './order-store.ts'
import { notify, Partitions, type Share } from './partitions.ts'
import { creditStep, type Host, isDemoOrder, type Party, type Reply, type Request } from './party.ts'
import { Relay } from './relay.ts'
import type { Session } from './session.ts'
import { CreatedElsewhere, SharedStore } from './shared-store.ts'
import { batchedOutbox, type OrderRow, readDue, readOldestMs, serviceTables, stagedTable } from './tables.ts'

export interface ServiceOptions {
  readonly machine: Machine
  readonly url: string
  readonly bus: Bus
  /** Lets other processes run this service too. A sole process is faster, because it can keep orders in memory. */
  readonly isShared?: boolean | undefined
  /** With `isShared`, how long a process may be silent before the others take over, in ms. */
  readonly silenceMs?: number
  /** The external provider that carries out the state machine's tasks. Without one, they wait for `answer`. */
  readonly party?: Party | undefined
  /** The kind of `party`. Default: `http`. */
  readonly provider?: OrderProvider | undefined
  /** The kind of `party` for the orders of the demo's sales, if it differs. */
  readonly demoProvider?: OrderProvider | undefined
  /** See `ProviderChoice`. */
  readonly isDemo?: boolean | undefined
  /** If set, the relay reads the write-ahead log, and may lag by this many bytes. */
  readonly cdcLagBytesMax?: number | undefined
  /** Writes more in the transaction that publishes these events, and changes these orders. */
  readonly onPublish?: (
    session: Session,
    events: readonly Envelope[],
    changedIds: readonly string[],
  ) => Promise<void>
  /** All migrations, for a service that has tables of its own. */
  readonly migrations?: readonly Migration[]
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
  /** Lets the tasks and the relay sleep. Each commit counts as activity. */
  readonly activity?: Activity | undefined
  /** Called after each commit with the number of events and replies committed, and of orders parked. */
  readonly count?: (committed: number, parked: number) => void
  /** Called for each event that a service has committed. */
  readonly onEvent?: ((service: string, orderId: string, type: string) => void) | undefined
  /** The timeout for a call to the provider, in ms. Default: 10 s. */
  readonly askMs?: number
}

export interface Backlog {
  /** The age of the oldest unpublished event or overdue task. */
  readonly ageMs: number
  /** Whether change data capture is running, and how far its slot lags. */
  readonly isStreaming: boolean
  readonly lagBytes: number
}

/** The work that one transaction commits. */
interface Work {
  readonly events?: readonly Envelope[]
  readonly answers?: readonly AnsweredTask[]
  /** Events that cannot be handled, and why. */
  readonly aside?: readonly { readonly event: Envelope; readonly reason: string }[]
  /** The ids of orders that an operator asked to retry. */
  readonly retries?: readonly string[]
  /** The ids of waiting orders whose task is due again. */
  readonly wakes?: readonly string[]
  /** Additional writes for the same transaction. */
  readonly also?: (session: Session) => Promise<void>
}

interface Job extends Omit<Work, 'aside'> {
  resolve(): void
  reject(error: unknown): void
}

/** The default maximum number of requests in one call to the provider. */
const itemsMax = 2_000
/** Several senders share a transaction, so an order that two of them touch is written once. */
const itemsPerTransaction = 4 * itemsMax
const idleMs = 500
const askAgain = { baseMs: 1_000, maxMs: 5 * 60_000 }
/** About three days of retries at the maximum backoff delay. */
const attemptsMax = 900
/** Enough to reach the longest delay. A long wait must not use up the attempts that a later outage needs. */
const countedWaitsMax = 12

const everything: Share = { partitions: null, term: 0, isHeld: () => true }

/** A write that takes this long is reported to the operator. */
const stalledMsMin = 10_000

export class Service {
  readonly #options: ServiceOptions
  readonly #writer: Database
  /** A second connection, for queries and for the outbox. */
  readonly #reader: Database
  #relay: Relay | undefined
  #capture: Capture | undefined
  #partitions: Partitions | undefined
  #loops: readonly Loop[] = []
  #leave: (() => void) | undefined
  #isStopping = false
  /** Keeps trying to open the database if it was unavailable at startup. */
  #opening: Loop | undefined
  readonly #store: Store
  #jobs: Job[] = []
  /** Orders with a due task that are known without querying the database, each in its latest version. */
  readonly #due = new Map<string, OrderRow>()
  /** When the database was last polled for due tasks (monotonic ms). */
  #lookedMs = 0
  #hasStopped = false
  /** `atMs` is monotonic. */
  #failedCall: { readonly reason: string; readonly atMs: number } | undefined

  private constructor(options: ServiceOptions) {
    this.#options = options
    const { isShared = false, migrations = [serviceTables, batchedOutbox, stagedTable], url } = options
    this.#store = isShared ? new SharedStore() : new OrderStore(options.machine.settled)
    this.#writer = new Database({ url, isSole: !isShared, isShared, migrations })
    this.#reader = new Database({ url })
  }

  /**
   * Starts the service. If the database is down or locked by another process, the service waits for it in the
   * background. Rejects, with nothing left running, on an error that waiting cannot fix.
   */
  static async start(options: ServiceOptions): Promise<Service> {
    const { clock, random } = options
    const service = new Service(options)
    try {
      await service.#open()
    } catch (error) {
      if (!(error instanceof DatabaseError) || error.code === 'database_pooled') {
        await service.stop()
        throw error
      }
      service.#fault('database', error)
      let reported = error.message
      const turn = async (): Promise<boolean> => {
        if (service.#relay !== undefined) return false
        await service.#open().catch((next: Error) => {
          // A database that comes up may fail for a new reason, which the operator must see.
          if (next.message !== reported) service.#fault('database', next)
          reported = next.message
          throw next
        })
        return false
      }
      service.#opening = new Loop({ clock, random, idleMs: 60_000, turn, onFault: () => undefined })
    }
    return service
  }

  /** Takes the database's lock and starts the service's loops. */
  async #open(): Promise<void> {
    await this.#writer.rows('select 1')
    this.#capture = await this.#startCapture()
    const { activity, bus, clock, logger, machine, party, random } = this.#options
    this.#relay = new Relay({
      source: machine.name,
      bus,
      database: this.#reader,
      clock,
      random,
      activity,
      isLeader: () => this.#publishes,
      onFault: (channel, error) => this.#fault(`outbox to ${channel}`, error),
    })
    const loop = (part: string, turn: () => Promise<boolean>, rest: Partial<LoopOptions> = {}) =>
      new Loop({ clock, random, idleMs, turn, onFault: (error) => this.#fault(part, error), ...rest })
    const readDueMs = async () => (this.isWriter ? await readOldestMs(this.#reader, true) : null)
    // The inbox never sleeps for long, because it takes the database's lock again after an outage.
    this.#loops = [
      loop('inbox', () => this.#write()),
      ...(party ? [loop('tasks', () => this.#runTasks(party), { activity, readDueMs })] : []),
    ]
    if (this.#store.isShared) this.#partitions = this.#startPartitions()
    this.#join()
    logger.info('after_sale_service_started', { service: machine.name })
  }

  #startPartitions(): Partitions {
    const { clock, logger, machine, random, silenceMs, url } = this.#options
    return new Partitions({
      url,
      clock,
      random,
      silenceMs,
      canWork: () => this.#writer.isConnected,
      onNotice: (notice) => {
        if (notice === 'due') this.#loops[1]?.wake()
        else if (this.#capture?.isStreaming !== true) this.#relay?.wake()
      },
      onChange: ({ length: partitions }) => {
        logger.info('after_sale_partitions', { service: machine.name, partitions })
        this.#loops[1]?.wake()
        this.#relay?.wake()
      },
      onFault: (error) => this.#fault('partitions', error),
    })
  }

  get #publishes(): boolean {
    return !this.#store.isShared || this.#partitions?.isLeader === true
  }

  #join(): void {
    const { bus, machine } = this.#options
    if (this.#isStopping) return
    this.#leave ??= bus.consume({
      name: machine.name,
      hears(type) {
        const known = shortType(type)
        return known === undefined || machine.hears[known] !== undefined
      },
      receive: (events) => this.receive(events),
    })
  }

  async #startCapture(): Promise<Capture | undefined> {
    const { cdcLagBytesMax: lagBytesMax, clock, random, url } = this.#options
    if (lagBytesMax === undefined) return undefined
    const { Capture } = await import('./cdc.ts')
    return new Capture({
      url,
      database: this.#reader,
      lagBytesMax,
      clock,
      random,
      isLeader: () => this.#publishes,
      onRow: (row) => this.#relay?.offer(row),
      onFault: (error) => this.#fault('cdc', error),
    })
  }

  #fault(part: string, error: unknown): void {
    const { logger, machine } = this.#options
    const facts = { service: machine.name, part, error }
    // A consumer is expected to be down while the deployment starts or stops.
    if (error instanceof ConsumerAway) logger.info('after_sale_waits', facts)
    else logger.warn('after_sale_waits', facts)
  }

  /** Resolves once the events, and what `also` writes, are committed. */
  async receive(events: readonly Envelope[], also?: (session: Session) => Promise<void>): Promise<void> {
    await this.#submit({ events, ...(also && { also }) })
  }

  /** Unparks an order: handles its deferred events and retries its unanswered request. */
  async retry(orderId: string): Promise<void> {
    await this.#submit({ retries: [orderId] })
    this.#options.logger.info('after_sale_retried', { service: this.#options.machine.name, orderId })
  }

  /** Makes the tasks of waiting orders due. */
  async wake(orderIds: readonly string[]): Promise<void> {
    await this.#submit({ wakes: orderIds })
  }

  /**
   * Commits a reply that the provider pushed to us. This also resumes an order that was parked for lack of a
   * reply.
   */
  async answer(answer: AnsweredTask): Promise<void> {
    await this.#submit({ retries: [answer.orderId], answers: [answer] })
  }

  /** Whether this process holds the database's lock. */
  get isWriter(): boolean {
    return this.#relay !== undefined && this.#writer.isConnected
  }

  get isMigrating(): boolean {
    return this.#writer.isMigrating
  }

  /** Why the service cannot write, if it cannot. */
  get writeProblem(): string | undefined {
    if (!this.isWriter) return 'it cannot write to its database'
    const { stalledMs } = this.#writer
    return stalledMs >= stalledMsMin
      ? `a write has waited ${Math.round(stalledMs / 1_000)} s for its database`
      : undefined
  }

  /** Why the latest call to the provider or to the broker failed, while that call is still being retried. */
  get callProblem(): string | undefined {
    const { atMs = 0, reason } = this.#failedCall ?? {}
    // A withdrawn order is not retried, so a failure must not outlast the longest backoff by much.
    return this.#options.clock.monotonicMs() - atMs < 2 * askAgain.maxMs ? reason : this.#relay?.problem
  }

  /** Whether this process does the work that only one process should do. */
  get isLeader(): boolean {
    return this.isWriter && this.#publishes
  }

  /** Who carries out this service's tasks. */
  get provider(): OrderProvider {
    const { party, provider = 'http' } = this.#options
    return party === undefined ? 'staff' : provider
  }

  /** Who carries out the tasks of the demo's orders. */
  get demoProvider(): OrderProvider {
    return this.#options.demoProvider ?? this.provider
  }

  #findProvider({ facts }: OrderRow): OrderProvider {
    return isDemoOrder(facts, this.#options.isDemo) ? this.demoProvider : this.provider
  }

  /** Whether staff carry out this order's task. They always handle the money of an order that a command started. */
  isForStaff(row: OrderRow): boolean {
    const isUnbooked = this.#options.machine.name === 'payments' && row.facts.order?.commandId !== undefined
    return this.#findProvider(row) === 'staff' || isUnbooked
  }

  /** Recently changed orders that have not settled. */
  get ordersInFlight(): number {
    return this.#store.size
  }

  async backlog(): Promise<Backlog> {
    // A task that waits for staff is not late. It stays due, so that a provider that is added later finds it.
    const oldestMs = await readOldestMs(this.#reader, this.provider !== 'staff')
    const ageMs = oldestMs === null ? 0 : Math.max(0, this.#options.clock.nowMs() - oldestMs)
    return { ageMs, isStreaming: this.#capture?.isStreaming ?? false, lagBytes: this.#capture?.lagBytes ?? 0 }
  }

  /** A connection for queries outside the writer's transactions. */
  get reader(): Pick<Database, 'rows'> {
    return this.#reader
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await this.#opening?.stop()
    this.#leave?.()
    // The inbox loop stops last, because the other loops may be waiting for a commit.
    await Promise.all([
      this.#capture?.stop(),
      this.#relay?.stop(),
      ...this.#loops.slice(1).map((loop) => loop.stop()),
    ])
    await this.#loops[0]?.stop()
    await this.#partitions?.stop()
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

  /** Commits the queued jobs in one transaction. */
  async #write(): Promise<boolean> {
    const jobs = this.#take()
    if (jobs.length === 0) {
      if (this.#store.needsFlush || !this.#writer.isConnected) await this.#commit({})
      return false
    }
    try {
      await this.#commit({
        events: jobs.flatMap(({ events = [] }) => events),
        answers: jobs.flatMap(({ answers = [] }) => answers),
        retries: jobs.flatMap(({ retries = [] }) => retries),
        wakes: jobs.flatMap(({ wakes = [] }) => wakes),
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
      // One job failed. Retry them separately, so that it does not block the others.
      for (const job of jobs) await this.#oneByOne(job)
    }
    return this.#jobs.length > 0
  }

  async #transact(work: Work): Promise<Saved> {
    const { also, answers = [], aside = [], events = [], retries = [], wakes = [] } = work
    const { clock, machine, onPublish } = this.#options
    const store = this.#store
    try {
      return await this.#writer.transaction(async (session) => {
        const ids = [...events, ...aside.map(({ event }) => event)].map(({ subject }) => subject)
        const all = new Set([...ids, ...answers.map(({ orderId }) => orderId), ...retries, ...wakes])
        const batch = await Batch.load(session, all, { machine, nowMs: clock.nowMs(), store })
        for (const orderId of retries) batch.retry(orderId)
        for (const orderId of wakes) batch.wake(orderId)
        for (const answer of answers) batch.answer(answer)
        for (const event of events) batch.hear(event)
        for (const { event, reason } of aside) batch.setAside(event, reason)
        await also?.(session)
        const saved = await batch.save(session, store)
        await onPublish?.(session, saved.said, saved.changed)
        if (store.isShared && saved.outbox !== undefined) await notify(session, 'outbox')
        if (store.isShared && saved.due.length > 0) await notify(session, 'due')
        return saved
      })
    } catch (error) {
      store.forget()
      if (error instanceof CreatedElsewhere) return await this.#transact(work)
      throw error
    } finally {
      // A commit whose response was lost may have left work too.
      this.#options.activity?.note()
    }
  }

  async #commit(work: Work): Promise<void> {
    const { answers = [], events = [] } = work
    const { machine } = this.#options
    const { changed, due, outbox, parked, said } = await this.#transact(work).catch((error: unknown) => {
      if (error instanceof DatabaseError && error.code === 'database_in_use') {
        // A sole writer has the database. A broker would go on giving this process a share of the messages.
        this.#leave?.()
        this.#leave = undefined
      }
      throw error
    })
    this.#join()
    this.#options.count?.(events.length + answers.length, parked)
    for (const { subject, type } of said)
      this.#options.onEvent?.(machine.name, subject, shortType(type) ?? type)
    if (this.#store.isShared) return
    if (outbox !== undefined && this.#capture?.isStreaming !== true) this.#relay?.offer(outbox)
    if (this.#options.party === undefined) return
    for (const orderId of changed) this.#due.delete(orderId)
    if (this.#due.size < itemsMax * 10) for (const row of due) this.#due.set(row.orderId, row)
    if (due.length > 0) this.#loops[1]?.wake()
  }

  async #oneByOne({
    also,
    answers = [],
    events = [],
    reject,
    resolve,
    retries = [],
    wakes = [],
  }: Job): Promise<void> {
    try {
      for (const answer of answers) await this.#commit({ answers: [answer] })
      for (const event of events)
        await this.#commit({ events: [event] }).catch(async (error: unknown) => {
          if (error instanceof DatabaseError) throw error
          await this.#commit({ aside: [{ event, reason: (error as Error).message }] })
        })
      if (retries.length + wakes.length > 0) await this.#commit({ retries, wakes })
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
      return at > 0 && items > itemsPerTransaction
    })
    return this.#jobs.splice(0, end < 0 ? this.#jobs.length : end)
  }

  async #runTasks(party: Party): Promise<boolean> {
    if (!this.isWriter) return false
    if (!this.#store.isShared) return await this.#ask(party, everything)
    return (await this.#partitions?.use((share) => this.#ask(party, share))) ?? false
  }

  /**
   * Sends the due tasks to the provider. Only one call is in flight at a time, so a provider that hangs ties
   * up one call and is probed with one call.
   */
  async #ask(party: Party, share: Share): Promise<boolean> {
    const { askMs = 10_000, clock } = this.#options
    const host: Host = {
      ...share,
      reader: this.#reader,
      wake: (ids) => this.wake(ids),
      retry: (ids) => this.#submit({ retries: ids }),
      note: (notes) =>
        this.#submit({
          answers: notes.map((note) => ({ ...note, answer: 'unknown', againMs: clock.nowMs(), attempts: 0 })),
        }),
    }
    if ((await party.prepare?.(host)) === false) return true
    const rows = await this.#nextDue(party.requestsMax ?? itemsMax, share)
    if (rows.length === 0 || !share.isHeld()) return false
    const requests = rows.map(
      ({ facts, orderId, path, state }): Request => ({
        key: `${orderId}/${state}`,
        orderId,
        state,
        facts,
        path,
      }),
    )
    let replies: readonly Reply[] = []
    let fault: unknown
    try {
      replies = await withDeadline({ work: party.ask(requests), deadlineMs: askMs, what: 'an answer', clock })
    } catch (error) {
      fault = error
    }

    if (fault instanceof CallError) this.#failedCall = { reason: fault.message, atMs: clock.monotonicMs() }
    else if (replies.some(({ answer }) => answer === 'done' || answer === 'refused'))
      this.#failedCall = undefined

    // The new holder asks again with the same keys, and may know more by now.
    if (share.isHeld())
      await this.#submit({ answers: rows.map((row, at) => this.#answered(row, replies[at])) })
    if (fault !== undefined) throw fault
    return true
  }

  /**
   * Returns due orders, oldest first. Retries and tasks from before a restart are found only in the database.
   */
  async #nextDue(limit: number, { partitions }: Share): Promise<readonly OrderRow[]> {
    const { clock } = this.#options
    if (partitions !== null) return await readDue(this.#reader, clock.nowMs(), limit, partitions)
    if (clock.monotonicMs() >= this.#lookedMs + idleMs / 2) {
      const [first] = this.#due.values()
      const rows = await readDue(this.#reader, (first?.dueMs ?? clock.nowMs()) - 1, limit)
      if (rows.length < limit) this.#lookedMs = clock.monotonicMs()
      if (rows.length > 0) {
        for (const { orderId } of rows) this.#due.delete(orderId)
        return rows
      }
    }
    const rows: OrderRow[] = []
    for (const row of this.#due.values()) {
      this.#due.delete(row.orderId)
      if (rows.push(row) === limit) break
    }
    return rows
  }

  #answered(row: OrderRow, reply: Reply = { answer: 'unknown' }): AnsweredTask {
    const { clock, random } = this.#options
    const { attempts, orderId, state } = row
    if (reply.answer === 'done')
      return {
        orderId,
        state,
        answer: 'done',
        facts: Object.assign(creditStep(state, this.#findProvider(row)), reply.facts),
      }
    if (reply.answer === 'deferred') return { orderId, state, ...reply }
    if (reply.answer === 'refused')
      return { orderId, state, answer: 'refused', facts: { reason: reply.reason } }
    if (reply.answer === 'parked')
      return { orderId, state, answer: 'unknown', facts: reply.facts, parks: reply.reason }
    if (reply.answer === 'unknown' && attempts >= attemptsMax) return { orderId, state, answer: 'unknown' }
    const againMs = clock.nowMs() + Math.ceil(backoffMs(askAgain, attempts + 1, random))
    if (reply.answer === 'unknown') return { orderId, state, answer: 'unknown', againMs }
    // Only a mark, an event or a change in the books ends these waits, and each of them wakes the order.
    const { waitsFor = '' } = reply.facts
    const sleeps =
      waitsFor === 'clearance' || (this.isForStaff(row) && ['payment', 'refund', 'mark'].includes(waitsFor))
    return {
      orderId,
      state,
      answer: 'unknown',
      againMs: sleeps ? null : againMs,
      facts: reply.facts,
      attempts: Math.min(attempts + 1, countedWaitsMax),
      heard: row.path.length,
    }
  }
}
