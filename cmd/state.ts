/**
 * `martillo state` runs one node of the state cluster.
 *
 * The node listens only after its state is loaded, and transfers leadership before it stops.
 * Source: ARCHITECTURE.md, "Processes"; docs/internals/spec.md NODE1 to NODE3.
 */

import { FolderDrill } from '../deployment/backup/folder-drill.ts'
import { backupService } from '../deployment/backup/service.ts'
import { backupSection, describeDeployment } from '../deployment/backup/settings.ts'
import { measureNode } from '../deployment/process/node-metrics.ts'
import { type OnRare, rareEvents } from '../deployment/process/rare-events.ts'
import { curable, ResumingNode } from '../deployment/process/resuming-node.ts'
import { defineRole, type RoleOptions, type RunningRole } from '../deployment/process/role.ts'
import {
  acceptClockSetting,
  addressOf,
  clusterSection,
  createTiming,
  healthTokensOf,
  ledgerSetting,
  roleSection,
  secretSection,
  tlsSection,
  warnIfOpen,
} from '../deployment/process/settings.ts'
import { upgradeSection } from '../deployment/upgrade/settings.ts'
import {
  type ConfigOf,
  configSection,
  flag,
  integer,
  type LoadedConfig,
  list,
  text,
} from '../lib/runtime/config.ts'
import { loggedTraces } from '../lib/runtime/logged-traces.ts'
import { type Address, formatAddress } from '../lib/wire/stream.ts'
import { refuseUnprotected, type TcpOptions } from '../lib/wire/tcp.ts'
import {
  clusterIdOf,
  defaultReplicaSettings,
  hasRoom,
  openStateNode,
  type StateNode,
} from '../state-cluster/index.ts'
import { type Followed, followClusterKeys } from './wiring/cluster-keys.ts'
import { openHealth } from './wiring/health.ts'
import { logSpans, openTraces, tracesSection } from './wiring/traces.ts'

/** Longer than the longest backoff delay between attempts to connect to a peer. */
const birthWaitMs = 1_500
const nodeIdMax = 2 ** 31 - 1

export const stateNodeSection = configSection(
  'state',
  {
    host: { is: text().default('127.0.0.1'), doc: 'Address to listen on' },
    port: { is: integer(0, 65_535).default(8080), doc: 'Port to listen on; 0 picks a free one' },
    dataDir: { is: text().default('./data'), doc: 'Folder for all persistent data' },
    groupCount: {
      is: integer(1, 1024).default(1),
      doc: 'Number of Raft groups in a new data folder. An existing folder keeps its number',
    },
    nodeId: {
      is: integer(0, nodeIdMax).default(0),
      doc: 'Id of this state node, starting at 1. Never reuse an id within a cluster',
    },
    members: {
      is: list(isMember, 'must be number=host:port').default([]),
      doc:
        'All members of a new cluster, including this node, as 1=host:port,2=host:port; the same on every ' +
        'node. When joining, list the existing members',
    },
    logTailBytesMax: {
      is: integer(2 ** 16, 2 ** 32).default(defaultReplicaSettings.logTailBytesMax),
      doc: 'Bytes of recent log entries kept in memory and on disk',
    },
    logKeptBytesMax: {
      is: integer(0, 2 ** 40).default(defaultReplicaSettings.logKeptBytesMax),
      doc: 'Bytes of log that a leader keeps on disk for lagging nodes. A node that is further behind gets a snapshot',
    },
    memberSilenceMs: {
      is: integer(0, 86_400_000).default(defaultReplicaSettings.memberSilenceMs),
      doc: 'How long a leader keeps log entries for an unresponsive node',
    },
    join: {
      is: flag().default(false),
      doc: 'Join an existing cluster: the node starts empty and waits for `martillo state join`',
    },
    acceptClock: acceptClockSetting,
    ledger: ledgerSetting,
  },
  [
    { reason: 'nodeId is missing: give --node-id', isOfStart: true, holds: ({ nodeId }) => nodeId > 0 },
    {
      isOfStart: true,
      reason: 'members do not name this node: give --members 1=host:port,2=host:port,3=host:port, or --join',
      holds: ({ members, nodeId, join }) => join || members.some((entry) => memberOf(entry)?.[0] === nodeId),
    },
    {
      reason: 'members lists the same node id twice',
      holds: ({ members }) => new Set(members.map((entry) => memberOf(entry)?.[0])).size === members.length,
    },
  ],
)

export const stateSections = {
  process: roleSection,
  state: stateNodeSection,
  cluster: clusterSection,
  backup: backupSection,
  traces: tracesSection,
  secret: secretSection,
  tls: tlsSection,
  upgrade: upgradeSection,
}

/** `1=host:port`. */
export function memberOf(entry: string): [nodeId: number, address: Address] | undefined {
  const [, id, text] = /^(\d{1,10})=(.+)$/.exec(entry) ?? []
  const address = text === undefined ? undefined : addressOf(text)
  const nodeId = Number(id)
  return address === undefined || nodeId < 1 || nodeId > nodeIdMax ? undefined : [nodeId, address]
}

function isMember(entry: string): boolean {
  return memberOf(entry) !== undefined
}

/** Parses members that the settings have already validated. */
function membersOf(checked: readonly string[]): [nodeId: number, address: Address][] {
  return checked.map((entry) => memberOf(entry) as [number, Address])
}

/** An error that says why this node exited and what the operator should do. */
export class NodeEndError extends Error {
  override readonly name = 'NodeEndError'
  readonly code: string
  readonly retryable = false

  constructor(code: string, message: string, options: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** Adds the rebuild command to the error's message, if the other nodes can repair this node. */
function withAdvice(
  error: unknown,
  { nodeId, members, dataDir }: ConfigOf<typeof stateNodeSection.settings>,
): Error {
  const { code, message } = error as { readonly code?: string; readonly message?: string }
  const others = membersOf(members).filter(([id]) => id !== nodeId)
  if (code === undefined || !curable.has(code) || others.length === 0) {
    return error instanceof Error ? error : new Error(String(error))
  }
  const nodes = others.map(([, address]) => formatAddress(address)).join(',')
  // A recovered cluster has forgotten the node's address.
  const own = code === 'cluster_exists' ? new Map(membersOf(members)).get(nodeId) : undefined
  const at = own === undefined ? '' : ` --at ${formatAddress(own)}`
  const cure = `martillo state rebuild ${nodeId} --data ${dataDir} --state ${nodes}${at}`
  const text = `${message}; nothing is served from ${dataDir}. Rebuild the node from the others: ${cure}`
  return new NodeEndError(code, text, { cause: error })
}

export const stateRole = defineRole({
  name: 'state',
  sections: stateSections,
  logLevel: 'info',
  async start(options) {
    const keys = await followClusterKeys(options.config, options)
    try {
      return await startNode(options, keys)
    } catch (error) {
      keys.end()
      throw error
    }
  },
})

type Options = RoleOptions<LoadedConfig<typeof stateSections>>

async function startNode(options: Options, keys: Followed<TcpOptions>): Promise<RunningRole> {
  const { config, logger, metrics } = options
  const { dataDir, nodeId } = config.state
  const tcp = keys.inUse
  refuseUnprotected(config.state, tcp)
  warnIfOpen(logger, tcp)
  const folder = await FolderDrill.open({
    ...options,
    config: config.backup,
    dataDir,
    clusterId: clusterIdOf(config.cluster.cluster),
    isOnlyNode: false,
  })
  const onRare = rareEvents(options)
  const traces = await openTraces(config.traces, 'state', options)
  const onTraces = logSpans(loggedTraces(traces, logger, options.clock), options.clock)
  const note: Note = (event, facts) => {
    const level = /^(clock|house_time)/.test(event) ? 'warn' : 'info'
    logger[level](event, facts)
  }
  const resuming = await ResumingNode.open({
    open: (port, onFatal) =>
      openStateNode({
        ...nodeOptions(options, { tcp, port, onFatal, note, onRare, onTraces }),
        readDrill: () => folder.readState(),
      }),
    port: config.state.port,
    dataDir,
    hasRoom,
    clock: options.clock,
    logger,
    onFatal: (error) => options.onFatal(withAdvice(error, config.state)),
  }).catch((error: unknown) => {
    throw withAdvice(error, config.state)
  })
  measureNode(metrics, () => resuming.node)
  const closeAndThrow = async (error: unknown): Promise<never> => {
    await resuming.close()
    throw error
  }
  const backup = await backupService({
    ...options,
    config: config.backup,
    deployment: describeDeployment(config),
    folder,
    source: () => resuming.node?.backupSource,
  })
    .start()
    .catch(closeAndThrow)
  const health = await openHealth(config.process, {
    logFolder: options.logs.folder,
    metrics,
    isReady: () => resuming.node?.isReady() ?? false,
    tokens: () => healthTokensOf(config.process, tcp.secrets),
    backup: () => resuming.node?.backupSource.openSnapshot(),
    endDrill: () => folder.drill.end(),
    status: () => ({
      ...statusOf(nodeId, resuming.node),
      backup: backup?.readHealth(),
      drill: folder.readState(),
    }),
  }).catch(closeAndThrow)
  folder.drill.whenOff(() => void backup?.start())
  if (folder.drill.reason === 'requested') folder.drill.whenOff(() => resuming.node?.greetAgain())
  const { host, port, clusterId } = resuming
  logger.info('state_listening', { nodeId, clusterId, host, port, dataDir })
  const url = `tcp://${host}:${port}`
  return {
    facts: { url, nodeId, clusterId, host, port, dataDir, ...(health && { healthUrl: health.url }) },
    async stop() {
      folder.stop()
      await backup?.stop()
      // The health port stays open during the leadership transfer, because a stopping node is still alive.
      await resuming.close()
      await traces.close()
      health?.close()
      keys.end()
      return []
    },
  }
}

type Note = Parameters<typeof openStateNode>[0]['note']

/** The node's options that do not come from its settings. */
interface OwnOptions {
  readonly tcp: TcpOptions
  readonly port: number
  readonly onFatal: (error: Error) => void
  readonly note: Note
  readonly onRare: OnRare
  readonly onTraces: ReturnType<typeof logSpans>
}

function nodeOptions(
  { config, clock, onProgress }: Options,
  own: OwnOptions,
): Parameters<typeof openStateNode>[0] {
  const { host, dataDir, groupCount, nodeId, members, join } = config.state
  const { cluster } = config.cluster
  const { logTailBytesMax, logKeptBytesMax, memberSilenceMs, acceptClock } = config.state
  return {
    dataDir,
    nodeId,
    listen: { host, port: own.port },
    members: new Map(membersOf(members)),
    isJoining: join,
    birthWaitMs,
    cluster,
    groupCount,
    timing: createTiming(clock, config.process),
    settings: {
      logTailBytesMax,
      logKeptBytesMax,
      memberSilenceMs,
      acceptClock,
      opensLedger: config.state.ledger,
    },
    hold: config.upgrade.holdUpgrade,
    tcp: own.tcp,
    onProgress,
    onFatal: own.onFatal,
    note: own.note,
    onRare: own.onRare,
    onTraces: own.onTraces,
  }
}

/** `node` is undefined while the disk is full. */
function statusOf(nodeId: number, node: StateNode | undefined): object {
  if (node === undefined) return { nodeId, aside: true, groups: [], peers: [], state: [] }
  const { clusterId } = node
  return {
    nodeId,
    clusterId,
    groups: node.groups(),
    peers: node.peers(),
    state: node.status().groups,
  }
}
