/** Checks a guessed column of titles against its values, and looks for a column that tells the lots apart better. */
import type { Column } from '../tables/table.ts'
import { readLotNumber } from './cell-values.ts'
import { matchHeading } from './headings.ts'
import type { SaleLot } from './lots.ts'
import { foldHeading, isPersonHeading, isPrivateHeading, privateValueFinder } from './private-data.ts'
import { deriveTitle } from './titles.ts'

interface FilledColumn extends Column {
  readonly values: readonly string[]
}

export interface TitleDoubt {
  /** The number of different titles, and of the rows that have one. */
  readonly distinct: number
  readonly rows: number
  /** The column to offer instead. With one, the user must choose. Without, the lots may really be alike. */
  readonly offer?: Column
}

/** In a shorter list, repeats say nothing about the column. */
const rowsMin = 6
/** `Title` and `Item name` are certain. From this rank, headings such as `Item` and `Name` are guesses. */
const guessedRank = 2

/** A lot's makers and backers, and the sale itself, may differ from row to row without naming the lot. */
const otherSubject =
  /\b(artist|author|maker|sponsor|business|company|organi[sz]ation|guest|member|person|artista|autor|empresa|sale|auction|auctioneer|event|session|venue|date|time|subasta|venta|evento|fecha)s?\b|^(name|nombre)$/
const naming = /\b(name|title|nombre|titulo)\b/

const listFilled = ({ values }: FilledColumn): string[] => values.filter((text) => text !== '')
const countDistinct = (column: FilledColumn): number =>
  new Set(listFilled(column).map((text) => text.toLowerCase())).size

/** Whether some of the sale's lots have their titles from this column. */
export function hasGivenTitles({ values }: FilledColumn, existing: readonly SaleLot[]): boolean {
  const texts = new Set(values.flatMap((text) => [text, deriveTitle(text)]))
  return existing.some(({ title }) => texts.has(title))
}

/** Returns `undefined` unless `title` is a guess whose values mostly repeat. `others` are the columns that could replace it. */
export function doubtTitles(
  title: FilledColumn,
  others: readonly FilledColumn[],
  currency: string,
): TitleDoubt | undefined {
  const match = matchHeading(title.heading, currency)
  if (match?.field === 'title' && match.rank < guessedRank) return undefined

  const rows = listFilled(title).length
  const distinct = countDistinct(title)
  if (rows < rowsMin || 2 * distinct > rows) return undefined

  const isNaming = ({ heading }: Column): boolean => naming.test(foldHeading(heading))
  // A cellar has several lots of one wine, so a column of names may have repeats of its own.
  const tellsApart = (column: FilledColumn): boolean =>
    countDistinct(column) > (isNaming(column) ? Math.min(2 * distinct, rows / 2) : rows / 2)
  const [best] = others
    .filter((column) => mayNameLots(column, rows) && tellsApart(column))
    .sort((a, b) => Number(isNaming(b)) - Number(isNaming(a)) || countDistinct(b) - countDistinct(a))
  if (best === undefined) return { distinct, rows }

  const { heading, index, letter } = best
  return { distinct, rows, offer: { heading, index, letter } }
}

/** Whether most of the rows have words in this column, and nothing says that they are private or about something else. */
function mayNameLots(column: FilledColumn, rows: number): boolean {
  const { heading, isHidden } = column
  if (isHidden || isPersonHeading(heading) || isPrivateHeading(heading)) return false
  if (otherSubject.test(foldHeading(heading))) return false

  const filled = listFilled(column)
  if (filled.some(privateValueFinder(heading))) return false

  const isCode = (text: string): boolean => /^\S*[\d/]\S*$/.test(text) || readLotNumber(text) !== undefined
  return 2 * filled.filter((text) => /\p{L}{2}/u.test(text) && !isCode(text)).length > rows
}
