/** A guest's one total in each sale, with the way to pay it and the place to collect. */

import type { JSX } from 'preact'
import { measureSeparateRefund } from '../../../protocol/office/billing/payer-view.ts'
import { netPosition } from '../../../protocol/office/billing/position-terms.ts'
import type { BillBody } from '../../../protocol/office/door.ts'
import { callRoute } from '../../core/api/call.ts'
import { money } from '../base/money-text.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { CardOffer } from './card-offer.tsx'
import { AmountRow, Balance, Collection, LineRow } from './invoice-parts.tsx'
import { Payment } from './next-step.tsx'
import { formatSigned } from './words.ts'

/** The bids are below the bills. Earlier sales are in the list of invoices. */
const settledShown = 2

export function OwnBills({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const load = useLive((http) =>
    callRoute(http, 'GET /buyers/:id/bills', { id: buyerId, query: { settled: settledShown } }),
  )
  return (
    <Loaded from={load}>
      {({ bills, cardSales = [] }) => (
        <>
          {bills
            .filter(({ id }) => isShownHere(id))
            .map((bill) => (
              <Bill key={bill.id} bill={bill} />
            ))}
          {cardSales
            .filter(({ id }) => isShownHere(id))
            .map((sale) => (
              <CardOffer key={sale.id} {...sale} />
            ))}
        </>
      )}
    </Loaded>
  )
}

interface BillProps {
  readonly bill: BillBody
}

function Bill({ bill }: BillProps): JSX.Element {
  const { card, collection, credited = 0, currency, depositToRefund, id, lines, mayWinMore, title } = bill
  const refund = measureSeparateRefund(bill)
  const position = { ...bill.position, toRefund: bill.position.toRefund - refund }
  const owed = netPosition(position)
  const paid = bill.settled - credited
  return (
    <section class="panel stack" aria-label={`${t`Your bill`}: ${title}`}>
      <div>
        <h2>{t`Your bill`}</h2>
        <a href={hashOf({ page: 'sale', id })}>{title}</a>
      </div>
      <ul class="invoice-rows">
        {lines.map((line) => (
          <LineRow key={line.id} line={line} currency={currency} />
        ))}
        {credited > 0 && <AmountRow label={t`Credit notes`} amount={formatSigned(-credited, currency)} />}
        {paid !== 0 && <AmountRow label={t`Payments`} amount={formatSigned(-paid, currency)} />}
        {refund > 0 && <AmountRow label={t`To be refunded separately`} amount={money(refund, currency)} />}
      </ul>
      <Balance position={position} currency={currency} />
      {depositToRefund !== undefined && (
        <p>{t`${money(depositToRefund, currency)} of the deposit was not needed, and will be refunded.`}</p>
      )}
      {mayWinMore && (
        <p>{t`Your bids on open lots still stand. Anything more that you win will be added here, to pay later.`}</p>
      )}
      {(card === 'pending' || owed > 0) && <Payment bill={bill} offersInvoice />}
      <Collection text={collection} lines={lines} />
    </section>
  )
}
