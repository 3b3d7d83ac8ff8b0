/**
 * Matches search words against an auction or a person, the same way in server and browser.
 *
 * Invariant: case, accents and invisible characters do not count, and every word must be there, in any order. Source: docs/reference/spec.md PAGE8.
 */
import type { AuctionView } from './auction-view.ts'
import { normaliseEmail } from './contact.ts'
import { detailsOf } from './lot-details.ts'
import { lotOfId } from './lots.ts'

const folded = (text: string): string =>
  text
    .normalize('NFD')
    .replace(/[\p{M}\p{Default_Ignorable_Code_Point}]/gu, '')
    .toLowerCase()

/** Lot number, title, tags and description. */
export function searchTextOf({ id, item, tags, title }: AuctionView): string {
  const { description = '' } = detailsOf(item)
  const texts = typeof description === 'string' ? [description] : Object.values(description)
  return folded([lotOfId(id)?.number ?? '', title, ...tags, ...texts].join(' '))
}

export const hasWords = (searchText: string, search: string): boolean =>
  folded(search)
    .split(/\s+/)
    .every((word) => searchText.includes(word))

interface Searchable {
  readonly name: string
  readonly email?: string
  readonly phone?: string
}

/** A person matches if every word is in the name, address or phone number. A phone number matches however it is punctuated. */
export function matchPerson(search: string): (person: Searchable) => boolean {
  const address = normaliseEmail(search)
  const words = folded(address.ok ? address.value : search).split(/\s+/)
  const digits = /^[\d\s()+./-]+$/.test(search) ? search.replace(/\D/g, '') : ''
  return ({ email = '', name, phone = '' }) => {
    if (digits !== '' && phone.replace(/\D/g, '').includes(digits)) return true
    const text = folded(`${name} ${email} ${phone}`)
    return words.every((word) => text.includes(word))
  }
}
