/**
 * What the after-sale services read from the books (purchases, invoices and payments) and report to them.
 *
 * Only the orders process is linked to the cluster, so a separate payments process calls these functions through its port.
 * Arguments and results are plain JSON, and every call is safe to repeat. Source: docs/internals/spec.md AFTER24.
 */
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import type { PaymentMethod } from '../../../protocol/office/billing/invoice-terms.ts'
import { CallError } from '../kit/http-client.ts'
import type { Peer } from '../kit/peers.ts'
import type { Order } from '../schema/events.ts'

export type Metadata = Readonly<Record<string, string>>

export interface NamedOrder {
  readonly orderId: string
  readonly order: Order
}

export interface Card {
  readonly customerId: string
  readonly cardId: string
  readonly livemode?: boolean | undefined
}

export interface Attempt {
  readonly id: string
  readonly provider: OrderProvider
  readonly status: string
  readonly amount: number
  readonly atMs: number
  readonly changedAtMs: number
  readonly reference?: string
  readonly payByMs?: number
}

export interface PurchaseState {
  /** `parked`: the lot has a payment that the book cannot match to a purchase. */
  readonly status: 'due' | 'paid' | 'void' | 'parked'
  readonly purchaseId: string
  readonly payerId: string
  readonly due: number
  readonly hasConsent: boolean
  /** The latest charge of this purchase, unless its invoice has had an attempt since. */
  readonly attempt?: Attempt
  /** The card that is saved for the payer's paddle. */
  readonly card?: Card
  /** Only for a void purchase: the payer has money to get back. */
  readonly isRefundDue?: boolean
}

/** `off`: the feature is not on yet. `later`: earlier sales are still being turned into purchases. */
export type Standing =
  | PurchaseState
  | { readonly status: 'off' }
  | { readonly status: 'later' }
  | { readonly status: 'missing' }

export interface Keyed {
  readonly key: string
  readonly metadata: Metadata
}

export interface KeptPayment {
  readonly id: string
  /** The amount less refunds and lost disputes. */
  readonly net: number
  /** The part of `net` that no purchase needs. */
  readonly spare: number
  readonly returns: readonly { readonly status: string }[]
}

export interface Changes {
  readonly cursor: string
  /** Differs after every restore. Empty if there never was one. */
  readonly timeline: string
  /** Whether the books take reports. */
  readonly isOn: boolean
  /** The payers whose balances may have changed. */
  readonly payerIds: readonly string[]
  /** Something changed that may release an order of any payer. */
  readonly isGeneral: boolean
}

/** A payment that Stripe lists, with the metadata of the attempt that made it. */
interface ListedPayment {
  readonly reference: string
  readonly amount: number
  readonly currency: string
  readonly metadata: Metadata
  readonly livemode: boolean
  readonly refunds: readonly RefundOutcome[]
  readonly disputes?: readonly {
    readonly status: 'open' | 'won' | 'lost'
    readonly amount: number
    readonly reference: string
    readonly reason?: string | undefined
    readonly dueAtMs?: number | undefined
  }[]
}

export interface RefundOutcome {
  readonly status: 'pending' | 'succeeded' | 'failed'
  readonly amount: number
  readonly reference?: string | undefined
  readonly reason?: string | undefined
}

export interface OrderAccounting {
  /** Without a cursor, it starts at the present. */
  readChanges(wanted: { readonly cursor: string | undefined }): Promise<Changes>
  readStanding(named: NamedOrder): Promise<Standing>
  beginCharge(charge: {
    readonly purchaseId: string
    readonly provider: Exclude<OrderProvider, 'staff'>
    readonly hasLooked: boolean
  }): Promise<{ readonly outcome: string; readonly attempt?: (Attempt & Keyed) | undefined }>
  recordAttempt(report: {
    readonly attemptId: string
    readonly status: 'pending' | 'declined' | 'needs_buyer' | 'no_card' | 'cancelled'
    readonly reference?: string | undefined
    readonly reason?: string | undefined
  }): Promise<void>
  /** Also for an order whose purchase is missing. The payment is then unmatched, and waits for a person. An amount of 0 only looks the payment up. */
  recordPayment(
    report: NamedOrder & {
      readonly provider: OrderProvider
      readonly reference: string | undefined
      readonly amount: number
      readonly attemptId?: string | undefined
      readonly livemode?: boolean | undefined
      readonly method?: PaymentMethod | undefined
      readonly by?: string | undefined
    },
  ): Promise<KeptPayment | undefined>
  /** Resolves to whether the books lacked the payment. An orders process of release 0.4.0 does not say. */
  recordListed(payment: ListedPayment): Promise<boolean | undefined>
  beginRefund(refund: {
    readonly paymentId: string
    readonly request: string
    /** Default: what no purchase needs. */
    readonly amount: number | undefined
  }): Promise<{
    readonly outcome: string
    readonly refund?:
      | (Keyed & { readonly id: string; readonly amount: number; readonly status: string })
      | undefined
  }>
  recordRefund(
    report: RefundOutcome & { readonly paymentId: string; readonly refundId?: string | undefined },
  ): Promise<void>
  /** Does nothing if the purchase is void already. */
  voidPurchase(voiding: { readonly purchaseId: string; readonly reason: string }): Promise<void>
}

export const bookCalls = [
  'readChanges',
  'readStanding',
  'beginCharge',
  'recordAttempt',
  'recordPayment',
  'recordListed',
  'beginRefund',
  'recordRefund',
  'voidPurchase',
] as const satisfies readonly (keyof OrderAccounting)[]

/** `client` calls the port of the orders service. */
export function remoteBooks(client: Peer): OrderAccounting {
  const call = (name: string) => async (args: object) => {
    const { status, text } = await client.call({
      method: 'POST',
      path: `/books/${name}`,
      body: JSON.stringify(args),
    })
    if (status !== 200) throw new CallError(`orders answered ${status}: ${text.slice(0, 200)}`)
    return (JSON.parse(text) as { readonly answer?: unknown }).answer
  }
  return Object.fromEntries(bookCalls.map((name) => [name, call(name)])) as unknown as OrderAccounting
}
