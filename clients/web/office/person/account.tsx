/** A person's account across sales: what is open in each currency, payments, set-offs and history. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type {
  CustomerAccountBody,
  CustomerBalance,
  CustomerEntry,
  OpenItem,
  TransferSuggestion,
} from '../../../../protocol/office/billing/customers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/http/http.ts'
import { ifMissing } from '../../base/buyer-panels.ts'
import { maySell } from '../../base/identity.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { type Live, useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Balance } from '../../invoices/invoice-parts.tsx'
import { formatSigned } from '../../invoices/words.ts'
import { Name, Panel, useIsOperator } from '../../staff/parts.tsx'
import { Figures } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { DueDepositsPanel } from '../checkout/deposit-refund.tsx'
import { MoneyForm } from '../checkout/money-form.tsx'
import type { Tender } from '../checkout/take-payment.ts'
import { History, listPayments, RecordLink } from './history.tsx'

/** Settled sales whose entries appear at first, and with each "Show more". */
const salesStep = 12

export interface Account {
  /** `data` is null if the reader has no such customer. */
  readonly load: Live<CustomerAccountBody | null>
  readonly entries: readonly CustomerEntry[]
  /** Absent if `entries` is the whole history. */
  readonly loadEarlier: (() => void) | undefined
}

export function useAccount(id: string): Account {
  const recent = useSignal(salesStep)
  const load = useLive(
    async (http) => {
      const account = await apiOf(http).showCustomerAccount({ id }).catch(ifMissing)
      if (account === undefined) return null
      const history = await apiOf(http).showCustomerHistory({ id, query: { recent: recent.value } })
      return { ...account, ...history }
    },
    [id, recent.value],
  )

  function loadEarlier(): void {
    recent.value += salesStep
  }

  return { load, entries: load.data?.entries ?? [], loadEarlier: load.data?.hasEarlier && loadEarlier }
}

/** Whether anything is open that the person's bill in this sale does not show. */
export function hasItemsElsewhere({ load }: Account, saleId: string): boolean {
  const { deposits = [], items = [] } = load.data ?? {}
  return (
    items.some(({ bookId, kind }) => bookId !== saleId || kind === 'statement') ||
    deposits.some((one) => one.saleId !== saleId)
  )
}

type Debt = TransferSuggestion & Pick<CustomerBalance, 'owed'>

interface AccountProps {
  readonly from: Account
}

export function AccountPanels({ from: { entries, load } }: AccountProps): JSX.Element {
  const { identity } = useApp()
  const isOperator = useIsOperator()
  const paying = useSignal<Debt | undefined>(undefined)

  function closePayment(): void {
    paying.value = undefined
  }

  return (
    <Loaded from={load}>
      {(account) =>
        account && (
          <>
            {account.pending && (
              <p class="office-warning">{t`A payment or set-off is still being entered, so these figures will change.`}</p>
            )}
            {account.positions.map(
              ({ currency, writtenOff }) =>
                writtenOff > 0 && (
                  <p
                    key={currency}
                    class="office-warning"
                  >{t`A debt of ${money(writtenOff, currency)} was written off.`}</p>
                ),
            )}
            {account.balances.length === 0 && entries.length > 0 && <p>{t`No bill or statement is open.`}</p>}
            {account.balances.map((balance) => (
              <BalancePanel
                key={balance.currency}
                account={account}
                balance={balance}
                onPay={async (debt) => {
                  paying.value = debt
                }}
              />
            ))}
            {account.deposits?.map((inSale) => (
              <DueDepositsPanel key={inSale.saleId} deposits={inSale} isPartial />
            ))}
            {!isOperator && maySell(identity) && entries.length > 0 && (
              <p class="hint">{t`This shows only the sales in which you handle money.`}</p>
            )}
            {paying.value && (
              <PaymentDialog
                name={account.name ?? account.personId}
                personId={account.personId}
                debt={paying.value}
                entries={entries}
                onClose={closePayment}
              />
            )}
          </>
        )
      }
    </Loaded>
  )
}

export function AccountHistory({ from: { entries, load, loadEarlier } }: AccountProps): JSX.Element | null {
  if (!load.data || entries.length === 0) return null
  return (
    <Panel title={t`History`}>
      <History account={load.data} entries={entries} loadEarlier={loadEarlier} />
    </Panel>
  )
}

/** The statements on which the house owes this customer money. */
const listProceeds = (items: CustomerAccountBody['items'], currency: string): CustomerAccountBody['items'] =>
  items.filter((item) => item.kind === 'statement' && item.amount < 0 && item.currency === currency)

/** Proceeds can be set off before the buyers have paid, at the house's risk. Empty if there is no such risk. */
async function warnOfUnpaidLots(
  http: HouseHttp,
  { items, personId }: CustomerAccountBody,
  currency: string,
): Promise<string> {
  const proceeds = listProceeds(items, currency)
  try {
    const statements = await Promise.all(
      proceeds.map(({ bookId }) => apiOf(http).showStatement({ id: bookId, consignorId: personId })),
    )
    const unpaid = statements
      .flatMap(({ lots }) => lots)
      .filter(({ status, isPaid }) => status === 'sold' && !isPaid).length
    return unpaid > 0 ? t`Sold lots that their buyers have not paid for: ${unpaid}.` : ''
  } catch {
    return t`Payment for this consignor’s lots could not be checked.`
  }
}

interface BalanceProps {
  readonly account: CustomerAccountBody
  readonly balance: CustomerBalance
  readonly onPay: (debt: Debt) => Promise<void>
}

function BalancePanel({ account, balance: { currency, owed }, onPay }: BalanceProps): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  const sendOnce = useSendOnce()
  const position = account.positions.find((one) => one.currency === currency)
  const suggestion = account.suggestions.find((one) => one.currency === currency)
  const setOff = suggestion?.setOff
  const creditLabel = listProceeds(account.items, currency).length > 0 ? t`You owe` : undefined
  const label = t`Set off ${money(setOff?.amount ?? 0, currency)}`

  async function confirmSetOff({
    amount,
    creditAfter,
    owedAfter,
  }: NonNullable<typeof setOff>): Promise<void> {
    const question = t`This uses what you owe the customer to pay their oldest debts. They will then owe ${money(owedAfter, currency)}, and you will owe ${money(creditAfter, currency)}.`
    const request = { currency, owed }
    const warning = await warnOfUnpaidLots(app.http, account, currency)
    const text = `${question} ${warning}`.trim()
    if (
      await app.ask(
        { person: account.name ?? account.personId, amount: money(amount, currency), text },
        label,
      )
    )
      await sendOnce(request, (key) =>
        apiOf(app.http).setOff({ id: account.personId, body: request, idempotencyKey: key }),
      )
  }

  return (
    <Panel title={t`Balance in ${currency}`}>
      <p class="hint">{isOperator ? t`Across all sales` : t`Across your sales`}</p>
      {position && <Balance position={position} currency={currency} creditLabel={creditLabel} />}
      {setOff && (
        <Figures
          figures={[
            [t`Owes you`, money(suggestion.payment, currency)],
            [t`You owe`, money(setOff.credit, currency)],
          ]}
        />
      )}
      <Table<OpenItem>
        rows={account.items.filter((item) => item.currency === currency)}
        keyOf={(item) => account.items.indexOf(item)}
        empty=""
        columns={[
          [t`Description`, (item) => <RecordLink {...item} />, 'title'],
          [t`Sale`, ({ title }) => <Name name={title} />],
          [
            t`Due date`,
            ({ dueAt }) => dueAt !== undefined && momentInWords(dueAt, account.timeZone, 'day'),
            'wide',
          ],
          [t`Days overdue`, ({ daysOverdue }) => daysOverdue || '', 'end', 'labelled'],
          [t`Amount`, (item) => formatSigned(item.amount, currency), 'figure'],
        ]}
      />
      {suggestion && (
        <div class="actions">
          {setOff && <ActionButton label={label} onPress={() => confirmSetOff(setOff)} />}
          <ActionButton label={t`Enter a payment`} onPress={() => onPay({ ...suggestion, owed })} />
        </div>
      )}
    </Panel>
  )
}

interface PaymentProps {
  readonly name: string
  readonly personId: string
  /** As it was when the dialog opened, so that a payment at another desk is noticed. */
  readonly debt: Debt
  readonly entries: readonly CustomerEntry[]
  readonly onClose: () => void
}

function PaymentDialog({
  name,
  personId,
  debt: { currency, owed, payment, sales },
  entries,
  onClose,
}: PaymentProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const saleId = useSignal('')
  const options = sales.map(({ bookId, title }) => [bookId, title] as const)
  const due = sales.find(({ bookId }) => bookId === saleId.value)?.payment ?? payment

  async function pay(tender: Tender, change: number): Promise<void> {
    const request = {
      ...tender,
      currency,
      owed,
      ...(saleId.value !== '' && { saleIds: [saleId.value as SaleId] }),
    }
    await sendOnce(request, (key) =>
      apiOf(app.http).payCustomerAccount({ id: personId, body: request, idempotencyKey: key }),
    )
    const recorded = t`Recorded ${money(tender.amount, currency)}.`
    app.say(change > 0 ? `${recorded} ${t`Change: ${money(change, currency)}`}` : recorded, 'good')
    onClose()
  }
  return (
    <Dialog title={t`Enter a payment`} onClose={onClose}>
      {sales.length > 1 && (
        <SelectField
          label={t`Sale`}
          name="saleId"
          value={saleId}
          options={[['', t`All sales`], ...options]}
        />
      )}
      <MoneyForm
        person={name}
        kind="payment"
        currency={currency}
        suggested={due}
        limit={due}
        earlier={listPayments(entries, currency)}
        onSubmit={pay}
      >
        <p class="hint">{t`The oldest debts are paid first.`}</p>
        {entries.some(({ invoiceId, kind }) => kind === 'write_off' && invoiceId) && saleId.value === '' && (
          <p class="hint">{t`Any extra that you keep first pays invoices that were written off.`}</p>
        )}
      </MoneyForm>
    </Dialog>
  )
}
