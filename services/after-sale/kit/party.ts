/**
 * The interface to an external provider (a "party"): a payment provider, a warehouse or a carrier.
 *
 * A provider must be idempotent: the same key always gets the same reply. A service retries whenever it has
 * no reply, and relies on this so that nothing is done twice.
 */
import type { OrderDelivery, OrderProvider } from '../../../protocol/office/after-sale.ts'
import { isOfAnyDemo, isOfDemo } from '../../../protocol/sales/demo.ts'
import type { Facts } from '../schema/events.ts'
import type { Share } from './partitions.ts'
import type { Session } from './session.ts'
import type { Heard } from './tables.ts'

export interface Request {
  /** The idempotency key, made of the order id and the state, such as `ID/taking`. */
  readonly key: string
  readonly orderId: string
  /** The order's state, which names the requested action. */
  readonly state: string
  readonly facts: Facts
  /** Only for the warehouse and the carrier. */
  readonly delivery?: OrderDelivery | undefined
  /** The events that the service has received for the order. */
  readonly path?: readonly Heard[]
}

export type Reply =
  | { readonly answer: 'done'; readonly facts: Facts }
  | { readonly answer: 'deferred'; readonly facts: Facts }
  | { readonly answer: 'refused'; readonly reason: string }
  /** The outcome is not known yet, so the request must be retried. */
  | { readonly answer: 'unknown' }
  /** Like `unknown`, but nothing is wrong, so the order is never parked for it. */
  | { readonly answer: 'waiting'; readonly facts: Facts }
  | { readonly answer: 'parked'; readonly reason: string; readonly facts: Facts }

/** What a party may use of its service during one round of tasks. */
export interface Host extends Share {
  readonly reader: Pick<Session, 'rows'>
  wake(orderIds: readonly string[]): Promise<void>
  /** Unparks orders, as an operator's retry does. */
  retry(orderIds: readonly string[]): Promise<void>
  /** Commits facts about tasks that stay due. */
  note(notes: readonly Pick<Request, 'orderId' | 'state' | 'facts'>[]): Promise<void>
}

/**
 * Creates a provider that handles each request separately. If all requests of a call fail, the call rejects
 * with the first error.
 */
export function partyOf(requestsMax: number, ask: (request: Request) => Promise<Reply>): Party {
  return {
    requestsMax,
    async ask(requests) {
      const results = await Promise.allSettled(requests.map(ask))
      if (results.length > 0 && results.every((result) => result.status === 'rejected'))
        throw results[0]?.reason
      return results.map((result) => (result.status === 'fulfilled' ? result.value : { answer: 'unknown' }))
    },
  }
}

/** A service's provider, or none if staff mark its step. `ofDemo` gets the orders of the demo's sales and no others. */
export interface ProviderChoice<Provider> {
  readonly usual: Provider | undefined
  readonly ofDemo?: Provider | undefined
  /** The whole deployment is a demo, so the sales of earlier releases' demos count too. */
  readonly isDemo?: boolean | undefined
}

export const isDemoOrder = ({ order }: Facts, isDemo = false): boolean =>
  isDemo ? isOfAnyDemo(order) : isOfDemo(order)

export const chooseProvider = <Provider>(
  { isDemo, ofDemo, usual }: ProviderChoice<Provider>,
  { facts }: Request,
): Provider | undefined => usual ?? (isDemoOrder(facts, isDemo) ? ofDemo : undefined)

/** The fact that records who carried out the task of this state. Refunds and returns to stock have none. */
export function creditStep(state: string, provider: OrderProvider): Facts {
  if (state === 'taking') return { paymentProvider: provider }
  if (state === 'preparing') return { packingProvider: provider }
  return state === 'delivering' ? { deliveryProvider: provider } : {}
}

export interface Party {
  /** The maximum number of requests in one call. Default: `itemsMax` in service.ts. */
  readonly requestsMax?: number
  /** Runs before each round of tasks. Resolves with false to postpone the round and run again immediately. */
  prepare?(host: Host): Promise<boolean>
  /** Resolves with one reply per request, in order. A rejection counts as `unknown` for all of them. */
  ask(requests: readonly Request[]): Promise<readonly Reply[]>
}
