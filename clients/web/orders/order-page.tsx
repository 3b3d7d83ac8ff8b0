/** The live page of one order. To a reader who may not see it, the server responds as if it did not exist. */

import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { isOfDemo } from '../../../protocol/sales/demo.ts'
import { buildPath } from '../../core/api/call.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { DownloadButton } from '../documents/download-button.tsx'
import { isAllowed, NextAction } from './next-action.tsx'
import { orderInWords } from './order-steps.ts'
import { OrderView } from './order-view.tsx'
import { UndoSimulationButton } from './undo-simulation.tsx'
import './orders.css'

export function OrderPage({ id }: { readonly id: string }): JSX.Element {
  useTitle(t`Order`)
  const { data: order, error } = useLive(
    async (http) => (await http.saleOrder(id).catch(ifMissing)) ?? null,
    [id],
  )
  return (
    <section class="page page-narrow">
      <a class="back" href={hashOf({ page: 'account' })}>
        <Icon name="back" />
        <span>{t`Your account`}</span>
      </a>
      {order == null ? (
        <>
          <div class="page-head">
            <h1>{t`An order`}</h1>
          </div>
          <p class="hint" role="status">
            {order === null
              ? t`This order does not exist or belongs to another account.`
              : (error ?? t`Loading…`)}
          </p>
        </>
      ) : (
        <Order order={order} />
      )}
    </section>
  )
}

function Order({ order }: { readonly order: SaleOrderBody }): JSX.Element {
  const { auctionId, invoiceId, item, title = item } = order
  const isStaff = order.allowed !== undefined
  const mayUndoSimulation =
    isStaff &&
    isAllowed(order, 'paid') &&
    !isOfDemo(order) &&
    order.state !== 'cancelled' &&
    Object.values(order.providers ?? {}).includes('simulated')
  const auction = useLive((http) => findAuction(http, auctionId), [auctionId]).data
  return (
    <>
      <div class="page-head order-head">
        <Picture item={auction?.item} />
        <h1>{auction?.title ?? title ?? t`An order`}</h1>
      </div>
      <section class="panel" aria-label={t`Order`}>
        {order.amountsHidden ? <p class="order">{orderInWords(order)}</p> : <OrderView order={order} />}
        <div class="order-actions">
          {order.sentAgainAs !== undefined && order.state === 'cancelled' && (
            <a
              class="button"
              href={hashOf({ page: 'order', id: order.sentAgainAs })}
            >{t`View the new order`}</a>
          )}
          {invoiceId !== undefined && (
            <>
              <a
                class="button"
                href={hashOf(
                  isStaff
                    ? { page: 'manage', id: invoiceId, section: 'invoice' }
                    : { page: 'invoice', id: invoiceId },
                )}
              >{t`View invoice`}</a>
              <DownloadButton
                label={t`Invoice (PDF)`}
                path={buildPath('/invoices/:id/pdf', { id: invoiceId })}
              />
            </>
          )}
          <a class="button" href={hashOf({ page: 'auction', id: auctionId })}>{t`View auction`}</a>
          {mayUndoSimulation && <UndoSimulationButton of={order.id} />}
        </div>
      </section>
      {isStaff && order.waitsFor !== undefined && (
        <section class="panel" aria-label={t`Next step`}>
          <h2>{t`Next step`}</h2>
          <NextAction order={order} />
        </section>
      )}
    </>
  )
}
