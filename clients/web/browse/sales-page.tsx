/** The list of sales, newest first. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { OfficePointer } from './office-pointer.tsx'
import { readSales, SaleCards } from './sale-card.tsx'

const cardsStep = 24

export function SalesPage(): JSX.Element {
  useTitle(t`Sales`)
  const count = useSignal(cardsStep)
  const shown = count.value
  const load = useLive((http) => readSales(http, shown + 1), [shown])
  return (
    <section class="page browse">
      <h1>{t`Sales`}</h1>
      <Loaded from={load}>
        {(sales) => (
          <>
            <SaleCards sales={sales.slice(0, shown)} />
            {sales.length === 0 && (
              <div class="empty" role="status">
                <p class="empty-title">{t`No sales are scheduled.`}</p>
                <p>{t`New sales will appear here automatically.`}</p>
                <OfficePointer />
              </div>
            )}
            {sales.length > shown && (
              <button
                type="button"
                class="button button-wide"
                onClick={() => {
                  count.value += cardsStep
                }}
              >{t`Show more`}</button>
            )}
          </>
        )}
      </Loaded>
    </section>
  )
}
