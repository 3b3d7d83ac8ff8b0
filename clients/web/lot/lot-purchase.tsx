/**
 * What the page of an ended lot says about the reader's purchase: the way to pay, its invoice, and any offer to buy the lot.
 *
 * An auction keeps its result when staff correct or cancel a purchase, so the purchases decide what the reader is told.
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { PurchaseRecord, PurchaseRecordsBody } from '../../../protocol/office/billing/purchases.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { listInvoices } from '../../core/billing/invoices.ts'
import type { HouseHttp } from '../../core/index.ts'
import type { StandingLine } from '../auction/standing.ts'
import { allPages } from '../base/all-pages.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import type { Identity } from '../base/identity.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { OfferPanel } from '../invoices/account-panels.tsx'
import { NextStepPanel } from '../invoices/next-step.tsx'
import { describePurchase, readOwnPurchases } from '../invoices/own-purchases.ts'
import { LotOrders } from '../orders/lot-orders.tsx'
import './win.css'

interface LotPurchaseProps {
  readonly auction: AuctionView
  readonly you: Standing
  readonly identity: Identity
  /** The reader is an operator, the seller, or has a job in the lot's sale. */
  readonly isStaff: boolean
  /** Replaces the line with the reader's standing. `undefined` keeps the auction's own. */
  readonly onStanding: (line: StandingLine | undefined) => void
}

export function LotPurchase(props: LotPurchaseProps): JSX.Element {
  const { auction, identity, isStaff } = props
  return (
    <>
      {identity.roles.includes('bidder') && <OwnPurchase {...props} />}
      {isStaff && lotOfId(auction.id) === undefined && <SellerInvoices {...props} />}
      <LotOrders auction={auction} you={props.you} isStaff={isStaff} />
    </>
  )
}

function OwnPurchase({ auction, you, identity, onStanding }: LotPurchaseProps): JSX.Element {
  const { data } = useLive(async (http) => {
    const [purchases, { offers }] = await Promise.all([
      readOwnPurchases(http, identity.id, auction.id),
      callRoute(http, 'GET /buyers/:id/offers', { id: identity.id }),
    ])
    // Listing the invoices of a standalone auction issues them.
    const needsInvoice =
      lotOfId(auction.id) === undefined &&
      purchases.some((one) => one.status === 'live' && one.invoiceId === undefined)
    if (needsInvoice) await listInvoices(http, { auctionId: auction.id }).catch(ifMissing)
    return {
      purchases,
      offers: offers.filter((one) => one.auctionId === auction.id && one.status === 'open'),
    }
  })
  useLayoutEffect(
    () => onStanding(data && describePurchase(data.purchases, you, auction)),
    [data, you.status, auction.outcome?.type === 'won' && auction.outcome.quantity],
  )
  const toPay =
    data?.purchases.filter(
      ({ payerId, sharedWith = [], status }) =>
        status === 'live' && [payerId, ...sharedWith].some((id) => id === identity.id),
    ) ?? []
  const invoiceIds = [...new Set(toPay.flatMap(({ invoiceId }) => invoiceId ?? []))]
  return (
    <>
      {data?.offers.map((offer) => (
        <OfferPanel key={offer.id} offer={offer} />
      ))}
      {toPay.length > 0 && (
        <NextStepPanel about={auction.id} isSingleItem={lotOfId(auction.id) === undefined} />
      )}
      {invoiceIds.map((id) => (
        <a key={id} class="button" href={hashOf({ page: 'invoice', id })}>{t`View your invoice`}</a>
      ))}
    </>
  )
}

/** Returns an auction's live purchases, or else the last cancelled one, which can still go to the underbidder. */
async function listChangeable(http: HouseHttp, auctionId: string): Promise<readonly PurchaseRecord[]> {
  const pages = await allPages<string, PurchaseRecordsBody>((page) =>
    callRoute(http, 'GET /auctions/:id/purchases', { id: auctionId, query: { ...page, include: 'void' } }),
  )
  const all = pages.flatMap(({ purchases }) => purchases)
  const live = all.filter(({ status }) => status === 'live')
  return live.length > 0 ? live : all.slice(-1)
}

/** A standalone auction has no office page that lists its invoices and purchases. */
function SellerInvoices({ auction }: LotPurchaseProps): JSX.Element {
  const dialog = useSignal<JSX.Element | undefined>(undefined)
  const { data } = useLive(async (http) => {
    const listed = await listInvoices(http, { auctionId: auction.id }).catch(ifMissing)
    return listed && { ...listed, purchases: await listChangeable(http, auction.id) }
  })
  function close(): void {
    dialog.value = undefined
  }
  async function change(purchase: PurchaseRecord): Promise<void> {
    // Buyers load this module too, and do not need the office's code.
    const { AuctionPurchaseDialog } = await import('../staff/auction-purchase.tsx')
    dialog.value = <AuctionPurchaseDialog purchase={purchase} onClose={close} />
  }
  return (
    <>
      {data?.invoices.map(({ id, name, number }) => (
        <a key={id} class="button" href={hashOf({ page: 'manage', id, section: 'invoice' })}>
          {t`Invoice ${number}`} {name !== undefined && <bdi>· {name}</bdi>}
        </a>
      ))}
      {data?.purchases.map((purchase) => (
        <ActionButton
          key={purchase.id}
          label={`${t`Change the purchase`} · ${purchase.name ?? purchase.bidderId}`}
          onPress={() => change(purchase)}
        />
      ))}
      {dialog.value}
    </>
  )
}
