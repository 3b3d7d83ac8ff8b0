/**
 * Rebuilds a node whose folder is lost, damaged or outdated from the other nodes.
 *
 * The node keeps its id. It leaves the cluster, gets an empty folder with a new incarnation, and joins again.
 *
 *   lock ─► leave ─► old folder set aside ─► empty one made ─► join (names its incarnation) ─► start: a snapshot comes
 *
 * The old folder is touched only after the node has left, and it is renamed, not deleted. An interrupted
 * rebuild can be run again.
 *
 * Source: docs/internals/spec.md REBUILD1; Raft dissertation §4.2.
 */
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { newConfState } from '../raft/index.ts'
import { type DataFolder, dataFolder } from '../storage/data-folder.ts'
import { newIncarnation, readMeta, type StoreMeta } from '../storage/meta.ts'
import { type Store, StoreError, type StoreErrorCode } from '../storage/store.ts'
import { makeBirth } from './host.ts'

export interface RebuildOptions {
  /** The node's data folder. The node must be stopped. */
  readonly dataDir: string
  /** Default: the real folder at `dataDir`. */
  readonly folder?: DataFolder
  readonly nodeId: number
  /** The id of the cluster to rejoin. */
  readonly clusterId: string
  readonly groupCount: number
  readonly nowMs: number
  /** The id of the new folder. Default: random. */
  readonly incarnation?: string
  /** Resolves when the node is a member of no group any more. */
  readonly leave: () => Promise<void>
  /** Resolves when the node is a member of every group, with this folder. */
  readonly join: (incarnation: string) => Promise<void>
}

/**
 * Resolves with the old folder's new path, if any. Rejects with StoreError or an error of `leave` or `join`.
 */
export async function rebuildFolder(options: RebuildOptions): Promise<string | undefined> {
  const { dataDir, folder = dataFolder(dataDir), nowMs, incarnation = newIncarnation() } = options
  await using _lock = await folder.lock(nowMs)
  if (folder.hasData) await checkOwner(folder, options)
  await options.leave()
  const aside = folder.setAside(nowMs)
  const { clusterId, nodeId, groupCount } = options
  const meta = { clusterId, nodeId, groupCount, incarnation, isFounding: false }
  const store = await folder.open()
  try {
    const position = { index: 0, term: 0, confState: newConfState([]) }
    await makeBirth(store, { meta, position, members: new Map() })
  } finally {
    await store.close()
  }
  await options.join(incarnation)
  return aside
}

/** Refuses another node's folder. An unreadable folder is accepted, since that is what a rebuild is for. */
async function checkOwner(folder: DataFolder, { dataDir, clusterId, nodeId }: RebuildOptions): Promise<void> {
  const meta = await readOwner(folder)
  // Compare only names: a folder that started afresh in place of a lost one (IDENT6) is set aside too.
  if (meta === undefined || (nameIdOf(meta.clusterId) === nameIdOf(clusterId) && meta.nodeId === nodeId))
    return
  const owner = `node ${meta.nodeId} of cluster ${meta.clusterId}`
  throw new StoreError(
    'foreign_data',
    `${dataDir} belongs to ${owner}, not to node ${nodeId} of ${clusterId}`,
  )
}

const unreadable: ReadonlySet<StoreErrorCode> = new Set(['corrupt', 'data_damaged', 'data_lost'])

async function readOwner(folder: DataFolder): Promise<StoreMeta | undefined> {
  let store: Store | undefined
  try {
    store = await folder.open()
    return readMeta(store)
  } catch (error) {
    if (error instanceof StoreError && unreadable.has(error.code)) return undefined
    throw error
  } finally {
    await store?.close()
  }
}
