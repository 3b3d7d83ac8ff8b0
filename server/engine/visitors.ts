/**
 * Remembers when a bidder last reached this server. Lots that are held because the deployment is unreachable wait for that.
 *
 * Only a bidder without a staff role is a visitor. Staff, monitors and screens may come by another way, such as a VPN.
 * An independent seller is a user of the site like any other, so their role `seller` is no staff role.
 * Source: docs/internals/spec.md FAIR21, FAIR25.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import { hashBidder, type Loss, lostBiddersMin } from '../../state-cluster/engine.ts'

interface Person {
  readonly subject: string
  readonly roles: readonly string[]
  readonly standings?: { find(sellerId: SubjectId): string | undefined }
}

/** `undefined` is an anonymous client. */
export type Caller = Person | undefined

/** A failing proxy may drop its sockets over this long, so a socket must outlast it to show that the way is open. */
const lastSocketsMs = 5_000
/** Each visitor is remembered for this long after a group last asked who has returned. */
const rememberedMs = 10_000

const bidsAndSells = ({ roles }: Person): boolean =>
  roles.length === 2 && roles.includes('bidder') && roles.includes('seller')

export function isVisitor(caller: Caller): boolean {
  if (caller === undefined) return false
  const { roles, standings, subject } = caller
  if (roles.length === 1) return roles[0] === 'bidder'
  return bidsAndSells(caller) && standings !== undefined && standings.find(subject as SubjectId) !== 'house'
}

/** Returns the hashes of the first visitors among `callers`: enough of them to show that their loss would count. */
export function sampleVisitors(callers: Iterable<Caller>): number[] {
  const subjects = new Set<string>()
  for (const caller of callers) {
    if (caller && isVisitor(caller)) subjects.add(caller.subject)
    if (subjects.size === lostBiddersMin) break
  }
  return [...subjects].map(hashBidder)
}

/** All times are on the monotonic clock. */
export class Visitors {
  /** The groups whose last reply said that the deployment is unreachable. */
  readonly losses = new Map<GroupId, Loss>()
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #readStandings: (() => Promise<void>) | undefined
  #readingStandings: Promise<void> | undefined
  #visitedMs = Number.NEGATIVE_INFINITY
  /** By subject. It is empty unless bidders are missing, so that a frame usually costs no look-up. */
  readonly #visits = new Map<string, { readonly hash: number; visitedMs: number }>()
  #remembersUntilMs = Number.NEGATIVE_INFINITY

  /** `readStandings` brings the callers' `standings` up to date, and must not reject. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, readStandings?: () => Promise<void>) {
    this.#clock = clock
    this.#readStandings = readStandings
  }

  /** The time since the latest visitor, or `Infinity` if there has been none. */
  get quietMs(): number {
    return this.#clock.monotonicMs() - this.#visitedMs
  }

  /** Call for a new socket, and for a request with a token. */
  noteArrival(caller: Caller): void {
    if (caller === undefined) return
    const nowMs = this.#clock.monotonicMs()
    if (isVisitor(caller)) this.#noteVisit(caller, nowMs, nowMs)
    else if (bidsAndSells(caller)) void this.#reconsider(caller, nowMs)
  }

  /** A server takes every seller for staff until it has read the standings, as just after a restart. */
  async #reconsider(seller: Person, arrivedMs: number): Promise<void> {
    this.#readingStandings ??= this.#readStandings?.().finally(() => {
      this.#readingStandings = undefined
    })
    await this.#readingStandings
    if (isVisitor(seller)) this.#noteVisit(seller, arrivedMs, this.#clock.monotonicMs())
  }

  /** Call for each frame, ping and pong, with the monotonic time that the caller has already read. */
  noteFrame(caller: Caller, nowMs: number): void {
    if (caller && isVisitor(caller)) this.#noteVisit(caller, nowMs - lastSocketsMs, nowMs)
  }

  /** Call whenever a group says that bidders are missing, so that `listReturned` can tell. */
  rememberVisits(): void {
    this.#remembersUntilMs = this.#clock.monotonicMs() + rememberedMs
  }

  /** Returns the hashes among `missing` whose bidders have visited in the last `agoMs`. */
  listReturned(missing: readonly number[], agoMs: number): number[] {
    const sinceMs = this.#clock.monotonicMs() - agoMs
    const wanted = new Set(missing)
    const returned = [...this.#visits.values()].filter(
      ({ hash, visitedMs }) => visitedMs > sinceMs && wanted.has(hash),
    )
    return returned.map(({ hash }) => hash)
  }

  #noteVisit({ subject }: Person, visitedMs: number, nowMs: number): void {
    this.#visitedMs = Math.max(this.#visitedMs, visitedMs)
    if (nowMs > this.#remembersUntilMs) {
      if (this.#visits.size > 0) this.#visits.clear()
      return
    }

    const visit = this.#visits.get(subject)
    if (visit === undefined) this.#visits.set(subject, { hash: hashBidder(subject), visitedMs })
    else visit.visitedMs = Math.max(visit.visitedMs, visitedMs)
  }
}
