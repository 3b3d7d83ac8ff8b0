/**
 * Finds lots by words of their number, title and description. Pure.
 *
 * Invariant: letters count without case and accents, and every word has to be there, in any order.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import { hasWords, searchTextOf } from '../../../protocol/search.ts'

/** What was looked at before: a catalogue is searched again at every key. */
const texts = new WeakMap<AuctionView, string>()

export function isFound(lot: AuctionView, search: string): boolean {
  const text = texts.get(lot) ?? searchTextOf(lot)
  texts.set(lot, text)
  return hasWords(text, search)
}
