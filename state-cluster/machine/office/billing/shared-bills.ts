/**
 * Who shares a bill. The book records it, so that both people still find the bill once the sale is removed.
 *
 * Source: docs/reference/spec.md COUPLE4.
 */
import { id, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { BookEvent, DomainState } from '../../core/domain.ts'
import type { Book, BookPart, Purchase } from './book.ts'
import { bookEvent } from './events.ts'

/** From now on, `payerId` is billed for `bidderId`. The two are equal when a link is undone. */
export const billShared = bookEvent('bill_shared', 544, {
  bidderId: id<SubjectId>(),
  payerId: id<SubjectId>(),
}).concerns({ people: ['bidderId', 'payerId'], changesPaddles: true })

declare module '../../core/domain.ts' {
  interface BookEventTypes {
    readonly bill_shared: VariantOf<typeof billShared>
  }
}

/** The members of a party share one array, which starts with the payer. */
const parties: BookPart<Map<SubjectId, SubjectId[]>> = {
  create: () => new Map(),
  fold(byMember, event) {
    if (event.type === 'giving_cleared') byMember.clear()
    if (event.type !== 'bill_shared') return
    const { bidderId, payerId } = event
    const old = byMember.get(bidderId)
    old?.splice(old.indexOf(bidderId), 1)
    byMember.delete(bidderId)
    if (bidderId === payerId) return
    const party = byMember.get(payerId) ?? [payerId]
    party.push(bidderId)
    byMember.set(payerId, party).set(bidderId, party)
  },
}

/** By person: every payer whose bill they have joined. */
const joinedBills: BookPart<Map<SubjectId, Set<SubjectId>>> = {
  create: () => new Map(),
  fold(byMember, event) {
    if (event.type !== 'bill_shared') return
    const payerIds = byMember.get(event.bidderId) ?? new Set()
    byMember.set(event.bidderId, payerIds.add(event.payerId))
  },
}

/** The payers whose bill a person shares or has left. The event that undoes a link does not name them. */
export const listJoinedPayers = (book: Book, personId: SubjectId): SubjectId[] => [
  ...(book.part(joinedBills).get(personId) ?? []),
]

/** The person and everybody linked to them, starting with the one who is billed. */
export function listSharers(book: Book, personId: SubjectId): readonly SubjectId[] {
  if (book.sale !== undefined)
    return book.paddleOf(personId)?.party.map(({ bidderId }) => bidderId) ?? [personId]
  return (book.described?.kind === 'sale' && book.part(parties).get(personId)) || [personId]
}

export const findPayerId = (book: Book, personId: SubjectId): SubjectId =>
  listSharers(book, personId)[0] as SubjectId

/** Whether `personId` is another account on the payer's paddle. A joined paddle's account keeps its own address, so it counts. */
export function isPartner(book: Book, payerId: SubjectId, personId: SubjectId): boolean {
  return personId !== payerId && listSharers(book, payerId).includes(personId)
}

/** The field `sharedWith` of a view. */
export function describeSharing(book: Book, personId: SubjectId): { sharedWith?: SubjectId[] } {
  const sharedWith = listSharers(book, personId).filter((one) => one !== personId)
  return sharedWith.length === 0 ? {} : { sharedWith }
}

export const listSharedPurchases = (book: Book, personId: SubjectId): Purchase[] =>
  listSharers(book, personId).flatMap((one) => book.purchasesOf(one))

/** The linked people whose pages must follow this event. It opens no book. */
export function listAffectedSharers({ sales }: DomainState, event: BookEvent): SubjectId[] {
  const payerId = 'payerId' in event ? event.payerId : undefined
  const paddle = payerId && sales.get(event.bookId as SaleId)?.paddleOf(payerId)
  return paddle?.link === undefined ? [] : paddle.party.map(({ bidderId }) => bidderId)
}
