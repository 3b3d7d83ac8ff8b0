/**
 * The requests of the trading page: place orders and cancel them.
 *
 * An order without a response is retried for a while under the same number, so it is placed only once.
 */
import { clientSessions } from '../../../protocol/exchange/client-sessions.ts'
import type { OwnOrderBody } from '../../../protocol/exchange/exchange-answers.ts'
import type { RejectionCode } from '../../../protocol/rejection-codes.ts'
import { callRoute } from '../../core/api/call.ts'
import { type Execution, readExecutions } from '../../core/exchange/executions.ts'
import { PostQueues } from '../../core/exchange/post-queues.ts'
import { ClientError, placeOrder } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { providePostQueues } from '../base/lazy-post-queues.ts'
import type { NewOrder } from './trade-model.ts'

const repeatMs = 1_000
/** Retries stop after this long, because the price may have moved and the trader should decide again. */
const patienceMs = 30_000

export interface OrderOutcome {
  /** Absent if it could not be read. */
  readonly execution: Execution | undefined
  /** The order number was already used, and nothing shows that it was by this order and not by another tab's. */
  readonly isInDoubt: boolean
  /** Why the order was refused before its response was lost. */
  readonly refusal?: RejectionCode
}

export interface TradeRequestsOptions {
  readonly marketId: string
  /** Called when an order got no response and is being retried. */
  readonly onSilence: () => void
}

function isExecutionOf({ price, quantity, side }: NewOrder, execution: Execution | undefined): boolean {
  if (execution === undefined) return false
  const lots = execution.cancelled.reduce(
    (sum, part) => sum + part.lots,
    execution.filled + execution.resting,
  )
  return execution.side === side && lots === quantity && (price === undefined || execution.limit === price)
}

export class TradeRequests {
  readonly #app: App
  readonly #options: TradeRequestsOptions
  #hasLeft = false

  constructor(app: App, options: TradeRequestsOptions) {
    this.#app = app
    this.#options = options
    providePostQueues(PostQueues)
  }

  /** Rejects with the server's error if the order is refused. */
  async place(terms: NewOrder): Promise<OrderOutcome> {
    const order = { ...terms, session: clientSessions.page }

    const untilMs = performance.now() + patienceMs
    const { answer, number } = await placeOrder(this.#app.http, order, async () => {
      if (this.#hasLeft || performance.now() > untilMs) throw new ClientError('unreachable', 'no answer')
      this.#options.onSilence()
      await new Promise((resolve) => window.setTimeout(resolve, repeatMs))
    })

    const outcome = 'outcome' in answer ? answer.outcome : undefined
    if (outcome?.status === 'refused')
      return { execution: undefined, isInDoubt: false, refusal: outcome.code as RejectionCode }

    const execution = (await readExecutions(this.#app.http, order, [number])).get(number)
    return { execution, isInDoubt: 'repeated' in answer && !isExecutionOf(order, execution) }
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
