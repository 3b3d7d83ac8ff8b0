/**
 * The terms of an auction in memory, and their stored row.
 *
 * The oldest terms are copied and encoded by hand, because start-up does that a million times. All others come from
 * `addedTerms` in commands.ts and need no code here.
 *
 * Source: docs/internals/spec.md HASH1, HASH4.
 */
import {
  added,
  corrupt,
  count,
  flag,
  id,
  list,
  optional,
  type Plain,
  type RecordOf,
  record,
  text,
} from '../../../../lib/wire/codec.ts'
import { completeTerms, type OwnTerms } from '../../../../protocol/auctions/formats.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount, IncrementTable } from '../../../../protocol/money.ts'
import { Stored } from '../../core/changes.ts'
import { bookIdOfAuction } from '../../core/home-ids.ts'
import { keys, reportListing, reportLot, type TouchedKeys } from '../../core/keys.ts'
import { increments } from '../house/increments.ts'
import { type AuctionTerms, addedTerms, ownTerms, type SoftClose, softClose } from './commands.ts'
import { type Revision, revision } from './edits/revision.ts'
import type { Format } from './formats/format.ts'
import { formatOf } from './formats/registry.ts'
import { flatOf, type Interned } from './interned.ts'

export const termsKind = 64

const { hidesReserve, lotTerms, ...laterTerms } = addedTerms
const tailShape = { own: added(ownTerms), hidesReserve, lotTerms, revision: added(revision), ...laterTerms }
const tail = record('terms', tailShape)

/** key: auction id */
const termsShape = {
  ordinal: count,
  sellerId: id<SubjectId>(),
  title: text(),
  tags: list(text()),
  format: text(),
  currency: text(),
  openingBid: count,
  durationMs: count,
  reserve: optional(count),
  buyNow: optional(count),
  increments,
  softClose: optional(softClose),
  item: optional(text()),
  bidsOnLadder: flag,
  ...tailShape,
}
export const termsRow = record('terms', termsShape)

type AddedTerms = RecordOf<typeof addedTerms>
const addedNames = Object.keys(addedTerms) as readonly (keyof AddedTerms)[]

/** A base class that declares the added terms, without code for them. */
const StoredWithAddedTerms = Stored as abstract new () => Stored & AddedTerms

export class Terms extends StoredWithAddedTerms {
  readonly id: AuctionId
  /** Order of creation in the group: 1, 2, 3 … */
  readonly ordinal: number
  readonly sellerId: SubjectId
  readonly title: string
  readonly tags: readonly string[]
  readonly format: Format
  readonly currency: string
  readonly openingBid: Amount
  readonly durationMs: number
  readonly reserve: Amount | undefined
  readonly buyNow: Amount | undefined
  readonly increments: IncrementTable
  readonly bidsOnLadder: boolean
  readonly softClose: SoftClose | undefined
  readonly item: string | undefined
  /** The format-specific terms, with defaults filled in. Absent if the format has none. */
  readonly own: OwnTerms | undefined
  /** Absent until the first edit. */
  readonly revision: Revision | undefined

  /** Throws `CodecError` for an unknown format. */
  constructor(interned: Interned, id: AuctionId, row: RecordOf<typeof termsShape>) {
    super()
    const own = row.own && completeTerms(row.format, row.own)
    this.id = id
    this.ordinal = row.ordinal
    this.sellerId = interned.text(row.sellerId)
    this.title = row.title
    this.tags = interned.tags(row.tags)
    this.format = formatOf(row.format, own) ?? corrupt(`terms: format ${row.format} is not known`)
    this.currency = interned.text(row.currency)
    this.openingBid = row.openingBid
    this.durationMs = row.durationMs
    this.reserve = row.reserve
    this.buyNow = row.buyNow
    this.increments = interned.table(row.increments)
    this.bidsOnLadder = row.bidsOnLadder
    this.softClose = row.softClose && interned.softClose(row.softClose)
    this.item = row.item
    this.own = own
    this.revision = row.revision
    // Absent terms are set too, so that all objects have the same hidden class.
    for (const name of addedNames) (this as Record<keyof AddedTerms, unknown>)[name] = row[name]
  }

  /** Builds the stored form of a seller's valid terms. */
  static of(
    interned: Interned,
    id: AuctionId,
    terms: AuctionTerms,
    facts: Pick<RecordOf<typeof termsShape>, 'ordinal' | 'revision' | 'sellerId'>,
  ): Terms {
    const bidsOnLadder = terms.bidsOnLadder === true
    return new Terms(interned, id, { ...terms, ...facts, bidsOnLadder, own: terms.formatTerms ?? {} })
  }

  /** 1 at creation, and one more with each edit. */
  get version(): number {
    return this.revision?.version ?? 1
  }

  /** The terms as a seller would give them, without an opening time. */
  asRequested(): AuctionTerms {
    const { ordinal, sellerId, revision, bidsOnLadder, own, ...same } = termsRow.decode(this.rowValue())
    return { ...same, ...(bidsOnLadder && { bidsOnLadder }), ...(own && { formatTerms: own }) }
  }

  reportKeys(touched: TouchedKeys): void {
    reportLot(touched, this.id)
    reportListing(touched, this.id)
    if (this.revision !== undefined) touched.add(keys.corrections)
    if (bookIdOfAuction(this.id) === this.id) touched.add(keys.sale(this.id))
  }

  rowKind(): number {
    return termsKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    return [
      this.ordinal,
      this.sellerId,
      this.title,
      this.tags,
      this.format.name,
      this.currency,
      this.openingBid,
      this.durationMs,
      this.reserve ?? null,
      this.buyNow ?? null,
      flatOf(this.increments),
      this.softClose === undefined ? null : softClose.encode(this.softClose),
      this.item ?? null,
      this.bidsOnLadder,
      ...tail.encode(this as RecordOf<typeof tailShape>),
    ]
  }
}
