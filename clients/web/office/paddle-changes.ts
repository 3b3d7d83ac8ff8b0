/** Paddle statuses in words, and the request that changes a paddle. */
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { HouseHttp } from '../../core/index.ts'
import { t } from '../base/text.ts'

export type PaddleStatus = PaddleBody['status']

export const paddleStatusWords: Readonly<Record<PaddleStatus, string>> = {
  waiting: t`Pending`,
  approved: t`Approved`,
  refused: t`Refused`,
  blocked: t`Blocked`,
}

/** Changes the status or number. Until `paused_webhooks` is on, that replaces the limit too, so the bidder's own is sent again. */
export function changePaddle(
  http: HouseHttp,
  sale: SaleBody,
  { bidderId, deposit = 0, limit, status }: PaddleBody,
  change: { readonly status?: PaddleStatus; readonly number?: number; readonly reason?: string },
): Promise<PaddleBody> {
  // A limit that follows from the sale or from a deposit must not become a fixed one.
  const derived = [sale.limit, sale.deposit && 0, sale.deposit && deposit * sale.deposit.multiple]
  const own = limit === undefined || derived.includes(limit) ? {} : { limit }
  return http.admitBidder(sale.id, { bidderId, status, ...own, ...change })
}
