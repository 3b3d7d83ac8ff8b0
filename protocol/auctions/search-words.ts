/** The rules by which two words count as the same: case, accents, punctuation, and plurals in English and Spanish. */
import { deburr } from 'es-toolkit/string'

/** Includes primes, and the accents and modifier letters that people type as apostrophes. */
const quotes = /[\p{Quotation_Mark}`´\u02B9-\u02BF\u2032-\u2037\u05F3\u05F4]/gu
/** U+0640 only stretches an Arabic word. */
const ignored = /[\p{Default_Ignorable_Code_Point}\u0640]/gu
/** People leave marks out in these scripts. In others, such as Devanagari or kana, a mark makes another word. */
const optionalMarks =
  /(^|[\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\p{sc=Arabic}\p{sc=Hebrew}\p{sc=Syriac}\p{sc=Common}])\p{M}+/gu

/** Other scripts are not transliterated, so a Chinese word does not match every word that sounds like it. */
export function fold(text: string): string {
  if (!/[^ -~\n]/.test(text)) return text.replace(/['"`]/g, '').toLowerCase()
  const parts = text.replace(quotes, '').normalize('NFKD').replace(ignored, '')
  return parts
    .replace(optionalMarks, '$1')
    .normalize('NFC')
    .toLowerCase()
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

/** A single letter keeps the signs that make it a name, as in `C++` or `F#`. */
const wholeWords = /\p{L}[+#]+(?![\p{L}+#])|[\p{L}\p{M}\p{N}]+/gu
const wordCharacter = /[\p{L}\p{M}\p{N}]/u

/** A text without letters or digits, such as an emoji, is one word, so that every tag matches itself. */
export function listWholeWords(text: string): string[] {
  const folded = fold(text)
  return folded.match(wholeWords) ?? [folded]
}

/** Whether a folded text has the word on its own. A search asks this of whole catalogues, so the text is not split. */
export function hasWholeWord(text: string, word: string): boolean {
  if (word === '') return true
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + 1))
    if (!wordCharacter.test(text.charAt(at - 1) + text.charAt(at + word.length))) return true
  return false
}

const connectives: ReadonlySet<string> = new Set(['and', 'y', '&', '+'])

/** Cataloguers join two names in any of these ways, or in none, so a query needs none of them between its words. */
export const dropConnectives = (words: readonly string[]): string[] =>
  words.filter((word, at) => at === 0 || at === words.length - 1 || !connectives.has(word))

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
