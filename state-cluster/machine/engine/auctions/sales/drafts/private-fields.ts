/**
 * The private fields of lots and auctions, such as the consignor or the cost.
 *
 * They have rows of their own, which no event copies, so they never reach the history or the ledger. A row therefore stays
 * in the state when its auction is archived, and is deleted when the auction's history is removed.
 *
 * Source: docs/internals/spec.md DRAFT6, CONSIGN9, CONSIGN13.
 */
import {
  added,
  count,
  id,
  list,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../../protocol/ids.ts'
import { type Changes, DroppedRows, Stored } from '../../../../core/changes.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../../core/domain.ts'
import { bookIdOfAuction } from '../../../../core/home-ids.ts'
import { keys, type TouchedKeys } from '../../../../core/keys.ts'
import { OrderedSet } from '../../../../core/ordered-set.ts'
import { nameKey } from '../../../buyers/contact.ts'
import { type PrivateFields, privateFields } from '../../commands.ts'

export const privateKind = 192

const formerTextsMax = 8
/** The texts that rewrites have replaced in a lot's field `consignor`, oldest first. Needs the feature `counted_book`. */
export const formerTexts = list(text(), formerTextsMax)

/** key: auction id. `endedPosition` is copied from the auction once that is archived. */
const privateRow = record('private fields', {
  fields: privateFields,
  endedPosition: added(count),
  /** The consignor whom the field `consignor` has named. It lasts until that field is edited. */
  consignorId: added(id<SubjectId>()),
  /** These also last until that field is edited. */
  formerTexts: added(formerTexts),
})

/** The heading is matched in any case, because the API takes headings as they are given. */
const namesConsignor = ([heading, text]: PrivateFields[number]): boolean =>
  /^consignor$/i.test(heading) && text.trim() !== ''

export function readConsignorText(fields: PrivateFields): string | undefined {
  return fields.find(namesConsignor)?.[1].trim()
}

class PrivateRow extends Stored {
  readonly id: AuctionId
  readonly value: ValueOf<typeof privateRow>

  constructor(id: AuctionId, value: ValueOf<typeof privateRow>) {
    super()
    this.id = id
    this.value = value
  }

  get endedPosition(): number {
    return this.value.endedPosition ?? 0
  }

  /** Present if the lot names a consignor. */
  get consignorKey(): string | undefined {
    const text = readConsignorText(this.value.fields)
    return text && nameKey(text)
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.catalogue(bookIdOfAuction(this.id)))
  }

  rowKind(): number {
    return privateKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    return privateRow.encode(this.value)
  }
}

/** Approximates the memory of a row and of each field in it, in characters. */
const overhead = { row: 200, field: 40 }

const measure = (fields: PrivateFields): number =>
  fields.length === 0
    ? 0
    : fields.reduce(
        (sum, [heading, text]) => sum + overhead.field + heading.length + text.length,
        overhead.row,
      )

const endsBefore = (one: PrivateRow, other: PrivateRow): boolean =>
  one.endedPosition < other.endedPosition || (one.endedPosition === other.endedPosition && one.id < other.id)

export class PrivateRows {
  private readonly byId = new Map<AuctionId, PrivateRow>()
  /** The rows of archived auctions, in the order in which their history is removed. */
  private readonly archived = new OrderedSet<PrivateRow>(endsBefore)
  /** The ids of the rows that have a `consignorKey`, in order and by that key. */
  private readonly consigned = new OrderedSet<AuctionId>()
  private readonly byConsignorKey = new Map<string, Set<AuctionId>>()
  private readonly dropped: DroppedRows
  private readonly changes: Changes
  /** The size of all rows, in characters. */
  length = 0

  constructor(changes: Changes) {
    this.changes = changes
    this.dropped = new DroppedRows(changes)
  }

  get(id: AuctionId): PrivateFields {
    return this.byId.get(id)?.value.fields ?? []
  }

  /** Replaces all fields. An empty list deletes the row. Pass `endedPosition` if the auction is archived. */
  set(id: AuctionId, fields: PrivateFields, endedPosition?: number): void {
    const isSameText = readConsignorText(fields) === readConsignorText(this.get(id))
    const { consignorId, formerTexts } = (isSameText ? this.byId.get(id)?.value : undefined) ?? {}
    this.replace(id, {
      fields,
      ...(endedPosition && { endedPosition }),
      ...(consignorId && { consignorId }),
      ...(formerTexts && { formerTexts }),
    })
  }

  /** Gives a new lot the fields and the consignor of another. */
  copy(fromId: AuctionId, toId: AuctionId): void {
    this.set(toId, this.get(fromId))
    this.bindConsignor(toId, this.findBoundConsignor(fromId))
    this.inheritFormerTexts(toId, this.findFormerTexts(fromId))
  }

  findFormerTexts(id: AuctionId): readonly string[] | undefined {
    return this.byId.get(id)?.value.formerTexts
  }

  /** For a lot that has just been created from another. */
  inheritFormerTexts(id: AuctionId, formerTexts: readonly string[] | undefined): void {
    const value = this.byId.get(id)?.value
    if (value !== undefined && formerTexts !== undefined) this.replace(id, { ...value, formerTexts })
  }

  findBoundConsignor(id: AuctionId): SubjectId | undefined {
    return this.byId.get(id)?.value.consignorId
  }

  /** Does nothing without a consignor, or for a lot that names none. */
  bindConsignor(id: AuctionId, consignorId: SubjectId | undefined): void {
    const value = this.byId.get(id)?.value
    if (value === undefined || consignorId === undefined || consignorId === value.consignorId) return
    if (readConsignorText(value.fields) !== undefined) this.replace(id, { ...value, consignorId })
  }

  /** Lets the lot's text decide again whose lot it is. */
  unbindConsignor(id: AuctionId): void {
    const value = this.byId.get(id)?.value
    if (value?.consignorId === undefined) return
    const { consignorId: _, ...unbound } = value
    this.replace(id, unbound)
  }

  /** Gives a lot that names a consignor another text, and binds it to the consignor whom that text stands for. */
  rewriteConsignor(id: AuctionId, text: string, consignorId: SubjectId): void {
    const value = this.byId.get(id)?.value
    const named = value?.fields.find(namesConsignor)
    if (value === undefined || named === undefined) return
    const fields = value.fields.map((field) => (field === named ? ([field[0], text] as const) : field))

    // The oldest text always stays, because the lot's first file has it.
    const formerTexts = [...(value.formerTexts ?? []), named[1].trim()].filter((former) => former !== text)
    if (formerTexts.length > formerTextsMax) formerTexts.splice(1, 1)
    this.replace(id, { ...value, fields, consignorId, formerTexts })
  }

  /** The lots whose Consignor field matches this name or code, sorted by id. */
  listNaming(nameOrCode: string): AuctionId[] {
    return [...(this.byConsignorKey.get(nameKey(nameOrCode)) ?? [])].sort()
  }

  /** The next lot that has a consignor's field, in order of ids. */
  findConsignedAfter(id: AuctionId | undefined): AuctionId | undefined {
    return this.consigned.firstAfter(id)
  }

  /** Deletes up to `limit` rows whose auctions ended at or before this position. */
  removeUpTo(position: number, limit: number): void {
    for (let left = limit; left > 0; left--) {
      const first = this.archived.firstAfter(undefined)
      if (first === undefined || first.endedPosition > position) return
      this.set(first.id, [])
    }
  }

  load(id: AuctionId, value: readonly unknown[]): void {
    const row = new PrivateRow(id, privateRow.decode(value))
    this.index(row)
    this.changes.load(row)
  }

  rows(): PrivateRow[] {
    return [...this.byId.values()].sort((one, other) => (one.id < other.id ? -1 : 1))
  }

  private replace(id: AuctionId, value: PrivateRow['value']): void {
    const old = this.byId.get(id)
    if (old !== undefined) this.drop(old)
    if (value.fields.length === 0) return
    const row = this.dropped.revive(new PrivateRow(id, value))
    this.index(row)
    this.changes.touch(row)
  }

  private drop(row: PrivateRow): void {
    const { consignorKey } = row
    if (consignorKey !== undefined) {
      const namesakes = this.byConsignorKey.get(consignorKey)
      namesakes?.delete(row.id)
      if (namesakes?.size === 0) this.byConsignorKey.delete(consignorKey)
      this.consigned.delete(row.id)
    }

    this.byId.delete(row.id)
    this.archived.delete(row)
    this.length -= measure(row.value.fields)
    this.dropped.drop(row)
  }

  private index(row: PrivateRow): void {
    const { consignorKey } = row
    if (consignorKey !== undefined) {
      this.byConsignorKey.getOrInsertComputed(consignorKey, () => new Set()).add(row.id)
      this.consigned.add(row.id)
    }

    this.byId.set(row.id, row)
    if (row.endedPosition > 0) this.archived.add(row)
    this.length += measure(row.value.fields)
  }
}

/** Whether the auction has exactly these fields. `undefined` stands for a request that does not name them. */
export function hasPrivate(
  { privates }: DomainState,
  id: AuctionId,
  fields: PrivateFields | undefined,
): boolean {
  return fields === undefined || JSON.stringify(privates.get(id)) === JSON.stringify(fields)
}

/** Rejects fields that the group has no capacity for. The server has checked the size of each auction's fields. */
export function refusePrivate(
  { limits, privates }: DomainState,
  id: AuctionId,
  fields: PrivateFields | undefined,
): Rejected | undefined {
  const growth = fields === undefined ? 0 : measure(fields) - measure(privates.get(id))
  return growth > 0 && privates.length + growth > limits.privateTotalMax
    ? { ok: false, code: 'limit_exceeded', field: 'private' }
    : undefined
}

/** Replaces the fields of an existing auction or draft, if the request names them. */
export function editPrivate(state: DomainState, id: AuctionId, fields: PrivateFields | undefined): void {
  if (fields === undefined || hasPrivate(state, id, fields)) return
  const { auctions, privates, sales } = state
  const isInState = auctions.inMemory(id) !== undefined || sales.draftOf(id) !== undefined
  privates.set(id, fields, isInState ? undefined : auctions.get(id)?.endedPosition)
}

/** Runs at the end of each entry, after auctions have been archived and removed. */
export function followArchive(context: ApplyContext): void {
  const { auctions, limits, privates, retention } = context.state
  if (privates.length === 0) return
  for (const [id, { endedPosition }] of auctions.justArchived)
    privates.set(id, privates.get(id), endedPosition)
  const { position } = retention.removed
  if (position > 0)
    context.runJob({ name: 'remove_history' }, () =>
      privates.removeUpTo(position, limits.archivedRowsPerEntry),
    )
}
