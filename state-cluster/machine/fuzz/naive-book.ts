/**
 * A naive order book that serves as the reference model for the real one.
 *
 * It scans one list of all orders for each trade, and tries every price for a call auction. It shares no code
 * with the real book, and has no accounts or balances. `log` records what happened, in order.
 * Source: docs/internals/spec/exchange.md "The order book".
 */

export interface NaiveOrder {
  readonly name: number
  readonly party: number
  readonly isBuy: boolean
  readonly price: number
  left: number
  readonly force: 'gtc' | 'day' | 'gtd' | 'ioc' | 'fok'
  readonly selfTrade: 'cancel_newest' | 'cancel_oldest' | 'cancel_both' | 'decrement'
  readonly untilMs: number
  readonly isPostOnly: boolean
  /** 0 if this is not a waiting stop order. */
  stopPrice: number
  /** The order's time priority. */
  since: number
  filled: number
}

export type NaiveOffer = Omit<NaiveOrder, 'since' | 'filled'>

export class NaiveBook {
  orders: NaiveOrder[] = []
  log: string[] = []
  phase = 'continuous'
  last = 0
  reference = 0
  atMs = 0
  readonly tick: number
  readonly bandPpm: number
  readonly meetingsMax: number
  readonly volatilityMs: number
  /** The prices traded since the triggered stop orders were last released. */
  private traded: number[] = []
  private time = 0
  private meetings = 0
  private bandFrom = 0
  private reopensAtMs = 0

  constructor(options: Pick<NaiveBook, 'tick' | 'bandPpm' | 'meetingsMax' | 'volatilityMs'>) {
    this.tick = options.tick
    this.bandPpm = options.bandPpm
    this.meetingsMax = options.meetingsMax
    this.volatilityMs = options.volatilityMs
  }

  place(offer: NaiveOffer, canPay: boolean): string {
    this.begin()
    if (this.phase === 'halted' || this.phase === 'closed') return 'book_not_open'
    const order: NaiveOrder = { ...offer, since: ++this.time, filled: 0 }
    const isWaiting =
      order.stopPrice !== 0 && !this.isReached(order, this.last === 0 ? [] : [this.last, ...this.traded])
    if (isWaiting) {
      if (!canPay) return 'funds_insufficient'
      this.orders.push(order)
      return 'ok'
    }
    order.stopPrice = 0
    if (this.phase !== 'continuous') {
      if (order.force === 'ioc' || order.force === 'fok') return 'book_not_open'
    } else {
      const code = this.refusal(order)
      if (code !== undefined) return code
    }
    if (!canPay) return 'funds_insufficient'
    this.take(order)
    this.release()
    return 'ok'
  }

  cancel(name: number): string {
    const order = this.orders.find((one) => one.name === name)
    if (order === undefined) return 'order_not_found'
    this.end(order, 'cancelled')
    return 'ok'
  }

  /** `quantity` is the new total in lots, including those already filled. */
  replace(name: number, price: number, quantity: number, canPay: (left: number) => boolean): string {
    this.begin()
    const order = this.orders.find((one) => one.name === name)
    if (order === undefined || this.isOver(order)) return 'order_not_found'
    const left = quantity - order.filled
    if (left <= 0) return 'quantity_invalid'
    if (price === order.price && left <= order.left) {
      this.log.push(`change ${name} ${left}`)
      order.left = left
      return 'ok'
    }
    if (this.phase === 'halted' || this.phase === 'closed') return 'book_not_open'
    const next = { ...order, price, left, since: ++this.time }
    const isTaking = this.phase === 'continuous' && next.stopPrice === 0
    const code = isTaking ? this.refusal(next) : undefined
    if (code !== undefined) return code
    if (!canPay(left)) return 'funds_insufficient'
    this.orders = this.orders.filter((one) => one !== order)
    this.log.push(`change ${name} ${left}`)
    if (next.stopPrice !== 0) this.orders.push(next)
    else {
      this.take(next)
      this.release()
    }
    return 'ok'
  }

  /** Applies expiries and timed phase changes. Call it after each command. */
  endEntry(): void {
    this.endExpired()
    if (this.phase === 'closed')
      for (const order of this.orders.filter(({ force }) => force === 'day')) this.end(order, 'day_over')
    if (this.phase === 'volatility_auction' && this.reopensAtMs <= this.atMs) this.open('continuous')
  }

  private endExpired(): void {
    const over = this.orders.filter((order) => this.isOver(order))
    for (const order of over.sort((x, y) => x.untilMs - y.untilMs || x.since - y.since))
      this.end(order, 'expired')
  }

  /**
   * Moves to the next phase, after uncrossing the book if it is crossed. At most `meetingsMax` orders are
   * matched per round. Between rounds, expired orders are removed, including stops that the auction triggers,
   * and the price is computed again.
   */
  open(phase: 'closed' | 'continuous'): void {
    this.begin()
    let met = 0
    for (let price = this.auctionPrice(); price !== undefined; price = this.auctionPrice()) {
      for (;;) {
        const buyer = this.first(true, (order) => order.price >= (price as number))
        const seller = this.first(false, (order) => order.price <= (price as number))
        if (buyer === undefined || seller === undefined) break
        if (met === this.meetingsMax) {
          this.endExpired()
          met = 0
          continue
        }
        met++
        const late = [buyer, seller].find((order) => this.isOver(order))
        const [older, newer] = buyer.since < seller.since ? [buyer, seller] : [seller, buyer]
        if (late !== undefined) this.end(late, 'expired')
        else if (buyer.party === seller.party) this.meetOneself(newer, older)
        else this.trade(newer, older, price)
      }
      if (this.last === price) this.reference = price
      met = this.meetingsMax
    }
    this.phase = phase
    this.begin()
    this.release()
  }

  private auctionPrice(): number | undefined {
    const asks = this.resting(false).map(({ price }) => price)
    const bids = this.resting(true).map(({ price }) => price)
    let best: { price: number; volume: number; surplus: number }[] = []
    const sum = (orders: readonly NaiveOrder[]): number => orders.reduce((total, { left }) => total + left, 0)
    for (let price = Math.min(...asks); price <= Math.max(...bids); price += this.tick) {
      const demand = sum(this.resting(true).filter((order) => order.price >= price))
      const supply = sum(this.resting(false).filter((order) => order.price <= price))
      best.push({ price, volume: Math.min(demand, supply), surplus: demand - supply })
    }
    const volume = Math.max(...best.map((one) => one.volume))
    best = best.filter((one) => one.volume === volume)
    const surplus = Math.min(...best.map((one) => Math.abs(one.surplus)))
    best = best.filter((one) => Math.abs(one.surplus) === surplus)
    if (best.length === 0) return undefined
    const prices = best.map(({ price }) => price)
    if (best.every((one) => one.surplus > 0)) return Math.max(...prices)
    if (best.every((one) => one.surplus < 0)) return Math.min(...prices)
    const distance = Math.min(...prices.map((price) => Math.abs(price - this.reference)))
    return prices.find((price) => Math.abs(price - this.reference) === distance)
  }

  private begin(): void {
    this.meetings = 0
    this.bandFrom = this.last
  }

  private resting(isBuy: boolean): NaiveOrder[] {
    return this.orders.filter((order) => order.isBuy === isBuy && order.stopPrice === 0)
  }

  private first(isBuy: boolean, is: (order: NaiveOrder) => boolean): NaiveOrder | undefined {
    const sign = isBuy ? -1 : 1
    let first: NaiveOrder | undefined
    for (const order of this.orders) {
      if (order.isBuy !== isBuy || order.stopPrice !== 0 || !is(order)) continue
      const ahead = first === undefined ? -1 : sign * (order.price - first.price) || order.since - first.since
      if (ahead < 0) first = order
    }
    return first
  }

  private isOver({ untilMs }: NaiveOrder): boolean {
    return untilMs !== 0 && untilMs <= this.atMs
  }

  private isInBand(price: number): boolean {
    const width = Math.floor((this.bandFrom * this.bandPpm) / 1_000_000)
    return this.bandPpm === 0 || this.bandFrom === 0 || Math.abs(price - this.bandFrom) <= width
  }

  private partner({ isBuy, price }: NaiveOrder): NaiveOrder | undefined {
    return this.first(!isBuy, (other) => (isBuy ? other.price <= price : other.price >= price))
  }

  /** Returns the code with which an order must be rejected, if any, by trying it on a copy of the book. */
  private refusal(order: NaiveOrder): string | undefined {
    const isTaking = this.partner(order) !== undefined
    if (!isTaking) return order.force === 'fok' ? 'not_filled' : undefined
    if (order.isPostOnly) return 'would_take'
    const copy = new NaiveBook({
      tick: this.tick,
      bandPpm: this.bandPpm,
      volatilityMs: 0,
      meetingsMax: Number.MAX_SAFE_INTEGER,
    })
    copy.orders = this.orders.map((one) => ({ ...one }))
    copy.atMs = this.atMs
    copy.bandFrom = this.bandFrom
    const tried = { ...order }
    copy.match(tried)
    const trades = copy.log.filter((line) => line.startsWith('trade'))
    const filled = trades.reduce((sum, line) => sum + Number(line.split(' ')[4]), 0)
    if (copy.meetings > this.meetingsMax - this.meetings) return 'limit_exceeded'
    return order.force === 'fok' && filled < order.left ? 'not_filled' : undefined
  }

  private take(order: NaiveOrder): void {
    if (this.phase === 'continuous') this.match(order)
    if (order.left === 0) return
    if (order.force === 'ioc' || order.force === 'fok') this.end(order, 'not_filled')
    else this.orders.push(order)
  }

  private match(order: NaiveOrder): void {
    while (order.left > 0) {
      const other = this.partner(order)
      if (other === undefined) return
      if (!this.isInBand(other.price)) {
        this.phase = 'volatility_auction'
        this.reopensAtMs = this.atMs + this.volatilityMs
        return
      }
      if (this.meetings === this.meetingsMax) {
        this.phase = 'halted'
        return
      }
      this.meetings++
      if (this.isOver(other)) this.end(other, 'expired')
      else if (other.party === order.party) this.meetOneself(order, other)
      else this.trade(order, other, other.price)
    }
  }

  private trade(newer: NaiveOrder, older: NaiveOrder, price: number): void {
    const quantity = Math.min(newer.left, older.left)
    for (const order of [newer, older]) {
      order.left -= quantity
      order.filled += quantity
    }
    this.orders = this.orders.filter(({ left }) => left > 0)
    this.last = price
    this.traded.push(price)
    this.log.push(`trade ${newer.name} ${older.name} ${price} ${quantity}`)
  }

  private meetOneself(newer: NaiveOrder, older: NaiveOrder): void {
    if (newer.selfTrade === 'decrement') {
      const by = Math.min(newer.left, older.left)
      for (const order of [older, newer])
        if (order.left === by) this.end(order, 'self_trade')
        else {
          order.left -= by
          this.log.push(`change ${order.name} ${order.left}`)
        }
      return
    }
    if (newer.selfTrade !== 'cancel_newest') this.end(older, 'self_trade')
    if (newer.selfTrade !== 'cancel_oldest') this.end(newer, 'self_trade')
  }

  private end(order: NaiveOrder, reason: string): void {
    this.log.push(`end ${order.name} ${reason} ${order.left}`)
    this.orders = this.orders.filter((one) => one !== order)
    order.left = 0
  }

  private isReached({ isBuy, stopPrice }: NaiveOrder, prices: readonly number[]): boolean {
    return prices.some((price) => (isBuy ? price >= stopPrice : price <= stopPrice))
  }

  /** Releases the triggered stop orders: buys before sells, then by nearest stop price, then by time. */
  private release(): void {
    this.meetings = 0
    while (this.phase === 'continuous') {
      const reached = this.orders.filter((one) => one.stopPrice !== 0 && this.isReached(one, this.traded))
      const buyers = reached.filter(({ isBuy }) => isBuy)
      const [stop] =
        buyers.length > 0
          ? buyers.sort((x, y) => x.stopPrice - y.stopPrice || x.since - y.since)
          : reached.sort((x, y) => y.stopPrice - x.stopPrice || x.since - y.since)
      if (stop === undefined) {
        this.traded = []
        return
      }
      if (this.meetings === this.meetingsMax) {
        this.phase = 'halted'
        return
      }
      this.meetings++
      if (this.isOver(stop)) {
        this.end(stop, 'expired')
        continue
      }
      this.orders = this.orders.filter((one) => one !== stop)
      const order = { ...stop, stopPrice: 0, since: ++this.time }
      this.log.push(`change ${order.name} ${order.left}`)
      if (order.force === 'fok' && this.refusal(order) !== undefined) this.end(order, 'not_filled')
      else this.take(order)
    }
  }
}
