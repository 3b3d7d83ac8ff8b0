/** The one row that counts the texts of the last day, and lists the latest failures. It holds no number. */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  type Plain,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { isGeneralCause } from '../../../../protocol/office/text-kinds.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { textCauseCodec } from '../../engine/buyers/mobile.ts'

export const textLogKind = 38

const hourMs = 3_600_000
export const dayMs = 24 * hourMs
const failuresKept = 100
const repliesKept = 100
/** Longer than the delay between two attempts to post a text. */
const retriedWithinMs = 600_000

export const shareCodec = word({ alerts: 1, codes: 2, newCodes: 3 })
type Share = ValueOf<typeof shareCodec>

export const failureCodec = record('failed text', {
  atMs: count,
  cause: textCauseCodec,
  errorCode: optional(count),
  buyerId: optional(id<SubjectId>()),
  /** The provider had accepted the text. */
  isLate: optional(mark),
})
type Failure = ValueOf<typeof failureCodec>

const row = record('text log', {
  /** Each counts the texts of one hour from `fromMs`, the oldest first. */
  periods: list(record('period', { share: shareCodec, fromMs: count, sent: count })),
  /** The oldest first. */
  failures: list(failureCodec),
  /** The latest failure that concerns everybody, until a text gets through. */
  problem: optional(failureCodec),
  /** When the sender will have carried the texts that it was given, by whichever process. */
  busyUntilMs: added(count),
  /** The people who replied last, the oldest first. Their own records hold the words. */
  repliedIds: added(list(id<SubjectId>())),
})
type Content = ValueOf<typeof row>

export class TextLog extends Stored {
  /** The row exists only from the first text on, so a state without texts keeps its hash. */
  isStored = false
  content: Content = { periods: [], failures: [] }
  private readonly changes: Changes

  constructor(changes: Changes) {
    super()
    this.changes = changes
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.texts)
  }

  rowKind(): number {
    return textLogKind
  }

  rowKey(): string {
    return ''
  }

  rowValue(): readonly Plain[] {
    return row.encode(this.content)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    this.content = row.decode(value)
    this.isStored = true
    this.changes.load(this)
  }

  countSent(share: Share, atMs: number): number {
    return this.listPeriods(atMs).reduce((sum, one) => sum + (one.share === share ? one.sent : 0), 0)
  }

  addSent(share: Share, atMs: number): void {
    const periods = this.listPeriods(atMs)
    const open = periods.findLast((one) => one.share === share && one.fromMs > atMs - hourMs)
    const counted = { share, fromMs: open?.fromMs ?? atMs, sent: (open?.sent ?? 0) + 1 }
    this.save({ ...this.content, periods: [...periods.filter((one) => one !== open), counted] })
  }

  refund(share: Share): void {
    const latest = this.content.periods.findLast((one) => one.share === share && one.sent > 0)
    const periods = this.content.periods.map((one) => (one === latest ? { ...one, sent: one.sent - 1 } : one))
    this.save({ ...this.content, periods })
  }

  /** Replaces an earlier failure of the same person and cause, so that retries do not push others out. */
  addFailure(failure: Failure, isGeneral: boolean): void {
    const others = this.content.failures.filter(
      ({ buyerId, cause }) => buyerId !== failure.buyerId || cause !== failure.cause,
    )
    const failures = [...others, failure].slice(-failuresKept)
    this.save({ ...this.content, failures, ...(isGeneral && { problem: failure }) })
  }

  /** A text has now been accepted, so a failure that only delayed it is no longer listed. */
  dropOvercome(buyerId: SubjectId, atMs: number): void {
    const failures = this.content.failures.filter(
      (one) =>
        one.buyerId !== buyerId ||
        one.isLate ||
        !isGeneralCause(one.cause) ||
        one.atMs < atMs - retriedWithinMs,
    )
    if (failures.length < this.content.failures.length) this.save({ ...this.content, failures })
  }

  occupySender(atMs: number, forMs: number): void {
    this.save({ ...this.content, busyUntilMs: Math.max(atMs, this.content.busyUntilMs ?? 0) + forMs })
  }

  addReply(buyerId: SubjectId): void {
    const others = (this.content.repliedIds ?? []).filter((one) => one !== buyerId)
    this.save({ ...this.content, repliedIds: [...others, buyerId].slice(-repliesKept) })
  }

  clearProblem(): void {
    const { problem, ...rest } = this.content
    if (problem !== undefined) this.save(rest)
  }

  /** `move` converts a time from before a correction of the clock. */
  shift(move: (ms: number) => number): void {
    if (!this.isStored) return
    const periods = this.content.periods.map((one) => ({ ...one, fromMs: move(one.fromMs) }))
    const { busyUntilMs: _, ...rest } = this.content
    this.save({ ...rest, periods })
  }

  /** A period counts until its last text is a day old. */
  private listPeriods(atMs: number): Content['periods'] {
    return this.content.periods.filter(({ fromMs }) => fromMs + hourMs > atMs - dayMs)
  }

  private save(content: Content): void {
    this.content = content
    this.isStored = true
    this.changes.touch(this)
  }
}
