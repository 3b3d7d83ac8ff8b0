/**
 * Decides what an unexpected error does to a server.
 *
 * A server holds no auction state, so an error in work for clients ends that request or those sockets, never the process.
 * Source: docs/reference/spec.md HTTP15.
 */
import { InvariantError } from '../lib/runtime/assert.ts'
import type { Logger } from '../lib/runtime/logger.ts'

export interface FaultsOptions {
  readonly logger: Logger
  readonly count: () => void
  /** Makes all clients reconnect and resume, because some may have missed events. */
  readonly resetDelivery: () => void
}

export class Faults {
  readonly #options: FaultsOptions

  constructor(options: FaultsOptions) {
    this.#options = options
  }

  /** Logs and counts an error. The caller has already failed the request or closed the socket. */
  readonly report = (error: unknown, where: string): void => {
    this.#options.count()
    this.#options.logger.error('handler_failed', { where, error })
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
