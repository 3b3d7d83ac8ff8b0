/** One buyer at the checkout desk: their lots and invoices, and the form that takes their payment. */

import { useSignal } from '@preact/signals'
import { type ComponentChildren, Fragment, type JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { RequestId } from '../../../../protocol/ids.ts'
import { awaitsCollection, type PaymentMethod } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { CheckoutBuyerBody, InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { newId } from '../../../core/index.ts'
import type { App } from '../../base/app.ts'
import { messageOf } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound, Checkbox } from '../../base/ui/form.tsx'
import {
  AmountRow,
  Balance,
  InvoiceDocuments,
  InvoiceRows,
  LineRow,
  ReceiptButton,
  StatusPill,
} from '../../invoices/invoice-parts.tsx'
import { describeLine, formatSigned, methodWords } from '../../invoices/words.ts'
import { confirmUndoing } from '../../staff/confirm-undoing.ts'
import { confirmDespiteDebts, DebtWarning } from '../../staff/debt-warning.tsx'
import { balanceChanged, explainFailure, isOutcomeUnknown } from '../../staff/failures.ts'
import { CappedWarning } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { CardWarnings } from '../cards/charges.tsx'
import { PayCodeDialog } from '../cards/pay-code.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { CarrierWarning } from './carrier-warning.tsx'
import { CorrectPaymentButton } from './correct-payment.tsx'
import { DepositRefund, PartnerDeposits } from './deposit-refund.tsx'
import { ExtraLineDialog } from './extra-line.tsx'
import { HoldWarning, staysHeld, warnOfHolds } from './hold-warning.tsx'
import { MoneyForm } from './money-form.tsx'
import { PaidByField } from './paid-by.tsx'
import type { CheckoutQueue } from './queue.ts'
import { SharedBill } from './shared-bill.tsx'
import {
  collectAll,
  hasUninvoiced,
  listLines,
  listUncollected,
  nameBuyer,
  payInvoices,
  type TakenPayment,
  type Tender,
} from './take-payment.ts'
import './checkout.css'
import { apiOf } from '../../../core/api/index.ts'
import { BillChanges } from './bill-changes.tsx'
import { DisputedPaymentButton } from './money-dialog.tsx'
import { StandingExemption } from './standing-exemption.tsx'

interface BuyerDeskProps {
  readonly saleId: string
  readonly currency: string
  readonly buyer: CheckoutBuyerBody
  /** Reads the buyer again, shows the result and returns it. */
  readonly retake: () => Promise<CheckoutBuyerBody>
  readonly onPaid: (payment: TakenPayment) => void
}

/** The buyer whom the queue is serving, under the result of their last payment. */
export function ServedBuyer({
  saleId,
  queue,
}: {
  readonly saleId: string
  readonly queue: CheckoutQueue
}): JSX.Element {
  const served = queue.served.value
  return (
    <>
      <div role="status" class="checkout-result">
        {served?.payment && <PaymentResult payment={served.payment} currency={served.currency} />}
      </div>
      {served && (
        <BuyerDesk
          key={served.visit}
          saleId={saleId}
          currency={served.currency}
          buyer={served.buyer}
          retake={() => queue.retake(served.buyer.bidderId)}
          onInput={() => queue.holdAmount()}
          onPaid={(payment) => queue.showPayment(served.buyer.bidderId, payment)}
        >
          <SharedBill saleId={saleId} buyer={served.buyer} queue={queue} />
          <BillChanges saleId={saleId} bidderId={served.buyer.bidderId} queue={queue} />
        </BuyerDesk>
      )}
    </>
  )
}

function PaymentResult({
  payment,
  currency,
}: {
  readonly payment: TakenPayment
  readonly currency: string
}): JSX.Element {
  const { amount, change, invoices, method } = payment
  return (
    <>
      <p>
        {t`Payment recorded: ${money(amount, currency)} (${methodWords[method]}).`}{' '}
        {change > 0 && <strong>{t`Change: ${money(change, currency)}`}</strong>}
      </p>
      <div class="actions">
        {invoices.slice(-1).map((invoice) => (
          <ReceiptButton key={invoice.id} invoice={invoice} />
        ))}
      </div>
    </>
  )
}

interface BillPositionProps extends Pick<BuyerDeskProps, 'buyer' | 'currency'> {
  /** For a caller whose `buyer` is a snapshot. */
  readonly onChange?: () => void
}

/** The server's position, and whatever makes it less than the whole story. */
export function BillPosition({ buyer, currency, onChange }: BillPositionProps): JSX.Element {
  return (
    <>
      <CappedWarning {...buyer} />
      <Balance position={buyer.position} currency={currency} />
      {buyer.invoices.map((invoice) => (
        <Fragment key={invoice.id}>
          <CardWarnings invoice={invoice} />
          <DisputedPaymentButton invoice={invoice} onClosed={onChange} />
        </Fragment>
      ))}
      {buyer.position.writtenOff > 0 && (
        <p class="office-warning">{t`${money(buyer.position.writtenOff, currency)} was written off, not paid. To take that money now, open the invoice.`}</p>
      )}
    </>
  )
}

function BuyerDesk({
  children,
  onInput,
  ...props
}: BuyerDeskProps & { readonly onInput: () => void; readonly children: ComponentChildren }): JSX.Element {
  const { buyer, currency, retake } = props
  const app = useApp()
  const refresh = (): void => void retake().catch((error: unknown) => app.say(messageOf(error), 'bad'))
  return (
    <section class="checkout-desk" aria-label={nameBuyer(buyer)}>
      <div class="panel stack checkout-payment" onInput={onInput}>
        <div>
          <h2>
            <PersonLink id={buyer.bidderId} saleId={props.saleId}>
              {nameBuyer(buyer)}
            </PersonLink>
          </h2>
          <p class="hint invoice-text">{buyer.email}</p>
        </div>
        {buyer.stillBidding && (
          <p class="office-warning">{t`This buyer has bids on lots that are still open. Later wins go on a further invoice.`}</p>
        )}
        <DebtWarning personId={buyer.bidderId} debts={buyer.otherDebts} />
        <CarrierWarning lines={listLines(buyer)} />
        <HoldWarning lines={listLines(buyer)} />
        <BillPosition buyer={buyer} currency={currency} onChange={refresh} />
        {children}
        <DepositRefund {...props} onRecorded={props.retake} />
        <PartnerDeposits {...props} />
        <Payment {...props} />
      </div>
      <div class="stack">
        {buyer.invoices.map((invoice) => (
          <IssuedInvoice key={invoice.id} invoice={invoice} retake={props.retake} />
        ))}
        <Uninvoiced {...props} />
      </div>
    </section>
  )
}

/** A payment that was started but not finished. Submitting the same tender again continues it. */
interface Unconfirmed {
  readonly tender: string
  readonly invoices: readonly InvoiceBody[]
  readonly collect: boolean
  readonly key: RequestId
}

async function confirmHandOver(
  app: App,
  buyer: CheckoutBuyerBody,
  lines: InvoiceBody['lines'],
): Promise<boolean> {
  const warning = warnOfHolds(lines.filter(awaitsCollection))
  const question = `${nameBuyer(buyer)}. ${warning} ${t`Hand over the lots anyway?`}`
  if (warning !== '' && !(await app.ask(question, t`Mark collected`))) return false
  return confirmDespiteDebts(app, nameBuyer(buyer), buyer.otherDebts, t`Hand over anyway`)
}

/** Issues what is not invoiced yet, unless the amount is no longer the one that the cashier saw. */
async function issueSeen(
  http: App['http'],
  { buyer, retake, saleId }: BuyerDeskProps,
  mail: { readonly send?: false },
): Promise<readonly InvoiceBody[]> {
  let current = await retake()
  if (current.balance === buyer.balance && (hasUninvoiced(current) || current.deposit > 0)) {
    await apiOf(http).issueInvoices({ id: saleId, body: { bidderId: buyer.bidderId, ...mail } })
    current = await retake()
  }
  if (current.balance !== buyer.balance) throw balanceChanged()
  return current.invoices
}

function Payment(props: BuyerDeskProps): JSX.Element {
  const { saleId, currency, buyer, retake, onPaid } = props
  const app = useApp()
  const { http } = app
  const method = useSignal<PaymentMethod | undefined>(undefined)
  const mayLeave = buyer.otherDebts === undefined && !listLines(buyer).some(staysHeld)
  // A transfer arrives without its payer.
  const collects = useChoice(mayLeave && method.value !== 'transfer')
  const paidBy = useSignal('')
  const refusal = useSignal('')
  const hasCards = useAreCardsOn()
  const toScan = useSignal<readonly InvoiceBody[]>([])
  const unconfirmed = useRef<Unconfirmed | undefined>(undefined)

  const issue = (mail: { readonly send?: false } = {}) => issueSeen(http, props, mail)
  async function record(tender: Tender): Promise<readonly InvoiceBody[]> {
    if (unconfirmed.current?.tender !== JSON.stringify(tender)) {
      // The receipt follows in a moment. A mailed invoice would demand the money that is being paid.
      const invoices = await issue({ send: false })
      unconfirmed.current = {
        tender: JSON.stringify(tender),
        invoices,
        collect: collects.value,
        key: newId() as RequestId,
      }
    }
    const { collect, invoices, key } = unconfirmed.current
    const request = {
      ...tender,
      bidderId: buyer.bidderId,
      collect,
      ...(paidBy.value && { paidBy: paidBy.value }),
    }
    return await payInvoices(http, saleId, invoices, request, key)
  }
  async function pay(tender: Tender, change: number): Promise<void> {
    refusal.value = ''
    const left = buyer.balance - tender.amount
    const invoices = await record(tender).catch(async (error: unknown) => {
      const explained = explainFailure(error)
      if (isOutcomeUnknown(error)) throw explained
      unconfirmed.current = undefined
      // If another desk took the whole balance, the form and its message disappear with the new bill.
      if ((await retake()).balance <= 0) refusal.value = messageOf(balanceChanged())
      throw explained
    })
    try {
      await retake()
    } catch (error) {
      // The payment counts. Pressing the button again repeats the request, which adds nothing.
      throw explainFailure(error)
    }
    unconfirmed.current = undefined
    onPaid({ ...tender, change, left, invoices })
  }
  async function handOver(): Promise<void> {
    // A deposit or credit pays for a lot only on its invoice, so a settled bill is issued before the books are asked.
    const settled = buyer.balance <= 0 ? await issue() : undefined
    const lines = settled?.flatMap((invoice) => invoice.lines) ?? listLines(await retake())
    if (!(await confirmHandOver(app, buyer, lines))) return

    await collectAll(http, settled ?? (await issue()))
    await retake()
  }
  async function showCodes(): Promise<void> {
    toScan.value = (await issue()).filter(({ position }) => position.toAsk > 0)
  }
  function closeCodes(): void {
    toScan.value = []
    retake().catch((error: unknown) => app.say(messageOf(error), 'bad'))
  }

  const canScan = hasCards && buyer.balance > 0
  const hasLots = listUncollected({ lines: listLines(buyer) }).length > 0
  return (
    <>
      {refusal.value && (
        <p class="fault" role="alert">
          {refusal.value}
        </p>
      )}
      {buyer.balance > 0 && (
        <MoneyForm
          person={nameBuyer(buyer)}
          kind="payment"
          currency={currency}
          suggested={buyer.balance}
          limit={buyer.balance}
          earlier={buyer.invoices.flatMap(({ payments }) => payments)}
          method={method}
          onSubmit={pay}
        >
          <PaidByField saleId={saleId} buyer={buyer} value={paidBy} />
          {hasLots && <Checkbox label={t`Mark the lots collected once paid in full`} checked={collects} />}
        </MoneyForm>
      )}
      {buyer.invoices.some(({ position }) => position.toRefund > 0) && (
        <p>
          {t`Open the invoice to record the refund.`}{' '}
          {t`Until then, it is credit towards this buyer’s next invoice in the sale.`}
        </p>
      )}
      {(hasLots || canScan) && (
        <div class="actions">
          {canScan && <ActionButton label={t`Show a code to pay by card`} onPress={showCodes} />}
          {hasLots && <ActionButton label={t`Mark collected`} onPress={handOver} />}
        </div>
      )}
      {toScan.value.length > 0 && <PayCodeDialog invoices={toScan.value} onClose={closeCodes} />}
    </>
  )
}

function IssuedInvoice({
  invoice,
  retake,
}: Pick<BuyerDeskProps, 'retake'> & { readonly invoice: InvoiceBody }): JSX.Element {
  const app = useApp()
  const onDone = () => retake().catch((error: unknown) => app.say(messageOf(error), 'bad'))
  const title = t`Invoice ${invoice.number}`
  return (
    <section class="panel stack" aria-label={title}>
      <div class="checkout-heading">
        <h3>
          <a href={hashOf({ page: 'manage', id: invoice.id, section: 'invoice' })}>{title}</a>
        </h3>
        <StatusPill invoice={invoice} />
      </div>
      <InvoiceRows
        invoice={invoice}
        paymentActions={(payment) => (
          <CorrectPaymentButton invoice={invoice} payment={payment} onDone={onDone} />
        )}
      />
      <div class="actions">
        <InvoiceDocuments invoice={invoice} />
      </div>
    </section>
  )
}

function Uninvoiced({ saleId, currency, buyer, retake }: BuyerDeskProps): JSX.Element {
  const app = useApp()
  const { bidderId, depositToRefund = 0, prepaid = 0, taxExempt, unapplied = 0, uninvoiced } = buyer
  const deposit = buyer.deposit - depositToRefund
  const isAdding = useSignal(false)
  async function switchExemption(): Promise<void> {
    const label = taxExempt ? t`Charge tax` : t`Exempt from tax`
    const question = t`This changes the tax on this buyer’s lots in the sale. Lots already invoiced are credited and invoiced again.`
    const lines = [...uninvoiced.purchases, ...buyer.invoices.flatMap((invoice) => invoice.lines)]
    const keepsTax = !taxExempt && lines.some((line) => line.chargeClass?.marginScheme && !line.credited)
    const exception = t`Margin-scheme lots keep their tax. To exempt one, press Change beside it under Money, Results, and choose a charge class outside the scheme.`
    const text = keepsTax ? `${question} ${exception}` : question
    const amount = t`Balance now: ${formatSigned(buyer.balance, currency)}`
    if (!(await app.ask({ person: nameBuyer(buyer), amount, text }, label))) return
    await apiOf(app.http)
      .admitBidder({ id: saleId, body: { bidderId, taxExempt: !taxExempt, reinvoice: true } })
      .finally(retake)
  }
  async function remove(line: (typeof uninvoiced.lines)[number]): Promise<void> {
    const isConfirmed = await confirmUndoing(app.ask, {
      deed: t`Remove`,
      goods: describeLine(line),
      person: nameBuyer(buyer),
      amount: formatSigned(line.total, currency),
      effects: [t`It comes off the bill, and out of the sale’s totals.`],
    })
    if (isConfirmed) await apiOf(app.http).removeInvoiceLine({ id: saleId, lineId: line.id }).finally(retake)
  }
  function closeDialog(): void {
    isAdding.value = false
    retake().catch((error: unknown) => app.say(messageOf(error), 'bad'))
  }
  return (
    <section class="panel stack" aria-label={t`Not invoiced yet`}>
      {hasUninvoiced(buyer) && (
        <>
          <h3>{t`Not invoiced yet`}</h3>
          <ul class="invoice-rows">
            {uninvoiced.purchases.map((line) => (
              <LineRow key={line.id} line={line} currency={currency} />
            ))}
            {uninvoiced.lines.map((line) => (
              <LineRow key={line.id} line={line} currency={currency}>
                <ActionButton
                  class="button button-small"
                  label={t`Remove`}
                  about={describeLine(line)}
                  onPress={() => remove(line)}
                />
              </LineRow>
            ))}
            <AmountRow label={t`Total`} amount={formatSigned(uninvoiced.total, currency)} tone="sum" />
          </ul>
          <p class="hint">
            {t`Recording a payment issues the invoice. Add any extra lines first.`}{' '}
            {t`An issued invoice can only be credited or reissued.`}
          </p>
        </>
      )}
      {!hasUninvoiced(buyer) && buyer.invoices.length === 0 && (
        <p>{t`This person has not bought anything.`}</p>
      )}
      {deposit > 0 && <p>{t`A deposit of ${money(deposit, currency)} counts towards the next invoice.`}</p>}
      {prepaid > 0 && <p>{t`A payment of ${money(prepaid, currency)} counts towards the invoice.`}</p>}
      {unapplied > 0 && (
        <p>{t`A payment of ${money(unapplied, currency)} is for a cancelled purchase. Decide in Payment problems.`}</p>
      )}
      {taxExempt && <p>{t`This buyer is exempt from tax.`}</p>}
      <StandingExemption saleId={saleId} buyer={buyer} onChange={retake} />
      <div class="actions">
        <ActionButton
          label={t`Add a line`}
          onPress={async () => {
            isAdding.value = true
          }}
        />
        <ActionButton label={taxExempt ? t`Charge tax` : t`Exempt from tax`} onPress={switchExemption} />
        {hasUninvoiced(buyer) && (
          <ActionButton
            label={t`Issue invoice`}
            onPress={() => apiOf(app.http).issueInvoices({ id: saleId, body: { bidderId } }).finally(retake)}
          />
        )}
      </div>
      {isAdding.value && (
        <ExtraLineDialog
          lots={uninvoiced.purchases}
          saleId={saleId}
          bidderId={bidderId}
          currency={currency}
          onClose={closeDialog}
        />
      )}
    </section>
  )
}

/** A tick box that follows its default until the cashier changes it. */
function useChoice(byDefault: boolean): Bound<boolean> {
  const chosen = useSignal<boolean | undefined>(undefined)
  return {
    get value() {
      return chosen.value ?? byDefault
    },
    set value(isTicked) {
      chosen.value = isTicked
    },
  }
}
