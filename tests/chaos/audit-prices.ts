/**
 * Compares the Dutch auction prices that clients compute ("draw") with the server's prices.
 *
 * A difference is a failure unless an outage later rolled the auction's clock back over that moment, which no
 * client could know at the time (DUTCH4). One unsold auction per owner reveals those outages.
 *
 * Source: docs/internals/spec.md DUTCH3, DUTCH4, DUTCH6.
 */
import { askingBidAt } from '../../clients/core/index.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { priceAt } from '../../protocol/auctions/price-schedule.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import type { PublicEventFrame } from '../../protocol/socket/server-frames.ts'

/** A shift of an auction's clock after an outage. */
export interface Move {
  readonly before: AuctionView
  readonly event: Extract<PublicEventFrame, { readonly type: 'auction_extended' }>
}

/** The server's price at a moment, and the different price that a client computed. */
interface Difference {
  readonly auctionId: AuctionId
  readonly owner: string
  readonly atMs: number
  readonly drawn: number
  readonly price: number
}

interface Verdict {
  readonly counts: Readonly<Record<string, number>>
  readonly faults: readonly string[]
}

const faultsShownMax = 5

/** Collects the price comparisons of all clients. */
export class Prices {
  /** The number of prices compared, each at a bid's timestamp. */
  drawn = 0
  /** The number of snapshots received instead of events. */
  snapshots = 0
  readonly differences: Difference[] = []
  readonly moves: Move[] = []

  /** Compares a client's view with the next event that it receives. */
  compare(before: AuctionView, event: PublicEventFrame): void {
    const { auctionId, serverTime: atMs, type } = event
    if (type === 'auction_extended') this.moves.push({ before, event })
    if (type !== 'bid_placed') return
    const drawn = askingBidAt(before, atMs)
    const { price } = event
    this.drawn += 1
    if (drawn !== price) this.differences.push({ auctionId, owner: before.owner, atMs, drawn, price })
  }

  /**
   * `unsold` are the auctions that nobody buys. `expected` is the number of prices that must have been
   * compared.
   */
  verdict(unsold: ReadonlySet<AuctionId>, expected: number): Verdict {
    const { differences, drawn, moves, snapshots } = this
    const wrong = differences.filter((difference) => !this.#wasSilent(unsold, difference))
    const moveFaults = new Set(moves.map(moveFault).filter((fault) => fault !== undefined))
    const faults = [
      ...wrong.map(
        ({ atMs, auctionId, drawn: own, price }) =>
          `${auctionId} at ${atMs}: a client drew ${own}, the house had ${price}`,
      ),
    ].slice(0, faultsShownMax)
    faults.push(...[...moveFaults].slice(0, faultsShownMax))
    if (drawn !== expected) faults.push(`${drawn} prices were drawn at bids, not ${expected}`)
    if (snapshots > 0) faults.push(`${snapshots} snapshots in place of events`)
    return {
      counts: {
        pricesDrawn: drawn,
        pricesDifferent: wrong.length,
        pricesInSilence: differences.length - wrong.length,
        clocksMoved: moves.length,
      },
      faults,
    }
  }

  #wasSilent(unsold: ReadonlySet<AuctionId>, { atMs, owner }: Difference): boolean {
    const next = this.moves.find(
      ({ before, event }) => unsold.has(before.id) && before.owner === owner && event.serverTime >= atMs,
    )
    const from = next?.before.schedule
    const to = next?.event.schedule
    return from !== undefined && to !== undefined && to.price > priceAt(from, atMs)
  }
}

/** Describes the problem if a clock shift changed more than the schedule's timing. */
function moveFault({ before, event }: Move): string | undefined {
  const { schedule: from } = before
  const { schedule: to } = event
  if (from === undefined || to === undefined) return undefined
  if (to.step !== from.step || to.stepMs !== from.stepMs || to.floor !== from.floor)
    return `${event.auctionId} falls in another way: ${JSON.stringify([from, to])}`
  const steps = (from.price - to.price) / from.step
  if (!Number.isInteger(steps) || steps < 0) return `${event.auctionId}: ${to.price} is no price of before`
  const movedMs = to.nextAt - (from.nextAt + steps * from.stepMs)
  const closeMovedMs = event.closesAt - before.closesAt
  return movedMs > 0 && closeMovedMs === movedMs
    ? undefined
    : `${event.auctionId}: the next price moved by ${movedMs} ms, the close by ${closeMovedMs} ms`
}
