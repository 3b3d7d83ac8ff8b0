/**
 * Follows a sample of one sale's connected bidders, and tells when most of them vanish together.
 *
 * Time is counted in checks, not by the clock. The server reads its sockets between two checks, so its own stall makes nobody
 * look silent. Source: docs/internals/spec.md FAIR17.
 */
import { hashBidder } from '../../../state-cluster/engine.ts'
import type { BidderSocket } from '../returned-bidders.ts'
import { isBidder, isLeaving } from '../visitors.ts'

export interface PingedSocket extends Omit<BidderSocket, 'heardMs'> {
  /** Set once the socket has closed. */
  readonly closeCode?: number | undefined
}

/** The time between two checks. */
export const checkMs = 250
const pingChecks = 1_000 / checkMs
/** A bidder who leaves a ping unanswered for this long has vanished. */
const silentChecks = 2_000 / checkMs
/** Bidders have vanished together if all of them were heard this recently. */
export const togetherChecks = 6_000 / checkMs
/** They must also outnumber those who left in this time before. Otherwise the last guests to go home would count. */
const earlierChecks = 15_000 / checkMs
/** A bidder who has vanished keeps their place in the sample for this long, so that the sample empties at the rate of the room. */
const keptChecks = 60_000 / checkMs
/** The bidders of one sale that a server pings near a close. A larger room is judged by this many. */
const sampledBiddersMax = 200

/** Times are numbers of checks. */
interface SampledBidder {
  pingedAt: number
  /** Absent until the first response, because an open socket may belong to a phone that was locked a while ago. */
  heardAt?: number
  isPresent: boolean
  /** The sockets that were open at the last check that found any. */
  sockets: readonly PingedSocket[]
}

export class RoomSample {
  readonly #findSockets: (bidderId: string) => Iterable<PingedSocket>
  /** The room's bidders, in the order of their hashes. Ids often follow the order of arrival. */
  #candidates: readonly string[] = []
  #sample = new Map<string, SampledBidder>()
  #now = 0

  constructor(findSockets: (bidderId: string) => Iterable<PingedSocket>) {
    this.#findSockets = findSockets
  }

  /** Sets the room's bidders. The sample is those with the smallest hashes who are connected to this server. */
  chooseFrom(bidderIds: readonly string[]): void {
    const hashed = bidderIds.map((id) => ({ id, hash: hashBidder(id) }))
    this.#candidates = hashed.sort((x, y) => x.hash - y.hash).map(({ id }) => id)
  }

  /** Call every `checkMs`. */
  check(): void {
    this.#now += 1
    const sample = new Map<string, SampledBidder>()
    for (const id of this.#candidates) {
      const bidder = this.#follow(id)
      if (bidder !== undefined) sample.set(id, bidder)
      if (sample.size === sampledBiddersMax) break
    }
    this.#sample = sample
  }

  /** The bidders who have just vanished together, or none if they were not most of the room. */
  listLost(): string[] {
    const lost: string[] = []
    let presentCount = 0
    let earlierCount = 0
    for (const [id, { heardAt = Number.NEGATIVE_INFINITY, isPresent }] of this.#sample) {
      if (isPresent) presentCount += 1
      else if (this.#now - heardAt <= togetherChecks) lost.push(id)
      else if (this.#now - heardAt <= togetherChecks + earlierChecks) earlierCount += 1
    }
    return lost.length > Math.max(presentCount, earlierCount) ? lost : []
  }

  /** Returns `undefined` for a bidder who has not been connected lately, or has left on purpose. */
  #follow(id: string): SampledBidder | undefined {
    const now = this.#now
    const known = this.#sample.get(id)
    const sockets = [...this.#findSockets(id)].filter(({ identity, isOpen }) => isOpen && isBidder(identity))
    if (sockets.length === 0) {
      if (known?.sockets.every(({ closeCode }) => isLeaving(closeCode))) return undefined
      const isKept = known?.heardAt !== undefined && now - known.heardAt <= keptChecks
      return isKept ? { ...known, isPresent: false } : undefined
    }

    // The list is assigned below. Inside this long-lived literal, V8 would allocate it in the old generation at every check.
    const bidder: SampledBidder = known ?? {
      pingedAt: Number.NEGATIVE_INFINITY,
      isPresent: false,
      sockets: [],
    }
    bidder.sockets = sockets
    const answering = sockets.filter(({ isPinged }) => !isPinged)
    if (known !== undefined && answering.length > 0) bidder.heardAt = now
    bidder.isPresent = bidder.heardAt !== undefined && now - bidder.heardAt < silentChecks

    if (now - bidder.pingedAt >= pingChecks) {
      bidder.pingedAt = now
      for (const socket of answering) socket.ping()
    }
    return bidder
  }
}
