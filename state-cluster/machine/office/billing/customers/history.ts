/**
 * A customer's history in one book. The amounts of its entries add up to their position (position.ts).
 *
 * Source: docs/internals/spec.md CUSTOMER1.
 */
import {
  added,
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
import { compact } from '../../../core/compact.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { cardsOf } from '../cards/records.ts'
import { findAccount, listDueChanges } from '../consignors/accounts.ts'
import { recordId } from '../ids.ts'
import { type PaymentRecorded, settlementMethod } from '../invoices/events.ts'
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
    proceeds_changed: 11,
    expense: 12,
    write_off: 13,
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
  chargeback: added(mark),
})
export type AccountEntryView = ValueOf<typeof entryView>

function viewLeg(book: Book, record: string, isUndone: boolean) {
  const { leg, transferId } = findLegOfRecord(book, record) ?? {}
  return compact({ leg, transferId, isUndone: isUndone || undefined })
}

const isChargeback = (book: Book, { kind, source = '' }: PaymentRecorded): boolean =>
  kind === 'refund' && cardsOf(book).returns.get(source)?.last.kind === 'dispute'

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
    if (act.type === 'invoice_written_off')
      yield { ...about, atMs, kind: 'write_off', amount: 0 - act.amount }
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
        ...about,
        kind,
        method,
        amount,
        atMs: Math.min(atMs, act.received?.atMs ?? atMs),
        ...compact({ reference: act.reference, chargeback: isChargeback(book, act) || undefined }),
        ...viewLeg(book, act.id, undone.has(act.id)),
      }
  }
}

function* listPayouts(book: Book, personId: SubjectId): Iterable<AccountEntryView> {
  const standing = new Set(findAccount(book, personId).payouts.map((one) => one.id))
  for (const event of book.events) {
    if (event.type === 'statement_written_off' && event.consignorId === personId)
      yield { side: 'statement', atMs: event.atMs, kind: 'write_off', amount: 0 - event.amount }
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
        kind,
        method,
        amount,
        atMs: Math.min(atMs, event.received?.atMs ?? atMs),
        ...(reference !== '' && { reference }),
        ...viewLeg(book, event.id, !standing.has(event.id)),
      }
  }
}

/** The lot or the expense through which an event changed a consignor's proceeds. */
function findCause(book: Book, event: BookEvent) {
  if (event.type === 'expense_added' || event.type === 'expense_removed')
    return {
      key: event.id,
      kind: 'expense',
      reference: event.type === 'expense_added' ? event.description : '',
    } as const
  const isChange = event.type === 'purchase_voided' || event.type === 'commission_set'
  const purchaseId = isChange ? event.purchaseId : event.type === 'purchase_recorded' ? event.id : ''
  const { auctionId, lot, title } = book.purchase(purchaseId) ?? {}
  return { key: auctionId, kind: 'proceeds', reference: [lot, title].filter(Boolean).join(' · ') } as const
}

/** One entry for each lot and expense, and one for each later change, so that earlier entries stay as they were. */
function listProceeds(book: Book, personId: SubjectId): AccountEntryView[] {
  const entries = new Map<string, AccountEntryView>()
  const references = new Map<string | undefined, string>()
  for (const [event, change] of listDueChanges(book, personId)) {
    const { atMs } = event
    const { key, kind, reference } = findCause(book, event)
    // A correction voids a purchase and records another at the same instant.
    const place = `${atMs} ${key}`
    const entry: AccountEntryView = entries.get(place) ?? {
      side: 'statement',
      atMs,
      kind: references.has(key) ? 'proceeds_changed' : kind,
      amount: 0,
      reference: references.get(key) ?? reference,
    }
    entries.set(place, { ...entry, amount: entry.amount - change })
    references.set(key, reference)
  }
  return [...entries.values()].filter(({ amount }) => amount !== 0)
}

export function* listEntries(book: Book, personId: SubjectId): Iterable<AccountEntryView> {
  const { uninvoiced, uninvoicedAtMs } = viewPosition(book, personId)
  yield* listProceeds(book, personId)
  for (const invoice of listPayable(book, personId)) yield* listOfInvoice(book, invoice)
  if (uninvoiced !== 0)
    yield { side: 'invoices', atMs: uninvoicedAtMs, kind: 'uninvoiced', amount: uninvoiced }
  yield* listPayouts(book, personId)
}
