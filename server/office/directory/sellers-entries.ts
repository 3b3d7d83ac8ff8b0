/**
 * An independent seller can enter any name with any address. Until the owner of that address has chosen the record, nothing
 * else may be joined to it or saved in it, because the seller would read that.
 *
 * Source: docs/internals/spec.md RECORD4.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'

/** The ids of the records that an independent seller entered, and that nobody has claimed. */
export async function findSellersEntries(
  cluster: Cluster,
  people: readonly PersonView[],
): Promise<ReadonlySet<SubjectId>> {
  const entered = people.filter(
    ({ addedBy, emailStatus }) => addedBy !== undefined && emailStatus !== 'verified',
  )
  if (entered.length === 0) return new Set()
  // Older records have no mark, but the register knows the sellers of a marketplace.
  const ids = [...new Set(entered.flatMap(({ addedBy }) => addedBy ?? []))]
  const sellers = (await cluster.read(reads.consignors, { ids })).filter(({ inMarketplace }) => inMarketplace)
  return new Set(
    entered
      .filter(({ addedBy, isSellersEntry }) => isSellersEntry || sellers.some(({ id }) => id === addedBy))
      .map(({ id }) => id),
  )
}
