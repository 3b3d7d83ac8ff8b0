/** The rules by which two words count as the same: case, accents, punctuation, and plurals in English and Spanish. */
import { deburr } from 'es-toolkit/string'

/** Includes primes, and the accents and modifier letters that people type as apostrophes. */
const quotes = /[\p{Quotation_Mark}`´\u02B9-\u02BF\u2032-\u2037\u05F3\u05F4]/gu
/** U+0640 only stretches an Arabic word. */
const marks = /[\p{M}\p{Default_Ignorable_Code_Point}\u0640]/gu

/** Other scripts are not transliterated, so a Chinese word does not match every word that sounds like it. */
export function fold(text: string): string {
  if (!/[^ -~\n]/.test(text)) return text.replace(/['"`]/g, '').toLowerCase()
  const bare = text.replace(quotes, '').normalize('NFKD').replace(marks, '').toLowerCase()
  return bare
    .replace(/[\u00DF-\u017F]/g, (letter) => deburr(letter))
    .replace(/\p{Dash}/gu, '-')
    .replaceAll('⁄', '/')
    .replaceAll('ς', 'σ')
}

/** Splits at spaces and drops punctuation around each word, as in `vase, blue` or `(Ming)`. */
export const splitWords = (search: string): string[] =>
  fold(search)
    .split(/\s+/)
    .map((word) => /[^.,;:!?¡¿()[\]](?:.*[^.,;:!?¡¿()[\]])?/.exec(word)?.[0] ?? word)

/** The endings of a folded singular and its plural, each with the stems that take it. */
const endings: readonly (readonly [singular: string, plural: string, stem: RegExp])[] = [
  // clock, glass
  ['', 's', /^(?!new$)[a-z-]{2,}[^s]$/],
  ['', 'es', /^[a-z-]{2,}([sxzo]|[cs]h)$/],
  // reloj, flor, lápiz. Stems with one vowel are listed, or "wines" would be the plural of "win".
  ['', 'es', /^(?=(.*[aeiou]){2})[a-z-]{2,}[jlnrdyiu]$/],
  ['', 'es', /^(bar|chal|col|flor|gel|gol|ley|mar|pan|par|red|rey|sal|sol|tren)$/],
  ['z', 'ces', /^[a-z-]{2,}$/],
  // LP, CD
  ['', 's', /^(?!.*[aeiouy])[a-z][a-rt-z]$/],
  // trophy, knife, shelf
  ['y', 'ies', /^[a-z-]+[^aeiou]$/],
  ['fe', 'ves', /(kni|wi|li)$/],
  ['f', 'ves', /(l|ar|ea|oa|oo|ie)$/],
  ['man', 'men', /^[a-z-]*$/],
  ['', 'ren', /child$/],
  ['oot', 'eet', /f$/],
  ['ooth', 'eeth', /t$/],
  ['oose', 'eese', /g$/],
  ['ouse', 'ice', /^m$/],
]

/**
 * The other numbers of a folded word: its possible singulars and plurals. The language is unknown, so some are no words, and
 * find nothing.
 */
export function listOtherForms(word: string): string[] {
  const swap = (from: string, to: string, stems: RegExp): string[] => {
    const stem = word.slice(0, word.length - from.length)
    return word.endsWith(from) && stems.test(stem) ? [stem + to] : []
  }
  return endings.flatMap(([singular, plural, stems]) => [
    ...swap(plural, singular, stems),
    ...swap(singular, plural, stems),
  ])
}
