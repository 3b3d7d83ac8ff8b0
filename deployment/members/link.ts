/** What both processes of a member use to reach the replicas, and to repeat work that needs them. */
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { Service } from '../../lib/runtime/services.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import {
  ClusterError,
  connectCluster,
  isServerPrincipal,
  MembershipClient,
  type RemoteCluster,
  type RemoteClusterOptions,
  type Sender,
  type Survey,
} from '../../state-cluster/index.ts'
import { deadlines, linkFault } from '../process/settings.ts'
import { type MemberFile, nameInRaft, nameMembersIn, parseMemberName } from './member-file.ts'
import type { MemberNetwork } from './network.ts'

const startTimeoutMs = 45_000

interface LinkParts {
  readonly network: MemberNetwork
  readonly timing: Timing
  readonly logger: Logger
}

interface LinkOptions
  extends LinkParts,
    Pick<RemoteClusterOptions, 'count' | 'instance' | 'limits' | 'principal'> {
  /** The replicas to start with. They name the others. */
  readonly nodeIds: readonly number[]
}

/** Rejects with ClusterError. */
export function connectMembers({
  logger,
  network,
  nodeIds,
  ...options
}: LinkOptions): Promise<RemoteCluster> {
  return connectCluster({
    ...options,
    nodes: nodeIds.map(nameInRaft),
    dial: network.dial('state'),
    limits: { startTimeoutMs, ...options.limits },
    fault: linkFault(logger, options.timing.clock, nameMembersIn),
  })
}

/** Changes Raft's members over a link of its own, because only tools may do that. */
export async function changeRaftMembers(
  { logger, network, timing }: LinkParts,
  { by, file }: { readonly file: MemberFile; readonly by?: Sender },
  change: (client: MembershipClient) => Promise<void>,
): Promise<void> {
  const nodeIds = file.members.map(({ nodeId }) => nodeId)
  const identity = { principal: 'tool:members', instance: `members.${file.nodeId}` }
  const cluster = await connectMembers({ logger, network, timing, nodeIds, ...identity })
  try {
    const say = (step: string): void => logger.info('members_changing', { step: nameMembersIn(step) })
    await change(new MembershipClient({ cluster, timing, say, by }))
  } finally {
    await cluster.close()
  }
}

/**
 * For the view of the cluster: replaces the names by which Raft knows the members with their addresses, and leaves out
 * the processes of removed members and of the deployment that a restore came from.
 */
export function showAddresses(survey: Survey, file: MemberFile): Survey {
  const locate = <Row extends Survey['members'][number]>(row: Row): Row => {
    const member = file.members.find(({ nodeId }) => nodeId === row.nodeId)
    return member === undefined ? row : { ...row, address: parseAddress(member.address) }
  }
  const isGone = (principal: string): boolean => {
    if (!isServerPrincipal(principal) && !principal.startsWith('monitor:')) return false
    const nodeId = parseMemberName(principal.replace(/^\w+:/, ''))
    return !file.members.some((member) => member.nodeId === nodeId)
  }
  const reports = [...survey.reports].map(([nodeId, report]) => {
    const clients = report.clients.filter(({ name }) => !isGone(name))
    const groups = report.groups.map((group) =>
      group.members === undefined ? group : { ...group, members: group.members.map(locate) },
    )
    return [nodeId, { ...report, clients, groups }] as const
  })
  return { ...survey, members: survey.members.map(locate), reports: new Map(reports) }
}

/** Repeats `work` with pauses. A missing majority is no fault here, because the next round tries again. */
export function loopService(
  name: string,
  { logger, timing }: Omit<LinkParts, 'network'>,
  idleMs: number,
  work: (stopping: AbortSignal) => Promise<void>,
): Service<Loop> {
  const stopping = new AbortController()
  const turn = async (): Promise<boolean> => {
    await work(stopping.signal).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error
    })
    return false
  }
  const onFault = (error: unknown): void => logger.error('member_job_failed', { job: name, error })
  return {
    ...deadlines,
    name,
    start: async () => new Loop({ clock: timing.clock, random: Math.random, idleMs, turn, onFault }),
    stop(loop) {
      stopping.abort()
      return loop.stop()
    },
  }
}
