/** A won lot with its charges, as HTTP responses show it. */
import { billOf, chargesOn } from '../../../protocol/sales/charges.ts'
import type { PurchaseBody } from '../../../protocol/sales/sale-answers.ts'
import type { PurchasePage, SaleView } from '../../../state-cluster/index.ts'

export function purchaseBody(sale: SaleView, purchase: PurchasePage['purchases'][number]): PurchaseBody {
  const { bidderId, hammerPrice, lot, lotFee, paddle } = purchase
  // The bill always exists, because a bid whose total would exceed the largest amount is refused (CHARGE2).
  const bill = billOf(chargesOn(sale.terms.charges, lotFee), hammerPrice)
  const { fee = 0, premium = 0, tax = 0, total = 0 } = bill ?? {}
  return { lot, paddle, bidderId, hammerPrice, premium, tax, fee, total }
}
