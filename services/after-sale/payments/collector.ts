/**
 * Carries out the tasks of the payments service in step with the books.
 *
 * Before each round of tasks it reports what the books lack. That happens in the loop of the tasks, so no charge overtakes a report.
 * Source: docs/internals/spec.md AFTER24.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OrderAccounting } from '../books/books.ts'
import { Waker } from '../books/waker.ts'
import { callsAtOnce } from '../kit/http-client.ts'
import {
  chooseProvider,
  type Host,
  type Party,
  type ProviderChoice,
  partyOf,
  type Reply,
  type Request,
} from '../kit/party.ts'
import { readOrders } from '../kit/tables.ts'
import type { Order } from '../schema/events.ts'
import { fenceProvider, type PaymentProvider } from './provider.ts'
import { refundPayment } from './refund.ts'
import { noteTimeline, reportSome } from './reports.ts'
import { takePayment } from './take.ts'
import type { Task } from './task.ts'

/** So many tasks end within a round's timeout at the rate that Stripe allows in test mode. */
const stripeTasksAtOnce = 25

export class Collector implements Party {
  readonly requestsMax: number
  readonly #parts: Pick<Task, 'books' | 'provider' | 'clock'>
  readonly #providers: ProviderChoice<PaymentProvider>
  #payments: Host | undefined
  readonly #waker: Waker
  #mayHaveReports = false
  /** An order has ended, so another order of its lot may go on. */
  #hasEnded = false

  constructor(books: OrderAccounting, providers: ProviderChoice<PaymentProvider>, clock: Clock) {
    const provider = providers.usual
    this.#providers = providers
    this.#parts = { books, provider, clock }
    this.#waker = new Waker(books, clock)
    this.requestsMax = provider?.name === 'stripe' ? stripeTasksAtOnce : 2 * callsAtOnce
  }

  async prepare(payments: Host): Promise<boolean> {
    this.#payments = payments
    const hasLooked = await this.#waker.look(payments, {
      onNewStart: ({ timeline }, previous) => noteTimeline(payments.reader, timeline, previous?.timeline),
      listWaits: ({ isGeneral }) => [
        ...(isGeneral ? (['staff'] as const) : []),
        ...(this.#hasEnded ? (['earlier_order'] as const) : []),
      ],
    })
    if (hasLooked) {
      this.#hasEnded = false
      this.#mayHaveReports = this.#waker.seen?.isOn === true
    }
    this.#mayHaveReports &&= await reportSome(this.#parts, payments)
    return !this.#mayHaveReports
  }

  async ask(requests: readonly Request[]): Promise<readonly Reply[]> {
    const replies = await partyOf(this.requestsMax, (request) => this.#carryOut(request)).ask(requests)
    this.#hasEnded ||= replies.some(
      ({ answer }, at) => answer === 'refused' || (answer === 'done' && requests[at]?.state === 'refunding'),
    )
    return replies
  }

  #carryOut(request: Request): Promise<Reply> {
    const { isHeld, reader } = this.#payments as Host
    const provider = chooseProvider(this.#providers, request)
    const task: Task = {
      ...this.#parts,
      provider: provider && fenceProvider(provider, isHeld),
      request,
      orderId: request.orderId,
      order: request.facts.order as Order,
      timeline: this.#waker.seen?.timeline ?? '',
      readOrders: (ids) => readOrders(reader, ids),
    }
    return request.state === 'taking' ? takePayment(task) : refundPayment(task)
  }
}
