/**
 * Matches search words against an auction or a person, the same way in server and browser.
 *
 * Every word must be present, in any order, by the rules of `search-words.ts`. A lot is also found by its number, as in `Lot 12`.
 */
import { partition } from 'es-toolkit/array'
import { digitsOf } from '../money.ts'
import { lotOfId } from '../sales/lots.ts'
import { normaliseEmail } from '../values/contact.ts'
import type { AuctionView } from './auction-view.ts'
import { detailsOf } from './lot-details.ts'
import { readWantedLot } from './search-query.ts'
import { fold, listOtherForms, splitWords } from './search-words.ts'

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

export function matchWords(search: string): (text: SearchText) => boolean {
  const lot = readWantedLot(search)
  const words = [...new Set(splitWords(search))].map(matchWord)
  return (text) => (lot !== undefined && text.lot === lot) || words.every((isIn) => isIn(text))
}

/** Moves the lot whose number was searched for to the front. */
export function putWantedFirst<Found>(
  found: readonly Found[],
  search: string,
  readNumber: (one: Found) => string | undefined,
): Found[] {
  const lot = readWantedLot(search)
  return partition(found, (one) => lot !== undefined && readNumber(one) === lot).flat()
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
