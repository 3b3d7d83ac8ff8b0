/** Decides whom the house writes to about an independent seller's sale. Source: docs/internals/spec.md SHARE1, SHARE2. */
import { memoize } from 'es-toolkit'
import type { SaleId } from '../../../protocol/ids.ts'
import type { NoticeSeller } from '../../../protocol/office/mail.ts'
import { type MailKind, messageRules } from '../../../protocol/office/mail-kinds.ts'
import { isUnvouched } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, type OutboxEntry, type PersonView, reads } from '../../../state-cluster/index.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { isOutside } from '../../engine/auth/outside.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import { readListing, readSellerFacts, readSellerStanding } from '../directory/seller-standings.ts'

type FindSeller = (homeId: string) => Promise<NoticeSeller | undefined>

/** The entries of one page of the outbox share their reads. */
const finders = new WeakMap<OutboxFacts, FindSeller>()

/** The independent seller of a sale or a single item, unless an operator has vouched for them. Rejects with `ClusterError`. */
export async function readSeller(cluster: Cluster, homeId: string): Promise<NoticeSeller | undefined> {
  const listing = await readListing(cluster, homeId)
  if (listing === undefined) return undefined

  const { sellerId: id } = listing
  const standing = await readSellerStanding(cluster, listing)
  // An unknown seller from an identity provider may be an operator, whose guests must still get their mail.
  if (!isUnvouched(standing) || (standing === 'unknown' && isOutside(id))) return undefined

  const [entry] = await cluster.read(reads.consignors, { ids: [id] })
  return { id, name: entry?.names[0] ?? (await cluster.read(reads.person, { buyerId: id }))?.name ?? id }
}

/** Like `readSeller`, for whatever a notice is about. */
export async function findIndependentSeller(
  cluster: Cluster,
  facts: OutboxFacts,
  about: string | undefined,
): Promise<NoticeSeller | undefined> {
  if (about === undefined) return undefined
  const find = finders.get(facts) ?? memoize((homeId: string) => readSeller(cluster, homeId))
  finders.set(facts, find)
  return await find(findHomeId(about))
}

/** Part of a command that queues mail. The rules for sellers leave alone what an operator sends. */
export function markOperatorsMail(call: Call): { readonly isByOperator?: true } {
  return identityOf(call).roles.includes('operator') ? { isByOperator: true } : {}
}

/**
 * Whether an operator caused an entry about this seller's sale. A receipt follows from many commands, which carry no mark, but
 * the book says who recorded its payment. Rejects with `ClusterError`.
 */
export async function isOperatorsMail(
  cluster: Cluster,
  { auctionId: bookId, isByOperator, kind, recipient, seq }: OutboxEntry,
  seller: NoticeSeller,
): Promise<boolean> {
  if (kind !== 'RECEIPT') return isByOperator === true
  if (bookId === undefined || recipient === undefined || seq === undefined) return false

  const recordedBy = (await cluster.read(reads.letterCause, { bookId, seq, recipient }))?.tender?.recordedBy
  // The seller may once have been an operator.
  if (recordedBy === undefined || recordedBy === seller.id) return false
  return (await readSellerFacts(cluster, [])).isOperator(recordedBy)
}

/** Whether a notice about an independent seller's sale may go to this person. Rejects with `ClusterError`. */
export async function hasChosenSeller(
  cluster: Cluster,
  { about, kind, seller }: { readonly about: string; readonly kind: MailKind; readonly seller: NoticeSeller },
  person: PersonView | undefined,
): Promise<boolean> {
  const { address, corrects, followsOwnAct } = messageRules[kind]
  // A donor has no record, only an address that the seller typed.
  if (person === undefined || address === 'its_own') return false
  if (person.addedBy === seller.id && person.tokensValidAfterMs === 0) return false
  if (followsOwnAct || corrects === 'standing') return true

  // A paddle that the seller gave to a bare id discloses nothing else.
  const paddle = await cluster.read(reads.paddle, {
    saleId: findHomeId(about) as SaleId,
    bidderId: person.id,
  })
  return paddle?.disclosure !== 'id'
}
