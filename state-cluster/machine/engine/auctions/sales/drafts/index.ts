/**
 * The domain that prepares and corrects a sale: drafts, publishing, edits of the sale, and the private fields of lots.
 *
 * Source: docs/reference/spec.md DRAFT1 to DRAFT6.
 */

import { hasFineTaxRate, hasTaxRules } from '../../../../../../protocol/charges.ts'
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { hasLotPrefix } from '../../../../../../protocol/lots.ts'
import type { Domain, DomainState } from '../../../../core/domain.ts'
import { needsStaffJobs } from '../create-sale.ts'
import { findGuestFeature } from '../guest-terms.ts'
import { namesSaleDayTerms } from '../live/terms.ts'
import * as commands from './commands.ts'
import { deleteLot, deleteLotRequest } from './draft-lots.ts'
import { editSale, editSaleRequest } from './edit-sale.ts'
import { followArchive, PrivateRows, privateKind } from './private-fields.ts'
import { publishLots, publishSale, publishSaleRequest } from './publish-sale.ts'

declare module '../../../../core/domain.ts' {
  interface StateParts {
    readonly privates: PrivateRows
  }
}

const feature = () => 'catalogue' as const

export const drafts: Domain = {
  name: 'drafts',
  firstCode: 192,
  commands: [
    {
      ...commands.editSale,
      run: editSale,
      request: editSaleRequest,
      feature: ({ patch }: commands.EditSale) => {
        if (hasTaxRules(patch.charges)) return 'customer_accounts'
        const forGuests = findGuestFeature(patch)
        if (forGuests !== undefined) return forGuests
        if (patch.sections !== undefined) return 'whole_gala'
        if (needsStaffJobs(patch)) return 'staff_jobs'
        if (namesSaleDayTerms(patch)) return 'sale_day'
        if (patch.requiresCard !== undefined) return 'cards'
        return hasFineTaxRate(patch.charges) ? 'invoices' : 'catalogue'
      },
    },
    { ...commands.publishSale, run: publishSale, request: publishSaleRequest, feature },
    { ...commands.publishLots, run: publishLots, mayRepeat: true, feature },
    {
      ...commands.deleteLot,
      run: deleteLot,
      request: deleteLotRequest,
      feature: ({ lot }: commands.DeleteLot) => (hasLotPrefix(lot) ? 'working_lists' : 'catalogue'),
    },
  ],
  events: { sale: [commands.saleEdited] },
  parts: ({ changes }) => ({ privates: new PrivateRows(changes) }),
  rowKinds: [privateKind],
  rows: ({ privates }) => privates.rows(),
  loader: ({ privates }) => ({
    load({ key, value }) {
      privates.load(key as AuctionId, value)
      return true
    },
    finish: () => [],
  }),
  endEntry: followArchive,
  violations: findViolations,
}

function findViolations({ auctions, privates, sales }: DomainState): string[] {
  const violations: string[] = []
  for (const { drafts, id, lots, stage } of sales.after(undefined, sales.size)) {
    const isRight =
      stage === 'draft' ? drafts.size === lots.size : drafts.size > 0 === (stage === 'publishing')
    if (!isRight) violations.push(`sale ${id}: its stage does not fit its ${drafts.size} drafts`)
  }
  for (const { endedPosition, id } of privates.rows()) {
    const isInState = (auctions.inMemory(id) ?? sales.draftOf(id)) !== undefined
    if (isInState === endedPosition > 0) violations.push(`${id}: its private fields do not follow it`)
  }
  return violations
}
