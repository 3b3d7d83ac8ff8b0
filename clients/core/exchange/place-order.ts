/**
 * Places an order over HTTP, using the trader's next order number.
 *
 * Retries keep the same number, so the order takes effect at most once. If another client of the same trader has just used
 * the number for a different order, the server says so, and this order takes the next one.
 * Source: docs/guides/exchange.md; spec ORDER1, CLIENT26.
 */
import type { OrderAnswer } from '../../../protocol/exchange/exchange-answers.ts'
import { ClientError } from '../errors.ts'
import type { HouseHttp } from '../http/http.ts'

export interface PlacedOrder {
  readonly number: number
  readonly answer: OrderAnswer
}

/**
 * `order` is the body of POST /orders without `number`. It takes its turn among the client's other requests of its trading
 * session. If no response arrives, this awaits `onSilence` and sends the same order again. Without `onSilence`, it rejects
 * with `ClientError`. The code is `outcome_unknown` if the order under its number may be another client's.
 */
export async function placeOrder(
  http: Pick<HouseHttp, 'order'>,
  order: { readonly bookId: string; readonly session?: number },
  onSilence?: () => Promise<void>,
): Promise<PlacedOrder> {
  let number = 0
  let mayHaveArrived = false
  const answer = await http.order('/orders', order, {
    onNumbered(next) {
      number = next
      mayHaveArrived = false
    },
    onDoubt() {
      mayHaveArrived = true
    },
    onSilence,
  })
  if (!('repeated' in answer)) return { number, answer }

  // A proxy or a browser may have resent the request unnoticed, so another number could place the order twice.
  if (mayHaveArrived && (answer.orderId !== 0 || answer.outcome?.status !== 'unknown'))
    return { number, answer }
  throw new ClientError(
    'outcome_unknown',
    `order number ${number} was just used, perhaps by another client: check your orders before you send this one again`,
  )
}
