/** Compares the bill on a cashier's screen with the live one. */
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useLasting } from '../../staff/use-lasting.ts'
import type { CheckoutQueue } from './queue.ts'

interface BillChangesProps {
  readonly saleId: string
  readonly bidderId: string
  readonly queue: CheckoutQueue
}

/** Passes each change to the queue, and warns of a balance that the queue has not taken over. */
export function BillChanges({ saleId, bidderId, queue }: BillChangesProps): JSX.Element | null {
  const current = useLive(
    (http) => apiOf(http).searchCheckout({ id: saleId, query: { bidderId } }),
    [saleId, bidderId],
  ).data?.buyers[0]
  useLayoutEffect(() => current && queue.follow(current), [current])

  const differs = current !== undefined && current.balance !== queue.served.value?.buyer.balance
  if (!useLasting(differs)) return null
  return (
    <div class="office-warning" role="status">
      <p>{t`This bill has changed since you opened it.`}</p>
      <ActionButton label={t`Show the current bill`} onPress={() => queue.retake(bidderId)} />
    </div>
  )
}
