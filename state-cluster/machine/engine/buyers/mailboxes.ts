/**
 * The pending sign-in code of an e-mail address, and when codes were requested for it.
 *
 * The row belongs to the address and not to a buyer, so registering again or erasing an account does not reset the limits.
 * Unknown addresses get a row too, so the limits do not show which addresses are known. The key is the address's SHA-256.
 * Source: docs/internals/spec.md BUYER9, BUYER10.
 */
import {
  added,
  count,
  id,
  list,
  optional,
  type Plain,
  pair,
  record,
  text,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { sha256 } from '../../../../protocol/values/sha256.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { OrderedSet } from '../../core/ordered-set.ts'

export const mailboxKind = 33

/** The row's key is the SHA-256 of the address, in hexadecimal. */
const row = record('mailbox', {
  codeHash: text(),
  setAtMs: count,
  lastClaim: count,
  attempts: count,
  lastAttemptId: text(),
  usedBy: optional(id<SubjectId>()),
  requestedMs: list(count),
  earlier: list(pair(text(), count)),
  staffId: added(id<SubjectId>()),
})

export class Mailbox extends Stored {
  readonly key: string
  /** The keyed hash of the latest code. */
  codeHash = ''
  setAtMs = 0
  /** The code reaches only claims up to this number: those that existed when it was set. */
  lastClaim = 0
  attempts = 0
  /** Recognises a retry of the latest attempt. */
  lastAttemptId = ''
  /** The buyer or member of staff that the code signed in. */
  usedBy: SubjectId | undefined = undefined
  /** When codes were requested in the last day, since the last sign-in. */
  requestedMs: readonly number[] = []
  /** Hashes and times of previous codes that still work, so that nobody can cancel a code by requesting another. */
  earlier: readonly (readonly [string, number])[] = []
  /** The member of staff who had the address when the latest code was set. */
  staffId: SubjectId | undefined = undefined

  constructor(key: string) {
    super()
    this.key = key
  }

  get ageKey(): string {
    return `${String(this.setAtMs).padStart(16, '0')}${this.key}`
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return mailboxKind
  }

  rowKey(): string {
    return this.key
  }

  rowValue(): readonly Plain[] {
    return row.encode(this as Omit<Mailbox, 'usedBy' | 'staffId'>)
  }
}

function computeKey(email: string): string {
  const units = Uint8Array.from({ length: 2 * email.length }, (_, at) => {
    const unit = email.charCodeAt(at >> 1)
    return at % 2 === 0 ? unit >> 8 : unit & 0xff
  })
  return sha256(units)
}

export class Mailboxes {
  private readonly byKey = new Map<string, Mailbox>()
  private readonly byAge = new OrderedSet<string>()
  /** Dropped rows whose removal may not be saved yet: `Changes` needs the same object if the key returns. */
  private readonly gone = new Map<string, Mailbox>()
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  get size(): number {
    return this.byKey.size
  }

  get(email: string): Mailbox | undefined {
    return this.byKey.get(computeKey(email))
  }

  /** Throws `CodecError`. */
  load(key: string, value: readonly unknown[]): void {
    const mailbox = Object.assign(new Mailbox(key), row.decode(value))
    this.byKey.set(key, mailbox)
    this.byAge.add(mailbox.ageKey)
    this.changes.load(mailbox)
  }

  /** Sets the latest code and resets the attempt counter. */
  setCode(
    email: string,
    code: Pick<Mailbox, 'codeHash' | 'setAtMs' | 'lastClaim' | 'requestedMs' | 'earlier' | 'staffId'>,
  ): void {
    const key = computeKey(email)
    const mailbox = this.byKey.get(key) ?? this.gone.get(key) ?? new Mailbox(key)
    this.gone.delete(key)
    this.byAge.delete(mailbox.ageKey)
    Object.assign(mailbox, code, { attempts: 0, lastAttemptId: '', usedBy: undefined })
    this.byKey.set(key, mailbox)
    this.byAge.add(mailbox.ageKey)
    this.changes.touch(mailbox)
  }

  /** A record gave up the address. Its claim number may be used again, and the pending code must not reach that record. */
  limitClaims(email: string, lastClaim: number): void {
    const mailbox = this.get(email)
    if (mailbox === undefined || mailbox.lastClaim <= lastClaim) return
    mailbox.lastClaim = lastClaim
    this.changes.touch(mailbox)
  }

  oldest(): Mailbox | undefined {
    return this.byKey.get(this.byAge.firstAfter(undefined)?.slice(16) ?? '')
  }

  drop(mailbox: Mailbox): void {
    this.byKey.delete(mailbox.key)
    this.byAge.delete(mailbox.ageKey)
    this.changes.drop(mailbox)
    this.gone.set(mailbox.key, mailbox)
    for (const [key, one] of this.gone) {
      if (one.isUnsaved) break
      this.gone.delete(key)
    }
  }

  /** The clock was `fromMs` and is now `toMs`. Ages stay the same. */
  shift(fromMs: number, toMs: number): void {
    const move = (ms: number): number => Math.max(0, toMs - Math.max(0, fromMs - ms))
    for (const mailbox of this.byKey.values()) {
      this.byAge.delete(mailbox.ageKey)
      mailbox.setAtMs = move(mailbox.setAtMs)
      mailbox.requestedMs = mailbox.requestedMs.map(move)
      mailbox.earlier = mailbox.earlier.map(([hash, ms]) => [hash, move(ms)])
      this.byAge.add(mailbox.ageKey)
      this.changes.touch(mailbox)
    }
  }

  /** After a restore, a code in the backup may have been used since. */
  voidCodes(): void {
    for (const mailbox of this.byKey.values()) {
      mailbox.lastClaim = 0
      mailbox.staffId = undefined
      this.changes.touch(mailbox)
    }
  }

  sorted(): Mailbox[] {
    return [...this.byKey.values()].sort((x, y) => (x.key < y.key ? -1 : 1))
  }
}
