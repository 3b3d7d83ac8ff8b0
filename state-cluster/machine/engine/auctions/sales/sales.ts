/**
 * A sale, its paddles and their deposits, with the rows that store them.
 *
 * A sale has terms that apply to all its lots, an ordered list of lots, and a paddle for each bidder. A lot
 * is an ordinary auction whose id names its sale (protocol/sales/lots.ts).
 *
 * Invariant: a paddle's `place` is its index in `paddles` + 1. Its `claims` cover the unfinished lots on
 * which it has bid; they are derived from the auctions and are not stored.
 * Source: docs/internals/spec.md SALE1 to SALE6, PADDLE1 to PADDLE8.
 */

import {
  added,
  type Codec,
  corrupt,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { Charges } from '../../../../../protocol/sales/charges.ts'
import { isLotNumber, lotIdOf, numberAtPlace, placeOfLot } from '../../../../../protocol/sales/lots.ts'
import { Stored } from '../../../core/changes.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { mergeAfter, OrderedSet } from '../../../core/ordered-set.ts'
import type { Auction } from '../auction.ts'
import { listedAs } from '../commands.ts'
import { type Arrangement, arrangement } from './arrangement.ts'
import {
  depositKind as depositWord,
  type PaddleStatus,
  paddleStatus,
  type SaleTerms,
  saleTerms,
} from './commands.ts'
import { type Evening, evening } from './evening.ts'
import {
  type Gap,
  gap,
  type Postponed,
  type Postponement,
  postponed,
  postponement,
  type SaleTask,
  saleTask,
  type ToldTime,
  toldTime,
} from './whole-sale/task.ts'

export const saleKind = 112
export const paddleKind = 113
export const depositKind = 115
export const blockKind = 116

const lotNumber: Codec<string> = {
  encode: (number) => number,
  decode: (value) =>
    typeof value === 'string' && isLotNumber(value) ? value : corrupt('not the number of a lot'),
}

/** A sale that has no stage is published, with all its lots. */
export const saleStage = word({ draft: 1, publishing: 2 })

/** The latest time that servers lost most of the sale's bidders (owners/lost-room.ts). */
const roomLoss = record('loss of the room', {
  noticedMs: count,
  reports: list(record('lost bidders', { serverId: id<ServerId>(), bidders: count })),
  /** The end of the latest recovery time that a loss gave the sale, or 0. */
  heldUntilMs: count,
})
export type RoomLoss = ValueOf<typeof roomLoss>

/** key: sale id */
export const saleRow = record('sale', {
  sellerId: id<SubjectId>(),
  madeMs: count,
  terms: saleTerms,
  opened: added(count),
  lastOver: added(lotNumber),
  lastAutomatic: added(count),
  stage: added(saleStage),
  /** Absent: 1. */
  version: added(count),
  /** Absent: 1. */
  conditionsVersion: added(count),
  hadBids: added(mark),
  arrangement: added(arrangement),
  pausedAtMs: added(count),
  task: added(saleTask),
  lastSelfNumber: added(count),
  isHidden: added(mark),
  evening: added(evening),
  postponements: added(list(postponement)),
  toldTimes: added(list(toldTime)),
  postponed: added(postponed),
  lostBids: added(gap),
  roomLoss: added(roomLoss),
  comingUp: added(list(lotNumber)),
  lastCallMs: added(count),
  wasCalledOff: added(mark),
  listedAs,
})

export const acceptance = record('accepted conditions', { conditionsVersion: count, atMs: count })

/** Each field is the place of a paddle. */
const paddleLink = record('link', {
  /** The paddle that holds the party's number, status, limit and bill. It may be this one. */
  main: count,
  /** The same person's other record, into which this one was merged. */
  sameAs: optional(count),
  /** The former main paddle, until all of this one's purchases have come back from it. */
  left: optional(count),
})

/** key: sale id/place */
export const paddleRow = record('paddle', {
  bidderId: id<SubjectId>(),
  status: paddleStatus,
  limit: optional(count),
  won: count,
  /** Absent: the same as its place. */
  number: added(count),
  hasJoined: added(flag),
  hasOwnBid: added(mark),
  isTaxExempt: added(mark),
  hasAsked: added(mark),
  accepted: added(acceptance),
  link: added(paddleLink),
  insteadOf: added(count),
})

/** key: sale id/number */
export const depositRow = record('deposit', {
  /** The paddle's place. */
  paddle: count,
  kind: depositWord,
  amount: count,
  reference: text(),
  atMs: count,
})

/** key: bidder id */
export const blockRow = record('blocked bidder', { sinceMs: count, reason: optional(text()) })
export type Block = ValueOf<typeof blockRow>

export type Staffing = Pick<SaleTerms, 'auctioneers' | 'staff'>

export const listManagers = ({ staff = [] }: Staffing): SubjectId[] =>
  staff.filter(({ jobs }) => jobs.includes('manager')).map(({ id }) => id)

/** Whether the subject is the sale's seller, one of its auctioneers, or has a job in it. */
export function isLedBy(
  { sellerId, terms }: { readonly sellerId: SubjectId; readonly terms: Staffing },
  subject: SubjectId,
): boolean {
  return sellerId === subject || hasJob(terms, subject)
}

const hasJob = ({ auctioneers, staff = [] }: Staffing, subject: SubjectId): boolean =>
  auctioneers.includes(subject) || staff.some(({ id }) => id === subject)

/** Somebody who is no longer one of the house's people needs a job in the house's sale, even if they created it. A cataloguer sees no guests. */
export function showsGuestsTo(
  sale: Sale,
  staffId: SubjectId,
  standing: { readonly isOutsider?: true | undefined; readonly hasLeftEarlier?: true | undefined },
): boolean {
  const needsJob =
    sale.listedAs === undefined ? standing.hasLeftEarlier : sale.listedAs === 'house' && standing.isOutsider
  if (!needsJob && sale.sellerId === staffId) return true

  const { auctioneers, staff = [] } = sale.terms
  const jobs = staff.find(({ id }) => id === staffId)?.jobs ?? []
  return auctioneers.includes(staffId) || jobs.some((job) => job !== 'cataloguer')
}

/** A sale's sort key, which orders sales oldest first. */
export function placeOfSale({ id, madeMs }: { readonly id: SaleId; readonly madeMs: number }): string {
  return `${String(madeMs).padStart(16, '0')}${id}`
}

export interface Sender {
  readonly subject: SubjectId
  readonly operator: boolean
}

export class Sale extends Stored {
  readonly id: SaleId
  readonly sellerId: SubjectId
  /** Absent if the sale is from before the feature `own_sales`. */
  readonly listedAs: ValueOf<typeof listedAs>
  readonly madeMs: number
  terms: SaleTerms
  /** Only staff see a draft. A sale that is being published is public, but some of its lots are still drafts. */
  stage: ValueOf<typeof saleStage> | undefined
  /** Rises with each edit of the terms. */
  version: number
  /** Rises when the conditions or the charges of a published sale change. */
  conditionsVersion: number
  /** A lot has ended that had a public bid. */
  hadBids: true | undefined
  /** Change it only with `Sales.setArrangement`. */
  arrangement: Arrangement | undefined
  /** The sale and its ended lots are left out of public lists. */
  isHidden: true | undefined
  /** Staff have withdrawn all running lots at once. It stays set when a lot is reopened. Needs the feature `advance_bids`. */
  wasCalledOff: true | undefined
  /** When staff paused the whole sale. */
  pausedAtMs: number | undefined
  /** Change it only with `Sales.setTask`. */
  task: SaleTask | undefined
  evening: Evening | undefined
  roomLoss: RoomLoss | undefined
  /** The closes to which the sale may be moved back, oldest first. */
  postponements: readonly Postponement[] | undefined
  /** Only for the times that have since moved, by too little for a message. */
  toldTimes: readonly ToldTime[] | undefined
  postponed: Postponed | undefined
  /** The time whose bids may be missing, if the sale was running when its data was restored. */
  lostBids: Gap | undefined
  /** How many lots have opened; absent: none. */
  opened: number | undefined
  /** The number of the lot that ended last. Cleared when another lot opens. */
  lastOver: string | undefined
  /** The live lots that were last announced as coming up. Absent before the first call. Needs the feature `advance_bids`. */
  comingUp: readonly string[] | undefined
  /** When the auctioneer last called a live lot. It is set together with `comingUp`. */
  lastCallMs: number | undefined
  /** The last paddle number that was given automatically. Absent until staff choose a number: then it is the count of paddles. */
  lastAutomatic: number | undefined
  /** The last number that was given from the range `selfPaddlesFrom`. */
  lastSelfNumber: number | undefined
  /** The sort keys of the lots (protocol/sales/lots.ts). */
  readonly lots = new OrderedSet<string>()
  /** The sort keys of those lots that are not published yet. */
  readonly drafts = new OrderedSet<string>()
  /** In order of registration. */
  readonly paddles: Paddle[] = []
  /** Deposits received, refunded and forfeited, in order. */
  readonly deposits: Deposit[] = []
  private readonly byReference = new Map<string, Deposit>()
  private readonly byBidder = new Map<SubjectId, Paddle>()
  private readonly byNumber = new Map<number, Paddle>()
  private readonly numbers = new OrderedSet<number>()
  /** By the place of a main paddle: the paddles that are linked to it, in order of places. */
  readonly partners = new Map<number, readonly Paddle[]>()

  constructor(id: SaleId, row: ValueOf<typeof saleRow>) {
    super()
    const { lastAutomatic, lastOver, madeMs, opened, sellerId, terms } = row
    this.id = id
    this.sellerId = sellerId
    this.listedAs = row.listedAs
    this.madeMs = madeMs
    this.terms = terms
    this.stage = row.stage
    this.hadBids = row.hadBids
    this.version = row.version ?? 1
    this.conditionsVersion = row.conditionsVersion ?? 1
    this.arrangement = row.arrangement
    this.pausedAtMs = row.pausedAtMs
    this.task = row.task
    this.roomLoss = row.roomLoss
    this.evening = row.evening
    this.postponements = row.postponements
    this.toldTimes = row.toldTimes
    this.postponed = row.postponed
    this.lostBids = row.lostBids
    this.isHidden = row.isHidden
    this.opened = opened
    this.lastOver = lastOver
    this.comingUp = row.comingUp
    this.lastCallMs = row.lastCallMs
    this.wasCalledOff = row.wasCalledOff
    this.lastAutomatic = lastAutomatic
    this.lastSelfNumber = row.lastSelfNumber
  }

  get charges(): Charges {
    return this.terms.charges
  }

  /** Whether a change to the whole sale is unfinished. */
  get isBusy(): boolean {
    return this.task?.isDone === false
  }

  get place(): string {
    return placeOfSale(this)
  }

  /** Returns up to `limit` lots in catalogue order, starting after the lot `number`. */
  lotsAfter(number: string | undefined, limit: number): AuctionId[] {
    const after = number === undefined ? undefined : placeOfLot(number)
    return mergeAfter([this.lots], after, limit).map((place) => lotIdOf(this.id, numberAtPlace(place)))
  }

  /** Returns the first `limit` lots that are not published yet. */
  firstDrafts(limit: number): AuctionId[] {
    return mergeAfter([this.drafts], undefined, limit).map((place) => lotIdOf(this.id, numberAtPlace(place)))
  }

  hasStaff({ operator, subject }: Sender): boolean {
    return operator || isLedBy(this, subject)
  }

  paddleOf(bidderId: SubjectId): Paddle | undefined {
    return this.byBidder.get(bidderId)
  }

  /** The number that a person had before a link leads to the shared paddle. */
  paddleNumbered(number: number): Paddle | undefined {
    return this.byNumber.get(number)?.main
  }

  /** Returns up to `limit` paddles in numerical order, starting after `number`. A party is never split, so it may exceed the limit. */
  paddlesAfter(number: number, limit: number): Paddle[] {
    const page: Paddle[] = []
    for (
      let at = this.numbers.firstAfter(number);
      at !== undefined && page.length < limit;
      at = this.numbers.firstAfter(at)
    ) {
      const paddle = this.byNumber.get(at) as Paddle
      if (paddle.main === paddle) page.push(...paddle.party.filter((one) => one.person === one))
    }
    return page
  }

  addPaddle(paddle: Paddle): void {
    this.paddles[paddle.place - 1] = paddle
    this.byBidder.set(paddle.bidderId, paddle)
    if (paddle.link !== undefined) this.setLink(paddle, paddle.link)
    if (paddle.ownNumber === 0) return
    this.byNumber.set(paddle.ownNumber, paddle)
    this.numbers.add(paddle.ownNumber)
  }

  get hasLinks(): boolean {
    return this.partners.size > 0
  }

  setLink(paddle: Paddle, link: ValueOf<typeof paddleLink>): void {
    const listOthers = (main: number) => this.partners.get(main)?.filter((one) => one !== paddle) ?? []
    if (paddle.link !== undefined) this.partners.set(paddle.link.main, listOthers(paddle.link.main))
    paddle.link = link
    if (link.main !== paddle.place)
      this.partners.set(
        link.main,
        [...listOthers(link.main), paddle].sort((x, y) => x.place - y.place),
      )
  }

  swapNumbers(one: Paddle, other: Paddle): void {
    if (other.ownNumber === 0) return
    const { ownNumber } = one
    one.ownNumber = other.ownNumber
    other.ownNumber = ownNumber
    this.addPaddle(one)
    this.addPaddle(other)
  }

  /** The new number must be free. The old one becomes free. */
  renumber(paddle: Paddle, number: number): void {
    this.byNumber.delete(paddle.ownNumber)
    this.numbers.delete(paddle.ownNumber)
    paddle.ownNumber = number
    this.addPaddle(paddle)
  }

  depositOf(reference: string): Deposit | undefined {
    return this.byReference.get(reference)
  }

  addDeposit(deposit: Deposit): void {
    const { amount, kind, number, paddle, reference } = deposit
    this.deposits[number - 1] = deposit
    this.byReference.set(reference, deposit)
    paddle.deposit += kind === 'received' ? amount : -amount
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.sale(this.id))
    touched.add(keys.sales)
    if (this.conditionsVersion > 1) touched.add(keys.corrections)
  }

  rowKind(): number {
    return saleKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    const { conditionsVersion, lastAutomatic, lastOver, madeMs, opened, sellerId, stage, terms, version } =
      this
    return saleRow.encode({
      sellerId,
      madeMs,
      terms,
      ...(opened !== undefined && { opened }),
      ...(lastOver !== undefined && { lastOver }),
      ...(lastAutomatic !== undefined && { lastAutomatic }),
      ...(this.lastSelfNumber !== undefined && { lastSelfNumber: this.lastSelfNumber }),
      ...(stage !== undefined && { stage }),
      ...(version > 1 && { version }),
      ...(conditionsVersion > 1 && { conditionsVersion }),
      ...(this.hadBids && { hadBids: true }),
      ...(this.arrangement !== undefined && { arrangement: this.arrangement }),
      ...(this.pausedAtMs !== undefined && { pausedAtMs: this.pausedAtMs }),
      ...(this.task !== undefined && { task: this.task }),
      ...(this.evening && { evening: this.evening }),
      ...(this.roomLoss && { roomLoss: this.roomLoss }),
      ...(this.isHidden && { isHidden: true }),
      ...(this.postponements && { postponements: this.postponements }),
      ...(this.toldTimes && { toldTimes: this.toldTimes }),
      ...(this.postponed && { postponed: this.postponed }),
      ...(this.lostBids && { lostBids: this.lostBids }),
      ...(this.comingUp && { comingUp: this.comingUp }),
      ...(this.lastCallMs !== undefined && { lastCallMs: this.lastCallMs }),
      ...(this.wasCalledOff && { wasCalledOff: true }),
      ...(this.listedAs && { listedAs: this.listedAs }),
    })
  }
}

type PaddleFields = ValueOf<typeof paddleRow>

/** A bidder of a sale. */
export class Paddle extends Stored {
  readonly sale: Sale
  /** 1, 2, 3 … in order of registration. It never changes, so rows refer to it. */
  readonly place: number
  /** Unique in the sale, and kept during a link. It is 0 for a person who has only ever shared a paddle. */
  ownNumber: number
  /** Absent: the paddle was never linked. Change it only with `Sale.setLink`. */
  link: PaddleFields['link']
  /** The place of the absent guest whose seat this bidder has taken. */
  insteadOf: number | undefined
  readonly bidderId: SubjectId
  /** Whether the staff may see who the bidder is (joining.ts). Absent: the paddle is older than the feature `people`. */
  hasJoined: boolean | undefined
  /** The bidder has bid in person, but has not joined yet, because the bid may still be hidden. */
  hasOwnBid: true | undefined
  isTaxExempt: true | undefined
  /** The bidder asked for the paddle in person. Recorded since the feature `invoices`. */
  hasAsked: true | undefined
  /** The latest conditions of sale that the bidder has accepted. */
  accepted: PaddleFields['accepted']
  status: PaddleStatus
  /** The most that the bidder may owe, in hammer prices. If absent, the sale's terms decide. */
  limit: Amount | undefined
  /** Hammer prices of the lots that it has won. */
  won: Amount
  /** The balance of the bidder's deposit, summed from its deposit rows. */
  deposit: Amount = 0
  /** The most that the bidder would pay for each lot if that lot closed now. */
  readonly claims = new Map<Auction, Amount>()
  /** The sum of `claims`, kept so that a bid's limit check need not add up all lots. */
  claimed = 0
  /** Whether a limit may have cut one of the bidder's maximums. It only saves work, so replicas need not agree. */
  mayHaveCut = false

  constructor(sale: Sale, place: number, fields: PaddleFields) {
    super()
    const { bidderId, hasJoined, hasOwnBid, limit, number = place, status, won } = fields
    this.sale = sale
    this.place = place
    this.ownNumber = number
    this.link = fields.link
    this.insteadOf = fields.insteadOf
    this.hasJoined = hasJoined
    this.hasOwnBid = hasOwnBid
    this.isTaxExempt = fields.isTaxExempt
    this.hasAsked = fields.hasAsked
    this.accepted = fields.accepted
    this.bidderId = bidderId
    this.status = status
    this.limit = limit
    this.won = won
  }

  /** The number that people see. */
  get number(): number {
    return this.main.ownNumber
  }

  /** The paddle whose number, status, limit and bill apply to this bidder. */
  get main(): Paddle {
    return (this.link && this.sale.paddles[this.link.main - 1]) ?? this
  }

  /** The main paddle, and then those that are linked to it. */
  get party(): readonly Paddle[] {
    const { main } = this
    return [main, ...(this.sale.partners.get(main.place) ?? [])]
  }

  /** This paddle, or the one that it was merged into. */
  get person(): Paddle {
    return this.link?.sameAs === undefined ? this : (this.sale.paddles[this.link.sameAs - 1] as Paddle)
  }

  reportKeys(touched: TouchedKeys): void {
    for (const { bidderId } of this.party) touched.add(keys.paddlesOf(bidderId))
    touched.add(keys.paddles(this.sale.id))
    touched.add(keys.allPaddles)
  }

  rowKind(): number {
    return paddleKind
  }

  rowKey(): string {
    return `${this.sale.id}/${this.place}`
  }

  rowValue(): readonly Plain[] {
    const { bidderId, hasJoined, hasOwnBid, limit, ownNumber: number, place, status, won } = this
    return paddleRow.encode({
      bidderId,
      status,
      won,
      ...(limit !== undefined && { limit }),
      ...(number !== place && { number }),
      ...(hasJoined !== undefined && { hasJoined }),
      ...(hasOwnBid && { hasOwnBid }),
      ...(this.isTaxExempt && { isTaxExempt: true }),
      ...(this.hasAsked && { hasAsked: true }),
      ...(this.accepted && { accepted: this.accepted }),
      ...(this.link && { link: this.link }),
      ...(this.insteadOf !== undefined && { insteadOf: this.insteadOf }),
    })
  }
}

type DepositFacts = Omit<ValueOf<typeof depositRow>, 'paddle'>

/** One immutable deposit record: an amount received, refunded or forfeited. */
export class Deposit extends Stored {
  readonly paddle: Paddle
  /** 1, 2, 3 … in the sale. */
  readonly number: number
  readonly kind: DepositFacts['kind']
  readonly amount: Amount
  readonly reference: string
  readonly atMs: number

  constructor(paddle: Paddle, number: number, { amount, atMs, kind, reference }: DepositFacts) {
    super()
    this.paddle = paddle
    this.number = number
    this.kind = kind
    this.amount = amount
    this.reference = reference
    this.atMs = atMs
  }

  reportKeys(touched: TouchedKeys): void {
    this.paddle.reportKeys(touched)
  }

  rowKind(): number {
    return depositKind
  }

  rowKey(): string {
    return `${this.paddle.sale.id}/${this.number}`
  }

  rowValue(): readonly Plain[] {
    const { amount, atMs, kind, paddle, reference } = this
    return depositRow.encode({ paddle: paddle.place, kind, amount, reference, atMs })
  }
}
