/**
 * Foresees which edits void hidden bids. No client knows whether there are any.
 *
 * Source: docs/internals/spec.md EDIT6, ADVANCE1, SELLER12.
 */
import { factsOfFormat } from '../../../protocol/auctions/formats.ts'
import { isHarmlessLotEdit } from '../../../protocol/auctions/harmless-edits.ts'
import type { StaffTermsBody } from '../../../protocol/sales/catalogue-answers.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { PlannedLot } from './compare-lots.ts'

/** Everybody who edits a sale holds this permission, unless its seller is independent. */
export const isIndependentSale = ({ permissions }: { readonly permissions?: readonly string[] }): boolean =>
  permissions !== undefined && !permissions.includes('purchases.assign')

type Lot = Pick<
  StaffTermsBody,
  'format' | 'formatTerms' | 'hasBids' | 'lotFee' | 'openingBid' | 'reserve' | 'section' | 'status'
>

export type LotPatch = Readonly<Record<string, unknown>>

/** After a change of one of these, a bid's amount would mean something else. */
const definingFields: readonly string[] = ['format', 'formatTerms', 'currency', 'multiplier']

export const redefinesLot = (patch: LotPatch): boolean => definingFields.some((field) => field in patch)

/**
 * Whether this patch voids the sealed or absentee bids that the lot may have. A single item has no `sale`, so its caller says
 * whether the seller is independent.
 */
export function voidsHiddenBids(
  lot: Lot,
  patch: LotPatch,
  sale: SaleBody | undefined,
  isIndependent = sale !== undefined && isIndependentSale(sale),
): boolean {
  const { direction, isSealed } = factsOfFormat(lot.format)
  if (sale?.draft || lot.hasBids || (!isSealed && lot.status !== 'scheduled')) return false

  const after = { ...lot, ...patch }
  const fields = Object.keys(patch).filter((name) => name !== 'changesConsignor')
  const edit = { fields, before: lot, after, isReverse: direction === 'falling' }
  if (isIndependent && !isHarmlessLotEdit(edit)) return true

  // A committed bid below the opening bid could not be revealed.
  const strandsCommitments =
    lot.formatTerms?.['revealForMs'] !== undefined && after.openingBid > lot.openingBid
  if (sale === undefined) return isSealed === true && (redefinesLot(patch) || strandsCommitments)

  const findFee = ({ lotFee }: Lot): number => lotFee ?? sale.charges?.feePerLot ?? 0
  const isLive = ({ section }: Lot): boolean =>
    (sale.sections?.find(({ id }) => id === section)?.mode ?? sale.mode) === 'live'
  const startsShowingBids = sale.showsAdvanceBids === true && !isSealed && isLive(after) && !isLive(lot)
  return redefinesLot(patch) || strandsCommitments || findFee(after) > findFee(lot) || startsShowingBids
}

/** Like `voidsHiddenBids`, for a row of an import. */
export function voidsBids({ act, differences, outcome, stored, terms }: PlannedLot, sale: SaleBody): boolean {
  if (stored === undefined || outcome !== 'changed' || act === 'withdraw') return false
  const names = differences.map(({ field }) => field.split('.')[0] as keyof typeof terms)
  const patch = names.filter((name) => name !== 'closesAt').map((name) => [name, terms[name]])
  return voidsHiddenBids({ format: 'english', ...stored }, Object.fromEntries(patch), sale)
}
