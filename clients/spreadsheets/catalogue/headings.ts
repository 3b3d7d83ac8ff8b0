/** Finds the field that a column's heading names. */
import { amountFields, type Field, fields, lotFields } from './fields.ts'
import { foldHeading, isPrivateHeading, isReserveHeading } from './private-data.ts'

const patterns = fields.flatMap((field) =>
  lotFields[field].headings.map((pattern, rank) => ({ field, rank, pattern: new RegExp(`^(${pattern})$`) })),
)

const languageNames: Readonly<Record<string, string>> = {
  en: 'english|ingles|eng',
  es: 'spanish|espanol|castellano|esp|spa',
  fr: 'french|frances|francais',
  de: 'german|aleman|deutsch',
  it: 'italian|italiano',
  pt: 'portuguese|portugues',
  ca: 'catalan|catala',
  zh: 'chinese|chino',
}

interface HeadingMatch {
  readonly field: Field
  /** Lower is more certain. */
  readonly rank: number
  /** The language that a description's heading names, as a BCP 47 tag. */
  readonly language?: string
  /** The heading only contains the usual words, so the column's values must confirm the match. */
  readonly isPartial?: true
}

/** Headings are the same if they differ only in case, accents, spaces and punctuation. */
export const headingKey = (heading: string): string =>
  foldHeading(heading.replace(/[#№]/g, ' no ').replaceAll('%', ' percent ')).replaceAll(' ', '') || heading

function matchLanguage(heading: string): string | undefined {
  const [, tag] = /^description:([a-z]{2,3}(?:-[a-z\d]{2,4}){0,2})$/i.exec(heading) ?? []
  if (tag !== undefined) return tag.replace(/^[a-z]+/i, (language) => language.toLowerCase())
  const [, before, after] =
    /^(?:(\w+) )?(?:description|descripcion|desc)(?: (?:in |en )?(\w+))?$/.exec(foldHeading(heading)) ?? []
  const word = after ?? before ?? ''
  const named = Object.entries(languageNames).find(([code, names]) =>
    `${code}|${names}`.split('|').includes(word),
  )
  return named?.[0] ?? (/\(\s*([a-z]{2})\s*\)$/i.test(heading) && word.length === 2 ? word : undefined)
}

/** The rank of headings, such as `No` and `Start`, that often mean something else. */
export const vagueRank = 3

export function matchHeading(heading: string, currency: string): HeadingMatch | undefined {
  return matchExplained(heading, currency) ?? matchPart(heading, currency)
}

/** Words that say only that the column is about the lot. */
const neutralWord =
  /^(auction|silent|live|online|gala|item|items|lot|package|basket|product|catalog|catalogue|donated|donation|gift|prize|your|our|the|s|suggested|proposed|recommended|public|display|website|web|text|articulo|lote|subasta|donad[oa]|sugerid[oa]|del?|la)$/
/** Words that make the column about something else than the lot, or about another sale. */
const otherSubject =
  /\b(condition|frame|shipping|delivery|job|section|category|table|event|sale|artist|author|sponsor|business|company|organi[sz]ation|page|image|photo|picture|seo|meta|tax|last|previous|prior|old|original|final|winning|actual|total|no|not|has|is|cents|20\d\d)\b/
/** These name their field after any other word, as in `Committee approved starting bid`. `Value` and `Item` do not. */
const tellingWords =
  /^(title|description|(opening|starting|start|minimum|min) (bid|price)|buy (it )?now|(bid )?increment|fmv|(fair market|market|retail) value|(low|high) estimate|lot (no|number))\b/
const partialFields: readonly Field[] = [
  ...amountFields.filter((field) => field !== 'fee'),
  ...(['lot', 'title', 'value', 'description', 'images', 'tags', 'donor'] as const),
]

/** Recognises the usual words among others, as in `Item Donated Title`. The longest known part counts. */
function matchPart(heading: string, currency: string): HeadingMatch | undefined {
  const [, name = '', remark = ''] = /^([^([?:]*)(.*)$/s.exec(heading.replace(/^(\w+): /, '$1 ')) ?? []
  const words = foldHeading(name.replace(/[#№]/g, ' no ').replaceAll('%', ' percent ')).split(' ')
  if (words.length > 8) return undefined
  for (let length = words.length - 1; length > 0; length -= 1)
    for (let from = words.length - length; from >= 0; from -= 1) {
      const part = words.slice(from, from + length).join(' ')
      const others = words.slice(0, from).filter((word) => !neutralWord.test(word))
      // The last word says what a column holds: a "Title Sponsor" is no title, and a "Title Lot" no lot number.
      const isLast = words.slice(from + length).every((word) => neutralWord.test(word))
      if (!isLast || (neutralWord.test(part) && from + length < words.length)) continue
      const match = matchExplained(`${part} ${remark}`.trim(), currency)
      if (match === undefined || match.rank >= vagueRank || !partialFields.includes(match.field)) continue
      if (others.length === 0) return { ...match, rank: vagueRank - 0.3, isPartial: true }
      const subject = others.join(' ')
      if (tellingWords.test(part) && !otherSubject.test(subject) && !isPrivateHeading(subject))
        return { ...match, rank: vagueRank + (match.field === 'title' ? 0.5 : -0.2), isPartial: true }
    }
  return undefined
}

/** Also recognises a heading that goes on to explain itself, as in `Item name (as it should appear in the programme)`. */
function matchExplained(heading: string, currency: string): HeadingMatch | undefined {
  const whole = matchWhole(heading, currency)
  if (whole !== undefined || heading.length > 300) return whole
  for (const { index } of heading.matchAll(/ ?[([?,]|: | [-–—/] | (of|for|as|to|if|that|para|que) /gi)) {
    const match = matchWhole(heading.slice(0, index), currency)
    if (match === undefined || match.rank >= vagueRank) continue
    const { field, rank } = match
    const remark = heading.slice(index)
    // "(%)" names a unit, whereas "(40% of the value)" only explains an amount.
    const isPercentage = remark.replace(/\d ?%/g, '').includes('%')
    const changesMeaning =
      isPercentage ||
      /intern|priva|staff|office|secret|confiden|committee|\b(not|cents|000s?|thousands|last|previous|old|20\d\d)\b/i.test(
        remark,
      )
    const isSafe =
      ['lot', 'opening', 'buynow', 'increment', 'value', 'closes', 'contact'].includes(field) ||
      !isPrivateHeading(remark.replace(/donat\w+|bidders/gi, ''))
    if (isSafe && !changesMeaning && !['reserve', 'images'].includes(field))
      return { ...match, rank: vagueRank - 1 + (rank + 1) / 10 }
  }
  return undefined
}

/** A heading may also name the sale's currency or say that it is optional, as in `Starting bid (USD)`. */
function matchWhole(heading: string, currency: string): HeadingMatch | undefined {
  if (heading.length > 100) return undefined
  if (isReserveHeading(heading, currency)) return { field: 'reserve', rank: 0 }
  const language = matchLanguage(heading)
  if (language !== undefined) return { field: 'description', rank: 0, language }
  const remarks = new RegExp(
    `\\b((in |en )?${currency}|US(?=\\$)|optional|required|opcional|obligatorio)\\b`,
    'gi',
  )
  const key = headingKey(heading.replace(remarks, ' '))
  const found = patterns.find(({ pattern }) => pattern.test(key))
  return found && { field: found.field, rank: found.rank }
}
