/**
 * What a trader's page asks of the house: its account, orders, cancellations.
 * Invariant: an order without an answer is sent again under its number for a while, so it counts once; the account is read again
 * after whatever happens to it.
 */
import type { AccountBody, OwnOrderBody } from '../../../protocol/exchange-answers.ts'
import { ClientError, placeOrder } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import type { NewOrder } from './trade-model.ts'

const repeatMs = 1_000
/** Later the price may be another one: then the reader decides again. */
const patienceMs = 30_000
/** Events that come together need one look. */
const togetherMs = 150

export interface OrderOutcome {
  /** Lots that wait in the book. */
  readonly left: number
  /** Its number was used before: by this order, whose answer was lost, or by another page of the same trader. */
  readonly isKnown: boolean
}

export interface TradeRequestsOptions {
  readonly marketId: string
  readonly onAccount: (account: AccountBody) => void
  /** It could not be read. */
  readonly onFailure: (error: unknown) => void
  /** An order has no answer, and is sent again. */
  readonly onSilence: () => void
}

export class TradeRequests {
  readonly #app: App
  readonly #options: TradeRequestsOptions
  #timer: number | undefined
  #hasLeft = false

  constructor(app: App, options: TradeRequestsOptions) {
    this.#app = app
    this.#options = options
  }

  /** Reads the account soon. */
  look(): void {
    this.#timer ??= window.setTimeout(() => {
      this.#timer = undefined
      void this.#read()
    }, togetherMs)
  }

  async #read(): Promise<void> {
    try {
      const account = await this.#app.http.account(this.#options.marketId)
      if (!this.#hasLeft) this.#options.onAccount(account)
    } catch (error) {
      if (!this.#hasLeft) this.#options.onFailure(error)
    }
  }

  /** Rejects with what the house refuses it for. */
  async place(order: NewOrder): Promise<OrderOutcome> {
    const untilMs = performance.now() + patienceMs
    const { answer } = await placeOrder(this.#app.http, order, async () => {
      if (this.#hasLeft || performance.now() > untilMs) throw new ClientError('unreachable', 'no answer')
      this.#options.onSilence()
      await new Promise((resolve) => window.setTimeout(resolve, repeatMs))
    })
    return { left: 'left' in answer ? answer.left : 0, isKnown: 'repeated' in answer }
  }

  async cancel({ bookId, number, session }: OwnOrderBody): Promise<void> {
    await this.#app.http.order('/orders/cancel', { bookId, number, session })
  }

  /** Ends all orders in a book that there are by now. */
  async cancelAll(bookId: string): Promise<void> {
    const { marketId } = this.#options
    const { numbers } = await this.#app.http.account(marketId, { limit: 1 })
    for (const [session, upTo] of numbers.entries())
      if (upTo > 0) await this.#app.http.order('/orders/cancel-all', { marketId, bookId, session, upTo })
  }

  leave(): void {
    this.#hasLeft = true
    window.clearTimeout(this.#timer)
  }
}
