/**
 * A cluster inside this process, in which each group has one replica that is its only voter.
 *
 * It uses the same storage format as any other cluster, so a folder made by `martillo start` can later grow
 * to more nodes.
 */
import { assert } from '../../lib/runtime/assert.ts'
import { loadProfiles } from '../../lib/runtime/load-tuning.ts'
import { timelineIn } from '../../lib/wire/cluster-id.ts'
import { TransportError } from '../../lib/wire/errors.ts'
import { type Cluster, ClusterError } from '../cluster.ts'
import { type Migrated, migratingFolder } from '../migration/index.ts'
import { newConfState } from '../raft/index.ts'
import type { DiskParts } from '../storage/disk-parts.ts'
import { newIncarnation } from '../storage/meta.ts'
import { StoreError } from '../storage/store.ts'
import { BackupSource } from './backup-source.ts'
import { type HostKind, type HostLoad, type HostOptions, type HostTransport, openHost } from './host.ts'

export interface SingleNodeOptions extends HostOptions {
  /** Number of groups for a new cluster, from 1 to 1024. Default 1. An existing cluster keeps its number. */
  readonly groupCount?: number
  /** The id of the last node of a cluster whose other nodes have left. */
  readonly lastNodeId?: number | undefined
  /** Leaves data that lacks the floor of features as it is until `raiseFloor`, so that a backup still suits its own release. */
  readonly holdsFloor?: boolean
  /** Called when the data of an older version has been migrated. */
  readonly onMigrated?: (facts: Migrated) => void
}

export interface SingleNode extends Cluster {
  readonly clusterId: string
  readonly backupSource: BackupSource
  /** Whether the folder has come from a backup or a recovery, and has not run since. */
  readonly isRestored: boolean
  /** Ends `holdsFloor`. Resolves when every group has the floor and takes commands. */
  raiseFloor(): Promise<void>
  load(): HostLoad
  diskParts(): Promise<DiskParts>
}

const nodeId = 1

/**
 * Opens the folder and resolves when commands are taken: after the checkpoint was loaded and the log after it
 * replayed. Rejects with StoreError, whose message is for the operator: `folder_in_use`, `disk_read_only`,
 * `disk_full`, `disk_failed`, `corrupt`, `foreign_data`.
 */
export async function openSingleNode(options: SingleNodeOptions): Promise<SingleNode> {
  const { dataDir, onMigrated, folder = migratingFolder(dataDir, onMigrated) } = options
  let holdsFloor = options.holdsFloor === true
  const host = await openHost({ ...options, folder }, { ...aloneIn(options), holdsFloor: () => holdsFloor })

  const isRestored = host.replicas.some(({ applied }) => {
    const timeline = timelineIn(host.clusterId)
    return timeline !== undefined && timeline !== applied.state.house.timeline
  })

  async function raiseFloor(): Promise<void> {
    holdsFloor = false
    await host.whenLeading()
  }

  try {
    host.start(false)
    await host.whenLeading()
    return Object.assign(host, { backupSource: new BackupSource(host), isRestored, raiseFloor })
  } catch (error) {
    await host.close()
    // A replica that failed while it was opened gives the reason as its cause.
    throw error instanceof ClusterError && error.cause instanceof Error ? error.cause : error
  }
}

function aloneIn({ dataDir, groupCount = 1, lastNodeId }: SingleNodeOptions): HostKind {
  return {
    loadProfile: loadProfiles.single,
    birth: ({ randomBytes }) => ({
      meta: {
        clusterId: Buffer.from(randomBytes(16)).toString('hex'),
        nodeId,
        groupCount,
        incarnation: newIncarnation(randomBytes),
        isFounding: false,
      },
      position: { index: 1, term: 1, confState: newConfState([nodeId]) },
      members: new Map(),
    }),
    check(meta) {
      if (meta.nodeId === (lastNodeId ?? nodeId)) return
      const text = `${dataDir} belongs to node ${meta.nodeId} of cluster ${meta.clusterId}`
      throw new StoreError(
        'foreign_data',
        `${text}, which has other members: start it as a node of its cluster`,
      )
    },
    transport: () => (lastNodeId === undefined ? nobody : formerPeers),
  }
}

/** The log after the checkpoint may still name nodes that a later entry removes. */
const formerPeers: HostTransport = {
  send: () => undefined,
  sendSnapshot: () => Promise.reject(new TransportError('closed', 'the other nodes have left')),
  sendClocks: () => undefined,
}

const nobody: HostTransport = {
  send(): void {
    assert(false, 'a replica that is alone has nobody to send to')
  },
  sendSnapshot() {
    assert(false, 'a replica that is alone has nobody to send to')
  },
  sendClocks(): void {
    assert(false, 'a node that is alone has nobody to compare clocks with')
  },
}
