/**
 * Handles `CreateOrder`, the command with which another system starts an order for something that it sold.
 *
 * Nothing in a command proves that the buyer agreed, so no provider is ever asked for the money (payments/take.ts).
 * Source: docs/internals/spec.md AFTER28.
 */
import { createHash } from 'node:crypto'
import { fromBinary } from '@bufbuild/protobuf'
import { z } from 'zod'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { currency, line, requestId, subjectId } from '../../../protocol/values/fields.ts'
import type { OwnType } from '../kit/machine.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import { type Envelope, type Facts, type Order, UnreadableEvent } from '../schema/events.ts'
import { CreateOrderSchema } from '../schema/martillo/aftersale/v1/events_pb.ts'
import { addListings, toListing } from './listings.ts'

/** `terms` is a hash, which tells a repeat from another command with the same id. */
export const commandsTable: Migration =
  'create table commands (order_id text primary key, terms text not null)'

/** Far more than the longest valid command. */
const bodyBytesLimit = 65_536

const atLeast = (least: number) =>
  z
    .bigint()
    .min(BigInt(least), `must be at least ${least}`)
    .max(BigInt(Number.MAX_SAFE_INTEGER), 'must be below 2^53')
    .transform(Number)

const createOrder = z.object({
  commandId: requestId,
  item: line(200),
  sellerId: subjectId,
  buyerId: subjectId,
  currency,
  price: atLeast(1),
  premium: atLeast(0),
  tax: atLeast(0),
  fee: atLeast(0),
  quantity: atLeast(0).transform((quantity) => quantity || 1),
})

const hash = (prefix: string, data: string | Uint8Array): string =>
  createHash('sha256').update(prefix).update(data).digest('hex').slice(0, 24)

function decode(body: Uint8Array): { readonly commandId: string } | undefined {
  try {
    return body.length > bodyBytesLimit ? undefined : fromBinary(CreateOrderSchema, body)
  } catch {
    return undefined
  }
}

function describeIssue({ message, path }: z.core.$ZodIssue): string {
  return `${CreateOrderSchema.fields.find(({ localName }) => localName === path[0])?.name} ${message}`
}

/** Resolves once the order or the rejection is committed. A body that cannot be decoded also throws UnreadableEvent. */
export async function handleCommand(
  orders: Pick<Service, 'reader' | 'receive'>,
  clock: Clock,
  body: Uint8Array,
): Promise<void> {
  const atMs = clock.nowMs()
  const toEvent = (subject: string, type: OwnType, facts: Facts): Envelope => ({
    source: 'sales',
    subject,
    number: 1,
    type,
    atMs,
    data: Buffer.from(JSON.stringify(facts)),
  })
  const command = decode(body)
  // A rejection is not filed under the command's id, so that the sender can correct the command and send it again.
  const reject = (reason: string): Promise<void> => {
    const commandId = requestId.safeParse(command?.commandId).data ?? ''
    return orders.receive([toEvent(hash('rejected ', body), 'CommandRejected', { commandId, reason })])
  }
  if (command === undefined) {
    const reason = `the message is not a CreateOrder in Protobuf of at most ${bodyBytesLimit} bytes`
    await reject(reason)
    throw new UnreadableEvent(reason)
  }
  const parsed = createOrder.safeParse(command)
  if (!parsed.success) return await reject(parsed.error.issues.map(describeIssue).join('; '))
  const { price: hammer, ...given } = parsed.data
  const total = hammer + given.premium + given.tax + given.fee
  if (!Number.isSafeInteger(total)) return await reject('the total must be below 2^53')

  const orderId = hash('command ', given.commandId)
  const terms = hash('', JSON.stringify(parsed.data))
  const [first] = await orders.reader.rows<{ readonly terms: string }>(
    'insert into commands values ($1, $2) on conflict (order_id) do update set terms = commands.terms returning terms',
    [orderId, terms],
  )
  if (first?.terms !== terms)
    return await reject(`command_id was used for order ${orderId}, with other terms`)
  const order: Order = { ...given, auctionId: `external-${orderId}`, hammer, total, soldAtMs: atMs }
  await orders.receive([toEvent(orderId, 'SaleMade', { order })], (session) =>
    addListings(session, [toListing(orderId, order)]),
  )
}
