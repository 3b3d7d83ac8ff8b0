/**
 * One socket's board: its lots, and what the socket was last told about each.
 *
 * A frame is the difference between that and the present. So nothing is queued for a socket that skips ticks.
 * Invariant: only one `update` runs at a time, and `show` is not called during it.
 */
import { isEqual } from 'es-toolkit'
import type { BoardStanding } from '../../../protocol/auctions/board.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { reaches } from '../auth/link-scope.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { EncodedCard } from './cards.ts'
import type { HeldLot, HeldLots, Reader } from './held-lots.ts'
import { encodeNoBid, hasNoBid, type OwnLots, readOwnLots, readStanding } from './standings.ts'

interface Slot {
  readonly lot: HeldLot
  /** Null until anything was sent, and undefined once the lot was reported as missing. */
  sentCard: EncodedCard | null | undefined
  /** The reader's last standing, if they have or had a bid or a purchase. */
  stake: BoardStanding | undefined
  /** The standing must be read, and sent even if it is the same, because the client may have changed its copy. */
  isInDoubt: boolean
  /** The lot's counts when the standing was last read. */
  bidEvents: number
  otherEvents: number
}

export interface BoardReaders {
  /** For running lots, on which other sockets wait too. */
  readonly shared: Reader
  /** For everything whose cost this client chooses. */
  readonly own: Reader
}

const hasStake = ({ you }: BoardStanding): boolean => you.status !== 'none' || Object.keys(you).length > 1

/** Leaves out the time of a rank, which differs with every read. */
function encodeFacts(stake: BoardStanding | undefined): string | undefined {
  if (stake === undefined) return undefined
  const { rankAt: _, ...you } = stake.you
  return writeJson([you, stake.outcome])
}

function isInDoubt({ bidEvents, isInDoubt, lot, otherEvents, stake }: Slot): boolean {
  if (isInDoubt || stake === undefined) return isInDoubt
  return lot.otherEvents !== otherEvents || (lot.bidEvents !== bidEvents && stake.you.status === 'winning')
}

const writeList = (name: string, entries: readonly string[]): string =>
  entries.length === 0 ? '' : `,"${name}":[${entries.join()}]`

export class SocketBoard {
  readonly session: SocketSession
  readonly bidder: Identity | undefined
  /** The update and frame in progress. It never rejects. */
  busy: Promise<void> | undefined
  /** When the socket must get a tick, even an empty one (monotonic ms). */
  dueMs = 0
  readonly #lots: HeldLots
  readonly #readers: BoardReaders
  readonly #slots = new Map<AuctionId, Slot>()
  #ownIds: readonly AuctionId[] | null | undefined
  #needsStandings = true
  #isOwnUnsent = false
  readonly #unsentStandings: string[] = []
  #hasEnded = false

  constructor(session: SocketSession, lots: HeldLots, readers: BoardReaders) {
    this.session = session
    this.bidder = hasRole(session.identity, 'bidder') ? session.identity : undefined
    this.#lots = lots
    this.#readers = readers
  }

  get size(): number {
    return this.#slots.size
  }

  /** Replaces the lots that the client has named. */
  show(ids: readonly AuctionId[]): void {
    for (const { lot } of this.#slots.values()) lot.shownBy.delete(this.session)
    for (const id of ids) this.#openSlot(id).lot.shownBy.add(this.session)
    this.#dropUnused()
  }

  end(): void {
    this.#hasEnded = true
    this.#ownIds = undefined
    this.show([])
  }

  /** Has the bidder's running bids read again, and their standing in the lot `id`, whatever its status. */
  doubt(id?: AuctionId): void {
    this.#needsStandings = true
    const slot = id && this.#slots.get(id)
    if (slot) slot.isInDoubt = true
  }

  /** Like `doubt`, for all lots that have ended. */
  doubtResults(): void {
    this.#needsStandings = true
    for (const slot of this.#slots.values()) slot.isInDoubt ||= !slot.lot.isRunning
  }

  /** Whether a lot closes by this time (epoch ms), or is with an auctioneer, who can close it at any moment. */
  hasCloseBy(atMs: number): boolean {
    for (const { lot } of this.#slots.values())
      if (lot.view?.status === 'open' && (lot.view.live || lot.view.closesAt <= atMs)) return true
    return false
  }

  /** Whether `takeChanges` needs no `update` first. */
  get isCurrent(): boolean {
    const isBidder = this.bidder !== undefined
    for (const slot of this.#slots.values())
      if (!slot.lot.isCurrent || (isBidder && isInDoubt(slot))) return false
    return !(isBidder && this.#needsStandings)
  }

  /** Reads whatever may have changed. Rejects with `ClusterError`, and may then be called again. */
  async update(): Promise<void> {
    const { bidder } = this
    // Doubts are taken before any read, so that an event during the reads raises a new one.
    const doubted = new Set(bidder && [...this.#slots.values()].filter(isInDoubt))
    if (bidder === undefined || (doubted.size === 0 && !this.#needsStandings)) return await this.#updateLots()

    this.#needsStandings = false
    for (const slot of this.#slots.values()) {
      slot.isInDoubt = false
      slot.bidEvents = slot.lot.bidEvents
      slot.otherEvents = slot.lot.otherEvents
    }

    try {
      const own = await readOwnLots(this.#readers.own, bidder)
      if (this.#hasEnded) return
      this.#holdOwn(own)
      await this.#updateLots()
      await this.#updateStandings(bidder, own, doubted)
    } catch (error) {
      this.#needsStandings = true
      for (const slot of doubted) slot.isInDoubt = true
      throw error
    }
  }

  /** Returns the fields of `BoardChanges` as JSON, each after a comma, and counts them as sent. Empty if nothing has changed. */
  takeChanges(): string {
    const cards: string[] = []
    const rows: string[] = []
    const missing: string[] = []
    for (const slot of this.#slots.values()) {
      const { card, id } = slot.lot
      if (card === slot.sentCard) continue

      if (card === undefined) missing.push(writeJson(id))
      else if (card.edition === slot.sentCard?.edition) rows.push(card.row)
      else cards.push(card.whole)
      if (slot.sentCard && slot.sentCard.outcome !== card?.outcome) this.#tellOnlooker(slot)

      // A lot that has just been published has had no standing yet.
      slot.isInDoubt ||= slot.sentCard === undefined
      slot.sentCard = card
    }

    let text = writeList('cards', cards) + writeList('rows', rows) + writeList('missing', missing)
    text += writeList('standings', this.#unsentStandings)
    if (this.#isOwnUnsent) text += `,"own":${writeJson(this.#ownIds)}`
    this.#unsentStandings.length = 0
    this.#isOwnUnsent = false
    return text
  }

  /** An unsold or withdrawn lot has an outcome even for those who did not bid, which needs no read. */
  #tellOnlooker({ isInDoubt, lot: { id, view }, stake }: Slot): void {
    const isOnlooker = this.bidder !== undefined && stake === undefined && !isInDoubt
    if (isOnlooker && view !== undefined && reaches(this.bidder, id))
      this.#unsentStandings.push(encodeNoBid(view))
  }

  #openSlot(id: AuctionId): Slot {
    const slot = this.#slots.get(id) ?? {
      lot: this.#lots.hold(id),
      sentCard: null,
      stake: undefined,
      isInDoubt: true,
      bidEvents: 0,
      otherEvents: 0,
    }
    this.#slots.set(id, slot)
    return slot
  }

  #dropUnused(): void {
    for (const [id, { lot }] of this.#slots) {
      if (lot.shownBy.has(this.session) || this.#ownIds?.includes(id)) continue
      this.#slots.delete(id)
      this.#lots.release(lot)
    }
  }

  #holdOwn(own: OwnLots): void {
    const ids = own && [...own.keys()]
    if (isEqual(ids, this.#ownIds)) return

    this.#ownIds = ids
    this.#isOwnUnsent = true
    for (const id of ids ?? []) this.#openSlot(id)
    this.#dropUnused()
  }

  async #updateLots(): Promise<void> {
    const { own, shared } = this.#readers
    const updates: Promise<void>[] = []
    for (const { lot } of this.#slots.values())
      if (!lot.isCurrent) updates.push(lot.update(lot.isRunning ? shared : own))
    await Promise.all(updates)
  }

  async #updateStandings(bidder: Identity, own: OwnLots, doubted: ReadonlySet<Slot>): Promise<void> {
    const slots: Slot[] = []
    const reads: (BoardStanding | Promise<BoardStanding>)[] = []
    for (const slot of this.#slots.values()) {
      const { id, isRunning, view } = slot.lot
      if (view === undefined || !(isRunning || doubted.has(slot)) || !reaches(bidder, id)) continue
      if (slot.stake === undefined && hasNoBid(own, view)) {
        if (doubted.has(slot)) this.#unsentStandings.push(encodeNoBid(view))
        continue
      }

      // A bid that has left the list may have won since the lot was read.
      slots.push(slot)
      reads.push(own?.get(id) ?? readStanding(this.#readers.own, bidder, view))
    }

    for (const [at, standing] of (await Promise.all(reads)).entries()) {
      const slot = slots[at] as Slot
      const stake = hasStake(standing) ? standing : undefined
      if (doubted.has(slot) || encodeFacts(stake) !== encodeFacts(slot.stake))
        this.#unsentStandings.push(writeJson(standing))
      slot.stake = stake
    }
  }
}
