/**
 * Applies events and provider replies to the orders of one transaction.
 *
 * The service's state machine decides each transition. The batch holds the changed rows, the events to
 * publish and the deferred events in memory until `save`. Duplicate events are ignored. An event that cannot
 * be handled parks its order (sets it aside for an operator) with the reason. That order's events are kept in
 * sequence, and other orders continue.
 */
import {
  type Envelope,
  type EventType,
  encodeFacts,
  type Facts,
  factsIn,
  fullType,
  shortType,
  UnreadableEvent,
} from '../schema/events.ts'
import {
  type Answer,
  type Machine,
  type OwnType,
  onAnswer,
  onEvent,
  ownTypes,
  type Step,
  unknownOrder,
} from './machine.ts'
import type { Store } from './order-store.ts'
import type { Session } from './session.ts'
import {
  lockOutbox,
  type OrderRow,
  type OutboxRow,
  readWaiting,
  removeWaiting,
  writeOutbox,
  writeWaiting,
} from './tables.ts'

/** The outcome of a request to a provider. */
export interface AnsweredTask {
  readonly orderId: string
  /** The order's state when the request was sent. */
  readonly state: string
  readonly answer: Answer | 'unknown'
  readonly facts?: Facts
  /** For the answer `unknown`, the time of the next retry. If absent, the order is parked instead. If null, it waits to be woken. */
  readonly againMs?: number | null
  /** For the answer `unknown`, the reason for parking the order. */
  readonly parks?: string
  /** For the answer `unknown`, the new count of attempts. Default: one more. */
  readonly attempts?: number
  /** For the answer `unknown`, how many events the request knew of. If more have arrived since, the task stays due. */
  readonly heard?: number
}

const isOwnType = (type: string): type is OwnType => ownTypes.includes(type as OwnType)

export interface Saved {
  readonly said: readonly Envelope[]
  readonly outbox: OutboxRow | undefined
  /** The ids of the orders that changed. */
  readonly changed: readonly string[]
  /** Orders with a task that is due now. */
  readonly due: readonly OrderRow[]
  /** The number of orders that were parked. */
  readonly parked: number
}

export class Batch {
  readonly #machine: Machine
  readonly #nowMs: number
  readonly #rows: Map<string, OrderRow>
  readonly #changed = new Set<OrderRow>()
  readonly #created = new Set<OrderRow>()
  readonly #waiting = new Map<string, Envelope[]>()
  readonly #arrived = new Set<Envelope>()
  readonly #handled = new Set<Envelope>()
  readonly #said: Envelope[] = []
  #parked = 0

  private constructor(machine: Machine, nowMs: number, rows: Map<string, OrderRow>) {
    this.#machine = machine
    this.#nowMs = nowMs
    this.#rows = rows
  }

  /** Loads a batch for the orders in `ids`. `store` must belong to the same service as `machine`. */
  static async load(
    session: Session,
    ids: ReadonlySet<string>,
    parts: { readonly machine: Machine; readonly nowMs: number; readonly store: Store },
  ): Promise<Batch> {
    const rows = await parts.store.load(session, ids, parts.nowMs)
    const batch = new Batch(parts.machine, parts.nowMs, rows)
    const late = [...ids].filter((id) => (rows.get(id)?.waiting ?? 0) > 0)
    if (late.length > 0) for (const event of await readWaiting(session, late)) batch.#wait(event)
    return batch
  }

  /** Applies an incoming event, or defers it if it cannot be handled yet. */
  hear(event: Envelope): void {
    const row = this.#rowOf(event.subject)
    const waiting = this.#waiting.get(event.subject)
    if (waiting?.some(({ number, source }) => source === event.source && number === event.number)) return
    if (this.#handle(row, event)) this.#release(row)
    else this.#keep(row, event)
  }

  /** Parks the order of an event whose handling failed, and keeps the event for a retry. */
  setAside(event: Envelope, reason: string): void {
    const row = this.#rowOf(event.subject)
    this.#park(row, reason)
    this.#keep(row, event)
  }

  answer({ againMs, answer, attempts, facts = {}, heard, orderId, parks, state }: AnsweredTask): void {
    const row = this.#rows.get(orderId)
    if (row?.state !== state || row.parked !== null) return
    if (answer === 'unknown') {
      learn(row, facts, this.#nowMs)
      if (heard !== undefined && heard < row.path.length && row.dueMs !== null) {
        this.#change(row, { dueMs: this.#nowMs })
        return
      }
      this.#change(row, {
        attempts: attempts ?? row.attempts + 1,
        dueMs: againMs ?? null,
      })
      if (againMs === undefined)
        this.#park(row, parks ?? `no answer after ${row.attempts} attempts in state ${state}`)
      return
    }
    const step = onAnswer(this.#machine, state, answer)
    if (step === undefined) {
      this.#park(row, `refused in state ${state}: ${facts.reason ?? 'no reason given'}`)
      return
    }
    const { waitsFor: _, ...known } = row.facts
    row.facts = known
    this.#step(row, step, facts, this.#nowMs)
    this.#release(row)
  }

  /** Unparks an order at an operator's request: handles its deferred events and makes its task due again. */
  retry(orderId: string): void {
    const row = this.#rows.get(orderId)
    if (row === undefined) return
    const hasTask = this.#machine.tasks[row.state] !== undefined
    this.#change(row, { parked: null, attempts: 0, dueMs: hasTask ? this.#nowMs : null })
    this.#release(row)
  }

  /** Like `retry`, unless the order has since been parked for something that only an operator can clear. */
  wake(orderId: string): void {
    const row = this.#rows.get(orderId)
    if (row?.parked === null || row?.facts.waitsFor === 'staff') this.retry(orderId)
  }

  async save(session: Session, store: Store): Promise<Saved> {
    const isKept = (event: Envelope): boolean => this.#waitingOf(event.subject).includes(event)
    const changed = [...this.#changed]
    for (const row of changed) row.waiting = this.#waitingOf(row.orderId).length
    await store.save(session, changed, this.#created, this.#nowMs)
    await writeWaiting(session, [...this.#arrived].filter(isKept))
    await removeWaiting(
      session,
      [...this.#handled].filter((event) => !this.#arrived.has(event)),
    )
    if (store.isShared && this.#said.length > 0) await lockOutbox(session)
    const outbox = await writeOutbox(session, this.#said)
    const due = changed.filter(({ dueMs }) => dueMs !== null && dueMs <= this.#nowMs)
    return {
      said: this.#said,
      outbox,
      changed: changed.map(({ orderId }) => orderId),
      due: due.map((row) => ({ ...row })),
      parked: this.#parked,
    }
  }

  #rowOf(orderId: string): OrderRow {
    const found = this.#rows.get(orderId)
    if (found !== undefined) return found
    const row: OrderRow = {
      orderId,
      state: unknownOrder,
      facts: {},
      path: [],
      said: 0,
      attempts: 0,
      dueMs: null,
      parked: null,
      waiting: 0,
      orderJson: undefined,
    }
    this.#rows.set(orderId, row)
    this.#created.add(row)
    return row
  }

  #waitingOf(orderId: string): readonly Envelope[] {
    return this.#waiting.get(orderId) ?? []
  }

  #wait(event: Envelope): void {
    const waiting = this.#waiting.get(event.subject)
    if (waiting === undefined) this.#waiting.set(event.subject, [event])
    else waiting.push(event)
  }

  #keep(row: OrderRow, event: Envelope): void {
    this.#wait(event)
    this.#arrived.add(event)
    this.#changed.add(row)
  }

  /** Retries the order's deferred events until no more can be handled. */
  #release(row: OrderRow): void {
    const waiting = this.#waiting.get(row.orderId) ?? []
    for (let at = 0; at < waiting.length; at++) {
      const event = waiting[at] as Envelope
      if (!this.#handle(row, event)) continue
      waiting.splice(at, 1)
      this.#handled.add(event)
      at = -1
    }
  }

  /** Returns false if the event must wait, either for an earlier event or for an operator. */
  #handle(row: OrderRow, event: Envelope): boolean {
    const { atMs, number, source } = event
    if (row.path.some(([from, its]) => from === source && its === number)) return true
    if (row.parked !== null) return false
    try {
      const { facts, type } = contentOf(event)
      // An earlier release parks an order for a type that it does not know, even one that is not for this service.
      if (!(type in this.#machine.hears)) return true
      const cell = onEvent(this.#machine, row.state, type, (other) =>
        row.path.some((one) => one[2] === other),
      )
      if (cell === undefined) throw new UnreadableEvent(`${type} is not valid in state ${row.state}`)
      if (cell === 'early') return false
      if (cell !== 'ignored') this.#step(row, cell, facts, atMs)
      row.path = [...row.path, [source, number, type, atMs]]
      this.#changed.add(row)
      return true
    } catch (error) {
      if (!(error instanceof UnreadableEvent)) throw error
      this.#park(row, `event ${number} of ${source}: ${error.message}`)
      return false
    }
  }

  #step(row: OrderRow, { parks, says, to }: Step<string>, news: Facts, atMs: number): void {
    learn(row, news, atMs)
    const hasTask = this.#machine.tasks[to] !== undefined
    const number = row.said + 1
    if (says !== undefined)
      this.#said.push({
        source: this.#machine.name,
        subject: row.orderId,
        number,
        type: fullType(says),
        atMs: this.#nowMs,
        data: encodeFacts(says, row.facts),
        decoded: undefined,
      })
    if (says !== undefined) row.said = number
    row.state = to
    row.attempts = 0
    row.dueMs = hasTask ? this.#nowMs : null
    if (parks !== undefined) this.#park(row, parks)
    this.#changed.add(row)
  }

  #park(row: OrderRow, reason: string): void {
    if (row.parked === null) this.#parked++
    this.#change(row, { parked: reason.slice(0, 500), dueMs: null })
  }

  #change(row: OrderRow, changes: Partial<OrderRow>): void {
    Object.assign(row, changes)
    this.#changed.add(row)
  }
}

/** Adds news to an order's facts. Its terms change only through an amendment, since other services' copies may be older. */
function learn(row: OrderRow, news: Facts, atMs: number): void {
  const { order, replaced = [] } = row.facts
  const facts: Facts = { ...row.facts, ...news, ...(order && { order }) }
  row.facts = facts
  if (order === undefined || news.amendment === undefined) return

  const { amendment, ...kept } = facts
  row.facts = {
    ...kept,
    order: { ...order, ...amendment },
    replaced: [...replaced, { untilMs: atMs, order }],
  }
  row.orderJson = undefined
}

/** Throws UnreadableEvent. */
function contentOf(event: Envelope): { readonly type: EventType | OwnType; readonly facts: Facts } {
  const { data, decoded, type } = event
  if (isOwnType(type)) return { type, facts: decoded ?? (JSON.parse(Buffer.from(data).toString()) as Facts) }
  const known = shortType(type)
  if (known === undefined)
    throw new UnreadableEvent(`this version does not know the event type ${type.slice(0, 100)}`)
  return { type: known, facts: factsIn(known, event) }
}
