/**
 * Says who is a bidder when lots wait for lost bidders, and remembers when one last reached this server.
 *
 * Source: docs/internals/spec.md FAIR19, FAIR21.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { type GroupId, invitedPrefix } from '../../protocol/ids.ts'
import { hashBidder, type Loss } from '../../state-cluster/engine.ts'

export interface Person {
  readonly subject: string
  readonly roles: readonly string[]
}

/** `undefined` is an anonymous client. */
export type Caller = Person | undefined

/** A failing proxy may drop its sockets over this long, so a socket must outlast it to show that the way is open. */
const lastSocketsMs = 5_000

/**
 * The one test for a room, a server's count and a return, so that whoever can begin a wait can also end it. Operators and invited
 * staff do not count, because they may come by another way, such as a VPN.
 */
export function isBidder(caller: Caller): boolean {
  if (caller === undefined) return false
  const { roles, subject } = caller
  return roles.includes('bidder') && !roles.includes('operator') && !subject.startsWith(invitedPrefix)
}

/** Whether a client closed its socket on purpose. One that abandons a socket sends 4000, and a stopping proxy 1001 or nothing. */
export const isLeaving = (closeCode: number | undefined): boolean => closeCode === 1000 || closeCode === 1005

/** Each heartbeat looks at every socket, and must not hash them all again. */
const hashes = new WeakMap<Person, number>()

export function findHash(person: Person): number {
  const known = hashes.get(person)
  if (known !== undefined) return known
  const hash = hashBidder(person.subject)
  hashes.set(person, hash)
  return hash
}

/** Returns a hash for each bidder among `callers`, so one with two sockets has two. */
export function listBidderHashes(callers: Iterable<Caller>): number[] {
  const found: number[] = []
  for (const caller of callers) if (caller && isBidder(caller)) found.push(findHash(caller))
  return found
}

/** All times are on the monotonic clock. */
export class Visitors {
  /** The groups whose last reply said that the deployment is unreachable. */
  readonly losses = new Map<GroupId, Loss>()
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #visitedMs = Number.NEGATIVE_INFINITY

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** The time since the latest bidder, or `Infinity` if there has been none. */
  get quietMs(): number {
    return this.#clock.monotonicMs() - this.#visitedMs
  }

  /** Call for a new socket, and for a request with a token. */
  noteArrival(caller: Caller): void {
    if (isBidder(caller)) this.#visitedMs = this.#clock.monotonicMs()
  }

  /** Call for each frame, ping and pong, with the monotonic time that the caller has already read. */
  noteFrame(caller: Caller, nowMs: number): void {
    if (isBidder(caller)) this.#visitedMs = Math.max(this.#visitedMs, nowMs - lastSocketsMs)
  }
}
