/** The state and rules of a fake Stripe account. It shares no code with the product, and keeps amounts in Stripe's units. */

/** Stripe's own test card numbers, which choose the outcome of a charge. `slow` is ours: it stays `processing` until `finish`. */
export const testCards = {
  works: '4242424242424242',
  declined: '4000000000000341',
  needs3ds: '4000002760003184',
  slow: '4000000000000077',
} as const

/** Stripe's test IBAN. A Checkout page takes it unless it allows only other methods. A payment stays `processing` until `finish`. */
export const testDebit = 'DE89370400440532013000'

// biome-ignore lint/suspicious/noExplicitAny: Stripe's objects and forms are free JSON here
export type Json = Record<string, any>

export class Refusal extends Error {
  readonly status: number
  readonly body: Json
  constructor(status: number, error: Json) {
    super(error['message'])
    this.status = status
    this.body = { error: { type: 'invalid_request_error', ...error } }
  }
}

const now = (): number => Math.floor(Date.now() / 1_000)

export class StripeAccount {
  readonly #objects = new Map<string, Json>()
  #added = 0
  livemode = false
  /** As on some new accounts. A Checkout page must then opt out. */
  hasManagedPayments = false
  /** An account that is not activated takes no live payments. */
  isActivated = true
  onEvent: (event: Json) => void = () => {}

  /** All objects of a type, such as `payment_intent`, oldest first. */
  all(object: string): Json[] {
    return [...this.#objects.values()].filter((one) => one['object'] === object)
  }

  /** The payments that took money. */
  get charges(): Json[] {
    return this.all('payment_intent').filter(({ status }) => status === 'succeeded')
  }

  get(id: string): Json {
    const found = this.#objects.get(id)
    if (found === undefined)
      throw new Refusal(404, { code: 'resource_missing', message: `No such object: ${id}` })
    return found
  }

  add(prefix: string, object: string, fields: Json): Json {
    const made = {
      id: `${prefix}_${++this.#added}`,
      object,
      created: now(),
      metadata: {},
      livemode: this.livemode,
      ...fields,
    }
    this.#objects.set(made.id, made)
    return made
  }

  /** Acts as if the key now belonged to another account. */
  forgetAll(): void {
    this.#objects.clear()
  }

  /** Acts as if 30 days had passed, after which Stripe no longer lists an event. */
  expireEvents(): void {
    for (const { id } of this.all('event')) this.#objects.delete(id)
  }

  #emit(type: string, object: Json): void {
    this.onEvent(this.add('evt', 'event', { type, data: { object: structuredClone(object) } }))
  }

  /** A customer with a default card, as an operator would create in the dashboard. */
  addCustomer(buyerId: string, number?: string): Json {
    const customer = this.add('cus', 'customer', { metadata: { buyer_id: buyerId } })
    const card = number === undefined ? undefined : this.#addCard(number, customer['id'])
    return Object.assign(customer, { invoice_settings: { default_payment_method: card?.['id'] ?? null } })
  }

  #addCard(number: string, customer: string | null): Json {
    if (number === testDebit)
      return this.add('pm', 'payment_method', { type: 'sepa_debit', customer, number })
    const card = { brand: 'visa', last4: number.slice(-4) }
    return this.add('pm', 'payment_method', { type: 'card', card, customer, number })
  }

  openSession(form: Json, origin: string): Json {
    if (this.livemode && !this.isActivated)
      throw new Refusal(400, { message: 'Your account cannot currently make live charges.' })
    if (this.hasManagedPayments && form['managed_payments']?.enabled !== 'false')
      throw new Refusal(400, { message: 'This page is not supported with Managed Payments.' })
    if (form['customer'] !== undefined) this.get(form['customer'])
    const price = form['line_items']?.[0].price_data
    if (price !== undefined) checkAmount(Number(price.unit_amount), price.currency)
    const session = this.add('cs', 'checkout.session', {
      ...form,
      status: 'open',
      payment_status: 'unpaid',
      amount_total: price && Number(price.unit_amount),
      currency: price?.currency ?? form['currency'],
      expires_at: now() + 86_400,
    })
    return Object.assign(session, { url: `${origin}/pay/${session['id']}` })
  }

  expireSession(id: string): Json {
    const session = this.#getOpenSession(id)
    Object.assign(session, { status: 'expired', url: null })
    this.#emit('checkout.session.expired', session)
    return session
  }

  #getOpenSession(id: string): Json {
    const session = this.get(id)
    if (session['status'] !== 'open') throw new Refusal(400, { message: 'This page is no longer open.' })
    return session
  }

  /** The buyer submits a Checkout page, given by id or address. Throws a `Refusal` if the card is declined. */
  submitPage(page: string, number: string = testCards.works): Json {
    const session = this.#getOpenSession(page.split('/').at(-1) as string)
    const { amount_total: amount, currency, customer = null } = session
    const allowed = session['allowed_payment_method_types']
    if (allowed && !Object.values(allowed).includes(number === testDebit ? 'sepa_debit' : 'card'))
      throw new Refusal(400, { message: 'This page does not offer this payment method.' })
    const payment_method = this.#addCard(number, customer)['id']
    if (session['mode'] === 'setup')
      session['setup_intent'] = this.add('seti', 'setup_intent', { status: 'succeeded', payment_method })[
        'id'
      ]
    else {
      const fields = { ...session['payment_intent_data'], amount, currency, customer }
      session['payment_intent'] ??= this.add('pi', 'payment_intent', fields)['id']
      const intent = this.#confirm(
        Object.assign(this.get(session['payment_intent']), { payment_method }),
        true,
      )
      if (intent['status'] === 'succeeded') session['payment_status'] = 'paid'
    }
    Object.assign(session, { status: 'complete', url: null })
    this.#emit('checkout.session.completed', session)
    return session
  }

  chargeOffSession(form: Json): Json {
    const amount = Number(form['amount'])
    checkAmount(amount, form['currency'])
    if (this.get(form['payment_method'])['customer'] !== form['customer'])
      throw new Refusal(400, { message: 'The payment method does not belong to this customer.' })
    return this.#confirm(this.add('pi', 'payment_intent', { ...form, amount }), false)
  }

  #confirm(intent: Json, isBuyerPresent: boolean): Json {
    const { number } = this.get(intent['payment_method'])
    if (number === testCards.slow || number === testDebit) {
      this.#emit('payment_intent.processing', Object.assign(intent, { status: 'processing' }))
      return intent
    }
    const needsBuyer = number === testCards.needs3ds && !isBuyerPresent
    const declineCode = number === testCards.declined ? 'insufficient_funds' : undefined
    this.finish(intent['id'], needsBuyer ? 'authentication_required' : declineCode)
    if (intent['status'] === 'succeeded') return intent
    throw new Refusal(402, { ...intent['last_payment_error'], payment_intent: structuredClone(intent) })
  }

  /** The bank decides a payment. With a decline code, it fails. */
  finish(id: string, declineCode?: string): void {
    const intent = this.get(id)
    if (declineCode === undefined) {
      Object.assign(intent, {
        status: 'succeeded',
        amount_received: intent['amount'],
        last_payment_error: null,
      })
      this.#emit('payment_intent.succeeded', intent)
      return
    }
    const needsBuyer = declineCode === 'authentication_required'
    const error = {
      type: 'card_error',
      code: needsBuyer ? declineCode : 'card_declined',
      decline_code: declineCode,
      message: needsBuyer ? 'This card needs authentication.' : 'This card has insufficient funds.',
    }
    Object.assign(intent, { status: 'requires_payment_method', last_payment_error: error })
    this.#emit('payment_intent.payment_failed', intent)
  }

  /** The part of a payment that has been refunded, without failed refunds. */
  refunded(paymentId: string): number {
    return this.all('refund')
      .filter(({ payment_intent, status }) => payment_intent === paymentId && status !== 'failed')
      .reduce((sum, { amount }) => sum + amount, 0)
  }

  /** Called by the API, or by a test that plays the dashboard. */
  refund(form: Json): Json {
    const { amount: paid, currency, id, status } = this.get(form['payment_intent'])
    const left = status === 'succeeded' ? paid - this.refunded(id) : 0
    const amount = Number(form['amount'] ?? left)
    if (this.all('dispute').some(({ payment_intent, status }) => payment_intent === id && status !== 'won'))
      throw new Refusal(400, { code: 'charge_disputed', message: 'This charge is disputed.' })
    if (left === 0)
      throw new Refusal(400, { code: 'charge_already_refunded', message: 'Nothing is left to refund.' })
    if (amount > left)
      throw new Refusal(400, { code: 'amount_too_large', message: 'The refund exceeds the charge.' })
    const refund = this.add('re', 'refund', { status: 'succeeded', ...form, amount, currency })
    this.#emit('refund.created', refund)
    return refund
  }

  failRefund(id: string): void {
    const failure = { status: 'failed', failure_reason: 'expired_or_canceled_card' }
    this.#emit('refund.failed', Object.assign(this.get(id), failure))
  }

  dispute(paymentId: string): Json {
    const { amount, currency } = this.get(paymentId)
    const dispute = this.add('dp', 'dispute', {
      payment_intent: paymentId,
      amount,
      currency,
      reason: 'fraudulent',
      status: 'needs_response',
      evidence_details: { due_by: now() + 7 * 86_400 },
    })
    this.#emit('charge.dispute.created', dispute)
    return dispute
  }

  closeDispute(id: string, status: 'won' | 'lost' | 'prevented'): void {
    this.#emit('charge.dispute.closed', Object.assign(this.get(id), { status }))
  }
}

function checkAmount(amount: number, currency: string): void {
  const step = { isk: 100, ugx: 100, bhd: 10, jod: 10, kwd: 10, omr: 10, tnd: 10 }[currency] ?? 1
  if (amount % step !== 0) throw new Refusal(400, { message: `The amount must be a multiple of ${step}.` })
  if (amount < 30) throw new Refusal(400, { code: 'amount_too_small', message: 'The amount is too small.' })
  if (amount >= (currency === 'usd' ? 1e8 : 1e12))
    throw new Refusal(400, { code: 'amount_too_large', message: 'The amount is too large.' })
}
