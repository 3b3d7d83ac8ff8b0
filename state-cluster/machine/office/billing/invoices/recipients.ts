/**
 * The names and addresses on issued invoices, as they were at the time of issue.
 *
 * Events last for ever, so an invoice refers to its recipient by a version number, and the details are in a row.
 * Invoices to one person with the same details share a row. The row is deleted when the legal period of its last
 * invoice has ended, even if the person was erased earlier. An erasure removes only the e-mail address and the phone number.
 */
import { count, optional, type Plain, record, text, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Changes, type Row, Stored } from '../../../core/changes.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { OrderedSet } from '../../../core/ordered-set.ts'

export const recipientKind = 245

export const recipient = record('recipient', {
  name: optional(text(1000)),
  email: optional(text(1000)),
  phone: optional(text(1000)),
  postalAddress: optional(text(1000)),
  taxId: optional(text(1000)),
})
export type Recipient = ValueOf<typeof recipient>

/** key: person id/version */
const row = record('invoice recipient', { details: recipient, keepUntilMs: count })

/** Limits the work of one entry. */
const deletionsPerEntry = 64

class RecipientRow extends Stored {
  readonly personId: SubjectId
  readonly version: number
  details: Recipient
  keepUntilMs: number

  constructor(personId: SubjectId, version: number, { details, keepUntilMs }: ValueOf<typeof row>) {
    super()
    this.personId = personId
    this.version = version
    this.details = details
    this.keepUntilMs = keepUntilMs
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.accountOf(this.personId))
    touched.add(keys.recipients)
  }

  rowKind(): number {
    return recipientKind
  }

  rowKey(): string {
    return `${this.personId}/${this.version}`
  }

  rowValue(): readonly Plain[] {
    return row.encode({ details: this.details, keepUntilMs: this.keepUntilMs })
  }
}

const isSame = (one: Recipient, other: Recipient): boolean =>
  JSON.stringify(recipient.encode(one)) === JSON.stringify(recipient.encode(other))

export class Recipients {
  private readonly byPerson = new Map<SubjectId, RecipientRow[]>()
  private readonly byExpiry = new OrderedSet<RecipientRow>((one, other) =>
    one.keepUntilMs === other.keepUntilMs ? one.version < other.version : one.keepUntilMs < other.keepUntilMs,
  )
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  get(personId: SubjectId, version: number | undefined): Recipient | undefined {
    return this.byPerson.get(personId)?.find((one) => one.version === version)?.details
  }

  /** Stores the details, and returns their version. `nextVersion` must never return a number twice. */
  keep(personId: SubjectId, details: Recipient, keepUntilMs: number, nextVersion: () => number): number {
    const known = this.byPerson.get(personId)?.find((one) => isSame(one.details, details))
    const kept = known ?? this.add(new RecipientRow(personId, nextVersion(), { details, keepUntilMs }))
    this.byExpiry.delete(kept)
    kept.keepUntilMs = Math.max(kept.keepUntilMs, keepUntilMs)
    this.byExpiry.add(kept)
    this.changes.touch(kept)
    return kept.version
  }

  listPeople(): Iterable<SubjectId> {
    return this.byPerson.keys()
  }

  /** When the last of a person's details are deleted. 0: there are none. */
  findKeptUntil(personId: SubjectId): number {
    return Math.max(0, ...(this.byPerson.get(personId) ?? []).map(({ keepUntilMs }) => keepUntilMs))
  }

  /** Removes the e-mail address and the phone number from all of a person's details. */
  dropContact(personId: SubjectId): void {
    for (const one of this.byPerson.get(personId) ?? []) {
      const { email, phone, ...kept } = one.details
      if (email === undefined && phone === undefined) continue
      one.details = kept
      this.changes.touch(one)
    }
  }

  deleteExpired(atMs: number): void {
    for (let deleted = 0; deleted < deletionsPerEntry && this.byExpiry.size > 0; deleted++) {
      const first = this.byExpiry.firstAfter(undefined) as RecipientRow
      if (first.keepUntilMs > atMs) return
      this.byExpiry.delete(first)
      const others = this.byPerson.get(first.personId)?.filter((one) => one !== first) ?? []
      if (others.length === 0) this.byPerson.delete(first.personId)
      else this.byPerson.set(first.personId, others)
      this.changes.drop(first)
    }
  }

  deleteOf(personId: SubjectId): void {
    for (const one of this.byPerson.get(personId) ?? []) {
      this.byExpiry.delete(one)
      this.changes.drop(one)
    }
    this.byPerson.delete(personId)
  }

  *rows(): Iterable<Stored> {
    for (let one = this.byExpiry.firstAfter(undefined); one; one = this.byExpiry.firstAfter(one)) yield one
  }

  /** Throws `CodecError`. */
  load({ key, value }: Row): void {
    const at = key.lastIndexOf('/')
    const version = count.decode(Number(key.slice(at + 1)))
    this.changes.load(this.add(new RecipientRow(key.slice(0, at) as SubjectId, version, row.decode(value))))
  }

  private add(added: RecipientRow): RecipientRow {
    this.byPerson.set(added.personId, [...(this.byPerson.get(added.personId) ?? []), added])
    this.byExpiry.add(added)
    return added
  }
}
