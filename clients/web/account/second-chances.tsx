/**
 * Second-chance offers that were made without invoices: lots that their winners did not pay for.
 *
 * The panel shows only while an offer is open. Accepting asks first, because it is a purchase.
 * Source: docs/guides/after-sale.md, "Unpaid lots".
 */

import type { JSX } from 'preact'
import type { OfferBody } from '../../../protocol/office/after-sale.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { ProblemError } from '../../core/index.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLive } from '../base/ui/use-live.ts'
import { OfferView } from '../invoices/account-panels.tsx'

interface Offer extends OfferBody {
  readonly title: string
}

/** With invoices, an offer has its own panel. */
async function listBookedLots(http: HouseHttp, buyerId: string): Promise<readonly string[]> {
  const { offers } = await callRoute(http, 'GET /buyers/:id/offers', { id: buyerId }).catch(
    (error: unknown) => {
      if (!(error instanceof ProblemError)) throw error
      return { offers: [] }
    },
  )
  return offers.map(({ auctionId }) => auctionId)
}

async function readOffers(http: HouseHttp, buyerId: string): Promise<readonly Offer[]> {
  // A deployment may run without orders.
  const { offers = [] } = (await callRoute(http, 'GET /after-sale/offers').catch(ifMissing)) ?? {}
  const open = offers.filter(({ status }) => status === 'open')
  const booked = open.length === 0 ? [] : await listBookedLots(http, buyerId)

  const addTitle = async (offer: OfferBody): Promise<Offer> => ({
    ...offer,
    title: (await findAuction(http, offer.auctionId))?.title ?? t`An auction`,
  })
  return Promise.all(open.filter(({ auctionId }) => !booked.includes(auctionId)).map(addTitle))
}

export function SecondChances({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const app = useApp()
  const { data: offers = [] } = useLive((http) => readOffers(http, buyerId), [buyerId])
  return (
    <>
      {offers.map((offer) => (
        <OfferView
          key={offer.id}
          heading={t`Second-chance offer`}
          offer={offer}
          note={t`The winner did not pay, and yours was the next best bid.`}
          confirmation={t`Purchase confirmed. Your order will appear here shortly.`}
          send={async (accept) =>
            (
              await callRoute(app.http, 'POST /after-sale/offers/:id/answer', {
                id: offer.id,
                body: { accept },
              })
            ).status
          }
        />
      ))}
    </>
  )
}
