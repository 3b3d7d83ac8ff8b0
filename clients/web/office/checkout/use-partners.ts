/** The people who are linked to the holder of a bill. */
import type { SaleId } from '../../../../protocol/ids.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { useLive } from '../../base/ui/use-live.ts'

export type Person = Pick<CheckoutBuyerBody, 'bidderId' | 'name' | 'paddle'>

/** Empty until they have loaded. */
export function usePartners(saleId: string, { bidderId, paddle }: Person): readonly Person[] {
  const partners = useLive(
    async (http) => {
      if (paddle === undefined) return []
      const { paddles } = await apiOf(http).listPaddles({
        id: saleId as SaleId,
        query: { after: paddle - 1, limit: 1 },
      })
      return paddles.filter(({ linkedTo }) => linkedTo === bidderId)
    },
    [bidderId, paddle],
  ).data
  return partners ?? []
}
