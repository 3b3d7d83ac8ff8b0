/** One consignor's statement: lots, expenses, payouts and documents. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type {
  ExpenseBody,
  PayoutBody,
  PayoutMethod,
  StatementBody,
  StatementLot,
} from '../../../../protocol/office/billing/consignors.ts'
import { paymentMethods } from '../../../../protocol/office/billing/invoice-terms.ts'
import { buildPath } from '../../../core/api/call.ts'
import { apiOf } from '../../../core/api/index.ts'
import { paperPath } from '../../../core/billing/giving.ts'
import { money } from '../../base/money-text.ts'
import { organisation } from '../../base/organisation.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { dayInWords, momentInWords } from '../../base/words.ts'
import { DownloadButton } from '../../documents/download-button.tsx'
import { formatSigned, methodWords } from '../../invoices/words.ts'
import { confirmUndoing } from '../../staff/confirm-undoing.ts'
import { confirmDespiteDebts, DebtWarning } from '../../staff/debt-warning.tsx'
import { Name, SelectField } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { AmountField, Figures, LotName, requireAmount } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { formatAmountField, readPercent } from '../../staff/typed-values.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { Section } from '../catalogue/form-parts.tsx'
import { confirmDay, confirmExcess } from '../checkout/money-form.tsx'
import { WriteOffButtons } from '../checkout/write-off.tsx'
import { describeCommission } from './consignors-page.tsx'
import { listTerms, RepricingOffer } from './statement-terms.tsx'

export const isSettled = ({ settledAt, isChanged }: StatementBody): boolean =>
  settledAt !== undefined && !isChanged

export function SettledBadge({ statement }: { readonly statement: StatementBody }): JSX.Element {
  if (isSettled(statement)) return <span class="pill pill-done">{t`Settled`}</span>
  return statement.isChanged ? (
    <span class="pill pill-draft">{t`Changed since settling`}</span>
  ) : (
    <span class="pill">{t`Not settled`}</span>
  )
}

const lotWords = {
  unsold: t`Unsold`,
  withdrawn: t`Withdrawn`,
  returned: t`Returned to owner`,
  carried: t`In a later sale`,
  paid: t`Buyer has paid`,
  unpaid: t`Buyer has not paid`,
  credited: t`Credited, not paid`,
  written_off: t`Not paid, written off`,
  lost: t`Lost or broken`,
}

function describeLot({ isPaid, isPending, outcome, payment, status }: StatementLot): string {
  if (isPending) return t`Still for sale`
  return lotWords[status === 'unsold' ? (outcome ?? status) : (payment ?? (isPaid ? 'paid' : 'unpaid'))]
}

interface StatementProps {
  readonly statement: StatementBody
}

export function StatementDialog(
  props: StatementProps & { readonly canMail: boolean; readonly onClose: () => void },
): JSX.Element {
  const { statement, canMail, onClose } = props
  const { saleId, consignorId, currency, email } = statement
  const terms = listTerms(statement)
  const app = useApp()
  async function send(): Promise<void> {
    await apiOf(app.http).sendStatement({ id: saleId, consignorId })
    app.say(t`The statement is queued for ${email ?? ''}.`, 'good')
  }
  function showCommission(lot: StatementLot): string {
    const amount = formatSigned(lot.commission, currency)
    return terms.length > 1 && lot.terms ? `${amount} (${describeCommission(lot.terms, currency)})` : amount
  }
  return (
    <Dialog title={statement.name || consignorId} onClose={onClose}>
      <div class="office-wide stack">
        <div class="actions">
          <DownloadButton
            label={t`Download PDF`}
            path={buildPath('/sales/:id/statements/:consignorId/pdf', { id: saleId, consignorId })}
            query={{ language }}
          />
          {isSettled(statement) && (
            <DownloadButton
              label={t`Download proof`}
              path={buildPath('/sales/:id/statements/:consignorId/proof', { id: saleId, consignorId })}
              saveAs={`statement-proof-${statement.code ?? (statement.name || consignorId)}.json`}
            />
          )}
          {canMail && email !== undefined && (
            <Permitted to="statements.edit">
              <ActionButton label={t`Send by e-mail`} onPress={send} />
            </Permitted>
          )}
          <DownloadButton
            label={t`Consignment receipt`}
            path={paperPath(saleId, 'consignment-receipts')}
            query={{ consignorId, language }}
          />
          <SettledBadge statement={statement} />
          {statement.number && <span>{statement.number}</span>}
        </div>
        <Figures
          figures={[
            [t`Hammer total`, formatSigned(statement.sold, currency)],
            [t`Commission`, formatSigned(statement.commission, currency)],
            [t`Expenses`, formatSigned(statement.expenseTotal, currency)],
            statement.tax !== undefined && [t`Tax`, formatSigned(statement.tax, currency)],
            [t`Paid out`, formatSigned(statement.paidOut, currency)],
            statement.writtenOff !== undefined && [
              t`Written off`,
              formatSigned(statement.writtenOff, currency),
            ],
            [t`Left to pay`, formatSigned(statement.balance, currency)],
          ]}
        />
        <Section title={t`Lots`} hint={terms.length === 1 ? `${t`Commission`}: ${terms[0]}` : undefined}>
          <Table
            rows={statement.lots}
            keyOf={({ purchaseId, auctionId }) => purchaseId ?? auctionId}
            empty=""
            columns={[
              [
                t`Lot`,
                (lot) => (
                  <LotName {...lot} title={lot.quantity ? `${lot.title} × ${lot.quantity}` : lot.title} />
                ),
                'title',
              ],
              [t`Status`, describeLot],
              [
                t`Hammer price`,
                ({ status, price }) => status === 'sold' && formatSigned(price, currency),
                'figure',
              ],
              [t`Commission`, (lot) => lot.status === 'sold' && showCommission(lot), 'labelled', 'end'],
            ]}
          />
          <RepricingOffer statement={statement} />
        </Section>
        <Expenses {...props} />
        <Payouts {...props} />
      </div>
    </Dialog>
  )
}

function Expenses({ statement }: StatementProps): JSX.Element {
  const { ask, http } = useApp()
  const sendOnce = useSendOnce()
  const { saleId, consignorId, currency, expenses } = statement
  const description = useSignal('')
  const amount = useSignal('')
  const rate = useSignal('')
  async function add(): Promise<void> {
    if (description.value.trim() === '') throw new FieldError('expense', t`Enter what the expense is for.`)
    const expense = {
      description: description.value.trim(),
      amount: requireAmount('expense-amount', amount, currency),
      ...(rate.value.trim() !== '' && { taxBasisPoints: readPercent('expense-tax', rate.value, 4) }),
    }
    await sendOnce(expense, (key) =>
      apiOf(http).addExpense({ id: saleId, consignorId, body: expense, idempotencyKey: key }),
    )
    description.value = ''
    amount.value = ''
    rate.value = ''
  }
  async function remove(expense: ExpenseBody): Promise<void> {
    const isConfirmed = await confirmUndoing(ask, {
      deed: t`Remove`,
      goods: expense.description,
      person: statement.name,
      amount: money(expense.amount + (expense.tax?.amount ?? 0), currency),
      effects: [t`The expense is no longer deducted from the consignor’s proceeds.`],
    })
    if (isConfirmed) await apiOf(http).removeExpense({ id: saleId, consignorId, expenseId: expense.id })
  }
  return (
    <Section title={t`Expenses`} hint={t`Costs that you deduct, such as transport or photography.`}>
      {expenses.length > 0 && (
        <Table
          rows={expenses}
          keyOf={({ id }) => id}
          empty=""
          columns={[
            [t`Description`, (expense) => <Name name={expense.description} />, 'title'],
            [t`Amount`, (expense) => formatSigned(expense.amount, currency), 'figure'],
            [t`Tax`, ({ tax }) => tax && formatSigned(tax.amount, currency), 'labelled', 'end'],
            [
              t`Actions`,
              (expense) => (
                <Permitted to="statements.edit">
                  <ActionButton
                    class="button button-small"
                    label={t`Remove`}
                    about={expense.description}
                    onPress={() => remove(expense)}
                  />
                </Permitted>
              ),
              'acts',
            ],
          ]}
        />
      )}
      <Permitted to="statements.edit">
        <Form submit={t`Add expense`} onSubmit={add}>
          <div class="field-pair">
            <TextField label={t`Expense for`} name="expense" value={description} />
            <AmountField label={t`Expense amount`} name="expense-amount" value={amount} />
            <TextField
              label={t`Tax to add (%)`}
              name="expense-tax"
              value={rate}
              inputMode="decimal"
              optional
              hint={t`Leave it empty for the sale’s rate.`}
            />
          </div>
        </Form>
      </Permitted>
    </Section>
  )
}

function Payouts({ statement }: StatementProps): JSX.Element {
  const app = useApp()
  const { saleId, consignorId, currency, payouts, balance } = statement
  async function undo({ amount, id }: PayoutBody): Promise<void> {
    const text = t`Take ${formatSigned(amount, currency)} off this statement? Do this only if it was keyed wrongly or never arrived.`
    if (await app.ask({ person: statement.name, amount: formatSigned(amount, currency), text }, t`Undo`))
      await apiOf(app.http).undoPayout({
        id: saleId,
        consignorId,
        payoutId: id,
        body: { reason: t`Keyed by mistake` },
      })
  }
  const unpaid = statement.lots.filter(({ status, isPaid }) => status === 'sold' && !isPaid).length
  return (
    <Section
      title={t`Payouts`}
      hint={
        balance === 0
          ? t`Nothing is left to pay.`
          : t`Record a payout after you have made it. Martillo does not move the money.`
      }
    >
      {payouts.length > 0 && (
        <Table
          rows={payouts}
          keyOf={({ id }) => id}
          empty=""
          columns={[
            [
              t`Date`,
              ({ at, paidOn }) =>
                paidOn ? dayInWords(paidOn) : momentInWords(at, organisation.value?.timeZone),
              'title',
            ],
            [t`Method`, ({ method }) => methodWords[method]],
            [t`Reference`, ({ reference }) => reference && <Name name={reference} />],
            [
              t`Amount`,
              ({ kind, amount }) => formatSigned(kind === 'repayment' ? -amount : amount, currency),
              'figure',
            ],
            [
              t`Actions`,
              (payout) =>
                payout.method === 'set_off' ? (
                  <PersonLink id={consignorId}>{t`Open account`}</PersonLink>
                ) : (
                  <Permitted to="payouts.record">
                    <ActionButton
                      class="button button-small"
                      label={t`Undo`}
                      about={formatSigned(payout.amount, currency)}
                      onPress={() => undo(payout)}
                    />
                  </Permitted>
                ),
              'acts',
            ],
          ]}
        />
      )}
      {balance > 0 && unpaid > 0 && (
        <p class="office-warning">{t`Sold lots that their buyers have not paid for: ${unpaid}.`}</p>
      )}
      {balance < 0 && (
        <p class="office-warning">{t`This consignor owes you ${formatSigned(-balance, currency)}.`}</p>
      )}
      <DebtWarning personId={consignorId} debts={statement.otherDebts} />
      <Permitted to="payouts.record">
        <div class="actions">
          <WriteOffButtons
            person={statement.name}
            debt={-balance}
            writtenOff={statement.writtenOff}
            currency={currency}
            send={(body, idempotencyKey) =>
              apiOf(app.http).writeOffStatement({
                id: saleId,
                consignorId,
                body: { ...body, balance },
                idempotencyKey,
              })
            }
          />
        </div>
        <PayoutEntry statement={statement} />
      </Permitted>
    </Section>
  )
}

/** The form starts again with each new balance, unless the user has begun to fill it in. */
function PayoutEntry({ statement }: StatementProps): JSX.Element {
  const key = `${statement.balance} ${statement.writtenOff}`
  const heldKey = useRef<string | undefined>(undefined)
  const recorded = useSignal(0)

  function startAgain(): void {
    heldKey.current = undefined
    recorded.value += 1
  }

  return (
    <div onInput={() => (heldKey.current ??= key)}>
      <PayoutForm
        key={`${recorded.value} ${heldKey.current ?? key}`}
        statement={statement}
        onRecorded={startAgain}
      />
    </div>
  )
}

function PayoutForm({
  statement,
  onRecorded,
}: StatementProps & { readonly onRecorded: () => void }): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { saleId, consignorId, currency, balance, writtenOff = 0 } = statement
  const debt = writtenOff - balance
  const amount = useSignal(formatAmountField(Math.abs(balance) || undefined, currency))
  const kind = useSignal(debt > 0 ? 'repayment' : 'payout')
  const paidOn = useSignal('')
  const isRepayment = kind.value === 'repayment'
  const method = useSignal('transfer')
  const reference = useSignal('')
  async function record(): Promise<void> {
    const payout = {
      amount: requireAmount('payout', amount, currency),
      method: method.value as PayoutMethod,
      ...(reference.value.trim() !== '' && { reference: reference.value.trim() }),
      ...(isRepayment && { kind: 'repayment' as const }),
      ...(paidOn.value && { paidOn: paidOn.value }),
    }
    if (isRepayment && payout.amount > debt)
      throw new FieldError('payout', t`Enter at most ${formatSigned(debt, currency)}.`)
    const excess = isRepayment ? 0 : payout.amount - Math.max(0, balance)
    if (
      !(await confirmExcess(app, { person: statement.name, amount: payout.amount }, excess, currency)) ||
      !(await confirmDay(app, paidOn.value))
    )
      return
    if (
      balance > 0 &&
      !(await confirmDespiteDebts(app, statement.name, statement.otherDebts, t`Record it anyway`))
    )
      return
    const again = statement.payouts.some((one) => one.reference === payout.reference)
    const text = t`This reference has already been used for another payment.`
    if (
      again &&
      !(await app.ask(
        { person: statement.name, amount: money(payout.amount, currency), text },
        t`Record it too`,
      ))
    )
      return
    await sendOnce(payout, (key) =>
      apiOf(app.http).recordPayout({
        id: saleId,
        consignorId,
        body: { ...payout, again, ...(excess > 0 && { overpay: true }) },
        idempotencyKey: key,
      }),
    )
    app.say(t`Recorded ${formatSigned(payout.amount, currency)}.`, 'good')
    onRecorded()
  }
  return (
    <Form submit={isRepayment ? t`Record repayment` : t`Record payout`} onSubmit={record}>
      <div class="field-pair">
        {debt > 0 && (
          <SelectField
            label={t`Who paid?`}
            name="kind"
            value={kind}
            options={[
              ['repayment', t`The consignor paid you back`],
              ['payout', t`You paid the consignor`],
            ]}
          />
        )}
        <AmountField label={t`Amount paid`} name="payout" value={amount} />
        <SelectField
          label={t`Method`}
          name="method"
          value={method}
          options={paymentMethods.map((one) => [one, methodWords[one]])}
        />
        <TextField label={t`Reference`} name="reference" value={reference} optional />
        <TextField label={t`Date paid, if not today`} name="paidOn" type="date" value={paidOn} />
      </div>
    </Form>
  )
}
