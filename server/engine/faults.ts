/**
 * Decides what an unexpected error does to a server.
 *
 * A server holds no auction state, so an error in work for clients ends that request or those sockets, never the process.
 * Source: docs/internals/spec.md HTTP15.
 */
import { randomBytes } from 'node:crypto'
import { InvariantError } from '../../lib/runtime/assert.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'

export interface FaultsOptions {
  readonly logger: Logger
  readonly count: () => void
  /** Makes all clients reconnect and resume, because some may have missed events. */
  readonly resetDelivery: () => void
}

/** A request or job that failed on this server. */
export interface Fault {
  readonly id: string
  readonly atMs: number
  readonly where: string
}

/** Failed requests that a server lists as incidents. Older ones remain only in its log. */
const keptMax = 20

export class Faults {
  readonly #options: FaultsOptions
  #recent: readonly Fault[] = []

  constructor(options: FaultsOptions) {
    this.#options = options
  }

  /** The latest failures since this server started, oldest first. */
  get recent(): readonly Fault[] {
    return this.#recent
  }

  /** Logs and counts an error, and returns its incident id. The caller fails the request or closes the socket. */
  readonly report = (error: unknown, where: string): string => {
    const { count, logger } = this.#options
    const id = `r-${randomBytes(4).toString('hex')}`
    this.#recent = [...this.#recent.slice(1 - keptMax), { id, atMs: systemClock.nowMs(), where }]
    count()
    logger.error('handler_failed', { incident: id, where, error })
    return id
  }

  /** Removes a failure from `recent`. */
  dismiss(id: string): void {
    this.#recent = this.#recent.filter((fault) => fault.id !== id)
  }

  /** For the background jobs that conduct auctions: a broken invariant ends the process, so another server takes over. */
  readonly reportBackground = (error: unknown, where: string): void => {
    this.report(error, where)
    if (error instanceof InvariantError)
      setImmediate(() => {
        throw error
      })
  }

  /** Runs work that writes to many sockets. Its callers are the replica and the event loop, where an error would be fatal. */
  readonly deliver = (work: () => void): void => {
    try {
      work()
    } catch (error) {
      this.report(error, 'deliver')
      this.#options.resetDelivery()
    }
  }

  /** As `deliver`, at the end of this event-loop iteration. */
  readonly deliverLater = (work: () => void): void => {
    setImmediate(this.deliver, work)
  }
}
