/**
 * Reads the estimate, the named facts and the texts of an auction's `item`, for `description.tsx`.
 *
 * A malformed detail is shown as a plain fact or left out.
 * Source: docs/reference/protocol.md, "What a lot is"; docs/internals/spec.md SALE10, SALE11.
 */
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { withHiddenReplaced } from '../../../protocol/values/visible-text.ts'
import { parseAmount } from '../../core/amounts.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'

interface Described {
  readonly item: unknown
  readonly currency: string
}

/** Formats the item's `estimate`, if it has one. */
export function estimateOf({ currency, item }: Described): string | undefined {
  const { estimate } = detailsOf(item)
  if (typeof estimate === 'object')
    return `${money(estimate.low, currency)} – ${money(estimate.high, currency)}`
  const given = fieldsOf(item)['estimate']
  return isPlain(given) && given !== '' ? seen(String(given)) : undefined
}

/** Sorts texts by the reader's language preferences. */
export function byPreference(
  texts: Readonly<Record<string, string>>,
  languages: readonly string[],
): readonly (readonly [language: string, text: string])[] {
  const wanted = languages.map((tag) => tag.toLowerCase())
  const rankOf = (language: string): number => {
    const tag = language.toLowerCase()
    const exact = wanted.indexOf(tag)
    const near = wanted.findIndex((one) => one.split('-')[0] === tag.split('-')[0])
    return exact !== -1 ? exact : near !== -1 ? near + 0.5 : wanted.length
  }
  return Object.entries(texts).sort(([one], [other]) => rankOf(one) - rankOf(other))
}

function fieldsOf(item: unknown): Readonly<Record<string, unknown>> {
  return typeof item === 'object' && item !== null && !Array.isArray(item)
    ? (item as Readonly<Record<string, unknown>>)
    : {}
}

/** Returns the item's simple fields and its estimate as name-value pairs. */
export function factsOf(auction: Described): readonly (readonly [name: string, text: string])[] {
  const estimate = estimateOf(auction)
  return Object.entries(fieldsOf(auction.item)).flatMap(([name, value]) => {
    if (name === 'estimate') return estimate === undefined ? [] : [[t`Estimate`, estimate] as const]
    if (name === 'value' && typeof value === 'string')
      return [[t`Value`, formatValue(value, auction.currency)] as const]
    return name !== 'description' && isPlain(value) ? [[seen(name), seen(String(value))] as const] : []
  })
}

/** A spreadsheet keeps the currency sign in the cell's format, so an imported value is often a bare number. */
function formatValue(text: string, currency: string): string {
  const read = /^\d+(\.\d{1,2})?$/.test(text) ? parseAmount(text, currency) : undefined
  return read?.ok ? money(read.amount, currency) : seen(text)
}

/** Returns the raw description. It may contain hidden characters, unless the auction is a lot of a sale. */
export function writtenIn(item: unknown): string {
  const text = typeof item === 'string' ? item : fieldsOf(item)['description']
  return typeof text === 'string' ? text : ''
}

/** Names a language in that language, so that its speakers can find it. */
export function languageName(tag: string): string {
  return new Intl.DisplayNames([tag], { type: 'language' }).of(tag) ?? tag
}

/** Removes hidden characters, so that a seller's text cannot reverse the direction of the text around it. */
export function seen(text: string): string {
  return withHiddenReplaced(text.replace(/\r\n?/g, '\n').replaceAll('\t', ' '), () => '', '\n')
}

function isPlain(value: unknown): boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}
