/** Reads a row's cell under "Times the money", which has a number of units or refers to the row's quantity. */
import { multiplierMax } from '../../../protocol/auctions/multiplier.ts'
import { cellAt, quote } from '../tables/table.ts'
import type { MappedColumn } from './mapping.ts'
import { isCodeColumn, parseUnits, readBidBasis } from './quantities.ts'
import type { RowCursor } from './row-cursor.ts'

/** Returns `null` for an ordinary lot, and `undefined` after an error. */
export function readMultiplier(cursor: RowCursor, column: MappedColumn): number | null | undefined {
  const basis = readBidBasis(column, cellAt(cursor.row, column).text)
  if (basis === 'all') return null
  if (basis === undefined && isCodeColumn(column))
    return cursor.fail(
      'lot_type_unknown',
      column,
      'is not a lot type: write 1 for one price, or 2 for times the money',
    )

  const source = basis === 'each' ? cursor.quantity : column
  if (source === undefined)
    return cursor.fail(
      'quantity_missing',
      column,
      'needs exactly one column of quantities, such as "Quantity"',
    )
  const units = readCount(cursor, source)
  if (units === undefined) return undefined
  if (units === 1) return null

  compareWithQuantity(cursor, column, units)
  cursor.notices.push(
    cursor.describeProblem('bids_multiplied', column, 'makes the winner pay the bid for each unit'),
  )
  return units
}

function readCount(cursor: RowCursor, column: MappedColumn): number | undefined {
  const units = parseUnits(cellAt(cursor.row, column), cursor.amounts.groupMark)
  if (units === 'ambiguous')
    return cursor.fail(
      'amount_ambiguous',
      column,
      'can have thousands or decimals: write the number of units with digits only',
    )
  if (units !== undefined && units >= 1 && units <= multiplierMax) return units

  return cursor.fail(
    'units_invalid',
    column,
    `is not a whole number of units from 1 to ${multiplierMax}`,
    multiplierMax,
  )
}

/** A difference is no error, because 24 bottles may sell as two cases. */
function compareWithQuantity(cursor: RowCursor, column: MappedColumn, units: number): void {
  const { amounts, quantity, row } = cursor
  if (quantity === undefined) return
  const cell = cellAt(row, quantity)
  if (!/\d/.test(cell.text) || parseUnits(cell, amounts.groupMark) === units) return

  const cause = `makes the winner pay ${units} times the bid, but ${quote(quantity.heading)} is ${quote(cell.text)}: check which is right`
  cursor.skipped.push(cursor.describeProblem('units_differ', column, cause, cell.text))
}
