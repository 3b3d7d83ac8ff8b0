/**
 * Reads a sale's lots in pages that mostly keep their addresses when a lot is added or removed before them.
 *
 * Following `next` would move the start of every later page by one lot, and a live page would download them all again.
 * Instead, a page ends at the lot whose number has the lowest hash among its last few, and the next page repeats the rest.
 */
import { minBy } from 'es-toolkit'
import { pageLimitMax } from '../../../protocol/limits.ts'

/** A page's end moves with about two in this many insertions, and half this many lots of each page are read twice. */
const candidateCount = 16

interface LotPage {
  readonly lots: readonly unknown[]
  readonly next?: string
}

/** FNV-1a, with a final mix that scatters consecutive numbers. */
function hashNumber(number: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < number.length; at++) hash = Math.imul(hash ^ number.charCodeAt(at), 0x01000193)
  return Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
}

/** No lot is in two of the returned pages. Stops once they have `count` lots. */
export async function readLotPages<Page extends LotPage>(
  read: (query: { readonly limit: number; readonly after?: string }) => Promise<Page>,
  numberOf: (lot: Page['lots'][number]) => string,
  count = Number.POSITIVE_INFINITY,
): Promise<Page[]> {
  const pages: Page[] = []
  let after: string | undefined
  let readCount = 0

  do {
    const page = await read({ limit: pageLimitMax, ...(after !== undefined && { after }) })
    const numbers = page.lots.map(numberOf)
    const last = page.next === undefined ? undefined : minBy(numbers.slice(-candidateCount), hashNumber)
    const lots = last === undefined ? page.lots : page.lots.slice(0, numbers.indexOf(last) + 1)

    after = last ?? page.next
    pages.push({ ...page, lots, ...(after !== undefined && { next: after }) })
    readCount += lots.length
  } while (after !== undefined && readCount < count)
  return pages
}
