/**
 * A single server takes over the auctions and notifications of servers that no longer exist.
 *
 * Data that comes from a cluster, by a restore, a recovery or the removal of all other members, still names that
 * cluster's servers as owners. A single server has no monitor that would reassign their work, so their lots would never close.
 */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Service } from '../../lib/runtime/services.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import { deadlines } from '../process/settings.ts'

const monitorId = 'single-server'
const leaseMs = 1_000
const pauseMs = 100

interface Parts {
  readonly cluster: Cluster
  readonly serverId: string
  readonly clock: Clock
  readonly logger: Logger
}

/** Start it after the server. It works in the background, and ends when no other server is left. */
export function takeOverService(parts: Parts): Service<{ readonly ended: Promise<void> }> {
  const stopping = new AbortController()
  const onFault = (error: unknown): void =>
    parts.logger.error('monitor_failed', { where: 'take-over', error })
  return {
    ...deadlines,
    name: 'take-over',
    start: async () => ({ ended: takeOverWork(parts, stopping.signal).catch(onFault) }),
    stop({ ended }) {
      stopping.abort()
      return ended
    },
  }
}

async function takeOverWork(parts: Parts, signal: AbortSignal): Promise<void> {
  for (const groupId of parts.cluster.groups)
    while (!signal.aborted && !(await takeOverBatch(parts, groupId)))
      await sleep(parts.clock, pauseMs, signal)
}

/** Resolves with true if nothing is left. */
async function takeOverBatch({ cluster, logger, serverId: self }: Parts, groupId: GroupId): Promise<boolean> {
  const { servers } = await cluster.read(reads.owners, { groupId })
  const others = servers.filter(({ serverId }) => serverId !== self)
  if (others.length === 0) return true
  if (!servers.some(({ serverId, standing }) => serverId === self && standing === 'live')) return false

  // The lease of the last monitor runs out within seconds.
  const lease = await cluster.propose(groupId, { type: 'acquire_monitor_lease', monitorId, ttlMs: leaseMs })
  if (!lease.ok || lease.type !== 'lease' || lease.monitorId !== monitorId) return false

  for (const { epoch, serverId } of others) {
    const reply = await cluster.propose(groupId, {
      type: 'reassign',
      monitorId,
      token: lease.token,
      serverId,
      epoch,
    })
    if (reply.ok && reply.type === 'reassigned')
      logger.info('server_reassigned', {
        groupId,
        serverId,
        epoch,
        reason: 'left_behind',
        auctions: reply.auctions,
      })
  }
  return false
}
