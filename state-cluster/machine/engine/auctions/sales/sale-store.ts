/** The sales of a group with their indexes, and the bidders who are blocked from all sales. */

import type { Plain } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId, placeOfLot } from '../../../../../protocol/sales/lots.ts'
import { type Changes, DroppedRows, Stored } from '../../../core/changes.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { mergeAfter, OrderedSet } from '../../../core/ordered-set.ts'
import type { Auction } from '../auction.ts'
import type { Arrangement } from './arrangement.ts'
import { type Draft, LotRow } from './lot-row.ts'
import {
  type Block,
  blockKind,
  blockRow,
  type Deposit,
  type Paddle,
  type Sale,
  type Sender,
} from './sales.ts'
import type { SaleTask } from './whole-sale/task.ts'

/** Records that a bidder is blocked from all sales. */
class BlockRow extends Stored {
  readonly bidderId: SubjectId
  block: Block

  constructor(bidderId: SubjectId, block: Block) {
    super()
    this.bidderId = bidderId
    this.block = block
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.paddlesOf(this.bidderId))
    touched.add(keys.blocks)
  }

  rowKind(): number {
    return blockKind
  }

  rowKey(): string {
    return this.bidderId
  }

  rowValue(): readonly Plain[] {
    return blockRow.encode(this.block)
  }
}

const placeOfId = (id: AuctionId): string => placeOfLot(id.slice(id.indexOf(':') + 1))

export class Sales {
  /** Whether any paddle has `mayHaveCut`. */
  mayHaveCuts = false
  private readonly byId = new Map<SaleId, Sale>()
  /** By `place`. */
  private readonly places = new OrderedSet<string>()
  private readonly lots = new Map<AuctionId, LotRow>()
  /** The sales whose lots are being moved to their places. */
  private readonly arranging = new OrderedSet<SaleId>()
  private readonly busy = new OrderedSet<SaleId>()
  private paddleCount = 0
  private depositCount = 0
  private readonly blocks = new Map<SubjectId, BlockRow>()
  private readonly blockedIds = new OrderedSet<SubjectId>()
  /** The places of the sales that are being published. */
  private readonly publishing = new OrderedSet<string>()
  private readonly dropped: DroppedRows
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
    this.dropped = new DroppedRows(changes)
  }

  noteCut(paddle: Paddle): void {
    paddle.mayHaveCut = true
    this.mayHaveCuts = true
  }

  /** Call when a paddle's limit may leave more or less than before, but its row stays as it is (affected-paddles.ts). */
  measureAgain(paddle: Paddle): void {
    if (this.mayHaveCuts || paddle.sale.terms.showsAdvanceBids) this.changes.affect(paddle)
  }

  get size(): number {
    return this.byId.size
  }

  /** Lots, paddles and deposits of all sales. */
  get rowCount(): number {
    return this.lots.size + this.paddleCount + this.depositCount
  }

  get(id: SaleId): Sale | undefined {
    return this.byId.get(id)
  }

  /** The sale of an auction that is a lot; `undefined` also where the sale was removed. */
  ofLot({ id, lot }: Auction): Sale | undefined {
    const found = lot === undefined ? undefined : lotOfId(id)
    return found === undefined ? undefined : this.byId.get(found.saleId)
  }

  /** The paddles of the parties that a person belongs to, in all sales. */
  listLinked(personId: SubjectId): Paddle[] {
    const found: Paddle[] = []
    for (const sale of this.byId.values()) {
      const paddle = sale.hasLinks ? sale.paddleOf(personId) : undefined
      if (paddle?.link !== undefined) found.push(...paddle.party)
    }
    return found
  }

  /** Like `get`, but a draft is found only for its staff. */
  getFor(id: SaleId, sender: Sender): Sale | undefined {
    const sale = this.byId.get(id)
    return sale?.stage === 'draft' && !sale.hasStaff(sender) ? undefined : sale
  }

  /** `undefined` unless the lot exists and is not published yet. */
  draftOf(id: AuctionId): Draft | undefined {
    return this.lots.get(id)?.draft
  }

  setStage(sale: Sale, stage: Sale['stage']): void {
    sale.stage = stage
    if (stage === 'publishing') this.publishing.add(sale.place)
    else this.publishing.delete(sale.place)
    this.changes.touch(sale)
  }

  /** Oldest first. */
  beingPublished(): Sale[] {
    return mergeAfter([this.publishing], undefined, this.publishing.size).map((place) => this.at(place))
  }

  add(fresh: Sale): void {
    const sale = this.dropped.revive(fresh)
    this.index(sale)
    this.changes.touch(sale)
  }

  addPaddle(fresh: Paddle): Paddle {
    const paddle = this.dropped.revive(fresh)
    paddle.sale.addPaddle(paddle)
    this.paddleCount++
    this.changes.touch(paddle)
    this.changes.keys.add(keys.paddleCounts)
    return paddle
  }

  addDeposit(fresh: Deposit): void {
    const deposit = this.dropped.revive(fresh)
    deposit.paddle.sale.addDeposit(deposit)
    this.depositCount++
    this.changes.touch(deposit)
  }

  /** Adds a lot, or replaces its draft. Without a draft, the lot must be an auction. */
  setLot(sale: Sale, id: AuctionId, draft?: Draft): void {
    const row = this.lots.get(id) ?? this.dropped.revive(new LotRow(id))
    row.draft = draft
    this.indexLot(sale, row)
    this.changes.touch(row)
  }

  /** Deletes a draft lot. */
  deleteLot(sale: Sale, id: AuctionId): void {
    sale.lots.delete(placeOfId(id))
    sale.drafts.delete(placeOfId(id))
    this.dropped.drop(this.lots.get(id) as LotRow)
    this.lots.delete(id)
  }

  /** Deletes a sale with its paddles and deposits. Its lots remain as auctions. */
  remove(sale: Sale): void {
    this.byId.delete(sale.id)
    this.places.delete(sale.place)
    this.arranging.delete(sale.id)
    this.dropped.drop(sale)
    for (const paddle of sale.paddles) this.dropped.drop(paddle)
    this.paddleCount -= sale.paddles.length
    for (const deposit of sale.deposits) this.dropped.drop(deposit)
    this.depositCount -= sale.deposits.length
    for (const row of this.lotsOf(sale)) {
      this.lots.delete(row.id)
      this.dropped.drop(row)
    }
  }

  setArrangement(sale: Sale, next: Arrangement): void {
    sale.arrangement = next
    if (next.work === undefined) this.arranging.delete(sale.id)
    else this.arranging.add(sale.id)
    this.changes.touchQuietly(sale)
  }

  /** The next sale, in order of ids, whose lots are not all in their places. */
  nextUnarranged(after?: Sale): Sale | undefined {
    const id = this.arranging.firstAfter(after?.id)
    return id && this.byId.get(id)
  }

  setEvening(sale: Sale, evening: Sale['evening']): void {
    sale.evening = evening
    this.changes.touchQuietly(sale)
    this.changes.keys.add(keys.evening(sale.id))
  }

  setTask(sale: Sale, task: SaleTask): void {
    sale.task = task
    if (task.isDone) this.busy.delete(sale.id)
    else this.busy.add(sale.id)

    // A close changes only lots. The sale's key would run every guest's own reads again, with each step.
    if (task.action === 'close') this.changes.touchQuietly(sale)
    else this.changes.touch(sale)
  }

  /** The sales that have an unfinished task, in order of ids. */
  listBusy(): Sale[] {
    return mergeAfter([this.busy], undefined, this.busy.size).map((id) => this.byId.get(id) as Sale)
  }

  get blockedCount(): number {
    return this.blocks.size
  }

  blockOf(bidderId: SubjectId): Block | undefined {
    return this.blocks.get(bidderId)?.block
  }

  /** Returns up to `limit` ids of blocked bidders in order, starting after `bidderId`. */
  blockedAfter(bidderId: SubjectId | undefined, limit: number): SubjectId[] {
    return mergeAfter([this.blockedIds], bidderId, limit)
  }

  block(bidderId: SubjectId, block: Block): void {
    const row = this.blocks.getOrInsertComputed(bidderId, () =>
      this.dropped.revive(new BlockRow(bidderId, block)),
    )
    row.block = block
    this.blockedIds.add(bidderId)
    this.changes.touch(row)
  }

  unblock(bidderId: SubjectId): void {
    const row = this.blocks.get(bidderId)
    if (row === undefined) return
    this.blocks.delete(bidderId)
    this.blockedIds.delete(bidderId)
    this.dropped.drop(row)
  }

  /** Returns up to `limit` sales, oldest first, starting after the sort key `place`. */
  after(place: string | undefined, limit: number): Sale[] {
    return mergeAfter([this.places], place, limit).map((one) => this.at(one))
  }

  private at(place: string): Sale {
    return this.byId.get(place.slice(16) as SaleId) as Sale
  }

  *rows(): Generator<Stored> {
    for (const sale of this.after(undefined, this.size)) {
      yield sale
      yield* sale.paddles
      yield* this.lotsOf(sale)
      yield* sale.deposits
    }
    for (const id of this.blockedAfter(undefined, this.blockedCount)) yield this.blocks.get(id) as BlockRow
  }

  private lotsOf(sale: Sale): LotRow[] {
    return sale.lotsAfter(undefined, sale.lots.size).map((id) => this.lots.get(id) as LotRow)
  }

  load(sale: Sale): void {
    this.index(sale)
    this.changes.load(sale)
  }

  loadPaddle(paddle: Paddle): void {
    paddle.sale.addPaddle(paddle)
    this.paddleCount++
    this.changes.load(paddle)
  }

  loadDeposit(deposit: Deposit): void {
    deposit.paddle.sale.addDeposit(deposit)
    this.depositCount++
    this.changes.load(deposit)
  }

  loadLot(sale: Sale, row: LotRow): void {
    this.indexLot(sale, row)
    this.changes.load(row)
  }

  loadBlock(bidderId: SubjectId, block: Block): void {
    const row = new BlockRow(bidderId, block)
    this.blocks.set(bidderId, row)
    this.blockedIds.add(bidderId)
    this.changes.load(row)
  }

  private index(sale: Sale): void {
    this.byId.set(sale.id, sale)
    this.places.add(sale.place)
    if (sale.arrangement?.work !== undefined) this.arranging.add(sale.id)
    if (sale.isBusy) this.busy.add(sale.id)
    if (sale.stage === 'publishing') this.publishing.add(sale.place)
  }

  private indexLot(sale: Sale, row: LotRow): void {
    const place = placeOfId(row.id)
    sale.lots.add(place)
    if (row.draft === undefined) sale.drafts.delete(place)
    else sale.drafts.add(place)
    this.lots.set(row.id, row)
  }
}
