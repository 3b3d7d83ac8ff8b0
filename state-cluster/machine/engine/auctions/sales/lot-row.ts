/**
 * The row that makes a lot part of a sale. Until the lot is published, this row holds its terms and no auction exists.
 *
 * Source: docs/internals/spec.md SALE2, DRAFT1.
 */
import { added, count, mark, type Plain, record, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { Stored } from '../../../core/changes.ts'
import { bookIdOfAuction } from '../../../core/home-ids.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { auctionTerms } from '../commands.ts'

export const lotKind = 114

/** `version` counts the edits of the draft. It starts again at 1 when the lot is published. */
const draft = record('draft of a lot', {
  terms: auctionTerms,
  version: count,
  /** Its times came from an import's defaults, and give way to a schedule if the sale gets one. */
  hasDefaultTimes: added(mark),
})
export type Draft = ValueOf<typeof draft>

/** key: lot id */
export const lotRow = record('lot of a sale', { draft: added(draft) })

/** The row stays after the lot's auction is archived. */
export class LotRow extends Stored {
  readonly id: AuctionId
  draft: Draft | undefined

  constructor(id: AuctionId, draft?: Draft) {
    super()
    this.id = id
    this.draft = draft
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.catalogue(bookIdOfAuction(this.id)))
    touched.add(keys.sales)
  }

  rowKind(): number {
    return lotKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    return lotRow.encode(this.draft === undefined ? {} : { draft: this.draft })
  }
}
