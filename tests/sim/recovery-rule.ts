/**
 * The auditor's model of how a server's failure moves the closes of every owner's lots.
 *
 * It shares no code with the state machine, and has no batches. Source: docs/internals/spec.md FAIR1 to FAIR14.
 */
import type { Command, HouseSettings } from '../../state-cluster/machine/index.ts'
import { dueOf, type ModelLot, type ModelServer } from './model-lot.ts'
import type { SaleBook } from './sale-book.ts'

/** What this rule needs of the auditor. */
interface Auditing {
  readonly servers: ReadonlyMap<string, ModelServer>
  readonly lots: ReadonlyMap<string, ModelLot>
  readonly sales: SaleBook
  nowMs(): number
  settings(): HouseSettings
  /** Extends an owner's auctions for its silence until now. */
  endSilence(owner: ModelServer): void
  extend(lot: ModelLot, closesAt: number): void
  /** Stops a falling price for at least `holdMs`. */
  freezePrice(lot: ModelLot, holdMs: number): void
  loseBidders(bidders: readonly number[]): void
}

type Heartbeat = Extract<Command, { type: 'conduct' }>

const bids = ['place_bid', 'buy_now', 'withdraw_bid', 'lower_maximum', 'commit_bid', 'reveal_bid']

interface Hold {
  readonly untilMs: number
  /** The allowance that the added time counts against. */
  readonly spends: 'failure' | 'wait' | 'nothing'
}

interface Awaited {
  readonly heardMs: number
  readonly hasClients: boolean
  readonly bidders: readonly number[]
  readonly timeoutMs: number
  excusedMs: number
  isLate: boolean
  service: Heartbeat['service']
  /** The heartbeat before the last. */
  readonly earlierMs: number
}

export class RecoveryRule {
  isOn = false
  /** Whether the feature `served_closes` is on. */
  takesReports = false
  /** A planned stop loses bidders only if most of those that it named are missing. */
  judgesSample = false
  /** How many recoveries have begun. */
  count = 0
  readonly #auditing: Auditing
  readonly #awaited = new Map<ModelServer, Awaited>()
  readonly #addedMs = new Map<ModelLot, number>()
  readonly #waitedMs = new Map<ModelLot, number>()
  /** Owners whose outage has been counted before their next heartbeat. */
  readonly #silent = new Set<ModelServer>()
  #lastOrdinal = 0
  #untilMs = 0
  #reconnectingUntilMs = 0
  #hasWork = false
  #isWait = false
  #troubleAtMs: number | undefined
  /** The bidders that the heartbeats of stopping servers have named. */
  readonly #named = new Set<number>()
  #departure: { readonly sinceMs: number; untilMs: number; readonly missing: Set<number> } | undefined

  constructor(auditing: Auditing) {
    this.#auditing = auditing
  }

  get #recoveryMs(): number {
    return this.isOn ? (this.#auditing.settings().recoveryMs ?? 30_000) : 0
  }

  awaitedOf(server: ModelServer): Awaited | undefined {
    return this.#awaited.get(server)
  }

  /** Records a heartbeat, and acts on what it reports. */
  heard(server: ModelServer, heartbeat: Heartbeat, gapMs: number): void {
    const wasWaiting = this.#listTroubles().length > 0
    this.#await(server, heartbeat, gapMs)
    this.#auditing.endSilence(server)
    if (this.#recoveryMs === 0) return

    this.#followMoves(heartbeat)
    this.#judgeDeparture()
    this.#renew()
    if (!wasWaiting || this.#listTroubles().length > 0) return
    this.#restartTime()
    this.#waitUntil(this.#reconnectingUntilMs)
  }

  /** The fields of a heartbeat's reply that ask for a report. */
  ask(server: ModelServer): object {
    if (!this.#awaited.has(server) || !this.takesReports) return {}
    const isRecovering = this.#auditing.nowMs() < this.#reconnectingUntilMs && this.#troubleAtMs !== undefined
    return {
      takesReports: true,
      ...(isRecovering && { troubleAtMs: this.#troubleAtMs }),
      ...(this.#departure && { departureAtMs: this.#departure.sinceMs }),
    }
  }

  #listTroubles(): string[] {
    return [...this.#awaited].flatMap(([{ standing }, { service = 'serving' }]) =>
      standing === 'live' && service !== 'serving' ? [service] : [],
    )
  }

  #followMoves({ arrived = [], bidders = [], sentAway }: Heartbeat): void {
    const nowMs = this.#auditing.nowMs()
    for (const bidder of arrived) this.#departure?.missing.delete(bidder)
    if (sentAway !== undefined) {
      if (this.#departure === undefined) this.#named.clear()
      for (const bidder of bidders) this.#named.add(bidder)
      this.#departure ??= { sinceMs: nowMs, untilMs: 0, missing: new Set() }
      this.#departure.untilMs = Math.max(this.#departure.untilMs, nowMs + sentAway.withinMs)
      for (const bidder of sentAway.bidders) this.#departure.missing.add(bidder)
    }
    if (this.#departure?.missing.size === 0) this.#departure = undefined
  }

  #listDeparted(): number[] {
    const missing = [...this.#named].filter((bidder) => this.#departure?.missing.has(bidder))
    return this.judgesSample && 2 * missing.length <= this.#named.size ? [] : missing
  }

  #judgeDeparture(): void {
    if (this.#departure === undefined) return
    const servers = [...this.#auditing.servers.values()]
    if (Math.min(this.#departure.untilMs, this.#earliestDue(servers)) > this.#auditing.nowMs()) return
    if (!servers.some(({ standing }) => standing === 'live')) return
    this.#auditing.loseBidders(this.#listDeparted())
    this.#begin(true)
    this.#countOutages()
    this.extendLots()
  }

  #renew(): void {
    const troubles = this.#listTroubles()
    if (troubles.length === 0) return
    const hasNewLots = troubles.includes('busy') && this.#lastOrdinal < this.#auditing.lots.size
    const isDue = this.#reconnectingUntilMs - this.#auditing.nowMs() < Math.min(10_000, this.#recoveryMs / 2)
    if (hasNewLots) this.#lastOrdinal = this.#auditing.lots.size
    if (isDue) this.#restartTime()
    if (isDue || hasNewLots) this.#waitUntil(this.#reconnectingUntilMs)
  }

  #restartTime(): void {
    const nowMs = this.#auditing.nowMs()
    if (nowMs >= this.#reconnectingUntilMs) this.#troubleAtMs = nowMs
    this.#reconnectingUntilMs = Math.max(this.#reconnectingUntilMs, nowMs + this.#recoveryMs)
  }

  #waitUntil(untilMs: number): void {
    this.#untilMs = Math.max(this.#untilMs, untilMs)
    this.#isWait = true
    this.#hasWork = true
    this.extendLots()
  }

  #waitForHeldBids(commands: readonly Command[]): void {
    const { lots, nowMs, settings } = this.#auditing
    const isNamed = ({ id }: ModelLot): boolean =>
      commands.some((one) => bids.includes(one.type) && 'auctionId' in one && one.auctionId === id)
    const isHeld = this.#openLots(this.#auditing.servers.values())
      .filter(({ closesAt }) => closesAt <= nowMs() && this.#mayHoldBids(closesAt))
      .some((lot) => (lot.twin.isSealed || isNamed(lot)) && this.leftMs(lot, true) > 0)
    if (!isHeld) return
    this.#lastOrdinal = lots.size
    this.#countOutages()
    this.#waitUntil(nowMs() + Math.min(this.#recoveryMs, settings().outageExtensionMinMs))
  }

  #mayHoldBids(closesAt: number): boolean {
    return [...this.#awaited.values()].some(
      ({ earlierMs, isLate, service }) => service !== undefined && !isLate && earlierMs < closesAt - 900,
    )
  }

  #await(server: ModelServer, { bidders = [], hasClients, service }: Heartbeat, gapMs: number): void {
    const heardMs = this.#auditing.nowMs()
    this.forget(server)
    this.returned(server)
    if (this.#recoveryMs === 0 || server.standing !== 'live') return
    const isNear = this.#earliestDue([server, ...this.#awaited.keys()]) <= heardMs + 5_000
    const timeoutMs = isNear && service === undefined ? Math.min(2_000, Math.max(900, 2 * gapMs)) : 2_000
    this.#awaited.set(server, {
      heardMs,
      hasClients: hasClients === true,
      bidders,
      service,
      earlierMs: heardMs - gapMs,
      timeoutMs,
      excusedMs: 0,
      isLate: false,
    })
  }

  /** Whether this gap in a server's heartbeats is a stall, and not a failure. */
  isStall(server: ModelServer, gapMs: number): boolean {
    return this.#recoveryMs > 0 && gapMs < 5_000 && this.#awaited.get(server)?.service !== undefined
  }

  returned(server: ModelServer): void {
    this.#silent.delete(server)
    const awaited = this.#awaited.get(server)
    if (awaited !== undefined) awaited.service = undefined
  }

  forget(server: ModelServer): void {
    this.#awaited.delete(server)
  }

  /** Call before each entry's commands. */
  beginEntry(silentMs: number, commands: readonly Command[]): void {
    if (this.#recoveryMs === 0) return
    if (silentMs < 5_000)
      for (const awaited of this.#awaited.values()) awaited.excusedMs = Math.max(awaited.excusedMs, silentMs)
    if (!commands.some((one) => one.type === 'conduct' || one.type === 'enlist_server' || 'auctionId' in one))
      return

    this.#judgeSilence(commands)
    this.#judgeDeparture()
    this.#renew()
    this.#waitForHeldBids(commands)
  }

  #judgeSilence(commands: readonly Command[]): void {
    const nowMs = this.#auditing.nowMs()
    const isClosing = this.#earliestDue(this.#auditing.servers.values()) <= nowMs + 1_000
    let countsOutages = false
    for (const [server, awaited] of [...this.#awaited].sort(([a], [b]) => (a.id < b.id ? -1 : 1))) {
      if (server.standing === 'left' && awaited.service !== undefined) continue
      const ownMs = nowMs - awaited.heardMs - awaited.excusedMs
      if (ownMs > Math.max(2_000, this.#auditing.settings().outageThresholdMs)) {
        countsOutages = true
        this.lose(server)
      } else if (isClosing && !awaited.isLate && nowMs - awaited.heardMs > awaited.timeoutMs) {
        countsOutages = true
        awaited.isLate = ownMs > awaited.timeoutMs || awaited.excusedMs <= 500
        if (awaited.isLate) this.#begin(false)
      }
    }

    countsOutages ||= commands.some((one) => {
      const lot = 'auctionId' in one ? this.#auditing.lots.get(one.auctionId ?? '') : undefined
      return lot?.status === 'open' && lot.closesAt <= nowMs && this.#silent.has(lot.owner)
    })
    if (countsOutages) this.#countOutages()
    this.extendLots()
  }

  #countOutages(): void {
    const nowMs = this.#auditing.nowMs()
    for (const owner of this.#auditing.servers.values())
      if (owner.lots.size > 0 && nowMs - owner.lastConductedMs > owner.pulseTimeoutMs) {
        this.#auditing.endSilence(owner)
        this.#silent.add(owner)
        this.#hasWork = true
      }
  }

  /** Call after each entry's commands, with the types of its events. */
  endEntry(types: readonly unknown[]): void {
    const hasOpened = ['auction_opened', 'auction_resumed', 'lot_reopened'].some((type) =>
      types.includes(type),
    )
    this.#hasWork ||= hasOpened && this.#recoveryMs > 0 && this.#auditing.nowMs() < this.#untilMs
    this.extendLots()
  }

  lose(server: ModelServer): void {
    const awaited = this.#awaited.get(server)
    this.forget(server)
    if (awaited === undefined || this.#recoveryMs === 0) return
    this.#auditing.loseBidders([...awaited.bidders, ...this.#listDeparted()])
    this.#begin(awaited.hasClients || awaited.heardMs < this.#reconnectingUntilMs)
  }

  #begin(hasClients: boolean): void {
    const minMs = Math.min(this.#recoveryMs, this.#auditing.settings().outageExtensionMinMs)
    this.#untilMs = Math.max(this.#untilMs, this.#auditing.nowMs() + (hasClients ? this.#recoveryMs : minMs))
    if (hasClients) {
      this.#reconnectingUntilMs = this.#untilMs
      this.#departure = undefined
      if (this.takesReports) this.#troubleAtMs = this.#auditing.nowMs()
    }
    this.#isWait = false
    this.#hasWork = true
    this.#lastOrdinal = this.#auditing.lots.size
    this.count += 1
  }

  /** Extends the lots for a recovery that has just begun. */
  extendLots(): void {
    if (!this.#hasWork) return
    this.#hasWork = false
    const nowMs = this.#auditing.nowMs()
    const open = this.#openLots(this.#auditing.servers.values())
    const hold: Hold = { untilMs: this.#untilMs, spends: this.#isWait ? 'wait' : 'failure' }
    for (const lot of open.sort((a, b) => dueOf(a) - dueOf(b) || a.ordinal - b.ordinal)) {
      const fromMs = Math.max(dueOf(lot), nowMs)
      const toMs = Math.min(this.#untilMs, fromMs + this.leftMs(lot))
      if (toMs <= fromMs || lot.ordinal > this.#lastOrdinal) continue
      if (lot.falling === undefined) this.#extendInOrder(lot, toMs, open, hold)
      else {
        this.add(lot, toMs - fromMs)
        this.#auditing.freezePrice(lot, toMs - nowMs)
      }
    }
  }

  /** Keeps these lots open until `untilMs`. None of them has a falling price. */
  extendRoom(open: readonly ModelLot[], untilMs: number, cause: 'lost room' | 'unreachable'): void {
    for (const lot of open.toSorted((a, b) => a.closesAt - b.closesAt || a.ordinal - b.ordinal)) {
      const fromMs = Math.max(lot.closesAt, this.#auditing.nowMs())
      const leftMs = 5 * this.#recoveryMs - (this.#waitedMs.get(lot) ?? 0)
      const toMs = cause === 'unreachable' ? untilMs : Math.min(untilMs, fromMs + leftMs)
      if (toMs <= fromMs) continue
      this.#extendInOrder(lot, toMs, open, { untilMs, spends: cause === 'unreachable' ? 'nothing' : 'wait' })
    }
  }

  #extendInOrder(
    first: ModelLot,
    firstMs: number,
    open: readonly ModelLot[],
    { spends, untilMs }: Hold,
  ): void {
    const { sales } = this.#auditing
    const sale = sales.ofLot(first)
    const isMoved = (lot: ModelLot): boolean =>
      spends === 'nothing' || this.#addedMs.has(lot) || this.#waitedMs.has(lot)
    const later = open
      .filter((lot) => sale !== undefined && lot !== first && sales.ofLot(lot) === sale)
      .filter((lot) => lot.falling === undefined && lot.closesAt >= first.closesAt)
      .filter((lot) => !(isMoved(lot) && lot.closesAt === untilMs))
      .sort((a, b) => a.closesAt - b.closesAt || a.ordinal - b.ordinal)

    let lastOldMs = first.closesAt
    let lastNewMs = firstMs
    for (const lot of [first, ...later]) {
      lastNewMs += Math.min(lot.closesAt - lastOldMs, sale?.terms.closesEveryMs ?? this.#recoveryMs)
      lastOldMs = lot.closesAt
      if (lastNewMs <= lot.closesAt) return
      const countedMs = spends === 'failure' ? Math.min(lastNewMs, untilMs) : lastNewMs
      if (spends !== 'nothing')
        this.add(lot, countedMs - Math.max(lot.closesAt, this.#auditing.nowMs()), spends === 'wait')
      this.#auditing.extend(lot, lastNewMs)
    }
  }

  /** How much time failures, or waits, may still add to a lot. */
  leftMs(lot: ModelLot, isWait = this.#isWait): number {
    if (this.#recoveryMs === 0) return Number.POSITIVE_INFINITY
    if (isWait) return Math.max(0, 600_000 - (this.#waitedMs.get(lot) ?? 0))
    const limitMs = 5 * Math.max(this.#recoveryMs, this.#auditing.settings().outageExtensionMinMs)
    return Math.max(0, limitMs - (this.#addedMs.get(lot) ?? 0))
  }

  add(lot: ModelLot, ms: number, isWait = this.#isWait): void {
    const spentMs = isWait ? this.#waitedMs : this.#addedMs
    if (ms > 0 && this.#recoveryMs > 0) spentMs.set(lot, (spentMs.get(lot) ?? 0) + ms)
  }

  renewAllowances(lot: ModelLot): void {
    this.#addedMs.delete(lot)
    this.#waitedMs.delete(lot)
  }

  /** Whether every awaited server has been heard from since this deadline. */
  isConfirmed(closesAt: number): boolean {
    const all = [...this.#awaited.values()]
    if (this.#recoveryMs === 0) return true
    return !this.#mayHoldBids(closesAt) && all.every(({ heardMs, isLate }) => isLate || heardMs >= closesAt)
  }

  /** When a server must next send a heartbeat for other owners' lots. */
  nextDueMs(): number {
    const dueMs = this.#earliestDue(this.#recoveryMs === 0 ? [] : this.#awaited.keys())
    const nowMs = this.#auditing.nowMs()
    return dueMs > nowMs ? dueMs : nowMs + 25
  }

  #earliestDue(owners: Iterable<ModelServer>): number {
    return Math.min(...this.#openLots(owners).map(dueOf))
  }

  #openLots(owners: Iterable<ModelServer>): ModelLot[] {
    return [...owners].flatMap(({ lots }) => [...lots]).filter(({ status }) => status === 'open')
  }
}
