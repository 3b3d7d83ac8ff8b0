/** The response headers of downloaded files. Pages load this file, so it must not import zod. */

/** Lists the characters of a PDF that no configured font can draw, as `U+5C71, U+7530`. */
export const missingGlyphsHeader = 'Missing-Glyphs'

/** Keeps the header well below the buffer of common proxies. */
const glyphsListed = 40

export function writeMissingGlyphs(characters: readonly string[]): string {
  return characters
    .slice(0, glyphsListed)
    .map((character) => `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`)
    .join(', ')
}

export function readMissingGlyphs(header: string | null): readonly string[] {
  return [...(header ?? '').matchAll(/U\+((?:10|[0-9A-F])?[0-9A-F]{4})\b/g)].map(([, digits = '']) =>
    String.fromCodePoint(Number.parseInt(digits, 16)),
  )
}
