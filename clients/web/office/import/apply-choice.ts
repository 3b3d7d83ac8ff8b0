/** Decides how far the user's choice for a column overrides the proposal, also if it was made for another file. */
import { isPublished, type MappedColumn } from '../../../spreadsheets/catalogue/mapping.ts'

export type ColumnChoice = Required<Pick<MappedColumn, 'target' | 'language' | 'isAlsoPublic'>>

export interface SaleChoice extends ColumnChoice {
  /** The sale for which the choice was made. A browser may also have stored choices without one. */
  readonly saleId?: string
}

/**
 * A choice from another file never publishes a column that is hidden in this one, or that now has private values.
 * One from another sale publishes no private column at all, because the same heading may hold something else here.
 */
export function applyChoice(
  column: MappedColumn,
  made: { readonly choice: SaleChoice; readonly isEarlier: boolean } | undefined,
  sale: { readonly id: string; readonly showsDonors?: boolean | undefined },
): MappedColumn {
  if (made === undefined) return column

  const { saleId, ...choice } = made.choice
  // A choice for another file says nothing about the titles in this one.
  const { titleDoubt: _doubt, ...settled } = column
  const chosen: MappedColumn = { ...(made.isEarlier ? column : settled), ...choice }
  // Each file is asked about again, because its quantities may mean something else.
  if (made.isEarlier && chosen.target === 'timesthemoney') return column

  const isForOtherSale = saleId !== sale.id
  // The sale's own switch shows donors, whatever this browser remembers.
  if (chosen.target === 'donor')
    return isForOtherSale && sale.showsDonors ? column : { ...chosen, isAlsoPublic: false }

  const staysPrivate = column.isHidden || column.found || (isForOtherSale && !isPublished(column))
  return made.isEarlier && isPublished(chosen) && staysPrivate ? column : chosen
}
