/**
 * A simple reference model of the auction state machine.
 *
 * Every committed entry is also applied here, and the machine's replies and events are compared with the
 * model's. The model shares no code with the machine and uses plain lists, because clarity matters more than
 * speed.
 *
 * Source: docs/internals/design.md, "What must never happen"; the state machine rules in
 * docs/internals/spec.md.
 */

import { featureNumbers } from '../../state-cluster/machine/core/feature-numbers.ts'
import type {
  Command,
  HouseSettings,
  MachineEntry,
  Reply,
  StreamEvent,
} from '../../state-cluster/machine/index.ts'
import { decodeCommand } from '../../state-cluster/machine/index.ts'
import { ArchiveRule, isOfArchive } from './archive-rule.ts'
import { adoptLog, placeAgain, withoutBidder } from './bid-log.ts'
import { type Checks, isSame } from './checks.ts'
import { bind, cutMaximum, editLot, isReleased, summariseEdit } from './edit-rule.ts'
import { ExchangeRule, isOfExchange } from './exchange-rule.ts'
import type { FallingPrice } from './falling-price.ts'
import { lowerMaximum } from './lowering-rule.ts'
import {
  alias,
  areLawful,
  bidsOf,
  byPressure,
  committedTo,
  dueOf,
  fallingPriceOf,
  hasEnded,
  hiddenIn,
  type ModelLot,
  type ModelServer,
  openedReserve,
  putBack,
  standingOf,
  takesAbsentee,
} from './model-lot.ts'
import { isOfProof } from './proof-rule.ts'
import { isOfBooks, PurchaseRule, withoutPurchase } from './purchase-rule.ts'
import { RecoveryRule } from './recovery-rule.ts'
import { namesWhatItMade, RememberedRequests, type RequestOf, simLimits } from './remembered.ts'
import { isOfRemoval, RemovalRule } from './removal-rule.ts'
import { countUnits, type ModelSale, mayLead, SaleBook } from './sale-book.ts'
import { sortAbsenteeBids, type Twin, twinOf } from './twins.ts'
import { UnitSale } from './unit-sale.ts'

/** When an auction is due within this time, its owner sends heartbeats more often … */
const nearMs = 5_000
/** … and a gap between heartbeats longer than this counts as an outage. */
const nearThresholdMs = 500

interface About {
  readonly kind: string
  readonly recipient: string
}

/** The limit of OUTBOX7, with the simulator's lowered value. */
const waitingPerRecipientMax = simLimits.outboxPerSubjectMax

/** An outbox entry and the server that must publish it. */
interface ModelOutboxEntry {
  readonly position: number
  readonly atMs: number
  owner: ModelServer
  readonly lot: ModelLot | undefined
  /** Set if a later notification can replace this one. */
  about?: About
}

type OfAuctioneer = Extract<
  Command,
  {
    type:
      | 'open_lot'
      | 'reopen_lot'
      | 'set_asking_bid'
      | 'place_floor_bid'
      | 'retract_bid'
      | 'remove_bids'
      | 'announce'
  }
>

/** The fields of a command that go into its audit event. */
interface Act {
  readonly type: string
  readonly operator: boolean
  readonly requestId: string
  readonly subject: string
  readonly reason?: string
}

type RequestedCommand = Extract<Command, { readonly requestId: unknown }>

type ReportedEvent = Readonly<Record<string, unknown>>

/** Excludes exchange commands, which exchange-rule.ts checks. */
type HouseCommand = Exclude<Command, { readonly bookId: string } | { readonly marketId: string }>

/** Commands that the workload never sends. The state machine's own tests cover them. */
const unsimulated = [
  'shift_clock',
  'write_shared_record',
  'begin_timeline',
  'set_consignor',
  'add_staff',
  'remove_staff',
  'add_sign_in_link',
  'use_sign_in_link',
  'set_sale_staff',
  'revoke_links',
  'resolve_incident',
  'save_intent',
  'set_letter',
  'send_letters',
  'change_buyer',
  'keep_buyer',
  'set_sign_in_code',
  'try_sign_in_code',
  'watch_lot',
  'finish_erasure',
  'queue_mail',
  'note_mail',
  'prove_address',
  'claim_record',
  'merge_records',
  'note_erased',
  'set_standing_exemptions',
  'note_bounce',
  'allow_texts',
  'end_texts',
  'note_stop',
  'set_text_code',
  'use_text_code',
  'claim_by_number',
  'reserve_text',
  'note_text',
  'note_texted',
  'note_reply',
  'note_push',
  'edit_sale',
  'announce_sale',
  'end_announcement',
  'switch_projector',
  'control_sale',
  'continue_sale_task',
  'publish_sale',
  'publish_lots',
  'delete_lot',
  'begin_copy',
  'copy_paddles',
  'copy_guests',
  'discard_guests',
  'release_lot',
  'receive_lot',
  'recall_lot',
  'restore_lot',
  'end_practice',
  'hide_sale',
  'offer_second',
  'hammer_lot',
  'pass_lot',
  'remove_sale_bids',
  'save_site_webhook',
  'record_lot_events',
  'restart_lot',
  'execute_written_bid',
  'enter_written_bid',
  'withdraw_written_bid',
  'enter_paper_result',
] as const

function isUnsimulated(
  command: HouseCommand,
): command is Extract<HouseCommand, { type: (typeof unsimulated)[number] }> {
  return (unsimulated as readonly string[]).includes(command.type)
}

export class Auditor {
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
  readonly #checks: Checks
  readonly #purchases: PurchaseRule
  readonly #requests = new RememberedRequests()
  readonly archive: ArchiveRule
  readonly removal: RemovalRule
  readonly exchange: ExchangeRule
  readonly recovery: RecoveryRule
  /** Bids that were set aside. Nobody resumes an incident, but a seller may resume its lot. */
  readonly #incidents: { id: string; subject: string; auctionId: string; pausedAt: number | undefined }[] = []
  #restoresLastMinutes = false
  #settings: HouseSettings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  #atMs = 0
  #hasLedger = false
  #events: ReportedEvent[] = []
  #followsStandings = false
  #correctsBids = false
  #hasBooks = false
  #hasAccounts = false
  #hasWriteOffs = false
  #hasDeposits = false
  #hasOffers = false
  /** A pass over the history runs at the end of the entry that switches its feature on. */
  #passesBeforeEntry = 0
  #outboxCount = 0
  readonly #webhooks = new Set<string>()
  #outboxEntriesMade = 0
  #outbox: ModelOutboxEntry[] = []
  #epochsGone = 0
  /** The last epoch assigned to each server. */
  readonly #epochs = new Map<string, number>()
  #lease = { monitorId: '', token: 0, untilMs: 0 }

  constructor(checks: Checks) {
    this.#checks = checks
    this.#purchases = new PurchaseRule(checks)
    this.archive = new ArchiveRule(checks)
    this.removal = new RemovalRule(checks)
    this.exchange = new ExchangeRule(checks)
    this.recovery = new RecoveryRule({
      servers: this.servers,
      lots: this.lots,
      sales: this.sales,
      nowMs: () => this.#atMs,
      settings: () => this.#settings,
      endSilence: (owner) => this.#endSilence(owner),
      extend: (lot, closesAt) => this.#extend(lot, closesAt, 'outage'),
      holdPrice: (lot, holdMs) => this.#holdPrice(lot, this.#atMs - this.#clockOf(lot), holdMs),
    })
  }

  /** Applies one committed entry; returns the replies that it expects. */
  apply(
    index: number,
    { atMs, commands, proposed = commands }: MachineEntry & { readonly proposed?: readonly Command[] },
    replies: readonly Reply[],
    { events, firstPosition }: { readonly events: readonly StreamEvent[]; readonly firstPosition: number },
    outbox: { readonly count: number; readonly size: number },
  ): readonly Reply[] {
    this.#checks.hold(
      atMs >= this.#atMs,
      'late is late',
      () => `entry ${index} is stamped before the last one`,
    )
    const silentMs = atMs - this.#atMs
    this.#atMs = atMs
    this.#passesBeforeEntry = this.#countPasses()
    this.#events = []
    this.#outboxCount = 0
    this.exchange.see(commands, events)
    this.recovery.beginEntry(silentMs, proposed)
    const expected = commands.map((command, at) =>
      isOfExchange(command) ? (replies[at] as Reply) : this.#answer(command, replies[at]),
    )
    this.recovery.endEntry(this.#events.map(({ type }) => type))
    for (const { auctionId, closesAt, reason, type } of [...this.#events])
      if (closesAt !== undefined)
        this.#alignGroup(
          this.lots.get(String(auctionId)),
          type === 'auction_extended' ? String(reason) : 'operator',
        )
    commands.forEach((command, at) => {
      this.#checks.hold(isSame(replies[at], expected[at]), 'the auditor agrees', () => {
        const facts = `entry ${index}, ${JSON.stringify(command)}`
        return `${facts}: the machine replied ${JSON.stringify(replies[at])}, the auditor ${JSON.stringify(expected[at])}`
      })
    })
    this.#compareEvents(
      index,
      events.filter(
        (event) => !isOfArchive(event) && !isOfRemoval(event) && !isOfExchange(event) && !isOfProof(event),
      ),
    )
    this.#purchases.see(index, events)
    const summaries = this.#purchases.countSummaries(index, events)
    const sender = summaries > 0 && this.#leastLoaded()
    if (sender) this.#notify(sender, undefined, summaries)
    this.#seeRemoval(index, events, firstPosition)
    const { archiveAfterMs } = this.#settings
    this.archive.see({ index, atMs, archiveAfterMs }, events.filter(isOfArchive))
    this.#dropIdle()
    this.#checks.hold(
      outbox.count === this.#outboxCount,
      'the auditor agrees',
      () => `entry ${index} brought ${outbox.count} outbox entries, the auditor counts ${this.#outboxCount}`,
    )
    this.#checks.hold(
      outbox.size === this.#outbox.length,
      'bounded',
      () => `after entry ${index} ${outbox.size} outbox entries wait, the auditor has ${this.#outbox.length}`,
    )
    const [overdrawn] = this.sales.overdrawn()
    this.#checks.hold(
      overdrawn === undefined,
      'nobody owes more than its limit',
      () => `after entry ${index} ${overdrawn}`,
    )
    return expected
  }

  #seeRemoval(index: number, events: readonly StreamEvent[], firstPosition: number): void {
    const endings: string[] = []
    for (const { type, ...event } of events) {
      const id = 'auctionId' in event ? (event.auctionId as string) : ''
      if (type === 'auction_sold' || type === 'auction_passed' || type === 'auction_cancelled')
        endings.push(id)
      if (type === 'lot_reopened' && endings.includes(id)) endings.splice(endings.indexOf(id), 1)
    }
    const moment = {
      index,
      atMs: this.#atMs,
      firstPosition,
      historyForMs: this.#settings.historyForMs,
      oldestOutboxMs: Math.min(Number.POSITIVE_INFINITY, ...this.#outbox.map(({ atMs }) => atMs)),
      isInMemory: (id: string) => this.archive.isKept(id),
    }
    const gone = this.removal.see(moment, endings, events.filter(isOfRemoval))
    if (gone.length === 0) return
    // RemovalRule has checked that these notifications waited too long. They are dropped with their auction.
    const dropped = gone.filter((id) => this.#outbox.some(({ lot }) => lot?.id === id))
    this.outboxEntries = this.outboxEntries.filter((entry) => !dropped.includes(entry.split(' ')[1] ?? ''))
  }

  /** The refusal of a bid or management command for an auction that is unknown or removed. */
  #refusalOfMissing(id: string): Reply {
    return { ok: false, code: this.removal.removed.has(id) ? 'auction_closed' : 'auction_not_found' }
  }

  /** The auction, unless its history was removed. */
  #lotOf(id: string): ModelLot | undefined {
    return this.removal.removed.has(id) ? undefined : this.lots.get(id)
  }

  #compareEvents(index: number, events: readonly StreamEvent[]): void {
    const real = events
      .filter((event) => !isOfBooks(event))
      .map(withoutPurchase)
      .map(canonical)
      .sort(byPlace)
    const model = this.#events.sort(byPlace)
    this.#checks.hold(isSame(real, model), 'the auditor agrees', () => {
      return `entry ${index} emitted ${JSON.stringify(real)}, the auditor expects ${JSON.stringify(model)}`
    })
  }

  #answer(command: HouseCommand, given: Reply | undefined): Reply {
    if (command.type === 'refuse_command') return this.#refuse(command.request)
    if (command.type === 'set_aside') return this.#setAside(command)
    if (!('requestId' in command)) return this.#run(command)
    const requests = this.#requests
    const request = requestOf(command)
    const known = requests.find(request, this.#atMs)
    if (known !== undefined)
      return known.content === undefined || known.content === request.content
        ? known.reply
        : { ok: false, code: 'duplicate_request_differs' }
    const isOfAuction = 'auctionId' in command && command.type !== 'create_auction'
    if (isOfAuction && this.archive.isBusyFor(command.type, this.#lotOf(command.auctionId), this.#atMs))
      return { ok: false, code: 'outcome_unknown', isBusy: true }
    const isRemoved = 'auctionId' in command && this.removal.removed.has(command.auctionId)
    const place = isRemoved ? undefined : placeOf(command)
    const last = place === undefined ? undefined : requests.lastAt(place, request)
    if (last !== undefined) return last
    if (given?.ok === false && given.code === 'outcome_unknown') {
      this.#checkUnknown(command)
      return given
    }
    const reply = this.#refuseHeld(command) ?? this.#run(command)
    this.#checkRepeat(command, reply)
    // An auction's row records no request until its first event. A bidder's row always does.
    const isNamed = reply.ok && (reply.type !== 'auction' || reply.seq > 0)
    requests.note(request, reply, this.#atMs, isNamed ? place : reply.ok ? undefined : placeOf(command))
    return reply
  }

  /**
   * The leader refused a command that not every replica can apply. The refusal holds for every copy of the
   * request, and no client reuses a request id.
   */
  #refuse(request: Extract<Command, { type: 'refuse_command' }>['request']): Reply {
    const reply: Reply = { ok: false, code: 'terms_invalid' }
    if (request === undefined) return reply
    const { subject, requestId } = request
    const refused = { subject, requestId, content: undefined }
    const known = this.#requests.find(refused, this.#atMs)
    if (known !== undefined) return known.reply
    this.#checks.hold(
      this.#requests.everAccepted(refused) === undefined,
      'a retry counts once',
      () => `${subject} ${requestId} was accepted, and is refused at ${this.#atMs}`,
    )
    this.#requests.note(refused, reply, this.#atMs, undefined)
    return reply
  }

  /** Only bids on auctions outside the sales throw (bugs.ts). */
  #setAside({ id, original }: Extract<Command, { type: 'set_aside' }>): Reply {
    const bid = decodeCommand(original) as Extract<Command, { type: 'place_bid' }>
    const { auctionId, subject } = bid
    const lot = this.lots.get(auctionId) as ModelLot
    if (lot.status === 'open' && this.#atMs < lot.closesAt) this.#pause(lot)
    this.#incidents.push({ id, subject, auctionId, pausedAt: lot.pausedAt })
    this.#act({ act: 'set_aside', object: auctionId, role: 'house', reason: `incident ${id}: place_bid` })
    const reply: Reply = { ok: false, code: 'set_aside', incident: id }
    this.#requests.note(requestOf(bid), reply, this.#atMs, undefined)
    return reply
  }

  #refuseHeld(command: RequestedCommand): Reply | undefined {
    if (command.type !== 'place_bid') return undefined
    const same = this.#incidents.find(({ subject }) => subject === command.subject)
    if (same !== undefined) return { ok: false, code: 'set_aside', incident: same.id }
    const lot = this.#lotOf(command.auctionId)
    const isHeld = this.#incidents.some((one) => one.auctionId === lot?.id && one.pausedAt === lot.pausedAt)
    return isHeld && lot?.status === 'paused'
      ? { ok: false, code: 'auction_not_open', closesAt: lot.closesAt, seq: lot.seq }
      : undefined
  }

  #pause(lot: ModelLot): void {
    lot.falling?.stoodStill(this.#clockOf(lot), this.#atMs)
    lot.pausedAt = this.#atMs
    lot.status = 'paused'
    this.#emit(lot, { type: 'auction_paused', schedule: lot.falling?.schedule })
  }

  /** Checks that `outcome_unknown` is given only to a retry that is old enough to have been forgotten. */
  #checkUnknown({ subject, ageMs = 0, ...rest }: RequestedCommand): void {
    this.#checks.hold(
      ageMs > 0 && this.#requests.mayBeForgotten(subject, ageMs, this.#atMs),
      'a retry counts once',
      () =>
        `the outcome of ${JSON.stringify(rest)}, sent ${ageMs} ms before, is not unknown at ${this.#atMs}`,
    )
  }

  /**
   * Checks that an accepted request is never accepted again, and that a retry marked as such is not refused.
   */
  #checkRepeat(command: RequestedCommand, reply: Reply): void {
    if (namesWhatItMade(command)) return
    const first = this.#requests.everAccepted(requestOf(command))
    const isCopy = command.ageMs === undefined && (!reply.ok || command.type === 'register_buyer')
    this.#checks.hold(first === undefined || isCopy, 'a retry counts once', () => {
      const answers = `${JSON.stringify(reply)}, first answered ${JSON.stringify(first)}`
      return `${JSON.stringify(command)} at ${this.#atMs}: ${answers}`
    })
  }

  #run(command: Exclude<HouseCommand, { type: 'refuse_command' | 'set_aside' }>): Reply {
    if (isUnsimulated(command)) throw new Error(`no run sends ${command.type}`)
    switch (command.type) {
      case 'create_auction':
        return this.#create(command)
      case 'place_bid':
        return this.#bid(command)
      case 'buy_now':
        return this.#buyNow(command)
      case 'withdraw_bid':
        return this.#withdraw(command)
      case 'lower_maximum':
        return this.#lower(command)
      case 'commit_bid':
      case 'reveal_bid':
        return this.#hiddenBid(command)
      case 'conduct':
        return this.#conduct(command)
      case 'acknowledge_positions':
        return this.#acknowledge(command, ({ position }) => command.positions.includes(position))
      case 'configure_house':
        return this.#configure(command)
      case 'register_buyer':
        return this.#register(command)
      case 'remove_buyer':
      case 'note_bidder':
      // The workload sends neither of these.
      case 'set_endpoint':
      case 'remove_endpoint':
        if (command.type === 'remove_buyer') this.#webhooks.delete(command.buyerId)
        return { ok: true, type: 'done' }
      case 'revoke_tokens':
        this.#actOfOperator({ act: command.type, object: command.subject }, command.by)
        return { ok: true, type: 'done' }
      case 'note_act': {
        const { type: _, ...act } = command
        this.#act(act)
        return { ok: true, type: 'done' }
      }
      case 'enlist_server':
        return this.#enlist(command.serverId, command.webhooksOnly === true)
      case 'release_server': {
        const server = this.servers.get(command.serverId)
        if (server?.epoch !== command.epoch) return stale
        if (server.standing === 'live') server.standing = 'left'
        if (this.#live().length > 0) this.recovery.forget(server)
        return this.#handOver(server, undefined)
      }
      case 'acquire_monitor_lease':
        return this.#acquireLease(command.monitorId, command.ttlMs)
      case 'reassign':
        return this.#reassign(command)
      case 'open_ledger':
        this.#hasLedger = true
        return { ok: true, type: 'done' }
      case 'mark_trace':
        return { ok: true, type: 'done' }
      case 'block_bidder':
      case 'record_deposit':
      case 'create_sale':
      case 'enter_sale':
      case 'admit_bidder':
      case 'remove_sale':
        return this.#holdSale(command)
      case 'open_lot':
      case 'reopen_lot':
      case 'set_asking_bid':
      case 'place_floor_bid':
      case 'retract_bid':
      case 'remove_bids':
      case 'announce':
        return this.#lead(command)
      case 'edit_auction':
        return this.#edit(command)
      default:
        return this.#manage(command)
    }
  }

  #register(command: Extract<HouseCommand, { type: 'register_buyer' }>): Reply {
    if (command.endpoint === undefined) this.#webhooks.delete(command.buyerId)
    else this.#webhooks.add(command.buyerId)
    const through = this.#serverOf(command.serverId)
    const owner = through.standing === 'live' ? through : (this.#leastLoaded() ?? through)
    if (command.interests.length > 0)
      this.#notifyLatest(owner, undefined, { kind: 'MATCHING_AUCTIONS', recipient: command.buyerId })
    return { ok: true, type: 'buyer', buyerId: command.buyerId }
  }

  #notify(owner: ModelServer, lot: ModelLot | undefined, count = 1): void {
    this.#outboxCount += count
    for (let i = 0; i < count; i++) {
      this.#outboxEntriesMade += 1
      this.#outbox.push({ position: this.#outboxEntriesMade, atMs: this.#atMs, owner, lot })
    }
  }

  /**
   * Queues a notification that replaces any pending one of the same kind, recipient and lot, within the
   * per-recipient limit.
   */
  #notifyLatest(owner: ModelServer, lot: ModelLot | undefined, about: About): void {
    if (owner.webhooksOnly && !this.#webhooks.has(about.recipient)) return
    const waiting = this.#outbox.filter((entry) => entry.about?.recipient === about.recipient)
    const same = waiting.find((entry) => entry.about?.kind === about.kind && entry.lot === lot)
    const leaves = same ?? (waiting.length >= waitingPerRecipientMax ? waiting[0] : undefined)
    if (leaves !== undefined) this.#outbox.splice(this.#outbox.indexOf(leaves), 1)
    this.#notify(owner, lot)
    const [last] = this.#outbox.slice(-1)
    if (last !== undefined) last.about = about
  }

  #acknowledge(
    { serverId, epoch }: { readonly serverId: string; readonly epoch: number },
    isDone: (outboxEntry: ModelOutboxEntry) => boolean,
  ): Reply {
    const server = this.servers.get(serverId)
    if (server?.epoch !== epoch) return stale
    this.#outbox = this.#outbox.filter((outboxEntry) => outboxEntry.owner !== server || !isDone(outboxEntry))
    return { ok: true, type: 'done' }
  }

  #serverOf(id: string): ModelServer {
    let server = this.servers.get(id)
    if (server === undefined) {
      server = {
        id,
        epoch: this.#epochsGone === 0 ? 0 : this.#epochsGone + 1,
        standing: 'left',
        webhooksOnly: false,
        lastConductedMs: this.#atMs,
        pulseTimeoutMs: 0,
        outageGapMs: 0,
        lots: new Set(),
      }
      this.servers.set(id, server)
    }
    return server
  }

  /** Forgets servers that have left or died and own nothing. Their epochs are never reused. */
  #dropIdle(): void {
    for (const server of this.servers.values()) {
      if (server.standing === 'live' || server.lots.size > 0) continue
      if (this.#outbox.some(({ owner }) => owner === server)) continue
      this.#epochsGone = Math.max(this.#epochsGone, server.epoch)
      this.servers.delete(server.id)
      this.recovery.forget(server)
    }
  }

  // ── Creating ───────────────────────────────────────────────────────────────────────────────────────────

  #configure(command: Extract<Command, { type: 'configure_house' }>): Reply {
    if (!areSettingsLawful(command.settings)) return { ok: false, code: 'terms_invalid' }
    // The workload sends either no expected version or one that does not exist.
    if (command.expected !== undefined) return { ok: false, code: 'state_changed' }
    this.#settings = { ...command.settings }
    this.sales.recordsCharges ||= command.features.includes(featureNumbers.ledger)
    this.sales.recordsCharges ||= command.features.includes(featureNumbers.invoices)
    this.sales.blocksEverywhere ||= command.features.includes(featureNumbers.site_users)
    this.#restoresLastMinutes ||= command.features.includes(featureNumbers.lost_time)
    this.recovery.isOn ||= command.features.includes(featureNumbers.fair_closes)
    this.recovery.takesReports ||= command.features.includes(featureNumbers.served_closes)
    this.#followsStandings ||= command.features.includes(featureNumbers.own_records)
    this.#correctsBids ||= command.features.includes(featureNumbers.corrections)
    this.#hasBooks ||= command.features.includes(featureNumbers.invoices)
    this.#hasAccounts ||= command.features.includes(featureNumbers.customer_accounts)
    this.#hasWriteOffs ||= command.features.includes(featureNumbers.one_answer)
    this.#hasDeposits ||= command.features.includes(featureNumbers.one_position)
    this.#hasOffers ||= command.features.includes(featureNumbers.indexed_past)
    this.archive.limitsBids ||= command.features.includes(featureNumbers.indexed_past)
    this.archive.isPaced ||= command.features.includes(featureNumbers.paced_archive)
    this.#requests.hasCorrections ||= command.features.includes(featureNumbers.catalogue)
    this.#requests.hasLastingRefusals ||= command.features.includes(featureNumbers.lasting_refusals)
    this.#requests.hasFinalRefusals ||= command.features.includes(featureNumbers.final_refusals)
    this.#actOfOperator({ act: command.type }, command.by)
    return { ok: true, type: 'done' }
  }

  /** The office reads the history for offers, for its books, then for the open accounts, and then for their write-offs and deposits. */
  #countPasses(): number {
    const ofOffers = Number(this.#hasOffers)
    if (!this.#hasBooks) return ofOffers
    if (!this.#hasAccounts) return ofOffers + 1
    return ofOffers + 2 + Number(this.#hasWriteOffs) + Number(this.#hasDeposits)
  }

  #create(command: Extract<Command, { type: 'create_auction' }>): Reply {
    const { auctionId } = command
    const { usesHouseIncrements, ...terms } = command.terms
    const ofHouse = usesHouseIncrements === true ? this.#settings.increments?.[terms.currency] : undefined
    if (!areLawful(terms)) return { ok: false, code: 'terms_invalid' }
    if (this.removal.removed.has(auctionId)) return { ok: false, code: 'auction_exists' }
    const known = this.lots.get(auctionId)
    // A request that names no increment table matches whichever table the auction was given.
    const asked = usesHouseIncrements === true ? { ...terms, increments: known?.terms.increments } : terms
    if (known !== undefined)
      return known.seller === command.subject && JSON.stringify(known.terms) === JSON.stringify(asked)
        ? { ok: true, type: 'auction', auctionId, seq: known.seq }
        : { ok: false, code: 'auction_exists' }
    const refusal = this.sales.refuseLot(command)
    if (refusal !== undefined) return refusal
    const owner = this.#ownerFor(command.serverId)
    const opensAt = Math.max(terms.opensAtMs ?? 0, this.#atMs)
    const lot: ModelLot = {
      id: auctionId,
      ordinal: this.lots.size + 1,
      endedAt: undefined,
      twin: twinOf(terms) as Twin,
      seller: command.subject,
      terms: ofHouse === undefined ? terms : { ...terms, increments: ofHouse },
      owner,
      offers: [],
      bidCount: 0,
      price: undefined,
      status: opensAt > this.#atMs ? 'scheduled' : 'open',
      opensAt,
      closesAt: opensAt + terms.durationMs,
      pausedAt: undefined,
      seq: 0,
      version: 1,
      reserveCuts: 0,
      bound: new Map(),
      softExtensions: 0,
      winner: undefined,
      hammerPrice: undefined,
      acceptedBids: new Map(),
      ...(twinOf(terms)?.hasUnits && { units: new UnitSale(terms) }),
      left: new Map(),
      ...(auctionId.includes(':') && { isLot: true as const }),
      ...hiddenIn(terms),
    }
    this.lots.set(auctionId, lot)
    this.#created(command, auctionId)
    this.sales.ofLot(lot)?.lots.push(lot)
    if (lot.status === 'scheduled') this.#alignGroup(lot, 'operator')
    owner.lots.add(lot)
    if (lot.status === 'open') this.#opened(lot)
    this.#notify(owner, lot)
    return { ok: true, type: 'auction', auctionId, seq: lot.seq }
  }

  #opened(lot: ModelLot): void {
    const falling = fallingPriceOf(lot, this.#atMs)
    if (falling !== undefined) lot.falling = falling
    this.#emit(lot, { type: 'auction_opened', closesAt: lot.closesAt, schedule: lot.falling?.schedule })
    this.#tellSale(lot)
    this.#bidForAbsent(lot)
  }

  /** Places the absentee bids when a lot opens, and tells each bidder where they stand. */
  #bidForAbsent(lot: ModelLot): void {
    const capped = [...lot.left].map(([bidder, amount]): [string, number] => [
      bidder,
      Math.min(amount, this.sales.publicHeadroom(lot, bidder)),
    ])
    const left = sortAbsenteeBids(lot.terms, capped)
    lot.isOpening = true
    lot.left.clear()
    for (const { bidder } of lot.offers) this.#requests.leave(`bidder ${lot.id} ${bidder}`)
    for (const [bidder, amount] of left) {
      const requestId = `absentee-${lot.offers.findIndex((offer) => offer.bidder === bidder) + 1}`
      const command = { subject: bidder, requestId, auctionId: lot.id, amount, kind: 'max' }
      if (!this.#bid({ type: 'place_bid', ...command } as Extract<Command, { type: 'place_bid' }>).ok)
        this.#emitPrivate(lot, 'outbid', bidder, lot.price ?? lot.terms.openingBid, lot.twin.askingBid(lot))
    }
    lot.isOpening = false
    const leader = lot.twin.highBid(lot)
    if (left.length > 0 && leader !== undefined)
      this.#emitPrivate(lot, 'leading', leader.bidder, lot.price as number, lot.twin.askingBid(lot))
  }

  /** Records an absentee bid on a lot that has not opened. */
  #leaveBid(lot: ModelLot, subject: string, amount: number): Reply {
    if (lot.seller === subject) return { ok: false, code: 'own_auction' }
    const stranger = this.sales.refuseStranger(lot, subject)
    if (stranger !== undefined) return stranger
    const { openingBid } = lot.terms
    if (amount < openingBid) return { ok: false, code: 'bid_too_low', askingBid: openingBid, seq: lot.seq }
    if (this.sales.isBeyondLimit(lot, subject, amount)) return { ok: false, code: 'over_limit' }
    // A changed amount moves to the end of the order; an unchanged one keeps its place.
    if (lot.left.get(subject) !== amount) lot.left.delete(subject)
    lot.left.set(subject, amount)
    bind(lot, subject)
    if (!lot.offers.some(({ bidder }) => bidder === subject))
      lot.offers.push({ bidder: subject, max: 0, reachedAt: 0 })
    return { ...this.#sealedReply(lot, { status: 'none', maxBid: amount }), seq: 0 } as Reply
  }

  /** Emits the sale's event for a lot that has opened or ended. */
  #tellSale(lot: ModelLot): void {
    const sale = this.sales.ofLot(lot)
    if (sale === undefined) return
    const { hammerPrice, id, seq, status } = lot
    const number = id.split(':')[1]
    const base = { type: 'lot_changed', saleId: sale.id, atMs: this.#atMs }
    this.#events.push({ ...base, number, seq, status, hammerPrice })
    if (!hasEnded(lot)) {
      sale.opened += 1
      sale.lastOver = undefined
    } else if (lot.opensAt <= this.#atMs) sale.lastOver = id
  }

  /** The current time for an open auction. It stops at the owner's last heartbeat once that is overdue. */
  #clockOf({ owner }: ModelLot): number {
    const { lastConductedMs, pulseTimeoutMs } = owner
    return this.#atMs - lastConductedMs > pulseTimeoutMs ? lastConductedMs : this.#atMs
  }

  // ── Bidding ──────────────────────────────────────────────────────────────────────────────────────────

  #shut(lot: ModelLot, subject: string): Reply | undefined {
    if (lot.seller === subject) return { ok: false, code: 'own_auction' }
    if (lot.status === 'open' && this.#atMs < lot.closesAt && lot.hidden?.isRevealing !== true)
      return this.sales.refuseStranger(lot, subject)
    const code = lot.status === 'scheduled' || lot.status === 'paused' ? 'auction_not_open' : 'auction_closed'
    return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
  }

  #bid(command: Extract<Command, { type: 'place_bid' }>, isFloor = false): Reply {
    const { amount, kind, subject } = command
    if (!Number.isSafeInteger(amount) || amount < 0) return { ok: false, code: 'amount_invalid' }
    const lot = this.#lotOf(command.auctionId)
    if (lot === undefined) return this.#refusalOfMissing(command.auctionId)
    if (lot.endedAt === undefined && !lot.isOpening && (command.seen?.multiplier ?? 1) !== countUnits(lot))
      return { ok: false, code: 'multiplier_mismatch' }
    if (kind === 'max' && takesAbsentee(lot)) return this.#leaveBid(lot, subject, amount)
    const shut = this.#shut(lot, subject)
    if (shut !== undefined) return shut
    if (lot.hidden !== undefined) return { ok: false, code: 'commitment_needed' }
    if (lot.units !== undefined) return this.#unitBid(lot, lot.units, command)
    if (lot.twin.ranks !== undefined) return this.#rankedBid(lot, lot.twin.ranks, subject, amount)
    if (lot.twin.isSealed) return this.#sealedBid(lot, subject, amount, isFloor)
    if (lot.falling !== undefined) lot.clockPrice = lot.falling.at(this.#clockOf(lot)).price
    const before = lot.twin.highBid(lot)?.bidder
    const priceBefore = lot.price
    const bids = bidsOf(lot, subject)
    const mayHaveMaximum = isFloor && before === subject && lot.floorLeader !== subject
    const refusal = mayHaveMaximum ? 'already_leading' : lot.twin.place(lot, subject, amount, kind)
    if (refusal !== undefined) {
      const askingBid = lot.twin.askingBid(lot)
      return { ok: false, code: refusal as 'bid_too_low', askingBid, seq: lot.seq }
    }
    const max = lot.offers.find(({ bidder }) => bidder === subject)?.max ?? 0
    if (!lot.isOpening && this.#isBeyondLimit(lot, subject, max, isFloor)) {
      putBack(lot, bids)
      lot.offers.splice(bids.offers.length)
      return { ok: false, code: 'over_limit' }
    }
    lot.undo = { ...bids, opened: this.sales.ofLot(lot)?.opened, floorLeader: lot.floorLeader }
    lot.floorLeader = isFloor && lot.twin.highBid(lot)?.bidder === subject ? subject : undefined
    const reply = this.#accepted(lot, command, amount, kind, isFloor)
    const highBidder = lot.twin.highBid(lot)?.bidder as string
    const outbid = highBidder === subject ? before : subject
    this.#notifyLatest(lot.owner, lot, { kind: 'NEW_BID', recipient: subject })
    if (outbid !== undefined && outbid !== highBidder) {
      this.#emitPrivate(lot, 'outbid', outbid, lot.price as number, lot.twin.askingBid(lot))
      this.#notifyLatest(lot.owner, lot, { kind: 'OUTBID', recipient: outbid })
    }
    if (lot.twin.isTakenAtOnce) {
      this.#end(lot, lot.twin.hammer(lot))
      return { ...reply, you: { status: 'won', maxBid: lot.price } } as Reply
    }
    this.#softClose(lot, highBidder !== before || lot.price !== priceBefore)
    return reply
  }

  #isBeyondLimit(lot: ModelLot, subject: string, amount: number, isFloor: boolean): boolean {
    return isFloor
      ? !this.sales.admitsStaffLead(lot, subject, amount)
      : this.sales.isBeyondLimit(lot, subject, amount)
  }

  /** Records a sealed bid, which has no effect that others can see. */
  #sealedBid(lot: ModelLot, subject: string, amount: number, isFloor: boolean): Reply {
    const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
    if (isFloor && own !== undefined) return { ok: false, code: 'bid_binding' }
    const askingBid = Math.max(lot.terms.openingBid, own === undefined ? 0 : own.max + 1)
    if (amount < askingBid) return { ok: false, code: 'bid_too_low', askingBid, seq: lot.seq }
    if (this.#isBeyondLimit(lot, subject, amount, isFloor)) return { ok: false, code: 'over_limit' }
    lot.twin.place(lot, subject, amount, 'max')
    bind(lot, subject)
    return this.#sealedReply(lot, { status: 'none', maxBid: amount })
  }

  /** The seller is told about the bid, and each bidder whose rank changes is told the new rank. */
  #rankedBid(
    lot: ModelLot,
    { leastOf, places }: NonNullable<Twin['ranks']>,
    subject: string,
    amount: number,
  ): Reply {
    const askingBid = leastOf(lot, subject)
    const own = lot.offers.find(({ bidder }) => bidder === subject)
    if (amount > askingBid || amount === own?.max)
      return { ok: false, code: 'bid_too_high', askingBid, seq: lot.seq }
    const before = places(lot).map(({ bidder }) => bidder)
    lot.twin.place(lot, subject, amount, 'max')
    bind(lot, subject)
    const after = places(lot).map(({ bidder }) => bidder)
    const base = { auctionId: lot.id, seq: lot.seq, atMs: this.#atMs }
    const offer = { bidder: alias(lot, subject), price: amount, rank: after.indexOf(subject) + 1 }
    this.#events.push({ type: 'offer_made', ...base, bidderId: lot.seller, ...offer })
    for (const [at, bidderId] of after.entries())
      if (before.indexOf(bidderId) !== at)
        this.#events.push({ type: 'ranked', ...base, bidderId, rank: at + 1 })
    const [led] = before
    const isNews = led !== after[0]
    if (isNews && led !== undefined) this.#notifyLatest(lot.owner, lot, { kind: 'OUTBID', recipient: led })
    const reply = this.#sealedReply(lot, { status: 'none', maxBid: amount })
    this.#softClose(lot, isNews)
    return reply
  }

  #hiddenBid(command: Extract<Command, { type: 'commit_bid' | 'reveal_bid' }>): Reply {
    const lot = this.#lotOf(command.auctionId)
    if (lot === undefined) return this.#refusalOfMissing(command.auctionId)
    return command.type === 'commit_bid' ? this.#commit(lot, command) : this.#reveal(lot, command)
  }

  #commit(lot: ModelLot, { commitment, subject }: Extract<Command, { type: 'commit_bid' }>): Reply {
    const shut = this.#shut(lot, subject)
    if (shut !== undefined) return shut
    if (lot.hidden === undefined) return { ok: false, code: 'no_commitments' }
    lot.hidden.of.set(subject, commitment)
    lot.twin.place(lot, subject, 0, 'max')
    bind(lot, subject)
    return this.#sealedReply(lot, { status: 'none', commitment })
  }

  #reveal(lot: ModelLot, command: Extract<Command, { type: 'reveal_bid' }>): Reply {
    const { amount, auctionId, nonce, subject } = command
    const { hidden } = lot
    if (hidden === undefined) return { ok: false, code: 'no_commitments' }
    const refused = (code: 'reveal_early' | 'reveal_late' | 'auction_not_open'): Reply => {
      return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
    }
    if (!hidden.isRevealing) return refused(hasEnded(lot) ? 'reveal_late' : 'reveal_early')
    if (hasEnded(lot) || (lot.status === 'open' && this.#atMs >= lot.closesAt)) return refused('reveal_late')
    if (lot.status !== 'open') return refused('auction_not_open')
    const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
    if (own === undefined) return { ok: false, code: 'no_bid' }
    const commitment = hidden.of.get(subject)
    const isBound =
      commitment === undefined
        ? own.max === amount
        : this.committed.get(commitment) === JSON.stringify([auctionId, subject, amount, nonce])
    if (!isBound) return { ok: false, code: 'reveal_mismatch' }
    const { openingBid } = lot.terms
    if (amount < openingBid) return { ok: false, code: 'bid_too_low', askingBid: openingBid, seq: lot.seq }
    hidden.of.delete(subject)
    own.max = amount
    return this.#sealedReply(lot, { status: 'none', maxBid: amount })
  }

  /** Closes an auction, at its deadline or at its seller's request. */
  #close(lot: ModelLot): void {
    const { hidden } = lot
    if (hidden === undefined || (!hidden.isRevealing && hidden.of.size === 0)) {
      this.#end(lot, lot.twin.hammer(lot))
      return
    }
    if (!hidden.isRevealing) {
      hidden.isRevealing = true
      lot.status = 'open'
      lot.pausedAt = undefined
      lot.closesAt = this.#atMs + hidden.revealForMs
      const { closesAt } = lot
      this.#emit(lot, { type: 'reveal_started', closesAt })
      const base = { auctionId: lot.id, seq: lot.seq, atMs: this.#atMs }
      for (const bidderId of committedTo(lot))
        this.#events.push({ type: 'reveal_due', ...base, bidderId, closesAt })
      this.#notify(lot.owner, lot)
      return
    }
    for (const offer of lot.offers) if (hidden.of.has(offer.bidder)) offer.reachedAt = 0
    this.#end(lot, lot.twin.hammer(lot))
    const { currency } = lot.terms
    for (const payerId of committedTo(lot)) {
      this.#emitPrivate(lot, 'lost', payerId, lot.hammerPrice ?? 0)
      const base = { type: 'deposit_forfeited', auctionId: lot.id, seq: lot.seq, atMs: this.#atMs }
      if (hidden.deposit > 0)
        this.#events.push({ ...base, sellerId: lot.seller, payerId, currency, deposit: hidden.deposit })
    }
  }

  #unitBid(lot: ModelLot, units: UnitSale, command: Extract<Command, { type: 'place_bid' }>): Reply {
    const { amount, quantity, subject } = command
    const code = units.place(subject, amount, quantity) as 'bid_too_low' | undefined
    if ((code as string) === 'limit_exceeded') return { ok: false, code: 'limit_exceeded' }
    if (code !== undefined) return { ok: false, code, askingBid: lot.terms.openingBid, seq: lot.seq }
    if (!lot.offers.some(({ bidder }) => bidder === subject))
      lot.offers.push({ bidder: subject, max: 0, reachedAt: 0 })
    bind(lot, `${subject} ${amount}`)
    return this.#sealedReply(lot, standingOf(units, subject))
  }

  #sealedReply(
    lot: ModelLot,
    you: { readonly status: 'none'; readonly maxBid?: number; readonly commitment?: string },
  ): Reply {
    const { openingBid } = lot.terms
    const base = { auctionId: lot.id as never, seq: lot.seq, price: openingBid, askingBid: openingBid }
    return { ok: true, type: 'bid', ...base, you }
  }

  #withdraw({ amount, auctionId, subject }: Extract<Command, { type: 'withdraw_bid' }>): Reply {
    const lot = this.#lotOf(auctionId)
    if (lot === undefined) return this.#refusalOfMissing(auctionId)
    if (takesAbsentee(lot)) {
      if (!lot.left.delete(subject)) return { ok: false, code: 'no_bid' }
      return { ...this.#sealedReply(lot, { status: 'none' }), seq: 0 } as Reply
    }
    const mayWithdraw = isReleased(lot, subject, this.#atMs)
    if (mayWithdraw && !lot.twin.isSealed) {
      cutMaximum(lot, subject)
      const { id, price } = lot
      const facts = {
        auctionId: id,
        seq: lot.bound.get(subject)?.seq,
        price,
        askingBid: lot.twin.askingBid(lot),
      }
      return { ok: true, type: 'bid', ...facts, you: { status: 'winning', maxBid: price } } as Reply
    }
    const shut = mayWithdraw ? undefined : this.#shut(lot, subject)
    if (shut !== undefined) return shut
    if (!lot.twin.isSealed || lot.twin.ranks !== undefined) return { ok: false, code: 'bid_binding' }
    if (lot.units !== undefined) {
      if (!lot.units.withdraw(subject, amount)) return { ok: false, code: 'no_bid' }
      return this.#sealedReply(lot, standingOf(lot.units, subject))
    }
    const own = lot.offers.find(({ bidder, reachedAt }) => bidder === subject && reachedAt > 0)
    if (own === undefined || (amount ?? own.max) !== own.max) return { ok: false, code: 'no_bid' }
    own.reachedAt = 0
    lot.hidden?.of.delete(subject)
    return this.#sealedReply(lot, { status: 'none' })
  }

  #lower(command: Extract<Command, { type: 'lower_maximum' }>): Reply {
    const { auctionId: object, requestId: request, subject, type: act } = command
    const lot = this.#lotOf(object)
    if (lot === undefined) return this.#refusalOfMissing(object)
    const reply = this.#shut(lot, subject) ?? lowerMaximum(lot, this.sales.ofLot(lot), command, this.#atMs)
    if (reply.ok) this.#act({ act, object, role: 'bidder', request, actor: subject, person: subject })
    return reply
  }

  #buyNow(command: Extract<Command, { type: 'buy_now' }>): Reply {
    const lot = this.#lotOf(command.auctionId)
    if (lot === undefined) return this.#refusalOfMissing(command.auctionId)
    const shut = this.#shut(lot, command.subject)
    if (shut !== undefined) return shut
    if ((command.seen?.multiplier ?? 1) !== countUnits(lot)) return { ok: false, code: 'multiplier_mismatch' }
    if (lot.falling !== undefined) lot.clockPrice = lot.falling.at(this.#clockOf(lot)).price
    const price = lot.terms.buyNow
    if (price === undefined || !lot.twin.offersBuyNow(lot))
      return { ok: false, code: 'buy_now_gone', askingBid: lot.twin.askingBid(lot), seq: lot.seq }
    if (this.sales.isBeyondLimit(lot, command.subject, price)) return { ok: false, code: 'over_limit' }
    lot.undo = {
      ...bidsOf(lot, command.subject),
      opened: this.sales.ofLot(lot)?.opened,
      floorLeader: lot.floorLeader,
    }
    lot.floorLeader = undefined
    lot.bidCount += 1
    const own = lot.offers.find((offer) => offer.bidder === command.subject)
    if (own === undefined) lot.offers.push({ bidder: command.subject, max: price, reachedAt: lot.bidCount })
    else Object.assign(own, { max: price, reachedAt: lot.bidCount })
    lot.price = price
    const reply = this.#accepted(lot, command, price, 'exact')
    this.#end(lot, { winner: command.subject, price })
    return { ...reply, you: { status: 'won', maxBid: price } } as Reply
  }

  #accepted(
    lot: ModelLot,
    { subject, requestId }: { readonly subject: string; readonly requestId: string },
    amount: number,
    kind: 'max' | 'exact',
    isFloor = false,
  ): Reply {
    const start = lot.log?.at(-1)?.start ?? lot.askedFor ?? lot.terms.openingBid
    lot.askedFor = undefined
    const highBidder = lot.twin.highBid(lot)?.bidder as string
    const askingBid = lot.twin.askingBid(lot)
    const version = requestId.startsWith('absentee-') ? (lot.bound.get(subject)?.version ?? 1) : lot.version
    lot.bound.set(subject, { version, seq: lot.seq + 1 })
    this.#emit(lot, {
      type: 'bid_placed',
      ...(isFloor && this.#correctsBids && { via: 'room' }),
      ...(version > 1 && { version }),
      price: lot.price,
      askingBid,
      bidCount: lot.bidCount,
      highBidder: alias(lot, highBidder),
      bidder: alias(lot, subject),
      reserve: lot.terms.hidesReserve ? 'none' : lot.twin.reserveStatus(lot),
      secret: { bidderId: subject, amount, kind, requestId },
    })
    lot.acceptedBids.set(`${subject} ${requestId}`, { seq: lot.seq, amount })
    const maxBid = lot.offers.find((offer) => offer.bidder === subject)?.max as number
    if (lot.isLot)
      lot.log = [
        ...(lot.log ?? []),
        { by: subject, seq: lot.seq, version, kind, isFloor, start, max: maxBid, price: lot.price },
      ]
    return {
      ok: true,
      type: 'bid',
      auctionId: lot.id,
      seq: lot.seq,
      price: lot.price as number,
      askingBid,
      you: { status: highBidder === subject ? 'winning' : 'outbid', maxBid },
    } as Reply
  }

  #softClose(lot: ModelLot, isNews: boolean): void {
    const { softClose } = lot.terms
    if (!isNews && softClose?.anyBid !== true) return
    const atMs = lot.pausedAt ?? this.#atMs
    if (softClose === undefined || lot.closesAt - atMs > softClose.windowMs) return
    if (softClose.limit !== undefined && lot.softExtensions >= softClose.limit) return
    const closesAt = atMs + softClose.extensionMs
    if (closesAt <= lot.closesAt) return
    lot.softExtensions += 1
    this.#extend(lot, closesAt, 'soft_close')
    this.#alignGroup(lot, 'soft_close')
    if (lot.terms.closingGroup !== undefined || this.sales.ofLot(lot)?.terms.extendsAlone) return
    const everyMs = this.sales.ofLot(lot)?.terms.closesEveryMs
    if (everyMs === undefined || lot.status === 'paused') return
    const closeOf = ({ closesAt, pausedAt = this.#atMs }: ModelLot): number =>
      closesAt + this.#atMs - pausedAt
    const later = (this.sales.after(lot) as ModelLot[]).filter(
      (one) => !hasEnded(one) && closeOf(one) > this.#atMs,
    )
    let movedMs = 0
    while (later[0] !== undefined && closeOf(later[0]) + movedMs < closesAt + everyMs) movedMs += everyMs
    if (movedMs > 0) for (const one of later) this.#extend(one, one.closesAt + movedMs, 'soft_close')
  }

  /** The running lots of a closing group all get the latest close among them. */
  #alignGroup(lot: ModelLot | undefined, reason: string): void {
    if (lot?.terms.closingGroup === undefined) return
    const running = ((this.sales.ofLot(lot)?.lots ?? []) as ModelLot[])
      .filter(({ terms }) => terms.closingGroup === lot.terms.closingGroup)
      .filter(
        ({ closesAt, status }) => status === 'scheduled' || (status === 'open' && closesAt > this.#atMs),
      )
    const latest = Math.max(...running.map(({ closesAt }) => closesAt))
    for (const one of running) if (one.closesAt < latest) this.#extend(one, latest, reason)
  }

  // ── Managing ─────────────────────────────────────────────────────────────────────────────────────────

  #manage(
    command: Extract<
      Command,
      {
        type: 'close_auction' | 'cancel_auction' | 'pause_auction' | 'resume_auction' | 'extend_auction'
      }
    >,
  ): Reply {
    const lot = this.#lotOf(command.auctionId)
    if (lot === undefined) return this.#refusalOfMissing(command.auctionId)
    if (!this.#mayManage(lot, command)) return { ok: false, code: 'not_the_seller' }
    const refused = (code: 'auction_closed' | 'auction_not_open' | 'not_paused'): Reply => {
      return { ok: false, code, closesAt: lot.closesAt, seq: lot.seq }
    }
    const unexpected = unexpectedState(lot, command)
    if (unexpected !== undefined) return unexpected
    const { status } = lot
    const isPastClose = status === 'open' && this.#atMs >= lot.closesAt
    if (hasEnded(lot)) return refused('auction_closed')
    if (command.type === 'close_auction') {
      if (lot.hidden?.isRevealing) return refused('auction_closed')
      if (status === 'scheduled') return refused('auction_not_open')
      this.#close(lot)
    } else if (command.type === 'resume_auction') {
      if (status !== 'paused') return refused('not_paused')
      lot.closesAt += this.#atMs - (lot.pausedAt as number)
      lot.falling?.stoodStill(lot.pausedAt as number, this.#atMs)
      lot.pausedAt = undefined
      lot.status = 'open'
      this.#emit(lot, {
        type: 'auction_resumed',
        closesAt: lot.closesAt,
        schedule: lot.falling?.schedule,
      })
    } else if (isPastClose) {
      return refused('auction_closed')
    } else if (command.type === 'cancel_auction') {
      lot.status = 'cancelled'
      this.#leave(lot)
      this.#emit(lot, { type: 'auction_cancelled' })
      this.#tellSale(lot)
      this.#notify(lot.owner, lot)
    } else if (command.type === 'pause_auction') {
      if (status !== 'open') return refused('auction_not_open')
      this.#pause(lot)
    } else {
      if (status === 'scheduled') return refused('auction_not_open')
      this.#extend(lot, lot.closesAt + command.byMs, 'operator')
    }
    const { reason, requestId: request, subject: actor, type: act } = command
    this.#act({ act, object: lot.id, role: command.operator ? 'operator' : 'seller', request, actor, reason })
    return { ok: true, type: 'auction', auctionId: lot.id as never, seq: lot.seq }
  }

  #edit(command: Extract<Command, { type: 'edit_auction' }>): Reply {
    const { auctionId, operator, reason, requestId: request, subject: actor, type: act } = command
    const lot = this.#lotOf(auctionId)
    if (lot === undefined) return this.#refusalOfMissing(auctionId)
    if (!this.#mayManage(lot, command)) return { ok: false, code: 'not_the_seller' }
    const edited = editLot(lot, command, this.#atMs)
    if (!edited.ok) return edited
    const { fields, voidsBids } = edited
    if (voidsBids) for (const { bidder } of lot.offers) this.#requests.leave(`bidder ${lot.id} ${bidder}`)
    const { closesAt, price, status, version } = lot
    const { hidesReserve, openingBid, title } = lot.terms
    const reserve = hidesReserve ? 'none' : lot.twin.reserveStatus(lot)
    this.#emit(lot, {
      type: 'auction_edited',
      fields,
      voidsBids,
      closesAt,
      openingBid,
      price,
      reserve,
      title,
      version,
    })
    if (edited.isCorrection) this.#notify(lot.owner, lot)
    const [saleId, number] = lot.id.split(':')
    const { seq } = lot
    if (lot.isLot)
      this.#events.push({
        type: 'lot_edited',
        saleId,
        atMs: this.#atMs,
        number,
        seq,
        status,
        version,
        fields,
      })
    this.#act({ act, object: lot.id, role: operator ? 'operator' : 'seller', request, actor, reason })
    return { ok: true, type: 'auction', auctionId, seq }
  }

  #mayManage(
    lot: ModelLot,
    { operator, subject }: { readonly operator: boolean; readonly subject: string },
  ): boolean {
    const sale = this.sales.ofLot(lot)
    return operator || lot.seller === subject || (sale !== undefined && mayLead(sale, subject))
  }

  #holdSale(
    command: Extract<
      Command,
      {
        type:
          | 'block_bidder'
          | 'record_deposit'
          | 'create_sale'
          | 'enter_sale'
          | 'admit_bidder'
          | 'remove_sale'
      }
    >,
  ): Reply {
    if (command.type === 'block_bidder') return this.#block(command)
    if (command.type === 'record_deposit') return this.#deposit(command)
    if (command.type === 'create_sale')
      return this.sales.create(command, () => this.#created(command, command.saleId))
    if (command.type === 'enter_sale') return this.sales.enter(command)
    const reply = command.type === 'remove_sale' ? this.sales.remove(command) : this.sales.admit(command)
    const number = reply.ok && reply.type === 'paddle' ? `/${reply.paddle}` : ''
    if (reply.ok) this.#actOnSale(`${command.saleId}${number}`, command)
    return reply
  }

  #deposit(command: Extract<Command, { type: 'record_deposit' }>): Reply {
    const { amount, bidderId, kind, reference, saleId } = command
    const reply = this.sales.deposit(command)
    if (reply === 'known') return this.sales.paddleReply(saleId, bidderId)
    if (!reply.ok || reply.type !== 'paddle') return reply
    const currency = this.sales.get(saleId)?.terms.currency
    const facts = { kind, amount, reference, atMs: this.#atMs }
    this.#events.push({ type: 'deposit_recorded', saleId, bidderId, currency, ...facts })
    this.#actOnSale(`${saleId}/${reply.paddle}`, command)
    return reply
  }

  #block(command: Extract<Command, { type: 'block_bidder' }>): Reply {
    const { bidderId: object, isAct, isBlocked, reason, requestId: request, subject: actor } = command
    const act = isBlocked ? 'block_bidder' : 'unblock_bidder'
    if (isAct) this.#act({ act, object, role: 'operator', request, actor, reason })
    return this.sales.block(command)
  }

  #actOnSale(object: string, command: Act): void {
    const { operator, reason, requestId: request, subject: actor, type: act } = command
    this.#act({ act, object, role: operator ? 'operator' : 'seller', request, actor, reason })
  }

  /** Applies an auctioneer's command to a lot. */
  #lead(command: OfAuctioneer): Reply {
    const lot = this.#lotOf(command.auctionId)
    if (lot === undefined) return this.#refusalOfMissing(command.auctionId)
    if (!this.#mayManage(lot, command)) return { ok: false, code: 'not_the_seller' }
    const unexpected = 'expected' in command ? unexpectedState(lot, command) : undefined
    if (unexpected !== undefined) return unexpected
    const sale = this.sales.ofLot(lot)
    // A sale is removed only after its lots have ended.
    if (sale === undefined && command.type === 'remove_bids')
      return { ok: false, code: 'auction_closed', closesAt: lot.closesAt, seq: lot.seq }
    if (sale === undefined) return { ok: false, code: 'not_a_lot' }
    const reply = this.#leadLot(lot, sale, command)
    if (reply?.ok === false) return reply
    this.#actOnSale(lot.id, command)
    return reply ?? { ok: true, type: 'auction', auctionId: lot.id as never, seq: lot.seq }
  }

  #leadLot(lot: ModelLot, sale: ModelSale, command: OfAuctioneer): Reply | undefined {
    const over = { ok: false, code: 'auction_closed', closesAt: lot.closesAt, seq: lot.seq } as const
    switch (command.type) {
      case 'open_lot':
        if (lot.status !== 'scheduled') return { ok: false, code: 'state_changed' }
        lot.opensAt = this.#atMs
        lot.closesAt = this.#atMs + lot.terms.durationMs
        lot.status = 'open'
        this.#opened(lot)
        return undefined
      case 'reopen_lot':
        return this.#reopen(lot, sale)
      case 'announce': {
        if (hasEnded(lot)) return over
        const { kind, text } = command
        const number = lot.id.split(':')[1]
        this.#events.push({ type: 'announced', saleId: sale.id, atMs: this.#atMs, number, kind, text })
        return undefined
      }
      case 'place_floor_bid': {
        const subject = sale.paddles[command.paddle - 1]?.bidder as never
        if (subject === undefined) return { ok: false, code: 'not_admitted' }
        const reply = this.#bid(
          {
            ...command,
            type: 'place_bid',
            subject,
            kind: 'exact',
            seen: { multiplier: command.multiplier ?? 1 },
          },
          true,
        )
        if (reply.ok) this.#requests.leave(`bidder ${lot.id} ${subject}`)
        return reply
      }
      default:
        if (hasEnded(lot) || (lot.status === 'open' && this.#atMs >= lot.closesAt)) return over
        if (command.type === 'remove_bids') return this.#removeBids(lot, command.bidderId)
        if (command.type === 'retract_bid' && lot.status === 'paused' && this.#correctsBids)
          return this.#retract(lot, sale)
        if (lot.status !== 'open') return { ...over, code: 'auction_not_open' }
        return command.type === 'retract_bid' ? this.#retract(lot, sale) : this.#askFor(lot, command.amount)
    }
  }

  #askFor(lot: ModelLot, amount: number): Reply | undefined {
    if (lot.twin.isSealed || lot.falling !== undefined) return { ok: false, code: 'bid_binding' }
    const least = lot.price === undefined ? lot.terms.openingBid : lot.price + 1
    if (!Number.isSafeInteger(amount) || amount < least) return { ok: false, code: 'amount_invalid' }
    lot.askedFor = amount
    this.#emit(lot, { type: 'asking_bid_set', askingBid: amount })
    return undefined
  }

  /** Restores the lot to its state before the hammer, and notifies the bidders that the result is void. */
  #reopen(lot: ModelLot, sale: ModelSale): Reply | undefined {
    const { hammerPrice, status, terms, twin, winner } = lot
    if (!hasEnded(lot)) return { ok: false, code: 'state_changed' }
    if (twin.isSealed || terms.format === 'dutch') return { ok: false, code: 'bid_binding' }
    if ((sale.lastOver !== lot.id && !this.#correctsBids) || !this.archive.isKept(lot.id))
      return { ok: false, code: 'sale_moved_on' }
    const leader = twin.highBid(lot)
    lot.status = 'open'
    if (leader !== undefined && !this.sales.admitsStaffLead(lot, leader.bidder, lot.price ?? 0)) {
      lot.status = status
      return { ok: false, code: 'over_limit' }
    }
    this.archive.reopened(lot)
    if (this.#correctsBids) lot.opensAt = Math.min(lot.opensAt, this.#atMs)
    this.removal.reopened(lot.id)
    sale.lastOver = undefined
    Object.assign(lot, { endedAt: undefined, hammerPrice: undefined, winner: undefined })
    lot.closesAt = this.#atMs + terms.durationMs
    lot.owner = this.#ownerFor(lot.owner.id)
    lot.owner.lots.add(lot)
    const askingBid = twin.askingBid(lot)
    const buyNow = twin.offersBuyNow(lot) ? terms.buyNow : undefined
    this.#emit(lot, { type: 'lot_reopened', closesAt: lot.closesAt, askingBid, buyNow })
    const base = { seq: lot.seq, atMs: this.#atMs }
    const number = lot.id.split(':')[1]
    this.#events.push({ type: 'lot_changed', saleId: sale.id, ...base, number, status: 'open' })
    const standing = lot.offers.filter(({ reachedAt }) => reachedAt > 0)
    for (const { bidder } of standing)
      this.#emitPrivate(
        lot,
        bidder === leader?.bidder ? 'leading' : 'outbid',
        bidder,
        lot.price ?? 0,
        askingBid,
      )
    const of = { auctionId: lot.id, sellerId: lot.seller, winnerId: winner, currency: terms.currency }
    const total = (hammerPrice ?? 0) * countUnits(lot)
    if (status === 'sold')
      this.#events.push({
        type: 'sale_undone',
        ...of,
        ...base,
        hammerPrice: total,
        ...this.sales.charged(lot, total),
      })
    // The notice of a void purchase picks its server anew, and the reopened lot may have tipped the balance.
    if (status === 'sold' && this.#correctsBids && lot.isBooked)
      this.#notify(this.#ownerFor(lot.owner.id), lot)
    this.#notify(lot.owner, lot)
    // End-of-auction notifications that are still pending no longer have to be published.
    this.outboxEntries = this.outboxEntries.filter((entry) => !entry.startsWith(`END_OF_AUCTION ${lot.id} `))
    for (const { bidder } of standing) this.outboxEntries.push(`REOPENED_AUCTION ${lot.id} ${bidder}`)
    if (lot.left.size > 0) this.#bidForAbsent(lot)
    return undefined
  }

  #retract(lot: ModelLot, sale: ModelSale): Reply | undefined {
    const { log = [], twin, undo } = lot
    const by = undo?.by ?? (this.#correctsBids ? log.at(-1)?.by : undefined)
    if (by === undefined) return { ok: false, code: 'no_last_bid' }
    if (undo?.opened !== sale.opened && !this.#correctsBids) return { ok: false, code: 'sale_moved_on' }
    const before = twin.highBid(lot)?.bidder
    const asItIs = bidsOf(lot, by)
    if (undo === undefined) placeAgain(lot, log.slice(0, -1))
    else putBack(lot, undo)
    const leader = twin.highBid(lot)
    if (leader !== undefined && !this.sales.admitsStaffLead(lot, leader.bidder, lot.price ?? 0)) {
      putBack(lot, asItIs)
      return { ok: false, code: 'over_limit' }
    }
    twin.meetReserve?.(lot)
    adoptLog(lot, log.slice(0, -1))
    if (undo !== undefined) lot.floorLeader = undo.floorLeader
    this.#retracted(lot, [by], before)
    this.#softCloseAfterCorrection(lot, before, asItIs.price)
    return undefined
  }

  /** Models English lots that have opened, which are all that the workload corrects. */
  #removeBids(lot: ModelLot, bidderId: string): Reply | undefined {
    const { log = [], twin } = lot
    if (!log.some(({ by }) => by === bidderId)) return { ok: false, code: 'no_bid' }
    const before = twin.highBid(lot)?.bidder
    const { price } = lot
    const removed = [bidderId]
    for (const bidder of removed) {
      const kept = withoutBidder(lot.log ?? [], bidder)
      placeAgain(lot, kept)
      adoptLog(lot, kept)
      const next = twin.highBid(lot)?.bidder
      if (next === undefined || next === before) break
      if (this.sales.refuseStranger(lot, next) || !this.sales.admitsStaffLead(lot, next, lot.price ?? 0))
        removed.push(next)
    }
    this.#retracted(
      lot,
      removed,
      before,
      log.filter(({ by }) => removed.includes(by)).map(({ seq }) => seq),
    )
    this.#softCloseAfterCorrection(lot, before, price)
    this.#notify(lot.owner, lot, removed.length)
    return undefined
  }

  #softCloseAfterCorrection(lot: ModelLot, leader: string | undefined, price: number | undefined): void {
    const isNews = lot.twin.highBid(lot)?.bidder !== leader || lot.price !== price
    if (this.recovery.isOn && isNews) this.#softClose(lot, true)
  }

  #retracted(lot: ModelLot, bidders: readonly string[], before: string | undefined, seqs?: number[]): void {
    const leader = lot.twin.highBid(lot)
    if (this.#followsStandings) this.#notify(lot.owner, lot)
    lot.undo = undefined
    lot.askedFor = undefined
    for (const bidder of bidders) this.#requests.leave(`bidder ${lot.id} ${bidder}`)
    this.#emit(lot, {
      type: 'bid_retracted',
      price: lot.price,
      askingBid: lot.twin.askingBid(lot),
      bidCount: lot.bidCount,
      highBidder: leader && alias(lot, leader.bidder),
      bidder: alias(lot, bidders[0] as string),
      seqs,
      reserve: lot.terms.hidesReserve ? 'none' : lot.twin.reserveStatus(lot),
      buyNow: lot.twin.offersBuyNow(lot) ? lot.terms.buyNow : undefined,
    })
    if (!this.#correctsBids || leader === undefined || leader.bidder === before) return
    const shown = [lot.price ?? 0, lot.twin.askingBid(lot)] as const
    this.#emitPrivate(lot, 'leading', leader.bidder, ...shown)
    if (lot.log?.some(({ by }) => by === before)) this.#emitPrivate(lot, 'outbid', before as string, ...shown)
  }

  #extend(lot: ModelLot, closesAt: number, reason: string, schedule?: object): void {
    lot.closesAt = closesAt
    this.#emit(lot, { type: 'auction_extended', closesAt, reason, schedule })
  }

  /** Ends a multi-unit auction: each winner is told their allocation, and all others that they lost. */
  #endUnits(lot: ModelLot, units: UnitSale): void {
    const bidders = lot.offers.map(({ bidder }) => bidder)
    const standing = bidders.filter((bidder) => units.bidsOf(bidder).length > 0)
    const result = units.result()
    const reserve = openedReserve(lot.terms, result !== undefined)
    this.#emit(lot, { type: 'bids_opened', bidCount: units.count, reserve })
    this.#leave(lot)
    lot.status = result === undefined ? 'passed' : 'sold'
    const { allocations = [], price = 0, winner = '' } = result ?? {}
    if (result === undefined) this.#emit(lot, { type: 'auction_passed' })
    else {
      lot.winner = winner
      lot.hammerPrice = price
      const shown = allocations.map(({ bidder, ...rest }) => ({ bidder: alias(lot, bidder), ...rest }))
      this.#emit(lot, {
        type: 'auction_sold',
        hammerPrice: price,
        winner: alias(lot, winner),
        allocations: shown,
      })
    }
    for (const { bidder, quantity, total } of allocations) {
      const base = { auctionId: lot.id, seq: lot.seq, atMs: this.#atMs }
      this.#events.push({ type: 'won', ...base, bidderId: bidder, price, quantity, total })
      const sale = { sellerId: lot.seller, winnerId: bidder, currency: lot.terms.currency }
      this.#events.push({
        type: 'sale_made',
        ...base,
        ...sale,
        hammerPrice: total,
        quantity,
        ...this.sales.charged(lot, total),
      })
      this.outboxEntries.push(`WON_AUCTION ${lot.id} ${bidder}`)
    }
    const isWinner = (one: string): boolean => allocations.some(({ bidder }) => bidder === one)
    for (const bidder of standing) if (!isWinner(bidder)) this.#emitPrivate(lot, 'lost', bidder, price)
    this.#notify(lot.owner, lot, allocations.length + 1)
    if (result === undefined) return
    for (const bidder of bidders)
      if (!isWinner(bidder)) this.outboxEntries.push(`END_OF_AUCTION ${lot.id} ${bidder}`)
  }

  #end(lot: ModelLot, hammer: { readonly winner: string; readonly price: number } | undefined): void {
    if (lot.units !== undefined) {
      this.#endUnits(lot, lot.units)
      return
    }
    const { isSealed } = lot.twin
    const standing = lot.offers.filter(({ reachedAt }) => reachedAt > 0)
    const bidders = standing.map((offer) => offer.bidder)
    if (isSealed) {
      const reserve = openedReserve(lot.terms, hammer !== undefined)
      const lost = lot.hidden?.of.size ?? 0
      const more = lost === 0 ? {} : { unrevealed: lost, forfeited: lost * (lot.hidden?.deposit ?? 0) }
      this.#emit(lot, { type: 'bids_opened', bidCount: bidders.length, reserve, ...more })
    }
    this.#leave(lot)
    if (hammer === undefined) {
      lot.status = 'passed'
      this.#emit(lot, { type: 'auction_passed' })
      this.#tellSale(lot)
      for (const bidder of bidders) this.#emitPrivate(lot, 'lost', bidder, lot.price ?? 0)
      this.#notify(lot.owner, lot)
      return
    }
    lot.status = 'sold'
    lot.winner = hammer.winner
    lot.hammerPrice = hammer.price
    this.#emit(lot, { type: 'auction_sold', hammerPrice: hammer.price, winner: alias(lot, hammer.winner) })
    this.#tellSale(lot)
    const { multiplier: quantity } = lot.terms
    const total = hammer.price * countUnits(lot)
    for (const bidder of bidders) {
      const hasWon = bidder === hammer.winner
      this.#emitPrivate(lot, hasWon ? 'won' : 'lost', bidder, hammer.price)
      if (hasWon && quantity) Object.assign(this.#events.at(-1) as object, { quantity, total })
    }
    this.#events.push({
      type: 'sale_made',
      auctionId: lot.id,
      seq: lot.seq,
      atMs: this.#atMs,
      sellerId: lot.seller,
      winnerId: hammer.winner,
      currency: lot.terms.currency,
      hammerPrice: total,
      ...(quantity && { quantity }),
      ...this.sales.charged(lot, total),
    })
    this.#notify(lot.owner, lot, 2)
    this.outboxEntries.push(`WON_AUCTION ${lot.id} ${hammer.winner}`)
    lot.isBooked = this.#hasBooks
    for (const bidder of bidders)
      if (bidder !== hammer.winner) this.outboxEntries.push(`END_OF_AUCTION ${lot.id} ${bidder}`)
  }

  #leave(lot: ModelLot): void {
    lot.owner.lots.delete(lot)
    lot.pausedAt = undefined
    lot.endedAt = this.#atMs
    this.archive.ended(lot)
  }

  // ── Conducting ───────────────────────────────────────────────────────────────────────────────────────

  #conduct(heartbeat: Extract<Command, { type: 'conduct' }>): Reply {
    const { epoch, serverId } = heartbeat
    const server = this.servers.get(serverId)
    if (server?.epoch !== epoch) return stale
    const { outageThresholdMs } = this.#settings
    const gapMs = this.#atMs - (this.recovery.awaitedOf(server)?.heardMs ?? server.lastConductedMs)
    this.recovery.heard(server, heartbeat, gapMs)
    const lots = [...server.lots]
    // Order matters: it decides which lot of a sale opened last, and who is notified first.
    const byOpening = [...lots].sort((a, b) => a.opensAt - b.opensAt || a.ordinal - b.ordinal)
    for (const lot of byOpening) {
      if (lot.status !== 'scheduled' || lot.opensAt > this.#atMs) continue
      const isTooShort =
        lot.closesAt <= this.#atMs ||
        fallingPriceOf(lot, this.#atMs)?.at(lot.closesAt - 1).fallsAt !== undefined
      if (this.#atMs - lot.opensAt > outageThresholdMs || isTooShort)
        lot.closesAt = this.#atMs + lot.terms.durationMs
      lot.status = 'open'
      this.#opened(lot)
    }
    // Order matters when several lots are due: it decides which lot of a sale ended last.
    const byDue = [...lots].sort((a, b) => dueOf(a) - dueOf(b) || a.ordinal - b.ordinal)
    let isUnconfirmed = false
    for (const lot of byDue) {
      if (lot.status !== 'open') continue
      isUnconfirmed ||= lot.closesAt <= this.#atMs && !this.recovery.isConfirmed(lot.closesAt)
      if (isUnconfirmed) break
      this.#checks.hold(
        dueOf(lot) <= lot.closesAt,
        'the auditor agrees',
        () => `the price of ${lot.id} falls after its close`,
      )
      if (lot.closesAt <= this.#atMs) this.#close(lot)
      else lot.falling?.noteDue(this.#atMs)
    }
    this.#setPulseTimeout(server, gapMs)
    const more = this.#countPasses() > this.#passesBeforeEntry
    const isAwaited = this.recovery.awaitedOf(server) !== undefined
    const reply = {
      ok: true,
      type: 'conducted',
      more,
      atMs: this.#atMs,
      ...(isAwaited && { isAwaited }),
      ...this.recovery.ask(server),
    } as const
    let nextDueMs = this.recovery.nextDueMs()
    for (const lot of lots) {
      if (lot.status === 'open' && !isUnconfirmed) nextDueMs = Math.min(nextDueMs, dueOf(lot))
      else if (lot.status === 'scheduled') nextDueMs = Math.min(nextDueMs, lot.opensAt)
    }
    return nextDueMs === Number.POSITIVE_INFINITY ? reply : { ...reply, nextDueMs }
  }

  /** Extends the server's auctions if the gap since its last heartbeat was an outage. */
  #endSilence(server: ModelServer): void {
    const gapMs = this.#atMs - server.lastConductedMs
    if (gapMs > server.pulseTimeoutMs) server.outageGapMs += gapMs
    server.lastConductedMs = this.#atMs
    this.#extendForOutage(server)
  }

  /** Sets how long a heartbeat gap may be before it counts as an outage. `gapMs` is the latest gap. */
  #setPulseTimeout(server: ModelServer, gapMs: number): void {
    const { outageThresholdMs } = this.#settings
    const isNear = [...server.lots].some((lot) => lot.status === 'open' && dueOf(lot) <= this.#atMs + nearMs)
    server.pulseTimeoutMs = isNear
      ? Math.min(outageThresholdMs, Math.max(nearThresholdMs, 2 * gapMs))
      : outageThresholdMs
  }

  /** Extends the open auctions that close soon by the time lost, once per outage. */
  #extendForOutage(server: ModelServer): void {
    const gapMs = server.outageGapMs
    server.outageGapMs = 0
    if (gapMs === 0) return
    const isStall = this.recovery.isStall(server, gapMs)
    const isShort = isStall && gapMs <= Math.min(1_500, this.#settings.outageThresholdMs)
    for (const lot of server.lots)
      if (!isShort || lot.falling !== undefined) this.#giveBack(lot, gapMs, isStall)
  }

  #giveBack(lot: ModelLot, gapMs: number, isStall = false): void {
    const minMs = this.#settings.outageExtensionMinMs
    const leastMs = this.#atMs + minMs
    if (lot.status !== 'open') return
    if (lot.falling !== undefined) {
      if (dueOf(lot) < leastMs) this.#holdPrice(lot, gapMs, minMs)
    } else if (lot.closesAt < leastMs) {
      if (this.recovery.leftMs(lot, isStall) === 0) return
      this.recovery.add(lot, leastMs - Math.max(lot.closesAt + gapMs, this.#atMs), isStall)
      this.#extend(lot, Math.max(lot.closesAt + gapMs, leastMs), 'outage')
    } else if (this.#restoresLastMinutes && gapMs >= 5_000) {
      const lostMs = Math.min(gapMs, this.#atMs - (lot.closesAt - 300_000))
      if (lostMs > 0 && lot.id.includes(':')) this.#extend(lot, lot.closesAt + lostMs, 'outage')
    }
  }

  /** Takes a falling price back to what it was `gapMs` ago, and holds it for at least `holdMs`. */
  #holdPrice(lot: ModelLot, gapMs: number, holdMs: number): void {
    const falling = lot.falling as FallingPrice
    const { fallsAt } = falling.at(this.#atMs - gapMs)
    if (fallsAt !== undefined && fallsAt < this.#atMs + holdMs) {
      falling.stoodStill(this.#atMs - gapMs, this.#atMs, holdMs)
      this.#extend(lot, lot.closesAt + falling.fallsAt - fallsAt, 'outage', falling.schedule)
      return
    }
    falling.noteDue(this.#atMs)
    if (fallsAt === undefined && lot.closesAt < this.#atMs + holdMs)
      this.#extend(lot, Math.max(lot.closesAt + gapMs, this.#atMs + holdMs), 'outage')
  }

  // ── Owners and the monitor ───────────────────────────────────────────────────────────────────────────

  #live(): ModelServer[] {
    return [...this.servers.values()]
      .filter((server) => server.standing === 'live')
      .sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  #leastLoaded(): ModelServer | undefined {
    return this.#live().reduce<ModelServer | undefined>(
      (least, server) => (least === undefined || server.lots.size < least.lots.size ? server : least),
      undefined,
    )
  }

  /**
   * Picks a new auction's owner: the server that created it, unless that server is not live or owns many more
   * auctions than another.
   */
  #ownerFor(id: string): ModelServer {
    const least = this.#leastLoaded()
    if (least === undefined) return this.#serverOf(id)
    const local = this.servers.get(id)
    if (local?.standing !== 'live') return least
    const slack = Math.max(16, Math.floor(least.lots.size / 4))
    return local.lots.size <= least.lots.size + slack ? local : least
  }

  #enlist(id: string, webhooksOnly: boolean): Reply {
    const server = this.#serverOf(id)
    server.webhooksOnly = webhooksOnly
    this.recovery.returned(server)
    if (server.lots.size > 0) server.outageGapMs += this.#atMs - server.lastConductedMs
    server.lastConductedMs = this.#atMs
    server.epoch += 1
    server.standing = 'live'
    this.#extendForOutage(server)
    for (const other of [...this.servers.values()].sort((a, b) => (a.id < b.id ? -1 : 1)))
      if (other === server || other.standing !== 'live') this.recovery.lose(other)
    this.recovery.extendLots()
    this.#setPulseTimeout(server, 0)
    this.#checks.hold(
      server.epoch > (this.#epochs.get(id) ?? 0),
      'epochs rise',
      () => `${id} enlists under epoch ${server.epoch}, which it had before`,
    )
    this.#epochs.set(id, server.epoch)
    return { ok: true, type: 'server', epoch: server.epoch }
  }

  /** The open lots whose result is overdue by more than heartbeats can explain. */
  listOverdue(): string[] {
    const owned = [...this.servers.values()].flatMap(({ lots }) => [...lots])
    return owned
      .filter(({ closesAt, status }) => status === 'open' && closesAt < this.#atMs - 2_000)
      .map(({ id }) => id)
  }

  holdsLease(monitorId: string): boolean {
    return this.#lease.monitorId === monitorId
  }

  #acquireLease(monitorId: string, ttlMs: number): Reply {
    const lease = this.#lease
    const isFree = lease.token === 0 || this.#atMs >= lease.untilMs
    if (isFree) {
      lease.monitorId = monitorId
      lease.token += 1
      lease.untilMs = this.#atMs + ttlMs
    } else if (lease.monitorId === monitorId) lease.untilMs = Math.max(lease.untilMs, this.#atMs + ttlMs)
    return { ok: true, type: 'lease', ...lease }
  }

  #reassign(command: Extract<Command, { type: 'reassign' }>): Reply {
    const { monitorId, token, untilMs } = this.#lease
    if (monitorId !== command.monitorId || token !== command.token || this.#atMs >= untilMs) return stale
    const server = this.servers.get(command.serverId)
    if (server === undefined) return stale
    const isLater = server.standing === 'dead' && server.epoch === command.epoch + 1
    if (server.epoch !== command.epoch && !isLater) return stale
    if (server.standing === 'live') {
      server.epoch += 1
      server.standing = 'dead'
      if (this.#live().length > 0) this.recovery.lose(server)
    }
    const reply = this.#handOver(server, this.#atMs - server.lastConductedMs)
    this.recovery.extendLots()
    return reply
  }

  /**
   * Moves a server's auctions, most urgent first, to the servers that own the fewest. Its outbox entries move
   * with them.
   */
  #handOver(from: ModelServer, gapMs: number | undefined): Reply {
    const has = (): boolean =>
      from.lots.size > 0 || this.#outbox.some((outboxEntry) => outboxEntry.owner === from)
    if (this.#live().length === 0)
      return { ok: true, type: 'reassigned', auctions: 0, outboxEntries: 0, more: false }
    const moving = [...from.lots].sort(byPressure)
    const receivers = new Set<ModelServer>()
    for (const lot of moving) {
      const to = this.#leastLoaded() as ModelServer
      if (!receivers.has(to)) this.#endSilence(to)
      receivers.add(to)
      from.lots.delete(lot)
      to.lots.add(lot)
      lot.owner = to
      if (gapMs !== undefined || from.outageGapMs > 0) this.#giveBack(lot, (gapMs ?? 0) + from.outageGapMs)
    }
    from.outageGapMs = 0
    const receiver = this.#leastLoaded() as ModelServer
    let outboxEntries = 0
    for (const outboxEntry of this.#outbox) {
      if (outboxEntry.owner !== from) continue
      const { lot } = outboxEntry
      const owner = lot && this.servers.get(lot.owner.id)
      outboxEntry.owner = owner?.standing === 'live' ? owner : receiver
      outboxEntries += 1
    }
    this.#outboxCount += outboxEntries
    return { ok: true, type: 'reassigned', auctions: moving.length, outboxEntries, more: has() }
  }

  // ── Events ──────────────────────────────────────────────────────────────────────────────────────────

  #emit(lot: ModelLot, event: Record<string, unknown>): void {
    lot.seq += 1
    if (event['type'] === 'auction_extended') lot.wasExtended = true
    this.#events.push({ ...event, auctionId: lot.id, seq: lot.seq, atMs: this.#atMs })
  }

  #created({ requestId: request, subject: actor, type: act }: RequestedCommand, object: string): void {
    if (this.#hasLedger) this.#act({ act, object, role: 'seller', request, actor })
  }

  #act(act: Readonly<Record<string, unknown>>): void {
    this.#events.push({ type: 'act_done', atMs: this.#atMs, ...act })
  }

  /**
   * Emits the audit event of a deployment-wide change. Only one group gets `by`, so only that group emits it.
   */
  #actOfOperator(
    act: Readonly<Record<string, unknown>>,
    by: Extract<Command, { type: 'configure_house' }>['by'],
  ): void {
    if (by === undefined) return
    const { subject: actor, ...rest } = by
    this.#act({ ...act, role: 'operator', actor, ...rest })
  }

  #emitPrivate(lot: ModelLot, type: string, bidderId: string, price: number, askingBid?: number): void {
    this.#events.push({ type, auctionId: lot.id, seq: lot.seq, atMs: this.#atMs, bidderId, price, askingBid })
  }
}

const stale: Reply = { ok: false, code: 'stale_epoch' }

function requestOf(command: RequestedCommand): RequestOf {
  const { subject, requestId } = command
  return {
    subject,
    requestId,
    content: JSON.stringify({ ...command, ageMs: undefined, expected: undefined }),
  }
}

/** Names the row (bidder, buyer or auction) that permanently records its last accepted request. */
function placeOf(command: RequestedCommand): string | undefined {
  switch (command.type) {
    case 'place_bid':
    case 'buy_now':
    case 'lower_maximum':
    case 'withdraw_bid':
    case 'commit_bid':
    case 'reveal_bid':
      return `bidder ${command.auctionId} ${command.subject}`
    case 'register_buyer':
      return `buyer ${command.buyerId}`
    case 'create_auction':
    case 'edit_auction':
    case 'place_floor_bid':
      return undefined
    default:
      return 'auctionId' in command ? `managed ${command.auctionId}` : undefined
  }
}

/** Returns a refusal if the command expects a different state than the lot is in. */
function unexpectedState(
  { closesAt, seq }: ModelLot,
  { expected = {} }: { readonly expected?: { readonly seq?: number; readonly closesAtMs?: number } },
): Reply | undefined {
  const isAs = (expected.seq ?? seq) === seq && (expected.closesAtMs ?? closesAt) === closesAt
  return isAs ? undefined : { ok: false, code: 'state_changed', closesAt, seq }
}

/**
 * Normalizes an event for comparison. The epoch is dropped, because it only identifies the history that the
 * event belongs to.
 */
function canonical(event: StreamEvent): ReportedEvent {
  if (event.type === 'auction_edited') return summariseEdit(event)
  const { epoch: _, ...rest } = event as unknown as ReportedEvent
  return rest
}

function byPlace(a: ReportedEvent, b: ReportedEvent): number {
  const placeOf = ({ act, auctionId, bidderId, number, object, request, seq, status, type }: ReportedEvent) =>
    JSON.stringify([type, auctionId, seq, bidderId, act, object, request, number, status])
  const one = placeOf(a)
  const other = placeOf(b)
  return one === other ? 0 : one < other ? -1 : 1
}

/** Checks only what the workload gets wrong on purpose. */
function areSettingsLawful({
  outageExtensionMinMs,
  outageThresholdMs,
  increments = {},
}: HouseSettings): boolean {
  const steps = Object.values(increments).flatMap((table) => table.map(({ step }) => step))
  return outageExtensionMinMs >= 1 && outageThresholdMs >= 1 && steps.every((step) => step >= 1)
}
