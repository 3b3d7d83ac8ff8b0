/**
 * Opens a cluster link to the state nodes, so that a chaos test sees what a server sees. Source:
 * docs/internals/spec.md LINK1 to LINK6.
 */

import { parseSecrets } from '../../lib/wire/proof.ts'
import { tcpDial } from '../../lib/wire/tcp.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import { connectCluster, type RemoteCluster } from '../../state-cluster/index.ts'
import { clusterEnv } from '../support/processes.ts'
import type { Station } from '../support/station.ts'

/** `name` identifies the link as a server, which never registers. */
export function openLink(nodes: readonly Station[], name: string): Promise<RemoteCluster> {
  return connectCluster({
    nodes: nodes.map(({ address, port }) => ({ host: address, port })),
    dial: tcpDial({ secrets: parseSecrets(clusterEnv.MARTILLO_CLUSTER_SECRET) }),
    timing: systemTiming,
    instance: name,
    principal: `server:${name}`,
  })
}
