import { sum } from 'es-toolkit'
import type { TestCluster } from './cluster.ts'

/**
 * Counts the links that a state node or a server has ended with an error. A process that exits causes none.
 * A server logs at most one error of a kind for each node in a few seconds, so a count above 0 may be too low.
 */
export async function countDroppedLinks(cluster: TestCluster): Promise<number> {
  const counters = await Promise.all(cluster.nodes.map((node) => cluster.countersOf(node)))
  const byNodes = counters.map((counts) => counts['link_faults'] ?? 0)
  const byServers = cluster.servers.map(({ log }) => log.split('"state_node_fault"').length - 1)
  return sum([...byNodes, ...byServers])
}
