/**
 * Sets aside the commands in a stopped node's log that the state machine cannot apply.
 *
 * This is for a node that cannot start, and for a cluster that does not have `agreed_incidents` yet. The operator runs it on
 * every node. The result depends only on the log and the build, so the logs still match afterwards.
 *
 * Source: docs/internals/spec.md INCIDENT5.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { groupsOf } from '../groups.ts'
import type { Entry } from '../raft/index.ts'
import { AppliedState, EntryError, type Machine } from '../replica/applied-state.ts'
import {
  type ContainmentOptions,
  contain,
  describeFailing,
  type FailingCommand,
  replayUpTo,
} from '../replica/containment.ts'
import { defaultReplicaSettings } from '../replica/settings.ts'
import { openData } from '../storage/data-folder.ts'
import { DiskLog } from '../storage/disk-log.ts'
import { lockFolder } from '../storage/folder-lock.ts'
import { finishInstall } from '../storage/incoming-snapshot.ts'
import { readMeta } from '../storage/meta.ts'
import { type Store, StoreError } from '../storage/store.ts'

export interface SetAsideOptions {
  readonly dataDir: string
  /** Only reports what would be set aside. */
  readonly isDryRun: boolean
  readonly nowMs: number
  /** Default: the production state machine. */
  readonly machine?: Machine
}

/** The folder must not be in use. Rejects with StoreError, or with EntryError if an entry fails without a command at fault. */
export async function setAsideInFolder(options: SetAsideOptions): Promise<readonly FailingCommand[]> {
  const { dataDir, nowMs } = options
  const lock = await lockFolder(dataDir, { nowMs })
  let store: Store | undefined
  try {
    store = await openData(dataDir)
    const meta = readMeta(store)
    if (meta === undefined) throw new StoreError('foreign_data', `${dataDir} holds no data`)
    const found: FailingCommand[] = []
    for (const groupId of groupsOf(meta.groupCount))
      found.push(...(await repairGroup(store, groupId, options)))
    return found
  } finally {
    await store?.close()
    await lock.release()
  }
}

async function repairGroup(
  store: Store,
  groupId: GroupId,
  { isDryRun, machine }: SetAsideOptions,
): Promise<readonly FailingCommand[]> {
  await finishInstall(store, groupId)
  const load = { store, groupId, machine, afterTurn: setImmediate }
  let state = await AppliedState.open(load)
  const { logKeptBytesMax: keptBytesMax, logTailBytesMax: tailBytesMax } = defaultReplicaSettings
  const log = DiskLog.open({ reader: store, groupId, checkpoint: state.position, keptBytesMax, tailBytesMax })
  const rewritten = new Map<number, Entry>()
  const entries: DiskLog['entries'] = (from, to, bytesMax) =>
    log.entries(from, to, bytesMax).map((entry) => rewritten.get(entry.index) ?? entry)
  const options: ContainmentOptions = { ...load, log: { entries }, confState: state.position.confState }
  const found: FailingCommand[] = []
  while (state.appliedIndex < log.lastIndex()) {
    try {
      await replayUpTo(options, state, log.lastIndex())
    } catch (error) {
      const [entry] = error instanceof EntryError ? entries(error.index, error.index + 1, 0) : []
      if (entry?.type !== 'EntryNormal') throw error
      const contained = await contain(options, entry)
      state = contained.state
      if (contained.setAside.length > 0) rewritten.set(entry.index, contained.entry)
      found.push(...contained.setAside.map(describeFailing))
    }
  }
  if (!isDryRun)
    for (const entry of rewritten.values()) await log.rewrite(entry, (write) => store.commit([write]))
  return found
}
