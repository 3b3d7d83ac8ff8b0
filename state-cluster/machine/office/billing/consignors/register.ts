/**
 * The register of consignors: their terms, and the names and codes by which a lot's `consignor` field finds them.
 *
 * The first group has the original. Servers copy it to the other groups, so that a hammer needs only its own group. Names
 * are in rows, never in events, and are removed when the person is erased.
 *
 * Source: docs/internals/spec.md CONSIGN1, CONSIGN2.
 */
import {
  added,
  count,
  id,
  integer,
  list,
  mark,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { askedLotsMax } from '../../../../../protocol/limits.ts'
import { platformId } from '../../../../../protocol/office/billing/marketplace-terms.ts'
import { applyBands, basisPointsMax, premiumBandsMax } from '../../../../../protocol/sales/charges.ts'
import { type Changes, Stored } from '../../../core/changes.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { mergeAfter, OrderedSet } from '../../../core/ordered-set.ts'
import { foldWords, nameKey } from '../../../engine/buyers/contact.ts'

export const consignorKind = 250
/** The current name and the latest former ones, which lots that were entered earlier may still use. */
export const namesKept = 4

export const commissionTerms = record('commission', {
  bands: list(record('band', { from: count, basisPoints: integer(0, basisPointsMax) }), premiumBandsMax),
  minimum: optional(count),
})
export type CommissionTerms = ValueOf<typeof commissionTerms>

/** key: the person's id */
export const consignorRecord = record('consignor', {
  id: id<SubjectId>(),
  /** The seller in whose sales this consignor is found. Absent: the auction house's own, found in every sale. */
  ownerId: optional(id<SubjectId>()),
  /** Rises by one with each change. */
  version: count,
  /**
   * Identifies the request that entered this consignor, so that a retry finds the entry. Once an operator has vouched for a
   * marketplace's seller, it is `vouched`.
   */
  origin: id(),
  /** The current name comes first. Empty once the person is erased. */
  names: list(text(512), namesKept),
  code: optional(text(64)),
  terms: commissionTerms,
  /** The consignor who is the same person, after their records were merged. */
  mergedInto: added(id<SubjectId>()),
  /** The platform fee applies to this seller. In the entry `platformId`: there is a fee. */
  inMarketplace: added(mark),
  /**
   * The lots that did not follow the latest change of code or name. Each Raft group has a copy of this record, and
   * may get the change late. With the ids in the record, every group releases the same lots.
   */
  leftLotIds: added(list(id<AuctionId>(), askedLotsMax)),
})
export type Consignor = ValueOf<typeof consignorRecord>

/** The bands work as those of a buyer's premium. The commission never exceeds the price. */
export function computeCommission({ bands, minimum = 0 }: CommissionTerms, price: number): number {
  return Math.min(price, Math.max(minimum, applyBands(bands, price)))
}

export function isSameTerms(one: CommissionTerms | undefined, other: CommissionTerms): boolean {
  const spell = (terms: CommissionTerms): string => JSON.stringify(commissionTerms.encode(terms))
  return one !== undefined && spell(one) === spell(other)
}

const codeKey = (code: string): string => foldWords(code).join(' ')

const isCodeOf = ({ code }: Consignor, text: string): boolean =>
  code !== undefined && codeKey(code) === codeKey(text)

/** Whether the text is the consignor's code or current name. */
export const isCurrentText = (consignor: Consignor, text: string): boolean =>
  isCodeOf(consignor, text) || consignor.names.slice(0, 1).some((name) => nameKey(name) === nameKey(text))

const listKeys = ({ code, names }: Consignor): string[] => [
  ...(code === undefined ? [] : [`code ${codeKey(code)}`]),
  ...new Set(names.map((name, at) => `${at === 0 ? 'name' : 'former'} ${nameKey(name)}`)),
]

class ConsignorRow extends Stored {
  consignor: Consignor

  constructor(consignor: Consignor) {
    super()
    this.consignor = consignor
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.consignors)
  }

  rowKind(): number {
    return consignorKind
  }

  rowKey(): string {
    return this.consignor.id
  }

  rowValue(): readonly Plain[] {
    return consignorRecord.encode(this.consignor)
  }
}

export class Register {
  private readonly byId = new Map<SubjectId, ConsignorRow>()
  private readonly ids = new OrderedSet<SubjectId>()
  /** By owner and key. */
  private readonly byKey = new Map<string, readonly Consignor[]>()
  private readonly counts = new Map<SubjectId | undefined, number>()
  private readonly changes: Changes
  /** The sum of all versions. A copy is up to date if its sum equals that of the original. */
  revision = 0
  /** The same sum, over only the marketplace's sellers and its fee. */
  sellersRevision = 0

  constructor(changes: Changes) {
    this.changes = changes
  }

  get size(): number {
    return this.byId.size
  }

  countOf(ownerId: SubjectId | undefined): number {
    return this.counts.get(ownerId) ?? 0
  }

  get(consignorId: SubjectId): Consignor | undefined {
    return this.byId.get(consignorId)?.consignor
  }

  /** In order of ids. */
  after(consignorId: SubjectId | undefined, limit: number): Consignor[] {
    return mergeAfter([this.ids], consignorId, limit).map((one) => this.get(one) as Consignor)
  }

  /**
   * Finds who a lot's text names, in a sale that `staff` lead. A code wins over a name, a name over a former name, and the
   * staff's own consignor over the auction house's. More than one result means that the text is ambiguous.
   */
  match(given: string, staff: readonly SubjectId[]): readonly Consignor[] {
    if (this.size === 0) return []
    const name = nameKey(given)
    for (const owners of [[...new Set(staff)], [undefined]])
      for (const key of [`code ${codeKey(given)}`, `name ${name}`, `former ${name}`]) {
        const found = owners.flatMap((ownerId) => this.find(ownerId, key))
        if (found.length > 0) return found
      }
    return []
  }

  /** Names the field that makes a consignor indistinguishable from another one of the same owner. */
  findClash({ code, id: own, names: [name], ownerId }: Consignor): 'code' | 'name' | undefined {
    const isTaken = (key: string): boolean => this.find(ownerId, key).some((other) => other.id !== own)
    if (name === undefined) return undefined
    if (code !== undefined)
      return isTaken(`code ${codeKey(code)}`) || isTaken(`name ${nameKey(code)}`) ? 'code' : undefined
    // The first of two namesakes may have no code, and must still be editable.
    const isOwnName = this.find(ownerId, `name ${nameKey(name)}`).some(
      (one) => one.id === own && one.code === undefined,
    )
    return !isOwnName && (isTaken(`name ${nameKey(name)}`) || isTaken(`code ${codeKey(name)}`))
      ? 'name'
      : undefined
  }

  set(consignor: Consignor): void {
    this.changes.touch(this.index(consignor))
  }

  load(value: readonly unknown[]): void {
    this.changes.load(this.index(consignorRecord.decode(value)))
  }

  rows(): Stored[] {
    return mergeAfter([this.ids], undefined, this.size).map((one) => this.byId.get(one) as ConsignorRow)
  }

  private find(ownerId: SubjectId | undefined, key: string): readonly Consignor[] {
    return this.byKey.get(`${ownerId ?? ''} ${key}`) ?? []
  }

  private index(consignor: Consignor): ConsignorRow {
    const known = this.byId.get(consignor.id)
    if (known !== undefined) this.tally(known.consignor, -1)
    const row = known ?? new ConsignorRow(consignor)
    row.consignor = consignor
    this.byId.set(consignor.id, row)
    this.ids.add(consignor.id)
    this.tally(consignor, 1)
    return row
  }

  private tally(consignor: Consignor, sign: 1 | -1): void {
    const { ownerId, version } = consignor
    this.revision += sign * version
    if (consignor.inMarketplace || consignor.id === platformId) this.sellersRevision += sign * version
    this.counts.set(ownerId, this.countOf(ownerId) + sign)
    for (const key of listKeys(consignor)) {
      const others = this.find(ownerId, key).filter((other) => other !== consignor)
      const all = sign === 1 ? [...others, consignor] : others
      if (all.length === 0) this.byKey.delete(`${ownerId ?? ''} ${key}`)
      else this.byKey.set(`${ownerId ?? ''} ${key}`, all)
    }
  }
}
