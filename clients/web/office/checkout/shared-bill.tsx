/** Leads to the shared bill if the guest on the screen is linked to somebody else, since their own may then be empty. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import type { CheckoutQueue } from './queue.ts'

interface SharedBillProps {
  readonly saleId: string
  readonly buyer: CheckoutBuyerBody
  readonly queue: CheckoutQueue
}

export function SharedBill({
  buyer: { bidderId, paddle },
  queue,
  saleId,
}: SharedBillProps): JSX.Element | null {
  const holderId = useLive(
    async (http) => {
      if (paddle === undefined) return null
      const { paddles } = await apiOf(http).listPaddles({
        id: saleId as SaleId,
        query: { after: paddle - 1, limit: 1 },
      })
      return paddles.find((one) => one.bidderId === bidderId)?.linkedTo ?? null
    },
    [bidderId, paddle],
  ).data
  if (!holderId) return null
  return (
    <div class="office-warning" role="status">
      <p>{tGuests`This guest shares another guest’s bill, which this amount does not include.`}</p>
      <ActionButton label={t`Show the shared bill`} onPress={() => queue.choose(holderId)} />
    </div>
  )
}
