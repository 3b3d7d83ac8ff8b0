/** Laws 1, 2 and 5: the money on invoices. */

import { sum, sumBy, uniq } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { sumDisputed } from './bills.ts'
import {
  isCarried,
  isLive,
  listAttempts,
  listNew,
  listPayments,
  parseDollars,
  type Scene,
  sumNet,
} from './episode.ts'
import { phrases } from './mail-kinds.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

const isFromStripe = ({ provider }: Json): boolean => provider === 'stripe'
const listReal = (invoices: readonly Json[]): Json[] =>
  listPayments(invoices).filter((one) => !isCarried(one))
const listOwn = (view: View, { bidderId }: Json): Json[] =>
  view.invoices.filter((one) => view.resolve(one.bidderId) === view.resolve(bidderId))

/** What Stripe holds for this story's guests: charges, less refunds and lost disputes. */
function sumAtStripe({ after, stripe }: Scene, payerId?: string): number {
  const charges = stripe.charges.filter(({ metadata }) =>
    payerId === undefined ? after.findSale(metadata.book_id) : metadata.buyer_id === payerId,
  )
  const lost = stripe.all('dispute').filter(({ status }) => status === 'lost')
  return sumBy(charges, ({ amount, id }) =>
    lost.some(({ payment_intent }) => payment_intent === id) ? 0 : amount - stripe.refunded(id),
  )
}

/** Whether everything that this invoice's payer has paid came through Stripe. A joined paddle brings its holder's money along. */
function hasOnlyCardMoney(view: View, invoice: Json): boolean {
  const family = view.listFamily(invoice.saleId, invoice.bidderId)
  const joined = view.invoices.filter(
    ({ bidderId, saleId }) => saleId === invoice.saleId && family.includes(bidderId),
  )
  const received = listReal([...listOwn(view, invoice), ...joined]).filter(({ kind }) => kind === 'payment')
  return received.length > 0 && received.every(isFromStripe)
}

/** Whether an invoice has got the payment of an order, which is either new or was waiting for that invoice. */
function booksOrderPayment({ after, before }: Scene): boolean {
  const countPaid = ({ orders }: View): number =>
    orders.filter(({ path }) => path.some(({ event }: Json) => event === 'PaymentTaken')).length
  return sumPrepaid(after) < sumPrepaid(before) || countPaid(after) > countPaid(before)
}

function* checkReceipts({ acts, after, before, mail, struck }: Scene): Generator<Verdict> {
  const earlier = before.invoices.flatMap(({ payments }) => payments)
  const isFresh = (one: Json): boolean => one.kind === 'payment' && listNew(earlier, [one]).length > 0
  const amount = sumNet(listReal(after.invoices)) - sumNet(listReal(before.invoices))
  const paid = after.invoices.filter((invoice) => listReal([invoice]).some(isFresh))
  const addresses = uniq(paid.map(({ bidderId }) => after.findAddress(bidderId, 'money')))
  const isPayment = acts.every(
    ({ name }) => /pay|card|charge|checkOut/i.test(name) && !/undo|move/i.test(name),
  )
  if (amount <= 0 || !isPayment) return
  const rule = 'a payment gets one receipt'
  if (struck) return yield exempt(rule, 'a fault struck')
  if (sumPrepaid(after) < sumPrepaid(before))
    return yield exempt(rule, "an order's earlier payment reaches the invoice too")
  if (addresses.length !== 1 || addresses[0] === undefined)
    return yield exempt(rule, 'the payers have several addresses, or none')

  const receipts = mail.filter(({ text, to }) => to === addresses[0] && phrases.payment.test(text))
  const stated = receipts.map(({ text }) => parseDollars(phrases.payment.exec(text)?.[1]))
  yield check(
    rule,
    sum(stated) === amount && (receipts.length === 1 || acts.some(({ name }) => name === 'chargeInvoices')),
    `${amount} was paid, and the receipts say [${stated}]`,
  )
  // A partner may pay the shared bill on their own phone.
  const { device } = acts.find(({ name }) => name === 'openCardCheckout') ?? {}
  const payer = device && after.findAddress(device.subject, 'money')
  if (payer)
    yield check(
      'a receipt goes to the person who paid',
      mail.some(({ text, to }) => to === payer && /received your payment/.test(text)),
      `${payer} paid ${amount}, and got no receipt`,
    )
  // A receipt shows no invoice of another person.
  for (const { balance, bidderId, id, number } of after.invoices)
    if (
      after.findAddress(bidderId, 'money') === addresses[0] &&
      balance < (before.findInvoice(id)?.balance ?? 0)
    )
      yield check(
        'a receipt names all that was paid',
        receipts.some(({ text }) => text.includes(number)),
        `${id} was paid too, and is on no receipt`,
      )
}

/** An order's payment waits for its invoice as a prepayment, and stays unapplied if its lot is voided first. */
const sumPrepaid = ({ realSales }: View): number =>
  sumBy(
    realSales.flatMap(({ buyers }) => buyers),
    ({ prepaid = 0, unapplied = 0 }) => prepaid + unapplied,
  )

function sumBooked(view: View): number {
  const unmatched = view.realSales
    .flatMap(({ problems }) => problems)
    .filter(({ kind }) => kind === 'unmatched')
  const entries = listReal(view.invoices).filter(
    ({ provider }) => provider === 'stripe' || provider === 'http',
  )
  return sumNet(entries) + sumBy(unmatched, ({ amount }) => amount) + sumPrepaid(view)
}

/** What the orders' own payment provider holds, without the auction whose invoices are not read. */
function sumAtProvider({ after, cast }: Scene): number {
  const done = after.providerCalls.filter(
    ({ answer, order }) => answer === 'done' && !cast.auctions.includes(order.auctionId),
  )
  const add = (wanted: string): number =>
    sumBy(done, ({ order, want }) => (want === wanted ? order.total : 0))
  return add('taking') - add('refunding')
}

function* checkDisputes({ after, stripe }: Scene): Generator<Verdict> {
  const open = stripe
    .all('dispute')
    .filter(
      ({ payment_intent, status }) =>
        status === 'needs_response' && after.findSale(stripe.get(payment_intent)['metadata'].book_id),
    )
  const atStripe = sumBy(open, ({ amount }) => amount)
  const booked = sumDisputed(after.invoices)
  yield check(
    'open disputes equal those at Stripe',
    booked === atStripe,
    `the books have ${booked}, and Stripe ${atStripe}`,
  )
}

export function* booksMatchWorld(scene: Scene): Generator<Verdict> {
  const { after, before, past } = scene
  // With `refunded`, staff report card money that they gave back in another way.
  const byHand = [...past, scene].filter(({ acts }) => acts.some(({ body }) => body.action === 'refunded'))
  const booked = sumBooked(after) + sumBy(byHand, (one) => sumBooked(one.before) - sumBooked(one.after))
  const { orderMode } = scene.stage.deployment
  if (orderMode === 'http')
    yield check(
      "the provider's money equals the books'",
      booked === sumAtProvider(scene),
      `the books hold ${booked}, and the provider ${sumAtProvider(scene)}`,
    )
  else if (orderMode !== 'staff')
    yield check(
      'card money equals that at Stripe',
      booked === sumAtStripe(scene),
      `the books hold ${booked}, and Stripe ${sumAtStripe(scene)}`,
    )
  // With `overpay`, staff report money that has already left in another way.
  const hasLeft = scene.acts.some(({ body }) => body?.overpay === true)
  for (const invoice of hasLeft ? [] : after.invoices)
    for (const entry of listNew(before.findInvoice(invoice.id)?.payments ?? [], invoice.payments))
      if (entry.method === 'card' && hasOnlyCardMoney(before, invoice))
        yield check(
          'a card refund reaches Stripe',
          isFromStripe(entry),
          `${invoice.id} shows ${entry.amount} refunded to the card, unknown to Stripe`,
        )
  yield* checkDisputes(scene)
  yield* checkReceipts(scene)
}

/** Net takings by method and day of receipt. */
function describeTakings({ invoices }: View): string {
  const name = ({ at, method, receivedOn }: Json): string =>
    `${method} ${receivedOn ?? new Date(at).toISOString().slice(0, 10)}`
  const real = listReal(invoices).filter(({ kind, method }) => kind === 'payment' && method !== 'deposit')
  const names = uniq(real.map(name)).sort()
  return names.map((one) => `${one}: ${sumNet(real.filter((entry) => name(entry) === one))}`).join(', ')
}

/** A refund in cash may outlive a payment that bounces, so it does not count. Money that was only passed on cannot. */
const sumHeld = (invoice: Json): number =>
  sumNet(
    listPayments([invoice]).filter((one) => one.kind === 'payment' || isCarried(one) || isFromStripe(one)),
  )

/** What the story itself has refunded of this invoice's money in Stripe's dashboard, less what it has had staff decide. */
function sumUndecidedRefunds(scene: Scene, { id }: Json): number {
  let undecided = 0
  for (const { acts, after, before } of [...scene.past, scene]) {
    const earlier = before.findInvoice(id)
    if (earlier === undefined) continue

    const entered = listNew(earlier.payments, after.findInvoice(id).payments)
    const problems = before.findSale(earlier.saleId)?.problems ?? []
    for (const { body, name, path } of acts) {
      if (name === 'refundAtStripe' && entered.some(isFromStripe)) undecided += body.amount
      const decided = problems.find((one) => path.includes(`/${encodeURIComponent(one.id)}/resolution`))
      if (decided?.kind === 'outside_refund' && decided.invoiceId === id)
        undecided = Math.max(0, undecided - decided.amount)
    }
  }
  return undecided
}

export function* moneyKeepsOrigin(scene: Scene): Generator<Verdict> {
  const { acts, after, before, struck } = scene
  const movesMoney = acts.some(
    ({ body, name }) => body.amount || /undo|card|charge|problem|advice/i.test(name),
  )
  if (!movesMoney && !struck && !booksOrderPayment(scene))
    yield check(
      'moved money keeps its method and date',
      describeTakings(before) === describeTakings(after),
      `[${describeTakings(before)}] became [${describeTakings(after)}]`,
    )
  for (const invoice of after.invoices) {
    const held = sumHeld(invoice)
    const passedOn = invoice.payments.some((one: Json) => one.kind === 'refund' && isCarried(one))
    // A set-off stands until staff have decided about a refund from Stripe's dashboard (CUSTOMER10).
    const rule = 'money that is taken back leaves the invoice that it moved to'
    if (!passedOn) continue
    if (held < 0 && held + sumUndecidedRefunds(scene, invoice) >= 0)
      yield exempt(rule, "staff have not decided about a refund from Stripe's dashboard")
    else yield check(rule, held >= 0, `${invoice.id} has passed on ${-held} more than it holds`)
  }
  const methods = uniq(listReal(after.invoices).map(({ method }) => `"${method}"`))
  for (const { funds, id, paid, payments, refunded } of after.invoices) {
    const isMoved =
      paid > refunded && payments.some(({ kind, method }: Json) => kind === 'payment' && method === 'credit')
    const hasSetOff = after.invoices.some((one) =>
      one.payments.some(({ method }: Json) => method === 'set_off'),
    )
    if (isMoved && !hasSetOff)
      yield check(
        'moved money shows how it was paid',
        methods.some((method) => JSON.stringify([payments, funds]).includes(method)),
        `${id} holds money that was paid by ${methods}, and names no method`,
      )
  }
  // An injected fault may cost the request.
  if (!struck) yield* checkCardRefunds(scene)
}

function* checkCardRefunds(scene: Scene): Generator<Verdict> {
  const { before } = scene
  for (const { actor, body, code = '', path } of listAttempts(scene, 'recordRefund')) {
    const invoice = before.findInvoice(
      decodeURIComponent(/^\/invoices\/(.*)\/refunds$/.exec(path)?.[1] ?? ''),
    )
    const isDue = invoice !== undefined && body.amount <= -invoice.balance && body.paymentId === undefined
    const charges = invoice && listReal(listOwn(before, invoice)).filter(({ kind }) => kind === 'payment')
    const isHeld = isDue && charges.length === 1 && body.amount <= sumAtStripe(scene, invoice.bidderId)
    const isWellFormed = !code.startsWith('field_invalid')
    const isDisputed = code.endsWith('This charge is disputed.')
    if (
      isHeld &&
      isWellFormed &&
      !isDisputed &&
      actor === 'olga' &&
      body.method === 'card' &&
      hasOnlyCardMoney(before, invoice)
    )
      yield check(
        'card money can go back to its card',
        code === '',
        `refunding ${body.amount} that is due on ${invoice.id} got ${code}`,
      )
  }
}

export function* paidMeansPaid({ after }: Scene): Generator<Verdict> {
  const isPaid = (invoice: Json): boolean =>
    invoice !== undefined && invoice.balance <= 0 && invoice.paid > invoice.refunded && !invoice.writtenOff
  for (const invoice of after.invoices)
    if (invoice.status === 'paid')
      yield check(
        'a paid invoice holds money',
        isPaid(invoice),
        `${invoice.id} is paid with ${invoice.paid - invoice.refunded}`,
      )
  for (const lot of after.realSales.flatMap(({ statements }) => statements.flatMap(({ lots }) => lots))) {
    const purchase = after.purchases.find((one) => one.id === lot.purchaseId && isLive(one))
    if (lot.isPaid)
      yield check(
        "a consignor's paid lot was paid for",
        Boolean(purchase?.prepaid) || isPaid(after.findInvoice(purchase?.invoiceId)),
        `the statement calls ${lot.auctionId} paid, and its invoice holds no money`,
      )
  }
}
