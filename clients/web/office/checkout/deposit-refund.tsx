/** Shows the deposits that are due back, for one buyer or a whole sale, and records their refund. */
import type { JSX } from 'preact'
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { DueDeposit, DueDeposits } from '../../../../protocol/office/billing/deposits.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { Contact, Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { type Person, usePartners } from './use-partners.ts'

interface DepositRefundProps {
  readonly saleId: string
  readonly currency: string
  readonly buyer: CheckoutBuyerBody
  /** For a caller whose `buyer` is a snapshot. */
  readonly onRecorded?: () => Promise<unknown>
}

export function DepositRefund({ buyer, ...props }: DepositRefundProps): JSX.Element | null {
  const { bidderId, depositToRefund: amount } = buyer
  if (amount === undefined) return null
  return (
    <>
      <p class="office-warning">{t`${money(amount, props.currency)} of the deposit was not needed. Pay it back to this buyer.`}</p>
      <div class="actions">
        <RefundButton
          {...props}
          person={buyer.name ?? bidderId}
          label={t`Record the deposit’s refund`}
          refund={{ amount, bidderId }}
        />
      </div>
    </>
  )
}

/** A partner's deposit does not pay the shared bill, so it is in their own account, and goes back to them. */
export function PartnerDeposits({ buyer, currency, saleId }: DepositRefundProps): JSX.Element {
  const partners = usePartners(saleId, buyer)
  return (
    <>
      {partners.map((partner) => (
        <PartnerDeposit key={partner.bidderId} saleId={saleId} currency={currency} partner={partner} />
      ))}
    </>
  )
}

interface PartnerDepositProps extends Omit<DepositRefundProps, 'buyer'> {
  readonly partner: Person
}

function PartnerDeposit({ partner, ...sale }: PartnerDepositProps): JSX.Element | null {
  const { bidderId, name = bidderId } = partner
  const load = useLive(
    (http) => apiOf(http).searchCheckout({ id: sale.saleId, query: { bidderId } }),
    [sale.saleId, bidderId],
  )
  const amount = load.data?.buyers[0]?.depositToRefund
  if (amount === undefined) return null
  return (
    <>
      <p class="office-warning">{t`${money(amount, sale.currency)} of a partner’s deposit was not needed. Pay it back to ${name}.`}</p>
      <div class="actions">
        <RefundButton
          {...sale}
          label={t`Record the deposit’s refund`}
          about={name}
          person={name}
          refund={{ amount, bidderId }}
        />
      </div>
    </>
  )
}

interface RefundButtonProps extends Omit<DepositRefundProps, 'buyer'> {
  readonly person: string
  readonly label: string
  readonly about?: string
  readonly class?: string
  /** Without `bidderId`, it is the sum of the sale's deposits. */
  readonly refund: { readonly amount: number; readonly bidderId?: SubjectId }
}

function RefundButton({
  saleId,
  currency,
  person,
  refund,
  onRecorded,
  ...look
}: RefundButtonProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { amount, bidderId } = refund

  const send = (key: RequestId) =>
    apiOf(app.http).refundDeposits({ id: saleId, body: refund, idempotencyKey: key })
  async function record(): Promise<void> {
    const question = t`Have you paid ${money(amount, currency)} back? Recording it moves no money.`
    const text = `${question} ${t`This cannot be undone.`}`
    if (!(await app.ask({ person, amount: money(amount, currency), text }, t`Record refund`))) return
    await sendOnce(refund, send).finally(onRecorded)
    app.say(t`Recorded ${money(amount, currency)}.`, 'good')
  }
  return (
    <Permitted to="payments.record">
      <ActionButton {...look} stake={{ subject: bidderId ?? saleId, amount }} onPress={record} />
    </Permitted>
  )
}

interface DueDepositsProps {
  readonly deposits: DueDeposits
  /** The bidders whom a search has found. Default: all. */
  readonly shown?: readonly DueDeposit[]
  /** The list has only one customer's deposits, and not all of the sale's. */
  readonly isPartial?: boolean
}

export function DueDepositsPanel({
  deposits,
  shown = deposits.bidders,
  isPartial,
}: DueDepositsProps): JSX.Element | null {
  const { bidders, currency, saleId, title, total } = deposits
  if (shown.length === 0) return null

  const sale = { saleId, currency }
  const showButton = ({ amount, bidderId, name }: DueDeposit): JSX.Element => (
    <RefundButton
      {...sale}
      class="button button-small"
      label={t`Record refund`}
      about={name ?? bidderId}
      person={name ?? bidderId}
      refund={{ amount, bidderId }}
    />
  )
  return (
    <Panel title={`${t`Deposits to pay back`}: ${title}`}>
      {!isPartial && shown.length === bidders.length && shown.length > 1 && (
        <div class="actions">
          <RefundButton
            {...sale}
            class="button button-primary"
            label={t`Record all as paid back: ${money(total, currency)}`}
            person={t`All ${bidders.length} bidders`}
            refund={{ amount: total }}
          />
        </div>
      )}
      <Table<DueDeposit>
        rows={shown}
        keyOf={({ bidderId }) => bidderId}
        empty=""
        columns={[
          [
            t`Name`,
            ({ bidderId, name }) => <PersonLink id={bidderId}>{name ?? bidderId}</PersonLink>,
            'title',
          ],
          [t`Contact`, ({ email, phone }) => (email || phone) && <Contact email={email} phone={phone} />],
          [t`Amount`, ({ amount }) => money(amount, currency), 'figure'],
          [t`Actions`, showButton, 'acts'],
        ]}
      />
    </Panel>
  )
}
