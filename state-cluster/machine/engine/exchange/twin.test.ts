/** The exchange against a naive one: what happens, who has what, and the same again after any restart. */
import { describe, expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import { ExchangePair } from '../../fuzz/exchange-pair.ts'

describe('the exchange and a naive one', () => {
  it('BOOK1, BOOK3, BOOK4, BOOK5, BOOK6, BOOK7, BOOK9, STOP1, STOP2, BAND1, UNCROSS1, UNCROSS2, FUNDS1, FUNDS3: do the same', () => {
    const seen = new Set<string>()
    for (let seed = 1; seed <= 16; seed++) {
      const pair = new ExchangePair(new Random(seed))
      pair.run(250, 1)
      for (const one of pair.seen) seen.add(one)
    }
    expect([...seen].sort()).toEqual(
      [
        ...['ok', 'book_not_open', 'would_take', 'not_filled', 'limit_exceeded', 'funds_insufficient'],
        ...['order_not_found', 'quantity_invalid'],
        ...['continuous', 'closing_auction', 'volatility_auction', 'halted', 'closed', 'trade', 'change'],
        ...['cancelled', 'expired', 'not_filled', 'self_trade', 'day_over'].map((reason) => `end ${reason}`),
      ].sort(),
    )
  })
})
