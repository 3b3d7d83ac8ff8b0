/**
 * Builds the report of a replayed flow from the server's responses and public events. The line formats are:
 *
 *   0,seq,side,id,price,quantity  taken        1,seq,price,quantity,maker,taker  traded      2,seq,side,id,price  cancelled
 *   3,seq,side,id,price,quantity  modified     4,seq,id  nothing to cancel                   5,seq,id  nothing to modify
 *
 * A trade event does not name the incoming order. Trades are therefore attributed to the current message, as
 * long as their price is within its limit and no new order has been added to the book. The format matches the
 * public matching-engine benchmark, so the hashes can be compared.
 * Source: Flash One's matching-engine benchmark (MIT); docs/internals/spec.md BOOK8.
 */
import { createHash } from 'node:crypto'
import type { BookEvent } from '../../../protocol/exchange/exchange.ts'
import type { FlowMessage } from './order-flow.ts'

/** An order, identified by its id in the flow. */
export interface Named {
  readonly id: number
  readonly isBuy: boolean
  readonly price: number
}

export interface Replayed {
  readonly seq: number
  readonly message: FlowMessage
  /** The order that the message placed, if any. */
  readonly placed?: Named & { readonly orderId: number; readonly left: number }
  /** The order that the message cancelled, if any. */
  readonly cancelled?: Named
}

const linesPerUpdate = 1_000

export class FlowReport {
  readonly #hash = createHash('sha256')
  #lines: string[] = []
  #isFirst = true
  #replayed: Replayed[] = []
  #events: BookEvent[] = []
  /** Maps the server's order ids to the flow's order ids. */
  readonly #names = new Map<number, number>()
  trades = 0

  take(replayed: Replayed): void {
    this.#replayed.push(replayed)
  }

  see(event: BookEvent): void {
    if (event.type === 'trade_made' || event.type === 'order_added') this.#events.push(event)
  }

  /** Writes the lines for the messages so far. Call it only after `see` has received all their events. */
  settle(): void {
    const events = this.#events[Symbol.iterator]()
    let next = events.next()
    for (const one of this.#replayed) {
      const { cancelled, message, placed, seq } = one
      if (message.type === 'cancel') {
        if (cancelled === undefined) this.#add(`4,${seq},${message.id}`)
        else this.#add(`2,${seq},${sideOf(cancelled)},${cancelled.id},${cancelled.price}`)
        continue
      }
      if (placed === undefined) {
        this.#add(`5,${seq},${message.id}`)
        continue
      }
      const { id, left, orderId, price } = placed
      const { quantity } = message
      this.#names.set(orderId, id)
      if (message.type === 'new') this.#add(`0,${seq},${sideOf(placed)},${id},${price},${quantity}`)
      let open = quantity
      while (next.done !== true && open > left && isWithin(next.value, placed)) {
        const { orderId: maker, price: paid, quantity: lots } = next.value as TradeMade
        this.#add(`1,${seq},${paid},${lots},${this.#names.get(maker)},${id}`)
        this.trades += 1
        open -= lots
        next = events.next()
      }
      if (left > 0 && next.done !== true && next.value.type === 'order_added') next = events.next()
      if (message.isIoc && open > 0) this.#add(`2,${seq},${sideOf(placed)},${id},${price}`)
      if (message.type === 'modify') this.#add(`3,${seq},${sideOf(placed)},${id},${price},${quantity}`)
    }
    this.#replayed = []
    this.#events = []
  }

  /** Call this only once, after the last `settle`. */
  sha256(): string {
    this.#update()
    return this.#hash.digest('hex')
  }

  #add(line: string): void {
    if (this.#lines.push(line) >= linesPerUpdate) this.#update()
  }

  #update(): void {
    if (this.#lines.length === 0) return
    this.#hash.update(`${this.#isFirst ? '' : '\n'}${this.#lines.join('\n')}`)
    this.#isFirst = false
    this.#lines = []
  }
}

type TradeMade = Extract<BookEvent, { readonly type: 'trade_made' }>

const sideOf = ({ isBuy }: Named): number => (isBuy ? 0 : 1)

function isWithin(event: BookEvent, { isBuy, price }: Named): boolean {
  if (event.type !== 'trade_made' || (event.side === 'buy') !== isBuy) return false
  return isBuy ? event.price <= price : event.price >= price
}
