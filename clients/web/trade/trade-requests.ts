/**
 * The requests of the trading page: place orders and cancel them.
 *
 * An order without a response is retried for a while under the same number, so it is placed only once.
 */
import type { OwnOrderBody } from '../../../protocol/exchange/exchange-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { type Execution, readExecutions } from '../../core/exchange/executions.ts'
import { ClientError, placeOrder } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import type { NewOrder } from './trade-model.ts'

const repeatMs = 1_000
/** Retries stop after this long, because the price may have moved and the trader should decide again. */
const patienceMs = 30_000

export interface OrderOutcome {
  /** Absent if it could not be read. */
  readonly execution: Execution | undefined
  /**
   * The order number was already used, either by this order before its response was lost or by another tab.
   */
  readonly isKnown: boolean
}

export interface TradeRequestsOptions {
  readonly marketId: string
  /** Called when an order got no response and is being retried. */
  readonly onSilence: () => void
}

export class TradeRequests {
  readonly #app: App
  readonly #options: TradeRequestsOptions
  #hasLeft = false

  constructor(app: App, options: TradeRequestsOptions) {
    this.#app = app
    this.#options = options
  }

  /** Rejects with the server's error if the order is refused. */
  async place(order: NewOrder): Promise<OrderOutcome> {
    const untilMs = performance.now() + patienceMs
    const { answer, number } = await placeOrder(this.#app.http, order, async () => {
      if (this.#hasLeft || performance.now() > untilMs) throw new ClientError('unreachable', 'no answer')
      this.#options.onSilence()
      await new Promise((resolve) => window.setTimeout(resolve, repeatMs))
    })
    const executions = await readExecutions(this.#app.http, order.bookId, [number])
    return { execution: executions.get(number), isKnown: 'repeated' in answer }
  }

  async cancel({ bookId, number, session }: OwnOrderBody): Promise<void> {
    await callRoute(this.#app.http, 'POST /orders/cancel', { body: { bookId, number, session } })
  }

  /** Cancels all of the trader's existing orders in a book. */
  async cancelAll(bookId: string): Promise<void> {
    const { marketId } = this.#options
    const { numbers } = await this.#app.http.account(marketId, { limit: 1 })
    for (const [session, upTo] of numbers.entries())
      if (upTo > 0)
        await callRoute(this.#app.http, 'POST /orders/cancel-all', {
          body: { marketId, bookId, session, upTo },
        })
  }

  leave(): void {
    this.#hasLeft = true
  }
}
