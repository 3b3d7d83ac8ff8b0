/**
 * Commands that create resting orders, for tests that cut a log entry's work into parts.
 *
 * No quote trades with another. Placing a quote emits two events, and so does ending it.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Command } from '../core/domain.ts'

const marketId = 'm'
const bookId = 'm:gold'
const terms = {
  base: 'GOLD',
  quote: 'USD',
  tick: 1,
  lotUnits: 1,
  makerPpm: 0,
  takerPpm: 0,
  staticBandPpm: 0,
  dynamicBandPpm: 0,
  volatilityMs: 0,
  protectionPpm: 0,
}

/** The commands that open the market and fund the traders. Apply them in order. */
export function openingOf(traders: readonly string[]): readonly Command[] {
  return [
    { type: 'create_market', marketId, feesTo: 'house' as SubjectId },
    { type: 'create_book', bookId, terms },
    { type: 'change_phase', bookId, phase: 'continuous' },
    ...(traders as readonly SubjectId[]).flatMap((subject): Command[] => [
      { type: 'configure_account', marketId, subject },
      ...['GOLD', 'USD'].map((asset): Command => {
        const money = { marketId, subject, asset, amount: 1e9, isDeposit: true }
        return { type: 'move_funds', transferId: `${subject} ${asset}`, ...money }
      }),
    ]),
  ]
}

/** Builds an order to sell one lot. */
export function quote(trader: string, number: number): Extract<Command, { type: 'place_order' }> {
  const own = { subject: trader as SubjectId, bookId, session: 0, number }
  return { type: 'place_order', ...own, isBuy: false, price: 100, quantity: 1, force: 'gtc' }
}

export function cancelUpTo(trader: string, upTo: number): Command {
  return { type: 'cancel_orders', subject: trader as SubjectId, marketId, session: 0, upTo }
}
