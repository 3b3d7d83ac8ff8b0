/**
 * Rate-limits log lines that others can trigger at will.
 *
 * At most one line of each kind passes per `everyMs`, together with the number suppressed since the previous
 * one.
 *
 * Source: docs/internals/spec.md LOG4.
 */
import type { Clock } from './clock.ts'

export interface NoteLimitOptions {
  readonly clock: Clock
  readonly everyMs: number
  /** The most kinds remembered. At the limit, all are forgotten. */
  readonly kindsMax: number
}

interface Noted {
  readonly atMs: number
  omitted: number
}

export class NoteLimit {
  readonly #options: NoteLimitOptions
  readonly #noted = new Map<string, Noted>()

  constructor(options: NoteLimitOptions) {
    this.#options = options
  }

  /**
   * Returns `undefined` to suppress this line, or else the number suppressed since the last one that passed.
   */
  pass(kind: string): number | undefined {
    const { clock, everyMs, kindsMax } = this.#options
    const nowMs = clock.monotonicMs()
    const last = this.#noted.get(kind)
    if (last !== undefined && nowMs - last.atMs < everyMs) {
      last.omitted += 1
      return undefined
    }
    if (this.#noted.size >= kindsMax) this.#noted.clear()
    this.#noted.set(kind, { atMs: nowMs, omitted: 0 })
    return last?.omitted ?? 0
  }
}
