/**
 * Keeps a service's recent orders in memory, and decides how their changes are stored.
 *
 * In a burst, a new order changes several times within a second. Large transactions therefore stage such orders, all in one row
 * of `staged`, and an order gets its own row once it settles or after `stagedMsMax`. Until then queries do not see it.
 * Invariant: every committed change is in `orders` or in `staged`. Only orders without a row are staged, so a row always wins.
 * Memory is trusted only on the connection that filled it, which holds the writer's lock. Source: docs/internals/spec.md AFTER16.
 */
import type { Session } from './session.ts'
import { clearStaged, type OrderRow, readOrders, recoverStaged, writeOrders, writeStaged } from './tables.ts'

const recentMax = 20_000
/** Smaller transactions write rows directly. */
const burstMin = 100
const stagedMsMax = 5_000

interface Staged {
  /** The position of the first row in `staged` that contained the order. */
  readonly position: number
  readonly sinceMs: number
}

/** What a transaction needs of a store. `SharedStore` is the one for several writers. */
export type Store = Pick<OrderStore, keyof OrderStore>

export class OrderStore {
  readonly isShared: boolean = false
  readonly #settled: readonly string[]
  readonly #rows = new Map<string, OrderRow>()
  /** Oldest first. */
  readonly #staged = new Map<OrderRow, Staged>()
  #connection: object | undefined
  #position = 0
  #cleared = 0

  constructor(settled: readonly string[]) {
    this.#settled = settled
  }

  get size(): number {
    return this.#rows.size
  }

  /** Whether a transaction is needed even without new work. */
  get needsFlush(): boolean {
    return this.#connection === undefined || this.#staged.size > 0
  }

  /** Call after a failed transaction: memory may be ahead of the database. */
  forget(): void {
    this.#connection = undefined
    this.#rows.clear()
    this.#staged.clear()
  }

  /** The orders in memory, including all of `ids` that exist. */
  async load(session: Session, ids: ReadonlySet<string>, nowMs: number): Promise<Map<string, OrderRow>> {
    if (session.id !== this.#connection) {
      this.forget()
      await recoverStaged(session, nowMs)
      this.#connection = session.id
    }
    const unread = [...ids].filter((id) => !this.#rows.has(id))
    if (unread.length > 0)
      for (const row of await readOrders(session, unread)) this.#rows.set(row.orderId, row)
    return this.#rows
  }

  /** `created` is the part of `changed` that did not exist before this transaction. */
  async save(
    session: Session,
    changed: readonly OrderRow[],
    created: ReadonlySet<OrderRow>,
    nowMs: number,
  ): Promise<void> {
    const updates = changed.filter((row) => !created.has(row) && !this.#staged.has(row))
    const next = { position: this.#position + 1, sinceMs: nowMs }
    for (const row of created) this.#staged.set(row, next)
    const inserts = this.#unstage(changed, nowMs)
    const staged = changed.filter((row) => this.#staged.has(row))
    await writeOrders(session, 'insert', inserts, nowMs)
    await writeOrders(session, 'update', updates, nowMs)
    if (staged.length > 0) await writeStaged(session, ++this.#position, staged)
    const [oldest] = this.#staged.values()
    const unused = oldest === undefined ? this.#position : oldest.position - 1
    if (unused > this.#cleared) await clearStaged(session, unused)
    this.#cleared = unused
    this.#evict(changed)
  }

  /** Takes out the staged orders that get their own row now. */
  #unstage(changed: readonly OrderRow[], nowMs: number): readonly OrderRow[] {
    const isBurst = changed.length >= burstMin
    const mayStay = ({ attempts, parked, state }: OrderRow): boolean =>
      isBurst && attempts === 0 && parked === null && !this.#settled.includes(state)
    const rows = changed.filter((row) => !mayStay(row) && this.#staged.delete(row))
    for (const [row, { sinceMs }] of this.#staged) {
      if (Math.abs(nowMs - sinceMs) < stagedMsMax && this.#staged.size <= recentMax) break
      this.#staged.delete(row)
      rows.push(row)
    }
    return rows
  }

  #evict(changed: readonly OrderRow[]): void {
    for (const { orderId, state } of changed) if (this.#settled.includes(state)) this.#rows.delete(orderId)
    for (const row of this.#rows.values()) {
      if (this.#rows.size <= recentMax) return
      if (!this.#staged.has(row)) this.#rows.delete(row.orderId)
    }
  }
}
