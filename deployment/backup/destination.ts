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
  /** Set where requests cost money. Without it, the destination is watched and checked as often as that is cheap. */
  readonly pace?: Pace
  /** Aborts all requests when the process stops. */
  readonly signal: AbortSignal
  readonly clock: Clock
  readonly logger: Logger
}

/** The longest pause between two looks for a probe or a mark, and the shortest between two checks. */
export interface Pace {
  readonly lookMs: number
  readonly checkMs: number
}

export const freePace: Pace = { lookMs: 2_000, checkMs: 10_000 }

/** At the default interval, an idle server makes about 1,500 requests a day. */
export function chooseMeteredPace(intervalMs: number): Pace {
  const unitMs = Math.min(intervalMs, 1_000)
  return { lookMs: 75 * unitMs, checkMs: 1_800 * unitMs }
}
