/**
 * Decides who is the cashier of a single item, which has no staff of its own.
 *
 * Whoever takes a guest's payments in a sale also takes them for the single items that the guest has bought from the same seller.
 * The job covers that guest's records only. Source: docs/internals/spec.md CUSTOMER11.
 */

import { memoize } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { Listing } from '../../../protocol/sales/seller-standing.ts'
import type { BillingBookView, Cluster } from '../../../state-cluster/index.ts'
import { may, type Principal } from '../../engine/access/policy.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { readHeldPaddles } from '../directory/account-use.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { readSameSeller } from './same-seller.ts'

interface Caller {
  readonly cluster: Cluster
  readonly identity: Principal
}

interface PersonInBook {
  readonly book: BillingBookView
  readonly personId: SubjectId
}

/** Returns a function that says whether the caller takes this person's payments for a listing's seller. */
async function readServed(
  { cluster, identity }: Caller,
  personId: SubjectId,
): Promise<(book: Listing) => boolean> {
  const held = await readHeldPaddles(cluster, await resolvePerson(cluster, personId))
  // Staff can give a paddle to any id, so it counts only if its holder has joined the sale.
  const joined = held.filter(({ paddle, sale }) => paddle.disclosure === 'contact' && !isPractice(sale.id))
  const served = joined.filter(({ sale }) => may(identity, 'payments.record', sale))

  const tests = await Promise.all(served.map(({ sale }) => readSameSeller(cluster, sale)))
  return (book) => tests.some((hasSameSeller) => hasSameSeller(book))
}

/** Lists the caller as the cashier of each record's single item, if they are. The policy then applies as usual. Rejects with `ClusterError`. */
export async function addItemCashier<One extends PersonInBook>(
  caller: Caller,
  records: readonly One[],
): Promise<One[]> {
  const { identity } = caller
  const id = subjectOf(identity)
  if (id === undefined || !may(identity, 'people.read')) return [...records]

  const readOnce = memoize((personId: SubjectId) => readServed(caller, personId))
  const staffed: One[] = []
  for (const record of records) {
    const { book, personId } = record
    const lacksJob =
      book.kind === 'auction' && book.sellerId !== id && !may(identity, 'payments.record', book)
    const isCashier = lacksJob && (await readOnce(personId))(book)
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
