/** The end of a sale: its totals, the consignors' statements, and the files for the accountant. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleTotalsBody } from '../../../../protocol/office/billing/accounts.ts'
import type { StatementBody, StatementsBody } from '../../../../protocol/office/billing/consignors.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import { apiOf } from '../../../core/api/index.ts'
import { messageOf } from '../../base/errors.ts'
import { isCharity } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { formatSigned } from '../../invoices/words.ts'
import { nameTotal } from '../../staff/house-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { CappedWarning, Panel } from '../../staff/parts.tsx'
import { Permitted, useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Figures, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { CloseLotsButton } from '../catalogue/close-lots.tsx'
import { TillPanel } from '../checkout/till.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { QuotaWarning, useHasMail } from '../mail-sending.tsx'
import { SaleAccounts } from './accounts.tsx'
import { formatPercent } from './consignors-page.tsx'
import { isSettled, SettledBadge, StatementDialog } from './statement-dialog.tsx'
import { StatementDifferences } from './statement-terms.tsx'
import { UnmatchedNames } from './unmatched-names.tsx'

export function SettlementPage({ id }: { readonly id: SaleId }): JSX.Element {
  const may = useMay()
  const progress = useLive((http) => apiOf(http).showProgress({ id }), [id]).data
  const totals = useLive((http) => apiOf(http).showSaleTotals({ id }), [id])
  const statements = useLive((http) => apiOf(http).listStatements({ id }), [id])
  const canMail = useHasMail()
  const showsStatements =
    !isCharity() ||
    statements.error !== undefined ||
    (statements.data !== undefined &&
      statements.data.statements.length + statements.data.unmatched.length > 0)
  return (
    <SaleFrame saleId={id} current="settlement" title={totals.data?.title}>
      {totals.data?.simulated !== undefined && (
        <p class="office-warning">{t`Some payments below were simulated. No money has moved for them.`}</p>
      )}
      <Panel title={t`Totals`}>
        <Loaded from={totals}>{(data) => <Totals totals={data} progress={progress} />}</Loaded>
        {(totals.data?.open ?? 0) > 0 && (
          <div class="actions">
            <Permitted to="lots.manage">
              <CloseLotsButton saleId={id} />
            </Permitted>
          </div>
        )}
      </Panel>
      {showsStatements && (
        <Panel title={t`Statements`}>
          <Loaded from={statements}>
            {(data) => (
              <>
                {totals.data && (
                  <UnmatchedNames saleId={id} currency={totals.data.currency} unmatched={data.unmatched} />
                )}
                {data.withoutConsignor && (
                  <p class="office-warning">{t`Sold lots without a consignor: ${data.withoutConsignor.join(', ')}. Their whole price counts as your income. If they are not your own, enter their consignors in the catalogue.`}</p>
                )}
                <StatementDifferences statements={data.statements} />
                {data.statements.length > 0 && <Statements saleId={id} body={data} canMail={canMail} />}
                {data.statements.length + data.unmatched.length === 0 && (
                  <p class="hint">{t`No lot in this sale belongs to a consignor.`}</p>
                )}
              </>
            )}
          </Loaded>
        </Panel>
      )}
      {/* Those who take payments have the till under Checkout. */}
      {!may('payments.record') && <TillPanel saleId={id} />}
      <SaleAccounts saleId={id} />
    </SaleFrame>
  )
}

interface TotalsProps {
  readonly totals: SaleTotalsBody
  /** Absent for a sale that has been removed. */
  readonly progress: ProgressBody | undefined
}

function Totals({ totals, progress }: TotalsProps): JSX.Element {
  const { sellThroughBasisPoints: rate, currency } = totals
  const always = (label: string, amount: number) => [label, formatSigned(amount, currency)] as const
  const ifAny = (label: string, amount: number) => amount !== 0 && always(label, amount)
  return (
    <>
      {progress && <Figures figures={[always(nameTotal(progress), progress.raised)]} />}
      {progress && totals.open > 0 && (
        <p class="hint">{t`This includes the bids on open lots. The amounts below do not.`}</p>
      )}
      <Figures
        figures={[
          [t`Lots sold`, totals.sold],
          [t`Lots unsold`, totals.unsold],
          totals.open > 0 && [t`Lots not ended`, totals.open],
          totals.withdrawn > 0 && [t`Lots withdrawn`, totals.withdrawn],
          rate !== undefined && [t`Sell-through rate`, formatPercent(rate)],
          [t`Buyers`, totals.buyers],
        ]}
      />
      <Figures
        figures={[
          always(t`Hammer total`, totals.hammer),
          ifAny(t`Buyer’s premium`, totals.premium),
          ifAny(t`Fees`, totals.fee),
          ifAny(t`Levies in the fees`, totals.levies ?? 0),
          ifAny(t`Tax`, totals.tax),
          ifAny(t`Shipping`, totals.shipping),
          ifAny(t`Donations`, totals.donations),
          ifAny(t`Fixed-price items`, totals.items ?? 0),
          ifAny(t`Other charges`, totals.other),
          ifAny(t`Discounts`, -totals.discounts),
        ]}
      />
      <Figures
        figures={[
          always(t`Buyers’ total`, totals.total),
          always(t`Received`, totals.paid),
          totals.writtenOff !== undefined && always(t`Written off`, totals.writtenOff),
          always(t`Outstanding`, totals.debts ?? totals.outstanding),
          ifAny(t`Not invoiced yet`, totals.uninvoiced),
          ifAny(t`Refund due`, totals.unsettled?.toRefund ?? 0),
          ifAny(t`Waiting for the bank`, totals.unsettled?.withheld ?? 0),
          ifAny(t`Commission`, totals.commission),
        ]}
      />
      <CappedWarning {...totals} />
      {totals.testPayments !== undefined && (
        <p class="office-warning">{t`Test payments: ${formatSigned(totals.testPayments, currency)}. No money has moved for them, so they count as outstanding.`}</p>
      )}
      {totals.incomplete > 0 && (
        <p class="office-warning">{t`Purchases with unknown charges: ${totals.incomplete}. Enter their charges under Results.`}</p>
      )}
    </>
  )
}

type AmountName = 'sold' | 'commission' | 'expenseTotal' | 'tax' | 'paidOut' | 'balance'

interface StatementsProps {
  readonly saleId: SaleId
  readonly body: StatementsBody
  readonly canMail: boolean
}

function StatementQuota({ statements }: { readonly statements: readonly StatementBody[] }): JSX.Element {
  return <QuotaWarning of="billingLeft" count={statements.filter(({ email }) => email).length} />
}

function Statements({ saleId, body, canMail }: StatementsProps): JSX.Element {
  const app = useApp()
  const { statements, openLots } = body
  const openedId = useSignal('')
  const mailReport = useSignal<readonly string[]>([])
  const opened = statements.find(({ consignorId }) => consignorId === openedId.value)
  const areSettled = statements.every(isSettled)

  async function settle(): Promise<void> {
    const question = t`Record the statements in the ledger? Each consignor can then check theirs. If a statement changes later, settle again.`
    if (!(await app.ask(question, t`Settle`))) return
    await apiOf(app.http).settleSale({ id: saleId })
    app.say(t`The sale is settled.`, 'good')
  }
  async function sendAll(): Promise<void> {
    if (!(await app.ask(t`E-mail each consignor their statement?`, t`Send`))) return
    const failures: string[] = []
    for (const { consignorId, email, name } of statements) {
      if (email === undefined) failures.push(t`${name} has no e-mail address. Print the PDF instead.`)
      else
        await apiOf(app.live.quickHttp)
          .sendStatement({ id: saleId, consignorId })
          .catch((error: unknown) => failures.push(`${name}: ${messageOf(error)}`))
    }
    mailReport.value = [t`Statements queued for e-mail: ${statements.length - failures.length}.`, ...failures]
  }

  return (
    <>
      <div class="actions">
        <Permitted to="statements.edit">
          {!areSettled && openLots === 0 && (
            <ActionButton class="button button-primary" label={t`Settle the sale`} onPress={settle} />
          )}
          {areSettled && canMail && <ActionButton label={t`Send all statements`} onPress={sendAll} />}
        </Permitted>
        {openLots > 0 && (
          <p class="hint">{t`You can settle when every lot has ended. Lots to go: ${openLots}.`}</p>
        )}
      </div>
      {areSettled && canMail && mailReport.value.length === 0 && <StatementQuota statements={statements} />}
      {mailReport.value.length > 0 && (
        <p class="office-lines" role="status">
          {mailReport.value.join('\n')}
        </p>
      )}
      <StatementTable
        statements={statements}
        onOpen={(consignorId) => {
          openedId.value = consignorId
        }}
      />
      {opened && (
        <StatementDialog
          statement={opened}
          canMail={canMail}
          onClose={() => {
            openedId.value = ''
          }}
        />
      )}
    </>
  )
}

interface StatementTableProps {
  readonly statements: readonly StatementBody[]
  onOpen(consignorId: string): void
}

function StatementTable({ statements, onOpen }: StatementTableProps): JSX.Element {
  const amount = (title: string, name: AmountName, place: 'wide' | 'figure' | 'labelled' = 'wide') =>
    [title, (one: StatementBody) => formatSigned(one[name] ?? 0, one.currency), place, 'end'] as const

  return (
    <Table
      rows={statements}
      keyOf={({ consignorId }) => consignorId}
      empty=""
      columns={[
        [
          t`Consignor`,
          ({ name, consignorId }) => <PersonLink id={consignorId}>{name || consignorId}</PersonLink>,
          'title',
        ],
        amount(t`Hammer total`, 'sold', 'labelled'),
        amount(t`Commission`, 'commission'),
        amount(t`Expenses`, 'expenseTotal'),
        ...(statements.some(({ tax }) => tax) ? [amount(t`Tax`, 'tax')] : []),
        amount(t`Paid out`, 'paidOut'),
        amount(t`Left to pay`, 'balance', 'figure'),
        [t`Status`, (statement) => <SettledBadge statement={statement} />, 'status'],
        [
          t`Actions`,
          ({ name, consignorId }) => (
            <Menu
              about={name}
              beside={<RowButton label={t`Statement`} about={name} onPress={() => onOpen(consignorId)} />}
            />
          ),
          'acts',
        ],
      ]}
    />
  )
}
