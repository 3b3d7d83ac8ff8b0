/** Decides who may get the e-mail of a practice sale. Source: docs/reference/spec.md COPY3. */
import type { SaleId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'

/** Mail about a practice sale goes only to its staff. Volunteers bid as guests, so a guest with the address of an invited member of staff counts too. Rejects with `ClusterError`. */
export async function mayLeaveSale(
  cluster: Pick<Cluster, 'read'>,
  about: string | undefined,
  person: PersonView | undefined,
): Promise<boolean> {
  if (!isPractice(about)) return true
  if (person?.email === undefined) return false
  const saleId = about?.split(':')[0] as SaleId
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
