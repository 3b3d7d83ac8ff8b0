/**
 * Reads the units of a lot that is sold "times the money".
 *
 * A quantity alone never multiplies bids, because six chairs are usually sold for one price. The user must ask for that.
 */
import { type Column, cellAt, type Row } from '../tables/table.ts'
import { meansNone } from './cell-values.ts'
import { headingKey } from './headings.ts'

export const isQuantityColumn = ({ heading }: Column): boolean =>
  /^((lot|item)?(qty|quantity|units|count)|(no|number)of(units|items|pieces)|pieces|pcs|multiplier|cant(idad)?|unidades|piezas)$/.test(
    headingKey(heading),
  )

/** Reads `20`, `20.00`, `x20` and `20 each`. A separator before three digits has two readings, and is not read. */
export function parseUnits(text: string): number | undefined {
  const [, digits] =
    /^[x×+]? ?(\d+)(?:[.,]00?)? ?(?:[x×]|each|ea|pcs|units?|uds?|unidades)?\.?$/i.exec(
      text.normalize('NFKC'),
    ) ?? []
  return digits === undefined ? undefined : Number(digits)
}

/** A cell has the number, or says yes or no to the row's quantity. Returns `undefined` if it does neither. */
export function readUnits(text: string, row: Row, columns: readonly Column[]): number | undefined {
  if (text === '' || meansNone(text) || /^(no?|false|falso)$/i.test(text)) return 1
  if (!/^(y(es)?|s[ií]|[x×✓]|true|verdadero|each)$/i.test(text)) return parseUnits(text)

  const [quantity, other] = columns.filter(isQuantityColumn)
  return quantity === undefined || other !== undefined ? undefined : parseUnits(cellAt(row, quantity).text)
}
