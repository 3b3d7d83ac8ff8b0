/** The reference model's state. The other files of this folder apply commands to it. */

import type { Command, HouseSettings, Reply } from '../../../state-cluster/machine/index.ts'
import { ArchiveRule } from '../archive-rule.ts'
import type { Checks } from '../checks.ts'
import { ExchangeRule } from '../exchange-rule.ts'
import type { ModelLot, ModelServer } from '../model-lot.ts'
import { PurchaseRule } from '../purchase-rule.ts'
import type { RecoveryRule } from '../recovery-rule.ts'
import { RememberedRequests } from '../remembered.ts'
import { RemovalRule } from '../removal-rule.ts'
import { SaleBook } from '../sale-book.ts'
import type { LongInterruptions } from './long-interruption.ts'
import type { LostRooms } from './lost-room.ts'

export interface About {
  readonly kind: string
  readonly recipient: string
}

/** An outbox entry and the server that must publish it. */
export interface ModelOutboxEntry {
  readonly position: number
  readonly atMs: number
  owner: ModelServer
  readonly lot: ModelLot | undefined
  /** Set if a later notification can replace this one. */
  about?: About
}

export type RequestedCommand = Extract<Command, { readonly requestId: unknown }>

export type ReportedEvent = Readonly<Record<string, unknown>>

/** Excludes exchange commands, which exchange-rule.ts checks. */
export type HouseCommand = Exclude<Command, { readonly bookId: string } | { readonly marketId: string }>

export abstract class Model {
  readonly sales = new SaleBook()
  readonly lots = new Map<string, ModelLot>()
  readonly servers = new Map<string, ModelServer>()
  /**
   * The hidden bid behind each commitment: auction, bidder, amount and nonce as JSON. The state machine never
   * sees these.
   */
  readonly committed = new Map<string, string>()
  /** Notifications that must be published: `WON_AUCTION lot bidder`. */
  outboxEntries: string[] = []
  readonly checks: Checks
  readonly purchases: PurchaseRule
  readonly requests = new RememberedRequests()
  readonly archive: ArchiveRule
  readonly removal: RemovalRule
  readonly exchange: ExchangeRule
  /** The auditor supplies these rules, because they call functions that need the model. */
  abstract readonly recovery: RecoveryRule
  abstract readonly longInterruptions: LongInterruptions
  abstract readonly lostRooms: LostRooms
  /** Bids that were set aside. Nobody resumes an incident, but a seller may resume its lot. */
  readonly incidents: { id: string; subject: string; auctionId: string; pausedAt: number | undefined }[] = []
  restoresLastMinutes = false
  reportsRewording = false
  reportsEarlierLots = false
  settings: HouseSettings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  atMs = 0
  hasLedger = false
  events: ReportedEvent[] = []
  followsStandings = false
  correctsBids = false
  hasWaitingBook = false
  holdsLimits = false
  numbersWarnings = false
  hasBooks = false
  hasAccounts = false
  hasWriteOffs = false
  hasDeposits = false
  hasOffers = false
  hasSingleItems = false
  namesSettings = false
  /** A pass over the history runs at the end of the entry that switches its feature on. */
  passesBeforeEntry = 0
  outboxCount = 0
  readonly webhooks = new Set<string>()
  outboxEntriesMade = 0
  outbox: ModelOutboxEntry[] = []
  epochsGone = 0
  /** The last epoch assigned to each server. */
  readonly epochs = new Map<string, number>()
  lease = { monitorId: '', token: 0, untilMs: 0 }

  constructor(checks: Checks) {
    this.checks = checks
    this.purchases = new PurchaseRule(checks)
    this.archive = new ArchiveRule(checks)
    this.removal = new RemovalRule(checks)
    this.exchange = new ExchangeRule(checks)
  }

  /** The refusal of a bid or management command for an auction that is unknown or removed. */
  refuseMissing(id: string): Reply {
    return { ok: false, code: this.removal.removed.has(id) ? 'auction_closed' : 'auction_not_found' }
  }

  /** The auction, unless its history was removed. */
  findLot(id: string): ModelLot | undefined {
    return this.removal.removed.has(id) ? undefined : this.lots.get(id)
  }

  /** The current time for an open auction. It stops at the owner's last heartbeat once that is overdue. */
  readClock({ owner }: ModelLot): number {
    const { lastConductedMs, pulseTimeoutMs } = owner
    return this.atMs - lastConductedMs > pulseTimeoutMs ? lastConductedMs : this.atMs
  }
}

export const stale: Reply = { ok: false, code: 'stale_epoch' }
