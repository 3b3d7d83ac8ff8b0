/**
 * Follows requests of clients: a span for each, and its context with the command.
 *
 * Invariant: clients that follow their requests cost the log no more than `followedPerSecondMax` short commands; beyond that
 * they are served as others are, and not followed. Source: docs/reference/spec.md TRACE1 to TRACE3.
 */

import type { Clock } from '../lib/runtime/clock.ts'
import { isFollowed, type Span, type Traces } from '../lib/runtime/traces.ts'
import type { GroupId } from '../protocol/ids.ts'
import { type Cluster, type Command, laneOf } from '../state-cluster/index.ts'

export const followedPerSecondMax = 100

/** `act`: an operator or a seller manages something. `write`: any other change with a token, such as a bid. */
export type RequestKind = 'act' | 'write' | 'other'

/** The setting `logRequests`. */
type Logged = 'traced' | 'acts' | 'all'

export class Following {
  readonly #traces: Traces
  readonly #clock: Clock
  readonly #logged: Logged
  #second = 0
  /** Acts count apart, so that bidders cannot push them out of the logs. */
  #counts = { acts: 0, others: 0 }

  constructor(traces: Traces, clock: Clock, logged: Logged = 'traced') {
    this.#traces = traces
    this.#clock = clock
    this.#logged = logged
  }

  /** `parent`: what the client sent, if anything. `undefined`: the request is not followed. */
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
    return this.#counts[budget] <= followedPerSecondMax
  }
}

/** Where a request is followed: the next command of this turn for the group gives its context to what it causes. */
export function followNext(
  cluster: Pick<Cluster, 'add'>,
  groupId: GroupId,
  next: Command,
  span: Span | undefined,
): void {
  if (span !== undefined) cluster.add(groupId, { type: 'mark_trace', trace: span.context }, 1, laneOf(next))
}
