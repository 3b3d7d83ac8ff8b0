/** Recognises the rows of a working sheet that are not lots: totals, section titles, footnotes and spare numbers. */
import type { Cell } from '../tables/table.ts'
import { meansNone, readLotNumber } from './cell-values.ts'

const totalLabel =
  /^((grand|sub|gran)[ -]?)?(totals?|totales|sum|suma)( (value|general|lots|items|fmv|estimate))?\s*(\(.*\))?\s*:?$|\bsub[ -]?total|^total( for | - |: )/i
/** Only for a row that lacks its number, because Total Wine is a shop. */
const sectionTotal = /^totals?\b|\btotals?:?$/i
const spareLabel = /^\(?(spare|unused|not used|blank|unassigned|sin usar)( (tag|number))?\)?$/i

/** What a formula or a tick box shows in a row that nobody has filled in. */
export const isBlank = ({ kind, text }: Cell): boolean =>
  kind === 'error' || meansNone(text) || /^(\p{Sc}? ?0([.,]0+)? ?\p{Sc}?|false|#N\/A)$/iu.test(text)

/** `number` and `title` are `undefined` if the file has no such column. */
export function isOtherRow(
  cells: readonly (Cell | undefined)[],
  number: string | undefined,
  title: string | undefined,
): boolean {
  const filled = cells.filter((cell) => cell !== undefined)
  if (readLotNumber(number ?? '') !== undefined)
    return (
      (title === '' || spareLabel.test(title ?? '')) &&
      filled.filter((cell) => !isBlank(cell) && !spareLabel.test(cell.text)).length === 1
    )
  const labels = title ? [number ?? '', title] : filled.map(({ text }) => text)
  if (
    labels.some(
      (text) => totalLabel.test(text) || ((number !== undefined || !title) && sectionTotal.test(text)),
    )
  )
    return true
  if (filled.length === 1 && number !== undefined && /\p{L}{3}/u.test(filled[0]?.text ?? '')) return true
  return (
    !title &&
    filled.every((cell) => isBlank(cell) || (number === '' && title === '' && !/\p{L}/u.test(cell.text)))
  )
}
