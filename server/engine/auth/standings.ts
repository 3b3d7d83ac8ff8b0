/**
 * This server's copy of the sellers' standings, so that the policy needs no read.
 *
 * The office brings it up to date before each request of a seller (`Policy.prepareCaller`). Without an office, every seller
 * belongs to the house. Source: docs/internals/spec.md SELLER8.
 */
import type { SubjectId } from '../../../protocol/ids.ts'

/** `house`: the organisation's own staff. `vouched`: an independent seller for whom an operator has vouched. */
export type Standing = 'house' | 'vouched' | 'independent'

export interface KnownStandings {
  /** The sellers in the marketplace's register. */
  readonly registered: ReadonlyMap<SubjectId, Standing>
  /** The ids that are known to be the house's own. */
  readonly houseIds: ReadonlySet<SubjectId>
  /** With a fee, even of 0, anybody else is an independent seller before their first listing. */
  readonly hasFee: boolean
}

export class Standings {
  known: KnownStandings = { registered: new Map(), houseIds: new Set(), hasFee: false }

  /** `undefined` if only the seller's own token could tell, because it may have the role `operator`. */
  find(sellerId: SubjectId): Standing | undefined {
    const { hasFee, houseIds, registered } = this.known
    return registered.get(sellerId) ?? (!hasFee || houseIds.has(sellerId) ? 'house' : undefined)
  }
}
