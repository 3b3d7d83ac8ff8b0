/**
 * What the after-sale services read from the books (purchases, invoices and payments) and report to them.
 *
 * Only the orders process is linked to the cluster, so the other services call these functions through its port.
 * Arguments and results are plain JSON, and every call is safe to repeat. Source: docs/internals/spec.md AFTER24.
 */
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import type { PaymentMethod } from '../../../protocol/office/billing/invoice-terms.ts'
import type { Position } from '../../../protocol/office/billing/position-terms.ts'
import type { LotHold, PaymentHold } from '../../../protocol/office/order-marks.ts'
import { CallError } from '../kit/http-client.ts'
import type { Peer } from '../kit/peers.ts'
import type { Amendment, Order } from '../schema/events.ts'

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
  readonly purchaseId?: string
  /** The terms under which it began, if they are not the order's. A retry must send the same request. */
  readonly amendment?: Amendment | undefined
}

/** The order's purchase, or the latest one that has taken its place. */
export interface PurchaseState {
  /** `parked`: the lot is not paid, and nobody may be charged for it. `hold` says why. */
  readonly status: 'due' | 'paid' | 'void' | 'parked'
  readonly purchaseId: string
  readonly payerId: string
  readonly due: number
  readonly hasConsent: boolean
  /** The latest charge of this purchase, unless its invoice has had an attempt since. */
  readonly attempt?: Attempt
  /** The card that is saved for the payer's paddle. */
  readonly card?: Card
  /** Only for a void purchase or a lost lot: the payer has money to get back. */
  readonly isRefundDue?: boolean
  /** Present if the order's terms are out of date. */
  readonly amendment?: Amendment | undefined
  /** The purchases of the same lot and person, from before and after the one with which the order began. */
  readonly earlierIds: readonly string[]
  readonly laterIds: readonly string[]
  /** A later order has taken over the lot and its money (orders/earlier-corrections.ts). */
  readonly isSuperseded?: boolean
  /** An earlier order has left its payment to this one. */
  readonly wasPaidEarlier?: boolean
  /** Staff have undone this order's simulated delivery, so the lot belongs to a later order. */
  readonly isDeliveryUndone?: boolean
  /** Staff send the lot again under a new order, because this order's delivery has failed. */
  readonly isSentAgain?: boolean | undefined
  /** Only for a packed lot whose address has changed since: the present version. */
  readonly changedAddress?: string | undefined
  /** The delivery provider has been asked for a lot that stays at the desk. */
  readonly isPickUpAsked?: boolean | undefined
  /** A debt beyond the lot's release, or a lost dispute. */
  readonly lateDebt?: 'unpaid' | 'disputed' | undefined
  readonly mayLeave: boolean
  /** Why the books keep the lot back. */
  readonly keptFor?: LotHold | undefined
  /** Why the lot does not count as paid, even if it is released or has left. */
  readonly hold?: PaymentHold | undefined
  readonly isReleased: boolean
  /** The buyer has collected the lot, or it was delivered. */
  readonly isHandedOver: boolean
  readonly shipment: 'none' | 'with_carrier' | 'delivered'
  /** The part of the orders' own payments that no purchase needs. */
  readonly spare: number
  readonly title: string
  readonly invoiceId?: string | undefined
  readonly position?: Position | undefined
}

/** What the payer is asked for this lot. It is less than `due` if a deposit or credit waits for the lot's invoice. */
export const measureAsked = ({ due, position }: PurchaseState): number =>
  position === undefined ? due : Math.min(due, position.toAsk + position.waiting)

/** Staff cannot confirm an address for a lot that is void or handed over. */
export const findAddressToConfirm = ({
  changedAddress,
  isHandedOver,
  status,
}: PurchaseState): string | undefined => (status === 'void' || isHandedOver ? undefined : changedAddress)

export const isProviderAsked = ({ isPickUpAsked, shipment }: PurchaseState): boolean =>
  shipment === 'with_carrier' || isPickUpAsked === true

/** `off`: the order has no purchase, or the services run without the books. `later`: earlier sales are still being turned into purchases. */
export type Standing =
  PurchaseState | { readonly status: 'off' } | { readonly status: 'later' } | { readonly status: 'missing' }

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
  /** The lots whose standing may have changed. */
  readonly lotIds: readonly string[]
  /** A payment problem or a refund has changed, which may concern a lot that the books do not have. */
  readonly isGeneral: boolean
}

/** Changes with a restore or an upgrade of the books, after which any order's standing may differ. */
export const nameEra = ({ isOn, timeline }: Changes): string => JSON.stringify({ timeline, isOn })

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
  readStanding(
    named: NamedOrder & { readonly withPosition?: boolean; readonly isPacked?: boolean },
  ): Promise<Standing>
  beginCharge(charge: {
    readonly purchaseId: string
    readonly provider: Exclude<OrderProvider, 'staff'>
    readonly hasLooked: boolean
    /** Asks for no more than this. */
    readonly part?: number | undefined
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
  /** Resolves to whether the books lacked the payment. */
  recordListed(payment: ListedPayment): Promise<boolean>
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
  /** A lot that its buyer will pick up never counts as being with the carrier. */
  recordShipment(report: {
    readonly purchaseId: string
    readonly payerId: string
    readonly status: 'with_carrier' | 'delivered' | 'failed'
  }): Promise<void>
  recordPacking(packing: {
    readonly purchaseId: string
    readonly payerId: string
    /** The version of the address when the order became ready to pack. Default: the present one. */
    readonly readyFor?: string | undefined
  }): Promise<void>
  /** One version for each buyer, in order. */
  readAddressVersions(wanted: { readonly buyerIds: readonly string[] }): Promise<readonly string[]>
  /** Resolves with false if the purchase is void, or the lot is lost or handed over. */
  repeatShipment(repeat: {
    readonly purchaseId: string
    readonly orderId: string
    readonly by: string
  }): Promise<boolean>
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
  'recordShipment',
  'recordPacking',
  'readAddressVersions',
  'repeatShipment',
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
