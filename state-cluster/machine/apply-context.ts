/**
 * What one entry works on and produces: events, outbox entries, replies to known requests.
 *
 * Leaves the order of events to the commands, and whether an outbox entry is queued to outbox.ts.
 *
 * Invariant: events leave in the order in which they were published.
 * Source: docs/reference/spec.md ENTRY3, OUTBOX1, REQUEST1, REQUEST2, REQUEST7, TIME8, TIMELINE1, TRACE3.
 */

import type { ServerId } from '../../protocol/ids.ts'
import type { ApplyContext, OutboxFacts, Reply, RequestedCommand, StreamEvent } from './domain.ts'
import { domains } from './domains/registry.ts'
import type { TracedEvent } from './events.ts'
import { computeMigratedDigest } from './migrated-digest.ts'
import type { Lanes } from './plain.ts'
import { refuse } from './refuse.ts'
import { idHash, type RequestRecord } from './request-memory.ts'
import type { RefusedRequest } from './requested.ts'
import type { State } from './state.ts'

const noServers: readonly ServerId[] = []
const noTraces: readonly string[] = []
/** To look at so many items takes about as long as an event does, with its history, its hash and its way to the servers. */
const itemsPerEvent = 32

export class EntryContext implements ApplyContext {
  readonly state: State
  atMs: number
  readonly events: StreamEvent[] = []
  outboxCount = 0
  /** Shared by all entries by which no server gains anything: nearly all. */
  gained: readonly ServerId[] = noServers
  /** Trace contexts of this entry: mostly none. */
  traces: readonly string[] = noTraces
  traced: TracedEvent[] | undefined = undefined
  /** That of the command under way, and that of the next one. */
  private trace: string | undefined
  private nextTrace: string | undefined
  private searchedItems = 0

  constructor(state: State, atMs: number) {
    this.state = state
    this.atMs = atMs
  }

  publish(event: StreamEvent): void {
    this.events.push(event)
    if (this.trace !== undefined) this.traced?.push({ trace: this.trace, event })
  }

  searched(items: number): void {
    this.searchedItems += items
  }

  /** What the entry has done so far, in events. */
  get work(): number {
    return this.events.length + Math.floor(this.searchedItems / itemsPerEvent)
  }

  queue(facts: OutboxFacts): void {
    const { trace } = this
    if (this.state.outbox.add(trace === undefined ? facts : { ...facts, trace })) this.outboxCount++
  }

  /** Another command, or the end of the entry: what was said of the one before does not hold for it. */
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
    group.archiveBusyUntilMs = 0
    for (const domain of domains) domain.shiftClock?.(this, fromMs)
    requests.shift(fromMs, toMs)
    refusals.shift(fromMs, toMs)
  }

  highestEpoch(): number {
    return domains.reduce((most, domain) => Math.max(most, domain.highestEpoch?.(this.state) ?? 0), 0)
  }

  beginTimeline(firstEpoch: number): void {
    for (const domain of domains) domain.beginTimeline?.(this, firstEpoch)
  }

  /** The reply to a known request: its first one, or that its content is another. `idHashA`: of `idHash`. */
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

  refuseRequest({ subject, requestId, digestA: a, digestB: b }: RefusedRequest): Reply {
    const digest = { a, b }
    const known = this.knownReply({ subject, requestId }, idHash(requestId).a, digest)
    if (known !== undefined) return known
    const reply = refuse('terms_invalid')
    this.state.refusals.remember({ subject, requestId, digest, atMs: this.atMs, reply })
    return reply
  }
}

/** Whether a known request has the content of this digest. Where one of two leaders could not read it, their refusal holds. */
function hasContent({ digestA, digestB, reply }: RequestRecord, { a, b }: Lanes): boolean {
  if (digestA === a && digestB === b) return true
  const isUnread = (digestA === 0 && digestB === 0) || (a === 0 && b === 0)
  return isUnread && !reply.ok && reply.code === 'terms_invalid'
}
