/**
 * Measures the amounts that a staff act changes, for its audit event.
 *
 * An operation's resource and path decide what is measured, so a new operation needs nothing here. Bids and reserves are never
 * measured. Source: docs/reference/spec.md PERMIT9.
 */
import { pick } from 'es-toolkit'
import type { InvoiceBody, PaymentBody } from '../../../protocol/billing/invoices.ts'
import { isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { HistoryEntry } from '../../../protocol/sale-staff.ts'
import { bookIdOfRecord, reads } from '../../../state-cluster/index.ts'
import { readConsignors } from '../../office/billing/consignor-register.ts'
import { readAccount } from '../../office/billing/statements.ts'
import { findHomeId } from '../auth/link-scope.ts'
import type { Call } from '../http/route.ts'

export type Figures = Readonly<Record<string, number>>

/** The fields of a request's or a response's body. */
export type Fields = Readonly<Record<string, unknown>>

type Bands = readonly { readonly from: number; readonly basisPoints: number }[]

const invoiceFigures = ['credited', 'paid', 'refunded', 'balance'] as const

/** For example: `premiumRate`, `premiumFrom2`, `premiumRate2`. */
const measureBands = (name: string, bands: Bands): Figures =>
  Object.fromEntries(
    bands.flatMap(({ basisPoints, from }, at) =>
      at === 0
        ? [[`${name}Rate`, basisPoints]]
        : [
            [`${name}From${at + 1}`, from],
            [`${name}Rate${at + 1}`, basisPoints],
          ],
    ),
  )

async function measureStatement({ cluster }: Call, bookId: unknown, consignorId: unknown): Promise<Figures> {
  const account =
    isId(bookId) && isId(consignorId) && (await readAccount(cluster, bookId, consignorId as SubjectId))
  return account ? pick(account, ['commission', 'expenseTotal', 'paidOut', 'balance']) : {}
}

async function measureConsignor(call: Call, id: string, body: Fields): Promise<Figures> {
  const [consignor] = isId(id) ? await readConsignors(call.cluster, [id as SubjectId]) : []
  const { bands = [], minimum = 0 } = consignor?.terms ?? {}
  return {
    ...measureBands('commission', bands),
    commissionMinimum: minimum,
    ...(await measureStatement(call, body['repriceSaleId'], id)),
  }
}

async function measureCharges({ cluster }: Call, saleId: SaleId): Promise<Figures> {
  const charges = (await cluster.read(reads.sale, { saleId }))?.terms.charges
  return charges
    ? { ...measureBands('premium', charges.premium), taxRate: charges.taxBasisPoints, fee: charges.feePerLot }
    : {}
}

async function measurePaddle({ cluster }: Call, saleId: SaleId, bidderId: SubjectId): Promise<Figures> {
  const { deposit = 0, limit } = (await cluster.read(reads.paddle, { saleId, bidderId })) ?? {}
  return { deposit, ...(limit !== undefined && { limit }) }
}

/**
 * Returns the function that measures what this request acts on, or `undefined` if it concerns no money. That function takes
 * the id of the record that the request has created, if any.
 */
export function chooseMeasure(
  { method, path, permission, resource }: Operation,
  call: Call,
  body: Fields,
): ((createdId?: string) => Promise<Figures>) | undefined {
  const { cluster, params } = call
  const id = params['id'] ?? ''
  const bookId = findHomeId(id)
  const measureInBook = async (recordId?: string): Promise<Figures> =>
    Object.fromEntries(await cluster.read(reads.bookFigures, { bookId, ...(recordId && { id: recordId }) }))
  if (method === 'GET') return undefined
  if (permission === 'consignors.edit') return (createdId) => measureConsignor(call, createdId ?? id, body)
  // The response to a transfer between sales has its amount (`measurePayment`).
  if (path.startsWith('/people/:id/account/')) return async () => ({})
  if (resource === 'statement') return () => measureStatement(call, bookId, params['consignorId'])
  if (resource === 'invoice')
    return async () => {
      const invoice = await cluster.read(reads.invoice, { bookId, invoiceId: id })
      return invoice ? pick(invoice, invoiceFigures) : {}
    }
  if (permission === 'sale.edit' || (body['charges'] !== undefined && path.startsWith('/sales/:id')))
    return () => measureCharges(call, id as SaleId)
  if (resource === 'sale' && isId(body['bidderId']))
    return () => measurePaddle(call, id as SaleId, body['bidderId'] as SubjectId)
  // A lot's private fields name its consignor, and so decide its commission.
  if (resource === 'auction') return body['private'] === undefined ? undefined : () => measureInBook(id)
  if (resource !== 'book' && resource !== 'sale-book' && resource !== 'payment-problem') return undefined
  const recordId = Object.values(params).findLast((one) => bookIdOfRecord(one) === bookId)
  if (recordId !== undefined) return () => measureInBook(recordId)
  if (permission === 'invoices.issue' || permission === 'payments.record') {
    const name = permission === 'invoices.issue' ? 'invoiced' : 'charged'
    return async () => pick(await measureInBook(), [name])
  }
  return async (createdId) => (createdId === undefined ? {} : measureInBook(createdId))
}

/** The response to a payment shows the invoice just after it, which stays exact if another cashier is at work too. */
export function measurePayment(
  body: Fields,
  response: Fields,
): readonly [before: Figures, after: Figures] | undefined {
  if (response['repeated'] === true) return undefined
  if ('transferId' in response) return [{}, { amount: Number(response['amount']) }]
  const [paid, balance] = [body['amount'], response['balance']]
  // One payment for all of a buyer's invoices.
  if ('paymentId' in response && typeof paid === 'number' && typeof balance === 'number')
    return [
      { amount: 0, balance: balance + paid },
      { amount: paid, balance },
    ]
  const payment = response['payment'] as PaymentBody | undefined
  if (payment === undefined || payment.provider !== undefined || !('balance' in response)) return undefined
  const after = pick(response as InvoiceBody, invoiceFigures)
  const { amount, kind } = payment
  const before =
    kind === 'payment'
      ? { paid: after.paid - amount, balance: after.balance + amount }
      : { refunded: after.refunded - amount, balance: after.balance - amount }
  return [{ ...after, ...before }, after]
}

/** A missing figure counts as zero, except for a limit, whose absence means that there is none. */
export function listChanges(before: Figures, after: Figures): NonNullable<HistoryEntry['amounts']> {
  return Object.keys({ ...before, ...after }).flatMap((name) => {
    const none = name === 'limit' ? undefined : 0
    const [from, to] = [before[name] ?? none, after[name] ?? none]
    return from === to || to === undefined
      ? []
      : [{ name, ...(from !== undefined && { before: from }), after: to }]
  })
}
