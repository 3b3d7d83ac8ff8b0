/** Says what an erasure leaves. The person's own dialog and the operator's both show it. */

import type { ComponentChildren, JSX } from 'preact'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'

function describeInvoices(untilMs: number | undefined): string {
  if (untilMs === undefined)
    return t`An invoice keeps the name and postal address for the legal period, and loses the e-mail address and phone number.`
  return t`Issued invoices keep the name and postal address until ${momentInWords(untilMs, undefined, 'day')}, and lose the e-mail address and phone number.`
}

interface WhatStaysProps {
  readonly personId: string
  /** The form that erases. It appears only together with the explanation. */
  readonly children: ComponentChildren
}

export function WhatStays({ personId: id, children }: WhatStaysProps): JSX.Element {
  const load = useLive((http) => callRoute(http, 'GET /buyers/:id', { id, query: { erasure: 'true' } }), [id])
  return (
    <Loaded from={load}>
      {({ erasure }) => (
        <>
          <p>{t`Bids still stand, and stay on record without a name.`}</p>
          <p>{describeInvoices(erasure?.invoicesUntil)}</p>
          <p>
            {erasure?.hasUnpaid
              ? t`Something is still unpaid or undelivered, so the organisers keep the name and contact details until it is settled.`
              : t`If a bid still wins, the organisers keep the name and contact details until the purchase is settled.`}
          </p>
          {children}
        </>
      )}
    </Loaded>
  )
}
