/** What is left to do in each stage of a sale. The first open step has the primary button. */
import type { JSX } from 'preact'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Permitted, permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { hasEnded } from '../catalogue/lot-fields.tsx'
import { AddLotButton, PublishButton } from '../catalogue/sale-buttons.tsx'
import { TimeControls } from '../catalogue/time-controls.tsx'
import type { CatalogueProps } from '../catalogue/with-catalogue.tsx'
import { routeToSalePage, type SalePageName, type Stage } from '../frame/sale-frame.tsx'
import { isSettled } from '../settlement/statement-dialog.tsx'
import { InvitationStep, InvoiceDetailsStep, SetupStep, TableCardStep } from './easily-missed.tsx'
import { Go, Step } from './step.tsx'

/** The stage "settle" lists no more than these, so that the most urgent stand out. */
const settleStepsMax = 3

interface NextStepsProps extends CatalogueProps {
  readonly stage: Stage
  readonly door: DoorBody | undefined
}

export function NextSteps(props: NextStepsProps): JSX.Element {
  const { stage } = props
  return (
    <ul class="overview-steps">
      {stage === 'prepare' && <PrepareSteps {...props} />}
      {stage === 'run' && <RunSteps {...props} />}
      {stage === 'settle' && <SettleSteps {...props} />}
      {stage !== 'settle' && <PublicitySteps {...props} />}
      {stage !== 'prepare' && <InvoiceDetailsStep />}
      {stage !== 'prepare' && <SetupStep />}
    </ul>
  )
}

/** Bidding often opens days before the event, so invitations and cards are listed until lots begin to close. */
function PublicitySteps({ catalogue: { lots, sale } }: CatalogueProps): JSX.Element | null {
  // A lot with a buy-now price can be sold at any time.
  const hasResults = lots.some(
    ({ terms, view }) => view.status === 'passed' || (view.status === 'sold' && terms.buyNow === undefined),
  )
  if (hasResults || sale.practice) return null
  return (
    <>
      {sale.paddles > 0 && (
        <Permitted to="paddles.admit">
          <InvitationStep sale={sale} />
        </Permitted>
      )}
      {lots.length > 0 && <TableCardStep sale={sale} />}
    </>
  )
}

/** Returns an empty text if nothing waits for staff. */
function describeWaiting(door: DoorBody | undefined): string {
  const count = (door?.waitingPaddles.length ?? 0) + (door?.waitingPledges.length ?? 0)
  return count > 0 ? t`Paddles and pledges that wait for approval: ${count}.` : ''
}

function PrepareSteps(props: NextStepsProps): JSX.Element {
  const { sale, lots } = props.catalogue
  const { id, draft, paddles } = sale
  const hasLots = lots.length > 0
  const waiting = describeWaiting(props.door)
  const may = useMay()
  const takesWrittenBids = may('bids.enter') && !draft && hasLots && hasAuctioneer(sale)
  const isUnpublished = draft || sale.unpublishedLots !== undefined
  return (
    <>
      <Step
        title={t`Add the lots`}
        text={hasLots ? t`Lots so far: ${lots.length}.` : t`Type them in, or import your own spreadsheet.`}
        isDone={hasLots}
      >
        {(draft || !hasLots) && <AddLotButton {...props} isPrimary={!hasLots} />}
        {draft && <Go to={routeToSalePage(id, 'catalogue')} label={t`Import`} />}
      </Step>
      {may('paddles.admit') && (
        <Step
          title={tGuests`Add and invite guests`}
          text={
            paddles > 0
              ? `${tGuests`Guests so far: ${paddles}.`} ${waiting}`
              : tGuests`Import a list, or let guests register on their own phones.`
          }
          isDone={paddles > 0 && waiting === ''}
        >
          <Go
            to={routeToSalePage(id, 'guests')}
            label={waiting === '' ? tGuests`Add guests` : tGuests`Approve guests`}
            isPrimary={!isUnpublished && hasLots}
          />
        </Step>
      )}
      {takesWrittenBids && (
        <Step title={t`Enter written bids`} text={t`The desk also runs the sale on the day.`}>
          <Go to={{ page: 'desk', id }} label={t`Desk`} />
        </Step>
      )}
      <Permitted to="sale.staff">
        {(draft || hasLots) && !takesWrittenBids && (
          <Step title={t`Give your staff their jobs`} text={t`Each person sees only the pages of their job.`}>
            <Go to={routeToSalePage(id, 'jobs')} label={t`Choose staff`} />
          </Step>
        )}
      </Permitted>
      {hasLots && <InvoiceDetailsStep />}
      <SetupStep />
      {isUnpublished && (
        <Step title={t`Publish the sale`} text={t`Until then, only staff can see it.`}>
          <PublishButton {...props} isPrimary={hasLots} />
        </Step>
      )}
    </>
  )
}

function RunSteps(props: NextStepsProps): JSX.Element {
  const { sale, lots } = props.catalogue
  const { id } = sale
  const ended = lots.filter(({ terms }) => hasEnded(terms)).length
  const waiting = describeWaiting(props.door)
  const text = [
    t`Lots closed: ${ended} of ${lots.length}.`,
    waiting,
    sale.pausedAt !== undefined && t`Bidding is paused. Each lot keeps the time that it had left.`,
  ]
  const mayAdmit = useMay()('paddles.admit')
  // A sale is often published long before its guests are added.
  if (sale.paddles === 0 && mayAdmit)
    return (
      <Step
        title={tGuests`Add and invite guests`}
        text={t`Bidding is open, but nobody has a paddle yet. Import a list, or put up the poster from Print.`}
      >
        <Go to={routeToSalePage(id, 'guests')} label={tGuests`Add guests`} isPrimary />
        {hasAuctioneer(sale) ? (
          <Go to={{ page: 'desk', id }} label={t`Desk`} />
        ) : (
          <TimeControls {...props} onlyExtends />
        )}
      </Step>
    )
  return (
    <Step title={t`Follow the bidding`} text={text.filter(Boolean).join(' ')}>
      {hasAuctioneer(sale) ? (
        <Go to={{ page: 'desk', id }} label={t`Desk`} isPrimary />
      ) : (
        <Go to={routeToSalePage(id, 'evening')} label={t`Run the sale`} isPrimary />
      )}
      <TimeControls {...props} onlyExtends />
    </Step>
  )
}

const step = (title: string, text: string, page: SalePageName, label: string) => ({
  title,
  text,
  page,
  label,
})

function SettleSteps({ catalogue: { sale } }: CatalogueProps): JSX.Element {
  const { currency, id } = sale
  const may = useMay()
  const load = useLive(
    (http) => Promise.all([apiOf(http).showSaleTotals({ id }), apiOf(http).listStatements({ id })]),
    [id],
  )
  return (
    <Loaded from={load}>
      {([totals, consignors]) => {
        const { testPayments = 0, uninvoiced = 0, unsold = 0 } = totals
        const {
          depositToRefund = 0,
          toAsk = 0,
          toRefund = 0,
          waiting = 0,
          withheld = 0,
        } = totals.unsettled ?? {}
        const owed = consignors.statements.filter((one) => !isSettled(one) || one.balance > 0).length
        const steps = [
          toAsk > 0 &&
            step(
              t`Take the payments`,
              t`Still to pay: ${money(toAsk, currency)}.`,
              'checkout',
              t`Open the checkout`,
            ),
          toRefund > 0 &&
            step(
              t`Give the refunds`,
              `${t`Refund due`}: ${money(toRefund, currency)}.`,
              'checkout',
              t`Open the checkout`,
            ),
          depositToRefund > 0 &&
            step(
              t`Pay back the deposits`,
              `${t`Deposits to pay back`}: ${money(depositToRefund, currency)}.`,
              'checkout',
              t`List the deposits`,
            ),
          withheld > 0 &&
            step(
              t`Disputed payment`,
              `${t`Held until the bank decides`}: ${money(withheld, currency)}.`,
              'checkout',
              t`Open the checkout`,
            ),
          waiting + testPayments > 0 &&
            step(
              t`Check the card payments`,
              t`Some are under review, or were tests.`,
              'settlement',
              t`Totals`,
            ),
          uninvoiced > 0 &&
            step(
              t`Send the invoices`,
              t`Not invoiced yet: ${money(uninvoiced, currency)}.`,
              'invoices',
              t`Issue invoices`,
            ),
          owed > 0 &&
            may('payouts.record') &&
            step(t`Pay the consignors`, t`Open statements: ${owed}.`, 'settlement', t`Statements`),
          unsold > 0 && step(t`Offer the unsold lots`, t`Unsold lots: ${unsold}.`, 'results', t`Results`),
          toAsk + toRefund + depositToRefund + withheld + waiting + testPayments + uninvoiced <= 0 &&
            step(
              t`Finish the sale`,
              t`Nobody owes anything. Send your thanks, and export the accounts.`,
              'settlement',
              t`Totals`,
            ),
        ]
          .filter((one) => one !== false)
          .filter(({ page }) => may(permissionOfSection(page)))
        return steps.slice(0, settleStepsMax).map(({ title, text, page, label }, at) => (
          <Step key={title} title={title} text={text}>
            <Go to={routeToSalePage(id, page)} label={label} isPrimary={at === 0} />
          </Step>
        ))
      }}
    </Loaded>
  )
}
