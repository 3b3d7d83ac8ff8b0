/** Stand-ins for the providers of after-sale orders: a payment provider, a warehouse and a carrier. */
import { type Receiver, startReceiver } from '../support/webhook-receiver.ts'
import type { Json } from './steps.ts'

/** Who takes an order's payment. With `staff`, no step has a provider. Otherwise a warehouse packs, and a carrier delivers. */
export const orderModes = ['stripe', 'http', 'staff'] as const
export type OrderMode = (typeof orderModes)[number]

const statuses = { done: 200, pending: 202, refused: 422 }
export type ProviderAnswer = keyof typeof statuses

/** One request, however often it was repeated under its key. */
export interface ProviderCall {
  /** The idempotency key. */
  readonly id: string
  readonly want: string
  readonly orderId: string
  readonly order: Json
  readonly delivery: Json
  readonly answer: ProviderAnswer
}

export interface OrderProviders {
  readonly calls: ReadonlyMap<string, ProviderCall>
  /** By `want`. Default: done. */
  readonly answers: Map<string, ProviderAnswer>
  readonly server: Receiver
}

export async function startOrderProviders(): Promise<OrderProviders> {
  const calls = new Map<string, ProviderCall>()
  const answers = new Map<string, ProviderAnswer>()
  const server = await startReceiver(({ body, headers }, response) => {
    const id = headers['idempotency-key'] ?? ''
    const call: ProviderCall = calls.get(id) ?? { ...JSON.parse(body), id, answer: 'pending' }
    const answer = call.answer === 'pending' ? (answers.get(call.want) ?? 'done') : call.answer
    calls.set(id, { ...call, answer })
    response.writeHead(statuses[answer]).end('{}')
  })
  return { calls, answers, server }
}

export function listOrderSettings(mode: OrderMode, { server }: OrderProviders): NodeJS.ProcessEnv {
  const url = mode === 'staff' ? undefined : server.endpoint('')
  const settings = { MARTILLO_AFTER_SALE: 'true', MARTILLO_DISTRIBUTION_URL: url, MARTILLO_DELIVERY_URL: url }
  if (mode === 'stripe') return settings
  return {
    ...settings,
    MARTILLO_PAYMENTS_URL: url,
    MARTILLO_STRIPE_KEY: undefined,
    MARTILLO_STRIPE_WEBHOOK_SECRET: undefined,
  }
}
