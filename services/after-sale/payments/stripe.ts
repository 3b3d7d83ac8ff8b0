/**
 * Takes and refunds payments through an API shaped like Stripe's.
 *
 * The buyer is the customer whose metadata has its `buyer_id`, and pays with that customer's default payment method.
 * Invariant: an order is charged once and refunded once. Idempotency keys expire after a day and replay their first answer, so
 * every attempt first looks for what an earlier one created. Source: docs/guides/integrate.md; docs/reference/spec.md AFTER20.
 */
import { z } from 'zod'
import { CallError, callsAtOnce, type HttpClient } from '../kit/http-client.ts'
import { type Party, partyOf, type Reply, type Request } from '../kit/party.ts'
import type { Order } from '../schema/events.ts'

const id = z.string().regex(/^\w{1,200}$/)
const customer = z.object({ id, invoice_settings: z.object({ default_payment_method: id.nullable() }) })
const transfer = z.object({ id, status: id, metadata: z.object({ order_id: z.string().optional() }) })
const failure = z.object({ error: z.object({ type: id, code: id.optional() }) })
const pageOf = <Item extends z.ZodType>(item: Item) =>
  z.object({ data: z.array(item), has_more: z.boolean() })
const customers = pageOf(customer)
const transfers = pageOf(transfer)

const pagesMax = 100
const clockSkewSeconds = 3_600
/** `requires_action` is not among them: the payment may still go through. */
const failedStatuses = ['requires_payment_method', 'canceled', 'failed']
const finalCodes = ['amount_too_small', 'amount_too_large', 'charge_already_refunded', 'charge_disputed']

type Form = Readonly<Record<string, string>>
type Transfer = z.infer<typeof transfer>

export function stripeParty(client: HttpClient): Party {
  return partyOf(callsAtOnce, (request) => (request.state === 'taking' ? take : refund)(client, request))
}

async function take(client: HttpClient, request: Request): Promise<Reply> {
  const { buyerId, currency, soldAtMs, total } = request.facts.order as Order
  const query = `metadata['buyer_id']:'${buyerId.replace(/['\\]/g, '\\$&')}'`
  const [buyer, other] = customers.parse(await get(client, '/v1/customers/search', { query })).data
  // Not a refusal: a new customer takes a while to appear in a search, and a deleted one may have paid already.
  if (buyer === undefined || other !== undefined)
    throw new CallError(`the payment provider needs exactly one customer with ${query}`)
  const since = String(Math.max(0, Math.floor(soldAtMs / 1_000) - clockSkewSeconds))
  const earlier = await find(
    client,
    '/v1/payment_intents',
    { customer: buyer.id, 'created[gte]': since },
    request,
  )
  if (earlier !== undefined) return replyOf(earlier, request)
  const method = buyer.invoice_settings.default_payment_method
  if (method === null) return { answer: 'refused', reason: 'the buyer has no payment method' }
  return await create(client, '/v1/payment_intents', request, {
    amount: String(total),
    currency: currency.toLowerCase(),
    customer: buyer.id,
    payment_method: method,
    confirm: 'true',
    off_session: 'true',
  })
}

async function refund(client: HttpClient, request: Request): Promise<Reply> {
  const form = { payment_intent: request.facts.paymentId ?? '' }
  const earlier = await find(client, '/v1/refunds', form, request)
  return earlier === undefined
    ? await create(client, '/v1/refunds', request, form)
    : replyOf(earlier, request)
}

function replyOf({ id, status }: Transfer, { state }: Request): Reply {
  if (status === 'succeeded')
    return { answer: 'done', facts: state === 'taking' ? { paymentId: id } : { refundId: id } }
  return failedStatuses.includes(status) ? { answer: 'refused', reason: status } : { answer: 'unknown' }
}

async function get(client: HttpClient, path: string, form: Form): Promise<unknown> {
  const { status, text } = await client.call({ method: 'GET', path: `${path}?${new URLSearchParams(form)}` })
  if (status !== 200) throw new CallError(`GET ${path} answered ${status}: ${text.slice(0, 200)}`)
  return JSON.parse(text)
}

async function find(
  client: HttpClient,
  path: string,
  filter: Form,
  { orderId }: Request,
): Promise<Transfer | undefined> {
  let after: Form = {}
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = transfers.parse(await get(client, path, { ...filter, ...after, limit: '100' }))
    const found = page.data.find(({ metadata }) => metadata.order_id === orderId)
    if (found !== undefined || !page.has_more) return found
    after = { starting_after: page.data.at(-1)?.id ?? '' }
  }
  throw new CallError(`GET ${path} has more than ${pagesMax} pages`)
}

async function create(client: HttpClient, path: string, request: Request, form: Form): Promise<Reply> {
  const { status, text } = await client.call({
    method: 'POST',
    path,
    headers: { 'Content-Type': 'application/x-www-form-urlencoded', 'Idempotency-Key': request.key },
    body: String(new URLSearchParams({ ...form, 'metadata[order_id]': request.orderId })),
  })
  if (status === 200) return replyOf(transfer.parse(JSON.parse(text)), request)
  const { type, code = type } = failure.parse(JSON.parse(text)).error
  if (type === 'card_error' || finalCodes.includes(code)) return { answer: 'refused', reason: code }
  throw new CallError(`POST ${path} answered ${status}: ${code}`)
}
