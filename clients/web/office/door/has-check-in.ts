/** Whether the office offers check-in for a sale. */
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { hasLiveLots } from '../../auction/sale-words.ts'
import { isSaleroom } from '../../base/organisation.ts'

/** Other organisations may hold a timed sale at a dinner. `sale` is `undefined` while it loads. */
export const hasCheckIn = (sale: SaleBody | undefined): boolean =>
  !isSaleroom() || (sale !== undefined && (findTraits(sale).hasVenue || hasLiveLots(sale)))
