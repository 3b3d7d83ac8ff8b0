/**
 * One-minute candles of a book's trades, shared by servers and clients.
 *
 * Candles are in ascending order, and a minute without trades has none. Source: docs/guides/exchange.md,
 * "Market data".
 */

/** The start of the minute (epoch ms), the open, high, low and close prices, and the volume in lots. */
export type Candle = readonly [
  at: number,
  open: number,
  high: number,
  low: number,
  close: number,
  lots: number,
]

const minuteMs = 60_000

/** Adds a trade to the candles. Trades must be added in time order. */
export function addTrade(candles: Candle[], atMs: number, price: number, lots: number): void {
  const at = atMs - (atMs % minuteMs)
  const last = candles.at(-1)
  if (last === undefined || last[0] < at) {
    candles.push([at, price, price, price, price, lots])
    return
  }
  const [from, open, high, low, , before] = last
  candles[candles.length - 1] = [
    ...[from, open, Math.max(high, price), Math.min(low, price), price],
    before + lots,
  ] as unknown as Candle
}
