/** Law 6 for suggested actions: whoever does what a screen says settles the matter, and creates no new debt. */

import { clamp, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import { type Bill, checkWithin, findBill, formatRange, sumElsewhere, sumTotals } from './bills.ts'
import { isCarried, listAttempts, listNew, listPayments, type Scene, sumNet } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

function* checkProblems({ after, unexplained }: Scene): Generator<Verdict> {
  for (const { amount, bidderId, bookId, id, invoiceId, kind } of after.realSales.flatMap(
    ({ problems }) => problems,
  )) {
    const bill = findBill(after, { saleId: bookId, payerId: bidderId })
    const refundable = bill === undefined ? amount : Math.max(0, -unexplained.findDue(bill).min)
    if (kind === 'overpaid')
      yield check(
        'the office suggests no larger refund than is due',
        amount <= refundable,
        `${id} suggests ${amount}, and ${refundable} is due`,
      )
    const successor = after.findInvoice(after.findInvoice(invoiceId)?.replacedBy?.id)
    if (kind === 'dispute')
      yield check(
        'a problem leads to the invoice that is owed',
        successor === undefined || successor.balance <= 0,
        `${id} names ${invoiceId}, and ${successor?.id} is open`,
      )
  }
}

/** Staff may refund more than is due. If that refund fails, sending it again opens the debt that they chose. */
function findChosenDebt({ past, saleId }: Scene, { amount, bidderId, kind }: Json): number {
  const isRequest = ({ body, name }: Pick<Act, 'body' | 'name'>): boolean =>
    name === 'recordRefund' && body.amount >= amount
  const request = past.findLast(({ acts, refusals }) => [...acts, ...refusals].some(isRequest))
  if (kind !== 'refund_failed' || request === undefined) return 0

  const { net = 0 } = findBill(request.before, { saleId, payerId: bidderId }) ?? {}
  const asked = [...request.acts, ...request.refusals].findLast(isRequest)?.body.amount
  return clamp(asked + net, 0, amount)
}

/** Credit pays no written-off debt by itself. A refund may leave that debt standing, if the problem warned staff of it. */
function findShownWriteOff({ before, saleId }: Scene, { bidderId, otherDebts }: Json): number {
  const { writtenOff = 0 } = findBill(before, { saleId, payerId: bidderId }) ?? {}
  const shown: Json[] = otherDebts?.writtenOff ?? []
  return Math.min(
    writtenOff,
    sumBy(shown, ({ amount }) => amount),
  )
}

function* checkResolution(scene: Scene): Generator<Verdict> {
  const { acts, after, before, saleId } = scene
  const isAdvice = ({ name }: { readonly name: string }): boolean => name === 'followAdvice'
  const problem = before.findSale(saleId)?.problems.at(-1)
  const rule = 'a suggested action is accepted'
  for (const { body, code } of listAttempts(scene, 'followAdvice'))
    if (code !== undefined && body.action === 'apply')
      yield exempt(rule, 'staff may have to choose the invoice')
    else yield check(rule, code === undefined, `"${body.action}" for ${problem.kind} got ${code}`)

  const { action } = acts.find(isAdvice)?.body ?? {}
  if (action === undefined) return
  const described = `"${action}" for ${problem.kind} ${problem.id}`
  const left = after
    .findSale(saleId)
    ?.problems.find(({ id, kind }) => id === problem.id && kind === problem.kind)
  // One action returns one payment, so an overpayment that came from several may take several.
  yield check(
    'a suggested action ends its problem',
    left === undefined || (left.kind === 'overpaid' && left.amount < problem.amount),
    `the list still has the problem after ${described}`,
  )
  const payer = { saleId, payerId: problem.bidderId }
  // Both sides include what is written off and what waits for staff, so neither can hide a new debt.
  const earlier = findBill(before, payer)?.net ?? 0
  const now = findBill(after, payer)?.net ?? 0
  const debtRule = 'a suggested action creates no debt'
  const allowed = Math.max(earlier, findShownWriteOff(scene, problem)) + findChosenDebt(scene, problem)
  if (now > Math.max(0, earlier) && now <= allowed)
    yield exempt(debtRule, 'staff chose the debt, or were shown it')
  else yield check(debtRule, now <= allowed, `after ${described}, the bill went from ${earlier} to ${now}`)
}

/** A payment frees a lot. If its warehouse or carrier then refuses it, the lot is credited, and its money is due back until it is refunded. */
function sumDueForRefused({ after, before }: Scene, { invoices }: Bill): number {
  const wasRefused = ({ id }: Json): boolean =>
    before.providerCalls.some((call) => call.id === id && call.answer === 'refused')
  const refusedLots = after.providerCalls
    .filter((call) => call.answer === 'refused' && call.want !== 'taking' && !wasRefused(call))
    .map(({ order }) => order.auctionId)

  const affected = invoices.filter(({ lines }) =>
    lines.some(({ auctionId }: Json) => refusedLots.includes(auctionId)),
  )
  return sumBy(affected, (invoice) => {
    const { creditNotes = [], payments = [] } = before.findInvoice(invoice.id) ?? {}
    const refunds = listNew(payments, listPayments([invoice])).filter(
      (one) => one.kind === 'refund' && !isCarried(one),
    )
    return sumTotals(listNew(creditNotes, invoice.creditNotes)) + sumNet(refunds)
  })
}

/** Paying the amount on the screen leaves nothing to ask for. */
function* checkPayment(scene: Scene): Generator<Verdict> {
  const { acts, after, before, cast, saleId, unexplained } = scene
  for (const { body, code } of listAttempts(scene, 'payAtDesk'))
    yield check(
      'the amount on the checkout list can be paid',
      code === undefined,
      `${body.amount} got ${code}`,
    )

  const act = acts.find(({ name }) => name === 'payOwnBill' || name === 'payAtDesk')
  if (act === undefined) return
  const { amount, bidderId = cast.findId(act.actor ?? ''), shown = amount } = act.body
  yield check(
    'a button charges what it shows',
    amount === shown,
    `it showed ${shown}, and Stripe took ${amount}`,
  )
  const bill = findBill(after, {
    saleId,
    payerId: act.name === 'payAtDesk' ? bidderId : after.findPayer(saleId, bidderId),
  })
  if (bill === undefined) return

  const due = unexplained.findDue(bill)
  const elsewhere = sumElsewhere(after, bill, after.findBillHolder(saleId, bidderId))
  // The checkout list has a row for each of two merged records.
  const isWholeBill = act.name === 'payOwnBill' || bill.family.length === 1
  // Credit pays no written-off debt, so it is still due back afterwards.
  const { disputed, net, writtenOff } = findBill(before, bill) ?? bill
  const credit = Math.max(0, writtenOff + elsewhere.balance - net - disputed)
  const refund = act.name === 'payOwnBill' && writtenOff > 0 ? credit : 0
  if (isWholeBill)
    yield* checkWithin(
      'paying the amount shown settles the bill',
      elsewhere.balance - sumDueForRefused(scene, bill) - refund,
      due,
      `${bidderId} paid ${amount}, and owes ${formatRange(due)}`,
    )
}

/** The cashier who serves a guest collects for a single item as for a lot. */
function* checkCashier(scene: Scene): Generator<Verdict> {
  const rule = "a cashier can collect a guest's debt"
  for (const { code, path } of listAttempts(scene, 'payCashier'))
    yield check(rule, code === undefined, `${path} got ${code}`)
}

function* checkDeposits(scene: Scene): Generator<Verdict> {
  for (const { body, code } of listAttempts(scene, 'returnDeposits'))
    yield check('the listed deposits can be paid back', code === undefined, `${body.amount} got ${code}`)
}

/** Paying back the listed deposits records just that sum, and empties the list. */
export async function* depositsAreReturned({
  acts,
  saleId,
  stage,
  startedAtMs,
}: Scene): AsyncGenerator<Verdict> {
  const { amount } = acts.find(({ name }) => name === 'returnDeposits')?.body ?? {}
  if (amount === undefined) return

  const { deposits: listed } = (await stage.deployment.read(`/sales/${saleId}/checkout`)).body
  yield check('a deposit is paid back once', listed === undefined, `${listed?.total} is still listed`)

  // A removed sale has no such records.
  const { deposits } = (await stage.deployment.read(`/sales/${saleId}/deposits`)).body
  if (deposits === undefined) return
  const refunds: Json[] = deposits.filter(({ at, kind }: Json) => kind === 'refunded' && at >= startedAtMs)
  const recorded = sumBy(refunds, (refund) => refund.amount)
  yield check(
    'a deposit that is paid back is recorded',
    recorded === amount,
    `${amount} was paid back, and ${recorded} recorded`,
  )
}

/** It also judges an episode in which everything was refused. */
export function* adviceSettles(scene: Scene): Generator<Verdict> {
  yield* checkProblems(scene)
  yield* checkResolution(scene)
  yield* checkPayment(scene)
  yield* checkCashier(scene)
  yield* checkDeposits(scene)
}
