/** Whether the office offers check-in for a sale, and what it calls the sale's people. */
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { hasLiveLots } from '../../auction/sale-words.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'

/** Other organisations may hold a timed sale at a dinner. `sale` is `undefined` while it loads. */
export const hasCheckIn = (sale: SaleBody | undefined): boolean =>
  !isSaleroom() || (sale !== undefined && (findTraits(sale).hasVenue || hasLiveLots(sale)))

const guestWords = {
  title: t`Guests`,
  add: t`Add guests`,
  approve: t`Approve guests`,
  addAndInvite: t`Add and invite guests`,
  haveBid: t`Guests who have bid`,
}

const bidderWords: typeof guestWords = {
  title: t`Bidders`,
  add: t`Add bidders`,
  approve: t`Approve bidders`,
  addAndInvite: t`Add and invite bidders`,
  haveBid: t`Active bidders`,
}

/** A sale that nobody attends has no guests. */
export const namePeople = (sale: SaleBody | undefined): typeof guestWords =>
  sale === undefined || hasCheckIn(sale) ? guestWords : bidderWords
