/**
 * HTTP handlers that record, undo and move the payments and refunds of buyers.
 *
 * Source: docs/reference/billing.md.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import type {
  AccountPaidBody,
  InvoiceBody,
  PaymentBody,
  PaymentRecordedBody,
} from '../../../protocol/office/billing/invoices.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import { formatLocalTime, parseLocalTime } from '../../../protocol/values/local-time.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  type Cluster,
  type Command,
  type Rejected,
  type Reply,
  reads,
} from '../../../state-cluster/index.ts'
import { theServer } from '../../engine/access/policy.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers, Resources } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { deriveIntentId, type IntentJob, type Intents } from '../intents.ts'
import type { Cards } from './cards/cards.ts'
import { listPaymentIds, refundThroughStripe } from './cards/refunds.ts'
import { defineTransfers, planRecall, type Transfer } from './customers/transfer.ts'
import { type FieldsOf, onBook, proposeToBook } from './find-book.ts'
import { onInvoice, readChanged, readRecordId, recordsFull, refusalAnswer } from './invoice-commands.ts'
import { readInvoices, readIssuer } from './invoice-reader.ts'
import { issueForPayment } from './mail-invoices.ts'

export interface PaymentContext {
  readonly config: ServerConfig
  readonly clock: Clock
  readonly cards: Cards | undefined
  readonly cluster: Cluster
  readonly intents: Intents
}

type Found = Resources['invoice']
type Undoing = Pick<
  Extract<Command, { readonly type: 'undo_payment' }>,
  'cause' | 'reason' | 'uncollects' | 'toPayerId' | 'toInvoiceId' | 'keepsCredit'
>

export function paymentHandlers(context: PaymentContext) {
  const transfers = defineTransfers(context)
  const refunder = { link: context.cards?.link, transfers }
  return {
    async recordPayment(call, { paidBy, ...body }, found) {
      const partner = paidBy !== undefined && paidBy !== found.invoice.bidderId && { paidBy }
      const tender = await readTender(context, call, body)
      return tender === undefined
        ? badDay()
        : recordMoney(call, { ...tender, ...partner, kind: 'payment' }, found)
    },
    recordRefund: async (call, body, found) =>
      (await refundThroughStripe(refunder, call, body, found)) ?? recordRefund(context, call, body, found),
    payAccount: (call, body, book) => payAccount(context, call, body, book),
    undoPayment: (call, { bounced, reason, uncollect: uncollects = false }, found) =>
      undoPayment(transfers, call, found, { cause: bounced ? 'bounced' : 'mistake', reason, uncollects }),
    movePayment: (call, body, found) => movePayment(context, transfers, call, body, found),
  } satisfies Partial<Handlers>
}

const listAll = ({ payments, undonePayments = [] }: InvoiceBody): PaymentBody[] => [
  ...payments,
  ...undonePayments,
]
const sumBalances = (invoices: readonly InvoiceBody[]): number =>
  invoices.reduce((sum, { balance }) => sum + balance, 0)

/** A retry with the same request id gets the first reply, so it shows only in that the payment was there before. */
const isRepeat = (reply: Reply, before: readonly InvoiceBody[]): boolean =>
  'isRepeat' in reply || before.flatMap(listAll).some(({ id }) => id === readRecordId(reply))

const notAPartner = (): HttpAnswer => invalid('paidBy must be somebody who shares this paddle')

export const badDay = (field = 'receivedOn'): HttpAnswer =>
  invalid(`${field} must be a date such as 2027-03-06, and not in the future`)

/** The field `received` of a command, which is absent for today. `undefined` if the date is impossible. */
export async function readDay(
  { clock }: Pick<PaymentContext, 'clock'>,
  { cluster }: Call,
  day: string | undefined,
): Promise<{ readonly received?: { readonly atMs: number; readonly day: string } } | undefined> {
  if (day === undefined) return {}
  const { timeZone } = await readIssuer(cluster)
  const atMs = parseLocalTime(`${day} 12:00`, timeZone)?.atMs ?? -1
  const isPossible = atMs >= 0 && day <= formatLocalTime(clock.nowMs(), timeZone).slice(0, 10)
  return isPossible ? { received: { atMs, day } } : undefined
}

/** Converts a request to the fields of a command. `undefined` if its date is impossible. */
export async function readTender(context: PaymentContext, call: Call, body: HttpBodyOf<'recordPayment'>) {
  const { again, keepCredit, receivedOn, ...money } = body
  const day = await readDay(context, call, receivedOn)
  return day && { ...money, ...day, ...(again && { again }), ...(keepCredit && { keepsCredit: keepCredit }) }
}

/** Records money that staff gave back themselves. */
async function recordRefund(
  context: PaymentContext,
  call: Call,
  { again, overpay, paidOn, paymentId, ...money }: HttpBodyOf<'recordRefund'>,
  found: Found,
): Promise<HttpAnswer> {
  const day = await readDay(context, call, paidOn)
  if (day === undefined) return badDay('paidOn')
  const origin = listPaymentIds(found.invoice).find((id) => id === paymentId)
  const options = {
    ...(again && { again }),
    ...(overpay && { overpays: overpay }),
    ...(origin && { origin }),
  }
  return recordMoney(call, { ...money, ...day, ...options, kind: 'refund' }, found)
}

async function recordMoney(
  call: Call,
  money: Omit<FieldsOf<'record_payment'>, 'invoiceId'>,
  found: Found,
): Promise<HttpAnswer> {
  const { keepsCredit, kind, origin } = money
  const reply = await proposeToBook(call, { type: 'record_payment', ...onInvoice(call, found), ...money })
  if (!reply.ok && reply.code === 'over_balance' && origin !== undefined)
    return problemAnswer(reply.code, {
      balance: found.invoice.balance,
      detail: 'this is more than the invoice still holds of that payment',
    })
  if (!reply.ok && reply.field === 'paidBy') return notAPartner()
  if (!reply.ok) return explainMoney(reply, kind, [await readChanged(call, found.invoice.id)])
  const id = readRecordId(reply)
  const repeated = isRepeat(reply, [found.invoice])
  // An overpayment may move on to other invoices within the same command.
  const invoice = await readChanged(call, found.invoice.id, repeated || keepsCredit ? undefined : id)
  const payment = listAll(invoice).find((one) => one.id === id) as PaymentBody
  return jsonAnswer(201, { ...invoice, payment, ...(repeated && { repeated }) } satisfies PaymentRecordedBody)
}

function explainMoney(
  reply: Rejected,
  kind: PaymentBody['kind'],
  invoices: readonly InvoiceBody[],
): HttpAnswer {
  const { code } = reply
  const [first] = invoices
  if (first === undefined || (code !== 'over_balance' && code !== 'balance_changed'))
    return refusalAnswer(reply, {
      terms_invalid:
        'Stripe took some of this money, so it must go back through Stripe: refund each payment by itself',
      invoice_not_found: 'this person has no invoice in this sale: issue it first',
      reference_used:
        'a deposit or another payment in this sale has this reference: if this is other money, send `again`',
      limit_exceeded: `${recordsFull}, or its payments would exceed the largest amount`,
    })
  const balance = sumBalances(invoices)
  const formatAmount = (amount: number): string => formatMoney(amount, first.currency, 'en')
  const refuse = (detail: string): HttpAnswer => problemAnswer(code, { balance, detail })
  if (code === 'balance_changed')
    return refuse(`nothing was recorded: the balance is now ${formatAmount(balance)}`)
  if (kind === 'refund')
    return refuse(
      `at most ${formatAmount(Math.max(0, first.paid - first.refunded))} can be refunded, which is what was paid: if more has already left, send \`overpay\``,
    )
  const owed = invoices.reduce((sum, { writtenOff = 0 }) => sum + writtenOff, balance)
  return refuse(
    owed > 0
      ? `the ${owed === balance ? 'balance' : 'debt, with what was written off,'} is ${formatAmount(owed)}: record at most that, or keep the rest as credit`
      : 'nothing is owed on this invoice',
  )
}

async function readPayable(call: Call, book: BillingBookView, bidderId: SubjectId): Promise<InvoiceBody[]> {
  return (await readInvoices(call, book, { bidderId })).invoices.filter(
    ({ payeeId }) => payeeId === undefined,
  )
}

/** A linked person who has no bill of their own pays the shared one. */
async function findPayer(call: Call, book: BillingBookView, bidderId: SubjectId): Promise<SubjectId> {
  const paddle = await call.cluster.read(reads.paddle, { saleId: book.id as SaleId, bidderId })
  if (paddle?.linkedTo === undefined) return bidderId
  const invoices = await readPayable(call, book, bidderId)
  return invoices.some((one) => one.bidderId === bidderId && one.total > one.credited)
    ? bidderId
    : paddle.linkedTo
}

async function isOnPaddle(
  call: Call,
  book: BillingBookView,
  bidderId: SubjectId,
  otherId: SubjectId,
): Promise<boolean> {
  const paddle = await call.cluster.read(reads.paddle, { saleId: book.id as SaleId, bidderId })
  return paddle?.linkedWith?.includes(otherId) === true
}

async function payAccount(
  context: PaymentContext,
  call: Call,
  { bidderId, collect: collects = false, paidBy = bidderId, ...money }: HttpBodyOf<'payAccount'>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const tender = await readTender(context, call, money)
  if (tender === undefined) return badDay()
  const payerId = await findPayer(call, book, bidderId)
  const before = await readPayable(call, book, payerId)
  const isPartner = paidBy !== payerId && (await isOnPaddle(call, book, payerId, paidBy))
  if (!isPartner && paidBy !== payerId && paidBy !== bidderId) return notAPartner()
  const partner = isPartner && { paidBy }
  const command = {
    type: 'pay_account',
    ...onBook(call, book),
    payerId,
    collects,
    ...tender,
    ...partner,
  } as const
  const reply = await proposeToBook(call, command)
  const invoices = await readPayable(call, book, payerId)
  if (!reply.ok) return explainMoney(reply, 'payment', invoices)
  const repeated = isRepeat(reply, before)
  const paid = { paymentId: readRecordId(reply), invoices, balance: sumBalances(invoices) }
  return jsonAnswer(201, { ...paid, ...(repeated && { repeated }) } satisfies AccountPaidBody)
}

const undoFaults = {
  paymentId:
    'this is a deposit or credit from another invoice: undo the payment that it came from, or record a refund',
  provider: 'a payment provider moved this money, so it can only be refunded',
  transfer: "this was entered on the customer's account, and may cover other sales: undo it there",
  kind: 'cash cannot bounce, and a refund can only be undone as a mistake',
  to: 'choose another buyer or invoice of this sale: for another sale, undo the payment and record it there',
}

async function undoPayment(
  transfers: IntentJob<Transfer>,
  call: Call,
  found: Found,
  undoing: Undoing,
): Promise<HttpAnswer> {
  const paymentId = call.params['paymentId'] ?? ''
  if (!listAll(found.invoice).some(({ id }) => id === paymentId))
    return problemAnswer('not_found', { detail: 'this invoice has no such payment' })
  const command = { type: 'undo_payment', ...onInvoice(call, found), paymentId, ...undoing } as const
  const { bidderId } = found.invoice
  const { invoices } = await readInvoices({ cluster: call.cluster, identity: theServer }, found.book, {
    bidderId,
  })
  // Its money may have paid in another sale. The transfer sends the command first, so the one below only fetches the reply.
  if (invoices.some(({ payments }) => payments.some(({ method }) => method === 'set_off')))
    await transfers.run(
      deriveIntentId('recall', command.subject, call.requestId),
      planRecall(bidderId, command.subject, command),
    )
  const reply = await proposeToBook(call, command)
  if (reply.ok) return jsonAnswer(200, await readChanged(call, found.invoice.id))
  return refusalAnswer(reply, {
    terms_invalid: undoFaults[reply.field as keyof typeof undoFaults],
    state_changed: 'this payment has already been undone or moved',
    over_balance: 'the payment is more than is owed there: check the buyer, or keep the rest as credit',
    limit_exceeded: `${recordsFull}, or a balance would exceed the largest amount`,
  })
}

async function movePayment(
  { config }: PaymentContext,
  transfers: IntentJob<Transfer>,
  call: Call,
  body: HttpBodyOf<'movePayment'>,
  found: Found,
): Promise<HttpAnswer> {
  const {
    bidderId: toPayerId,
    invoiceId: toInvoiceId,
    keepCredit: keepsCredit,
    reason,
    uncollect = false,
  } = body
  const { book, invoice } = found
  if ((toPayerId === undefined) === (toInvoiceId === undefined))
    return invalid('give either bidderId or invoiceId')
  if (
    toPayerId === invoice.bidderId ||
    (toInvoiceId !== undefined && bookIdOfRecord(toInvoiceId) !== book.id)
  )
    return problemAnswer('terms_invalid', { detail: undoFaults.to })
  // The desk issues an invoice when it takes a payment, so the right buyer may have none yet.
  if (toPayerId !== undefined && invoice.payments.some(({ id }) => id === call.params['paymentId']))
    await issueForPayment({ cluster: call.cluster, config }, book.id, {
      by: subjectOf(identityOf(call)),
      payerId: toPayerId,
    })
  return await undoPayment(transfers, call, found, {
    cause: 'moved' as const,
    reason,
    uncollects: uncollect,
    ...(toPayerId && { toPayerId }),
    ...(toInvoiceId && { toInvoiceId }),
    ...(keepsCredit && { keepsCredit }),
  })
}
