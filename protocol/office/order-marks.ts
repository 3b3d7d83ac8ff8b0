/** The steps that staff can mark on an order. This file does not import zod, so pages can load it. */

export const orderSteps = ['payment', 'packing', 'delivery'] as const
export type OrderStepName = (typeof orderSteps)[number]

/** `returned` puts an undelivered lot back into stock, after which it can be `refunded`. */
export const orderMarks = ['paid', 'packed', 'delivered', 'failed', 'returned', 'refunded'] as const
export type OrderMark = (typeof orderMarks)[number]

/** Why a sold lot does not count as paid. `unmatched`: a payment that the books cannot match to a purchase may be for it. */
const paymentHolds = ['unpaid', 'written_off', 'credited', 'lost', 'unmatched'] as const
export type PaymentHold = (typeof paymentHolds)[number]

/** Why the books keep a sold lot back. The last three can hold a lot that is paid. */
export const bookHolds = [...paymentHolds, 'disputed', 'shipping', 'staff'] as const
export type BookHold = (typeof bookHolds)[number]

/** Why an order waits. `address` stops only a parcel, so the desk never sees it. */
export const lotHolds = [...bookHolds, 'address'] as const
export type LotHold = (typeof lotHolds)[number]

/** The holds that a release can lift. */
export const moneyHolds = ['unpaid', 'written_off', 'credited', 'unmatched', 'disputed', 'shipping'] as const
export type MoneyHold = (typeof moneyHolds)[number]

export const isMoneyHold = (hold: LotHold | undefined): hold is MoneyHold =>
  moneyHolds.some((one) => one === hold)

export const isPaymentHold = (hold: LotHold): hold is PaymentHold => paymentHolds.some((one) => one === hold)

/** Whether the buyer ends the hold by paying. */
export const awaitsMoney = (hold: LotHold | undefined): boolean => hold === 'unpaid' || hold === 'shipping'

/** Picks a hold out of the books' answer to "may this lot leave?". A lot that is void or has left is not held. */
export const toLotHold = (refusal: BookHold | 'void' | 'handed_over' | undefined): BookHold | undefined =>
  refusal === 'void' || refusal === 'handed_over' ? undefined : refusal

export const holdReasons: Readonly<Record<LotHold, string>> = {
  unpaid: 'the lot is not paid in full',
  written_off: 'the debt for the lot was written off',
  credited: 'the lot was credited in full, so nobody has paid for it',
  lost: 'the lot is lost or broken',
  unmatched: 'an unmatched payment may be for this lot',
  disputed: "a payment of the lot's buyer is disputed",
  shipping: 'the shipping is not paid',
  staff: 'staff have put the lot on hold',
  address: "the buyer's address has changed since packing began",
}

/** What an order that has not ended waits for. `person`: staff must decide something. */
export const orderWaits = [...orderSteps, 'person'] as const
export type OrderWait = (typeof orderWaits)[number]

export interface AwaitedMark {
  /** The step whose provider must act. */
  readonly step: OrderStepName
  readonly mark: Exclude<OrderMark, 'failed'>
  readonly canFail: boolean
}

interface Progress {
  readonly state: string
  readonly path: readonly { readonly event: string }[]
}

export const hasEvent = ({ path }: Pick<Progress, 'path'>, wanted: string): boolean =>
  path.some(({ event }) => event === wanted)

/** Undefined if the order has ended. */
export function findAwaitedMark(order: Progress): AwaitedMark | undefined {
  switch (order.state) {
    case 'created':
      return { step: 'payment', mark: 'paid', canFail: true }
    case 'paid':
    case 'released':
      return { step: 'packing', mark: 'packed', canFail: true }
    case 'prepared':
      return { step: 'delivery', mark: 'delivered', canFail: true }
    case 'returning':
      return hasEvent(order, 'DeliveryFailed') && !hasEvent(order, 'OrderUnprepared')
        ? { step: 'packing', mark: 'returned', canFail: false }
        : { step: 'payment', mark: 'refunded', canFail: false }
    case 'delivered':
      return hasEvent(order, 'SaleUndone') ? { step: 'payment', mark: 'refunded', canFail: false } : undefined
    default:
      return undefined
  }
}
