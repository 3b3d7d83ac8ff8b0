/** Remembers which limits have recently refused clients, so that the office can show them. */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { ReachedLimit } from '../../../protocol/http/reached-limits.ts'

const rememberedMs = 15 * 60_000

const kinds = {
  MARTILLO_REGISTRATIONS_BURST: 'registration',
  MARTILLO_REGISTRATIONS_OF_ALL_BURST: 'registration',
  MARTILLO_SIGN_IN_CODES_BURST: 'code',
  MARTILLO_REQUESTS_PER_SECOND: 'request',
  MARTILLO_REQUESTS_PER_ADDRESS_MAX: 'request',
  MARTILLO_REQUESTS_MAX: 'request',
  MARTILLO_BYTES_PER_SECOND: 'request',
  MARTILLO_HELD_BYTES_PER_ADDRESS_MAX: 'request',
  MARTILLO_HELD_BYTES_MAX: 'request',
  MARTILLO_BIDS_PER_SECOND: 'bid',
  MARTILLO_SOCKETS_PER_ADDRESS_MAX: 'socket',
  MARTILLO_SOCKETS_MAX: 'socket',
  MARTILLO_SUBSCRIPTIONS_MAX: 'socket',
  '--max-old-space-size': 'socket',
  'ulimit -n': 'socket',
} as const satisfies Readonly<Record<string, ReachedLimit['kind']>>

type Setting = keyof typeof kinds

export class ReachedLimits {
  readonly #clock: Clock
  readonly #reached = new Map<Setting, ReachedLimit>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  note(setting: Setting): void {
    const at = this.#clock.nowMs()
    const last = this.#reached.get(setting)
    const earlier = last !== undefined && at - last.at < rememberedMs ? last.refused : 0
    this.#reached.set(setting, { kind: kinds[setting], setting, refused: earlier + 1, at })
  }

  /** Passes on the result of a rate limiter, and notes it if it is a refusal. */
  noteWait(setting: Setting, waitMs: number): number {
    if (waitMs > 0) this.note(setting)
    return waitMs
  }

  list(): ReachedLimit[] {
    return [...this.#reached.values()].filter(({ at }) => this.#clock.nowMs() - at < rememberedMs)
  }
}
