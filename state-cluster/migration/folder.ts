/**
 * Migrates a data directory of version 0.1.0 when it is opened, and keeps the original.
 *
 *   1. convert  state               into  migrating/state
 *   2. rename   migrating/state     to    state.migrated        the conversion is complete and durable
 *   3. rename   state               to    state.0.1.0           the original, never written to
 *   4. rename   state.migrated      to    state
 *
 * After a crash before step 3 the next start begins again; after it, the next start does step 4.
 */
import { existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolder } from '../../lib/runtime/sync-path.ts'
import { groupsOf } from '../groups.ts'
import { type DataFolder, dataFolder, openData, UnmigratedError } from '../storage/data-folder.ts'
import { writesOfNewLog } from '../storage/disk-log.ts'
import { corrupt, installingKey } from '../storage/layout.ts'
import { openLmdbStore } from '../storage/lmdb-store.ts'
import { readMembers, writeOfMembers } from '../storage/member-record.ts'
import { newIncarnation, readMeta, type StoreMeta, writeOfMeta } from '../storage/meta.ts'
import { type Store, StoreError, type StoreReader } from '../storage/store.ts'
import { storeError } from '../storage/store-error.ts'
import { convertStore } from './convert-store.ts'
import { readLogEnd, requireCheckpoint } from './old-group.ts'

export interface Migrated {
  readonly fromVersion: string
  /** The folder that now holds the unchanged original. */
  readonly original: string
}

export interface MigrationOptions {
  readonly onMigrated?: ((facts: Migrated) => void) | undefined
  /** Lets the folder of a cluster member migrate, for a caller that makes it the only member of a new cluster. */
  readonly leavesCluster?: boolean
}

const fromVersion = '0.1.0'

/** The folder `dataDir`, migrated when it is opened. */
export function migratingFolder(dataDir: string, onMigrated?: MigrationOptions['onMigrated']): DataFolder {
  return Object.assign(dataFolder(dataDir), { open: () => openMigrated(dataDir, { onMigrated }) })
}

/** Like `openData`, but migrates the data of version 0.1.0 first. The caller holds the folder's lock. */
export async function openMigrated(dataDir: string, options: MigrationOptions = {}): Promise<Store> {
  const state = join(dataDir, 'state')
  const migrated = `${state}.migrated`
  const scratch = join(dataDir, 'migrating')
  const rename = (from: string, to: string): void => {
    renameSync(from, to)
    syncFolder(dataDir)
  }
  try {
    if (existsSync(migrated) && !existsSync(state)) rename(migrated, state)
    return await openData(dataDir)
  } catch (error) {
    if (!(error instanceof UnmigratedError)) throw storeError(error, dataDir)
  }
  try {
    for (const leftover of [scratch, migrated]) rmSync(leftover, { recursive: true, force: true })
    await convertFolder(state, scratch, options)
    rename(join(scratch, 'state'), migrated)
    rmSync(scratch, { recursive: true })
    const original = findFreeName(`${state}.${fromVersion}`)
    rename(state, original)
    rename(migrated, state)
    options.onMigrated?.({ fromVersion, original })
  } catch (error) {
    rmSync(scratch, { recursive: true, force: true })
    throw explainFailure(storeError(error, dataDir), state)
  }
  return await openData(dataDir)
}

function findFreeName(path: string): string {
  let free = path
  for (let number = 2; existsSync(free); number++) free = `${path}-${number}`
  return free
}

function explainFailure(error: StoreError, state: string): StoreError {
  if (error.code === 'foreign_data') return error
  const text = `${state} was written by version ${fromVersion} and could not be migrated; its data is unchanged`
  // `corrupt` would be reported with the advice to remove the folder.
  const code = error.code === 'corrupt' ? 'data_damaged' : error.code
  return new StoreError(code, `${text}: ${error.message}`, { cause: error })
}

async function convertFolder(state: string, targetDir: string, options: MigrationOptions): Promise<void> {
  const source = openLmdbStore(state)
  let target: Store | undefined
  try {
    const meta = readMeta(source)
    if (meta === undefined) throw corrupt('description of the data folder', 'it is not there')
    refuseUnsafe(source, meta, state, options)
    target = await openData(targetDir)
    const checkpoints = await convertStore(source, target, meta)
    await target.commit([
      ...checkpoints.flatMap(([groupId, position]) => [
        ...writesOfNewLog(groupId, position),
        writeOfMembers(groupId, readMembers(source, groupId)),
      ]),
      writeOfMeta({ ...meta, incarnation: meta.incarnation || newIncarnation(), isFounding: false }),
    ])
  } finally {
    await target?.close()
    await source.close()
  }
}

/**
 * Members of a cluster cannot migrate one by one: their logs end at different entries, and none knows alone which of its
 * last entries the cluster has committed.
 */
function refuseUnsafe(source: StoreReader, meta: StoreMeta, state: string, options: MigrationOptions): void {
  const groups = groupsOf(meta.groupCount)
  const subject = `${state} was written by version ${fromVersion}`
  if (groups.some((groupId) => source.get(installingKey(groupId)) !== undefined)) {
    const text = `${subject}, which stopped while it was catching up from a snapshot: migrate another node of its cluster`
    throw new StoreError('foreign_data', text)
  }
  const isAlone = groups.every((groupId) => {
    const { voters, votersOutgoing } = requireCheckpoint(source, groupId).confState
    const ids = [...voters, ...votersOutgoing, ...readMembers(source, groupId).keys()]
    return voters.length === 1 && ids.every((id) => id === meta.nodeId)
  })
  if (isAlone || options.leavesCluster === true) return
  const ends = groups.map((groupId) => {
    const { index, term } = readLogEnd(source, groupId)
    return `group ${groupId}: term ${term}, index ${index}`
  })
  throw new StoreError(
    'foreign_data',
    `${subject} as one node of a cluster, and a cluster migrates as a whole. The data is intact and unchanged. ` +
      'Either take a backup with the old version and run `martillo state restore` with it on every node, or stop all nodes, ' +
      'run `martillo state recover` on the node whose log ends last (highest term, then highest index), and let the others ' +
      `join it with empty folders. This log ends at ${ends.join('; ')}. See "Upgrade from 0.1.0" in CHANGELOG.md`,
  )
}
