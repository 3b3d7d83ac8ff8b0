/**
 * Describes an edit of a lot for its audit event, which holds only the names of fields and amounts that everybody can see.
 *
 * Source: docs/internals/spec.md AUDIT9.
 */
import { isEqual, isPlainObject, omit, pick } from 'es-toolkit'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { compareSettings, type SettingChanges } from '../../../protocol/ledger/setting-changes.ts'
import { type AuctionTerms, changedFields, type PrivateFields } from '../../../state-cluster/engine.ts'

interface Lot {
  readonly id: string
  readonly terms: AuctionTerms
  readonly private: PrivateFields
}

/** An item can hold any names and numbers. So all but its known details is compared as one text. */
function listPublicValues({ buyNow, item, lotTerms, multiplier = 1, openingBid }: AuctionTerms): object {
  const parsed: unknown = JSON.parse(item ?? '{}')
  const details = detailsOf(parsed)
  const { estimate } = details
  const others = isPlainObject(parsed) ? omit(parsed, Object.keys(details)) : parsed
  return {
    ...details,
    // An estimate may have further members, whose names are the seller's own text.
    estimate: typeof estimate === 'object' ? pick(estimate, ['low', 'high']) : estimate,
    item: JSON.stringify(typeof others === 'string' ? {} : others),
    buyNow,
    lotFee: lotTerms?.fee,
    multiplier,
    openingBid,
  }
}

const showsReserve = ({ terms }: Lot): boolean => terms.reserve !== undefined && terms.hidesReserve !== true

export function compareLots(before: Lot, after: Lot, isDraft: boolean): SettingChanges {
  const values = compareSettings(listPublicValues(before.terms), listPublicValues(after.terms))
  const terms = changedFields(before.terms, after.terms)

  // The name of the field would tell that a lot has a hidden reserve.
  const unnamed = [before, after].some(showsReserve) ? ['item'] : ['item', 'reserve', 'reserveVisibility']
  const fields = new Set([...values.fields, ...terms.filter((name) => !unnamed.includes(name))])
  if (before.id !== after.id) fields.add('lot')
  // The private fields of a published lot can change without an audit event that this could belong to.
  if ((isDraft || terms.length > 0) && !isEqual(before.private, after.private)) fields.add('private')

  // A draft is not public yet, and an entry shows all its amounts in one currency.
  const hasAmounts = !isDraft && !fields.has('currency')
  return { fields: [...fields].sort(), amounts: hasAmounts ? values.amounts : [] }
}
