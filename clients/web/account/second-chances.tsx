/**
 * Second-chance offers that were made without invoices: lots that their winners did not pay for.
 *
 * The panel shows only while an offer is open. Accepting asks first, because it is a purchase.
 * Source: docs/guides/after-sale.md, "Unpaid lots".
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { OfferBody } from '../../../protocol/office/after-sale.ts'
import { listBuyerOffers } from '../../core/billing/resale.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { auctionLookup } from '../base/auction-lookup.ts'
import { poll } from '../base/polled.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { OfferView } from '../invoices/account-panels.tsx'

const pauseMs = 10_000

interface Offer extends OfferBody {
  readonly title: string
}

/** With invoices, an offer has its own panel. */
async function listBookedLots({ http }: App, buyerId: string): Promise<readonly string[]> {
  const { offers } = await listBuyerOffers(http, buyerId).catch((error: unknown) => {
    if (!(error instanceof ProblemError) || error.problem.code === 'unavailable') throw error
    return { offers: [] }
  })
  return offers.map(({ auctionId }) => auctionId)
}

export function SecondChances({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const app = useApp()
  const shown = useSignal<readonly Offer[]>([])
  const answered = useSignal<readonly string[]>([])
  useLayoutEffect(() => {
    const lookUp = auctionLookup(app)
    const titled = async (offer: OfferBody): Promise<Offer> => ({
      ...offer,
      title: (await lookUp(offer.auctionId as AuctionId))?.title ?? t`An auction`,
    })
    async function ask(): Promise<readonly Offer[]> {
      const { offers } = await app.http.offers().catch((error: unknown) => {
        if (!(error instanceof ProblemError && error.problem.code === 'not_found')) throw error
        // The deployment runs without orders.
        stop()
        return { offers: [] }
      })
      const open = offers.filter(({ status }) => status === 'open')
      const booked = open.length === 0 ? [] : await listBookedLots(app, buyerId)
      return await Promise.all(open.filter(({ auctionId }) => !booked.includes(auctionId)).map(titled))
    }
    const show = (offers: readonly Offer[]): void => {
      shown.value = offers
    }
    // The panel of orders reports a server that cannot answer.
    const stop = poll({ ask, show, fail: () => undefined, pauseMs: () => pauseMs })
    return stop
  }, [])

  async function send(id: string, accept: boolean): Promise<string> {
    const { status } = await app.http.answerOffer(id, accept)
    answered.value = [...answered.value, id]
    return status
  }
  return (
    <>
      {shown.value
        .filter(({ id }) => !answered.value.includes(id))
        .map((offer) => (
          <OfferView
            key={offer.id}
            heading={t`Second-chance offer`}
            offer={offer}
            note={t`The winner did not pay, and yours was the next best bid.`}
            confirmation={t`Purchase confirmed. Your order will appear here shortly.`}
            send={(accept) => send(offer.id, accept)}
          />
        ))}
    </>
  )
}
