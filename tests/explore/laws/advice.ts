/** Law 6 for suggested actions: whoever does what a screen says settles the matter, and creates no new debt. */
import { clamp, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import { findBill, formatRange, isWithin, sumElsewhere } from './bills.ts'
import type { Breach, Scene } from './episode.ts'

function* checkProblems({ after, unexplained }: Scene): Generator<Breach> {
  for (const { amount, bidderId, bookId, id, invoiceId, kind } of after.realSales.flatMap(
    ({ problems }) => problems,
  )) {
    const bill = findBill(after, { saleId: bookId, payerId: bidderId })
    const refundable = bill === undefined ? amount : Math.max(0, -unexplained.findDue(bill).min)
    if (kind === 'overpaid' && amount > refundable)
      yield [
        'the office suggests no larger refund than is due',
        `${id} suggests ${amount}, and ${refundable} is due`,
      ]
    const successor = after.findInvoice(after.findInvoice(invoiceId)?.replacedBy?.id)
    if (kind === 'dispute' && successor?.balance > 0)
      yield [
        'a problem leads to the invoice that is owed',
        `${id} names ${invoiceId}, and ${successor.id} is open`,
      ]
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

function* checkResolution(scene: Scene): Generator<Breach> {
  const { acts, after, before, refusals, saleId } = scene
  const isAdvice = ({ name }: { readonly name: string }): boolean => name === 'followAdvice'
  const problem = before.findSale(saleId)?.problems.at(-1)
  const refusal = refusals.find(isAdvice)
  // To count a payment towards an invoice, staff may have to choose one.
  if (refusal !== undefined && refusal.body.action !== 'apply')
    yield [
      'a suggested action is accepted',
      `"${refusal.body.action}" for ${problem.kind} got ${refusal.code}`,
    ]

  const { action } = acts.find(isAdvice)?.body ?? {}
  if (action === undefined) return
  const described = `"${action}" for ${problem.kind} ${problem.id}`
  const left = after
    .findSale(saleId)
    ?.problems.find(({ id, kind }) => id === problem.id && kind === problem.kind)
  // One action returns one payment, so an overpayment that came from several may take several.
  if (left !== undefined && !(left.kind === 'overpaid' && left.amount < problem.amount))
    yield ['a suggested action ends its problem', `the list still has the problem after ${described}`]
  const payer = { saleId, payerId: problem.bidderId }
  // Both sides include what is written off and what waits for staff, so neither can hide a new debt.
  const earlier = findBill(before, payer)?.net ?? 0
  const now = findBill(after, payer)?.net ?? 0
  if (now > Math.max(earlier, findShownWriteOff(scene, problem)) + findChosenDebt(scene, problem))
    yield [
      'a suggested action creates no debt',
      `after ${described}, the bill went from ${earlier} to ${now}`,
    ]
}

/** Paying the amount on the screen leaves nothing to ask for. */
function* checkPayment(scene: Scene): Generator<Breach> {
  const { acts, after, cast, refusals, saleId, unexplained } = scene
  const refusal = refusals.find(({ name }) => name === 'payAtDesk')
  if (refusal !== undefined)
    yield ['the amount on the checkout list can be paid', `${refusal.body.amount} got ${refusal.code}`]

  const act = acts.find(({ name }) => name === 'payOwnBill' || name === 'payAtDesk')
  if (act === undefined) return
  const { amount, bidderId = cast.findId(act.actor ?? ''), shown = amount } = act.body
  if (amount !== shown)
    yield ['a button charges what it shows', `it showed ${shown}, and Stripe took ${amount}`]
  const bill = findBill(after, {
    saleId,
    payerId: act.name === 'payAtDesk' ? bidderId : after.findPayer(saleId, bidderId),
  })
  if (bill === undefined) return

  const due = unexplained.findDue(bill)
  const elsewhere = sumElsewhere(after, bill, after.findBillHolder(saleId, bidderId))
  // The checkout list has a row for each of two merged records.
  const isWholeBill = act.name === 'payOwnBill' || bill.family.length === 1
  if (isWholeBill && !isWithin(elsewhere.balance, due))
    yield [
      'paying the amount shown settles the bill',
      `${bidderId} paid ${amount}, and owes ${formatRange(due)}`,
    ]
}

/** The cashier who serves a guest collects for a single item as for a lot. */
function* checkCashier({ refusals }: Scene): Generator<Breach> {
  for (const { code, path } of refusals.filter(({ name }) => name === 'payCashier'))
    yield ["a cashier can collect a guest's debt", `${path} got ${code}`]
}

function* checkDeposits({ refusals }: Scene): Generator<Breach> {
  for (const { body, code } of refusals.filter(({ name }) => name === 'returnDeposits'))
    yield ['the listed deposits can be paid back', `${body.amount} got ${code}`]
}

/** Paying back the listed deposits records just that sum, and empties the list. */
export async function* depositsAreReturned({
  acts,
  saleId,
  stage,
  startedAtMs,
}: Scene): AsyncGenerator<Breach> {
  const { amount } = acts.find(({ name }) => name === 'returnDeposits')?.body ?? {}
  if (amount === undefined) return

  const { deposits: listed } = (await stage.deployment.read(`/sales/${saleId}/checkout`)).body
  if (listed !== undefined) yield ['a deposit is paid back once', `${listed.total} is still listed`]

  // A removed sale has no such records.
  const { deposits } = (await stage.deployment.read(`/sales/${saleId}/deposits`)).body
  if (deposits === undefined) return
  const refunds: Json[] = deposits.filter(({ at, kind }: Json) => kind === 'refunded' && at >= startedAtMs)
  const recorded = sumBy(refunds, (refund) => refund.amount)
  if (recorded !== amount)
    yield ['a deposit that is paid back is recorded', `${amount} was paid back, and ${recorded} recorded`]
}

/** It also judges an episode in which everything was refused. */
export function* adviceSettles(scene: Scene): Generator<Breach> {
  yield* checkProblems(scene)
  yield* checkResolution(scene)
  yield* checkPayment(scene)
  yield* checkCashier(scene)
  yield* checkDeposits(scene)
}
