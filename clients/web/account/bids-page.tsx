/** "My bids": what the reader is winning, losing and owing. */

import type { JSX } from 'preact'
import type { Identity } from '../base/identity.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { InvoicesAndOffers } from '../invoices/account-panels.tsx'
import { OwnBills } from '../invoices/own-bills.tsx'
import { OwnBids } from './own-bids.tsx'
import { SecondChances } from './second-chances.tsx'

/** The panels that the account page shares with this one. Mail and pay links send buyers there. Each is hidden while it is empty. */
export function BillsAndOffers({ buyerId }: { readonly buyerId: string }): JSX.Element {
  return (
    <>
      <OwnBills buyerId={buyerId} />
      <InvoicesAndOffers buyerId={buyerId} />
      <SecondChances buyerId={buyerId} />
    </>
  )
}

export function BidsPage(): JSX.Element {
  const { id } = useApp().identity as Identity
  useTitle(t`My bids`)
  return (
    <section class="page page-narrow stack account bids-page">
      <h1>{t`My bids`}</h1>
      <BillsAndOffers buyerId={id} />
      <OwnBids buyerId={id} />
      <a class="button" href={hashOf({ page: 'watching' })}>{t`Watch list`}</a>
    </section>
  )
}
