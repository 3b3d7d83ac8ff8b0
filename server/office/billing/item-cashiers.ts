/**
 * Decides who is the cashier of a single item, which has no staff of its own.
 *
 * Whoever takes a guest's payments in a sale also takes them for the single items that the guest has bought from the same seller.
 * The job covers that guest's records only. Source: docs/internals/spec.md CUSTOMER11.
 */

import { memoize } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type BillingBookView, type Cluster, reads } from '../../../state-cluster/index.ts'
import { may, type Principal } from '../../engine/access/policy.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { readHeldPaddles } from '../directory/account-use.ts'
import { resolvePerson } from '../directory/resolved-person.ts'

interface Caller {
  readonly cluster: Cluster
  readonly identity: Principal
}

interface PersonInBook {
  readonly book: BillingBookView
  readonly personId: SubjectId
}

/** All operators count as one seller. */
export async function readSameSellers(
  cluster: Cluster,
  { sellerId }: { readonly sellerId: SubjectId },
): Promise<string[]> {
  const operators = (await cluster.read(reads.invitedStaff, {})).filter(({ role }) => role === 'operator')
  const house = ['operator', ...operators.map(({ id }) => id)]
  return house.includes(sellerId) ? house : [sellerId]
}

/** The sellers for whom the caller takes this person's payments. */
async function readServedSellers({ cluster, identity }: Caller, personId: SubjectId): Promise<string[]> {
  const sellerIds: string[] = []
  for (const { paddle, sale } of await readHeldPaddles(cluster, await resolvePerson(cluster, personId))) {
    // Staff can give a paddle to any id, so it counts only if its holder has joined the sale.
    if (paddle.disclosure !== 'contact' || isPractice(sale.id) || sellerIds.includes(sale.sellerId)) continue
    if (may(identity, 'payments.record', sale)) sellerIds.push(...(await readSameSellers(cluster, sale)))
  }
  return sellerIds
}

/** Lists the caller as the cashier of each record's single item, if they are. The policy then applies as usual. Rejects with `ClusterError`. */
export async function addItemCashier<One extends PersonInBook>(
  caller: Caller,
  records: readonly One[],
): Promise<One[]> {
  const { identity } = caller
  const id = subjectOf(identity)
  if (id === undefined || !may(identity, 'people.read')) return [...records]

  const readSellers = memoize((personId: SubjectId) => readServedSellers(caller, personId))
  const staffed: One[] = []
  for (const record of records) {
    const { book, personId } = record
    const lacksJob =
      book.kind === 'auction' && book.sellerId !== id && !may(identity, 'payments.record', book)
    const isCashier = lacksJob && (await readSellers(personId)).includes(book.sellerId)
    staffed.push(isCashier ? { ...record, book: { ...book, staff: [{ id, jobs: ['cashier'] }] } } : record)
  }
  return staffed
}

/** Like `addItemCashier`, for one book. Use the result only for the records of `personId`. */
export async function staffBookFor(
  caller: Caller,
  book: BillingBookView,
  personId: SubjectId,
): Promise<BillingBookView> {
  const [record] = await addItemCashier(caller, [{ book, personId }])
  return record?.book ?? book
}

/** Whether the caller reached this book through `addItemCashier`. */
export const isItemCashier = (
  who: Principal,
  { kind, staff = [] }: Partial<Pick<BillingBookView, 'kind' | 'staff'>>,
): boolean => kind === 'auction' && staff.some(({ id }) => actsAs(who, id))
