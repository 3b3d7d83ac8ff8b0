/** One invoice for staff: payments, refunds, credit notes, collection, e-mail and documents. */

import type { JSX } from 'preact'
import { useContext } from 'preact/hooks'
import { awaitsCollection } from '../../../../protocol/office/billing/invoice-terms.ts'
import type {
  InvoiceBody,
  InvoiceLineBody,
  PaymentBody,
} from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import {
  Balance,
  InvoiceDocuments,
  InvoiceParties,
  InvoiceRows,
  listMovedFunds,
  StatusPill,
} from '../../invoices/invoice-parts.tsx'
import { describeLine } from '../../invoices/words.ts'
import { HoldButton } from '../../orders/hold-button.tsx'
import { UndoSimulationButton } from '../../orders/undo-simulation.tsx'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { type SnapshotControls, useOpenDialog, useSnapshotDialog } from '../../staff/dialog-host.tsx'
import { Menu } from '../../staff/menu.tsx'
import { Link, PageHead } from '../../staff/parts.tsx'
import { Permitted, SalePermissions } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { type Card, CardRefundDialog, isStripePayment } from '../cards/card-refund.tsx'
import { CardWarnings, ChargeButton } from '../cards/charges.tsx'
import { PayCodeDialog } from '../cards/pay-code.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { confirmLocalLinks, useHasMail } from '../mail-sending.tsx'
import { CarrierWarning, isWithCarrier, warnOfCarrier } from './carrier-warning.tsx'
import { CorrectPaymentButton } from './correct-payment.tsx'
import { HoldWarning, warnOfHolds } from './hold-warning.tsx'
import { CreditDialog, LostLotDialog, ReissueDialog } from './invoice-corrections.tsx'
import { DisputedPaymentButton, MoneyDialog } from './money-dialog.tsx'
import { ReservedCredit } from './reserved-credit.tsx'
import { WriteOffButtons } from './write-off.tsx'

export function StaffInvoicePage({ id }: { readonly id: string }): JSX.Element {
  const inSale = useContext(SalePermissions)
  const load = useLive((http) => apiOf(http).getInvoice({ id }), [id])
  return (
    <Loaded from={load}>
      {(invoice) => (
        <SalePermissions.Provider value={invoice.permissions ?? inSale}>
          <Invoice invoice={invoice} />
        </SalePermissions.Provider>
      )}
    </Loaded>
  )
}

interface InvoiceProps {
  readonly invoice: InvoiceBody
}

type Opened =
  | { readonly form: 'payment' | 'refund'; readonly like?: PaymentBody }
  | { readonly form: 'reissue' }
  | { readonly form: 'code' }
  | { readonly form: 'card refund'; readonly card: Card }
  | { readonly form: 'credit'; readonly line?: InvoiceLineBody }
  | { readonly form: 'lost'; readonly line: InvoiceLineBody }

/** The cards to which a row's money can go back. The first row of moved credit stands for all of it. */
function listCards(invoice: InvoiceBody, payment: PaymentBody): Card[] {
  const { funds = [], payments } = invoice
  const isFirstCredit =
    payment === payments.find(({ kind, method }) => kind === 'payment' && method === 'credit')
  const found = isFirstCredit
    ? listMovedFunds(invoice)
    : funds.filter(({ paymentId }) => paymentId === payment.id)
  return found.flatMap(({ at, paymentId, provider, refundable = 0, suggestedRefund = 0 }) =>
    provider === 'stripe' && refundable > 0 ? { at, paymentId, refundable, suggestedRefund } : [],
  )
}

/** The buttons beside each line and each payment. */
function useRowActions({ invoice }: InvoiceProps, open: (form: Opened) => () => Promise<void>) {
  const app = useApp()
  const hasCards = useAreCardsOn()
  const openDialog = useOpenDialog()
  const { balance, id } = invoice
  async function markCollected(line: InvoiceLineBody, collected: boolean): Promise<void> {
    if (isWithCarrier(line) && !(await app.ask(warnOfCarrier([line]), t`Mark collected`))) return
    const warning = collected ? warnOfHolds([line]) : ''
    if (warning !== '' && !(await app.ask(`${warning} ${t`Hand over the lot anyway?`}`, t`Mark collected`)))
      return
    await apiOf(app.http).recordCollection({ id, body: { purchaseIds: [line.id], collected } })
  }
  function lineActions(line: InvoiceLineBody): JSX.Element | false {
    const { collectedAt, credited, purchaseId } = line
    const collected = collectedAt === undefined
    const small = { class: 'button button-small', about: describeLine(line) }
    if (credited || line.lost) return false

    const buttons = (
      <>
        {purchaseId !== undefined && line.handover !== 'delivered' && (
          <ActionButton
            {...small}
            label={collected ? t`Mark collected` : t`Mark not collected`}
            onPress={() => markCollected(line, collected)}
          />
        )}
        {purchaseId !== undefined && awaitsCollection(line) && (
          <Permitted to="purchases.hold">
            <HoldButton {...small} purchaseId={purchaseId} hold={line.hold} openDialog={openDialog} />
          </Permitted>
        )}
        {line.kind !== 'discount' && (
          <Permitted to="invoices.adjust">
            <ActionButton {...small} label={t`Credit`} onPress={open({ form: 'credit', line })} />
            {purchaseId !== undefined && collected && invoice.payeeId === undefined && (
              <ActionButton {...small} label={t`Lost or broken`} onPress={open({ form: 'lost', line })} />
            )}
          </Permitted>
        )}
      </>
    )
    return <Menu about={describeLine(line)} beside={buttons} />
  }
  function paymentActions(payment: PaymentBody): JSX.Element | false {
    const small = { class: 'button button-small' }
    if (payment.undone?.cause === 'bounced')
      return (
        balance > 0 && (
          <ActionButton
            {...small}
            label={t`It has cleared`}
            onPress={open({ form: 'payment', like: payment })}
          />
        )
      )
    const cards = listCards(invoice, payment)
    if (cards.length === 0) return <CorrectPaymentButton invoice={invoice} payment={payment} />
    return (
      hasCards && (
        <Permitted to="refunds.record">
          {cards.map((card) => (
            <ActionButton
              key={card.paymentId}
              {...small}
              label={t`Refund to card`}
              onPress={open({ form: 'card refund', card })}
            />
          ))}
        </Permitted>
      )
    )
  }

  return { lineActions, paymentActions }
}

type ActionsProps = InvoiceProps & { readonly open: (form: Opened) => () => Promise<void> }

function InvoiceHead(props: ActionsProps): JSX.Element {
  const { invoice } = props
  const { auctionId, saleId } = invoice
  const links = (
    <>
      {saleId !== undefined && (
        <Link to={{ page: 'manage', id: saleId, section: 'invoices' }} label={t`All invoices`} />
      )}
      {saleId !== undefined && (
        <Permitted to="payments.record">
          <Link to={{ page: 'manage', id: saleId, section: 'checkout' }} label={t`Checkout`} />
        </Permitted>
      )}
      {auctionId !== undefined && <Link to={{ page: 'auction', id: auctionId }} label={t`Auction`} />}
      {[invoice.replaces, invoice.replacedBy].map(
        (other) =>
          other && (
            <Link
              key={other.id}
              to={{ page: 'manage', id: other.id, section: 'invoice' }}
              label={t`Invoice ${other.number}`}
            />
          ),
      )}
    </>
  )
  return <PageHead title={t`Invoice ${invoice.number}`} beside={links} more={<Corrections {...props} />} />
}

function Corrections({ invoice, open }: ActionsProps): JSX.Element {
  const { http } = useApp()
  const { balance, currency, id, writtenOff = 0 } = invoice
  return (
    <Permitted to="payments.record">
      {invoice.credited < invoice.total && (
        <>
          <Permitted to="invoices.adjust">
            <ActionButton label={t`Credit an amount`} onPress={open({ form: 'credit' })} />
          </Permitted>
          <ActionButton label={t`Reissue to another name`} onPress={open({ form: 'reissue' })} />
        </>
      )}
      {invoice.payeeId === undefined && (
        <Permitted to="invoices.adjust">
          <WriteOffButtons
            person={invoice.name ?? invoice.bidderId}
            debt={balance}
            writtenOff={writtenOff}
            currency={currency}
            send={(body, idempotencyKey) =>
              apiOf(http).writeOffInvoice({ id, body: { ...body, balance }, idempotencyKey })
            }
          />
        </Permitted>
      )}
    </Permitted>
  )
}

function MoneyActions({ invoice, open }: ActionsProps): JSX.Element {
  const { balance, position, saleId, writtenOff = 0 } = invoice
  return (
    <Permitted to="payments.record">
      <div class="actions">
        {balance + writtenOff > 0 && (
          <ActionButton
            class={position.toAsk > 0 ? 'button button-primary' : 'button'}
            label={t`Record a payment`}
            onPress={open({ form: 'payment' })}
          />
        )}
        <DisputedPaymentButton invoice={invoice} />
        {invoice.funds?.some(({ amount, provider }) => provider === 'simulated' && amount > 0) && (
          <UndoSimulationButton of={invoice.id} />
        )}
        {invoice.payUrl !== undefined && (
          <>
            <ActionButton label={t`Show a code to pay by card`} onPress={open({ form: 'code' })} />
            {saleId !== undefined && position.toAsk > 0 && (
              <Permitted to="cards.charge">
                <ChargeButton invoice={invoice} />
              </Permitted>
            )}
          </>
        )}
        {invoice.paid > invoice.refunded && (
          <ActionButton
            class={position.toRefund > 0 ? 'button button-primary' : 'button'}
            label={t`Record a refund`}
            onPress={open({ form: 'refund' })}
          />
        )}
      </div>
    </Permitted>
  )
}

function Invoice({ invoice }: InvoiceProps): JSX.Element {
  const app = useApp()
  const { id } = invoice
  const hasMail = useHasMail()
  const openDialog = useSnapshotDialog(() => apiOf(app.http).getInvoice({ id }))
  const open = (shown: Opened) => () =>
    openDialog((seen, controls) => <InvoiceDialog shown={shown} invoice={seen} {...controls} />)
  async function send(): Promise<void> {
    if (invoice.payUrl !== undefined && !(await confirmLocalLinks(app))) return
    await apiOf(app.http).sendInvoice({ id })
    app.say(t`The invoice is queued for sending.`, 'good')
  }
  const { lineActions, paymentActions } = useRowActions({ invoice }, open)

  return (
    <>
      <InvoiceHead invoice={invoice} open={open} />
      <div class="checkout-desk">
        <div class="panel stack">
          <div class="checkout-heading">
            <h2>{invoice.title}</h2>
            <StatusPill invoice={invoice} />
          </div>
          <p class="invoice-text">
            <PersonLink id={invoice.bidderId} saleId={invoice.saleId}>
              {invoice.name ?? invoice.bidderId}
            </PersonLink>
          </p>
          <Balance {...invoice} />
          <ReservedCredit invoice={invoice} />
          <DebtWarning personId={invoice.bidderId} debts={invoice.otherDebts} />
          <CarrierWarning lines={invoice.lines} />
          <HoldWarning lines={invoice.lines} />
          <CardWarnings invoice={invoice} />
          {hasMail && invoice.paid > 0 && invoice.email === undefined && (
            <p class="hint">{t`This invoice has no e-mail address, so its receipt may not have been sent. You can print it.`}</p>
          )}
          <MoneyActions invoice={invoice} open={open} />
          <InvoiceParties invoice={invoice} />
        </div>
        <div class="panel stack">
          <InvoiceRows
            invoice={invoice}
            lineActions={(line) => <Permitted to="collection.record">{lineActions(line)}</Permitted>}
            paymentActions={(payment) => (
              <Permitted to={isStripePayment(payment) ? 'refunds.record' : 'payments.record'}>
                {paymentActions(payment)}
              </Permitted>
            )}
          />
          <div class="actions">
            <InvoiceDocuments invoice={invoice} />
            <Permitted to="invoices.issue">
              {hasMail && <ActionButton label={t`Send by e-mail`} onPress={send} />}
            </Permitted>
          </div>
        </div>
      </div>
    </>
  )
}

function InvoiceDialog({
  shown,
  ...props
}: InvoiceProps & SnapshotControls & { readonly shown: Opened }): JSX.Element {
  switch (shown.form) {
    case 'credit':
      return <CreditDialog {...props} line={shown.line} />
    case 'lost':
      return <LostLotDialog {...props} line={shown.line} />
    case 'reissue':
      return <ReissueDialog {...props} />
    case 'code':
      return <PayCodeDialog invoices={[props.invoice]} onClose={props.onClose} />
    case 'card refund':
      return <CardRefundDialog {...props} card={shown.card} />
    default:
      return <MoneyDialog {...props} kind={shown.form} like={shown.like} />
  }
}
