/**
 * Receives a carrier's report that a parcel was delivered or failed.
 *
 * Invariant: only a report with a fresh, valid signature changes an order, and none changes an order that has ended.
 * Source: Standard Webhooks; docs/guides/integrate.md; docs/internals/spec.md AFTER21, AFTER44.
 */

import type { Webhook } from 'standardwebhooks'
import { z } from 'zod'
import { openWebhook } from '../../../lib/runtime/webhook-secret.ts'
import type { OrderAccounting } from '../books/books.ts'
import { hasSaleToKeep, parkRefusal, reportRefusal } from '../books/carrier-refusal.ts'
import { readStandingOf } from '../books/gate.ts'
import { type Listener, type ListenOptions, listen, type Post, RequestError } from '../kit/http-server.ts'
import type { Service } from '../kit/service.ts'
import { readOrders } from '../kit/tables.ts'

const text = z.string().regex(/^[^\p{Cc}\p{Cs}]{1,200}$/u, 'must be 1 to 200 printable characters')
const report = z.discriminatedUnion('status', [
  z.object({ status: z.literal('delivered'), orderId: text, trackingNumber: text }),
  z.object({ status: z.literal('failed'), orderId: text, reason: text }),
])

export function listenForCarrier(
  delivery: Service,
  secret: string,
  options: ListenOptions,
  books?: OrderAccounting,
): Promise<Listener> {
  const webhook = openWebhook(secret)
  return listen(options, {
    bodyBytesMax: 4_096,
    requestsPerSecond: 200,
    async handle(post) {
      if (post.path !== '/carrier') throw new RequestError(404, 'post reports to /carrier')
      const parsed = report.safeParse(verified(webhook, post))
      if (!parsed.success) throw new RequestError(400, z.prettifyError(parsed.error))
      const { orderId, status, ...facts } = parsed.data
      if ('reason' in facts && (await parkFailure(delivery, books, orderId, facts.reason)))
        return { orderId, status }

      await delivery.answer({
        orderId,
        state: 'delivering',
        answer: status === 'delivered' ? 'done' : 'refused',
        facts: { ...facts, deliveryProvider: 'http' },
      })
      const [row] = await readOrders(delivery.reader, [orderId])
      if (row === undefined) throw new RequestError(404, 'no such order was handed to a carrier')
      if (row.state !== status)
        throw new RequestError(409, `the order is ${row.state}: contact the auction house`)
      return { orderId, status }
    },
  })
}

/** Resolves with false if the order has no sale to keep. */
async function parkFailure(
  delivery: Service,
  books: OrderAccounting | undefined,
  orderId: string,
  reason: string,
): Promise<boolean> {
  const [row] = await readOrders(delivery.reader, [orderId])
  if (books === undefined || row === undefined || !hasSaleToKeep(row)) return false

  const { facts, reason: parks } = parkRefusal(reason)
  await delivery.answer({ orderId, state: 'delivering', answer: 'unknown', facts, parks })
  await reportRefusal(books, await readStandingOf(books, row))
  return true
}

function verified(webhook: Webhook, { body, headers }: Post): unknown {
  try {
    return webhook.verify(body, headers as Record<string, string>)
  } catch (error) {
    if (error instanceof SyntaxError) throw new RequestError(400, 'the body must be JSON')
    throw new RequestError(
      401,
      'sign the report with the shared secret and the current time (Standard Webhooks)',
    )
  }
}
