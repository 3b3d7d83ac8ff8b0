/** Finds whom the events of books concern, and reports their keys. Source: docs/internals/spec.md ROOM8. */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { BookEvent, DomainState } from '../../core/domain.ts'
import { keys, reportLot } from '../../core/keys.ts'
import type { Book } from './book.ts'
import { type BookChange, describeChange } from './concerns.ts'
import { invoicesOf } from './invoices/invoice.ts'
import { listPaidPartners } from './invoices/paid-by.ts'
import { readResales } from './resale/offers.ts'
import { listJoinedPayers, resolveParty } from './shared-bills.ts'

/** The parties to an invoice, a purchase or an offer. */
function listParties(book: Book, id: string): readonly SubjectId[] {
  const issued = invoicesOf(book).byId.get(id)?.issued
  if (issued !== undefined) return issued.payeeId ? [issued.payerId, issued.payeeId] : [issued.payerId]

  const purchase = book.purchase(id)
  if (purchase !== undefined) {
    const { bidderId, consignorId, payerId } = purchase
    return consignorId ? [bidderId, payerId, consignorId] : [bidderId, payerId]
  }

  const offer = readResales(book).offers.get(id)
  return offer === undefined ? [] : [offer.bidderId]
}

/** Adds the parties to the event's records, everybody who shares a bill or an account with them, and their invoices. */
export function resolveChange({ books }: DomainState, change: BookChange): BookChange {
  if (change.personIds.length + change.recordIds.length === 0) return change

  const book = books.getAny(change.bookId)
  const personIds = new Set([...change.personIds, ...change.recordIds.flatMap((id) => listParties(book, id))])
  const recordIds = new Set(change.recordIds)
  if (change.changesPaddles)
    for (const payerId of change.personIds.flatMap((id) => listJoinedPayers(book, id))) personIds.add(payerId)

  // The loop also visits the people whom it adds.
  for (const personId of personIds) {
    for (const sharerId of resolveParty(book, personId).memberIds) personIds.add(sharerId)
    const account = invoicesOf(book).byPayer.get(personId)
    for (const { payerId } of account?.family ?? []) personIds.add(payerId)
    // An invoice shows its share of the payer's position, so it changes with the payer's other invoices.
    for (const invoice of account?.invoices ?? []) recordIds.add(invoice.id)
  }

  // A former partner's account lists the receipts of these invoices.
  for (const id of recordIds) for (const partnerId of listPaidPartners(book, id)) personIds.add(partnerId)

  return { ...change, personIds: [...personIds], recordIds: [...recordIds] }
}

/** An ended lot shows the buyer and the price that its book has now. */
function findChangedLot({ books }: DomainState, event: BookEvent): string | undefined {
  if (event.type === 'purchase_voided')
    return books.getAny(event.bookId).purchase(event.purchaseId)?.auctionId
  return 'auctionId' in event ? event.auctionId : undefined
}

/** The first hammer copies the sale's description into its book, which changes no guest's page. */
const repeatsSale = (event: BookEvent | undefined): boolean =>
  event?.type === 'book_described' && event.kind === 'sale'

/** Joins the changes of one kind in each book, so that a payer with many events is resolved once. */
export function joinChanges(changes: readonly BookChange[]): BookChange[] {
  const joined = new Map<string, BookChange & { personIds: SubjectId[]; recordIds: string[] }>()
  for (const change of changes) {
    const kind = `${change.bookId} ${change.isCheckout} ${change.changesPaddles}`
    const all = joined.getOrInsertComputed(kind, () => ({ ...change, personIds: [], recordIds: [] }))
    all.personIds.push(...change.personIds)
    all.recordIds.push(...change.recordIds)
  }
  return [...joined.values()]
}

/** Reports the keys of all that the current entry has written to books. */
export function reportBooks(state: DomainState): void {
  const { written } = state.books
  const touched = state.changes.keys
  const changes = written.map(describeChange)

  for (const event of written) {
    const lotId = findChangedLot(state, event)
    if (lotId !== undefined) reportLot(touched, lotId)
  }

  // An event that names nobody, such as a new appeal, may show on anybody's page.
  for (const [at, { bookId, personIds, recordIds }] of changes.entries())
    if (personIds.length + recordIds.length === 0 && !repeatsSale(written[at])) touched.add(keys.sale(bookId))

  for (const change of joinChanges(changes)) {
    touched.add(keys.book(change.bookId))
    touched.add(keys.books)
    for (const personId of resolveChange(state, change).personIds) {
      touched.add(keys.accountOf(personId))
      if (!change.isCheckout) touched.add(keys.holdingsOf(personId))
      if (change.changesPaddles) touched.add(keys.paddlesOf(personId))
    }
  }
}
