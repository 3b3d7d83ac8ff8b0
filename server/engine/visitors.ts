/**
 * Remembers when this server last had a visitor. A sale that has lost its room waits for one.
 *
 * Staff are no visitors, because they may come by another way than bidders, such as a VPN or the server's own address.
 * Source: docs/internals/spec.md FAIR20.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import type { HttpRequest } from './transport/socket.ts'

/** `undefined` is an anonymous client. */
type Caller = { readonly roles: readonly string[] } | undefined

/** A failing proxy may drop its sockets over this long, so a socket must outlast it to show that the way is open. */
const lastSocketsMs = 5_000

/** Our command line, and load balancers whose probe may ask for a page. */
const toolAgent = /^(martillo|kube-probe|ELB-HealthChecker|GoogleHC)\b/

const isVisitor = (caller: Caller): boolean =>
  caller === undefined || (caller.roles.includes('bidder') && !caller.roles.includes('operator'))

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

  /** Call for a request without a token. A page has no `operation`. Other writes come from providers, such as Stripe. */
  noteAnonymous(request: Pick<HttpRequest, 'header' | 'method'>, operation?: Operation): void {
    const { allow, isDiagnosis, isProbe } = operation ?? {}
    const isPublicRead = request.method === 'GET' && allow === undefined && !isProbe && !isDiagnosis
    if (isPublicRead && !toolAgent.test(request.header('user-agent'))) this.noteArrival(undefined)
  }

  /** Call for each frame, ping and pong, with the monotonic time that the caller has already read. */
  noteFrame(caller: Caller, nowMs: number): void {
    if (isVisitor(caller)) this.#heardMs = nowMs
  }
}
