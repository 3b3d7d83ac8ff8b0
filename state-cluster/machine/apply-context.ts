/**
 * The context in which one log entry is applied. It collects the entry's events, in order of publication,
 * queues its outbox entries and looks up the replies to known requests.
 *
 * Source: docs/internals/spec.md ENTRY3, OUTBOX1, REQUEST1, REQUEST2, REQUEST7, TIME8, TIMELINE1, TRACE3.
 */

import type { AuctionId, ServerId } from '../../protocol/ids.ts'
import type {
  ApplyContext,
  Job,
  OutboxFacts,
  Rejected,
  Reply,
  RequestedCommand,
  StreamEvent,
} from './core/domain.ts'
import { keys } from './core/keys.ts'
import type { Lanes } from './core/plain.ts'
import { refuse } from './core/refuse.ts'
import type { RefusedRequest } from './core/requested.ts'
import { computeMigratedDigest } from './migrated-digest.ts'
import { domains } from './registry.ts'
import { idHash, type RequestRecord } from './request-memory.ts'
import type { State } from './state.ts'

const noServers: readonly ServerId[] = []
const noJobs: readonly Job[] = []
const noTraces: readonly string[] = []
/** Scanning this many items costs about as much as storing, hashing and sending one event. */
const itemsPerEvent = 32

export class EntryContext implements ApplyContext {
  readonly state: State
  atMs: number
  readonly events: StreamEvent[] = []
  outboxCount = 0
  /** The position of the running command in the entry. */
  position: number | undefined = undefined
  conducting: AuctionId | undefined = undefined
  /** The job whose step is running, and all jobs that have run in this entry. */
  job: Job | undefined = undefined
  jobs: readonly Job[] = noJobs
  /** The servers that gained work. Nearly all entries have none, and share one empty array. */
  gained: readonly ServerId[] = noServers
  /** Trace contexts of this entry: mostly none. */
  traces: readonly string[] = noTraces
  traced: TracedEvent[] | undefined = undefined
  /** The trace contexts of the current command and of the next one. */
  private trace: string | undefined
  private nextTrace: string | undefined
  private searchedItems = 0

  constructor(state: State, atMs: number) {
    this.state = state
    this.atMs = atMs
  }

  runJob<Result>(job: Job, step: () => Result): Result | undefined {
    if (this.state.incidents.isParked(this.state.group, job)) return undefined
    this.job = job
    if (this.jobs.at(-1) !== job) this.jobs = [...this.jobs, job]
    const result = step()
    this.job = undefined
    return result
  }

  publish(event: StreamEvent): void {
    this.events.push(event)
    if (this.trace !== undefined) this.traced?.push({ trace: this.trace, event })
  }

  searched(items: number): void {
    this.searchedItems += items
  }

  /** The work that the entry has done so far, measured in events. */
  get work(): number {
    return this.events.length + Math.floor(this.searchedItems / itemsPerEvent)
  }

  queue(facts: OutboxFacts): void {
    const { trace } = this
    if (this.state.outbox.add(trace === undefined ? facts : { ...facts, trace })) this.outboxCount++
  }

  /** Switches the trace context. Called before each command and at the end of the entry. */
  beginCommand(): void {
    this.trace = this.nextTrace
    this.nextTrace = undefined
  }

  followNext(trace: string): void {
    this.nextTrace = trace
    this.traced ??= []
    this.traces = [...this.traces, trace]
  }

  moved(outboxEntries: number): void {
    this.outboxCount += outboxEntries
  }

  gain(serverId: ServerId): void {
    if (!this.gained.includes(serverId)) this.gained = [...this.gained, serverId]
  }

  shiftTo(toMs: number): void {
    const { group, refusals, requests } = this.state
    const fromMs = this.atMs
    this.atMs = toMs
    group.lastAtMs = toMs
    group.shifts++
    this.state.changes.keys.add(keys.everything)
    group.archiveBusyUntilMs = 0
    const settled = new Set<AuctionId>()
    for (const domain of domains) domain.shiftClock?.(this, fromMs, settled)
    requests.shift(fromMs, toMs)
    refusals.shift(fromMs, toMs)
  }

  highestEpoch(): number {
    return domains.reduce((most, domain) => Math.max(most, domain.highestEpoch?.(this.state) ?? 0), 0)
  }

  beginTimeline(firstEpoch: number): void {
    for (const domain of domains) domain.beginTimeline?.(this, firstEpoch)
  }

  /** A known request's original reply, or a rejection if its content differs. `idHashA` is from `idHash`. */
  knownReply(
    request: RequestedCommand | Pick<RefusedRequest, 'subject' | 'requestId'>,
    idHashA: number,
    digest: Lanes,
  ) {
    const { requests, refusals } = this.state
    const known = requests.find(request, idHashA, this.atMs) ?? refusals.find(request, idHashA, this.atMs)
    if (known === undefined) return undefined
    if (hasContent(known, digest)) return known.reply
    const migrated = 'type' in request ? computeMigratedDigest(request) : undefined
    const isSame = migrated?.a === known.digestA && migrated.b === known.digestB
    return isSame ? known.reply : refuse('duplicate_request_differs')
  }

  refuseRequest(
    { subject, requestId, digestA: a, digestB: b }: RefusedRequest,
    reply: Rejected = refuse('terms_invalid'),
  ): Reply {
    const digest = { a, b }
    const known = this.knownReply({ subject, requestId }, idHash(requestId).a, digest)
    if (known !== undefined) return known
    this.state.refusals.remember({ subject, requestId, digest, atMs: this.atMs, reply })
    return reply
  }
}

/** Whether a known request matches this digest. If either leader could not decode it, the refusal stands. */
function hasContent({ digestA, digestB, reply }: RequestRecord, { a, b }: Lanes): boolean {
  if (digestA === a && digestB === b) return true
  const isUnread = (digestA === 0 && digestB === 0) || (a === 0 && b === 0)
  return isUnread && !reply.ok && reply.code === 'terms_invalid'
}

export interface TracedEvent {
  readonly trace: string
  readonly event: StreamEvent
}
