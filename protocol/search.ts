/**
 * Matches search words against an auction, the same way in server and browser.
 *
 * Invariant: case, accents and invisible characters do not count, and every word must be there, in any order. Source: docs/reference/spec.md PAGE8.
 */
import type { AuctionView } from './auction-view.ts'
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
