/** The terms of a sale that limit one guest, or guide their checkout. Source: docs/internals/spec.md GUEST2, GUEST3. */
import { added, count, flag, integer, record, text } from '../../../../../lib/wire/codec.ts'
import { cardFeeBasisPointsMax, selfPaddlesFromMax } from '../../../../../protocol/sales/guest-terms.ts'

/** Their positions among the sale's terms are stored, so a later term does not belong here. */
export const guestTermsShape = {
  /** The first number for bidders who ask for a paddle themselves. */
  selfPaddlesFrom: added(integer(1, selfPaddlesFromMax)),
  plausibleAmount: added(count),
  refusesImplausibleBids: added(flag),
  /** No rule depends on these two. */
  collection: added(text()),
  cardFee: added(record('card fee', { basisPoints: integer(0, cardFeeBasisPointsMax), fixed: count })),
}
