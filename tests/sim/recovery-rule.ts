/**
 * The auditor's model of how a server's failure moves the closes of every owner's lots.
 *
 * It shares no code with the state machine, and has no batches. Source: docs/reference/spec.md FAIR1 to FAIR8.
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
  holdPrice(lot: ModelLot, holdMs: number): void
}

interface Awaited {
  readonly heardMs: number
  readonly hasClients: boolean
  readonly timeoutMs: number
  excusedMs: number
  isLate: boolean
}

export class RecoveryRule {
  isOn = false
  /** How many recoveries have begun. */
  count = 0
  readonly #auditing: Auditing
  readonly #awaited = new Map<ModelServer, Awaited>()
  readonly #addedMs = new Map<ModelLot, number>()
  /** Owners whose outage has been counted before their next heartbeat. */
  readonly #silent = new Set<ModelServer>()
  #lastOrdinal = 0
  #untilMs = 0
  #reconnectingUntilMs = 0
  #hasWork = false

  constructor(auditing: Auditing) {
    this.#auditing = auditing
  }

  get #recoveryMs(): number {
    return this.isOn ? (this.#auditing.settings().recoveryMs ?? 30_000) : 0
  }

  awaitedOf(server: ModelServer): Awaited | undefined {
    return this.#awaited.get(server)
  }

  heard(server: ModelServer, hasClients: boolean, gapMs: number): void {
    const heardMs = this.#auditing.nowMs()
    this.forget(server)
    this.returned(server)
    if (this.#recoveryMs === 0 || server.standing !== 'live') return
    const isNear = this.#earliestDue([server, ...this.#awaited.keys()]) <= heardMs + 5_000
    const timeoutMs = isNear ? Math.min(2_000, Math.max(900, 2 * gapMs)) : 2_000
    this.#awaited.set(server, { heardMs, hasClients, timeoutMs, excusedMs: 0, isLate: false })
  }

  returned(server: ModelServer): void {
    this.#silent.delete(server)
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

    const nowMs = this.#auditing.nowMs()
    const isClosing = this.#earliestDue(this.#auditing.servers.values()) <= nowMs + 1_000
    let countsOutages = false
    for (const [server, awaited] of [...this.#awaited].sort(([a], [b]) => (a.id < b.id ? -1 : 1))) {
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
    for (const owner of countsOutages ? this.#auditing.servers.values() : [])
      if (owner.lots.size > 0 && nowMs - owner.lastConductedMs > owner.pulseTimeoutMs) {
        this.#auditing.endSilence(owner)
        this.#silent.add(owner)
        this.#hasWork = true
      }
    this.extendLots()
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
    if (awaited !== undefined && this.#recoveryMs > 0)
      this.#begin(awaited.hasClients || awaited.heardMs < this.#reconnectingUntilMs)
  }

  #begin(hasClients: boolean): void {
    const minMs = Math.min(this.#recoveryMs, this.#auditing.settings().outageExtensionMinMs)
    this.#untilMs = Math.max(this.#untilMs, this.#auditing.nowMs() + (hasClients ? this.#recoveryMs : minMs))
    if (hasClients) this.#reconnectingUntilMs = this.#untilMs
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
    for (const lot of open.sort((a, b) => dueOf(a) - dueOf(b) || a.ordinal - b.ordinal)) {
      const fromMs = Math.max(dueOf(lot), nowMs)
      const toMs = Math.min(this.#untilMs, fromMs + this.leftMs(lot))
      if (toMs <= fromMs || lot.ordinal > this.#lastOrdinal) continue
      if (lot.falling === undefined) this.#extendInOrder(lot, toMs, open)
      else {
        this.add(lot, toMs - fromMs)
        this.#auditing.holdPrice(lot, toMs - nowMs)
      }
    }
  }

  #extendInOrder(first: ModelLot, firstMs: number, open: readonly ModelLot[]): void {
    const { sales } = this.#auditing
    const sale = sales.ofLot(first)
    const later = open
      .filter((lot) => sale !== undefined && lot !== first && sales.ofLot(lot) === sale)
      .filter((lot) => lot.falling === undefined && lot.closesAt >= first.closesAt)
      .filter((lot) => !(this.#addedMs.has(lot) && lot.closesAt === this.#untilMs))
      .sort((a, b) => a.closesAt - b.closesAt || a.ordinal - b.ordinal)

    let lastOldMs = first.closesAt
    let lastNewMs = firstMs
    for (const lot of [first, ...later]) {
      lastNewMs += Math.min(lot.closesAt - lastOldMs, sale?.terms.closesEveryMs ?? this.#recoveryMs)
      lastOldMs = lot.closesAt
      if (lastNewMs <= lot.closesAt) return
      this.add(lot, Math.min(lastNewMs, this.#untilMs) - Math.max(lot.closesAt, this.#auditing.nowMs()))
      this.#auditing.extend(lot, lastNewMs)
    }
  }

  /** How much time failures may still add to a lot. */
  leftMs(lot: ModelLot): number {
    if (this.#recoveryMs === 0) return Number.POSITIVE_INFINITY
    const limitMs = 5 * Math.max(this.#recoveryMs, this.#auditing.settings().outageExtensionMinMs)
    return Math.max(0, limitMs - (this.#addedMs.get(lot) ?? 0))
  }

  add(lot: ModelLot, ms: number): void {
    if (ms > 0 && this.#recoveryMs > 0) this.#addedMs.set(lot, (this.#addedMs.get(lot) ?? 0) + ms)
  }

  /** Whether every awaited server has been heard from since this deadline. */
  isConfirmed(closesAt: number): boolean {
    const all = [...this.#awaited.values()]
    return this.#recoveryMs === 0 || all.every(({ heardMs, isLate }) => isLate || heardMs >= closesAt)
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
