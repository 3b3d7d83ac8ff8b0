/** The search, filters and sort order of a catalogue. Every choice is in the address, so it survives a reload and can be shared. */
import { searchLengthMax, tagLengthMax } from '../../../protocol/limits.ts'
import { typedAmount } from '../base/money-text.ts'

const names = ['show', 'q', 'tag', 'max', 'sort', 'section'] as const

/** An empty text is no choice. */
export type Choices = Readonly<Record<(typeof names)[number], string>>

export function readChoices(hash: string): Choices {
  const given = new URLSearchParams(hash.split('?')[1])
  return Object.fromEntries(names.map((name) => [name, given.get(name) ?? ''])) as Choices
}

export function writeChoices(hash: string, choices: Choices): string {
  const [path = ''] = hash.split('?')
  const chosen = new URLSearchParams(Object.entries(choices).filter(([, value]) => value !== ''))
  return chosen.size === 0 ? path : `${path}?${chosen}`
}

/** The query for the server's search, or `undefined` if all lots are wanted in catalogue order. */
export function buildQuery(
  { max, q, section, show, sort, tag }: Choices,
  currency: string,
): object | undefined {
  const most = max.trim() === '' ? undefined : typedAmount(max, currency)
  // Cutting a text may split an emoji, which no address can hold.
  const cut = (text: string, length: number): string | undefined =>
    text
      .trim()
      .slice(0, length)
      .replace(/\p{Cs}/gu, '') || undefined
  const query = {
    section: /^(~|[\w-]{1,40})$/.exec(section)?.[0],
    q: cut(q, searchLengthMax),
    tag: cut(tag, tagLengthMax),
    max: most?.ok ? most.amount : undefined,
    show: ['coming', 'unbid', 'over'].find((one) => one === show),
    sort: ['closing', 'lowest', 'highest'].find((one) => one === sort),
  }
  return Object.values(query).some((value) => value !== undefined) ? query : undefined
}
