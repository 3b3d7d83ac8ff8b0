/**
 * Matches search words against an auction or a person, the same way in server and browser.
 *
 * Every word must be present, in any order, by the rules of `search-words.ts`. A lot is also found by its number, as in `Lot 12`.
 */
import { digitsOf } from '../money.ts'
import { lotOfId } from '../sales/lots.ts'
import { normaliseEmail } from '../values/contact.ts'
import type { AuctionView } from './auction-view.ts'
import { parseInterest } from './interest-words.ts'
import { detailsOf } from './lot-details.ts'
import { readWantedLot } from './search-query.ts'
import { dropConnectives, fold, hasWholeWord, listOtherForms, splitWords } from './search-words.ts'

export interface SearchText {
  /** Absent for an auction outside a sale. */
  readonly lot: string | undefined
  readonly text: string
  /** The estimates in major units. They must match exactly, or a search for lot 10 would find every estimate of 100. */
  readonly estimates: readonly number[]
}

/** Lists searchable values without their keys, or "art" would find every lot with an `artist`. For `true`, the key is used. */
function listValues(value: unknown): string[] {
  if (typeof value === 'string' || typeof value === 'number') return [String(value)]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, one]) => (one === true ? name : listValues(one)))
}

/** Covers the lot number, title, tags and everything in `item` but the addresses and sizes of pictures. */
export function searchTextOf({
  currency,
  id,
  item,
  tags,
  title,
}: Pick<AuctionView, 'currency' | 'id' | 'item' | 'tags' | 'title'>): SearchText {
  const { estimate, images = [] } = detailsOf(item)
  const isRange = typeof estimate === 'object'
  const shown =
    typeof item === 'object'
      ? { ...item, images: images.map(({ alt }) => alt), ...(isRange && { estimate: '' }) }
      : item
  const lot = lotOfId(id)?.number
  return {
    lot,
    text: fold([lot ?? '', title, ...tags, ...listValues(shown)].join(' ')),
    estimates: isRange
      ? [estimate.low, estimate.high].map((amount) => amount / 10 ** digitsOf(currency))
      : [],
  }
}

/** Takes `1200`, `$1,200.00`, `1.200,00€` and ranges such as `800-1,200`. */
const namesEstimate = (word: string, estimates: readonly number[]): boolean =>
  estimates.length > 0 &&
  word.split('-').every((part) => {
    const number = part.replace(/\p{Sc}|[.,](?=\d{3}(?!\d))/gu, '').replace(',', '.')
    return /^[\d.]+$/.test(number) && estimates.includes(Number(number))
  })

/** A form of this many letters may end a longer word, as in "armchair". A shorter one would find "Oscar" for "cars". */
const compoundLettersMin = 4

/** The word may stand anywhere, so that it is found while it is being typed. Its singular or plural must end a word. */
function matchWord(word: string): (text: SearchText) => boolean {
  const forms = listOtherForms(word)
    .filter((form) => /^[a-z-]+$/.test(form) && !form.includes(word))
    .map((form) => (form.length < compoundLettersMin ? `\\b${form}` : form))
  const pattern = forms.length === 0 ? undefined : new RegExp(`(${forms.join('|')})\\b`)
  return ({ estimates, text }) =>
    text.includes(word) || pattern?.test(text) === true || namesEstimate(word, estimates)
}

/** Matches as an interest does: each word is whole, whatever stands between the words. */
function matchWholeWords(search: string): (text: SearchText) => boolean {
  const words = parseInterest(search)
  return ({ text }) => words.every((forms) => forms.some((form) => hasWholeWord(text, form)))
}

export function matchWords(search: string): (text: SearchText) => boolean {
  const lot = readWantedLot(search)
  const words = [...new Set(dropConnectives(splitWords(search.trim())))].map((word) => {
    const hasAsTyped = matchWord(word)
    // The sign in `#12` asks for a lot, and not for the number in any text.
    if (lot !== undefined) return hasAsTyped
    const hasParts = matchWholeWords(word)
    return (text: SearchText) => hasAsTyped(text) || hasParts(text)
  })
  return (text) => (lot !== undefined && text.lot === lot) || words.every((isIn) => isIn(text))
}

/** How well a lot matches: by its number, by whole words, or by parts of words. A lower rank comes first. */
export const matchRanks = { number: 0, wholeWords: 1, parts: 2 } as const

/** Gives one of `matchRanks` to a text that matches the search. */
export function rankMatch(search: string): (text: SearchText) => number {
  const lot = readWantedLot(search)
  const hasWholeWords = matchWholeWords(search)
  return (text) => {
    if (lot !== undefined && text.lot === lot) return matchRanks.number
    return hasWholeWords(text) ? matchRanks.wholeWords : matchRanks.parts
  }
}

/** Sorts by `rankMatch`, and keeps the order within each rank. */
export function putBestFirst<Found>(
  found: readonly Found[],
  search: string,
  readText: (one: Found) => SearchText,
): readonly Found[] {
  if (search.trim() === '') return found
  const rank = rankMatch(search)
  const ranked = found.map((one) => ({ one, rank: rank(readText(one)) }))
  return ranked.sort((a, b) => a.rank - b.rank).map(({ one }) => one)
}

interface Searchable {
  readonly name: string
  readonly email?: string
  readonly phone?: string
}

/** A person matches if every word is in the name, address or phone number. A phone number matches however it is punctuated. */
export function matchPerson(search: string): (person: Searchable) => boolean {
  const address = normaliseEmail(search)
  const words = splitWords(address.ok ? address.value : search)
  const digits = /^[\d\s()+./\p{Dash}]+$/u.test(search) ? search.replace(/\D/g, '') : ''
  return ({ email = '', name, phone = '' }) => {
    if (digits !== '' && phone.replace(/\D/g, '').includes(digits)) return true
    const text = fold(`${name} ${email} ${phone}`)
    return words.every((word) => text.includes(word))
  }
}
