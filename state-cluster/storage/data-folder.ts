/**
 * The folder in which a node keeps its data, as a port.
 *
 *   lock ─► open ─► the store of this folder        setAside ─► the next `open` makes an empty one
 *
 * `dataFolder` is the real one; the simulator has its own. Left to others: what the rows mean (layout.ts).
 * Invariant: a folder that had data is not taken for a new one: `open` then throws StoreError `data_lost`, until its
 * data were set aside. Source: docs/reference/spec.md STORE19, REBUILD1.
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
  /** Takes the folder for this process. Rejects with StoreError `folder_in_use`, `disk_read_only`, `disk_full`. */
  lock(nowMs: number): Promise<FolderLock>
  /** Opens what is there, or makes it. Rejects with StoreError. */
  open(): Promise<Store>
  /** The seed of this node's Ed25519 key. Throws StoreError. Absent: the node signs nothing. */
  signingKey?(): Uint8Array
  /** Whether there are data, readable or not. */
  readonly hasData: boolean
  /** Names the data something else; gives where they are now, if there were any. */
  setAside(nowMs: number): string | undefined
  /** An error at what is there, with what the operator can do. */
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
 * Opens log and state of a folder that this process has locked:
 *
 *   <dataDir>/state/data.mdb        state and history        <dataDir>/state/log/…        the log
 *
 * Rejects with StoreError; `data_lost` where the log of a state is gone.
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
