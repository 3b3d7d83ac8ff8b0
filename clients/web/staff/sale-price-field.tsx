/** The price at which staff sell or offer a lot. It reads the lot's units and reserve itself, so that no form can leave them out. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { callRoute } from '../../core/api/call.ts'
import { LotPriceField, type LotPriceFieldProps } from '../base/ui/lot-price-field.tsx'
import { useLive } from '../base/ui/use-live.ts'

interface SalePriceProps extends Omit<LotPriceFieldProps, 'lot' | 'reserve'> {
  /** Absent until the user has chosen a lot. */
  readonly auctionId: AuctionId | undefined
  readonly currency: string
  /** Default: the lot's multiplier. */
  readonly quantity?: number | undefined
}

export function SalePriceField({ auctionId, currency, quantity, ...field }: SalePriceProps): JSX.Element {
  const { data: terms } = useLive(
    async (http) =>
      auctionId === undefined
        ? undefined
        : await callRoute(http, 'GET /auctions/:id/terms', { id: auctionId }),
    [auctionId],
  )
  // The server leaves the reserve out for staff who may not see it. In a reverse auction, it is the most to pay.
  const reserve = terms?.format === 'reverse' ? undefined : terms?.reserve
  return (
    <LotPriceField
      {...field}
      lot={{ currency, multiplier: quantity ?? terms?.multiplier }}
      reserve={reserve}
    />
  )
}
