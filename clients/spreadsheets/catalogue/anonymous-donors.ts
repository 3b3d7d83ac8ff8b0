/** Keeps an anonymous donor private, whichever columns an import shows or leaves out. Source: docs/internals/spec.md LETTER5. */
import { asksForAnonymity } from '../../../protocol/auctions/anonymous-donor.ts'
import { cellAt, type Row } from '../tables/table.ts'
import { matchHeading } from './headings.ts'
import { isPublished, type MappedColumn, type Mapping, withoutPrefix } from './mapping.ts'

/** The sale's "Donated by" reads only private fields, so it would miss a mark in such a column. */
const losesMark = ({ heading, target }: MappedColumn): boolean =>
  target === 'skip' || (target === 'public' && asksForAnonymity([[heading, 'yes']]))

/** If a column would publish the donor of this row against their wish, returns the private field that takes its cell instead. */
export function findWithheldField(
  column: MappedColumn,
  row: Row,
  { columns, currency }: Mapping,
): 'donor' | 'contact' | undefined {
  const isMarkedIn = (some: readonly MappedColumn[]): boolean =>
    asksForAnonymity(some.map((other) => [other.heading, cellAt(row, other).text]))
  if (column.target !== 'public' && column.isAlsoPublic !== true)
    return column.target === 'donor' && isMarkedIn(columns.filter(losesMark)) ? 'donor' : undefined

  const field =
    column.target === 'public' ? matchHeading(withoutPrefix(column.heading), currency)?.field : column.target
  if (field !== 'donor' && field !== 'contact') return undefined

  // A title or a description may mention an anonymous artist.
  const remarks = columns.filter(
    (other) => other === column || other.target === 'public' || !isPublished(other),
  )
  return isMarkedIn(remarks) ? field : undefined
}
