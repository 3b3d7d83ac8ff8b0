/** Asks each connected state node for its report, once. A node that fails meanwhile is left out, not retried. */
import { TransportError } from '../../../lib/wire/errors.ts'
import { understood } from '../../../lib/wire/tuples.ts'
import { ClusterError } from '../../cluster.ts'
import { type NodeReport, nodeReport } from '../survey-wire.ts'
import { encodeRequest } from '../wire.ts'
import type { NodeLink } from './node-link.ts'

/** Resolves with the reports by node id. Rejects with ClusterError `unsupported`. */
export async function collectReports(nodes: readonly NodeLink[]): Promise<ReadonlyMap<number, NodeReport>> {
  const reports = new Map<number, NodeReport>()
  await Promise.all(
    nodes.map(async (node) => {
      const report = await requestReport(node)
      if (report !== undefined) reports.set(node.nodeId, report)
    }),
  )
  return reports
}

function requestReport(node: NodeLink): Promise<NodeReport | undefined> {
  return new Promise((resolve, reject) => {
    const isSent = node.request(
      (id) => encodeRequest({ type: 'report', id }),
      (outcome) => {
        if (outcome instanceof TransportError) resolve(undefined)
        else if (outcome.type === 'done') resolve(understood(() => nodeReport.decode(outcome.answer)))
        else if (outcome.failure !== 'unsupported') resolve(undefined)
        else reject(new ClusterError('unsupported', `node ${node.nodeId} runs an older version`))
      },
    )
    if (!isSent) resolve(undefined)
  })
}
