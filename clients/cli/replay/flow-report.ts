/**
 * Makes the report of a replayed flow, from answers and public events.
 *
 *   0,seq,side,id,price,quantity  taken        1,seq,price,quantity,maker,taker  traded      2,seq,side,id,price  cancelled
 *   3,seq,side,id,price,quantity  modified     4,seq,id  nothing to cancel                   5,seq,id  nothing to modify
 *
 * A trade does not say who came in: it was the message whose turn it is, as long as the price is within its limit and nothing new
 * has come to rest. Invariant: the report is that of the public matching-engine benchmark, so its hash can be compared.
 * Source: Flash One's matching-engine benchmark (MIT); docs/reference/spec.md BOOK8.
 */
import { createHash } from 'node:crypto'
import type { BookEvent } from '../../../protocol/exchange.ts'
import type { FlowMessage } from './order-flow.ts'

/** What a message of the flow is about: an order by the id that the flow gives it. */
export interface Named {
  readonly id: number
  readonly isBuy: boolean
  readonly price: number
}

export interface Replayed {
  readonly seq: number
  readonly message: FlowMessage
  /** The order that came in; absent where there is none. */
  readonly placed?: Named & { readonly orderId: number; readonly left: number }
  /** The order that was taken out; absent where there was none. */
  readonly cancelled?: Named
}

const linesPerUpdate = 1_000

export class FlowReport {
  readonly #hash = createHash('sha256')
  #lines: string[] = []
  #isFirst = true
  #replayed: Replayed[] = []
  #events: BookEvent[] = []
  /** Orders of the flow by the ids that the house gave them. */
  readonly #names = new Map<number, number>()
  trades = 0

  take(replayed: Replayed): void {
    this.#replayed.push(replayed)
  }

  see(event: BookEvent): void {
    if (event.type === 'trade_made' || event.type === 'order_added') this.#events.push(event)
  }

  /** All events of what was taken have been seen. */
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

  /** Once only, after the last `settle`. */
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
