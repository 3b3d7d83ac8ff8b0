/**
 * A customer's history in one book. The amounts of its entries add up to their position (position.ts).
 *
 * Source: docs/reference/spec.md CUSTOMER1.
 */
import {
  count,
  id,
  mark,
  message,
  number,
  optional,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Book } from '../book.ts'
import { compact } from '../cards/views.ts'
import { findAccount } from '../consignors/accounts.ts'
import { recordId } from '../ids.ts'
import { settlementMethod } from '../invoices/events.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { formatNumber } from '../invoices/series.ts'
import { listPayable } from '../invoices/tenders.ts'
import { findLegOfRecord, side } from './legs.ts'
import { viewPosition } from './position.ts'

export const entryView = message('entry of an account', {
  atMs: count,
  side,
  kind: word({
    invoice: 1,
    credit_note: 2,
    payment: 3,
    refund: 4,
    undone: 5,
    bounced: 6,
    uninvoiced: 7,
    proceeds: 8,
    payout: 9,
    repayment: 10,
  }),
  /** Positive if it raises what the customer owes. */
  amount: number,
  invoiceId: optional(recordId),
  number: optional(text()),
  method: optional(settlementMethod),
  reference: optional(text()),
  transferId: optional(id()),
  leg: optional(count),
  isUndone: optional(mark),
})
export type AccountEntryView = ValueOf<typeof entryView>

function viewLeg(book: Book, record: string, isUndone: boolean) {
  const { leg, transferId } = findLegOfRecord(book, record) ?? {}
  return compact({ leg, transferId, isUndone: isUndone || undefined })
}

function* listOfInvoice(
  book: Book,
  { acts, id: invoiceId, issued, total, undone }: Invoice,
): Iterable<AccountEntryView> {
  const about = { side: 'invoices', invoiceId, number: formatNumber(issued) } as const
  // Credit that moves between one person's invoices cancels out.
  const isAlone = invoicesOf(book).byPayer.get(issued.payerId)?.family.length === 1
  yield { ...about, atMs: issued.atMs, kind: 'invoice', amount: total }
  for (const act of acts) {
    const { atMs } = act
    if (act.type === 'credit_note_issued')
      yield {
        ...about,
        atMs,
        kind: 'credit_note',
        number: formatNumber(act),
        amount: 0 - act.total,
        reference: act.reason,
      }
    if (!('method' in act) || (isAlone && act.method === 'credit')) continue
    const { kind, method } = act
    const amount = kind === 'payment' ? 0 - act.amount : act.amount
    if (act.type === 'payment_undone')
      yield {
        ...about,
        atMs,
        kind: act.cause === 'bounced' ? 'bounced' : 'undone',
        method,
        amount: 0 - amount,
        reference: act.reason,
      }
    else
      yield {
        ...{ ...about, kind, method, amount, atMs: Math.min(atMs, act.received?.atMs ?? atMs) },
        ...compact({ reference: act.reference }),
        ...viewLeg(book, act.id, undone.has(act.id)),
      }
  }
}

function* listPayouts(book: Book, personId: SubjectId): Iterable<AccountEntryView> {
  const standing = new Set(findAccount(book, personId).payouts.map((one) => one.id))
  for (const event of book.events) {
    if (
      (event.type !== 'payout_recorded' && event.type !== 'payout_undone') ||
      event.consignorId !== personId
    )
      continue
    const { atMs, kind, method, reference } = event
    const amount = kind === 'payout' ? event.amount : -event.amount
    if (event.type === 'payout_undone')
      yield { side: 'statement', atMs, kind: 'undone', method, amount: -amount, reference: event.reason }
    else
      yield {
        side: 'statement',
        ...{ kind, method, amount, atMs: Math.min(atMs, event.received?.atMs ?? atMs) },
        ...(reference !== '' && { reference }),
        ...viewLeg(book, event.id, !standing.has(event.id)),
      }
  }
}

export function* listEntries(book: Book, personId: SubjectId): Iterable<AccountEntryView> {
  const { statementAtMs, uninvoiced, uninvoicedAtMs } = viewPosition(book, personId)
  const { due } = findAccount(book, personId)
  if (due !== 0) yield { side: 'statement', atMs: statementAtMs, kind: 'proceeds', amount: -due }
  for (const invoice of listPayable(book, personId)) yield* listOfInvoice(book, invoice)
  if (uninvoiced !== 0)
    yield { side: 'invoices', atMs: uninvoicedAtMs, kind: 'uninvoiced', amount: uninvoiced }
  yield* listPayouts(book, personId)
}
