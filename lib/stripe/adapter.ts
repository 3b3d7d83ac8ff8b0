/**
 * The only code that calls Stripe. Servers and the payments service share it.
 *
 * Every call that creates something takes an idempotency key. Stripe forgets keys after a day, so a caller that may retry later
 * must first list what an earlier attempt created. Every method rejects with a `StripeCallError`.
 */
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import Stripe from 'stripe'
import type { Amount } from '../../protocol/money.ts'
import type { StripePermission } from '../../protocol/office/stripe-permissions.ts'
import { limitRequests } from '../runtime/request-deadline.ts'
import { type AmountRefusal, amountMessages, toStripeCharge, toStripeRefund } from './amounts.ts'
import { StripeCallError } from './errors.ts'
import {
  type CardDispute,
  type CardPayment,
  type CardRefund,
  type CardReturn,
  type CheckoutPage,
  type Metadata,
  noticeTypes,
  readCard,
  readCheckoutPage,
  readDispute,
  readId,
  readListedNotice,
  readNotice,
  readPayment,
  readReason,
  readRefund,
  type SavedCard,
  type StripeNotice,
} from './objects.ts'
import { type RateLimit, shareRateLimit } from './rate-limit.ts'
import { RecentRefusals } from './refusals.ts'
import { immediateMethods, isLiveKey } from './settings.ts'

export interface StripeOptions {
  readonly key: string
  /** Default: Stripe's own API. */
  readonly url?: string | undefined
  /** Time allowed for one request. Default: 80 s, because a bank can take that long to authorise. */
  readonly timeoutMs?: number | undefined
}

interface Creation {
  readonly key: string
  readonly metadata: Metadata
}

interface Charge extends Creation {
  readonly amount: Amount
  readonly currency: string
  readonly description: string
}

interface PageOptions extends Creation {
  readonly currency: string
  readonly successUrl: string
  readonly cancelUrl: string
}

/** How often a request is sent while Stripe responds with 429, which means that it had no effect. */
const sendsMax = 4
const pageSize = { limit: 100 }
const since = (ms: number): { created: { gte: number } } => ({
  created: { gte: Math.max(0, Math.floor(ms / 1_000)) },
})

export class StripeAdapter {
  /** False with a test key. */
  readonly isLive: boolean
  readonly refusals = new RecentRefusals()
  readonly #closing = new AbortController()
  readonly #stripe: Stripe
  readonly #agent: HttpAgent
  readonly #endLimit: () => void

  /** The default timeout is that of Stripe's own libraries. */
  constructor({ key, timeoutMs = 80_000, url = 'https://api.stripe.com' }: StripeOptions) {
    const { hostname, port, protocol } = new URL(url)
    const isPlain = protocol === 'http:'
    this.#agent = new (isPlain ? HttpAgent : HttpsAgent)({ keepAlive: true })
    this.#endLimit = limitRequests((request) => Reflect.get(request, 'agent') === this.#agent, timeoutMs)
    this.isLive = isLiveKey(key)
    const limit = shareRateLimit(`${url} ${key}`, this.isLive)
    this.#stripe = new Stripe(key, {
      host: hostname.replace(/^\[(.*)\]$/, '$1'),
      port: port || (isPlain ? 80 : 443),
      protocol: isPlain ? 'http' : 'https',
      httpClient: pace(Stripe.createNodeHttpClient(this.#agent), limit, this.#closing.signal),
      timeout: timeoutMs,
      // Callers retry, because only they can first look for what a lost attempt created.
      maxNetworkRetries: 0,
      telemetry: false,
      appInfo: { name: 'Martillo' },
    })
  }

  /** Aborts the requests in flight. */
  close(): void {
    // The `stripe` package retries a request once when its connection is reset. This stops that retry too.
    this.#closing.abort()
    this.#agent.destroy()
    this.#endLimit()
  }

  /** Creates a Checkout page for one payment. The page and its payment both get the metadata. */
  async openPaymentPage(
    page: Charge &
      PageOptions & { readonly email?: string | undefined; readonly methods?: readonly string[] | undefined },
  ): Promise<CheckoutPage> {
    const { amount, currency, description, email, metadata, methods = immediateMethods } = page
    const price = {
      currency: currency.toLowerCase(),
      unit_amount: accept(toStripeCharge(amount, currency)),
      product_data: { name: description },
    }
    return await this.#openPage(page, {
      mode: 'payment',
      allowed_payment_method_types: [...methods],
      line_items: [{ quantity: 1, price_data: price }],
      payment_intent_data: { description, metadata },
      ...(email && { customer_email: email }),
    })
  }

  /** Creates a Checkout page that saves a card for later charges. It offers no bank debit, whose result takes days. */
  openSetupPage(page: PageOptions & { readonly customerId: string }): Promise<CheckoutPage> {
    const { currency, customerId: customer } = page
    return this.#openPage(page, {
      mode: 'setup',
      currency: currency.toLowerCase(),
      customer,
      allowed_payment_method_types: ['card'],
    })
  }

  async #openPage(page: PageOptions, params: Stripe.Checkout.SessionCreateParams): Promise<CheckoutPage> {
    const { cancelUrl: cancel_url, key: idempotencyKey, metadata, successUrl: success_url } = page
    // Some new accounts have Managed Payments on, which refuses both kinds of page.
    const all = { ...params, metadata, success_url, cancel_url, managed_payments: { enabled: false } }
    const opening = call(this.#stripe.checkout.sessions.create(all, { idempotencyKey }))
    return readCheckoutPage(await this.refusals.watch(`${params.mode} page`, opening))
  }

  async readPage(id: string): Promise<CheckoutPage> {
    return readCheckoutPage(await call(this.#stripe.checkout.sessions.retrieve(id)))
  }

  /** Closes a page so that nobody can pay on it. The result is `complete` if the buyer was quicker. */
  async expirePage(id: string): Promise<CheckoutPage> {
    try {
      return readCheckoutPage(await call(this.#stripe.checkout.sessions.expire(id)))
    } catch (error) {
      if ((error as StripeCallError).retryable) throw error
      return await this.readPage(id)
    }
  }

  /** Returns the card that a customer saved last. */
  async readLatestCard(customer: string): Promise<SavedCard | undefined> {
    const [latest] = (await call(this.#stripe.paymentMethods.list({ customer, type: 'card', limit: 1 }))).data
    return latest && readCard(latest)
  }

  async readCard(id: string): Promise<SavedCard> {
    return readCard(await call(this.#stripe.paymentMethods.retrieve(id)))
  }

  /** Returns the new customer's id. */
  async createCustomer({ key: idempotencyKey, metadata }: Creation): Promise<string> {
    const creating = call(this.#stripe.customers.create({ metadata }, { idempotencyKey }))
    return (await this.refusals.watch('customer', creating)).id
  }

  async removeCustomer(id: string): Promise<void> {
    await call(this.#stripe.customers.del(id))
  }

  /** Returns `undefined` if the key may not read the account, which Martillo does not need. */
  async readAccount(): Promise<{ readonly isActivated: boolean; readonly currency: string } | undefined> {
    try {
      const account = await call(this.#stripe.accounts.retrieveCurrent())
      return {
        isActivated: account.charges_enabled !== false,
        currency: (account.default_currency ?? 'usd').toUpperCase(),
      }
    } catch (error) {
      if ([403, 404].includes((error as StripeCallError).status ?? 0)) return undefined
      throw error
    }
  }

  /**
   * Changes nothing. Stripe has no call that lists a key's permissions, so each write is tried with a request that cannot
   * succeed: a key that has the permission gets 400 or 404 for it, and any other key 403.
   */
  async findMissingPermissions(needsWebhook: boolean): Promise<StripePermission[]> {
    const stripe = this.#stripe
    const one = { limit: 1 }
    const probes: Readonly<Record<StripePermission, () => Promise<unknown>>> = {
      Events: () => stripe.events.list(one),
      Disputes: () => stripe.disputes.list(one),
      'Payment Methods': () => stripe.paymentMethods.list({ ...one, type: 'card' }),
      'Checkout Sessions': () => stripe.checkout.sessions.create({}),
      Customers: () => stripe.customers.update('cus_martillo_none', {}),
      'Payment Intents': () => stripe.paymentIntents.create({} as Stripe.PaymentIntentCreateParams),
      'Charges and Refunds': () => stripe.refunds.create({}),
      'Webhook Endpoints': () => stripe.webhookEndpoints.update('we_martillo_none', {}),
    }
    const isMissing = (name: StripePermission): Promise<boolean> =>
      call(probes[name]()).then(
        () => false,
        (error: StripeCallError) => {
          if (![400, 403, 404].includes(error.status ?? 0)) throw error
          return error.status === 403
        },
      )
    const names = (Object.keys(probes) as StripePermission[]).filter(
      (name) => needsWebhook || name !== 'Webhook Endpoints',
    )
    const missing = await Promise.all(names.map(isMissing))
    return names.filter((_, at) => missing[at])
  }

  /** Finds customers by `metadata[buyer_id]`, with their default card. A new customer can take a minute to appear. */
  async findCustomers(
    buyerId: string,
  ): Promise<readonly { readonly id: string; readonly cardId: string | undefined }[]> {
    const query = `metadata['buyer_id']:'${buyerId.replace(/['\\]/g, '\\$&')}'`
    const { data } = await call(this.#stripe.customers.search({ query }))
    return data.map((one) => ({ id: one.id, cardId: readId(one.invoice_settings?.default_payment_method) }))
  }

  /** Charges a saved card while the buyer is absent. A decline or a request for 3-D Secure is a result, not an error. */
  async charge(
    charge: Charge & { readonly customerId: string; readonly cardId: string },
  ): Promise<CardPayment> {
    const { amount, cardId, currency, customerId, description, key: idempotencyKey, metadata } = charge
    const params = {
      amount: accept(toStripeCharge(amount, currency)),
      currency: currency.toLowerCase(),
      customer: customerId,
      payment_method: cardId,
      confirm: true,
      off_session: true,
      description,
      metadata,
    }
    const charging = this.#stripe.paymentIntents
      .create(params, { idempotencyKey })
      .then(readPayment)
      .catch((error: unknown) => {
        const intent = error instanceof Stripe.errors.StripeCardError ? error.payment_intent : undefined
        if (intent?.currency === undefined) throw toCallError(error)
        return readPayment(intent)
      })
    return await this.refusals.watch('charge', charging)
  }

  async readPayment(id: string): Promise<CardPayment> {
    return readPayment(await call(this.#stripe.paymentIntents.retrieve(id)))
  }

  /** Lists payments, the latest first. Unlike a search, a list includes a payment as soon as it exists. */
  listPayments(filter: {
    readonly sinceMs: number
    readonly customerId?: string
  }): AsyncIterable<CardPayment> {
    const customer = filter.customerId === undefined ? {} : { customer: filter.customerId }
    return iterate(
      this.#stripe.paymentIntents.list({ ...pageSize, ...since(filter.sinceMs), ...customer }),
      readPayment,
    )
  }

  /** Refunds `part` of a payment, or by default all that is left of it. */
  async refund(
    refund: Creation & {
      readonly paymentId: string
      readonly part?: { readonly amount: Amount; readonly currency: string }
    },
  ): Promise<CardRefund> {
    const { key: idempotencyKey, metadata, part, paymentId: payment_intent } = refund
    const amount = part && { amount: accept(toStripeRefund(part.amount, part.currency)) }
    const params = { payment_intent, metadata, ...amount }
    return readRefund(
      await this.refusals.watch('refund', call(this.#stripe.refunds.create(params, { idempotencyKey }))),
    )
  }

  /** Lists the refunds of a payment, including those made in Stripe's dashboard. */
  listRefunds(paymentId: string): AsyncIterable<CardRefund> {
    return iterate(this.#stripe.refunds.list({ ...pageSize, payment_intent: paymentId }), readRefund)
  }

  listDisputes(paymentId: string): AsyncIterable<CardDispute> {
    return iterate(this.#stripe.disputes.list({ ...pageSize, payment_intent: paymentId }), readDispute)
  }

  /** Lists the refunds and disputes of the whole account. Unlike events, they are kept for more than 30 days. */
  async *listReturns(sinceMs: number): AsyncIterable<CardReturn> {
    const filter = { ...pageSize, ...since(sinceMs), expand: ['data.payment_intent'] }
    for (const kind of ['refunds', 'disputes'] as const)
      for await (const one of iterate<Stripe.Refund | Stripe.Dispute, Stripe.Refund | Stripe.Dispute>(
        this.#stripe[kind].list(filter),
        (item) => item,
      )) {
        const intent = one.payment_intent
        // Another program's charge may have no payment intent.
        if (!intent) continue
        const payment = typeof intent === 'string' ? await this.readPayment(intent) : readPayment(intent)
        yield one.object === 'refund'
          ? { payment, refund: readRefund(one) }
          : { payment, dispute: readDispute(one) }
      }
  }

  /** Lists what webhooks have reported or would have reported, the latest first. Stripe keeps events for 30 days. */
  async *listNotices(sinceMs: number): AsyncIterable<StripeNotice> {
    const events = this.#stripe.events.list({ ...pageSize, ...since(sinceMs), types: [...noticeTypes] })
    for await (const notice of iterate(events, readListedNotice)) if (notice !== undefined) yield notice
  }

  /** Registers a webhook for the events that Martillo uses. Stripe reveals its signing secret only now. */
  async addWebhook(url: string): Promise<{ id: string; secret: string }> {
    const { id, secret } = await call(
      this.#stripe.webhookEndpoints.create({
        url,
        description: 'Martillo',
        enabled_events: [...noticeTypes],
      }),
    )
    if (!secret) throw toCallError(new Error('the webhook has no secret'))
    return { id, secret }
  }

  async removeWebhooks(isUnwanted: (webhook: { id: string; url: string }) => boolean): Promise<void> {
    const { data } = await call(this.#stripe.webhookEndpoints.list(pageSize))
    for (const { id } of data.filter(isUnwanted)) await call(this.#stripe.webhookEndpoints.del(id))
  }

  /**
   * Checks a webhook's signature against its raw body. Returns `forged` if the signature is wrong or older than five minutes, and
   * `ignored` for an event that Martillo does not use.
   */
  readWebhook(body: Uint8Array, signature: string, secret: string): StripeNotice | 'forged' | 'ignored' {
    let event: Stripe.Event
    try {
      event = this.#stripe.webhooks.constructEvent(Buffer.from(body), signature, secret)
    } catch (error) {
      return error instanceof Stripe.errors.StripeSignatureVerificationError ? 'forged' : 'ignored'
    }
    return readNotice(event) ?? 'ignored'
  }
}

type HttpClient = NonNullable<Stripe.StripeConfig['httpClient']>

/** Puts every request under the rate limit, including the further pages of a list. */
function pace(client: HttpClient, limit: RateLimit, closed: AbortSignal): HttpClient {
  return {
    getClientName: () => client.getClientName(),
    async makeRequest(...request) {
      for (let sends = 1; await limit.acquire(closed); sends++) {
        const response = await client.makeRequest(...request)
        const isRefused = response.getStatusCode() === 429
        if (isRefused) limit.noteRefused()
        else limit.noteAccepted()
        if (!isRefused || sends === sendsMax) return response
        await response.toJSON().catch(() => undefined)
      }
      const reason = closed.aborted
        ? { code: 'unreachable', message: 'The connection to Stripe is closed.' }
        : { code: 'rate_limit', message: 'Stripe is limiting the rate of requests.' }
      throw new StripeCallError(reason, { retryable: true })
    },
  }
}

function accept(amount: number | AmountRefusal): number {
  if (typeof amount === 'number') return amount
  throw new StripeCallError({ code: amount, message: amountMessages[amount] }, { retryable: false })
}

async function call<Result>(request: Promise<Result>): Promise<Result> {
  try {
    return await request
  } catch (error) {
    throw toCallError(error)
  }
}

async function* iterate<Item, Result>(
  items: AsyncIterable<Item>,
  read: (item: Item) => Result,
): AsyncIterable<Result> {
  try {
    for await (const item of items) yield read(item)
  } catch (error) {
    throw toCallError(error)
  }
}

function toCallError(cause: unknown): StripeCallError {
  if (!(cause instanceof Stripe.errors.StripeError))
    return new StripeCallError(
      { code: 'unreadable_response', message: "Stripe's response could not be read." },
      { retryable: true, cause },
    )
  if (cause.detail instanceof StripeCallError) return cause.detail
  const status = cause.statusCode
  // Stripe's own message quotes part of the key.
  if (status === 401)
    return new StripeCallError(
      {
        code: 'key_refused',
        message: 'Stripe refused the secret key. Check MARTILLO_STRIPE_KEY, or Settings in the office.',
      },
      { retryable: true, status },
    )
  // A clash of idempotency keys means that an earlier request may have succeeded.
  const isRefusal = [400, 402, 404].includes(status ?? 0) && cause.rawType !== 'idempotency_error'
  const message = cause.message.replace(/\b[sr]k_[\w*.]+/g, '[key]')
  const reason = readReason({ ...cause, type: cause.rawType ?? 'unreachable', message })
  return new StripeCallError(reason, { retryable: !isRefusal || cause.code === 'rate_limit', status })
}
