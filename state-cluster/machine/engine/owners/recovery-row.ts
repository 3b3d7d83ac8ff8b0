/**
 * The group's latest recovery: the time for which lots stay open after an interruption. Its row exists from the first one on.
 *
 *              noteFailure, noteWait                  finishExtending
 *     idle ───────────────────────────► extending ─────────────────────► holding ── `untilMs` passes ──► idle
 *       │                                 ▲   ▲                             │
 *       │ noteMoves                       │   └─────────────────────────────┘
 *       ▼                    noteFailure  │     noteFailure, noteWait, resumeExtending
 *     departing ──────────────────────────┘
 *       └── noteMoves, once all have arrived ──► idle
 *
 *     any state ── notePostponement ──► guests are untold ── noteAnnounced ──► guests are told
 *
 * Nothing closes while it is extending. silence.ts and waits.ts detect short interruptions, and recovery.ts moves the closes.
 * long-interruption.ts does both for long ones. The row also has the waits for a bidder (stored as `holds`), which unreachable.ts runs,
 * and the bidders whose return lost-bidders.ts follows.
 *
 * Invariant: the row changes only through these transitions, and only a clock shift makes `untilMs` earlier.
 * Source: docs/internals/spec.md FAIR1, FAIR9 to FAIR12.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  type Plain,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import { longInterruptionMs, postponedChoiceMs } from '../../../../protocol/auctions/recovery.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { gap } from '../auctions/sales/whole-sale/task.ts'
import type { SentAway } from './commands.ts'

export const recoveryKind = 51

/** The hashes of bidders whom a stopping server has sent away, and who must arrive elsewhere by `untilMs`. */
const departure = record('departure', {
  sinceMs: count,
  untilMs: count,
  bidders: list(count),
  /** Those that its last heartbeat named as able to end a wait. Needs the feature `unreachable`. */
  visitors: added(list(count)),
  /** All that it named, whether they have arrived or not. Needs the feature `fair_samples`. */
  sample: added(list(count)),
})

/** How many lots of sales, and how many other auctions, an interruption has moved by whole days. */
export const longInterruption = record('long interruption', {
  gap,
  lots: count,
  singles: count,
  /** Servers were running, but no bidder reached them. */
  wasUnreachable: added(mark),
})
type LongInterruption = ValueOf<typeof longInterruption>

/** A sale that has lost its room, and stays open until `untilMs`. */
const roomWait = record('hold of a room', {
  saleId: id<SaleId>(),
  stage: word({ lost: 1, unseen: 2, visited: 3 }),
  /** The first loss, from which the ten minutes count. */
  sinceMs: count,
  /** The latest loss. Only a later visitor counts. */
  lostAtMs: count,
  untilMs: count,
  /** Some of its lots may still need their extension. */
  isExtending: optional(mark),
})
export type RoomWait = ValueOf<typeof roomWait>

/** Lots that wait until a bidder reaches a server. unreachable.ts explains the stages. */
const bidderWait = record('unreachable hold', {
  /** Absent if the wait is for every lot. */
  saleId: optional(id<SaleId>()),
  stage: word({ lost: 1, unseen: 2, overdue: 3, reached: 4 }),
  /** The first loss, from which the ten minutes count. */
  sinceMs: count,
  /** The latest loss. Only a bidder who comes later ends the wait. */
  lostAtMs: count,
  untilMs: count,
  /** No bidder came in the first recovery time, so further time counts against no allowance. */
  wasUnseen: optional(mark),
  /** The latest auction that the wait covers. Absent while it covers new ones too. */
  lastOrdinal: optional(count),
  /** The latest auction at the loss. Needs the feature `returning_bidders`. */
  ordinalAtLoss: added(count),
})
export type BidderWait = ValueOf<typeof bidderWait>

/** The hashes of bidders who lost their connections together, before the feature `returning_bidders`. */
const lostBidders = record('lost bidders', {
  /** Present if only this sale waits. */
  saleId: optional(id<SaleId>()),
  lostAtMs: count,
  bidders: list(count),
  /** The `bidders` who have not returned. */
  missing: list(count),
  /** When the loss is forgotten. Absent while lots wait for a bidder. */
  untilMs: optional(count),
  /** The first lot that closed while most of the bidders were missing. */
  closedId: optional(id<AuctionId>()),
})
export type LostBidders = ValueOf<typeof lostBidders>

const returnWait = record('wait for a return', {
  /** When the first bidder came. */
  reachedMs: count,
  untilMs: count,
})
export type ReturnWait = ValueOf<typeof returnWait>

/** The bidders of one room, or of servers, who lost their connections together. lost-bidders.ts explains the stages. */
const lostGroup = record('lost group', {
  /** The sale whose room they are. Absent for the bidders of servers, for whom every lot waits. */
  saleId: optional(id<SaleId>()),
  /** The room is counted apart, and its wait covers only its sale. */
  isApart: optional(mark),
  stage: word({ few: 1, lost: 2, returning: 3, back: 4 }),
  /** Their hashes. */
  bidders: list(count),
  lostAtMs: count,
  /** When they were last known to be connected. */
  seenMs: count,
  /** Later auctions do not wait for them. */
  lastOrdinal: count,
  /** Present from `returning` on. */
  wait: optional(returnWait),
  /** A lot has closed without most of them. */
  isTold: optional(mark),
})
export type LostGroup = ValueOf<typeof lostGroup>

/** The first lot that closed while most of a lost group was missing. */
const unseenClose = record('unseen close', { auctionId: id<AuctionId>(), lostAtMs: count, closedMs: count })
type UnseenClose = ValueOf<typeof unseenClose>

/** key: recovery */
const row = record('recovery', {
  untilMs: count,
  reconnectingUntilMs: count,
  lastOrdinal: count,
  isExtending: flag,
  // These need the feature `served_closes`.
  troubleAtMs: added(count),
  isWait: added(mark),
  departure: added(departure),
  // These need the feature `interruptions`.
  longInterruption: added(longInterruption),
  announceAtMs: added(count),
  // This needs the feature `unseen_closes`.
  roomHolds: added(list(roomWait)),
  // These need the feature `unreachable`.
  holds: added(list(bidderWait)),
  latestLossMs: added(count),
  lostBidders: added(list(lostBidders)),
  // These need the feature `returning_bidders`.
  lostGroups: added(list(lostGroup)),
  unseenCloses: added(list(unseenClose)),
})

/** Auctions up to `lastOrdinal` stay open until `untilMs`. */
interface Delay {
  readonly untilMs: number
  readonly lastOrdinal: number
}

/** The fields of a heartbeat that say which bidders have left a stopping server, or have come from one. */
interface Moves {
  readonly sentAway?: SentAway
  readonly arrived?: readonly number[]
  readonly bidders?: readonly number[]
}

export class Recovery extends Stored {
  /** Lots that existed at the failure close no earlier than this (epoch ms). */
  readonly untilMs: number = 0
  /** The same, for the latest failure that disconnected clients. */
  readonly reconnectingUntilMs: number = 0
  /** The latest auction at the failure. Later ones keep the times that their sellers give them. */
  readonly lastOrdinal: number = 0
  /** Some lots may still need their extension, so nothing closes. */
  readonly isExtending: boolean = false
  /** When the failure or overload was noticed that `reconnectingUntilMs` is for. */
  readonly troubleAtMs: number | undefined = undefined
  /** The latest extension is for a slow or busy server, not for a failure. */
  readonly isWait: true | undefined = undefined
  readonly departure: ValueOf<typeof departure> | undefined = undefined
  readonly longInterruption: LongInterruption | undefined = undefined
  /** When the guests of postponed sales are told. */
  readonly announceAtMs: number | undefined = undefined
  /** Absent if there are none. */
  readonly roomHolds: readonly RoomWait[] | undefined = undefined
  readonly holds: readonly BidderWait[] | undefined = undefined
  /** The latest loss that made every lot wait. It outlasts its wait, so that a late report from another group begins none. */
  readonly latestLossMs: number | undefined = undefined
  readonly lostBidders: readonly LostBidders[] | undefined = undefined
  readonly lostGroups: readonly LostGroup[] | undefined = undefined
  readonly unseenCloses: readonly UnseenClose[] | undefined = undefined
  private readonly changes: Changes

  constructor(changes: Changes) {
    super()
    this.changes = changes
  }

  /** A server has failed. Call `awaitClients` next if that has disconnected anybody. */
  noteFailure(delay: Delay): void {
    this.keepOpen(delay)
    this.change({ isWait: undefined })
  }

  /** Gives clients the rest of the recovery to reconnect. Bidders who were sent away get the same time. */
  awaitClients(troubleAtMs: number | undefined): void {
    this.change({ reconnectingUntilMs: this.untilMs, troubleAtMs, departure: undefined })
  }

  /** Bidders are waiting for a slow or busy server. */
  noteWait(delay: Delay): void {
    // Lots that a failure has still to extend keep their claim to its allowance.
    if (!this.isExtending) this.change({ isWait: true })
    this.keepOpen(delay)
  }

  /** Gives clients the whole recovery time again. Call `noteWait` next, so that the lots follow. */
  restartClientsTime(atMs: number, recoveryMs: number): void {
    if (this.reconnectingUntilMs <= atMs) this.change({ troubleAtMs: atMs })
    this.change({ reconnectingUntilMs: Math.max(this.reconnectingUntilMs, atMs + recoveryMs) })
  }

  /** More lots need an extension, because they have opened or their owner has had an outage. */
  resumeExtending(): void {
    this.change({ isExtending: true })
  }

  finishExtending(): void {
    this.change({ isExtending: false })
  }

  /** Adds the bidders that a stopping server has sent away, and removes those who have arrived at another. */
  noteMoves(atMs: number, { arrived, bidders: connected = [], sentAway }: Moves, keepsSample: boolean): void {
    if (arrived === undefined && sentAway === undefined) return
    const { sinceMs = atMs, untilMs = 0, bidders = [], visitors: before = [] } = this.departure ?? {}

    const missing = new Set(bidders)
    for (const bidder of arrived ?? []) missing.delete(bidder)
    for (const bidder of sentAway?.bidders ?? []) missing.add(bidder)

    const dueMs = sentAway === undefined ? untilMs : Math.max(untilMs, atMs + sentAway.withinMs)
    const named = sentAway ? connected : []
    const visitors = [...new Set([...before, ...named])].filter((one) => missing.has(one))
    const sample = keepsSample ? [...new Set([...(this.departure?.sample ?? before), ...named])] : []
    const departure = {
      sinceMs,
      untilMs: dueMs,
      bidders: [...missing],
      ...(visitors.length > 0 && { visitors }),
      ...(sample.length > 0 && { sample }),
    }
    this.change({ departure: missing.size === 0 ? undefined : departure })
  }

  /**
   * The named bidders of stopping servers who have not arrived, if they are the majority.
   * A minority does not count, because in any large room some phones are locked and do not reconnect.
   */
  listStranded(): readonly number[] {
    const { sample = [], visitors = [] } = this.departure ?? {}
    return visitors.length > sample.length / 2 ? visitors : []
  }

  /** Closes have moved by whole days, and the staff's time to choose another close begins. */
  notePostponement(latest: LongInterruption): void {
    this.change({ longInterruption: latest, announceAtMs: latest.gap.untilMs + postponedChoiceMs })
  }

  /** More closes have moved while no bidder came. They must not keep putting off the message about the earlier ones. */
  noteFurtherPostponement(latest: LongInterruption): void {
    const announceAtMs = this.announceAtMs ?? latest.gap.untilMs + postponedChoiceMs
    this.change({ longInterruption: latest, announceAtMs })
  }

  isAnnouncementDue(atMs: number): boolean {
    return this.announceAtMs !== undefined && this.announceAtMs <= atMs
  }

  noteAnnounced(): void {
    this.change({ announceAtMs: undefined })
  }

  findRoomWait(saleId: SaleId): RoomWait | undefined {
    return this.roomHolds?.find((wait) => wait.saleId === saleId)
  }

  /** Begins or replaces the wait of a sale. */
  noteRoomWait(wait: RoomWait): void {
    const others = this.roomHolds?.filter(({ saleId }) => saleId !== wait.saleId) ?? []
    this.change({ roomHolds: [...others, wait] })
  }

  endRoomWait(saleId: SaleId): void {
    const others = this.roomHolds?.filter((wait) => wait.saleId !== saleId) ?? []
    this.change({ roomHolds: others.length === 0 ? undefined : others })
  }

  /** Finds the wait of one sale, or the wait of every lot if `saleId` is undefined. */
  findBidderWait(saleId: SaleId | undefined): BidderWait | undefined {
    return this.holds?.find((wait) => wait.saleId === saleId)
  }

  /** Begins or replaces a wait. */
  noteBidderWait(wait: BidderWait): void {
    const others = this.holds?.filter(({ saleId }) => saleId !== wait.saleId) ?? []
    this.change({ holds: [...others, wait] })
    if (wait.saleId === undefined) this.change({ latestLossMs: wait.lostAtMs })
  }

  endBidderWait(saleId: SaleId | undefined): void {
    const others = this.holds?.filter((wait) => wait.saleId !== saleId) ?? []
    this.change({ holds: others.length === 0 ? undefined : others })
  }

  noteLostBidders(losses: readonly LostBidders[]): void {
    this.change({ lostBidders: losses.length === 0 ? undefined : losses })
  }

  noteLostGroups(groups: readonly LostGroup[]): void {
    this.change({ lostGroups: groups.length === 0 ? undefined : groups })
  }

  noteUnseenClose(close: UnseenClose): void {
    this.change({ unseenCloses: [...this.listUnseenCloses(close.closedMs), close] })
  }

  /** Lists the closes of the last ten minutes, which leaves time to tell the operator. */
  listUnseenCloses(atMs: number): UnseenClose[] {
    return this.unseenCloses?.filter(({ closedMs }) => atMs - closedMs < longInterruptionMs) ?? []
  }

  /** Keeps the remaining times when cluster time jumps. */
  shiftClock(fromMs: number, toMs: number): void {
    if (this.flags === 0) return
    const shift = (endMs: number): number => (endMs > fromMs ? toMs + endMs - fromMs : 0)
    const keepAge = (atMs: number): number => Math.max(0, toMs + atMs - fromMs)
    this.change({
      untilMs: shift(this.untilMs),
      reconnectingUntilMs: shift(this.reconnectingUntilMs),
      troubleAtMs: this.troubleAtMs && toMs,
      announceAtMs: this.announceAtMs && shift(this.announceAtMs),
      roomHolds: this.roomHolds?.map((wait) => ({
        ...wait,
        sinceMs: keepAge(wait.sinceMs),
        lostAtMs: keepAge(wait.lostAtMs),
        untilMs: shift(wait.untilMs),
      })),
      holds: this.holds?.map((wait) => ({
        ...wait,
        // The lots that have moved since `sinceMs` must not move again.
        sinceMs: wait.stage === 'overdue' ? Math.min(wait.sinceMs, toMs) : keepAge(wait.sinceMs),
        lostAtMs: keepAge(wait.lostAtMs),
        untilMs: shift(wait.untilMs),
      })),
      latestLossMs: this.latestLossMs && keepAge(this.latestLossMs),
      lostBidders: this.lostBidders?.map((loss) => ({
        ...loss,
        lostAtMs: keepAge(loss.lostAtMs),
        ...(loss.untilMs !== undefined && { untilMs: shift(loss.untilMs) }),
      })),
      lostGroups: this.lostGroups?.map(({ wait, ...lost }) => ({
        ...lost,
        lostAtMs: keepAge(lost.lostAtMs),
        seenMs: keepAge(lost.seenMs),
        ...(wait && { wait: { reachedMs: keepAge(wait.reachedMs), untilMs: shift(wait.untilMs) } }),
      })),
      unseenCloses: this.unseenCloses?.map((close) => ({
        ...close,
        lostAtMs: keepAge(close.lostAtMs),
        closedMs: keepAge(close.closedMs),
      })),
      departure: this.departure && {
        ...this.departure,
        sinceMs: toMs,
        untilMs: Math.max(toMs, shift(this.departure.untilMs)),
      },
    })
  }

  private keepOpen({ lastOrdinal, untilMs }: Delay): void {
    this.change({ untilMs: Math.max(this.untilMs, untilMs), lastOrdinal, isExtending: true })
  }

  private change(fields: Partial<Pick<Recovery, keyof ValueOf<typeof row>>>): void {
    Object.assign(this, fields)
    this.changes.touch(this)
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.recovery)
  }

  rowKind(): number {
    return recoveryKind
  }

  rowKey(): string {
    return 'recovery'
  }

  rowValue(): readonly Plain[] {
    // The codec writes an undefined field as absent.
    return row.encode(this as ValueOf<typeof row>) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
