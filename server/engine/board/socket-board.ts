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
import { memoryCosts } from '../limits/socket-memory.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { EncodedCard } from './cards.ts'
import type { CachedLot, LotCache, Reader } from './lot-cache.ts'
import { encodeNoBid, hasNoBid, type OwnLots, readBidderStanding, readOwnLots } from './standings.ts'

interface Slot {
  readonly lot: CachedLot
  /** Null until anything was sent, and undefined once the lot was reported as missing. */
  sentCard: EncodedCard | null | undefined
  /** The reader's last standing, if they have or had a bid or a purchase. */
  stake: BoardStanding | undefined
  /** The standing must be read, and sent even if it is the same, because the client may have changed its copy. */
  isInDoubt: boolean
  /** The lot's counts when the standing was last read. */
  bidEvents: number
  otherEvents: number
  quietChanges: number
}

/** The slots whose standings are read, each with whether its standing is sent even if it is the same. */
type Doubts = ReadonlyMap<Slot, boolean>

export interface BoardReaders {
  /** For running lots, on which other sockets wait too. */
  readonly shared: Reader
  /** For everything whose cost this client chooses. */
  readonly own: Reader
  /** Called for a standing that had changed unannounced. */
  readonly missed: () => void
}

const hasStake = ({ you }: BoardStanding): boolean => you.status !== 'none' || Object.keys(you).length > 1

/** Leaves out the time of a rank, which differs with every read. */
function encodeFacts(stake: BoardStanding | undefined): string | undefined {
  if (stake === undefined) return undefined
  const { rankAt: _, ...you } = stake.you
  return writeJson([you, stake.outcome])
}

/** Only the reader's own acts and public events count, because a repeated standing shows that something has happened. */
function mustResend({ bidEvents, isInDoubt, lot, otherEvents, stake }: Slot): boolean {
  if (isInDoubt || stake === undefined) return isInDoubt
  return lot.otherEvents !== otherEvents || (lot.bidEvents !== bidEvents && stake.you.status === 'winning')
}

function isInDoubt(slot: Slot): boolean {
  if (mustResend(slot)) return true
  const { bidEvents, lot, quietChanges, stake } = slot
  if (stake === undefined) return false

  // In other formats, a rival's bid can change the rank or the units of somebody who does not lead.
  const mayHaveMoved = lot.bidEvents !== bidEvents && lot.view?.format !== 'english'
  return mayHaveMoved || lot.quietChanges !== quietChanges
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
  readonly #lots: LotCache
  readonly #readers: BoardReaders
  readonly #slots = new Map<AuctionId, Slot>()
  #ownIds: readonly AuctionId[] | null | undefined
  #needsStandings = true
  #isAuditDue = false
  #isOwnUnsent = false
  readonly #unsentStandings: string[] = []
  #hasEnded = false

  constructor(session: SocketSession, lots: LotCache, readers: BoardReaders) {
    this.session = session
    this.bidder = hasRole(session.identity, 'bidder') ? session.identity : undefined
    this.#lots = lots
    this.#readers = readers
    session.memory.charge(memoryCosts.board)
  }

  hasAll(ids: readonly AuctionId[]): boolean {
    return ids.every((id) => this.#slots.has(id))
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
    this.session.memory.release(memoryCosts.board)
  }

  /** Has the running bids read again, although nothing has announced a change. */
  audit(): void {
    this.#isAuditDue = true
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
    return !(isBidder && (this.#needsStandings || this.#isAuditDue))
  }

  /** Reads whatever may have changed. Rejects with `ClusterError`, and may then be called again. */
  async update(): Promise<void> {
    const { bidder } = this
    if (bidder === undefined) return await this.#updateLots()

    // Doubts are taken before any read, so that an event during the reads raises a new one.
    const doubted = new Map<Slot, boolean>()
    for (const slot of this.#slots.values()) if (isInDoubt(slot)) doubted.set(slot, mustResend(slot))
    const expectsChange = doubted.size > 0 || this.#needsStandings
    if (!expectsChange && !this.#isAuditDue) return await this.#updateLots()

    this.#needsStandings = false
    this.#isAuditDue = false
    for (const slot of this.#slots.values()) {
      slot.isInDoubt = false
      slot.bidEvents = slot.lot.bidEvents
      slot.otherEvents = slot.lot.otherEvents
      slot.quietChanges = slot.lot.quietChanges
    }

    try {
      const own = await readOwnLots(this.#readers.own, bidder)
      if (this.#hasEnded) return
      this.#holdOwn(own)
      await this.#updateLots()
      const changed = await this.#updateStandings(bidder, own, doubted)
      if (!expectsChange && changed.some((slot) => this.#isUnannounced(slot))) this.#readers.missed()
    } catch (error) {
      this.#needsStandings = true
      for (const [slot, isResent] of doubted) {
        slot.isInDoubt ||= isResent
        slot.quietChanges = -1
      }
      throw error
    }
  }

  /** A write during the reads explains a changed standing, and so does time for a rank. */
  #isUnannounced({ bidEvents, lot, otherEvents, quietChanges, stake }: Slot): boolean {
    if (this.#needsStandings || !this.session.isOpen || stake?.you.rank !== undefined) return false
    return lot.bidEvents === bidEvents && lot.otherEvents === otherEvents && lot.quietChanges === quietChanges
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
      lot: this.#lots.retain(id, this.session.memory),
      sentCard: null,
      stake: undefined,
      isInDoubt: true,
      bidEvents: 0,
      otherEvents: 0,
      quietChanges: 0,
    }
    this.#slots.set(slot.lot.id, slot)
    return slot
  }

  #dropUnused(): void {
    for (const [id, { lot }] of this.#slots) {
      if (lot.shownBy.has(this.session) || this.#ownIds?.includes(id)) continue
      this.#slots.delete(id)
      this.#lots.release(lot, this.session.memory)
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

  /** Resolves with the slots whose standings have changed. */
  async #updateStandings(bidder: Identity, own: OwnLots, doubted: Doubts): Promise<Slot[]> {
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
      reads.push(own?.get(id) ?? readBidderStanding(this.#readers.own, bidder, view))
    }

    const changed: Slot[] = []
    for (const [at, standing] of (await Promise.all(reads)).entries()) {
      const slot = slots[at] as Slot
      const stake = hasStake(standing) ? standing : undefined
      const hasChanged = encodeFacts(stake) !== encodeFacts(slot.stake)
      if (hasChanged) changed.push(slot)
      if (hasChanged || doubted.get(slot)) this.#unsentStandings.push(writeJson(standing))
      slot.stake = stake
    }
    return changed
  }
}
