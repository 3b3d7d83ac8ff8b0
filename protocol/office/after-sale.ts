/**
 * Response schemas for after-sale orders.
 *
 * Amounts are in minor units of `currency`, and times are in epoch ms. An order can be read by its buyer, its
 * sale's staff and operators. Source: docs/guides/after-sale.md; docs/reference/protocol.md, "HTTP".
 */
import { z } from 'zod'
import { amount, count, instantMs, line, list } from '../values/fields.ts'
import { paymentProviders } from './billing/card-terms.ts'
import { invoiceTextLengthMax, paymentMethods } from './billing/invoice-terms.ts'
import { positionBody } from './billing/position.ts'
import { groupedOrdersMax, orderActions } from './order-actions.ts'
import { lotHolds, type OrderWait, orderMarks, orderSteps, orderWaits } from './order-marks.ts'

/** Who carries out a step of an order. `simulated` moves neither money nor goods, and `staff` mark the step by hand. */
const orderProvider = z.enum(paymentProviders)
export type OrderProvider = z.infer<typeof orderProvider>

const simulated = z
  .literal(true)
  .exactOptional()
  .describe('At least one step is simulated, and moves neither money nor goods')

const orderDelivery = z.strictObject({
  method: z.enum(['shipping', 'pick-up']).describe("`pick-up` if the buyer's record has no postal address"),
  name: z.string().exactOptional(),
  address: z
    .string()
    .exactOptional()
    .describe('For the buyer, and for staff who may see the buyer. Absent once the order has ended'),
})
export type OrderDelivery = z.infer<typeof orderDelivery>

/** Describes how a lot reaches its buyer. `buyer` is absent if the buyer has no record. */
export function describeDelivery(buyer?: {
  readonly name: string
  readonly postalAddress?: string
}): OrderDelivery {
  if (buyer === undefined) return { method: 'pick-up' }
  const { name, postalAddress: address } = buyer
  return address ? { method: 'shipping', name, address } : { method: 'pick-up', name }
}

/** 200 of GET /after-sale/orders/:id. */
export const saleOrderBody = z.strictObject({
  id: z.string(),
  state: z.string(),
  purchaseId: z
    .string()
    .exactOptional()
    .describe('The purchase that this order follows. It changes with a correction'),
  waitsFor: z
    .enum(orderWaits)
    .exactOptional()
    .describe('Absent once the order has ended. `person`: staff must decide something'),
  hold: z
    .enum(lotHolds)
    .exactOptional()
    .describe('Why the books do not let the lot leave. The order goes on when the reason has gone'),
  holdReason: z.string().exactOptional().describe('For staff: the reason that was given for a hold by staff'),
  parkedReason: z
    .string()
    .exactOptional()
    .describe('For staff who see amounts: why the order needs a person'),
  addressVersion: z
    .string()
    .exactOptional()
    .describe(
      'Present if the address has changed since the lot was packed. Send it with `packed` to confirm the new one',
    ),
  sentAgainAs: z
    .string()
    .exactOptional()
    .describe('The order that sends the lot again. It begins when this one has ended'),
  collected: z.literal(true).exactOptional().describe('The buyer collected the lot at the desk'),
  released: z.literal(true).exactOptional().describe('Staff have allowed the lot to leave unpaid'),
  withCarrier: z
    .literal(true)
    .exactOptional()
    .describe('The carrier has been asked, and has not delivered yet'),
  due: count
    .exactOptional()
    .describe(
      'What is left to pay for this lot. Like the next four, it is absent while the books cannot be read',
    ),
  refundDue: count
    .exactOptional()
    .describe("For an order that is being refunded: what is left of the order's own payment"),
  title: z.string().exactOptional().describe('The title of the lot'),
  position: positionBody.exactOptional().describe("The payer's position in the lot's sale"),
  invoiceId: z.string().exactOptional().describe('Present once the lot is on an invoice'),
  commandId: z
    .string()
    .exactOptional()
    .describe('The CreateOrder command that started the order. `auctionId` then names no auction'),
  item: z.string().exactOptional().describe('What was sold, for an order that a command started'),
  unpaidReason: z
    .enum(['pending', 'declined', 'needs_buyer', 'no_card', 'no_consent', 'parked'])
    .exactOptional()
    .describe('Why the provider has not taken the payment. The invoice can still be paid in another way'),
  auctionId: z.string(),
  sellerId: z.string(),
  saleTitle: z.string().exactOptional().describe("For staff: the title of the lot's sale"),
  paddle: count.exactOptional().describe("For staff: the buyer's paddle in that sale"),
  allowed: list(z.enum(orderActions))
    .exactOptional()
    .describe("For staff: what the reader's job allows, whatever the order's state"),
  amountsHidden: z
    .literal(true)
    .exactOptional()
    .describe('The reader lacks `money.read` in the sale, so every amount is 0 or absent'),
  buyerId: z.string(),
  buyerName: z.string().exactOptional().describe('For the buyer, and for staff who may see the buyer'),
  buyerAddress: z
    .string()
    .exactOptional()
    .describe('The postal address, for the same readers, until the order ends'),
  currency: z.string(),
  hammerPrice: count,
  premium: count,
  tax: count,
  fee: count,
  total: count,
  quantity: count,
  trackingNumber: z.string().exactOptional(),
  reason: z.string().exactOptional().describe('Why the order was cancelled or is being returned'),
  settledOn: z
    .literal('invoice')
    .exactOptional()
    .describe('The order was cancelled, and had no payment of its own to refund'),
  delivery: orderDelivery.exactOptional(),
  providers: z
    .strictObject({
      payment: orderProvider.exactOptional(),
      packing: orderProvider.exactOptional(),
      delivery: orderProvider.exactOptional(),
    })
    .exactOptional()
    .describe('Who carried out each step, or will'),
  simulated,
  testPayment: z
    .literal(true)
    .exactOptional()
    .describe("Paid in Stripe's test mode, so no money moved. `simulated` is then set too"),
  waitsForStaff: z
    .literal(true)
    .exactOptional()
    .describe('The next step has no provider, so staff must mark it'),
  path: list(z.strictObject({ event: z.string(), from: z.string(), at: instantMs })).describe(
    "The order's events, in the sequence that the order service received them",
  ),
})
export type SaleOrderBody = z.infer<typeof saleOrderBody>

const addressVersion = line(160)
  .exactOptional()
  .describe(
    "For `packed`, on an order that has this `addressVersion`: confirms that the parcel now has the buyer's new address",
  )

/** POST /after-sale/orders/:id/mark */
export const orderMarkRequest = z.object({
  status: z.enum(orderMarks, { error: `must be one of ${orderMarks.join(', ')}` }),
  method: z
    .enum(paymentMethods, { error: `must be one of ${paymentMethods.join(', ')}` })
    .exactOptional()
    .describe('For `paid`. Default: transfer'),
  expectedAmount: amount
    .exactOptional()
    .describe(
      "For `paid` and `refunded`: the request is refused unless this is still the order's `due` or `refundDue`",
    ),
  trackingNumber: line(200).exactOptional().describe('For `delivered`'),
  reason: line(200).exactOptional().describe('For `failed`. The buyer sees it'),
  step: z
    .enum(orderSteps, { error: `must be one of ${orderSteps.join(', ')}` })
    .exactOptional()
    .describe('For `failed`: the request is refused if the order has moved on. Default: the current step'),
  addressVersion,
  sendAgain: z
    .boolean()
    .exactOptional()
    .describe(
      'For `returned`, or a `failed` delivery: the purchase and its payment stay, and a new order sends the lot',
    ),
})
export type OrderMarkRequest = z.infer<typeof orderMarkRequest>
/** A mark with the id of its order and of the member of staff. */
export type StaffMark = OrderMarkRequest & { readonly id: string; readonly by: string }
export type MarkOutcome = { readonly order: SaleOrderBody } | { readonly conflict: string }

/** POST /after-sale/mark */
export const ordersMarkRequest = z.object({
  orderIds: z
    .array(line(128), { error: 'must be a list of ids' })
    .min(1, { error: 'must name an order' })
    .max(groupedOrdersMax, { error: `must name at most ${groupedOrdersMax} orders` })
    .readonly()
    .describe('Orders of one buyer, from any sales'),
  status: z.enum(['packed', 'delivered'], { error: 'must be packed or delivered' }),
  trackingNumber: line(200).exactOptional().describe('For `delivered`'),
  addressVersion,
})
export type OrdersMarkRequest = z.infer<typeof ordersMarkRequest>

/** 200 of POST /after-sale/mark. */
export const markedOrdersBody = z.strictObject({
  buyerId: z.string(),
  orders: list(saleOrderBody).describe('The orders that have the mark'),
  refused: list(z.strictObject({ id: z.string(), detail: z.string() })).describe(
    'The orders that could not take it, such as a lot that is held',
  ),
})
export type MarkedOrdersBody = z.infer<typeof markedOrdersBody>

/** An order of a real lot whose payment or delivery was simulated. */
export interface SimulatedOrder {
  readonly orderId: string
  readonly auctionId: string
  readonly buyerId: string
  /** Absent for a sale from before invoices were switched on. */
  readonly purchaseId?: string | undefined
  readonly isDeliverySimulated: boolean
  /** Its seller has the id that the demo had up to release 0.11.0. */
  readonly mayBeOldDemo?: boolean
}

/** POST /after-sale/undo-simulation */
export const undoSimulationRequest = z.object({
  of: line(256)
    .exactOptional()
    .describe(
      'The id of a sale, a lot, an invoice or an order. Default: all real lots whose payments the caller may record',
    ),
  reason: line(invoiceTextLengthMax).exactOptional().describe('Invoices show it beside the undone payment'),
  dryRun: z.boolean().exactOptional().describe('Lists the lots, and changes nothing'),
})
export type UndoSimulationRequest = z.infer<typeof undoSimulationRequest>

/** 200 of POST /after-sale/undo-simulation. */
export const simulatedLotsBody = z.strictObject({
  lots: list(
    z.strictObject({
      auctionId: z.string(),
      title: z.string(),
      purchaseId: z.string(),
      orderId: z.string(),
      invoiceId: z.string().exactOptional(),
      currency: z.string(),
      amount: count.describe('The simulated payment. It is 0 if the lot was really paid'),
      delivery: z.boolean().describe('Whether the delivery was simulated. A real one stays'),
    }),
  ),
})
export type SimulatedLotsBody = z.infer<typeof simulatedLotsBody>

/** The place of a row's group in its list, and the row's number. Orders from release 0.3.0 can have negative ones. */
export const orderCursorShape = /^-?\d{1,18}\.-?\d{1,18}$/

/** A filter for orders. An absent field matches all. */
export interface WantedOrders {
  readonly limit: number
  readonly after?: string
  readonly buyer?: string
  /** All ids of one person. */
  readonly buyers?: readonly string[]
  readonly seller?: string
  /** What this person has sold, and the lots of the sales in which they have a job. */
  readonly staff?: {
    readonly id: string
    readonly sales: readonly { readonly id: string; readonly sellerId: string }[]
  }
  readonly auction?: string
  readonly waitsFor?: OrderWait | 'anything'
  /** The orders that any service has parked, which wait for a person. */
  readonly parkedIds?: readonly string[]
  /** Waiting orders are grouped by buyer, and finished ones have their titles too. */
  readonly isForOffice?: boolean
  readonly withCounts?: boolean
}

const orderCounts = z.strictObject({
  all: count,
  payment: count,
  packing: count,
  delivery: count,
  person: count,
})
export type OrderCounts = z.infer<typeof orderCounts>

/** 200 of GET /after-sale/orders, newest first. */
export const saleOrdersBody = z.strictObject({
  orders: list(saleOrderBody),
  next: z.string().exactOptional().describe('The `after` of the next page. Absent on the last one'),
  counts: orderCounts
    .exactOptional()
    .describe('With `counts`: all orders that match the other filters, and how many have each `waitsFor`'),
  servicesDown: list(z.string())
    .exactOptional()
    .describe('For operators, with `waitsFor` or `counts`: the services that do not respond'),
})
export type SaleOrdersBody = z.infer<typeof saleOrdersBody>

/** 200 of GET /after-sale/parked, longest stuck first. */
export const parkedOrdersBody = z.strictObject({
  parked: list(
    z.strictObject({
      id: z.string(),
      service: z.string().describe('Present if the order is stuck'),
      state: z.string(),
      reason: z
        .string()
        .exactOptional()
        .describe('Absent if the order is waiting for an event that is in flight'),
      since: instantMs,
    }),
  ),
})
export type ParkedOrdersBody = z.infer<typeof parkedOrdersBody>

/** 200 of POST /after-sale/orders/:id/retry. */
export const orderRetriedBody = z.strictObject({
  id: z.string(),
  services: list(z.string()).describe('The services that will retry'),
})
export type OrderRetriedBody = z.infer<typeof orderRetriedBody>

/** 200 of GET /after-sale/orders/:id/saga. */
export const orderSagaBody = z.strictObject({
  id: z.string(),
  status: z.enum(['running', 'completed', 'compensating', 'compensated']),
  waitsFor: z.string().exactOptional().describe('The service that must act next'),
  simulated,
  steps: list(
    z.strictObject({
      event: z.string(),
      from: z.string(),
      at: instantMs,
      detail: z
        .string()
        .exactOptional()
        .describe('A payment id, refund id, stock place, tracking number or reason'),
    }),
  ),
})
export type OrderSagaBody = z.infer<typeof orderSagaBody>

/** 200 of GET /after-sale/totals. */
export const orderTotalsBody = z.strictObject({
  from: instantMs,
  to: instantMs,
  simulated,
  totals: list(
    z.strictObject({
      currency: z.string(),
      event: z.string(),
      orders: count.describe('Orders created in the period that have had this event'),
      total: z.string().describe('Their value in minor units, as decimal digits: a sum may exceed 2^53'),
    }),
  ),
})
export type OrderTotalsBody = z.infer<typeof orderTotalsBody>

/** 200 of POST /after-sale/offers/:id/answer. */
export const offerBody = z.strictObject({
  id: z.string().describe('Also the id of the order, once the offer is accepted'),
  status: z.enum(['open', 'accepted', 'declined', 'expired']),
  auctionId: z.string(),
  currency: z.string(),
  hammerPrice: count,
  total: count,
  expiresAt: instantMs,
})
export type OfferBody = z.infer<typeof offerBody>

/** 200 of GET /after-sale/offers, newest first. */
export const offersBody = z.strictObject({ offers: list(offerBody) })
export type OffersBody = z.infer<typeof offersBody>
