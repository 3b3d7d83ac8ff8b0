/** Asks each connected state node for its report, once. A node that fails meanwhile is left out, not retried. */
import { TransportError } from '../../../lib/wire/errors.ts'
import { understood } from '../../../lib/wire/tuples.ts'
import { type NodeReport, nodeReport } from '../survey-wire.ts'
import { encodeRequest } from '../wire.ts'
import type { NodeLink } from './node-link.ts'

/** A connected node, or one that is reached through it. */
export interface Reporter {
  readonly node: NodeLink
  readonly forwardTo?: number
}

/** Resolves with the reports by node id. */
export async function collectReports(
  reporters: readonly Reporter[],
): Promise<ReadonlyMap<number, NodeReport>> {
  const reports = new Map<number, NodeReport>()
  await Promise.all(
    reporters.map(async (reporter) => {
      const report = await requestReport(reporter)
      if (report !== undefined) reports.set(reporter.forwardTo ?? reporter.node.nodeId, report)
    }),
  )
  return reports
}

function requestReport({ node, ...forwarding }: Reporter): Promise<NodeReport | undefined> {
  return new Promise((resolve) => {
    const isSent = node.request(
      (id) => encodeRequest({ type: 'report', id, ...forwarding }),
      (outcome) => {
        if (outcome instanceof TransportError) resolve(undefined)
        else if (outcome.type === 'done') resolve(understood(() => nodeReport.decode(outcome.answer)))
        else resolve(undefined)
      },
    )
    if (!isSent) resolve(undefined)
  })
}
