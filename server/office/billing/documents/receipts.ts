/** Gathers everything that a payment paid for one receipt. Source: docs/internals/spec.md LETTER1. */

import { sumBy } from 'es-toolkit'
import { amountMax } from '../../../../protocol/money.ts'
import type { FundBody } from '../../../../protocol/office/billing/invoices.ts'
import { type PayerInvoice, toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { sumPositions } from '../../../../protocol/office/billing/position-terms.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { readLegs, traceSetOff } from '../customers/origins.ts'
import {
  type FoundInvoice,
  findInvoice,
  type Reader,
  readInvoices,
  readPaidForOthers,
} from '../invoice-reader.ts'

export interface Receipt {
  /** The invoices that it covers, in order of issue. */
  readonly parts: readonly PayerInvoice[]
  /** Their lines and money together. */
  readonly invoice: PayerInvoice
  /** For each set-off, the payments in other sales that it came from. */
  readonly origins: ReadonlyMap<string, readonly FundBody[]>
}

/** A payment on a customer's account has a record in each sale. */
const namePayment = ({ paymentId, transferId }: FundBody): string => transferId ?? paymentId

const listCounting = ({ funds = [] }: Pick<PayerInvoice, 'funds'>): FundBody[] =>
  funds.filter(({ amount, returned }) => amount + returned > 0)

/** The payer's invoices in this sale, and those in other sales that one of their account payments reached. */
async function readCandidates(reader: Reader, { book, invoice }: FoundInvoice): Promise<PayerInvoice[]> {
  const { bidderId, receiptFor, payeeId } = invoice
  if (receiptFor !== undefined) {
    const person = await resolvePerson(reader.cluster, receiptFor)
    return (await readPaidForOthers(reader, book, person)).map(toPayerView)
  }

  const own = (await readInvoices(reader, book, { bidderId })).invoices.filter(
    (one) => one.payeeId === payeeId,
  )
  const found = new Map(own.map((one) => [one.id, one]))
  for (const transferId of new Set(own.flatMap(listCounting).flatMap((fund) => fund.transferId ?? [])))
    for (const { amount, invoiceId = '' } of await readLegs(reader.cluster, bidderId, transferId)) {
      const other = amount < 0 && !found.has(invoiceId) && (await findInvoice(reader, invoiceId))
      if (other) found.set(invoiceId, other.invoice)
    }
  return [...found.values()].map(toPayerView)
}

function joinInvoices(parts: readonly PayerInvoice[]): PayerInvoice {
  const funds = new Map<string, FundBody>()
  for (const fund of parts.flatMap((one) => one.funds ?? [])) {
    const { amount = 0, returned = 0 } = funds.get(namePayment(fund)) ?? {}
    funds.set(namePayment(fund), {
      ...fund,
      amount: amount + fund.amount,
      returned: returned + fund.returned,
    })
  }
  const add = (name: 'total' | 'credited' | 'paid' | 'refunded' | 'balance'): number =>
    sumBy(parts, (one) => one[name])
  const positions = parts.map(({ position }) => position)
  const last = parts.at(-1) as PayerInvoice
  const unpaid = parts.find(({ status }) => status !== 'paid' && status !== 'credited')
  return {
    ...last,
    number: parts.map(({ number }) => number).join(', '),
    title: [...new Set(parts.map(({ title }) => title))].join(', '),
    status: (unpaid ?? parts.find(({ status }) => status === 'paid') ?? last).status,
    lines: parts.flatMap(({ lines }) => lines),
    creditNotes: parts.flatMap(({ creditNotes }) => creditNotes),
    payments: parts.flatMap(({ payments }) => payments).sort((one, other) => one.at - other.at),
    funds: [...funds.values()],
    total: add('total'),
    credited: add('credited'),
    paid: add('paid'),
    refunded: add('refunded'),
    balance: add('balance'),
    position: { ...sumPositions(positions), carried: sumBy(positions, ({ carried }) => carried) },
  }
}

/**
 * The receipt for an invoice and for all that shares a payment with it, as far as the reader may see that. With the scope `bill`,
 * it covers every payment of the buyer in the sale, and what is still unpaid. Rejects with `ClusterError`.
 */
export async function readReceipt(
  reader: Reader,
  found: FoundInvoice,
  scope: 'payment' | 'bill' = 'payment',
): Promise<Receipt> {
  const invoice = toPayerView(found.invoice)
  const candidates = await readCandidates(reader, found)
  const isOnBill = (one: PayerInvoice): boolean =>
    scope === 'bill' &&
    one.bookId === invoice.bookId &&
    one.bidderId === invoice.bidderId &&
    (listCounting(one).length > 0 || one.balance > 0)
  const onBill = candidates.filter(isOnBill)
  const covered = new Set(
    onBill.some((one) => listCounting(one).length > 0)
      ? onBill
      : [candidates.find(({ id }) => id === invoice.id) ?? invoice],
  )
  // A set that grows is walked to its end, so this follows every chain of shared payments.
  for (const one of covered) {
    const payments = new Set(listCounting(one).map(namePayment))
    for (const other of candidates)
      if (listCounting(other).some((fund) => payments.has(namePayment(fund)))) covered.add(other)
  }
  const all = [...covered].sort(
    (one, other) => one.issuedAt - other.issuedAt || one.sequence - other.sequence,
  )
  const parts = sumBy(all, ({ paid, total }) => Math.max(paid, total)) > amountMax ? [invoice] : all
  const joined = joinInvoices(parts)
  const origins = new Map<string, readonly FundBody[]>()
  for (const fund of invoice.receiptFor ? [] : listCounting(joined))
    origins.set(fund.paymentId, await traceSetOff(reader.cluster, invoice.bidderId, fund))
  return { parts, invoice: joined, origins }
}
