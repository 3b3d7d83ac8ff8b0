/**
 * Rebuilds a node whose folder is lost, damaged or too old, from the other nodes.
 *
 * It keeps its number: it leaves the cluster, gets an empty folder with another incarnation, and joins again with that.
 *
 *   lock ─► leave ─► old folder set aside ─► empty one made ─► join (names its incarnation) ─► start: a snapshot comes
 *
 * Invariant: the old folder is touched only when nobody counts on it any more, and is set aside, not removed; broken
 * off anywhere, the command may be given again. The caller talks to the cluster.
 * Source: docs/reference/spec.md REBUILD1; Raft dissertation §4.2.
 */
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { newConfState } from '../raft/index.ts'
import { type DataFolder, dataFolder } from '../storage/data-folder.ts'
import { newIncarnation, readMeta, type StoreMeta } from '../storage/meta.ts'
import { type Store, StoreError, type StoreErrorCode } from '../storage/store.ts'
import { makeBirth } from './host.ts'

export interface RebuildOptions {
  /** Of the node, which must not run. */
  readonly dataDir: string
  /** What is there. Default: the folder of that name. */
  readonly folder?: DataFolder
  readonly nodeId: number
  /** Of the cluster that it comes back to. */
  readonly clusterId: string
  readonly groupCount: number
  readonly nowMs: number
  /** Of the new folder. Default: drawn. */
  readonly incarnation?: string
  /** Resolves when the node is a member of no group any more. */
  readonly leave: () => Promise<void>
  /** Resolves when the node is a member of every group, with this folder. */
  readonly join: (incarnation: string) => Promise<void>
}

/** Resolves with where the old folder is now, if there was one. Rejects with StoreError, or as `leave` and `join` do. */
export async function rebuildFolder(options: RebuildOptions): Promise<string | undefined> {
  const { dataDir, folder = dataFolder(dataDir), nowMs, incarnation = newIncarnation() } = options
  const lock = await folder.lock(nowMs)
  try {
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
  } finally {
    await lock.release()
  }
}

/** A folder that is somebody else's stays; one that cannot be read is what this is for. */
async function checkOwner(folder: DataFolder, { dataDir, clusterId, nodeId }: RebuildOptions): Promise<void> {
  const meta = await readOwner(folder)
  // One that began anew in the place of a lost one is of the same name (IDENT6); it is set aside like any other.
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
