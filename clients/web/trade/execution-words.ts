/** Tells a trader what an order traded, and what became of the rest. */
import type { Execution, OrderEndReason, Traded } from '../../core/exchange/executions.ts'
import { locale, t } from '../base/text.ts'
import { figure } from './trade-model.ts'
import { words } from './trade-words.ts'

export const formatQuoted = (amount: number, quote: string): string =>
  `${figure(amount, quote, locale)} ${quote}`

export function describeQuantity(side: Traded['side'], lots: number): string {
  if (side === undefined) return t`Traded ${lots}`
  return side === 'buy' ? t`Bought ${lots}` : t`Sold ${lots}`
}

export function describeTraded({ averagePrice, fee, filled, side }: Traded, quote: string): string {
  if (filled === 0) return t`Nothing was traded.`
  const quantity = describeQuantity(side, filled)
  return t`${quantity} at an average of ${formatQuoted(averagePrice, quote)}, with a fee of ${formatQuoted(fee, quote)}.`
}

export function describeExecution(execution: Execution | undefined, quote: string): string {
  if (execution === undefined) return t`Your order was placed. See your orders and trades for the result.`
  const { cancelled, limit, resting } = execution
  // The other reasons end an order later, and not when it is placed.
  const causes: Partial<Record<OrderEndReason, string>> = {
    not_filled: t`There was no immediate match at ${formatQuoted(limit, quote)} or better.`,
    self_trade: t`You would have traded with yourself.`,
  }

  const sentences = [
    describeTraded(execution, quote),
    ...cancelled.flatMap(({ lots, reason }) => [t`Lots cancelled: ${lots}.`, causes[reason]]),
    resting > 0 && words.rests(resting),
  ]
  return sentences.filter(Boolean).join(' ')
}
