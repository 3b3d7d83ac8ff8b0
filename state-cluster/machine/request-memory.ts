/**
 * The deduplication cache: remembers each request's first reply, so that a retry is not applied twice.
 *
 * The key is the subject and request id, and the value is a digest of the content plus the reply. Accepted
 * and rejected requests have separate caches, so rejections never evict accepted requests. An expired request
 * counts as unknown immediately, and is freed later, a few per entry. request-log.ts stores the rows.
 *
 * Invariant: a request is known exactly if it is within the time window, and among the latest of its subject
 * and of the group, up to their limits.
 * Source: docs/internals/spec.md REQUEST1–REQUEST5, REQUEST7, REQUEST8; docs/reference/protocol.md "Retries".
 */

import { count, id, record, type ValueOf } from '../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../protocol/ids.ts'
import type { Changes } from './core/changes.ts'
import type { Command, CommandDefinition, Reply, RequestRules } from './core/domain.ts'
import type { Group } from './core/group.ts'
import { HashFilter } from './core/hash-filter.ts'
import type { Limits } from './core/limits.ts'
import { hashPlain, type Lanes, lane } from './core/plain.ts'
import { atMsOf, type RequestKind, RequestLog, type RequestTuple } from './core/request-log.ts'
import { replyCodec } from './tables.ts'

const row = record('request', {
  number: count,
  subject: id<SubjectId>(),
  requestId: id<RequestId>(),
  digestA: lane,
  digestB: lane,
  atMs: count,
  reply: replyCodec,
})
export type RequestRecord = ValueOf<typeof row>

/** Names a request. */
type Identity = Pick<RequestRecord, 'requestId' | 'subject'>

/** A request with its first reply. */
interface Answered {
  readonly subject: SubjectId
  readonly requestId: RequestId
  readonly digest: Lanes
  readonly atMs: number
  readonly reply: Reply
}

/** The list of a subject without requests. */
const none: readonly number[] = []

/** The hash by which a request id is found; computed once for all that look it up. */
export const idHash = (requestId: RequestId): Lanes => hashPlain(0, requestId)

/** Hashes a request's content, to detect a request id that is reused with different content. */
export const digestOf = (
  { code }: CommandDefinition,
  { content }: RequestRules<Command>,
  command: Command,
): Lanes => hashPlain(code, content(command))

export class RequestMemory {
  private readonly log: RequestLog
  /** Per subject, in order of arrival: number, hash of the id, number, hash … */
  private readonly bySubject = new Map<SubjectId, number[]>()
  /** A filter over all id hashes. It saves most searches, because nearly every request is new. */
  private readonly filter = new HashFilter()
  /** The last `find`: the hash of its id, and the number of an expired request with that id. */
  private readonly lastFind: { hash: number; stale: number | undefined } = { hash: 0, stale: undefined }
  private readonly group: Group
  private readonly kind: RequestKind
  private readonly limits: Limits
  private readonly windowMs: number
  private readonly max: number

  constructor(changes: Changes, group: Group, limits: Limits, kind: RequestKind = 'requests') {
    this.log = new RequestLog(changes, kind)
    this.group = group
    this.kind = kind
    this.windowMs = limits.requestWindowMs
    this.limits = limits
    this.max = kind === 'requests' ? limits.requestsMax : limits.refusalsMax
  }

  get size(): number {
    return this.log.size
  }

  find({ subject, requestId }: Identity, hash: number, atMs: number): RequestRecord | undefined {
    const record = this.lookUp(subject, requestId, hash)
    return record === undefined || this.isExpired(record.atMs, atMs) ? undefined : record
  }

  /** Remembers the request that the last `find` did not know. The caller touches the group's row. */
  remember({ atMs, digest, reply, requestId, subject }: Answered): void {
    const { stale, hash } = this.lastFind
    if (stale !== undefined) this.forget(stale, subject)
    if (this.log.size >= this.max) this.makeRoom()
    const number = this.kind === 'requests' ? ++this.group.requestsMade : ++this.group.refusalsMade
    this.log.append([number, subject, requestId, digest.a, digest.b, atMs, replyCodec.encode(reply)])
    const own = this.link(number, subject, hash)
    if (own.length > 2 * this.perSubjectMax) this.forget(own[0] as number, subject)
  }

  /** Whether a request that was first sent at `sentMs` may have left the time window by `atMs`. */
  mayHaveExpired(sentMs: number, atMs: number): boolean {
    return this.isExpired(sentMs - this.limits.requestTransitMs, atMs)
  }

  /** Whether a request that was first sent at `sentMs` may have been evicted by the group's limit or by its subject's. */
  mayHaveEvicted(subject: SubjectId, sentMs: number): boolean {
    const { group, limits } = this
    const own = this.bySubject.get(subject) ?? none
    const ownUntilMs = own.length >= 2 * this.perSubjectMax ? atMsOf(this.log.get(own[0] as number)) : 0
    const untilMs = this.kind === 'requests' ? group.requestsForgottenMs : group.refusalsForgottenMs
    return sentMs - limits.requestTransitMs <= untilMs || sentMs - limits.requestOwnTransitMs <= ownUntilMs
  }

  /** Adjusts timestamps when cluster time jumps from `fromMs` to `toMs`, so that requests keep their age. */
  shift(fromMs: number, toMs: number): void {
    const ageMax = this.windowMs + 1
    const shifted = (atMs: number): number => Math.max(0, toMs - Math.min(ageMax, Math.max(0, fromMs - atMs)))
    this.log.restamp(shifted)
    if (this.kind === 'requests') this.group.requestsForgottenMs = shifted(this.group.requestsForgottenMs)
    else if (this.group.refusalsForgottenMs > 0)
      this.group.refusalsForgottenMs = shifted(this.group.refusalsForgottenMs)
  }

  /** Forgets expired requests, oldest first, at most `count` of them. */
  expire(atMs: number, count: number): void {
    for (let i = 0; i < count && this.isExpired(this.log.fromMs, atMs); i++) {
      const oldest = this.log.first() as RequestTuple
      if (!this.isExpired(atMsOf(oldest), atMs)) return
      this.forgetTuple(oldest)
    }
  }

  /** Loads one saved block. Blocks may come in any order; `indexing` must follow the last one. Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    const tuples = value.filter((tuple) => tuple !== null) as RequestTuple[]
    for (const tuple of tuples) row.decode(tuple)
    this.log.load(tuples)
  }

  /** Builds the subjects' lists from the loaded requests; one step per request. */
  *indexing(): Generator<void, void> {
    for (const [number, subject, requestId] of this.log.all()) {
      this.link(number as number, subject as SubjectId, idHash(requestId as RequestId).a)
      yield
    }
  }

  blocks(): ReturnType<RequestLog['sorted']> {
    return this.log.sorted()
  }

  /** A retry is not run while its subject's list is full of younger requests, so a busy bidder needs a long list of each kind. */
  private get perSubjectMax(): number {
    const { refusalsPerSubjectMax, requestsPerSubjectMax } = this.limits
    if (this.kind === 'requests') return requestsPerSubjectMax
    return this.group.has('final_refusals')
      ? Math.max(refusalsPerSubjectMax, requestsPerSubjectMax)
      : refusalsPerSubjectMax
  }

  /** The subject's request with this id, expired or not. Notes in `lastFind` what `remember` needs. */
  private lookUp(subject: SubjectId, requestId: RequestId, hash: number): RequestRecord | undefined {
    this.lastFind.hash = hash
    const own = this.filter.mayHave(hash) ? (this.bySubject.get(subject) ?? none) : none
    for (let at = 1; at < own.length; at += 2) {
      if (own[at] !== hash) continue
      const record = row.decode(this.log.get(own[at - 1] as number))
      if (record.requestId !== requestId) continue
      this.lastFind.stale = record.number
      return record
    }
    this.lastFind.stale = undefined
    return undefined
  }

  private *hashes(): Generator<number> {
    for (const own of this.bySubject.values())
      for (let at = 1; at < own.length; at += 2) yield own[at] as number
  }

  private isExpired(recordAtMs: number, atMs: number): boolean {
    return recordAtMs < atMs - this.windowMs
  }

  private makeRoom(): void {
    const oldest = this.log.first() as RequestTuple
    if (this.kind === 'requests') this.group.requestsForgottenMs = atMsOf(oldest)
    else if (this.group.has('final_refusals')) this.group.refusalsForgottenMs = atMsOf(oldest)
    this.forgetTuple(oldest)
  }

  private link(number: number, subject: SubjectId, hash: number): number[] {
    this.filter.add(hash, () => this.hashes())
    let own = this.bySubject.get(subject)
    if (own === undefined) {
      own = [number, hash]
      this.bySubject.set(subject, own)
    } else own.push(number, hash)
    return own
  }

  private forgetTuple(tuple: RequestTuple): void {
    this.forget(tuple[0] as number, tuple[1] as SubjectId)
  }

  private forget(number: number, subject: SubjectId): void {
    this.log.remove(number)
    const own = this.bySubject.get(subject)
    if (own === undefined) return
    let at = 0
    while (at < own.length && own[at] !== number) at += 2
    if (at < own.length) this.filter.remove(own[at + 1] as number)
    if (at === 0) {
      // Nearly always the oldest goes first, and a splice would cost more than the rest of the bid.
      own.shift()
      own.shift()
    } else own.splice(at, 2)
    if (own.length === 0) this.bySubject.delete(subject)
  }
}
