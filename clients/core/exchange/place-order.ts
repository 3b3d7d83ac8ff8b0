/**
 * Places an order over HTTP, using the trader's next order number.
 *
 * Retries keep the same number, so the order takes effect at most once. The response is `repeated` both for
 * such a retry and when another client of the same trader has just used the number. Its `outcome` is that of
 * whichever order came first. Source: docs/guides/exchange.md; spec ORDER1, CLIENT26.
 */
import type { OrderAnswer } from '../../../protocol/exchange/exchange-answers.ts'
import { ClientError } from '../errors.ts'
import type { HouseHttp } from '../http/http.ts'

export interface PlacedOrder {
  readonly number: number
  readonly answer: OrderAnswer
}

/**
 * `order` is the body of POST /orders without `number`. If no response arrives, this awaits `onSilence` and
 * sends the same order again. Without `onSilence`, it rejects with `ClientError`.
 */
export async function placeOrder(
  http: Pick<HouseHttp, 'account' | 'order'>,
  order: { readonly bookId: string },
  onSilence?: () => Promise<void>,
): Promise<PlacedOrder> {
  const [marketId = ''] = order.bookId.split(':')
  const { numbers } = await http.account(marketId, { limit: 1 })
  const number = (numbers[0] ?? 0) + 1
  for (;;)
    try {
      return { number, answer: await http.order('/orders', { ...order, number }) }
    } catch (error) {
      const isSilent = error instanceof ClientError && error.code === 'unreachable'
      if (!isSilent || onSilence === undefined) throw error
      await onSilence()
    }
}
