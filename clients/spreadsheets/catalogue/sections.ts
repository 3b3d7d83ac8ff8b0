/** Finds the section that a cell of a catalogue names. */
import type { SectionBody } from '../../../protocol/sales/sections.ts'

const fold = (text: string): string =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\u0300-\u036f]|[\s\p{P}]/gu, '') || text

/** Accepts a title or an id, in any case and with or without accents and punctuation. `undefined` unless one section fits best. */
export function matchSection(text: string, sections: readonly SectionBody[]): SectionBody | undefined {
  const similar = sections.filter(({ id, title }) => fold(title) === fold(text) || fold(id) === fold(text))
  return similar.length === 1
    ? similar[0]
    : (similar.find(({ id }) => id === text) ?? similar.find(({ title }) => title === text))
}
