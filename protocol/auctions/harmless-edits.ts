/**
 * Lists the edits that cannot make a hidden bid cost more. Any other edit by an independent seller voids a lot's hidden bids.
 * The state machine applies these lists, and the office's forms warn by them.
 *
 * Source: docs/internals/spec.md SELLER12.
 */

const harmlessLotFields: readonly string[] = [
  'title',
  'item',
  'tags',
  'private',
  'related',
  'reserveVisibility',
  'opensAt',
  'durationMs',
  'softClose',
  'closingGroup',
]

/** A rise of the charges is refused, and new increments are an edit of each lot that takes them. */
const harmlessSaleFields: readonly string[] = [
  'title',
  'place',
  'description',
  'conditions',
  'collection',
  'coverPicture',
  'videoUrl',
  'timeZone',
  'opensAt',
  'closesAt',
  'closesEveryMs',
  'softClose',
  'extendsAlone',
  'sections',
  'auctioneers',
  'staff',
  'needsApproval',
  'requiresCard',
  'limit',
  'selfPaddlesFrom',
  'plausibleAmount',
  'refusesImplausibleBids',
  'cardFee',
  'showsDonors',
  'showsCollection',
  'allowsLowerMaximum',
  'charges',
  'increments',
]

interface LotAmounts {
  readonly openingBid: number
  readonly reserve?: number | null | undefined
  readonly lotFee?: number | null | undefined
}

interface LotEdit {
  /** The protocol's names of the fields that change. */
  readonly fields: readonly string[]
  readonly before: LotAmounts
  readonly after: LotAmounts
  /** In a reverse auction, the higher amount is the one that suits the bidders. */
  readonly isReverse: boolean
}

export function isHarmlessLotEdit({ after, before, fields, isReverse }: LotEdit): boolean {
  const isEased = (from: number, to: number): boolean => (isReverse ? to >= from : to <= from)

  return fields.every((field) => {
    if (field === 'openingBid') return isEased(before.openingBid, after.openingBid)
    if (field === 'lotFee') return (after.lotFee ?? 0) <= (before.lotFee ?? 0)
    if (field !== 'reserve') return harmlessLotFields.includes(field)

    if (typeof after.reserve !== 'number') return true
    return typeof before.reserve === 'number' && isEased(before.reserve, after.reserve)
  })
}

/** The first of these fields of a sale that voids the hidden bids on all its lots. */
export const findVoidingSaleField = (fields: readonly string[]): string | undefined =>
  fields.find((field) => !harmlessSaleFields.includes(field))
