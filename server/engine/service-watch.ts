/**
 * Tells whether this server is serving its bidders. Its heartbeats report that, and lots stay open while it is not.
 *
 * Registering is free, so only bidders count whose token is older than the trouble, and each of them only for a while. That
 * stops accounts that are made during a flood. It does not stop someone who registered many beforehand: while their valid bids
 * keep a server full, they look like a crowd, and delay every close by up to ten minutes (docs/operating/failures.md, "Floods").
 * Source: docs/internals/spec.md FAIR10, FAIR12, FAIR15, FAIR16, FAIR19.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { WaitReason } from '../../protocol/auctions/recovery.ts'
import {
  hashBidder,
  lostBiddersMin,
  movingBiddersMax,
  type SentAway,
  sampleHashes,
} from '../../state-cluster/engine.ts'
import { type BidderSocket, listPolling, probeSockets } from './returned-bidders.ts'
import { type Caller, isBidder, isLeaving, listBidderHashes, Visitors } from './visitors.ts'

/** The claims of a token that say whether lots wait for its owner. */
export interface BidderClaims {
  readonly subject: string
  readonly roles: readonly string[]
  readonly issuedAtMs: number
}

/** How far a new socket has come. It is `silent` until it asks for something. */
export type SocketProgress = 'silent' | 'waiting' | 'served' | 'closed'

/** A bidder's recent connection. Times are monotonic ms. */
interface Visit {
  readonly person: BidderClaims
  readonly arrivedMs: number
  readonly readProgress: () => SocketProgress
  /** Stays `served`, whatever the socket asks for later. */
  progress: SocketProgress
  waitingSinceMs?: number
  wasKeptWaiting: boolean
}

/** A returning bidder who waits this long for their lots counts as not served. */
const slowReturnMs = 1_000
/** One bidder's wait, or one refusal, marks the server as not serving for this long. */
const reportMs = 2_000
const freshMs = 250
/** If this many bidders return within `reportMs`, more are probably in queues that the server cannot see, such as the kernel's. */
const crowdBidders = 20
/** Refusals of one bidder that count in one overload. A client's retries need fewer, and a flood uses them up immediately. */
const refusalsMax = 64
/** Trouble that follows after this long is new, and everybody counts again. */
const calmMs = 60_000
/** A bidder has arrived once their client has had this long to send the bids that it holds. */
const settleMs = 500
/** A stopping server sends its bidders away up to this long before the log says so. */
const departureLagMs = 2_000
/** How long after the grace time of a drain its bidders may take to arrive. */
const moveMs = 5_000
/** A polling session sends a heartbeat every five seconds. It counts for this long after each, and so does a visit. */
const recentMs = 20_000
/** A program without a session sends no heartbeats, so its bidder counts for this long after any request. */
const requestCountsMs = 300_000
/** A machine that shuts down stops its proxy first. So bidders whose sockets broke this recently are lost with the server. */
const droppedMs = 5_000

/** A busy or stopping server also delays the bids of staff, although their loss begins no wait for a bidder. */
const mayBid = (person: BidderClaims | undefined): person is BidderClaims =>
  person?.roles.includes('bidder') === true

export class ServiceWatch {
  readonly visitors: Visitors
  readonly #clock: Pick<Clock, 'monotonicMs' | 'nowMs'>
  readonly #startedMs: number
  readonly #visits = new Map<string, Visit>()
  readonly #polls = new Map<string, { readonly person: BidderClaims; readonly polledMs: number }>()
  /** The bidders whose sockets have just broken, oldest first. */
  readonly #drops = new Map<string, { readonly person: BidderClaims; readonly closedMs: number }>()
  readonly #reportedUntilMs = { returning: Number.NEGATIVE_INFINITY, busy: Number.NEGATIVE_INFINITY }
  /** The bidders whose arrival, and whose wait, no longer count in the present recovery. */
  readonly #counted = { arrivals: new Set<string>(), waits: new Set<string>() }
  #recoveringMs = Number.NEGATIVE_INFINITY
  /** `sinceMs` is epoch ms, like the date of a token. */
  #overload: { readonly sinceMs: number; lastMs: number; readonly refusals: Map<string, number> } | undefined
  #sentAway: SentAway | undefined
  #biddersAtDrain: readonly number[] | undefined
  #requestedMs = Number.NEGATIVE_INFINITY

  constructor(clock: Pick<Clock, 'monotonicMs' | 'nowMs'>) {
    this.visitors = new Visitors(clock)
    this.#clock = clock
    this.#startedMs = clock.monotonicMs()
  }

  /** Whether a client without a socket would need the recovery time if this server failed. */
  get hasHttpClients(): boolean {
    return this.#polls.size > 0 || this.#clock.monotonicMs() - this.#requestedMs <= requestCountsMs
  }

  /** Whether a refusal has just been counted, so that another would add next to nothing. */
  get hasFreshRefusal(): boolean {
    return this.#reportedUntilMs.busy - this.#clock.monotonicMs() > reportMs - freshMs
  }

  /** Set once this server has begun to stop, if it had bidders. */
  get sentAway(): SentAway | undefined {
    return this.#sentAway
  }

  /** A sample of the bidders who would be lost with this server. `connected` are the owners of the open sockets. */
  sampleConnected(connected: Iterable<Caller>, takesSample = true): readonly number[] {
    const hashes = this.#biddersAtDrain ?? this.#listConnected(connected)
    // Fallback for release 0.13.0, whose rules wait only if all twenty are lost. A fair sample would seldom be.
    return takesSample ? sampleHashes(hashes) : [...new Set(hashes)].slice(0, lostBiddersMin)
  }

  /** In the order of their arrival. */
  #listConnected(connected: Iterable<Caller>): readonly number[] {
    const present = listBidderHashes(this.#addPolling(connected))
    return present.concat(listBidderHashes(this.#listDropped(present)))
  }

  /** The bidders whose sockets have just broken, if they outnumber those who remain. Single phones drop out all the time. */
  #listDropped(present: readonly number[]): BidderClaims[] {
    this.#forgetDrops()
    const remaining = new Set<number>()
    for (const hash of present) if (remaining.add(hash).size >= this.#drops.size) return []
    return Array.from(this.#drops.values(), ({ person }) => person)
  }

  #forgetDrops(): void {
    const sinceMs = this.#clock.monotonicMs() - droppedMs
    for (const [subject, { closedMs }] of this.#drops) {
      if (closedMs >= sinceMs) return
      this.#drops.delete(subject)
    }
  }

  /** Returns the hashes among `missing` whose bidders are connected now, and have been heard in the last `agoMs`. */
  listReturned(sockets: Iterable<BidderSocket>, missing: readonly number[], agoMs: number): number[] {
    const nowMs = this.#clock.monotonicMs()
    const wanted = { hashes: new Set(missing), lostMs: nowMs - agoMs, nowMs }
    return [...new Set([...probeSockets(sockets, wanted), ...listPolling(this.#polls.values(), wanted)])]
  }

  /** Call when an admitted socket has closed. */
  noteClose(person: BidderClaims | undefined, code: number): void {
    if (person === undefined || isLeaving(code) || !isBidder(person)) return
    this.#drops.delete(person.subject)
    this.#drops.set(person.subject, { person, closedMs: this.#clock.monotonicMs() })
  }

  *#addPolling<Person>(connected: Iterable<Person>): Generator<Person | BidderClaims> {
    yield* connected
    for (const { person } of this.#polls.values()) yield person
  }

  /** Call when a socket is admitted. `waitedMs` is the time that its token took to be verified. */
  noteSocket(person: BidderClaims | undefined, readProgress: () => SocketProgress, waitedMs = 0): void {
    this.visitors.noteArrival(person)
    if (!mayBid(person)) return
    // A person's further sockets wait behind each other, which is their own doing.
    const earlier = this.#visits.get(person.subject)
    if (earlier !== undefined && earlier.readProgress() !== 'closed') return

    this.#visits.set(person.subject, {
      person,
      arrivedMs: this.#clock.monotonicMs(),
      readProgress,
      progress: 'silent',
      wasKeptWaiting: earlier === undefined && waitedMs >= slowReturnMs,
    })
  }

  /** Call for each heartbeat of a client without a socket. */
  notePoll(person: BidderClaims): void {
    if (!this.#polls.has(person.subject)) this.noteSocket(person, () => 'served')
    this.#polls.set(person.subject, { person, polledMs: this.#clock.monotonicMs() })
  }

  /**
   * Call for each HTTP request with a valid token. A planned stop does not wait for its sender to arrive elsewhere, because they
   * have no connection to move, and may have nothing more to ask.
   */
  noteRequest(person: BidderClaims): void {
    this.visitors.noteArrival(person)
    if (mayBid(person)) this.#requestedMs = this.#clock.monotonicMs()
  }

  /** Call when a bid that could have been accepted was refused because of other people's bids. */
  noteRefusal(person: BidderClaims): void {
    const nowMs = this.#clock.monotonicMs()
    this.#overload ??= { sinceMs: this.#clock.nowMs(), lastMs: nowMs, refusals: new Map() }
    this.#overload.lastMs = nowMs
    const { refusals, sinceMs } = this.#overload
    if (!mayBid(person) || person.issuedAtMs > sinceMs) return

    const count = refusals.get(person.subject) ?? 0
    if (count >= refusalsMax) return
    refusals.set(person.subject, count + 1)
    this.#reportedUntilMs.busy = nowMs + reportMs
  }

  /** Call before a drain is announced, with the owners of the open sockets. */
  noteDrain(connected: readonly (BidderClaims | undefined)[], graceMs: number): void {
    this.#biddersAtDrain ??= this.#listConnected(connected)
    const present = [...this.#addPolling(connected)].filter(mayBid)
    const bidders = hashBidders([...present, ...this.#listDropped(listBidderHashes(present))])
    if (bidders.length > 0) this.#sentAway = { bidders, withinMs: graceMs + moveMs }
  }

  /** Call before each heartbeat. During a recovery, `troubleAtMs` is when it began (epoch ms). */
  review(troubleAtMs: number | undefined): void {
    const nowMs = this.#clock.monotonicMs()
    for (const visit of this.#visits.values()) followVisit(visit, nowMs)
    if (troubleAtMs !== undefined) this.#countReturns(troubleAtMs, nowMs)
    this.#forgetOld(nowMs)
  }

  /** Why this server was not serving at some time after `sinceMs` (monotonic), so that a stall hides nothing. */
  findWaitReason(sinceMs: number): WaitReason | undefined {
    if (this.#reportedUntilMs.busy > sinceMs) return 'busy'
    return this.#reportedUntilMs.returning > sinceMs ? 'returning' : undefined
  }

  /** The bidders who have come here since another server began to stop, `agoMs` ago, and can bid again. */
  listArrivals(agoMs: number): readonly number[] {
    const nowMs = this.#clock.monotonicMs()
    // Bidders who had to wait for this server to start have not moved in good order.
    if (this.#startedMs > nowMs - agoMs || this.#sentAway !== undefined) return []

    const arrivals = [...this.#visits.values()]
      .filter(({ arrivedMs }) => arrivedMs >= nowMs - agoMs - departureLagMs && arrivedMs <= nowMs - settleMs)
      .filter(({ progress }) => progress === 'served' || progress === 'silent')
    return hashBidders(arrivals.map(({ person }) => person))
  }

  #countReturns(troubleAtMs: number, nowMs: number): void {
    const { arrivals, waits } = this.#counted
    const returns = [...this.#visits.values()].filter(({ person }) => person.issuedAtMs <= troubleAtMs)
    this.#recoveringMs = nowMs

    const crowd = returns.filter(
      ({ arrivedMs, person }) => nowMs - arrivedMs <= reportMs && !arrivals.has(person.subject),
    )
    if (crowd.length >= crowdBidders) {
      for (const { person } of crowd) arrivals.add(person.subject)
      this.#reportedUntilMs.returning = nowMs + reportMs
    }

    // Those who wait are counted one after another, so that the last of a crowd still have their turn.
    for (const { person, progress, wasKeptWaiting } of returns) {
      const isCounted =
        wasKeptWaiting && this.#reportedUntilMs.returning <= nowMs && !waits.has(person.subject)
      if (isCounted) this.#reportedUntilMs.returning = nowMs + reportMs
      if (isCounted || progress === 'served') waits.add(person.subject)
    }
  }

  #forgetOld(nowMs: number): void {
    this.#forgetDrops()
    for (const [subject, { arrivedMs, progress }] of this.#visits)
      if (progress !== 'waiting' && nowMs - arrivedMs > recentMs) this.#visits.delete(subject)
    for (const [subject, { polledMs }] of this.#polls)
      if (nowMs - polledMs > recentMs) this.#polls.delete(subject)

    if (this.#overload !== undefined && nowMs - this.#overload.lastMs > calmMs) this.#overload = undefined
    if (nowMs - this.#recoveringMs > calmMs)
      for (const counted of Object.values(this.#counted)) counted.clear()
  }
}

function followVisit(visit: Visit, nowMs: number): void {
  if (visit.progress !== 'served') visit.progress = visit.readProgress()
  if (visit.progress === 'closed') visit.wasKeptWaiting = false
  if (visit.progress !== 'waiting') return

  visit.waitingSinceMs ??= nowMs
  visit.wasKeptWaiting ||= nowMs - visit.waitingSinceMs >= slowReturnMs
}

/** Of too many bidders, every server keeps those with the lowest hashes, so that their lists still match. */
function hashBidders(people: readonly BidderClaims[]): readonly number[] {
  const hashes = new Set(people.map(({ subject }) => hashBidder(subject)))
  return [...hashes].sort((x, y) => x - y).slice(0, movingBiddersMax)
}
