/** Payment problems: a notice on every office page while there are any, and the page on which staff settle them. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import {
  providerReasonLengthMax,
  type ResolutionAction,
} from '../../../../protocol/office/billing/card-terms.ts'
import type { PaymentProblemBody } from '../../../../protocol/office/billing/payment-problems.ts'
import { listAllInvoices } from '../../../core/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, type Bound, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { momentInWords } from '../../base/words.ts'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { Name, PageHead, SelectField } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { describeAction, problemAdvice, problemWords } from './words.ts'
import './problems.css'
import { apiOf } from '../../../core/api/index.ts'
import { useLive } from '../../base/ui/use-live.ts'

function useProblems() {
  return useLive((http) => apiOf(http).listPaymentProblems())
}

export function ProblemsNotice(): JSX.Element | null {
  const { data } = useProblems()
  if (data === undefined || data.problems.length === 0) return null
  const count = `${data.problems.length}${data.hasMore ? '+' : ''}`
  return (
    <p class="office-warning" role="status">
      <a href={hashOf({ page: 'office', section: 'payments' })}>{t`Payment problems: ${count}`}</a>
    </p>
  )
}

export function ProblemsPage(): JSX.Element {
  const load = useProblems()
  const chosen = useSignal<PaymentProblemBody | undefined>(undefined)
  function close(): void {
    chosen.value = undefined
  }
  const resolveButton = (problem: PaymentProblemBody): JSX.Element => (
    <Permitted to="refunds.record">
      <ActionButton
        class="button button-small"
        label={t`Resolve`}
        about={`${problemWords[problem.kind]}: ${problem.name ?? problem.bidderId}`}
        onPress={async () => {
          chosen.value = problem
        }}
      />
    </Permitted>
  )
  return (
    <>
      <PageHead title={t`Payment problems`} />
      <div class="panel stack payment-problems">
        <Loaded from={load}>
          {({ hasMore, problems }) => (
            <>
              <Table
                rows={problems}
                keyOf={({ id }) => id}
                empty={t`There are no payment problems.`}
                columns={[
                  [t`Problem`, ({ kind }) => problemWords[kind]],
                  [t`Reason`, describeCause, 'wide'],
                  [
                    t`Buyer`,
                    ({ bidderId, bookId, name }) => (
                      <PersonLink id={bidderId} saleId={bookId}>
                        {name ?? bidderId}
                      </PersonLink>
                    ),
                    'title',
                  ],
                  [t`Invoice`, (problem) => <Subject problem={problem} />, 'wide'],
                  [
                    t`Deadline`,
                    ({ payBy }) => payBy !== undefined && momentInWords(payBy, organisation.value?.timeZone),
                  ],
                  [t`Amount`, describeAmount, 'figure'],
                  [t`Actions`, resolveButton, 'acts'],
                ]}
              />
              {hasMore && <p class="hint">{t`More problems will appear as you resolve these.`}</p>}
            </>
          )}
        </Loaded>
      </div>
      {chosen.value && <ResolutionDialog problem={chosen.value} onClose={close} />}
    </>
  )
}

interface ProblemProps {
  readonly problem: PaymentProblemBody
}

const describeAmount = ({ amount, currency, livemode, simulated }: PaymentProblemBody): string =>
  livemode === false
    ? t`${money(amount, currency)} (test)`
    : simulated
      ? t`${money(amount, currency)} (simulated)`
      : money(amount, currency)

function describeCause({ reason, reference }: PaymentProblemBody): JSX.Element | undefined {
  if (!reason && !reference) return undefined
  return (
    <div class="office-reason">
      {reason && <p>{reason}</p>}
      {reference && <p class="hint">{reference}</p>}
    </div>
  )
}

function Subject({ problem: { invoiceId, invoiceNumber, lots = [], title } }: ProblemProps): JSX.Element {
  return (
    <div class="office-reason">
      {invoiceId !== undefined && invoiceNumber !== undefined && (
        <a href={hashOf({ page: 'manage', id: invoiceId, section: 'invoice' })}>{invoiceNumber}</a>
      )}
      <p class="hint">{[title ?? t`Unknown sale`, ...lots.map((lot) => t`Lot ${lot}`)].join(' · ')}</p>
    </div>
  )
}

function ResolutionDialog({
  problem,
  onClose,
}: ProblemProps & { readonly onClose: () => void }): JSX.Element {
  const { http } = useApp()
  const sendOnce = useSendOnce()
  const action = useSignal('')
  const invoiceId = useSignal('')
  const note = useSignal('')
  const { actions, bidderId, id, kind, name } = problem
  async function resolve(): Promise<void> {
    if (action.value === '') throw new FieldError('action', t`Choose what to do.`)
    const request = {
      action: action.value as ResolutionAction,
      ...(action.value === 'apply' && invoiceId.value !== '' && { invoiceId: invoiceId.value }),
      ...(note.value.trim() !== '' && { note: note.value.trim() }),
    }
    await sendOnce(request, (key) =>
      apiOf(http).resolvePaymentProblem({ id, body: request, idempotencyKey: key }),
    )
    onClose()
  }
  return (
    <Dialog title={problemWords[kind]} onClose={onClose}>
      <p>
        <Name name={name ?? bidderId} />: {describeAmount(problem)}
      </p>
      {describeCause(problem)}
      <p>{problemAdvice[kind]}</p>
      <Subject problem={problem} />
      <DebtWarning personId={bidderId} debts={problem.otherDebts} />
      <Form submit={t`Resolve`} onSubmit={resolve}>
        <SelectField
          label={t`What do you want to do?`}
          name="action"
          value={action}
          options={[['', ''], ...actions.map((one) => [one, describeAction(kind, one)] as const)]}
        />
        {action.value === 'apply' && <InvoiceChoice problem={problem} value={invoiceId} />}
        {action.value === 'dismiss' && kind === 'parked' && (
          <p class="office-warning">{t`The buyer can then be charged for this lot a second time.`}</p>
        )}
        {action.value !== '' && <p class="hint">{t`This cannot be undone.`}</p>}
        <TextField
          label={action.value === 'credit' ? t`Reason on the credit note` : t`Note`}
          name="note"
          value={note}
          maxLength={providerReasonLengthMax}
          optional
        />
      </Form>
    </Dialog>
  )
}

function InvoiceChoice({ problem, value }: ProblemProps & { readonly value: Bound<string> }): JSX.Element {
  // A sale that a restore has forgotten has no invoices, which leaves the first choice.
  const { data: invoices = [], error } = useLive((http) => listAllInvoices(http, problem.bookId))
  const choices = invoices
    .filter(({ balance }) => balance > 0)
    .map(({ balance, bidderId, currency, id, name, number }) => {
      return [id, `${number} · ${name ?? bidderId} · ${money(balance, currency)}`] as const
    })
  return (
    <SelectField
      label={t`Invoice`}
      name="invoice"
      {...(error && { hint: error })}
      value={value}
      options={[['', t`This buyer’s same lots, or their open invoice`], ...choices]}
    />
  )
}
