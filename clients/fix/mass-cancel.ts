/** Carries out an OrderMassCancelRequest, and sends its report. Source: docs/guides/fix.md, "Messages". */
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import type { House } from './house.ts'
import type { Field, FixMessage } from './message.ts'
import { titleOf } from './reports.ts'
import { readSide } from './requests.ts'
import { tag, type } from './tags.ts'

interface MassCancelParts {
  readonly house: House
  readonly marketId: string
  readonly session: number
  readonly send: (...fields: readonly Field[]) => void
}

/** Cancels the orders up to the number `upTo`. `book` is that of the message's symbol. Rejects if the server does not respond. */
export async function cancelAll(
  { house, marketId, send, session }: MassCancelParts,
  message: FixMessage,
  book: BookBody | undefined,
  upTo: number,
): Promise<void> {
  const kind = message.get(tag.massCancelRequestType) ?? ''
  const side = readSide(message)
  const answer = (response: string, ...more: readonly Field[]): void =>
    send(
      [tag.msgType, type.massCancelReport],
      [tag.clOrdId, message.get(tag.clOrdId) ?? 'NONE'],
      [tag.orderId, 'NONE'],
      [tag.massCancelRequestType, kind],
      [tag.massCancelResponse, response],
      ...more,
    )
  const reject = (reason: number, text: string): void =>
    answer('0', [tag.massCancelRejectReason, reason], [tag.text, text])
  // Ignoring a filter would cancel more orders than the client asked for.
  if (kind !== '1' && kind !== '7')
    return reject(0, 'MassCancelRequestType (530) must be 1 (one symbol) or 7 (all orders)')
  if (kind === '1' && book === undefined) return reject(1, 'Symbol (55) is not traded in this market')
  if (side === undefined && message.get(tag.side) !== undefined)
    return reject(99, 'Side (54) must be 1 (buy) or 2 (sell)')
  if (message.get(tag.tradingSessionId) !== undefined)
    return reject(6, 'TradingSessionID (336) is not supported')
  const outcome = await house.session.trade({
    type: 'cancel_orders',
    marketId,
    session,
    upTo,
    ...(kind === '1' && book !== undefined && { bookId: book.id }),
    ...(side !== undefined && { side }),
  })
  if (outcome.type === 'orders_cancelled') answer(kind, [tag.totalAffectedOrders, outcome.count])
  else reject(99, outcome.type === 'order_rejected' ? titleOf(outcome.code) : 'The orders were not cancelled')
}
