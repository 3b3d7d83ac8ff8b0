/**
 * A payment provider, warehouse or carrier that is reached over HTTP.
 *
 *   POST URL   {"want": "taking", "orderId": …, "order": {…}, …}     Idempotency-Key: ID/taking
 *   200        done; the answer may name it: paymentId, refundId, stockPlace, trackingNumber
 *   202        not yet: asked again
 *   402, 409, 410, 422   refused; the answer may have a `reason`
 *
 * Invariant: only these are answers. All else (no answer in time, another status) leaves open whether it was done, and is asked
 * again with the same key. Source: docs/guides/after-sale.md.
 */
import type { Facts } from '../schema/events.ts'
import { callsAtOnce, type HttpClient } from './http-client.ts'
import { type Party, partyOf, type Reply, type Request } from './party.ts'

const textLengthMax = 200
const refusals = [402, 409, 410, 422]
const named = ['paymentId', 'refundId', 'stockPlace', 'trackingNumber', 'reason'] as const

export function httpParty(client: HttpClient): Party {
  // Two rounds of calls time out before the service gives up.
  return partyOf(2 * callsAtOnce, (request) => post(client, request))
}

async function post(client: HttpClient, { facts, key, orderId, state }: Request): Promise<Reply> {
  const response = await client.call({
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': key },
    body: JSON.stringify({ want: state, orderId, ...facts }),
  })
  const answer = factsIn(response.text)
  if (response.status === 200 || response.status === 201) return { answer: 'done', facts: answer }
  if (!refusals.includes(response.status)) return { answer: 'unknown' }
  return { answer: 'refused', reason: answer.reason ?? `status ${response.status}` }
}

/** What an answer names; one without JSON names nothing. */
function factsIn(text: string): Facts {
  let answer: unknown
  try {
    answer = JSON.parse(text)
  } catch {
    return {}
  }
  const fields = Object(answer) as Readonly<Record<string, unknown>>
  return Object.fromEntries(
    named.flatMap((name) => {
      const value = fields[name]
      return typeof value === 'string' ? [[name, value.replaceAll('\0', '').slice(0, textLengthMax)]] : []
    }),
  )
}
