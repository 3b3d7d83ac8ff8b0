/** Numbers the lots of a file that has no lot numbers, so that importing it again finds the same lots. */
import type { FileLot, SaleLot } from './lots.ts'
import { titleKey } from './photos.ts'

function listPairs(title: string): Set<string> {
  const key = titleKey(title)
  return new Set(Array.from({ length: key.length - 1 }, (_, at) => key.slice(at, at + 2)))
}

/** Whether two titles share most of their letter pairs, as they do after a typo is corrected. */
function isSimilar(a: string, b: string): boolean {
  const [first, second] = [listPairs(a), listPairs(b)]
  return 2 * [...first].filter((pair) => second.has(pair)).length >= 0.6 * (first.size + second.size)
}

/**
 * A row takes the number of the lot with its title. Failing that, it takes the number of a lot with a similar title that
 * has the same neighbour as the row. Other rows get the numbers after the sale's last.
 */
export function numberLots(lots: readonly FileLot[], existing: readonly SaleLot[]): FileLot[] {
  const byTitle = new Map<string, number[]>()
  for (const [at, { title }] of existing.entries()) {
    const key = titleKey(title)
    if (byTitle.get(key)?.push(at) === undefined) byTitle.set(key, [at])
  }
  const places = lots.map(({ title = '' }) => byTitle.get(titleKey(title))?.shift())
  const claimed = new Set(places)
  for (const step of [1, -1])
    for (const at of step === 1 ? lots.keys() : [...lots.keys()].reverse()) {
      const neighbour = places[at - step]
      if (places[at] !== undefined || neighbour === undefined || claimed.has(neighbour + step)) continue
      const candidate = existing[neighbour + step]
      if (candidate === undefined || !isSimilar(candidate.title, lots[at]?.title ?? '')) continue
      places[at] = neighbour + step
      claimed.add(neighbour + step)
    }
  let last = Math.max(0, ...existing.map(({ lot }) => Number.parseInt(lot, 10)))
  return lots.map((lot, at) => ({ ...lot, lot: existing[places[at] ?? -1]?.lot ?? String(++last) }))
}
