import { describe, expect, it } from 'vitest'
import { entryVersion } from './apply.ts'
import { type Bounded, decodeEntry, encodeEntry } from './commands.ts'
import type { Command } from './core/domain.ts'
import { limits } from './core/limits.ts'
import { rows, stateHash } from './state.ts'
import { cancelUpTo, openingOf, quote } from './testing/quotes.ts'
import { restored } from './testing/restored.ts'
import { TestGroup } from './testing/test-group.ts'

const traders = ['ann', 'bob', 'eve']
const lowLimits = { ...limits, workPerEntryMax: 10 }
const first: Bounded = { lane: 1, cuts: 0 }

const quotes = (trader: string, count: number, after = 0): Command[] =>
  Array.from({ length: count }, (_, at) => quote(trader, after + at + 1))

/** A group where each trader has so many orders, and what says how many commands of an entry ran. */
function opened(orders: number) {
  const group = new TestGroup(lowLimits)
  const run = (commands: readonly Command[], bounded?: Bounded): number => {
    const entry = { version: entryVersion, atMs: 1_000, commands, ...(bounded && { bounded }) }
    expect(decodeEntry(encodeEntry(entry))).toEqual(entry)
    return group.apply(entry).replies.length
  }
  run([...openingOf(traders), ...traders.flatMap((trader) => quotes(trader, orders))])
  return { group, run }
}

describe('ENTRY5 the work of an entry', () => {
  const cancels = traders.map((trader) => cancelUpTo(trader, 1_000))

  it.each([
    { orders: 2, ran: 3, cuts: [] },
    { orders: 4, ran: 2, cuts: [0, 1] },
    { orders: 5, ran: 1, cuts: [0, 1] },
    { orders: 100, ran: 1, cuts: [0, 1] },
  ])('of three cancellations of $orders orders each, $ran run, each whole', ({ orders, ran, cuts }) => {
    const { group, run } = opened(orders)
    expect(run(cancels, first)).toBe(ran)
    expect(group.state.exchange.orders.size).toBe((3 - ran) * orders)
    expect(group.state.group.cuts).toEqual(cuts)
  })

  it('an entry of a leader without the feature runs whole, also after a cut', () => {
    const { run } = opened(100)
    expect([run(cancels, first), run(cancels)]).toEqual([1, 3])
  })

  it('what was proposed before the cut was known does not run, in that lane alone', () => {
    const { group, run } = opened(100)
    run(cancels, first)
    const next = [quote('ann', 101)]
    expect([run(next, first), group.state.group.cuts]).toEqual([0, [0, 1]])
    expect([run(next, { lane: 0, cuts: 0 }), run(next, { lane: 1, cuts: 1 })]).toEqual([1, 1])
  })

  it('a restored state knows of the cuts', () => {
    const { group, run } = opened(100)
    run(cancels, first)
    const again = restored(rows(group.state), lowLimits)
    expect([again.group.cuts, stateHash(again)]).toEqual([[0, 1], stateHash(group.state)])
  })

  it('ORDER7 the orders of one trader in a row are not cut by the work of others, but by their own', () => {
    const { run } = opened(0)
    expect(run([...quotes('ann', 4), ...quotes('bob', 5), quote('eve', 1)], first)).toBe(9)
    expect(run(quotes('ann', 9, 4), { lane: 1, cuts: 1 })).toBe(5)
  })

  it('searches that change nothing count too', () => {
    const idle = traders.map((trader) => cancelUpTo(trader, 0))
    expect(opened(160).run(idle, first)).toBe(2)
    const tooLarge = traders.map((trader): Command => {
      return {
        ...quote(trader, 1_000),
        isBuy: true,
        quantity: 1_000,
        force: 'fok',
        selfTrade: 'cancel_oldest',
      }
    })
    expect(opened(160).run(tooLarge, first)).toBe(1)
  })
})
