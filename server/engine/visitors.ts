/**
 * Remembers when a bidder last reached this server. Lots that are held because the deployment is unreachable wait for that.
 *
 * Only a bidder without a staff role is a visitor. Staff, monitors and screens may come by another way, such as a VPN.
 * Source: docs/internals/spec.md FAIR20.
 */
import type { Clock } from '../../lib/runtime/clock.ts'

/** `undefined` is an anonymous client. */
type Caller = { readonly roles: readonly string[] } | undefined

/** A failing proxy may drop its sockets over this long, so a socket must outlast it to show that the way is open. */
const lastSocketsMs = 5_000

const isVisitor = (caller: Caller): boolean =>
  caller !== undefined && caller.roles.length > 0 && caller.roles.every((role) => role === 'bidder')

export class Visitors {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** Both are on the monotonic clock. */
  #arrivedMs = Number.NEGATIVE_INFINITY
  #heardMs = Number.NEGATIVE_INFINITY

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** The time since the latest visitor, or `Infinity` if there has been none. */
  get quietMs(): number {
    return this.#clock.monotonicMs() - Math.max(this.#arrivedMs, this.#heardMs - lastSocketsMs)
  }

  /** Call for a new socket, and for a request with a token. */
  noteArrival(caller: Caller): void {
    if (isVisitor(caller)) this.#arrivedMs = this.#clock.monotonicMs()
  }

  /** Call for each frame, ping and pong, with the monotonic time that the caller has already read. */
  noteFrame(caller: Caller, nowMs: number): void {
    if (isVisitor(caller)) this.#heardMs = nowMs
  }
}
