/**
 * A stateful stand-in for Stripe on loopback: the API with idempotency keys, Checkout pages for a browser, and signed webhooks.
 *
 * With `mockUrl`, every API request is also sent to stripe-mock, which checks it against Stripe's OpenAPI description.
 */
import { createHmac } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { type Json, Refusal, StripeAccount } from './account.ts'

export interface StripeRequest {
  readonly method: string
  readonly path: string
  readonly form: Json
  readonly key: string | undefined
}

/**
 * A status fails the request before it has any effect. `lost` carries it out and drops the connection. `stored 500` is kept under
 * the idempotency key and replayed, and `stored 500 after` also carries the request out.
 */
type Fault = 429 | 500 | 'lost' | 'stored 500' | 'stored 500 after' | undefined

const lists: Json = {
  payment_intents: 'payment_intent',
  payment_methods: 'payment_method',
  refunds: 'refund',
  disputes: 'dispute',
  events: 'event',
  webhook_endpoints: 'webhook_endpoint',
}

export class FakeStripe extends StripeAccount {
  url = ''
  /** Further requests within a second get 429. Stripe allows 25 in test mode and 100 in live mode. */
  requestsPerSecond = Number.POSITIVE_INFINITY
  /** Requests that exceeded `requestsPerSecond`. */
  rateLimited = 0
  #acceptedAtMs: number[] = []
  readonly webhookSecret = 'whsec_martillo_test'
  /** Where events are sent as they happen. Leave it unset to lose them, or to `deliver` them yourself. */
  webhookUrl: string | undefined
  mockUrl: string | undefined
  /** What a restricted key may not do, matched against `POST /v1/refunds` and the like. */
  forbidden: RegExp | undefined
  /** The requests that stripe-mock refused, with its reason. */
  readonly invalid: string[] = []
  readonly requests: StripeRequest[] = []
  /** Runs before a request is carried out. Return a promise that never settles to hang. */
  before: (request: StripeRequest) => Fault | Promise<Fault> = () => undefined
  /** Runs between carrying out a request and responding, which is the worst moment to kill the caller. */
  after: (request: StripeRequest) => unknown = () => undefined
  /** Clear it to act as if a day had passed. */
  readonly idempotencyKeys = new Map<string, { request: string; status: number; body: string }>()
  readonly #server: Server = createServer((request, response) => {
    this.#serve(request, response).catch(() => response.destroy())
  })

  get key(): string {
    return `sk_${this.livemode ? 'live' : 'test'}_martillo`
  }

  /** Switches to the account's live mode, which has another key and none of the test objects. */
  goLive(): void {
    this.livemode = true
    this.forgetAll()
    this.idempotencyKeys.clear()
  }

  static async start({ livemode = false } = {}): Promise<FakeStripe> {
    const fake = Object.assign(new FakeStripe(), { livemode })
    await new Promise<void>((resolve) => fake.#server.listen(0, '127.0.0.1', resolve))
    fake.url = `http://127.0.0.1:${(fake.#server.address() as AddressInfo).port}`
    fake.onEvent = (event) => {
      if (fake.webhookUrl !== undefined) fake.deliver(event, fake.webhookUrl).catch(() => {})
    }
    return fake
  }

  close(): void {
    this.#server.closeAllConnections()
    this.#server.close()
  }

  sign(body: string, secret = this.webhookSecret, atMs = Date.now()): string {
    const seconds = Math.floor(atMs / 1_000)
    return `t=${seconds},v1=${createHmac('sha256', secret).update(`${seconds}.${body}`).digest('hex')}`
  }

  /** Sends an event as a webhook, and returns the response's status. */
  async deliver(event: Json, url: string, secret = this.webhookSecret): Promise<number> {
    const body = JSON.stringify(event, undefined, 2)
    const headers = {
      'content-type': 'application/json; charset=utf-8',
      'stripe-signature': this.sign(body, secret),
    }
    const response = await fetch(url, { method: 'POST', headers, body })
    await response.arrayBuffer()
    return response.status
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname: path, search } = new URL(incoming.url ?? '', this.url)
    const { method = 'GET', headers } = incoming
    const body = await text(incoming)
    const form = parseForm(method === 'GET' ? search : body)
    if (!path.startsWith('/v1/')) return this.#servePage(method, path, form, response)
    const send = (status: number, json: string): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(json)
    const fail = (status: number, message: string): void =>
      send(status, JSON.stringify({ error: { type: 'api_error', message } }))
    if (headers.authorization !== `Bearer ${this.key}`)
      return fail(401, `Invalid key: ${headers.authorization}`)
    const request = { method, path, form, key: headers['idempotency-key'] as string | undefined }
    this.requests.push(request)
    if (!this.#admit()) return fail(429, 'Too many requests.')
    if (this.forbidden?.test(`${method} ${path}`))
      return fail(403, `The key ${this.key} does not have the required permissions.`)
    if (method === 'POST' && body === '' && /^\/v1\/(checkout\/)?(?!customers)\w+$/.test(path))
      return fail(400, 'A required parameter is missing.')
    await this.#validate(method, path + search, body)
    const fault = await this.before(request)
    if (typeof fault === 'number') return fail(fault, 'Try again later.')
    const result = this.#runOnce(request, fault)
    await this.after(request)
    if (fault === 'lost') response.destroy()
    else send(result.status, result.body)
  }

  #admit(): boolean {
    this.#acceptedAtMs = this.#acceptedAtMs.filter((atMs) => atMs > Date.now() - 1_000)
    const isAdmitted = this.#acceptedAtMs.length < this.requestsPerSecond
    if (isAdmitted) this.#acceptedAtMs.push(Date.now())
    else this.rateLimited++
    return isAdmitted
  }

  async #validate(method: string, target: string, body: string): Promise<void> {
    if (this.mockUrl === undefined) return
    const headers = {
      authorization: 'Bearer sk_test_martillo',
      'content-type': 'application/x-www-form-urlencoded',
    }
    const response = await fetch(this.mockUrl + target, {
      method,
      headers,
      ...(method === 'POST' && { body }),
    })
    const answer = await response.text()
    if (!response.ok) this.invalid.push(`${method} ${target}: ${answer}`)
  }

  #runOnce({ form, key, method, path }: StripeRequest, fault: Fault): { status: number; body: string } {
    const request = JSON.stringify([path, form])
    const known = key === undefined ? undefined : this.idempotencyKeys.get(key)
    if (known?.request === request) return known
    if (known !== undefined) {
      const error = { type: 'idempotency_error', message: 'This key was used with other parameters.' }
      return { status: 400, body: JSON.stringify({ error }) }
    }
    const failure = new Refusal(500, { type: 'api_error', message: 'An unknown error occurred.' })
    let result: { status: number; body: string }
    try {
      if (fault === 'stored 500') throw failure
      result = { status: 200, body: JSON.stringify(this.#run(method, path.slice('/v1/'.length), form)) }
      if (fault === 'stored 500 after') throw failure
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      result = { status: error.status, body: JSON.stringify(error.body) }
    }
    if (key !== undefined) this.idempotencyKeys.set(key, { request, ...result })
    return result
  }

  #run(method: string, path: string, form: Json): Json {
    const [kind = '', id, action] = path.replace('checkout/', '').split('/')
    if (kind === 'account')
      return { id: 'acct_1', charges_enabled: this.isActivated, default_currency: 'usd' }
    if (id === 'search') {
      const buyerId = /:'(.*)'$/.exec(form['query'])?.[1]?.replace(/\\(.)/g, '$1')
      const data = this.all('customer').filter(({ metadata }) => metadata.buyer_id === buyerId)
      return { object: 'search_result', data, has_more: false }
    }
    if (id !== undefined && action === 'expire') return this.expireSession(id)
    if (method === 'POST' && id !== undefined) return Object.assign(this.get(id), form)
    if (method === 'GET') return id === undefined ? this.#list(lists[kind], form) : this.get(id)
    if (method === 'DELETE') return Object.assign(this.get(id ?? ''), { object: 'deleted', deleted: true })
    if (kind === 'webhook_endpoints')
      return { ...this.add('we', 'webhook_endpoint', form), secret: this.webhookSecret }
    if (kind === 'sessions') return this.openSession(form, this.url)
    if (kind === 'payment_intents') return this.chargeOffSession(form)
    if (kind === 'refunds') return this.refund(form)
    if (kind === 'customers') return this.add('cus', 'customer', form)
    throw new Refusal(404, { message: `The fake has no ${method} ${path}.` })
  }

  #list(object: string, form: Json): Json {
    if (form['customer']) this.get(form['customer'])
    const matching = this.all(object)
      .reverse()
      .filter((one) =>
        ['customer', 'payment_intent', 'type'].every((name) => !form[name] || one[name] === form[name]),
      )
      .filter(({ created }) => created >= Number(form['created']?.gte ?? 0))
      .filter(({ type }) => !form['types'] || Object.values(form['types']).includes(type))
    const from = matching.findIndex(({ id }) => id === form['starting_after']) + 1
    const to = from + Number(form['limit'] ?? 10)
    const expands = Object.values(form['expand'] ?? {}).includes('data.payment_intent')
    const data = matching
      .slice(from, to)
      .map((one) => (expands ? { ...one, payment_intent: this.get(one['payment_intent']) } : one))
    return { object: 'list', data, has_more: to < matching.length }
  }

  #servePage(method: string, path: string, form: Json, response: ServerResponse): void {
    let problem = ''
    let title = 'Save a card'
    try {
      const session = this.get(path.slice('/pay/'.length))
      if (session['mode'] === 'payment') title = `Pay ${session['amount_total']} ${session['currency']}`
      if (method === 'POST') {
        this.submitPage(session['id'], form['number'].replaceAll(' ', ''))
        const location = session['success_url'].replace('{CHECKOUT_SESSION_ID}', session['id'])
        return void response.writeHead(303, { location }).end()
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      problem = error.message.replace(/[<&]/g, '')
    }
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(
      `<!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><title>Fake Stripe</title>
       <h1>${title}</h1><p role="alert">${problem}</p>
       <form method="post"><label>Card number <input name="number"></label> <button>Submit</button></form>`,
    )
  }
}

/** Reads `a[b][0]=c` into nested objects. */
function parseForm(encoded: string): Json {
  const form: Json = {}
  for (const [name, value] of new URLSearchParams(encoded)) {
    const parts = name.replaceAll(']', '').split('[')
    let target = form
    for (const part of parts.slice(0, -1)) {
      target[part] ??= {}
      target = target[part]
    }
    target[parts.at(-1) as string] = value
  }
  return form
}
