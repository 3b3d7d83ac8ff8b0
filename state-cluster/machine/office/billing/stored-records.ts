/**
 * Loads the records that live only in the history, as commands and reads would, so that damage is found early.
 *
 * Source: docs/internals/spec.md LEDGER11.
 */
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { cardsOf } from './cards/records.ts'
import { listAccounts } from './consignors/accounts.ts'
import { givingOf } from './giving/giving.ts'
import type { BookId } from './ids.ts'
import { invoicesOf } from './invoices/invoice.ts'
import { readResales } from './resale/offers.ts'

const bookParts = [invoicesOf, givingOf, cardsOf, readResales, listAccounts]

/** Returns a sentence that names the first book or archived auction that cannot be loaded, if there is one. */
export function findUnloadable(state: DomainState): string | undefined {
  const loadBook = (id: string): void => {
    const book = state.books.getAny(id as BookId)
    for (const loadPart of bookParts) loadPart(book)
  }
  const loadAuction = (id: string): void => void state.auctions.get(id as AuctionId)
  // No id has a character below the space.
  for (const [kind, what, load] of [
    ['billing', 'the books of', loadBook],
    ['archive', 'the archived auction', loadAuction],
  ] as const)
    for (let id = state.past.keyFrom(kind, ''); id !== undefined; id = state.past.keyFrom(kind, `${id} `))
      try {
        load(id)
      } catch (error) {
        return `${what} ${id} cannot be loaded: ${error instanceof Error ? error.message : error}`
      }
  return undefined
}
