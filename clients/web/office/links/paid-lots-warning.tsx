/** Names the paid lots that stay with the holder of a paddle when a link is undone. Source: docs/internals/spec.md COUPLE5. */

import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { InvoicesBody } from '../../../../protocol/office/billing/invoices.ts'
import type { PurchaseBody, PurchasesBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { t } from '../../base/text.ts'
import { useLive } from '../../base/ui/use-live.ts'

interface Props {
  readonly saleId: SaleId
  /** The shared number. */
  readonly paddle: number
  readonly holderId: string
}

/** Shows nothing to staff who may not read the sale's money. */
export function PaidLotsWarning({ holderId, paddle, saleId }: Props): JSX.Element | null {
  const lots = useLive(
    async (http): Promise<PurchaseBody[]> => {
      const api = apiOf(http)
      const invoicePages = await allPages<NonNullable<InvoicesBody['next']>, InvoicesBody>((query) =>
        api.listInvoices({ id: saleId, query: { ...query, bidderId: holderId } }),
      )
      const purchasePages = await allPages<string, PurchasesBody>((query) =>
        api.listPurchases({ id: saleId, query: { ...query, paddle } }),
      )

      const paidIds = invoicePages
        .flatMap(({ invoices }) => invoices)
        .flatMap(({ id, paid, refunded }) => (paid > refunded ? id : []))
      return purchasePages
        .flatMap(({ purchases }) => purchases)
        .filter(({ invoiceId = '', prepaid }) => prepaid || paidIds.includes(invoiceId))
        .filter(({ collectedAt, lost }) => collectedAt === undefined && !lost)
    },
    [saleId, paddle, holderId],
  ).data
  if (lots?.[0] === undefined) return null

  const { name = t`Paddle ${paddle}` } = lots[0]
  const titles = lots.map(({ lot, title }) => [t`Lot ${lot}`, title].filter(Boolean).join(' · ')).join(', ')
  return (
    <p class="office-warning" role="alert">
      {t`These lots have a payment, so they stay addressed to ${name}, whoever won them: ${titles}.`}
    </p>
  )
}
