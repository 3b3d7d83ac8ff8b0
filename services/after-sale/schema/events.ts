/**
 * The events that the services exchange: their types, attributes and encoding.
 *
 * An event's data is a plain object in code (`Facts`) and Protobuf on the wire. Each message encodes only the
 * facts for which it has fields. An event that cannot be decoded completely throws `UnreadableEvent`. Unknown
 * fields from a newer minor version are skipped. Money stays an exact integer.
 * Source: schema/martillo/aftersale/v1/events.proto.
 */
import type { DescMessage } from '@bufbuild/protobuf'
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import type { PaymentMethod } from '../../../protocol/office/billing/invoice-terms.ts'
import { Codec } from './codec.ts'
import * as v1 from './martillo/aftersale/v1/events_pb.ts'

export type ServiceName = 'orders' | 'payments' | 'distribution' | 'delivery'

/** The terms of an order. Amounts are in minor units of `currency`. */
export interface Order {
  readonly auctionId: string
  readonly sellerId: string
  readonly buyerId: string
  readonly currency: string
  readonly hammer: number
  readonly premium: number
  readonly tax: number
  readonly fee: number
  readonly total: number
  readonly quantity: number
  readonly soldAtMs: number
  /** Absent for a sale from before invoices were switched on. */
  readonly purchaseId?: string
  /** The purchase with which the order began, once another has replaced it. */
  readonly firstPurchaseId?: string
  /** The orders of earlier sales of this lot, separated by spaces. */
  readonly earlierOrderIds?: string
  /** Only for an order that a command started. It has no auction and no purchase, and staff handle its money. */
  readonly commandId?: string
  readonly item?: string
}

/** The terms that change when another purchase takes the place of the order's. */
export type Amendment = Required<
  Pick<
    Order,
    | 'purchaseId'
    | 'firstPurchaseId'
    | 'buyerId'
    | 'sellerId'
    | 'hammer'
    | 'premium'
    | 'tax'
    | 'fee'
    | 'total'
    | 'quantity'
  >
>

/** What a task waits for. With the last three the order is parked. `staff` ends by itself, and `choice` once the books leave nothing to choose. */
export type Wait =
  | 'books'
  | 'clearance'
  | 'address'
  | 'mark'
  | 'payment'
  | 'refund'
  | 'consent'
  | 'buyer'
  | 'no_card'
  | 'bank'
  | 'earlier_order'
  | 'staff'
  | 'retry'
  | 'choice'

/** A service keeps these to itself. */
interface Notes {
  /** Only in news for an order. It is applied to `order`, and not stored. */
  readonly amendment?: Amendment
  /** The terms before each amendment. */
  readonly replaced?: readonly { readonly untilMs: number; readonly order: Order }[]
  /** The warehouse or the carrier may have the request, so it is retried whatever the books say. */
  readonly isAsked?: true | undefined
  /** The version of the buyer's address when the order first waited for staff to pack it. A slip may have that address. */
  readonly readyFor?: string | undefined
  /** While the books say that the buyer has the lot: their timeline. */
  readonly collectedIn?: string | null
  readonly waitsFor?: Wait
  /** The causes for which the order has been parked, and which a retry has therefore cleared. */
  readonly parkedFor?: readonly string[]
  readonly payByMs?: number
  /** What the provider took. It is less than the total if part was paid in another way. */
  readonly paidAmount?: number
  readonly isPaidElsewhere?: true
  readonly isInBooks?: true
  readonly isRefundInBooks?: true
  /** The order ended without a refund by its provider, because none was due. */
  readonly isMoneyKept?: true
  readonly refundsFailed?: number
}

/** A service's data about an order. The property names match the fields of the Protobuf messages. */
export interface Facts extends Notes {
  readonly order?: Order
  /** Only for a rejected command. */
  readonly commandId?: string
  readonly paymentId?: string
  readonly refundId?: string
  /** `next_order`: the lot is sent again, so its money stays. */
  readonly settledOn?: 'invoice' | 'next_order'
  readonly stockPlace?: string
  readonly trackingNumber?: string
  readonly reason?: string
  /** Who carried out each step. Releases up to 0.3.0 did not record this. */
  readonly paymentProvider?: OrderProvider
  readonly packingProvider?: OrderProvider
  readonly deliveryProvider?: OrderProvider
  /** Present if staff marked the order as paid. */
  readonly paymentMethod?: PaymentMethod
  readonly markedBy?: string
  /** Stripe's mode. Absent for other providers, and up to release 0.4.0. */
  readonly paymentMode?: 'live' | 'test'
}

const messages = {
  OrderCreated: v1.OrderCreatedSchema,
  OrderAmended: v1.OrderAmendedSchema,
  OrderCollected: v1.OrderCollectedSchema,
  OrderResumed: v1.OrderResumedSchema,
  OrderRejected: v1.OrderRejectedSchema,
  OrderWithdrawn: v1.OrderWithdrawnSchema,
  OrderRecalled: v1.OrderRecalledSchema,
  OrderCancelled: v1.OrderCancelledSchema,
  PaymentTaken: v1.PaymentTakenSchema,
  PaymentDeferred: v1.PaymentDeferredSchema,
  PaymentRefused: v1.PaymentRefusedSchema,
  PaymentRefunded: v1.PaymentRefundedSchema,
  OrderPrepared: v1.OrderPreparedSchema,
  PreparationFailed: v1.PreparationFailedSchema,
  OrderUnprepared: v1.OrderUnpreparedSchema,
  OrderDelivered: v1.OrderDeliveredSchema,
  DeliveryFailed: v1.DeliveryFailedSchema,
} as const satisfies Record<string, DescMessage>

export type EventType = keyof typeof messages

/** An event in transit. Its source, subject and number identify it, which is how duplicates are detected. */
export interface Envelope {
  /** The publishing service, or `sales` or `books` for an event that the orders service derived from those. */
  readonly source: ServiceName | 'sales' | 'books'
  /** The order id. */
  readonly subject: string
  /** 1 for the first event of this source about this order. */
  readonly number: number
  /** The full, versioned type name, such as `martillo.aftersale.v1.OrderCreated`. */
  readonly type: string
  readonly atMs: number
  readonly data: Uint8Array
  /** `data` as decoded by the first consumer in this process. */
  decoded?: Facts | undefined
}

export class UnreadableEvent extends Error {
  readonly code = 'event_unreadable'
  readonly retryable = false
  constructor(message: string, cause?: unknown) {
    super(message, { cause })
    this.name = 'UnreadableEvent'
  }
}

export const commandType: string = v1.CreateOrderSchema.typeName
export const eventTypes = Object.keys(messages) as readonly EventType[]
const shortTypes = new Map<string, EventType>(eventTypes.map((type) => [messages[type].typeName, type]))
const codecs = Object.fromEntries(eventTypes.map((type) => [type, new Codec(messages[type])])) as Record<
  EventType,
  Codec
>
const batchCodec = new Codec(v1.EventBatchSchema)

/** Returns the versioned type name, such as `martillo.aftersale.v1.OrderCreated`. */
export const fullType = (type: EventType): string => messages[type].typeName

/** Returns the type without its version, or undefined if this build does not know it. */
export const shortType = (full: string): EventType | undefined => shortTypes.get(full)

export const encodeFacts = (type: EventType, facts: Facts): Uint8Array => codecs[type].encode(facts)

/** Decodes an event's data. Throws UnreadableEvent. */
export const decodeFacts = (type: EventType, data: Uint8Array): Facts => decode(codecs[type], type, data)

/** Like `decodeFacts`, but decodes an event only once for all consumers in this process. */
export function factsIn(type: EventType, event: Envelope): Facts {
  event.decoded ??= decodeFacts(type, event.data)
  return event.decoded
}

export const encodeBatch = (events: readonly Envelope[]): Buffer => batchCodec.encode({ events })

/** `sales` is not among them: only the orders service itself may create an order. */
const publishers: readonly string[] = ['orders', 'payments', 'distribution', 'delivery']

/** Checks each event's attributes, but not its data. Throws UnreadableEvent. */
export function decodeBatch(bytes: Uint8Array): readonly Envelope[] {
  const { events } = decode(batchCodec, 'EventBatch', bytes) as { readonly events: readonly Envelope[] }
  for (const { data, number, source, subject, type } of events) {
    if (!publishers.includes(source))
      throw new UnreadableEvent(`source must be one of ${publishers.join(', ')}`)
    if (subject === '' || subject.length > 128)
      throw new UnreadableEvent('subject must have 1 to 128 characters')
    if (number < 1 || number >= 2 ** 31)
      throw new UnreadableEvent('number must be at least 1, and below 2^31')
    if (!type.includes('.') || type.length > 200)
      throw new UnreadableEvent('type must be a full message name')
    if (data.length > 65_536) throw new UnreadableEvent('data must have at most 65536 bytes')
  }
  return events
}

function decode(codec: Codec, name: string, data: Uint8Array): object {
  try {
    return codec.decode(data)
  } catch (error) {
    throw new UnreadableEvent(`the data is not a valid ${name}: ${(error as Error).message}`, error)
  }
}
