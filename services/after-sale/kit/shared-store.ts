/**
 * Loads and saves orders in a database that several processes write.
 *
 * Nothing is kept in memory. A transaction locks the rows of its orders, so any process can handle any event, and two processes
 * never change one order at the same time. Source: docs/internals/spec.md AFTER27.
 */
import { isUniqueViolation } from './database.ts'
import type { Store } from './order-store.ts'
import type { Session } from './session.ts'
import { lockOrders, type OrderRow, recoverStaged, writeOrders } from './tables.ts'

/** Another process inserted one of the orders first. The transaction must run again, and then finds the row. */
export class CreatedElsewhere extends Error {
  override readonly name = 'CreatedElsewhere'
}

export class SharedStore implements Store {
  readonly size = 0
  readonly isShared = true
  #connection: object | undefined

  get needsFlush(): boolean {
    return this.#connection === undefined
  }

  forget(): void {
    this.#connection = undefined
  }

  async load(session: Session, ids: ReadonlySet<string>, nowMs: number): Promise<Map<string, OrderRow>> {
    // A sole writer may have had the database before this connection.
    if (session.id !== this.#connection) await recoverStaged(session, nowMs)
    this.#connection = session.id
    const rows = ids.size === 0 ? [] : await lockOrders(session, [...ids])
    return new Map(rows.map((row) => [row.orderId, row]))
  }

  async save(
    session: Session,
    changed: readonly OrderRow[],
    created: ReadonlySet<OrderRow>,
    nowMs: number,
  ): Promise<void> {
    // Two transactions that insert the same orders in different sequences would deadlock.
    const inserts = [...created].sort((one, other) => (one.orderId < other.orderId ? -1 : 1))
    await writeOrders(session, 'insert', inserts, nowMs).catch((error: unknown) => {
      throw isUniqueViolation(error) ? new CreatedElsewhere() : error
    })
    await writeOrders(
      session,
      'update',
      changed.filter((row) => !created.has(row)),
      nowMs,
    )
  }
}
