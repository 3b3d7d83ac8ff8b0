/**
 * The interface to a node's data folder. `dataFolder` is the real implementation; the simulator has its own.
 *
 *   lock ─► open ─► the store of this folder        setAside ─► the next `open` makes an empty one
 *
 * A folder that once had data is never mistaken for a new one: `open` throws StoreError `data_lost` until
 * `setAside` is called.
 *
 * Source: docs/internals/spec.md STORE19, REBUILD1.
 */

import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import type { GroupId } from '../../protocol/ids.ts'
import { forgetMade, withWayOut } from './data-file.ts'
import { DataStore, unfinished } from './data-store.ts'
import { type FolderLock, lockFolder } from './folder-lock.ts'
import { openJournal } from './journal.ts'
import { hardStateKey } from './layout.ts'
import { openLmdbStore } from './lmdb-store.ts'
import { readMeta } from './meta.ts'
import { signingKeyIn } from './signing-key.ts'
import { type Store, StoreError } from './store.ts'

/** The folder was written by version 0.1.0. state-cluster/migration converts it. */
export class UnmigratedError extends StoreError {
  constructor(folder: string) {
    const text = 'start it once with `martillo start` or `martillo state`, which migrates it'
    super('foreign_data', `${folder} was written by version 0.1.0: ${text}`)
  }
}

export interface DataFolder {
  /** Locks the folder. Rejects with StoreError `folder_in_use`, `disk_read_only` or `disk_full`. */
  lock(nowMs: number): Promise<FolderLock>
  /** Opens the store, creating it if needed. Rejects with StoreError. */
  open(): Promise<Store>
  /** The seed of this node's Ed25519 key. Throws StoreError. Absent: the node signs nothing. */
  signingKey?(): Uint8Array
  /** Whether the folder has data, readable or not. */
  readonly hasData: boolean
  /** Renames the existing data. Returns its new path, or `undefined` if there was none. */
  setAside(nowMs: number): string | undefined
  /** Adds advice for the operator to an error about the stored data. */
  explained(error: unknown): unknown
}

export function dataFolder(dataDir: string): DataFolder {
  const state = join(dataDir, 'state')
  return {
    lock: (nowMs) => lockFolder(dataDir, { nowMs }),
    open: () => openData(dataDir),
    signingKey: () => signingKeyIn(dataDir),
    get hasData() {
      return existsSync(state)
    },
    setAside(nowMs) {
      const aside = `${state}.old-${nowMs}`
      const isThere = existsSync(state)
      forgetMade(state)
      if (isThere) renameSync(state, aside)
      return isThere ? aside : undefined
    },
    explained: (error) => withWayOut(error, state),
  }
}

/**
 * Opens the log and state in a folder that this process has locked:
 *
 *   <dataDir>/state/data.mdb        state and history        <dataDir>/state/log/…        the log
 *
 * Rejects with StoreError, with `data_lost` if the state exists but its log is gone.
 */
export async function openData(dataDir: string): Promise<Store> {
  const folder = join(dataDir, 'state')
  const state = openLmdbStore(folder)
  try {
    // Version 0.1.0 also called its format 2. It is the only format that has the Raft log in LMDB.
    if (readMeta(state) !== undefined && state.get(hardStateKey(0 as GroupId)) !== undefined)
      throw new UnmigratedError(folder)
    const log = await openJournal(join(folder, 'log'))
    try {
      const writes = unfinished(state, log)
      if (writes !== undefined) await log.commit(writes)
      return new DataStore(state, log)
    } catch (error) {
      await log.close()
      throw error
    }
  } catch (error) {
    await state.close()
    throw error
  }
}
