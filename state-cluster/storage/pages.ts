/**
 * Reads a key range in pages, so that other work can run between them. Each page is read atomically. Pages
 * are consistent with each other only when they are read from a view.
 */
import { keyAfter } from './layout.ts'
import type { StoreRange, StoreReader, StoreRow } from './store.ts'

/** Rows per page. */
export const pageRows = 512

export function* pagesOf(reader: StoreReader, range: StoreRange): Generator<readonly StoreRow[]> {
  for (let { from } = range; ;) {
    const page = [...reader.range({ ...range, from, limit: pageRows })]
    if (page.length > 0) yield page
    if (page.length < pageRows) return
    from = keyAfter((page.at(-1) as StoreRow).key)
  }
}
