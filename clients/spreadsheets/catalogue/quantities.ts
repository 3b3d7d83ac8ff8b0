/**
 * Reads the units of a lot that is sold "times the money".
 *
 * A quantity alone never multiplies bids, because six chairs are usually sold for one price. The user must ask for that.
 */
import type { Cell, Column } from '../tables/table.ts'
import { type DecimalMark, meansNone } from './cell-values.ts'
import { headingKey } from './headings.ts'

/** Words for single things. A weight, a length or a dozen is no count. */
const countWords =
  'each|ea|pcs?|pieces?|units?|items?|bottles?|btls?|cases?|head|uds?|unidad(?:es)?|piezas?|botellas?|cajas?'
const quantityHeading = new RegExp(
  `^((lot|item)?(qty|quantity|units|count)|(no|number)of(units|items|pieces|bottles)|pieces|pcs|bottles|multiplier|cant(idad)?|unidades|piezas)(${countWords})?$`,
)
const aroundNumber = new RegExp(`^['x×+] ?| ?(?:[x×]|${countWords})?\\.?$`, 'gi')

export const isQuantityColumn = ({ heading }: Column): boolean => quantityHeading.test(headingKey(heading))

/** The file's only column of quantities. */
export function findQuantityColumn<Found extends Column>(columns: readonly Found[]): Found | undefined {
  const all = columns.filter(isQuantityColumn)
  // Beside a quantity of cases, the bottles are only a detail.
  const found = all.length > 1 ? all.filter(({ heading }) => !/bottles/i.test(heading)) : all
  return found.length === 1 ? found[0] : undefined
}

/**
 * Reads a whole number such as `20`, `20.00`, `x20`, `20 each`, `1,200`, `1 200` or `1.2E+03`.
 *
 * `groupMark` separates thousands in this file, if that is known. `1.250` is ambiguous where the point stands before
 * decimals, because it may be a weight.
 */
export function parseUnits(
  { kind, text, unit = '' }: Cell,
  groupMark?: DecimalMark,
): number | 'ambiguous' | undefined {
  const bare = `${text} ${unit}`.normalize('NFKC').trim().replace(aroundNumber, '')
  const [, mark, lastGroup] = (kind === undefined && /^[1-9]\d{0,2}([.,])(\d{3})$/.exec(bare)) || []
  if (mark !== undefined) {
    const isThousands = groupMark === undefined ? lastGroup !== '000' : mark === groupMark
    return isThousands ? Number(bare.replace(mark, '')) : 'ambiguous'
  }

  if (/^\d+([.,]\d+)?(E[+-]?\d{1,2})?$/i.test(bare)) {
    const number = Number(bare.replace(',', '.'))
    return Number.isSafeInteger(number) ? number : undefined
  }

  const [, grouped] = /^([1-9]\d{0,2}([ ,.'’])\d{3}(?:\2\d{3})*)(?:(?!\2)[.,]0+)?$/.exec(bare) ?? []
  return grouped === undefined ? undefined : Number(grouped.replace(/\D/g, ''))
}

/** Numbers under a heading such as Proxibid's "Lot Type" are codes, and never units. */
export const isCodeColumn = ({ heading }: Column): boolean =>
  /(type|code)$|^(lottype|tipo)/.test(headingKey(heading))

/** Whether a cell says that bids are for `each` unit of the row's quantity, or for `all` together. */
export function readBidBasis(column: Column, text: string): 'each' | 'all' | undefined {
  if (text === '' || meansNone(text)) return 'all'

  const word = text.normalize('NFKC').replace(/\.$/, '')
  if (/^(no?|false|falso|(all )?one money|per lot)$/i.test(word)) return 'all'
  if (/^(y(es)?|s[ií]|[x×✓]|true|verdadero|each|times the money|per (unit|item|piece))$/i.test(word))
    return 'each'

  const code = isCodeColumn(column) ? parseUnits({ text }) : undefined
  if (code === 1) return 'all'
  return code === 2 ? 'each' : undefined
}
