/**
 * The types of a chaos test's record and of the audit's findings. All recorded data comes from the API,
 * frames or webhooks.
 *
 * Times are epoch milliseconds by the servers' clocks, and amounts are minor units.
 */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { PaddleBody } from '../../protocol/sales/sale-answers.ts'
import type {
  PrivateEventFrame,
  PublicEventFrame,
  StreamEventBody,
} from '../../protocol/socket/server-frames.ts'

export const rules = [
  'acknowledged bid lost',
  'bid counted twice',
  'acknowledged bid changed',
  'refused bid counted',
  'misattributed',
  'wrong high bidder',
  'history out of order',
  'price fell',
  'watchers differ',
  'event missed',
  'view differs from events',
  'more than one outcome',
  'wrong outcome',
  'late',
  'closed early',
  'not closed',
  'outage extension wrong',
  'outage extension missing',
  'private frame wrong',
  'notification missing',
  'notification repeated',
  'notification not expected',
  'webhook not signed',
  'catalogue out of order',
  'sale differs from its lots',
  'owes more than its limit',
  'paddle wrong',
] as const
export type Rule = (typeof rules)[number]

export interface Finding {
  readonly rule: Rule
  readonly auctionId: string
  readonly facts: string
}

/** One bid as its bidder knows it. `unknown`: no answer came. */
export interface BidRecord {
  readonly bidder: string
  readonly auctionId: string
  readonly requestId: string
  readonly amount: number
  readonly answer: 'accepted' | 'rejected' | 'unknown'
  readonly seq?: number
}

/** One row of the public history. `own` has an entry for each bidder whose token showed the row as theirs. */
export interface HistoryRow {
  readonly seq: number
  readonly serverTime: number
  readonly bidder: string
  readonly highBidder: string
  readonly price: number
  readonly own: readonly { readonly bidder: string; readonly amount: number; readonly requestId: string }[]
}

/** What one session saw of one auction: a snapshot at `firstSeq`, then events. */
export interface Watched {
  readonly watcher: string
  readonly auctionId: string
  readonly firstSeq: number
  /** The deadline in that snapshot. */
  readonly firstClosesAt: number
  readonly events: readonly PublicEventFrame[]
  /** The number of snapshots received instead of replayed events. */
  readonly missed: number
}

export interface PrivateMessage {
  readonly bidder: string
  readonly auctionId: string
  readonly type: PrivateEventFrame['type']
  readonly seq: number
}

/** An outage that a drill caused, in epoch ms by the servers' clocks. */
export interface Outage {
  readonly name: string
  /** The auctions that had no working owner. Default: all. */
  readonly auctionIds?: ReadonlySet<string>
  readonly fromMs: number
  /** When service was seen again. */
  readonly toMs: number
  /** The whole group was down, so the audit can confirm the outage from the gap in timestamps. */
  readonly isOfGroup?: boolean
  /**
   * A monitor declared the owner dead, so auctions with less than the minimum extension left must be extended
   * (OUTAGE6).
   */
  readonly isOwnerDead?: boolean
}

export interface AuditedAuction {
  readonly id: string
  /** The deadline before any extension. */
  readonly firstClosesAt: number
  readonly view: AuctionView
  /** It may have ended before its deadline. */
  readonly isClosedByOperator?: boolean
  readonly history: readonly HistoryRow[]
}

/** A sale as the API shows it afterwards. All its lots are among the audited auctions. */
export interface AuditedSale {
  readonly id: string
  /** Ids of the lots in the order in which a printed catalogue has them. */
  readonly catalogue: readonly string[]
  /** The lot ids in the order in which the API lists them. */
  readonly listed: readonly string[]
  /** The events of the sale and all its lots, in log order. */
  readonly events: readonly StreamEventBody[]
  /** The cursors of the sale's stream, as read afterwards and as a session followed it live. */
  readonly cursors: { readonly read: readonly string[]; readonly followed: readonly string[] }
  readonly paddles: readonly PaddleBody[]
  /** Each bidder's limit, by bidder id. */
  readonly limits: ReadonlyMap<string, number>
}

/** The first delivery of a webhook with a given id. */
export interface Post {
  readonly recipient: string
  readonly id: string
  readonly kind: string
  readonly auctionId: string | undefined
  readonly seq: number | undefined
  readonly isSigned: boolean
}

export type Find = (rule: Rule, auctionId: string, facts: string) => void
