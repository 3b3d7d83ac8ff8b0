/**
 * The ids of people who have erased their details, and who may not bid until they register again.
 *
 * Every group stores the list, because each decides the bids on its own lots. Anybody can register and erase in a loop, so the
 * list is a ring that overwrites its oldest entry.
 * Source: docs/internals/spec.md PERSON6.
 */
import { count, flag, id, type Plain, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const erasedKind = 37
const slots = 100_000

/** The row's key is `serial` modulo the number of slots. */
const row = record('erased person', { serial: count, buyerId: id<SubjectId>(), isErased: flag })
type Entry = ValueOf<typeof row>

class Slot extends Stored {
  entry: Entry

  constructor(entry: Entry) {
    super()
    this.entry = entry
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.person(this.entry.buyerId))
  }

  rowKind(): number {
    return erasedKind
  }

  rowKey(): string {
    return String(this.entry.serial % slots).padStart(6, '0')
  }

  rowValue(): readonly Plain[] {
    return row.encode(this.entry)
  }
}

export class ErasedPeople {
  readonly rows: Slot[] = []
  private readonly byId = new Map<SubjectId, Slot>()
  private readonly changes: Changes
  private nextSerial = 0

  constructor(changes: Changes) {
    this.changes = changes
  }

  has(buyerId: SubjectId): boolean {
    return this.byId.get(buyerId)?.entry.isErased === true
  }

  set(buyerId: SubjectId, isErased: boolean): void {
    if (this.has(buyerId) === isErased) return
    const serial = this.byId.get(buyerId)?.entry.serial ?? this.nextSerial
    this.changes.touch(this.put({ serial, buyerId, isErased }))
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    this.changes.load(this.put(row.decode(value)))
  }

  private put(entry: Entry): Slot {
    const slot = this.rows[entry.serial % slots] ?? new Slot(entry)
    this.byId.delete(slot.entry.buyerId)
    slot.entry = entry
    this.rows[entry.serial % slots] = slot
    this.byId.set(entry.buyerId, slot)
    this.nextSerial = Math.max(this.nextSerial, entry.serial + 1)
    return slot
  }
}
