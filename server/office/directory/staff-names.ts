/** The names of invited staff. Those of removed staff are kept, so that tills and histories still say who acted. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/office.ts'

export async function readStaffNames(cluster: Cluster): Promise<Map<SubjectId, string>> {
  const current = await cluster.read(reads.invitedStaff, {})
  const former = await cluster.read(reads.formerStaff, {})
  return new Map([...former, ...current.map(({ id, name }) => [id, name] as const)])
}
