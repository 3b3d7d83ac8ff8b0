/**
 * Who shares a bill. The book records it, so that both people still find the bill once the sale is removed.
 *
 * Source: docs/internals/spec.md COUPLE4.
 */
import { id, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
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
    byMember.getOrInsertComputed(event.bidderId, () => new Set()).add(event.payerId)
  },
}

/** The payers whose bill a person shares or has left. The event that undoes a link does not name them. */
export const listJoinedPayers = (book: Book, personId: SubjectId): SubjectId[] => [
  ...(book.part(joinedBills).get(personId) ?? []),
]

/** Whether two different people are on one bill, or have been. */
export function haveSharedBill(book: Book, oneId: SubjectId, otherId: SubjectId): boolean {
  const bills = [oneId, ...listJoinedPayers(book, oneId)]
  return oneId !== otherId && [otherId, ...listJoinedPayers(book, otherId)].some((id) => bills.includes(id))
}

/**
 * Everybody on one paddle, seen from one of them: linked people, and the accounts of joined paddles.
 *
 * Lookups of a bill take this type, so they cannot be given an id whose partners were forgotten. Only `resolveParty` creates it.
 * It does not follow a later link, so keep it no longer than one step of a command.
 */
class BillingParty {
  /** The member who was asked about. */
  readonly personId: SubjectId
  private readonly members: readonly SubjectId[]

  constructor(personId: SubjectId, members: readonly SubjectId[]) {
    this.personId = personId
    this.members = members
  }

  /** Starts with `billedId`. */
  get memberIds(): readonly SubjectId[] {
    return this.members
  }

  /** The member who gets the party's new charges. */
  get billedId(): SubjectId {
    return this.members[0] as SubjectId
  }

  /** The members other than `personId`. A joined paddle's account keeps its own address, so it counts. */
  get partnerIds(): SubjectId[] {
    return this.members.filter((id) => id !== this.personId)
  }

  has(id: SubjectId | undefined): boolean {
    return id !== undefined && this.members.includes(id)
  }

  hasPartner(id: SubjectId | undefined): boolean {
    return id !== this.personId && this.has(id)
  }
}

export type { BillingParty }

export function resolveParty(book: Book, personId: SubjectId): BillingParty {
  return new BillingParty(personId, findMembers(book, personId) ?? [personId])
}

function findMembers(book: Book, personId: SubjectId): readonly SubjectId[] | undefined {
  if (book.sale !== undefined) return book.paddleOf(personId)?.party.map(({ bidderId }) => bidderId)
  return book.described?.kind === 'sale' ? book.part(parties).get(personId) : undefined
}

/** The field `sharedWith` of a view. */
export const describeSharing = ({ partnerIds }: BillingParty): { sharedWith?: SubjectId[] } =>
  partnerIds.length === 0 ? {} : { sharedWith: partnerIds }

export const listSharedPurchases = (book: Book, { memberIds }: BillingParty): Purchase[] =>
  memberIds.flatMap((id) => book.purchasesOf(id))
