/** HTTP handlers of customers' accounts. Source: docs/guides/settlement.md. */

import { hash } from 'node:crypto'
import { omit, pick } from 'es-toolkit'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type {
  CustomerAccountBody,
  CustomerTransferBody,
  OpenItem,
} from '../../../../protocol/office/billing/customers.ts'
import { ClusterError, keys } from '../../../../state-cluster/index.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { dependOnDate, dependOnKeys } from '../../../engine/dependencies.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { pickContact } from '../../directory/contacts.ts'
import { deriveIntentId, type IntentJob } from '../../intents.ts'
import { describeDeposits } from '../due-deposits.ts'
import { readIssuer } from '../invoice-reader.ts'
import { addItemCashier } from '../item-cashiers.ts'
import { issueForPayment } from '../mail-invoices.ts'
import { badDay, type PaymentContext, readTender } from '../payment-routes.ts'
import { mayChange, refuseUndo } from '../policy.ts'
import { type Customer, readHistory, readRecentHistory, withCustomer } from './account.ts'
import { readDebtors } from './debtors.ts'
import { readEntries } from './entries.ts'
import { listLegs } from './origins.ts'
import { planTransfer, suggestTransfers, type Wanted } from './plan.ts'
import {
  createAgeCounter,
  hasDueDate,
  type Item,
  isDebt,
  listUnagreedBooks,
  readAccounts,
  readItems,
  splitByCurrency,
  sumAmounts,
  sumBalance,
  sumPosition,
} from './positions.ts'
import { abandonTransfer, defineTransfers, type Tender, type Transfer } from './transfer.ts'

/** One request about one customer. */
interface Visit {
  readonly context: PaymentContext
  readonly job: IntentJob<Transfer>
  readonly call: Call
  readonly customer: Customer
}

type Prepared = Omit<Transfer, 'personId' | 'by' | 'digest'> | HttpAnswer

export function customerHandlers(context: PaymentContext) {
  const job = defineTransfers(context)
  const transfer =
    <Body extends object>(status: 200 | 201, prepare: (visit: Visit, body: Body) => Promise<Prepared>) =>
    (call: Call, body: Body) =>
      withCustomer(call, (customer) => {
        const visit = { context, job, call, customer }
        return runTransfer(visit, body, status, () => prepare(visit, body))
      })
  return {
    listDebtors: async (call) =>
      jsonAnswer(200, await readDebtors(call, dependOnDate(call, context.clock.nowMs()))),
    showCustomerAccount: (call) =>
      withCustomer(call, async (customer) =>
        jsonAnswer(200, await describeAccount({ context, job, call, customer }, customer.items)),
      ),
    showCustomerHistory: (call) =>
      withCustomer(call, async (customer) => {
        const { cluster, query } = call
        if (query.recent !== undefined)
          return jsonAnswer(200, await readRecentHistory(cluster, customer, query.recent))
        return jsonAnswer(200, { entries: await readHistory(cluster, customer) })
      }),
    payCustomerAccount: transfer(201, preparePayment),
    setOff: transfer(201, prepareSetOff),
    undoCustomerTransfer: transfer(200, prepareUndo),
  } satisfies Partial<Handlers>
}

const listPending = async ({ customer, job }: Visit) =>
  (await job.list()).filter(({ state }) => customer.person.has(state.personId))

const rereadItems = async ({ call, customer }: Visit): Promise<Item[]> =>
  customer.filterShown(await readItems(call.cluster, { personIds: customer.person.ids }))

async function describeAccount(visit: Visit, items: readonly Item[]): Promise<CustomerAccountBody> {
  const { call, context, customer } = visit
  dependOnKeys(call, [keys.intents])
  const { timeZone } = await readIssuer(call.cluster)
  const countDays = createAgeCounter(dependOnDate(call, context.clock.nowMs()), timeZone)
  const describe = (item: Item): OpenItem => ({
    ...pick(item, ['kind', 'amount', 'invoiceId', 'number', 'waiting', 'carried', 'withheld']),
    ...pick(item.book, ['title', 'currency']),
    bookId: item.book.id,
    ...(hasDueDate(item) && { dueAt: item.atMs }),
    daysOverdue: countDays(item),
  })
  return {
    personId: customer.personId,
    ...pickContact(customer.details),
    timeZone,
    balances: splitByCurrency(items).map(sumBalance),
    positions: splitByCurrency([...items, ...customer.writeOffs]).map(([currency]) => {
      const isIn = ({ book }: Pick<Item, 'book'>): boolean => book.currency === currency
      return { currency, ...sumPosition(items.filter(isIn), customer.writeOffs.filter(isIn)) }
    }),
    items: items.map(describe),
    ...(customer.deposits.length > 0 && { deposits: await describeDeposits(call, customer.deposits) }),
    suggestions: suggestTransfers(identityOf(call), items, await listUnagreedBooks(call.cluster, items)),
    ...((await listPending(visit)).length > 0 && { pending: true as const }),
  }
}

const refusalDetails = {
  state_changed: 'nothing counts: it could not be finished, and was abandoned',
  balance_changed:
    'nothing counts: somebody else changed this account, or an invoice can take no more payments',
  limit_exceeded: 'it could not be undone in every sale, because a balance would exceed the largest amount',
}

async function runTransfer(
  visit: Visit,
  body: object,
  status: 200 | 201,
  prepare: () => Promise<Prepared>,
): Promise<HttpAnswer> {
  const { call, customer, job } = visit
  const by = subjectOf(identityOf(call))
  const id = deriveIntentId('transfer', by, call.requestId)
  const digest = hash('sha256', JSON.stringify([call.request.path, body]))
  const known = (await job.read(id))?.state
  // An unfinished transfer does not keep staff from undoing it.
  const others = (await listPending(visit)).filter(
    ({ state }) => state.transferId !== call.params['transferId'],
  )
  if (known === undefined && others.some((other) => other.id !== id))
    return problemAnswer('state_changed', {
      detail: 'another payment or set-off of this customer is being entered: try again shortly',
    })
  const prepared = known ?? (await prepare())
  if ('status' in prepared) return prepared
  try {
    const done = await job.run(id, { ...prepared, personId: customer.personId, by, digest })
    const { amount, refusal, transferId } = done
    if (done.digest !== digest) return problemAnswer('duplicate_request_differs')
    if (refusal !== undefined) return problemAnswer(refusal, { detail: refusalDetails[refusal] })
    const repeated =
      known !== undefined || (amount > 0 && prepared.waiting.length + prepared.posted.length === 0)
    const after = await readAccounts(call.cluster, { personIds: customer.person.ids })
    const writeOffs = await customer.filterShown(after.writeOffs)
    const account = await describeAccount(
      { ...visit, customer: { ...customer, writeOffs } },
      await customer.filterShown(after.items),
    )
    return jsonAnswer(status, {
      ...account,
      transferId,
      amount,
      ...(repeated && { repeated }),
    } satisfies CustomerTransferBody)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    // `unavailable` would promise that nothing was done.
    return problemAnswer('outcome_unknown', {
      detail:
        'this may be partly entered, and then finishes by itself: send it again with the same Idempotency-Key',
    })
  }
}

/** Like the checkout desk, it invoices the purchases that the money reaches. */
/** Unless staff name the sales, a set-off leaves out the debts that the customer never agreed to. */
async function prepareSetOff(visit: Visit, body: HttpBodyOf<'setOff'>): Promise<Prepared> {
  const { call, customer } = visit
  const tender = { method: 'set_off' } as const
  const leftOut = body.saleIds ? new Set<string>() : await listUnagreedBooks(call.cluster, customer.items)

  // A program that sets off before each payout must not fail, and so never pay, because of such a debt.
  const debts = customer.items.filter(
    (item) => isDebt(item) && item.book.currency === (body.currency ?? item.book.currency),
  )
  const isNothingLeft = debts.length > 0 && debts.every(({ book }) => leftOut.has(book.id))
  if (isNothingLeft && body.amount === undefined && debts.some((item) => mayChange(call.identity, item)))
    return { transferId: newRequestId(), amount: 0, tender, waiting: [], posted: [] }
  return prepareLegs(visit, { ...body, ...tender, leftOut }, tender)
}

async function prepareLegs(visit: Visit, wanted: Wanted, tender: Tender): Promise<Prepared> {
  const { call, context, customer } = visit
  const identity = identityOf(call)
  const draft = planTransfer(identity, customer.items, wanted)
  if ('status' in draft) return draft
  const uninvoiced = draft.paid.filter(({ kind }) => kind === 'uninvoiced')
  for (const { book, personId: payerId } of uninvoiced)
    await issueForPayment({ cluster: call.cluster, config: context.config }, book.id, {
      by: subjectOf(identity),
      payerId,
    })
  const items = uninvoiced.length === 0 ? customer.items : await rereadItems(visit)
  // An invoice can use up credit in its own sale, which changes what is owed but not the balance.
  if (wanted.owed !== undefined && sumAmounts(items) !== sumAmounts(customer.items))
    return problemAnswer('balance_changed', { detail: refusalDetails.balance_changed })
  const invoiced = items.filter(({ kind }) => kind !== 'uninvoiced')
  const plan = planTransfer(
    identity,
    invoiced,
    { ...omit(wanted, ['owed']), currency: draft.currency },
    customer.writtenOffInvoices,
  )
  if ('status' in plan) return plan
  // The last leg that reaches an invoice sends the receipt for all of them.
  const last = plan.legs.findLast(({ side }) => side === 'invoices')
  const waiting = plan.legs.map((leg) => (leg !== last ? { ...leg, isSilent: true as const } : leg))
  return { transferId: newRequestId(), amount: plan.amount, tender, waiting, posted: [] }
}

async function preparePayment(visit: Visit, body: HttpBodyOf<'payCustomerAccount'>): Promise<Prepared> {
  const { amount, currency, method, owed, reference } = body
  const read = await readTender(visit.context, visit.call, body)
  if (read === undefined) return badDay()
  const tender = {
    method,
    ...(reference && { reference }),
    ...(read.received && { received: read.received }),
  }
  const history = reference && owed === undefined ? await readHistory(visit.call.cluster, visit.customer) : []
  const alike = history.filter(
    (one) =>
      one.reference === reference &&
      one.method === method &&
      !one.isUndone &&
      (currency ?? one.currency) === one.currency,
  )
  for (const { transferId } of alike)
    if (
      transferId !== undefined &&
      sumAmounts(alike.filter((one) => one.transferId === transferId)) === -amount
    )
      return { transferId, amount, tender, waiting: [], posted: [] }
  return prepareLegs(visit, body, tender)
}

async function prepareUndo(
  visit: Visit,
  { bounced, reason }: HttpBodyOf<'undoCustomerTransfer'>,
): Promise<Prepared> {
  const { call, customer, job } = visit
  const transferId = call.params['transferId'] ?? ''
  const parts = (await readEntries(call.cluster, customer.person)).filter(
    (one) => one.transferId === transferId,
  )
  if ((await customer.filterShown(parts)).length === 0)
    return problemAnswer('not_found', { detail: 'this account has no such payment or set-off' })
  const refusal = refuseUndo(call.identity, await addItemCashier(call, parts))
  if (refusal !== undefined) return refusal
  if (parts.every(({ isUndone }) => isUndone))
    return problemAnswer('state_changed', { detail: 'it has already been undone' })
  const method = parts[0]?.method as Tender['method']
  if (bounced && (method === 'cash' || method === 'set_off'))
    return problemAnswer('terms_invalid', { detail: 'cash and set-offs cannot bounce' })
  const undoing = { cause: bounced ? 'bounced' : 'mistake', reason } as const
  for (const { id, state } of await listPending(visit))
    if (state.transferId === transferId)
      await job.abandon(id, (latest) => abandonTransfer(latest, subjectOf(identityOf(call)), undoing))
  return {
    transferId,
    amount: 0 - sumAmounts(parts.filter(({ amount }) => amount < 0)),
    tender: { method },
    waiting: [],
    posted: listLegs(parts),
    undoing,
  }
}
