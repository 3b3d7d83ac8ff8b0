/**
 * Remembers how a process's latest calls to outside services ended, for the readiness checks.
 *
 * Mail, texts, cards, the backup, the certificate and the after-sale services keep their own records.
 * Source: docs/internals/spec.md SERVICE7.
 */
import { maskLogins } from './address-logins.ts'
import type { Clock } from './clock.ts'

/** Each is also the name of a readiness check. */
export type WatchedService =
  | 'queue'
  | 'pictures'
  | 'identity provider'
  | 'webhooks'
  | 'log collector'
  | 'trace collector'
  | 'log peers'
  | 'backup download'
  | 'reports'

/** A failure that no later call has confirmed or cleared is doubtful after this long, and is later forgotten. */
const staleMs = 3_600_000
const forgottenMs = 24 * staleMs
/** Failing parts of one service, such as webhooks. The oldest is forgotten. */
const partsMax = 100
const reasonLengthMax = 300

interface Failure {
  readonly reason: string
  /** On the monotonic clock. */
  readonly atMs: number
}

export interface ServiceState {
  readonly service: WatchedService
  /** The latest failure that no success has followed. */
  readonly reason?: string
  readonly isStale?: boolean
}

export class OutsideCalls {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The parts of each service are in the order of their failures. */
  readonly #failures = new Map<WatchedService, Map<string, Failure>>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Records a failure, or with `undefined` a success. A success clears only the failure of the same `part`. */
  note(service: WatchedService, failure: Error | string | undefined, part = ''): void {
    const parts = this.#failures.getOrInsertComputed(service, () => new Map())
    parts.delete(part)
    if (failure === undefined) return

    const reason = maskLogins(explain(failure)).replace(/\p{C}/gu, ' ').slice(0, reasonLengthMax)
    parts.set(part, { reason, atMs: this.#clock.monotonicMs() })
    const [oldest = part] = parts.keys()
    if (parts.size > partsMax) parts.delete(oldest)
  }

  /** Settles like `call`, and records how. */
  async watch<Value>(service: WatchedService, call: Promise<Value>, part?: string): Promise<Value> {
    try {
      const value = await call
      this.note(service, undefined, part)
      return value
    } catch (error) {
      this.note(service, error instanceof Error ? error : String(error), part)
      throw error
    }
  }

  /** Lists the services that this process has called. */
  list(): ServiceState[] {
    const nowMs = this.#clock.monotonicMs()
    return [...this.#failures].map(([service, parts]) => {
      const latest = [...parts.values()].at(-1)
      if (latest === undefined || nowMs - latest.atMs >= forgottenMs) return { service }
      return { service, reason: latest.reason, isStale: nowMs - latest.atMs >= staleMs }
    })
  }
}

/** Only messages are read, because an error's other fields can hold tokens. */
function explain(failure: Error | string): string {
  if (typeof failure === 'string') return failure
  const { cause, message, name } = failure
  if (name === 'AbortError' || name === 'TimeoutError') return 'no response in time'
  return (message === 'fetch failed' && cause instanceof Error && cause.message) || message || name
}
