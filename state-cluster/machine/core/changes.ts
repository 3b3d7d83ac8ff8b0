/**
 * Tracks which rows have changed since the last checkpoint, and maintains a hash of all rows.
 *
 * The state hash is the sum of the row hashes. Each object caches its own hash, so a change costs one
 * subtraction and one addition.
 *
 * Code that changes a stored object must call `touch` or `drop` in the same entry. If a dropped key is added
 * again before the next `take`, it must reuse the same object.
 *
 * Source: docs/internals/spec.md HASH1–HASH3.
 */

import type { Plain } from '../../../lib/wire/codec.ts'
import type { Key, TouchedKeys } from './keys.ts'
import { hashPlain, hexOf } from './plain.ts'

/** One row of the canonical snapshot. `key` is unique within its kind, at most 160 characters of ASCII. */
export interface Row {
  readonly kind: number
  readonly key: string
  readonly value: readonly Plain[]
}

/** A row that is new, changed, or deleted (`undefined`). */
export interface RowChange {
  readonly kind: number
  readonly key: string
  readonly value: readonly Plain[] | undefined
}

const unhashedFlag = 1
const unsavedFlag = 2
const savedFlag = 4
const goneFlag = 8
/** The object has changed again since it was queued for hashing. */
const againFlag = 16
/** The flags that `touch` sets. Most touched objects already have them. */
const touchedFlags = unhashedFlag | unsavedFlag | againFlag

/**
 * Above this many unhashed objects, each entry hashes the oldest ones, which limits the work of `hash`.
 * Objects that keep changing go to the back of the queue instead, so that they are not hashed for every bid.
 */
const unhashedMax = 8_192

/** An object that is one row. Only `Changes` writes the five fields. */
export abstract class Stored {
  declare flags: number
  declare laneA: number
  declare laneB: number
  /** The object's indexes in the queues for hashing and for saving. */
  declare unhashedAt: number
  declare unsavedAt: number

  constructor() {
    // Not as class fields: with so many subclasses V8 defines each of those through its runtime, for every object.
    this.flags = 0
    this.laneA = 0
    this.laneB = 0
    this.unhashedAt = 0
    this.unsavedAt = 0
  }

  /** The stable code of its kind: storage keys contain it, and it seeds the hash. */
  abstract rowKind(): number
  abstract rowKey(): string
  abstract rowValue(): readonly Plain[]
  /** Adds the keys of all reads that a change to this row can affect (keys.ts). */
  abstract reportKeys(touched: TouchedKeys): void

  /** Called when `take` returns the row. */
  rowTaken(): void {}

  /** Whether `take` will ask for the row's value. */
  get isUnsaved(): boolean {
    return (this.flags & unsavedFlag) !== 0
  }

  /** Copies the fields of another row with the same kind and key, keeping this object's tracking fields. */
  refill(other: this): this {
    const { flags, laneA, laneB, unhashedAt, unsavedAt } = this
    return Object.assign(this, other, { flags, laneA, laneB, unhashedAt, unsavedAt })
  }
}

/**
 * A FIFO queue from which any object can be removed in O(1), because each stores its index. Objects that come
 * and go between two checkpoints, as most orders do, are freed early, so the garbage collector need not copy
 * them.
 */
class Queue {
  private readonly at: 'unhashedAt' | 'unsavedAt'
  private objects: (Stored | undefined)[] = []
  /** All slots before this index are empty. */
  private from = 0
  length = 0

  constructor(at: 'unhashedAt' | 'unsavedAt') {
    this.at = at
  }

  push(object: Stored): void {
    const place = this.objects.push(object) - 1
    // Branching is faster here than a computed property name.
    if (this.at === 'unsavedAt') object.unsavedAt = place
    else object.unhashedAt = place
    this.length++
  }

  shift(): Stored | undefined {
    const { objects } = this
    for (; this.from < objects.length; this.from++) {
      const object = objects[this.from]
      if (object === undefined) continue
      this.remove(object)
      return object
    }
    return undefined
  }

  remove(object: Stored): void {
    const { objects } = this
    objects[this.at === 'unsavedAt' ? object.unsavedAt : object.unhashedAt] = undefined
    this.length--
    while (objects.length > 0 && objects[objects.length - 1] === undefined) objects.pop()
    if (this.from > objects.length) this.from = objects.length
    if (objects.length > 1_024 && objects.length > 2 * this.length) this.close()
  }

  /** Compacts the array. */
  private close(): void {
    const { objects } = this
    this.objects = []
    this.from = 0
    this.length = 0
    for (const object of objects) if (object !== undefined) this.push(object)
  }
}

export class Changes {
  private sumA = 0
  private sumB = 0
  /** Exactly the objects with `unhashedFlag`, and those with `unsavedFlag`. */
  private readonly unhashed = new Queue('unhashedAt')
  private readonly unsaved = new Queue('unsavedAt')
  /** Objects that are unlikely to change again soon. */
  private readonly finished = new Set<Stored>()
  /** The rows that the current entry has changed, some more than once. */
  private changed: Stored[] = []
  private affected: Stored[] = []
  private reported: Key[] = []
  /** Takes the keys of changes that no row reports, such as those of an index or a book. */
  readonly keys: TouchedKeys = { add: (key) => void this.reported.push(key) }

  beginEntry(): void {
    this.changed = []
    if (this.affected.length > 0) this.affected = []
    this.reported = []
  }

  /** Notes a row that stays as it is, although something that it depends on has changed. */
  affect(object: Stored): void {
    this.affected.push(object)
  }

  /** The rows that have been changed or affected since `beginEntry`, some more than once. */
  listAffected(): Stored[] {
    return [...this.changed, ...this.affected]
  }

  /** The keys of all changes since `beginEntry`. Call only between entries. */
  collectKeys(): Set<Key> {
    const touched = new Set(this.reported)
    for (const row of this.changed) row.reportKeys(touched)
    return touched
  }

  /** Marks an object as new, changed or restored to the state. O(1). */
  touch(object: Stored): void {
    if (this.changed.at(-1) !== object) this.changed.push(object)
    this.touchQuietly(object)
  }

  /** Like `touch`, without the row's keys. Use it for a change that no read shows, or whose keys are reported otherwise. */
  touchQuietly(object: Stored): void {
    const { flags } = object
    if ((flags & (touchedFlags | goneFlag)) === touchedFlags) return
    const isUnhashed = (flags & unhashedFlag) !== 0
    if (!isUnhashed) this.unhashed.push(object)
    if ((flags & unsavedFlag) === 0) this.unsaved.push(object)
    object.flags = (flags & ~goneFlag) | unhashedFlag | unsavedFlag | (isUnhashed ? againFlag : 0)
  }

  /** Marks an object as unlikely to change again soon, so that `takeFinished` can save it early. */
  finish(object: Stored): void {
    if ((object.flags & unsavedFlag) !== 0) this.finished.add(object)
  }

  /** Removes an object from the state. */
  drop(object: Stored): void {
    this.changed.push(object)
    const { flags } = object
    if ((flags & unhashedFlag) !== 0) this.unhashed.remove(object)
    this.setLanes(object, 0, 0)
    const isUnsaved = (flags & unsavedFlag) !== 0
    if ((flags & savedFlag) !== 0) {
      if (!isUnsaved) this.unsaved.push(object)
      object.flags = savedFlag | goneFlag | unsavedFlag
    } else {
      // It was never saved: there is nothing to delete.
      if (isUnsaved) this.unsaved.remove(object)
      object.flags = goneFlag
    }
  }

  /** Whether the last change of the object waits for `take`. */
  isUnsaved(object: Stored): boolean {
    return (object.flags & unsavedFlag) !== 0
  }

  /** Registers an object that was read from a saved row. It counts in the hash, but is not a change. */
  load(object: Stored): void {
    this.rehash(object, object.rowValue())
    object.flags = savedFlag
  }

  /** Hashes the backlog. Call only between entries, because a touched object may still change within one. */
  endEntry(): void {
    while (this.unhashed.length > unhashedMax) {
      const object = this.unhashed.shift() as Stored
      const isHot = (object.flags & againFlag) !== 0
      object.flags &= ~againFlag
      if (isHot) this.unhashed.push(object)
      else this.hashOne(object)
    }
  }

  /** How many rows `take` would give. */
  get count(): number {
    return this.unsaved.length
  }

  /** Takes up to `limit` changed rows, oldest change first. */
  take(limit = Number.POSITIVE_INFINITY): RowChange[] {
    const changes: RowChange[] = []
    while (changes.length < limit) {
      const object = this.unsaved.shift()
      if (object === undefined) break
      changes.push(this.changeOf(object))
    }
    return changes
  }

  /** Takes the changed rows that were marked with `finish`. */
  takeFinished(): RowChange[] {
    const changes: RowChange[] = []
    for (const object of this.finished) {
      if ((object.flags & unsavedFlag) === 0) continue
      this.unsaved.remove(object)
      changes.push(this.changeOf(object))
    }
    // Clearing allocates a table, even for an empty set, and this runs in every iteration.
    if (this.finished.size > 0) this.finished.clear()
    return changes
  }

  /** The state hash, as 16 hexadecimal digits. O(changes since the last call), limited by `unhashedMax`. */
  hash(): string {
    for (let object = this.unhashed.shift(); object !== undefined; object = this.unhashed.shift())
      this.hashOne(object)
    return hexOf({ a: this.sumA, b: this.sumB })
  }

  /** Builds the change for an object that was just removed from the unsaved queue. */
  private changeOf(object: Stored): RowChange {
    const { flags } = object
    const kind = object.rowKind()
    const key = object.rowKey()
    if ((flags & goneFlag) !== 0) {
      object.flags = goneFlag
      return { kind, key, value: undefined }
    }
    const value = object.rowValue()
    if ((flags & unhashedFlag) !== 0) {
      this.unhashed.remove(object)
      this.rehash(object, value)
    }
    object.rowTaken()
    object.flags = savedFlag
    return { kind, key, value }
  }

  /** Hashes an object that was just removed from the unhashed queue. */
  private hashOne(object: Stored): void {
    object.flags &= ~(unhashedFlag | againFlag)
    this.rehash(object, object.rowValue())
  }

  private rehash(object: Stored, value: readonly Plain[]): void {
    const { a, b } = hashPlain(object.rowKind(), [object.rowKey(), value])
    this.setLanes(object, a, b)
  }

  private setLanes(object: Stored, a: number, b: number): void {
    this.sumA = (this.sumA - object.laneA + a) | 0
    this.sumB = (this.sumB - object.laneB + b) | 0
    object.laneA = a
    object.laneB = b
  }
}

const nameOf = (row: Stored): string => `${row.rowKind()} ${row.rowKey()}`

/** Remembers deleted rows until their deletion is saved, because a key that comes back must reuse its object. */
export class DroppedRows {
  /** Pruned when the map doubles, for amortised O(1). */
  private readonly gone = new Map<string, Stored>()
  private pruneAt = 64
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  drop(row: Stored): void {
    this.changes.drop(row)
    this.gone.set(nameOf(row), row)
    if (this.gone.size < this.pruneAt) return
    for (const [name, one] of this.gone) if (!this.changes.isUnsaved(one)) this.gone.delete(name)
    this.pruneAt = Math.max(64, 2 * this.gone.size)
  }

  /** Returns `fresh`, or the recently deleted object with the same key, filled with the fields of `fresh`. */
  revive<Row extends Stored>(fresh: Row): Row {
    const former = this.gone.get(nameOf(fresh))
    if (former === undefined) return fresh
    this.gone.delete(nameOf(fresh))
    return former.refill(fresh) as Row
  }
}
