/** Decides who may get the e-mail of a practice sale. Source: docs/internals/spec.md COPY3. */
import type { SaleId } from '../../../protocol/ids.ts'
import { findPracticeSale, findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'

/** Mail about a practice sale, or to one of its guests, goes only to its staff. Volunteers bid as guests, so a guest with the address of an invited member of staff counts too. Rejects with `ClusterError`. */
export async function mayLeaveSale(
  cluster: Pick<Cluster, 'read'>,
  about: string | undefined,
  person: PersonView | undefined,
): Promise<boolean> {
  const saleId = (findPracticeSale(about) ?? (person && findRehearsalOf(person.id))) as SaleId | undefined
  if (saleId === undefined) return true
  if (person?.email === undefined) return false
  const [sale, invited] = await Promise.all([
    cluster.read(reads.sale, { saleId }),
    cluster.read(reads.invitedStaff, {}),
  ])
  if (sale === undefined) return false
  const { auctioneers, staff = [] } = sale.terms
  const address = person.email.toLowerCase()
  return (
    [sale.sellerId, ...auctioneers, ...staff.map(({ id }) => id)].includes(person.id) ||
    invited.some(({ email }) => email?.toLowerCase() === address)
  )
}
