/**
 * Caches the lots that are on any board of this server, each read and encoded once for all sockets.
 *
 * The feed only marks a lot as outdated, and the next board that shows it has it read again. So no rule of the state machine is
 * repeated here, and a lot with a thousand bids per second costs no more reads than the sweep has steps.
 */
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type AuctionView, type Cluster, reads } from '../../../state-cluster/engine.ts'
import { type ClientMemory, memoryCosts } from '../limits/socket-memory.ts'
import { EncodedCard } from './cards.ts'

export type Reader = Pick<Cluster, 'read'>

export class CachedLot {
  readonly id: AuctionId
  /** The sessions that have named this lot. Others show it only because their bidder has bid on it. */
  readonly shownBy = new Set<object>()
  boardCount = 0
  /** Both are undefined until the first read, and for a lot that is not public. */
  view: AuctionView | undefined
  card: EncodedCard | undefined
  /** Counts the events that can take the lead away. */
  bidEvents = 0
  /** Counts the public events that can change the standing of any of its bidders, such as a close or a correction. */
  otherEvents = 0
  /** Counts the changes without a public event. They may be secret, so they send only standings that differ. */
  quietChanges = 0
  readonly #payer: ClientMemory
  #chargedBytes = 0
  #markCount = 0
  readonly #read = new SharedRead(() => this.#readView())
  #reader: Reader | undefined
  #reading: Promise<void> | undefined
  #isOutdated = true

  constructor(id: AuctionId, payer: ClientMemory) {
    this.id = id
    this.#payer = payer
  }

  /** Charges the lot's present size to the client that first retained it, or nothing once no board has it. */
  updateCharge(): void {
    const bytes = this.boardCount === 0 ? 0 : memoryCosts.sharedLot + 2 * (this.view?.item?.length ?? 0)
    if (bytes === this.#chargedBytes) return
    this.#payer.release(this.#chargedBytes)
    this.#payer.charge(bytes)
    this.#chargedBytes = bytes
  }

  get isCurrent(): boolean {
    return !this.#isOutdated && this.#reading === undefined
  }

  /** An ended lot may be in the archive, where reads are slow and rationed. */
  get isRunning(): boolean {
    const status = this.view?.status
    return status === 'open' || status === 'paused' || status === 'scheduled'
  }

  markOutdated(): void {
    this.#isOutdated = true
    this.#markCount += 1
  }

  /** Reads a current lot again. Resolves with whether its card had changed unannounced. Rejects with `ClusterError`. */
  async audit(reader: Reader): Promise<boolean> {
    const { card } = this
    const markCount = this.#markCount
    this.#isOutdated = true
    await this.update(reader)

    const movesByClock = this.view?.schedule !== undefined
    return this.card !== card && this.#markCount === markCount && !movesByClock
  }

  /** Resolves once the lot shows every change that was marked before the call. Rejects with `ClusterError`. */
  async update(reader: Reader): Promise<void> {
    if (!this.#isOutdated) return await this.#reading

    this.#isOutdated = false
    this.#reader = reader
    const reading = this.#read.ask()
    this.#reading = reading
    try {
      await reading
    } catch (error) {
      this.#isOutdated = true
      throw error
    } finally {
      if (this.#reading === reading) this.#reading = undefined
    }
  }

  async #readView(): Promise<void> {
    this.view = await this.#reader?.read(reads.auction, { auctionId: this.id })
    this.card = this.view && (this.card?.update(this.view) ?? new EncodedCard(this.view))
    this.updateCharge()
  }
}

export class LotCache {
  readonly #lots = new Map<AuctionId, CachedLot>()
  /** The lots on boards, summed over all sockets. */
  cardCount = 0

  get all(): ReadonlyMap<AuctionId, CachedLot> {
    return this.#lots
  }

  /** The view of an open lot, if it is current. A falling price changes without any mark. */
  findView(id: AuctionId): AuctionView | undefined {
    const lot = this.#lots.get(id)
    const isKnown = lot?.isCurrent && lot.view?.status === 'open' && lot.view.schedule === undefined
    return isKnown ? lot.view : undefined
  }

  retain(id: AuctionId, payer: ClientMemory): CachedLot {
    const lot = this.#lots.get(id) ?? new CachedLot(id, payer)
    this.#lots.set(id, lot)
    lot.boardCount += 1
    this.cardCount += 1
    lot.updateCharge()
    payer.charge(memoryCosts.card)
    return lot
  }

  release(lot: CachedLot, payer: ClientMemory): void {
    lot.boardCount -= 1
    this.cardCount -= 1
    lot.updateCharge()
    payer.release(memoryCosts.card)
    if (lot.boardCount === 0) this.#lots.delete(lot.id)
  }
}
