/**
 * A catalogue feed: CSV with the columns `auction`, `category`, `maker` and `estimate`.
 *
 * Invariant: other columns are ignored, and the last record of an auction counts.
 */
import { columnsOf } from '../report.ts'
import { csvLookup, type Source } from '../source.ts'

export const catalogue: Source = {
  name: 'catalogue',
  description: 'category, maker and estimate of each lot (CSV)',
  keys: [['auction']],
  columns: columnsOf({ category: 'text', maker: 'text', estimate: 'text' }),
  refreshMs: 3_600_000,
  parse: (text) => csvLookup(text, 'auction', ['category', 'maker', 'estimate']),
}
