/**
 * What was traded in each minute: for servers and clients alike.
 *
 * Invariant: minutes rise, and one without a trade has no candle. Source: docs/guides/exchange.md, "Market data".
 */

/** Begin of the minute (epoch ms), first, highest, lowest and last price, lots. */
export type Candle = readonly [
  at: number,
  open: number,
  high: number,
  low: number,
  close: number,
  lots: number,
]

const minuteMs = 60_000

/** Adds a trade that is not before those that are there. */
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
