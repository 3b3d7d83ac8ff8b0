/**
 * Tracks which rows changed since the last checkpoint, and hashes all rows.
 *
 * Costs are O(changes): an object remembers its own hash, so a change is one subtraction and one addition. Leaves a
 * row's layout to its class, and writing to the replica.
 *
 * Invariant: between entries, the hash is the sum over all rows, in whatever order they came, and `take` gives each
 * changed row once. For that, code that changes a stored object calls `touch` or `drop` in the same entry. If a dropped
 * key comes back before the next `take`, then with the same object.
 * Source: docs/reference/spec.md HASH1–HASH3.
 */

import type { Plain } from '../../lib/wire/codec.ts'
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
/** The object has changed again since it came to the unhashed ones. */
const againFlag = 16
/** All that a change sets: most objects that change have them already. */
const touchedFlags = unhashedFlag | unsavedFlag | againFlag

/**
 * Beyond so many unhashed objects the oldest are hashed with each entry, so that no call of `hash` has to hash more.
 * Those that change with every bid go to the end of the queue instead: they would be hashed for each.
 */
const unhashedMax = 8_192

/** An object that is one row. Only `Changes` writes the five fields. */
export abstract class Stored {
  declare flags: number
  declare laneA: number
  declare laneB: number
  /** Its places among the objects that wait to be hashed and to be saved, while it is there. */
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

  /** Called when `take` gives the row. */
  rowTaken(): void {}

  /** Whether `take` will ask for the row's value. */
  get isUnsaved(): boolean {
    return (this.flags & unsavedFlag) !== 0
  }

  /** Takes the fields of another row of the same kind and key, but remains known to `Changes` as it is. */
  refill(other: this): this {
    const { flags, laneA, laneB, unhashedAt, unsavedAt } = this
    return Object.assign(this, other, { flags, laneA, laneB, unhashedAt, unsavedAt })
  }
}

/**
 * Objects in the order in which they came. Each knows its place, so it can leave at once: what comes and goes between two
 * checkpoints, as most orders of a book do, is not kept in memory, where the garbage collector would copy it.
 */
class Queue {
  private readonly at: 'unhashedAt' | 'unsavedAt'
  private objects: (Stored | undefined)[] = []
  /** Places before this one are empty. */
  private from = 0
  length = 0

  constructor(at: 'unhashedAt' | 'unsavedAt') {
    this.at = at
  }

  push(object: Stored): void {
    const place = this.objects.push(object) - 1
    // Spelled out: a computed name makes the field slow.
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

  /** Leaves out the empty places. */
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
  /** Objects that will hardly change again soon. */
  private readonly finished = new Set<Stored>()

  /** The object is new or has changed, or is part of the state again. O(1). */
  touch(object: Stored): void {
    const { flags } = object
    if ((flags & (touchedFlags | goneFlag)) === touchedFlags) return
    const isUnhashed = (flags & unhashedFlag) !== 0
    if (!isUnhashed) this.unhashed.push(object)
    if ((flags & unsavedFlag) === 0) this.unsaved.push(object)
    object.flags = (flags & ~goneFlag) | unhashedFlag | unsavedFlag | (isUnhashed ? againFlag : 0)
  }

  /** The object will hardly change again soon: `takeFinished` gives it before the others. */
  finish(object: Stored): void {
    if ((object.flags & unsavedFlag) !== 0) this.finished.add(object)
  }

  /** The object is no longer part of the state. */
  drop(object: Stored): void {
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

  /** The object was read from a saved row: it is part of the hash, but not a change. */
  load(object: Stored): void {
    this.rehash(object, object.rowValue())
    object.flags = savedFlag
  }

  /** Keeps few objects unhashed. Only between entries: within one, an object that was touched may still change. */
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

  /** Rows that have changed since they were last taken, those first that have waited longest; at most `limit`. */
  take(limit = Number.POSITIVE_INFINITY): RowChange[] {
    const changes: RowChange[] = []
    while (changes.length < limit) {
      const object = this.unsaved.shift()
      if (object === undefined) break
      changes.push(this.changeOf(object))
    }
    return changes
  }

  /** Changed rows that will hardly change again soon. */
  takeFinished(): RowChange[] {
    const changes: RowChange[] = []
    for (const object of this.finished) {
      if ((object.flags & unsavedFlag) === 0) continue
      this.unsaved.remove(object)
      changes.push(this.changeOf(object))
    }
    this.finished.clear()
    return changes
  }

  /** 16 hexadecimal digits: equal states have equal ones. O(changes since the last call), and bounded by `unhashedMax`. */
  hash(): string {
    for (let object = this.unhashed.shift(); object !== undefined; object = this.unhashed.shift())
      this.hashOne(object)
    return hexOf({ a: this.sumA, b: this.sumB })
  }

  /** Of an object that has left the unsaved ones. */
  private changeOf(object: Stored): RowChange {
    const { flags } = object
    const [kind, key] = [object.rowKind(), object.rowKey()]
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

  /** An object that has left the unhashed ones. */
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
