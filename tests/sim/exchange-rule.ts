/**
 * A simple, slow reference model of the order book, which checks the trades that the state machine reports.
 *
 * It rebuilds the orders from public and per-account events, and scans all of them for each trade. It shares
 * no code with the machine, and knows only the committed entries and the market terms in traders.ts. The
 * machine's own `violations` check covers holds and balances.
 *
 * Source: docs/internals/spec/exchange.md "The exchange", "The order book".
 */
import type { Command, StreamEvent } from '../../state-cluster/machine/index.ts'
import type { Checks } from './checks.ts'

/** Fees, in parts per million of the amount paid. */
export const fees = { makerPpm: 1_500, takerPpm: 27_000 } as const

/** A resting order, as the public events show it. */
interface Resting {
  readonly isBuy: boolean
  readonly price: number
  left: number
}

/** An order, as its trader knows it. */
interface Own {
  readonly isBuy: boolean
  /** The epoch of the order's session. 0: the order outlives sessions. */
  readonly epoch: number
  orderId: number
  price: number
  left: number
  isOver: boolean
  /** In millionths. */
  fees: bigint
}

interface OfBook {
  readonly bookId: string
}
interface OfMarket {
  readonly marketId: string
}

/** Whether a command or event belongs to the exchange. */
export function isOfExchange<One extends Command | StreamEvent>(
  one: One,
): one is Extract<One, OfBook | OfMarket> {
  return 'bookId' in one || 'marketId' in one
}

type Fill = Extract<StreamEvent, { readonly type: 'order_filled' }>

export class ExchangeRule {
  readonly #checks: Checks
  readonly #resting = new Map<number, Resting>()
  readonly #own = new Map<string, Own>()
  /** The last `seq` of each book and each account. */
  readonly #seqs = new Map<string, number>()
  #phase = ''
  /** The maker's fill, which arrives before the taker's. */
  #maker: Fill | undefined
  /** The session epochs of the orders in the current entry. */
  #epochs = new Map<string, number>()
  /**
   * For each subject, the highest session epoch that the current entry ends. Reopening a session ends all
   * earlier ones.
   */
  #ended = new Map<string, number>()
  tradeCount = 0

  constructor(checks: Checks) {
    this.#checks = checks
  }

  /** Checks one committed entry. */
  see(commands: readonly Command[], events: readonly StreamEvent[]): void {
    this.#epochs = new Map()
    this.#ended = new Map()
    for (const command of commands)
      if (command.type === 'place_order')
        this.#epochs.set(`${command.subject} ${command.number}`, command.epoch ?? 0)
      else if (command.type === 'end_session')
        this.#ended.set(command.subject, Math.max(this.#ended.get(command.subject) ?? 0, command.epoch))
      else if (command.type === 'open_session') this.#ended.set(command.subject, Number.POSITIVE_INFINITY)
    for (const event of events) this.#see(event)
  }

  #see(event: StreamEvent): void {
    switch (event.type) {
      case 'phase_changed':
        this.#phase = event.phase
        this.#count(`book ${event.bookId}`, event)
        break
      case 'order_added':
        this.#resting.set(event.orderId, { isBuy: event.isBuy, price: event.price, left: event.quantity })
        this.#count(`book ${event.bookId}`, event)
        break
      case 'order_removed':
        this.#resting.delete(event.orderId)
        this.#count(`book ${event.bookId}`, event)
        break
      case 'order_reduced': {
        const resting = this.#resting.get(event.orderId)
        if (resting !== undefined) resting.left = event.left
        this.#count(`book ${event.bookId}`, event)
        break
      }
      case 'trade_made':
        this.#trade(event)
        this.#count(`book ${event.bookId}`, event)
        break
      case 'order_accepted':
      case 'order_filled':
      case 'order_ended':
      case 'order_changed':
      case 'order_refused':
      case 'funds_moved':
        this.#ownEvent(event)
        this.#count(`account ${event.bidderId}`, event)
        break
      default:
    }
  }

  #count(name: string, event: StreamEvent & { readonly seq: number }): void {
    const last = this.#seqs.get(name) ?? 0
    this.#seqs.set(name, event.seq)
    this.#hold(event.seq === last + 1, `a seq after ${last}`, event)
  }

  #trade(event: Extract<StreamEvent, { readonly type: 'trade_made' }>): void {
    const { orderId, price, quantity } = event
    this.tradeCount++
    const resting = this.#resting.get(orderId)
    this.#hold(resting !== undefined && resting.left >= quantity, 'a trade with what does not rest', event)
    if (resting === undefined) return
    if (this.#phase === 'uncrossing') {
      const isGood = resting.isBuy ? price <= resting.price : price >= resting.price
      this.#hold(isGood, 'an auction at a price that the order does not take', event)
    } else {
      this.#hold(
        price === resting.price,
        'a trade at another price than that of the order that rested',
        event,
      )
      this.#hold(this.#first(resting.isBuy) === orderId, 'a trade with an order that is not the first', event)
    }
    resting.left -= quantity
    if (resting.left === 0) this.#resting.delete(orderId)
  }

  /** Returns the order with priority on a side: the best price, then the lowest id. */
  #first(isBuy: boolean): number {
    const sign = isBuy ? -1 : 1
    const side = [...this.#resting].filter(([, resting]) => resting.isBuy === isBuy)
    side.sort(([id, one], [otherId, other]) => sign * (one.price - other.price) || id - otherId)
    return side[0]?.[0] ?? 0
  }

  #ownEvent(
    event: Extract<
      StreamEvent,
      {
        readonly type:
          | 'order_accepted'
          | 'order_filled'
          | 'order_ended'
          | 'order_changed'
          | 'order_refused'
          | 'funds_moved'
      }
    >,
  ): void {
    if (event.type === 'funds_moved' || event.type === 'order_refused') return
    const name = `${event.bidderId} ${event.number}`
    if (event.type === 'order_accepted') {
      this.#hold(!this.#own.has(name), 'a number that counts twice', event)
      const { isBuy, orderId, price, quantity: left } = event
      const epoch = this.#epochs.get(name) ?? 0
      this.#own.set(name, { isBuy, epoch, orderId, price, left, isOver: false, fees: 0n })
      return
    }
    const own = this.#own.get(name)
    this.#hold(own !== undefined && !own.isOver, 'an order that is over', event)
    if (own === undefined) return
    if (event.type === 'order_filled') this.#fill(event, own)
    else if (event.type === 'order_ended') {
      this.#hold(event.left === own.left, `an end with other than ${own.left} lots`, event)
      const isOfSession = own.epoch !== 0 && own.epoch <= (this.#ended.get(event.bidderId) ?? 0)
      this.#hold(event.reason !== 'disconnected' || isOfSession, 'the end of another session', event)
      own.isOver = true
    } else {
      const isBehind = event.orderId !== own.orderId
      const keepsPlace = event.price === own.price && event.left <= own.left
      this.#hold(isBehind || keepsPlace, 'a better order that kept its place', event)
      Object.assign(own, { orderId: event.orderId, price: event.price, left: event.left })
    }
  }

  #fill(event: Fill, own: Own): void {
    own.left -= event.quantity
    this.#hold(
      event.left === own.left && own.left >= 0,
      `a fill that leaves other than ${own.left} lots`,
      event,
    )
    own.isOver = own.left === 0
    const ppm = event.isMaker || this.#phase === 'uncrossing' ? fees.makerPpm : fees.takerPpm
    const sum = own.fees + BigInt(event.price * event.quantity) * BigInt(ppm)
    const fee = Number(sum / 1_000_000n - own.fees / 1_000_000n)
    this.#hold(event.fee === fee, `a fee other than ${fee}`, event)
    own.fees = sum
    if (event.isMaker) this.#maker = event
    else this.#hold(this.#maker?.bidderId !== event.bidderId, 'a trade of one with itself', event)
  }

  #hold(isSo: boolean, fault: string, event: StreamEvent): void {
    this.#checks.hold(isSo, 'the exchange is right', () => `${fault}: ${JSON.stringify(event)}`)
  }
}
