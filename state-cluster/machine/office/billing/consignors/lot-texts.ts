/**
 * Rewrites a lot's private field `consignor`, so that it names the consignor who is paid. Nothing here changes an amount.
 *
 * `alignText` runs wherever a text can change its meaning: after a change of the register or of a sale's staff, and when a
 * lot arrives from another sale. A job applies it once to the lots from before the feature `counted_book`.
 *
 * Source: docs/internals/spec.md CONSIGN11.
 */

import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState, Job } from '../../../core/domain.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { nameKey } from '../../../engine/buyers/contact.ts'
import { type Book, isLive } from '../book.ts'
import { bookIdOfAuction } from '../ids.ts'
import { listRegisterOwners, pickOnlyMatch } from './own-lots.ts'
import { findMarketplaceSeller } from './platform-fee.ts'
import { type Consignor, isCurrentText } from './register.ts'

const repairing: Job = { name: 'repair_consignor_texts' }
/** One step of the repair stays in one book, which may have to be loaded, and looks at this many lots at most. */
const lotsPerStep = 200

/** The consignor whom the lot's sale pays. Before `kept_results`, their code could change afterwards, and leave the lot naming nobody. */
export function findPaidConsignorId(
  state: DomainState,
  book: Book,
  auctionId: AuctionId,
): SubjectId | undefined {
  if (findMarketplaceSeller(state, book, auctionId) !== undefined) return undefined
  return book.purchasesOfLot(auctionId).find(isLive)?.consignorId
}

/** The texts that may stand for a consignor on a lot, best first: a name stays a name, and a code stays a code. */
function listTexts({ header }: Book, consignor: Consignor, text: string): string[] {
  const { code, names, ownerId } = consignor
  const asCode = code === undefined ? [] : [code]
  const asName = names.slice(0, 1)
  if (names.some((name) => nameKey(name) === nameKey(text))) return [...asName, ...asCode]

  // An independent seller can write any code on a lot, and must not learn from it who consigns to the house.
  const mayShowName = header.listedAs !== 'independent' || ownerId === header.sellerId
  return mayShowName ? [...asCode, ...asName] : asCode
}

/** Leaves a lot that is neither bound nor sold as it is, because its text alone decides whose lot it is. */
export function alignText(state: DomainState, auctionId: AuctionId): void {
  const { books, consignors, group, privates } = state
  const text = group.has('counted_book') ? readConsignorText(privates.get(auctionId)) : undefined
  const book = text === undefined ? undefined : books.get(bookIdOfAuction(auctionId))
  if (text === undefined || book === undefined) return

  const id = findPaidConsignorId(state, book, auctionId) ?? privates.findBoundConsignor(auctionId)
  const consignor = id && consignors.get(id)
  if (!consignor || consignor.inMarketplace) return

  // No text finds a namesake who has no code, or a consignor of staff who have left the sale. The binding then decides.
  const owners = listRegisterOwners(book.header.sellerId, book.header)
  const findsConsignor = (one: string): boolean => pickOnlyMatch(consignors.match(one, owners)) === consignor
  const choices = [...(isCurrentText(consignor, text) ? [text] : []), ...listTexts(book, consignor, text)]
  const chosen = choices.find(findsConsignor) ?? choices[0]
  if (chosen !== undefined && chosen !== text) privates.rewriteConsignor(auctionId, chosen, consignor.id)
}

/** Call this when `counted_book` is switched on. */
export function startTextRepair({ books, changes, privates }: DomainState): void {
  if (privates.findConsignedAfter(undefined) === undefined) return
  books.row.textsRepairedTo = ''
  changes.touchQuietly(books.row)
}

export const isRepairingTexts = ({ books, group, incidents }: DomainState): boolean =>
  books.row.textsRepairedTo !== undefined && !incidents.isParked(group, repairing)

/** Call this at the start of each entry. */
export function repairSomeTexts(context: ApplyContext): void {
  const { state } = context
  if (state.books.row.textsRepairedTo !== undefined) context.runJob(repairing, () => takeStep(state))
}

function takeStep(state: DomainState): void {
  const { books, changes, privates } = state
  const { row } = books
  changes.touchQuietly(row)

  let lotId = privates.findConsignedAfter(row.textsRepairedTo as AuctionId)
  const bookId = lotId && bookIdOfAuction(lotId)
  for (let left = lotsPerStep; lotId !== undefined; left--) {
    if (left === 0 || bookIdOfAuction(lotId) !== bookId) return
    alignText(state, lotId)
    row.textsRepairedTo = lotId
    lotId = privates.findConsignedAfter(lotId)
  }
  delete row.textsRepairedTo
}
