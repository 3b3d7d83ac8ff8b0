/**
 * Checks that auctions are archived when they are due, in the order in which they ended.
 *
 * It shares no code with the state machine, and rescans all auctions on every entry. The auditor checks the
 * replies about archived auctions, because it keeps every auction forever.
 *
 * Source: docs/internals/spec.md ARCHIVE1, ARCHIVE2, ARCHIVE9.
 */
import type { StreamEvent } from '../../state-cluster/machine/index.ts'
import type { Checks } from './checks.ts'
import { simLimits } from './remembered.ts'

/** The fields of an auction that this check needs. */
export interface EndedLot {
  readonly id: string
  readonly ordinal: number
  /** Undefined until the auction ends. */
  readonly endedAt: number | undefined
  readonly offers: { readonly length: number }
}

const dayMs = 86_400_000

const archiveTypes = ['auction_archived', 'bidders_archived', 'auction_catalogued'] as const
type ArchiveEvent = Extract<StreamEvent, { readonly type: (typeof archiveTypes)[number] }>

export function isOfArchive(event: StreamEvent): event is ArchiveEvent {
  return archiveTypes.some((type) => type === event.type)
}

interface Moment {
  readonly index: number
  readonly atMs: number
  readonly archiveAfterMs: number | undefined
}

export class ArchiveRule {
  readonly #checks: Checks
  /** Auctions that have ended and are still in memory. */
  readonly #kept = new Set<EndedLot>()
  archivedCount = 0
  /** Whether the feature `paced_archive` is on. */
  isPaced = false
  /** Whether the feature `indexed_past` is on. */
  limitsBids = false
  busyCount = 0
  /** The time up to which commands on archived auctions have used up their work budget. */
  #usedUntilMs = 0

  constructor(checks: Checks) {
    this.#checks = checks
  }

  ended(lot: EndedLot): void {
    this.#kept.add(lot)
  }

  reopened(lot: EndedLot): void {
    this.#kept.delete(lot)
  }

  /** Whether the auction has ended and is still in memory. */
  isKept(id: string): boolean {
    return [...this.#kept].some((lot) => lot.id === id)
  }

  /**
   * Whether a command on this auction must be refused because the archive is busy. `lot` is undefined for an
   * auction that never existed or was removed.
   */
  isBusyFor(type: string, lot: EndedLot | undefined, atMs: number): boolean {
    const isInMemory = lot !== undefined && (lot.endedAt === undefined || this.#kept.has(lot))
    if (isInMemory || !this.isPaced) return false
    const isBid = /^(?:(?:place|withdraw|commit|reveal)_bid|buy_now|lower_maximum)$/.test(type)
    const burstMs = isBid && this.limitsBids ? simLimits.archiveBidBurstMs : simLimits.archiveBurstMs
    if (this.#usedUntilMs - atMs > burstMs) {
      this.busyCount += 1
      return true
    }
    const rows = lot === undefined ? 0 : 2 + lot.offers.length
    if (rows > 0)
      this.#usedUntilMs = Math.max(this.#usedUntilMs, atMs) + Math.ceil(rows / simLimits.archiveRowsPerMs)
    return false
  }

  /** Checks the archive events of one entry. */
  see({ archiveAfterMs = 30 * dayMs, atMs, index }: Moment, events: readonly ArchiveEvent[]): void {
    const isDue = ({ endedAt = atMs }: EndedLot): boolean =>
      endedAt < atMs - archiveAfterMs || this.#kept.size > simLimits.endedAuctionsMax
    for (const event of events) {
      if (event.type !== 'auction_archived') continue
      const first = this.#first()
      this.#expect(first?.id === event.auctionId && isDue(first), index, `archives ${event.auctionId}`)
      if (first === undefined) return
      this.#kept.delete(first)
      this.archivedCount += 1
      const rows = events.flatMap((one) =>
        one.type === 'bidders_archived' && one.auctionId === first.id ? one.bidders : [],
      )
      const listed = events.filter((one) => one.type === 'auction_catalogued' && one.auctionId === first.id)
      const isWhole = rows.length === first.offers.length && listed.length === 1
      this.#expect(isWhole, index, `archives a part of ${first.id}`)
    }
    const next = this.#first()
    const isIdle = next !== undefined && isDue(next) && events.length === 0
    this.#expect(!isIdle, index, `leaves ${next?.id} in memory, which is due`)
  }

  /** Finds the auction in memory that ended first. */
  #first(): EndedLot | undefined {
    let first: EndedLot | undefined
    for (const lot of this.#kept) {
      const { endedAt = 0, ordinal } = lot
      const than = first
      const isEarlier =
        than?.endedAt === undefined ||
        endedAt < than.endedAt ||
        (endedAt === than.endedAt && ordinal < than.ordinal)
      if (isEarlier) first = lot
    }
    return first
  }

  #expect(condition: boolean, index: number, what: string): void {
    this.#checks.hold(condition, 'the auditor agrees', () => `entry ${index} ${what}`)
  }
}
