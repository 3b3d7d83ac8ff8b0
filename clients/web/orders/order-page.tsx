/** The live page of one order. To a reader who may not see it, the server responds as if it did not exist. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { auctionLookup } from '../base/auction-lookup.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { useLoad } from '../base/ui/load.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { Terms } from '../base/ui/terms.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { momentInWords, sentenceOf } from '../base/words.ts'
import { followOrder } from './order-feed.ts'
import { OrderMarks } from './order-marks.tsx'
import { orderTerms, paymentInWords } from './order-steps.ts'
import { OrderView } from './order-view.tsx'
import './orders.css'

export function OrderPage({ id }: { readonly id: string }): JSX.Element {
  const app = useApp()
  const isKnown = app.identity !== undefined
  const order = useSignal<SaleOrderBody | undefined>(undefined)
  const note = useSignal(isKnown ? t`Loading…` : sentenceOf('token_missing'))
  const marks = useSignal(0)
  useTitle(t`Order`)
  // Polling starts again after a mark, because a response that is still on its way would show the order as it was.
  useLayoutEffect(() => {
    if (!isKnown) return
    const say = (text: string): void => {
      note.value = text
    }
    return followOrder(app, id, {
      changed([next]) {
        order.value = next
      },
      absent: () => say(t`This order does not exist or belongs to another account.`),
      failed: say,
    })
  }, [id, marks.value])
  function showMarked(next: SaleOrderBody): void {
    order.value = next
    marks.value += 1
  }
  return (
    <section class="page page-narrow">
      <a class="back" href={hashOf({ page: 'account' })}>
        <Icon name="back" />
        <span>{t`Your account`}</span>
      </a>
      {order.value === undefined ? (
        <>
          <div class="page-head">
            <h1>{t`An order`}</h1>
          </div>
          <p class="hint" role="status">
            {note.value}
          </p>
        </>
      ) : (
        <Order order={order.value} onMarked={showMarked} />
      )}
    </section>
  )
}

interface OrderProps {
  readonly order: SaleOrderBody
  readonly onMarked: (order: SaleOrderBody) => void
}

function Order({ order, onMarked }: OrderProps): JSX.Element {
  const app = useApp()
  const { auctionId } = order
  const auction = useLoad(() => auctionLookup(app)(auctionId as AuctionId), [auctionId]).data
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
      <OrderMarks order={order} onMarked={onMarked} />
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
