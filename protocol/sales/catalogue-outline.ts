/** Sums up a catalogue. The server does this for a page, and the page does it itself if the server is too old. */
import type { CatalogueEntry, CatalogueOutline } from './catalogue-answers.ts'

export function outlineLots(
  lots: readonly Pick<CatalogueEntry, 'lot' | 'private' | 'section' | 'status'>[],
): CatalogueOutline {
  const sizes = new Map<string, number>()
  for (const { section } of lots) if (section !== undefined) sizes.set(section, (sizes.get(section) ?? 0) + 1)

  return {
    numbers: lots.map(({ lot }) => lot),
    withdrawn: lots.filter(({ status }) => status === 'cancelled').map(({ lot }) => lot),
    consignors: [...new Set(lots.flatMap((lot) => lot.private?.['consignor'] || []))],
    sections: [...sizes].map(([id, count]) => ({ id, lots: count })),
  }
}
