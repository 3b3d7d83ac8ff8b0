/**
 * record_collection: marks lots of an invoice as handed over, or takes the mark back.
 *
 * Replies: done · sale_not_found · invoice_not_found · terms_invalid (not a lot of this invoice) · state_changed (the
 * purchase is void, or the lot is lost or delivered) · limit_exceeded. Events: collection_recorded. Staff may hand over an unpaid lot.
 * Source: docs/internals/spec.md INVOICE8.
 */

import { flag } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { ids } from './commands.ts'
import { collectionRecorded } from './events.ts'
import { type Invoice, invoicesOf } from './invoice.ts'
import { findPositions, refuseFull, withInvoice } from './with-invoice.ts'

const positionsPerEvent = 1_000

export const recordCollectionCommand = declareBookCommand('record_collection', 261, {
  invoiceId: recordId,
  purchaseIds: ids,
  isCollected: flag,
}).as({
  run(context, command) {
    const { isCollected, purchaseIds, subject } = command
    return withInvoice(context, command, (book, invoice) => {
      const { cancelled, collected, issued } = invoice
      const all = isCollected ? listCollectable(book, invoice) : invoice.listLiveLots()
      const positions = purchaseIds === undefined ? all : findPositions(book, invoice, purchaseIds)
      if (positions === undefined || positions.some((at) => at >= issued.purchaseCount))
        return refuse('terms_invalid')
      const isGone = (at: number): boolean =>
        cancelled.has(at) || (purchaseIds !== undefined && isLost(book, invoice, at))
      if (isCollected && positions.some(isGone)) return refuse('state_changed')
      const namesDelivery = purchaseIds?.some((id) => invoicesOf(book).lineages.findDelivery(id))
      if (!isCollected && namesDelivery) return refuse('state_changed')
      const refusal = refuseFull(invoice)
      if (refusal !== undefined) return refusal
      const changed = positions.filter((at) => collected.has(at) !== isCollected)
      writeCollection(context, book, invoice, changed, isCollected, subject)
      return { ok: true, type: 'done' }
    })
  },
})

const isLost = (book: Book, { lines }: Invoice, position: number): boolean =>
  invoicesOf(book).lost.has(lines[position]?.id ?? '')

const describeHandover = (book: Book, { lines }: Invoice, position: number) =>
  invoicesOf(book).lineages.describe(lines[position]?.id ?? '')

/** The positions of the lots that wait at the desk. A lot that is with the carrier is collected only if staff name it. */
export const listCollectable = (book: Book, invoice: Invoice): number[] =>
  invoice
    .listLiveLots()
    .filter((at) => !invoice.collected.has(at) && describeHandover(book, invoice, at) !== 'with_carrier')

export function writeCollection(
  context: ApplyContext,
  book: Book,
  invoice: Invoice,
  wanted: readonly number[],
  isCollected: boolean,
  by: SubjectId | undefined,
): void {
  const invoiceId = invoice.id
  const canCollect = (at: number): boolean =>
    !isLost(book, invoice, at) || invoice.earlierHandOvers?.has(at) === true
  const canTakeBack = (at: number): boolean => describeHandover(book, invoice, at) !== 'delivered'
  const all = wanted.filter(isCollected ? canCollect : canTakeBack)
  for (let from = 0; from < all.length; from += positionsPerEvent) {
    const positions = all.slice(from, from + positionsPerEvent)
    book.write(context, collectionRecorded, { invoiceId, positions, isCollected, ...(by && { by }) })
  }
}
