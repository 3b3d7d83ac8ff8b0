/** The parts of an invoice that buyers and staff both see. */

import type { ComponentChildren, JSX } from 'preact'
import { awaitsCollection } from '../../../protocol/office/billing/invoice-terms.ts'
import type {
  FundBody,
  InvoiceBody,
  InvoiceLineBody,
  PaymentBody,
} from '../../../protocol/office/billing/invoices.ts'
import { netPosition, type Position } from '../../../protocol/office/billing/position-terms.ts'
import { buildPath } from '../../core/api/call.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { dayInWords, momentInWords } from '../base/words.ts'
import { DownloadButton } from '../documents/download-button.tsx'
import {
  describeCharges,
  describeLine,
  describePayment,
  describeStatus,
  describeUndoing,
  formatSigned,
  methodWords,
} from './words.ts'
import './invoices.css'

interface InvoiceProps {
  readonly invoice: InvoiceBody
}

export function StatusPill({ invoice }: InvoiceProps): JSX.Element {
  return (
    <span class="invoice-status" data-status={invoice.status}>
      {describeStatus(invoice)}
    </span>
  )
}

interface AmountRowProps {
  readonly label: ComponentChildren
  /** Small lines under the label. Empty ones are left out. */
  readonly notes?: readonly (string | false | undefined)[]
  readonly amount: string
  readonly tone?: 'sum' | 'void' | undefined
  /** A button or a status, shown under the amount. */
  readonly children?: ComponentChildren
}

/** One row of a list with the class `invoice-rows`. */
export function AmountRow({ label, notes = [], amount, tone, children }: AmountRowProps): JSX.Element {
  return (
    <li data-tone={tone}>
      <div>
        <bdi>{label}</bdi>
        {notes.filter(Boolean).map((note) => (
          <p key={note} class="hint">
            {note}
          </p>
        ))}
      </div>
      <div class="invoice-amount">
        <span>{amount}</span>
        {children}
      </div>
    </li>
  )
}

interface LineRowProps {
  readonly line: InvoiceLineBody
  readonly currency: string
  readonly timeZone?: string | undefined
  readonly children?: ComponentChildren
}

function describeHandover(
  { collectedAt, handover }: InvoiceLineBody,
  timeZone: string | undefined,
): string | undefined {
  const time = collectedAt !== undefined && momentInWords(collectedAt, timeZone)
  if (time) return handover === 'delivered' ? t`Delivered ${time}` : t`Collected ${time}`
  const words = {
    delivered: t`Delivered`,
    with_carrier: t`With the carrier`,
    released: t`May leave before payment`,
  }
  return handover && words[handover]
}

export function LineRow({ line, currency, timeZone, children }: LineRowProps): JSX.Element {
  const { credited, lost, remaining } = line
  return (
    <AmountRow
      label={describeLine(line)}
      notes={[
        describeCharges(line, currency),
        remaining && !lost && t`${money(remaining.total, currency)} after credits and discounts`,
        credited ? t`Credited` : lost ? t`Lost or broken` : describeHandover(line, timeZone),
      ]}
      amount={formatSigned(line.total, currency)}
      tone={credited || lost ? 'void' : undefined}
    >
      {children}
    </AmountRow>
  )
}

interface InvoiceRowsProps extends InvoiceProps {
  /** Buttons for one line. */
  readonly lineActions?: (line: InvoiceLineBody) => ComponentChildren
  readonly paymentActions?: (payment: PaymentBody) => ComponentChildren
}

/** The lines and the total, followed by everything that has changed the balance. */
export function InvoiceRows({ invoice, lineActions, paymentActions }: InvoiceRowsProps): JSX.Element {
  const { creditNotes, currency, id, lines, payments, position, total, undonePayments = [] } = invoice
  const { writeOff, writtenOff = 0 } = invoice
  const balance = netPosition(position)
  const timeZone = invoice.issuer?.timeZone
  const firstCredit = payments.find(({ kind, method }) => kind === 'payment' && method === 'credit')
  const origins = listMovedFunds(invoice).map(({ amount, at, method, ...fund }) =>
    joinDetails(
      namePayer(invoice, fund),
      methodWords[method],
      momentInWords(at, timeZone),
      money(amount, currency),
    ),
  )
  return (
    <ul class="invoice-rows">
      {lines.map((line) => (
        <LineRow key={line.id} line={line} currency={currency} timeZone={timeZone}>
          {lineActions?.(line)}
        </LineRow>
      ))}
      <AmountRow label={t`Total`} amount={money(total, currency)} tone="sum" />
      {creditNotes.map((note) => (
        <AmountRow
          key={note.id}
          label={t`Credit note ${note.number}`}
          notes={[note.reason, joinDetails(momentInWords(note.at, timeZone), note.byName ?? note.by)]}
          amount={formatSigned(-note.total, currency)}
        >
          <DownloadButton
            class="button button-small"
            label="PDF"
            about={note.number}
            path={buildPath('/invoices/:id/credit-notes/:noteId/pdf', { id, noteId: note.id })}
          />
        </AmountRow>
      ))}
      {[...undonePayments, ...payments].map((payment) => {
        const { amount, at, by, byName, kind, reason, reference, receivedOn, simulated, status, undone } =
          payment
        return (
          <AmountRow
            key={payment.id}
            label={describePayment(payment)}
            notes={[
              payment.method !== 'credit' &&
                (kind === 'payment' || payment.paidBy) &&
                namePayer(invoice, payment),
              simulated && t`No money has moved.`,
              reason,
              ...(payment === firstCredit ? origins : []),
              receivedOn &&
                (kind === 'refund'
                  ? t`Paid on ${dayInWords(receivedOn)}`
                  : t`Received on ${dayInWords(receivedOn)}`),
              joinDetails(momentInWords(at, timeZone), byName ?? by, reference),
              undone &&
                joinDetails(
                  ...new Set([describeUndoing(payment, undone.cause), undone.reason]),
                  momentInWords(undone.at, timeZone),
                  undone.byName ?? undone.by,
                ),
            ]}
            amount={formatSigned(kind === 'refund' ? amount : -amount, currency)}
            tone={status === 'failed' || undone ? 'void' : undefined}
          >
            {paymentActions?.(payment)}
          </AmountRow>
        )
      })}
      {writtenOff > 0 && (
        <AmountRow
          label={t`Written off`}
          notes={
            writeOff
              ? [
                  writeOff.reason,
                  joinDetails(momentInWords(writeOff.at, timeZone), writeOff.byName ?? writeOff.by),
                ]
              : []
          }
          amount={formatSigned(-writtenOff, currency)}
        />
      )}
      {position.carried > 0 && (
        <AmountRow label={t`Carried over to the next invoice`} amount={money(position.carried, currency)} />
      )}
      {position.withheld !== undefined && (
        <AmountRow label={t`Held until the bank decides`} amount={money(position.withheld, currency)} />
      )}
      {position.waiting > 0 && (
        <AmountRow label={t`Under review, not due now`} amount={formatSigned(-position.waiting, currency)} />
      )}
      {creditNotes.length + payments.length + writtenOff + position.waiting > 0 && (
        <AmountRow label={describeBalance(balance)} amount={money(Math.abs(balance), currency)} tone="sum" />
      )}
    </ul>
  )
}

/** Whose money this is. `undefined` if the billed person has paid everything. */
export function namePayer(
  { bidderId, funds = [], name }: InvoiceBody,
  { paidBy, paidByName }: Pick<FundBody, 'paidBy' | 'paidByName'>,
): string | undefined {
  if (paidBy !== undefined) return paidByName ?? paidBy
  return funds.some((fund) => fund.paidBy !== undefined) ? (name ?? bidderId) : undefined
}

/** The payments on other invoices whose money this one holds. */
export const listMovedFunds = ({ funds = [], payments }: InvoiceBody): FundBody[] =>
  funds.filter(
    ({ amount, paymentId }) =>
      amount > 0 && payments.every(({ id, tenderAmount }) => id !== paymentId && !tenderAmount),
  )

const joinDetails = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join(' · ')

const describeBalance = (balance: number): string => (balance < 0 ? t`Refund due` : t`Still to pay`)

/** The amount that is still to pay or to refund, in large type. */
export function Balance({
  position,
  currency,
  creditLabel,
}: {
  readonly position: Position
  readonly currency: string
  /** The heading of a credit that is more than a refund. */
  readonly creditLabel?: string | undefined
}): JSX.Element {
  const balance = netPosition(position)
  return (
    <>
      <p class="invoice-balance" data-settled={balance === 0 && position.waiting === 0}>
        <span>{(balance < 0 && creditLabel) || describeBalance(balance)}</span>{' '}
        <strong>{money(Math.abs(balance), currency)}</strong>
      </p>
      {position.waiting > 0 && (
        <p>{t`${money(position.waiting, currency)} is under review by the organiser, and is not due now.`}</p>
      )}
      {position.withheld !== undefined && (
        <p>{t`${money(position.withheld, currency)} is held while a card payment is disputed. It goes back only if the bank lets that payment stand.`}</p>
      )}
    </>
  )
}

interface CollectionProps {
  readonly text: string | undefined
  readonly lines: readonly InvoiceLineBody[]
}

/** Says where to collect, while there is something to collect. */
export function Collection({ text, lines }: CollectionProps): JSX.Element | null {
  return text && lines.some(awaitsCollection) ? (
    <p class="invoice-text">
      <strong>{t`Where to collect`}</strong>
      <br />
      <bdi>{text}</bdi>
    </p>
  ) : null
}

/** The receipt covers everything that the buyer has paid in the sale. */
export function ReceiptButton({ invoice: { id, number } }: InvoiceProps): JSX.Element {
  return (
    <DownloadButton
      label={t`Receipt (PDF)`}
      about={number}
      path={buildPath('/invoices/:id/receipt', { id })}
      query={{ scope: 'bill' }}
    />
  )
}

/** The invoice as a PDF, and its receipt once something has been paid. */
export function InvoiceDocuments({ invoice }: InvoiceProps): JSX.Element {
  return (
    <>
      <DownloadButton
        label={t`Invoice (PDF)`}
        about={invoice.number}
        path={buildPath('/invoices/:id/pdf', { id: invoice.id })}
      />
      {invoice.paid > 0 && <ReceiptButton invoice={invoice} />}
    </>
  )
}

/** Who issued the invoice, to whom, and when. */
export function InvoiceParties({ invoice }: InvoiceProps): JSX.Element {
  const { issuedAt, issuer, paddle, recipient = invoice } = invoice
  const from = [issuer?.name, issuer?.address, issuer?.taxId, issuer?.email]
  const { phone, postalAddress, taxId } = invoice.recipient ?? {}
  const to = [recipient.name ?? invoice.bidderId, postalAddress, taxId, recipient.email, phone]
  const rows = [
    [t`Issued`, [momentInWords(issuedAt, issuer?.timeZone)]],
    [t`Due date`, [invoice.dueAt && momentInWords(invoice.dueAt, issuer?.timeZone ?? 'UTC', 'day')]],
    [t`Issued by`, from],
    [t`Issued to`, to],
    [t`Supplier`, [invoice.payee?.name ?? invoice.payeeId]],
    [t`Paddle`, [paddle]],
    [t`Replaces`, [invoice.replaces?.number]],
    [t`Replaced by`, [invoice.replacedBy?.number]],
  ] as const
  return (
    <dl class="terms invoice-text">
      {rows.flatMap(([title, parts]) => {
        const text = parts.filter(Boolean).join('\n')
        return text === '' ? [] : [<dt key={title}>{title}</dt>, <dd key={`${title}:`}>{text}</dd>]
      })}
    </dl>
  )
}
