/** Reads which cluster a data folder belongs to, so that the folder of `martillo start` can be started as a state node. */
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { groupsOf } from '../groups.ts'
import { dataFolder } from '../storage/data-folder.ts'
import { type Members, readMembers } from '../storage/member-record.ts'
import { readMeta, type StoreMeta } from '../storage/meta.ts'
import { type Store, StoreError } from '../storage/store.ts'

export interface FolderIdentity {
  /** Accepted wherever the cluster's name is. */
  readonly cluster: string
  readonly nodeId: number
  readonly groupCount: number
}

/** The folder must not be in use. Rejects with StoreError. */
export async function readFolderIdentity(dataDir: string, nowMs: number): Promise<FolderIdentity> {
  return await readFolder(dataDir, nowMs, (_, { clusterId, groupCount, nodeId }) => ({
    cluster: nameIdOf(clusterId),
    nodeId,
    groupCount,
  }))
}

/** The nodes that any group of the folder lists. A folder that has only run alone lists none. Rejects like `readFolderIdentity`. */
export async function readFolderMembers(dataDir: string, nowMs: number): Promise<Members> {
  return await readFolder(
    dataDir,
    nowMs,
    (store, { groupCount }) =>
      new Map(groupsOf(groupCount).flatMap((groupId) => [...readMembers(store, groupId)])),
  )
}

async function readFolder<Value>(
  dataDir: string,
  nowMs: number,
  read: (store: Store, meta: StoreMeta) => Value,
): Promise<Value> {
  const folder = dataFolder(dataDir)
  const noData = new StoreError('foreign_data', `${dataDir} is not a Martillo data folder`)
  if (!folder.hasData) throw noData
  await using _lock = await folder.lock(nowMs)
  const store = await folder.open()
  try {
    const meta = readMeta(store)
    if (meta === undefined) throw noData
    return read(store, meta)
  } finally {
    await store.close()
  }
}
