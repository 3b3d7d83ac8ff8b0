/** The live page of one order. To a reader who may not see it, the server responds as if it did not exist. */

import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { Terms } from '../base/ui/terms.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { momentInWords, sentenceOf } from '../base/words.ts'
import { OrderMarks } from './order-marks.tsx'
import { orderTerms, paymentInWords } from './order-steps.ts'
import { OrderView } from './order-view.tsx'
import './orders.css'

export function OrderPage({ id }: { readonly id: string }): JSX.Element {
  const isKnown = useApp().identity !== undefined
  useTitle(t`Order`)
  const { data: order, error } = useLive(
    async (http) => (isKnown && (await http.saleOrder(id).catch(ifMissing))) || null,
    [id],
  )
  const whyMissing = isKnown
    ? t`This order does not exist or belongs to another account.`
    : sentenceOf('token_missing')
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
            {order === null ? whyMissing : (error ?? t`Loading…`)}
          </p>
        </>
      ) : (
        <Order order={order} />
      )}
    </section>
  )
}

function Order({ order }: { readonly order: SaleOrderBody }): JSX.Element {
  const { auctionId } = order
  const auction = useLive((http) => findAuction(http, auctionId), [auctionId]).data
  return (
    <>
      <div class="page-head order-head">
        <Picture item={auction?.item} />
        <h1>{auction?.title ?? t`An order`}</h1>
      </div>
      <section class="panel" aria-label={t`Order`}>
        <OrderView order={order} />
        <div class="form-end">
          <button type="button" class="button" onClick={() => window.print()}>{t`Print invoice`}</button>
          <a class="button" href={hashOf({ page: 'auction', id: auctionId })}>{t`View auction`}</a>
        </div>
      </section>
      <OrderMarks order={order} />
      <BillSheet order={order} title={auction?.title ?? t`Auction ${auctionId}`} />
    </>
  )
}

/** The bill is always in the page but visible only in print, so that the browser can save it as a PDF. */
function BillSheet({ order, title }: { readonly order: SaleOrderBody; readonly title: string }): JSX.Element {
  const { buyerAddress, buyerId, buyerName, id, path, sellerId } = order
  const sold = path.find(({ event }) => event === 'SaleMade')
  return (
    <section class="bill-sheet">
      <h1>{t`Invoice`}</h1>
      <Terms
        rows={[
          [t`Number`, id],
          ...(sold === undefined ? [] : [[t`Sold`, momentInWords(sold.at)] as const]),
          [t`Seller`, sellerId],
          [t`Buyer`, [buyerName ?? buyerId, ...(buyerAddress?.split('\n') ?? [])].join(', ')],
        ]}
      />
      <h2>{title}</h2>
      <Terms rows={orderTerms(order)} />
      <p>{paymentInWords(order)}</p>
    </section>
  )
}
