/** Foresees which of an independent seller's edits void hidden bids. No client knows whether there are any. */
import { factsOfFormat } from '../../../protocol/auctions/formats.ts'
import { isHarmlessLotEdit } from '../../../protocol/auctions/harmless-edits.ts'
import type { StaffTermsBody } from '../../../protocol/sales/catalogue-answers.ts'
import type { PlannedLot } from './compare-lots.ts'

/** Everybody who edits a sale holds this permission, unless its seller is independent. */
export const isIndependentSale = ({ permissions }: { readonly permissions?: readonly string[] }): boolean =>
  permissions !== undefined && !permissions.includes('purchases.assign')

type Lot = Pick<StaffTermsBody, 'format' | 'hasBids' | 'lotFee' | 'openingBid' | 'reserve' | 'status'>

/** Whether this patch of a published lot voids the sealed or absentee bids that the lot may have. */
export function voidsHiddenBids(lot: Lot, patch: Readonly<Record<string, unknown>>): boolean {
  const { direction, isSealed } = factsOfFormat(lot.format)
  if (lot.hasBids || (!isSealed && lot.status !== 'scheduled')) return false

  const edit = { fields: Object.keys(patch), before: lot, after: { ...lot, ...patch } }
  return !isHarmlessLotEdit({ ...edit, isReverse: direction === 'falling' })
}

/** Like `voidsHiddenBids`, for a row of an import. */
export function voidsBids({ act, differences, outcome, stored, terms }: PlannedLot): boolean {
  if (stored === undefined || outcome !== 'changed' || act === 'withdraw') return false
  const names = differences.map(({ field }) => field.split('.')[0] as keyof typeof terms)
  const patch = names.filter((name) => name !== 'closesAt').map((name) => [name, terms[name]])
  return voidsHiddenBids({ format: 'english', ...stored }, Object.fromEntries(patch))
}
