/** Converts the records of a version 0.1.0 backup (format 2) into those of a format 1 backup. Both frame records alike. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { newConfState } from '../raft/index.ts'
import { writeOfCheckpoint } from '../storage/checkpoint.ts'
import { corrupt } from '../storage/layout.ts'
import { openLmdbStore } from '../storage/lmdb-store.ts'
import { snapshotPages } from '../storage/snapshot-rows.ts'
import type { Store } from '../storage/store.ts'
import { convertStore } from './convert-store.ts'

type BackupRecord = readonly unknown[]

/** Checkpoints need a voter. The restore replaces it with the members of the new cluster. */
const nodeId = 1

/**
 * The same backup always gives the same records, so every node of a cluster can restore it by itself. Works in a
 * temporary folder inside `dataDir`, which the caller has locked. Throws StoreError.
 */
export async function* migrateBackupRecords(
  records: AsyncIterable<BackupRecord>,
  dataDir: string,
): AsyncGenerator<BackupRecord> {
  const scratch = join(dataDir, 'migrating')
  rmSync(scratch, { recursive: true, force: true })
  let source: Store | undefined
  let target: Store | undefined
  try {
    source = openLmdbStore(join(scratch, 'old'))
    target = openLmdbStore(join(scratch, 'new'))
    const head = await storeRecords(records, source)
    yield head
    const pause = () => new Promise<void>((resolve) => systemTiming.afterTurn(resolve))
    const checkpoints = await convertStore(source, target, { groupCount: head[2] as number, nodeId })
    let rowCount = 0
    for (const [groupId, { index, term, stateHash }] of checkpoints) {
      yield ['group', groupId, index, term, stateHash]
      for await (const page of snapshotPages(target, groupId, pause)) {
        rowCount += page.length
        yield ['rows', page.flatMap(({ key, value }) => [key, value])]
      }
    }
    yield ['end', rowCount]
  } finally {
    await target?.close()
    await source?.close()
    rmSync(scratch, { recursive: true, force: true })
  }
}

/** Stores the old rows as they are, and resolves with the head record. Their checksums are verified when they are read. */
async function storeRecords(records: AsyncIterable<BackupRecord>, store: Store): Promise<BackupRecord> {
  let head: BackupRecord | undefined
  let rowCount = 0
  let isWhole = false
  for await (const record of records) {
    const [kind, ...fields] = record
    if (kind === 'head') head = record
    else if (kind === 'group') {
      const [groupId, index, term, stateHash] = fields as [GroupId, number, number, string]
      const confState = newConfState([nodeId])
      await store.commit([writeOfCheckpoint(groupId, { index, term, stateHash, confState })])
    } else if (kind === 'rows') {
      const flat = fields[0] as readonly Uint8Array[]
      const rows = flat.flatMap((key, at) => (at % 2 === 0 ? [{ key, value: flat[at + 1] }] : []))
      rowCount += rows.length
      await store.commit(rows)
    } else if (kind === 'end') isWhole = fields[0] === rowCount
  }
  if (head === undefined || !isWhole) throw corrupt('backup', 'it is incomplete')
  return head
}
