/**
 * Request tracing: starts a span for a client's request and passes its context along with the command.
 *
 * Each traced request adds a short command to the log, so tracing is limited by `tracedPerSecondMax`.
 * Further requests are served normally but not traced. Source: docs/internals/spec.md TRACE1 to TRACE3.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import { isFollowed, type Span, type Traces } from '../../lib/runtime/traces.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, type Command, laneOf } from '../../state-cluster/engine.ts'

/** Requests with a `traceparent` that are traced per second. Further ones are served without tracing. */
export const tracedPerSecondMax = 100

/**
 * `act` is a management action by an operator or seller. `write` is any other authenticated change, such as a
 * bid.
 */
export type RequestKind = 'act' | 'write' | 'other'

/** The setting `logRequests`. */
type Logged = 'traced' | 'acts' | 'all'

export class RequestTracing {
  readonly #traces: Traces
  readonly #clock: Clock
  readonly #logged: Logged
  #second = 0
  /** Management actions have their own limit, so that bidders cannot crowd them out of the logs. */
  #counts = { acts: 0, others: 0 }

  constructor(traces: Traces, clock: Clock, logged: Logged = 'traced') {
    this.#traces = traces
    this.#clock = clock
    this.#logged = logged
  }

  /**
   * Starts a span. `parent` is the client's trace context, if any. Returns `undefined` if the request is not
   * traced.
   */
  begin(name: string, parent: string | undefined, kind: RequestKind = 'write'): Span | undefined {
    const isLogged = kind === 'act' ? this.#logged !== 'traced' : kind === 'write' && this.#logged === 'all'
    const isWanted = (isLogged || isFollowed(parent)) && this.#hasRoom(kind === 'act' ? 'acts' : 'others')
    return this.#traces.begin(name, {
      kind: 'server',
      parent: isWanted ? parent : undefined,
      isWanted,
      isQuiet: kind === 'other',
    })
  }

  #hasRoom(budget: 'acts' | 'others'): boolean {
    const second = Math.floor(this.#clock.monotonicMs() / 1_000)
    if (second !== this.#second) {
      this.#second = second
      this.#counts = { acts: 0, others: 0 }
    }
    this.#counts[budget] += 1
    return this.#counts[budget] <= tracedPerSecondMax
  }
}

/**
 * If the request is traced, attaches its context to the command that is proposed next for the group in this
 * event-loop iteration.
 */
export function traceNext(
  cluster: Pick<Cluster, 'add'>,
  groupId: GroupId,
  next: Command,
  span: Span | undefined,
): void {
  if (span !== undefined) cluster.add(groupId, { type: 'mark_trace', trace: span.context }, 1, laneOf(next))
}
