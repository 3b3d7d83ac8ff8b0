/** Reads which cluster a data folder belongs to, so that the folder of `martillo start` can be started as a state node. */
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { dataFolder } from '../storage/data-folder.ts'
import { readMeta } from '../storage/meta.ts'
import { StoreError } from '../storage/store.ts'

export interface FolderIdentity {
  /** Accepted wherever the cluster's name is. */
  readonly cluster: string
  readonly nodeId: number
  readonly groupCount: number
}

/** The folder must not be in use. Rejects with StoreError. */
export async function readFolderIdentity(dataDir: string, nowMs: number): Promise<FolderIdentity> {
  const folder = dataFolder(dataDir)
  const noData = new StoreError('foreign_data', `${dataDir} is not a Martillo data folder`)
  if (!folder.hasData) throw noData
  const lock = await folder.lock(nowMs)
  try {
    const store = await folder.open()
    try {
      const meta = readMeta(store)
      if (meta === undefined) throw noData
      return { cluster: nameIdOf(meta.clusterId), nodeId: meta.nodeId, groupCount: meta.groupCount }
    } finally {
      await store.close()
    }
  } finally {
    await lock.release()
  }
}
