/** What banks and Stripe's dashboard do to a payment, and what people do when they follow the figures on their screens. */
import { until } from '../../support/until.ts'
import { findAsked } from '../laws/reading.ts'
import type { Json } from '../steps.ts'
import type { Move } from './moves.ts'
import type { Play, Stage } from './stage.ts'

/** The guest's latest card payment that has money left. */
function findCharge({ cast, deployment }: Stage, { guest }: Move): Json {
  const { stripe } = deployment.services
  return stripe.charges.findLast(
    ({ amount, id, metadata }) =>
      metadata.buyer_id === cast.findId(guest) &&
      stripe.refunded(id) < amount &&
      !stripe.all('dispute').some(({ payment_intent }) => payment_intent === id),
  )
}

function findOpenDispute({ cast, deployment }: Stage, { guest }: Move): Json {
  const { stripe } = deployment.services
  return stripe
    .all('dispute')
    .findLast(
      ({ payment_intent, status }) =>
        status === 'needs_response' && stripe.get(payment_intent)['metadata'].buyer_id === cast.findId(guest),
    )
}

/** Stripe lets a bank dispute a refunded payment too, but this stand-in would then take back all of it. */
function startDispute(stage: Stage, move: Move): Json {
  const { stripe } = stage.deployment.services
  const charge = findCharge(stage, move)
  return charge === undefined || stripe.refunded(charge.id) > 0 ? undefined : stripe.dispute(charge.id)
}

const sendLetters =
  (kind: string): Play =>
  async (stage, { sale }) => {
    const path = `/sales/${stage.cast.findId(sale)}/letters/${kind}/send`
    await stage.act('olga', 'sendLetters', path, { again: true })
  }

export const moneyPlays = {
  async refundAtStripe(stage, move) {
    const { stripe } = stage.deployment.services
    const charge = findCharge(stage, move)
    if (charge === undefined) return
    const amount = Math.ceil((charge.amount - stripe.refunded(charge.id)) / (1 + (move.seed % 2)))
    stripe.refund({ payment_intent: charge.id, amount })
    stage.note(undefined, 'refundAtStripe', `Stripe's dashboard refunds ${move.guest}`, { amount })
  },

  async failRefund(stage, { guest }) {
    const { stripe } = stage.deployment.services
    const isOwn = ({ payment_intent }: Json): boolean =>
      stripe.get(payment_intent)['metadata'].buyer_id === stage.cast.findId(guest)
    const refund: Json = stripe.all('refund').findLast((one) => one['status'] === 'succeeded' && isOwn(one))
    if (refund === undefined) return
    stripe.failRefund(refund.id)
    stage.note(undefined, 'failRefund', `The bank returns a refund to ${guest}`, { amount: refund.amount })
  },

  async openDispute(stage, move) {
    const { amount } = startDispute(stage, move) ?? {}
    if (amount !== undefined)
      stage.note(undefined, 'openDispute', `${move.guest} disputes a payment`, { amount })
  },

  async winDispute(stage, move) {
    const dispute = findOpenDispute(stage, move)
    if (dispute === undefined) return
    stage.deployment.services.stripe.closeDispute(dispute.id, 'won')
    stage.note(undefined, 'winDispute', `The bank rejects the dispute of ${move.guest}`)
  },

  async loseDispute(stage, move) {
    const dispute = findOpenDispute(stage, move) ?? startDispute(stage, move)
    if (dispute === undefined) return
    stage.deployment.services.stripe.closeDispute(dispute.id, 'lost')
    stage.note(undefined, 'loseDispute', `The bank takes back the payment of ${move.guest}`, {
      amount: dispute.amount,
    })
  },

  /** Takes one of the actions that the list of payment problems offers. */
  async followAdvice(stage, move, view) {
    const { random } = stage.drawValues(move, view)
    const problem = view.findSale(stage.cast.findId(move.sale))?.problems.at(-1)
    if (!problem?.actions.length) return
    const action = random.chance(0.6) ? problem.actions[0] : random.pick(problem.actions)
    const path = `/payment-problems/${encodeURIComponent(problem.id)}/resolution`
    await stage.act('olga', 'followAdvice', path, { action })
    // A refund goes to Stripe in the background, and is listed as a problem until then.
    await until('the refund', async () => {
      const { problems } = (await stage.deployment.read(`/sales/${problem.bookId}/payment-problems`)).body
      return action !== 'refund' || problems.every(({ kind }: Json) => kind !== 'refund_pending')
    })
  },

  /** Presses "Pay" under "My bids". */
  async payOwnBill(stage, { guest, sale }) {
    const { cast, deployment } = stage
    const saleId = cast.findId(sale)
    const { bills = [] } = (await stage.send(guest, 'GET', `/buyers/${cast.findId(guest)}/bills`)).body
    const { balance, card } = bills.find(({ id }: Json) => id === saleId) ?? {}
    if (card !== 'offered') return
    const { invoiceId } =
      (await stage.act(guest, 'checkOut', `/sales/${saleId}/self-checkout`, { balance })) ?? {}
    if (invoiceId === undefined) return

    const path = `/invoices/${encodeURIComponent(invoiceId)}`
    const page = await stage.act(guest, 'openCardCheckout', `${path}/card-checkout`, { wholeBill: true })
    if (page === undefined) return
    const { amount_total: amount } = deployment.services.stripe.submitPage(
      page.url,
      cast.listSecrets(guest).card,
    )
    await stage.send(guest, 'POST', `${path}/card-check`, {})
    stage.note(guest, 'payOwnBill', "(Stripe's page)", { shown: balance, amount })
  },

  /** Opens any pay link that the guest was ever mailed for this sale, and presses its button. */
  async payFromMail(stage, move, view) {
    const { cast, deployment } = stage
    const { mail, stripe } = deployment.services
    const { email } = cast.describe(move.guest)
    const paths = mail.messages
      .filter(({ to }) => to === email)
      .flatMap(({ text }) => text.match(/\/pay\/\S+/g) ?? [])
      .filter((path) => path.includes(cast.findId(move.sale)))
    if (paths.length === 0) return
    const path = stage.drawValues(move, view).random.pick(paths)
    const { body: html } = await stage.send(undefined, 'GET', path)
    const [form, query = ''] = /<form method="post"(?: action="(.*?)")?>/.exec(html) ?? []
    if (form === undefined) return

    const { location = '' } = await stage.send(undefined, 'POST', path + query)
    if (!location.startsWith(stripe.url)) return stage.note(move.guest, 'payFromMail', path, { location })
    const { amount_total: amount } = stripe.submitPage(location, cast.listSecrets(move.guest).card)
    await stage.send(undefined, 'GET', `${path}?check`)
    stage.note(move.guest, 'payFromMail', path, { shown: findAsked(html), amount })
  },

  /** A partner pays half of a shared invoice with their own card. */
  async payShare(stage, { guest, other, sale }, view) {
    const { cast, deployment } = stage
    const saleId = cast.findId(sale)
    const partner = [guest, other].find((name) => view.findPaddle(saleId, cast.findId(name))?.linkedTo)
    if (partner === undefined) return
    const holderId = view.findPayer(saleId, cast.findId(partner))
    const invoice = view
      .findSale(saleId)
      ?.invoices.find(({ balance, bidderId }) => bidderId === holderId && balance > 0)
    if (invoice === undefined) return

    const path = `/invoices/${encodeURIComponent(invoice.id)}`
    const amount = Math.ceil(invoice.balance / 2)
    const page = await stage.act(partner, 'openCardCheckout', `${path}/card-checkout`, { amount })
    if (page === undefined) return
    deployment.services.stripe.submitPage(page.url, cast.listSecrets(partner).card)
    await stage.send(partner, 'POST', `${path}/card-check`, {})
  },

  /** The deposit covers either a part of one lot, or more than the guest will buy. */
  async payDeposit(stage, { guest, sale, seed }) {
    const { cast } = stage
    const amount = seed % 2 === 0 ? 50_000 : 5_000
    const body = { bidderId: cast.findId(guest), kind: 'received', amount, reference: `deposit-${seed}` }
    await stage.act('olga', 'recordDeposit', `/sales/${cast.findId(sale)}/deposits`, body)
  },

  /** Calls off the rest of the sale, and pays back the deposits that the checkout list then shows. */
  async returnDeposits(stage, { sale }, view) {
    const { id, lots = [], paddles = [] } = view.findSale(stage.cast.findId(sale)) ?? {}
    if (paddles.some(({ deposit }) => deposit > 0) && lots.some(({ status }) => status === 'scheduled'))
      await stage.act('olga', 'closeSale', `/sales/${id}/close`, {
        withdraw: true,
        reason: 'A storm',
        unlessReconnecting: false,
      })
    const { deposits } = (await stage.deployment.read(`/sales/${id}/checkout`)).body
    if (deposits !== undefined)
      await stage.act('olga', 'returnDeposits', `/sales/${id}/deposit-refunds`, { amount: deposits.total })
  },

  /** The cashier takes the amount that the checkout list shows. */
  async payAtDesk(stage, { guest, sale }, view) {
    const saleId = stage.cast.findId(sale)
    const buyer = view.findSale(saleId)?.buyers.find(({ bidderId }) => bidderId === stage.cast.findId(guest))
    if (buyer === undefined || buyer.balance <= 0) return
    await stage.act('olga', 'issueInvoices', `/sales/${saleId}/invoices`, { bidderId: buyer.bidderId })
    const body = { bidderId: buyer.bidderId, amount: buyer.balance, balance: buyer.balance, method: 'cash' }
    await stage.act('olga', 'payAtDesk', `/sales/${saleId}/payments`, body)
  },

  /** At the gala's desk, its cashier takes cash for an invoice of the gala or of a single item. */
  async payCashier(stage, { guest, sale }, view) {
    const { cast } = stage
    const guestId = cast.findId(guest)
    const galaId = cast.findId('gala')
    const invoice = view
      .findSale(cast.findId(sale))
      ?.invoices.find(({ balance, bidderId }) => bidderId === guestId && balance > 0)
    if (invoice === undefined || !(sale === 'gala' || cast.singleItems.has(invoice.saleId))) return
    const { permissions = [] } = (await stage.send('carl', 'GET', `/sales/${galaId}`)).body
    if (!permissions.includes('payments.record') || !view.isApproved(galaId, guestId)) return

    const body = { amount: invoice.balance, balance: invoice.balance, method: 'cash' }
    await stage.act('carl', 'payCashier', `/invoices/${encodeURIComponent(invoice.id)}/payments`, body)
  },

  remind: sendLetters('reminder'),
  thank: sendLetters('buyers'),
} satisfies Record<string, Play>
