import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Encrypt } from './encryption.ts'
import type { ObjectStore } from './object-store.ts'

/** The dependencies that all writers of a continuous backup share. */
export interface Destination {
  readonly store: ObjectStore
  readonly encrypt: Encrypt | undefined
  /** Identifies the key of `encrypt`. */
  readonly keyId: string
  /** Aborts all requests when the process stops. */
  readonly signal: AbortSignal
  readonly clock: Clock
  readonly logger: Logger
}
