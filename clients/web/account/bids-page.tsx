/** "My bids": what the reader is winning, losing and owing. */

import type { JSX } from 'preact'
import { isFeatureOn } from '../base/features.ts'
import type { Identity } from '../base/identity.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { InvoicesAndOffers } from '../invoices/account-panels.tsx'
import { OwnBills } from '../invoices/own-bills.tsx'
import { OwnBids } from './own-bids.tsx'
import { SecondChances } from './second-chances.tsx'

/** The panels that the account page shares with this one. */
export function BidsAndBills({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const methods = useLive((http) => http.signInMethods()).data
  const hasBills = methods && isFeatureOn('whole_gala', methods)
  return (
    <>
      {hasBills && <OwnBills buyerId={buyerId} />}
      {methods && isFeatureOn('invoices', methods) && <InvoicesAndOffers buyerId={buyerId} />}
      <SecondChances buyerId={buyerId} />
      <OwnBids buyerId={buyerId} showsCosts={hasBills === false} />
    </>
  )
}

export function BidsPage(): JSX.Element {
  const { id } = useApp().identity as Identity
  useTitle(t`My bids`)
  return (
    <section class="page page-narrow stack account bids-page">
      <h1>{t`My bids`}</h1>
      <BidsAndBills buyerId={id} />
      <a class="button" href={hashOf({ page: 'watching' })}>{t`Watch list`}</a>
    </section>
  )
}
