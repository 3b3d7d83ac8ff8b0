/**
 * Decides which invisible characters a user's text may contain.
 *
 * Ordinary writing needs many of them, and pasted text brings them along: soft hyphens, joiners, direction marks, variation
 * selectors, and the tags that spell a flag. These are accepted. A character is "hidden" if it can drive a terminal, make a
 * price read backwards, change the text around it, or carry a message that nobody sees: control characters, direction
 * overrides, direction embeddings that are not closed, line separators, fillers, and tags outside a flag.
 * Source: Unicode UAX 9, UTR 36 and UTS 51; docs/internals/spec.md WIRE40, CLI40.
 */
import { lastOf } from './built-ins.ts'

const suspect = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]/u
/** Format characters that are drawn, such as the signs before Arabic numbers. */
const drawn = /[\u0600-\u0605\u06DD\u070F\u0890\u0891\u08E2\u{110BD}\u{110CD}]/u
/** Characters that affect only line breaks and direction, so that a word is the same without them. */
const layout = /[\u00AD\u061C\u200B\u200E\u200F\u202A-\u202C\u2060\u2066-\u2069\uFEFF]/gu
/** Characters that choose the shape of their neighbours, and the invisible operators of mathematics. */
const shaping = /\p{Join_Control}|\p{Variation_Selector}|\u034F|\u17B4|\u17B5|[\u180E\u2061-\u2064]/u
/** A black flag, the code of a region such as Scotland in tag characters, and the cancel tag. */
const flag = /\u{1F3F4}[\u{E0030}-\u{E0039}\u{E0061}-\u{E007A}]{3,7}\u{E007F}/gu

/** The character that closes each embedding and isolate. */
const closers: Readonly<Record<string, string>> = {
  '\u202A': '\u202C',
  '\u202B': '\u202C',
  '\u2066': '\u2069',
  '\u2067': '\u2069',
  '\u2068': '\u2069',
}

const names: readonly (readonly [RegExp, string])[] = [
  [/\t/, 'tab'],
  [/[\n\r\p{Zl}\p{Zp}]/u, 'line break'],
  [/\p{Cc}/u, 'control character'],
  [/\u202D/, 'left-to-right override'],
  [/\u202E/, 'right-to-left override'],
  [/[\u202A-\u202C\u2066-\u2069]/, 'unpaired direction control'],
  [/\p{Cs}/u, 'half of a surrogate pair'],
  [/[\u{E0000}-\u{E007F}]/u, 'tag character outside a flag'],
]

/** The hidden characters of a text, by their offset in UTF-16 units. */
function findHidden(text: string): ReadonlyMap<number, string> {
  const hidden = new Map<number, string>()
  const open: number[] = []
  const withoutFlags = text.replace(flag, (found) => ' '.repeat(found.length))
  for (const { 0: point, index } of withoutFlags.matchAll(new RegExp(suspect, 'gu'))) {
    if (point in closers) {
      open.push(index)
      hidden.set(index, point)
    } else if (point === '\u202C' || point === '\u2069') {
      if (closers[text[lastOf(open) ?? -1] ?? ''] === point) hidden.delete(open.pop() as number)
      else hidden.set(index, point)
    } else if (!drawn.test(point) && !shaping.test(point) && withoutLayout(point) !== '')
      hidden.set(index, point)
  }
  return hidden
}

const codeOf = (point: string): string =>
  `U+${(point.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`

/** Says why a text is refused, as `contains U+202E (right-to-left override)`. Returns `undefined` if it is accepted. */
export function visibleTextFault(text: string): string | undefined {
  if (!suspect.test(text)) return undefined
  const [hidden] = findHidden(text).values()
  if (hidden !== undefined) {
    const [, name = 'invisible character'] = names.find(([shape]) => shape.test(hidden)) ?? []
    return `contains ${codeOf(hidden)} (${name})`
  }
  return /[^\s\p{Default_Ignorable_Code_Point}]/u.test(text)
    ? undefined
    : `has only invisible characters, such as ${codeOf(suspect.exec(text)?.[0] ?? '')}`
}

export const isVisibleText = (text: string): boolean => visibleTextFault(text) === undefined

/** Removes soft hyphens, direction marks and the like, so that words that look the same are equal. */
export const withoutLayout = (text: string): string => text.replace(layout, '')

/** A text with each hidden character replaced; those in `kept` stay. */
export function withHiddenReplaced(text: string, replace: (point: string) => string, kept = ''): string {
  if (!suspect.test(text)) return text
  let result = ''
  let from = 0
  for (const [at, point] of findHidden(text)) {
    if (kept.includes(point)) continue
    result += text.slice(from, at) + replace(point)
    from = at + point.length
  }
  return result + text.slice(from)
}
