/**
 * Interns strings, tag lists, increment tables and soft-close terms, so that a million auctions share equal
 * values.
 *
 * Each cache has a size limit and is cleared when full; existing auctions keep sharing their values. Nothing
 * here is stored or affects a decision.
 *
 * Source: docs/internals/design.md "What must never happen", bounded.
 */
import { flattenTable, type IncrementBand, type IncrementTable } from '../../../../protocol/money.ts'
import type { SoftClose } from './commands.ts'

class Table<Value> {
  private readonly byKey = new Map<string, Value>()
  private readonly sizeMax: number

  constructor(sizeMax: number) {
    this.sizeMax = sizeMax
  }

  share(key: string, value: Value): Value {
    const known = this.byKey.get(key)
    if (known !== undefined) return known
    if (this.byKey.size >= this.sizeMax) this.byKey.clear()
    this.byKey.set(key, value)
    return value
  }
}

function isSameBand(one: IncrementBand, other: IncrementBand): boolean {
  return one.from === other.from && one.step === other.step && one.stepBasisPoints === other.stepBasisPoints
}

function areEqual(one: IncrementTable, other: IncrementTable): boolean {
  if (one === other) return true
  if (one.length !== other.length) return false
  for (let i = 0; i < one.length; i++)
    if (!isSameBand(one[i] as IncrementBand, other[i] as IncrementBand)) return false
  return true
}

const flatTables = new WeakMap<IncrementTable, readonly number[]>()

/** A memoised `flattenTable`, for tables that many auctions share. */
export function flatOf(table: IncrementTable): readonly number[] {
  let flat = flatTables.get(table)
  if (flat === undefined) {
    flat = flattenTable(table)
    flatTables.set(table, flat)
  }
  return flat
}

export class Interned {
  private readonly texts = new Table<string>(16_384)
  private readonly tagLists = new Table<readonly string[]>(4_096)
  private readonly increments = new Table<IncrementTable>(256)
  /** Most auctions use the same table, so the last one is compared first. */
  private lastTable: IncrementTable | undefined = undefined
  private readonly softCloses = new Table<SoftClose>(256)

  text<Text extends string>(text: Text): Text {
    return this.texts.share(text, text) as Text
  }

  tags(tags: readonly string[]): readonly string[] {
    return this.tagLists.share(tags.join('\u0000'), tags)
  }

  table(table: IncrementTable): IncrementTable {
    if (this.lastTable === undefined || !areEqual(table, this.lastTable))
      this.lastTable = this.increments.share(flattenTable(table).join(), table)
    return this.lastTable
  }

  softClose(softClose: SoftClose): SoftClose {
    const { windowMs, extensionMs, limit, anyBid } = softClose
    return this.softCloses.share(`${windowMs}:${extensionMs}:${limit}:${anyBid}`, softClose)
  }
}
