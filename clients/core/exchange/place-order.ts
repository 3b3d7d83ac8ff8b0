/**
 * Places an order over HTTP, using the trader's next order number.
 *
 * Retries keep the same number, so the order takes effect at most once. If another client of the same trader has just used
 * the number for a different order, the server says so, and this order takes the next one.
 * Source: docs/guides/exchange.md; spec ORDER1, CLIENT26.
 */
import type { OrderAnswer } from '../../../protocol/exchange/exchange-answers.ts'
import { ClientError, ProblemError } from '../errors.ts'
import type { HouseHttp } from '../http/http.ts'
import { copyRequest } from './copy-request.ts'
import { TradingTurns } from './trading-turns.ts'

export interface PlacedOrder {
  readonly number: number
  readonly answer: OrderAnswer
}

type Http = Pick<HouseHttp, 'account' | 'order'>

/** The most numbers that one order tries. */
const numbersMax = 10

/** One client's concurrent orders would all read the same next number. */
const turnsOf = new WeakMap<Http, TradingTurns>()

/**
 * `order` is the body of POST /orders without `number`. If no response arrives, this awaits `onSilence` and
 * sends the same order again. Without `onSilence`, it rejects with `ClientError`. The code is `outcome_unknown` if the
 * order under its number may be another client's.
 */
export async function placeOrder(
  http: Http,
  given: { readonly bookId: string },
  onSilence?: () => Promise<void>,
): Promise<PlacedOrder> {
  const order = copyRequest(given)
  const turns = turnsOf.get(http) ?? new TradingTurns()
  turnsOf.set(http, turns)

  return await turns.run(order, async () => {
    const [marketId = ''] = order.bookId.split(':')
    for (let tries = 1; ; tries++) {
      const { numbers } = await http.account(marketId, { limit: 1 })
      const number = (numbers[0] ?? 0) + 1
      try {
        return { number, answer: await sendNumbered(http, { ...order, number }, onSilence) }
      } catch (error) {
        const isTaken = error instanceof ProblemError && error.code === 'duplicate_request_differs'
        if (!isTaken || tries === numbersMax) throw error
      }
    }
  })
}

async function sendNumbered(
  http: Http,
  order: { readonly number: number },
  onSilence: (() => Promise<void>) | undefined,
): Promise<OrderAnswer> {
  let mayHaveArrived = false
  const onDoubt = (): void => {
    mayHaveArrived = true
  }

  for (;;)
    try {
      const answer = await http.order('/orders', order, { onDoubt })
      if (!('repeated' in answer)) return answer

      // A proxy or a browser may have resent the request unnoticed, so another number could place the order twice.
      if (mayHaveArrived && (answer.orderId !== 0 || answer.outcome?.status !== 'unknown')) return answer
      throw new ClientError(
        'outcome_unknown',
        `order number ${order.number} was just used, perhaps by another client: check your orders before you send this one again`,
      )
    } catch (error) {
      const isSilent = error instanceof ClientError && error.code === 'unreachable'
      if (!isSilent || onSilence === undefined) throw error
      onDoubt()
      await onSilence()
    }
}
