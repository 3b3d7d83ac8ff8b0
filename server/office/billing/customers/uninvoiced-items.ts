/** Lists the sold single items that are in no balance. Source: docs/internals/spec.md CUSTOMER12. */
import type { GroupId } from '../../../../protocol/ids.ts'
import type { DebtorsBody } from '../../../../protocol/office/billing/customers.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import type { Call } from '../../../engine/http/route.ts'
import { pickContact } from '../../directory/contacts.ts'
import { capSum } from '../capped-sums.ts'
import { disclose, readRecipients } from '../invoice-reader.ts'

async function readGroup({ cluster, identity }: Call, groupId: GroupId) {
  const sellerId = may(identity, 'money.read') ? undefined : subjectOf(identity)
  return await cluster.read(reads.uninvoicedItems, { groupId, ...(sellerId && { sellerId }) })
}

/** Rejects with `ClusterError`. */
export async function readUninvoicedItems(
  call: Call,
): Promise<Pick<DebtorsBody, 'uninvoicedItems' | 'hasEarlierItems'>> {
  const pages = await Promise.all(call.cluster.groups.map((groupId) => readGroup(call, groupId)))
  const sold = pages
    .flatMap(({ items }) => items)
    .filter(({ book }) => may(call.identity, 'money.read', book))
    .flatMap(({ book, positions }) => positions.map((position) => ({ book, ...position })))
    .sort((one, other) => other.uninvoicedAtMs - one.uninvoicedAtMs)
  if (sold.length === 0) return {}

  const people = await readRecipients(call.cluster, [...new Set(sold.map(({ personId }) => personId))], true)
  const uninvoicedItems = sold.map(({ book, disclosure, personId, uninvoiced, uninvoicedAtMs }) => ({
    personId,
    ...pickContact(disclose(call, { bidderId: personId, disclosure }, people.get(personId))),
    bookId: book.id,
    title: book.title,
    currency: book.currency,
    amount: capSum(BigInt(uninvoiced)),
    soldAt: uninvoicedAtMs,
  }))
  return { uninvoicedItems, ...(pages.some(({ hasEarlier }) => hasEarlier) && { hasEarlierItems: true }) }
}
