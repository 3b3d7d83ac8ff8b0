/**
 * Checks each auction's safety properties from its events alone.
 *
 * It detects gaps in `seq`, a price that moves the wrong way, a second hammer, a sale below the reserve, a
 * late bid, a non-integer amount, and a secret in a public frame.
 *
 * It uses only the events, the reserve and the format's price direction, so that a bug in the auditor cannot
 * hide one in the state machine. Source: docs/internals/design.md, "What must never happen".
 */
import { factsOfFormat } from '../../protocol/auctions/formats.ts'
import { publicEventFrame } from '../../server/engine/frames/frames.ts'
import {
  type CreateAuction,
  isPublic,
  type PublicEvent,
  type StreamEvent,
} from '../../state-cluster/machine/index.ts'
import type { Checks } from './checks.ts'

interface Seen {
  seq: number
  price: number
  highBidder: string
  closesAt: number
  isPaused: boolean
  /** Whether its sealed bids have been opened. */
  isOpened: boolean
  ending: string | undefined
}

export class EventRules {
  readonly #checks: Checks
  readonly #seen = new Map<string, Seen>()
  readonly #reserves = new Map<string, number>()
  /** Auctions whose price falls. */
  readonly #falling = new Set<string>()

  constructor(checks: Checks) {
    this.#checks = checks
  }

  /** Records the terms of an accepted request to create an auction. */
  noteTerms({ auctionId, terms }: Pick<CreateAuction, 'auctionId' | 'terms'>): void {
    if (terms.reserve !== undefined && !this.#reserves.has(auctionId))
      this.#reserves.set(auctionId, terms.reserve)
    if (factsOfFormat(terms.format).direction === 'falling') this.#falling.add(auctionId)
  }

  /** An edit set this reserve. A sale must reach the easiest reserve that the auction has had; the auditor knows the current one. */
  noteReserve(auctionId: string, reserve: number | null): void {
    const before = this.#reserves.get(auctionId)
    const easiest = this.#falling.has(auctionId) ? Math.max : Math.min
    if (before !== undefined)
      this.#reserves.set(auctionId, easiest(before, reserve ?? easiest(0, Number.MAX_SAFE_INTEGER)))
  }

  see(event: StreamEvent): void {
    const checks = this.#checks
    const facts = (): string => JSON.stringify(event)
    checks.hold(areIntegers(event), 'money is integer', facts)
    if (!isPublic(event)) return
    const seen = this.#seenOf(event.auctionId)
    checks.hold(event.seq === seen.seq + 1, 'one order', () => `${facts()} follows seq ${seen.seq}`)
    checks.hold(
      (seen.ending === undefined) === (event.type !== 'lot_reopened'),
      'one hammer',
      () => `${facts()} after the auction ended: ${seen.ending}`,
    )
    seen.seq = event.seq
    if (event.type === 'auction_edited') this.#edit(seen, event.auction, facts)
    else this.#move(seen, event, facts)
    this.#checkSecrets(event)
  }

  #edit(seen: Seen, after: { closesAt: number; format: string; price?: number }, facts: () => string): void {
    const { closesAt, format, price = -1 } = after
    const isBack = factsOfFormat(format).direction === 'falling' ? price > seen.price : price < seen.price
    this.#checks.hold(!isBack, 'price is monotone', () => `${facts()} after a price of ${seen.price}`)
    seen.price = price
    seen.closesAt = closesAt
  }

  #move(seen: Seen, event: PublicEvent, facts: () => string): void {
    const checks = this.#checks
    switch (event.type) {
      case 'bid_placed': {
        const isOwnRaise = event.bidder === seen.highBidder && event.highBidder === seen.highBidder
        const isAbsenteeTie =
          event.secret.requestId.startsWith('absentee-') && event.bidder !== event.highBidder
        const isFalling = this.#falling.has(event.auctionId)
        const [lower, upper] = isFalling ? [event.price, seen.price] : [seen.price, event.price]
        const isFirst = seen.price === -1
        checks.hold(
          isFirst || lower < upper || ((isOwnRaise || isAbsenteeTie) && lower === upper),
          'price is monotone',
          () => `${facts()} after a price of ${seen.price}`,
        )
        checks.hold(
          // No event states a deadline before the call. The auditor checks which lots may take such a bid.
          (event.atMs < seen.closesAt && !seen.isPaused) ||
            (seen.closesAt === -1 && event.bidder.startsWith('paddle-')),
          'late is late',
          () => `${facts()}, closing at ${seen.closesAt}`,
        )
        seen.price = event.price
        seen.highBidder = event.highBidder
        break
      }
      case 'bid_retracted':
        seen.price = event.price ?? -1
        seen.highBidder = event.highBidder ?? ''
        break
      case 'auction_opened':
        seen.closesAt = event.closesAt
        break
      case 'lot_reopened':
        seen.ending = undefined
        seen.isPaused = false
        seen.closesAt = event.closesAt
        break
      case 'bids_opened':
        checks.hold(seen.price === -1, 'secrets stay secret', () => `${facts()} after a bid was seen`)
        seen.isOpened = true
        break
      case 'auction_extended':
        checks.hold(event.closesAt > seen.closesAt, 'late is late', () => `${facts()} moves it back`)
        seen.closesAt = event.closesAt
        break
      case 'auction_paused':
        seen.isPaused = true
        break
      case 'reveal_started':
      case 'auction_resumed':
        seen.isPaused = false
        seen.closesAt = event.closesAt
        break
      case 'auction_sold': {
        seen.ending = facts()
        const reserve = this.#reserves.get(event.auctionId) ?? event.hammerPrice
        const isMet = this.#falling.has(event.auctionId)
          ? event.hammerPrice <= reserve
          : event.hammerPrice >= reserve
        checks.hold(isMet, 'reserve', () => `${facts()}, reserve ${reserve}`)
        checks.hold(
          seen.isOpened || (event.winner === seen.highBidder && event.hammerPrice === seen.price),
          'one hammer',
          () => `${facts()}, leading ${seen.highBidder} at ${seen.price}`,
        )
        break
      }
      case 'auction_passed':
      case 'auction_cancelled':
        seen.ending = facts()
    }
  }

  #checkSecrets(event: PublicEvent): void {
    if (event.type !== 'bid_placed') return
    const frame = JSON.stringify(publicEventFrame(event))
    const { bidderId, requestId } = event.secret
    const isSafe =
      !frame.includes(`"${bidderId}"`) &&
      !frame.includes(`"${requestId}"`) &&
      !/"(amount|maxBid|secret)"/.test(frame)
    this.#checks.hold(isSafe, 'secrets stay secret', () => frame)
  }

  #seenOf(auctionId: string): Seen {
    let seen = this.#seen.get(auctionId)
    if (seen === undefined) {
      seen = {
        seq: 0,
        price: -1,
        highBidder: '',
        closesAt: -1,
        isPaused: false,
        isOpened: false,
        ending: undefined,
      }
      this.#seen.set(auctionId, seen)
    }
    return seen
  }
}

function areIntegers(event: StreamEvent): boolean {
  for (const name of ['price', 'askingBid', 'hammerPrice'] as const) {
    const amount = (event as unknown as Record<string, unknown>)[name]
    if (amount !== undefined && !(Number.isSafeInteger(amount) && (amount as number) >= 0)) return false
  }
  return true
}
