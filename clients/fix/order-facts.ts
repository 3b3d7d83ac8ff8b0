/** What the gateway remembers of an order, because each report repeats it. The session's file stores these. */

/** The state of an open order. */
export interface OrderFacts {
  readonly number: number
  readonly orderId: number
  readonly bookId: string
  readonly side: 'buy' | 'sell'
  /** The number of the request whose ClOrdID the order has now: its own, or that of its last replacement. */
  readonly name: number
  readonly price: number
  readonly quantity: number
  readonly filled: number
  /** The total price of the filled lots, in minor units. */
  readonly paid: number
}

/** An order as it was when it ended. `status` is its OrdStatus (39): filled, cancelled or expired. */
export interface EndedOrder extends OrderFacts {
  readonly status: '2' | '4' | 'C'
}
