/**
 * set_letter and send_letters, and the receipts that follow payments. Every message leaves through `queueLetters`.
 *
 * | command | replies | events |
 * |---|---|---|
 * | set_letter | done · sale_not_found | letter_set |
 * | send_letters | letters_counted · sale_not_found | letters_queued |
 *
 * Source: docs/internals/spec.md LETTER1 to LETTER3.
 */

import { added, flag, id, mark } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import { isLetterDue, isLetterOutdated } from '../../../../../protocol/office/billing/letter-terms.ts'
import type { ApplyContext, BookEvent, DomainState, OutboxKind } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { cardsOf } from '../cards/records.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import type { PaymentRecorded } from '../invoices/events.ts'
import { fundsOf } from '../invoices/funds.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findWhoPaid } from '../invoices/paid-by.ts'
import {
  amounts,
  announcementQueued,
  findLetter,
  letter,
  letterKind,
  letterSet,
  lettersQueued,
  recipients,
  type Wording,
} from './records.ts'

const outboxKinds = { reminder: 'REMINDER', buyers: 'THANKS', donors: 'DONOR_THANKS' } as const

/** An entry names the book, and in `seq` the place of its cause there. `through` publishes it if no server is live. */
export function queueLetters(
  context: ApplyContext,
  kind: OutboxKind,
  cause: BookEvent,
  recipients: readonly SubjectId[],
  { isByOperator, through }: { readonly through?: ServerId; readonly isByOperator?: true | undefined } = {},
): void {
  const { atMs, state } = context
  const owner = state.servers.leastLoaded()?.id ?? through
  if (owner === undefined) return
  const seq = state.books.getAny(cause.bookId).events.lastIndexOf(cause)
  context.searched(recipients.length)
  for (const recipient of recipients)
    context.queue({
      owner,
      kind,
      atMs,
      recipient,
      auctionId: cause.bookId as AuctionId,
      seq,
      price: undefined,
      isByOperator,
    })
}

const setLetterCommand = declareBookCommand('set_letter', 640, letter).as({
  run(context, command) {
    const { kind, subject: by, wording } = command
    return withStaffBook(context, command, (book) => {
      book.append(context, letterSet, { by, kind, ...(wording && { wording }) })
      return { ok: true, type: 'done' }
    })
  },
})

const sendLettersCommand = declareBookCommand(
  'send_letters',
  641,
  {
    kind: letterKind,
    recipients,
    again: flag,
    serverId: id<ServerId>(),
    amounts,
  },
  { isByOperator: added(mark) },
).as({
  ignored: ['recipients', 'serverId', 'amounts', 'isByOperator'],
  run(context, command) {
    const { again, isByOperator, kind, serverId, subject: by } = command
    return withStaffBook(context, command, (book) => {
      const { queuedAmounts, queuedAtMs, wording } = findLetter(book, kind)
      const stated = new Map(command.recipients.map((recipient, at) => [recipient, command.amounts?.[at]]))
      const recipients = [...stated.keys()].filter((recipient) => {
        if (isLetterOutdated(queuedAmounts.get(recipient), stated.get(recipient))) return true
        const lastMs = queuedAtMs.get(recipient)
        return isLetterDue(kind, lastMs === undefined ? undefined : context.atMs - lastMs, again)
      })
      if (recipients.length > 0) {
        const cause = book.append(context, lettersQueued, {
          by,
          kind,
          recipients,
          ...(wording && { wording }),
          ...(command.amounts && { amounts: recipients.map((recipient) => stated.get(recipient) ?? 0) }),
        })
        queueLetters(context, outboxKinds[kind], cause, recipients, { through: serverId, isByOperator })
      }
      return { ok: true, type: 'letters_counted', queued: recipients.length }
    })
  },
})

export function mailAnnouncement(
  context: ApplyContext,
  book: Book,
  { by, ...wording }: Wording & { readonly by: SubjectId },
  recipients: readonly SubjectId[],
  isByOperator: true | undefined,
): void {
  const cause = book.append(context, announcementQueued, { by, wording })
  queueLetters(context, 'ANNOUNCEMENT', cause, recipients, { isByOperator })
}

/** The event with which the provider first accepted a refund. */
const findAcceptance = (book: Book, refundId: string): BookEvent | undefined =>
  book.events.find(
    (event) =>
      event.type === 'return_recorded' &&
      event.id === refundId &&
      (event.status === 'pending' || event.status === 'succeeded'),
  )

/** The books count a refund from its request, but the provider may refuse it. So its receipt waits until it is accepted. */
export function isUnacceptedRefund(book: Book, { source }: PaymentRecorded): boolean {
  if (source === undefined) return false
  const isRefund = cardsOf(book).returns.get(source)?.last.kind === 'refund'
  return isRefund && findAcceptance(book, source) === undefined
}

/** Credit that moves between invoices is no new money, so it gets no receipt. */
export function getsReceipt(book: Book, record: PaymentRecorded): boolean {
  if (record.partOf !== undefined) return false
  const isMoved = record.method === 'credit' || (record.method === 'set_off' && record.kind === 'refund')
  const isSilent = record.request && findLegOfRecord(book, record.id)?.isSilent
  return !isMoved && !isSilent
}

function listDueRecords({ books, group }: DomainState, event: BookEvent): PaymentRecorded[] {
  if (event.type === 'payment_recorded') {
    if (event.source === undefined || !group.has('one_answer')) return [event]
    return isUnacceptedRefund(books.getAny(event.bookId), event) ? [] : [event]
  }

  if (event.type !== 'return_recorded' || !group.has('one_answer')) return []
  const book = books.getAny(event.bookId)
  if (findAcceptance(book, event.id) !== event) return []
  return invoicesOf(book).payments.filter(
    (record) => record.source === event.id && !books.written.includes(record),
  )
}

/** Call this at the end of a log entry. */
export function mailReceipts(context: ApplyContext): void {
  const { state } = context
  for (const record of state.books.written.flatMap((event) => listDueRecords(state, event))) {
    const book = state.books.getAny(record.bookId)
    if (getsReceipt(book, record)) queueLetters(context, 'RECEIPT', record, listReceiptHolders(book, record))
  }
}

/** The invoice's payer, and anybody else who made the payment or whose money a refund gives back. */
export function listReceiptHolders(
  book: Book,
  { id, kind, paidBy, payerId, undoes }: PaymentRecorded,
): SubjectId[] {
  const returned = kind === 'refund' || undoes ? (fundsOf(book).parts.get(id) ?? []) : []
  const partners = [
    paidBy,
    ...returned.map(([origin]) => (book.hasOnePosition ? findWhoPaid(origin) : origin.first.paidBy)),
  ]
  return [...new Set([payerId, ...partners.filter((one) => one !== undefined)])]
}

export const sendCommands = [setLetterCommand, sendLettersCommand] as const
