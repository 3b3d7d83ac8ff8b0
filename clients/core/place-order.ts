/**
 * Places an order over HTTP under the next number of its trader.
 *
 * Invariant: an order that was sent is never sent under another number, so it counts once at most. Where another client of the
 * same trader has used the number in that moment, the answer is `repeated`, as it is for a repeat of this one: the account says
 * which of both it was. Source: docs/guides/exchange.md; spec ORDER1, CLIENT26.
 */
import type { OrderAnswer } from '../../protocol/exchange-answers.ts'
import { ClientError } from './errors.ts'
import type { HouseHttp } from './http.ts'

export interface PlacedOrder {
  readonly number: number
  readonly answer: OrderAnswer
}

/**
 * `order` is the body of POST /orders without `number`. `onSilence` is called when no answer came, and the same order is sent
 * again once it has resolved; without it, that rejects with `ClientError`.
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
