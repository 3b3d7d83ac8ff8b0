/**
 * Verifies the stored history against the stored ledger, and both against signed checkpoints.
 *
 * Checksums only detect accidental damage. This check also detects a changed event with a recomputed
 * checksum. Given a checkpoint that was kept elsewhere, it even detects one for which the whole Merkle tree
 * was recomputed. It decodes every row, event and hash up to the state's last checkpoint, and loads every book.
 *
 * Source: docs/internals/spec.md LEDGER11.
 */

import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Checkpoint } from '../../protocol/ledger/checkpoint.ts'
import { tileWidth } from '../../protocol/ledger/merkle.ts'
import { areEqual, invalid } from '../../protocol/ledger/primitives.ts'
import { groupsOf } from '../groups.ts'
import { hashOfLeaf, leafOf, saltsFrom } from '../ledger/leaves.ts'
import { fold, type Tree } from '../ledger/tree.ts'
import { findUnloadable, listClearing, sumClearing } from '../machine/index.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { dataFolder } from '../storage/data-folder.ts'
import { isHashBlock } from '../storage/hash-list.ts'
import { eventsRange } from '../storage/layout.ts'
import { readMeta } from '../storage/meta.ts'
import { pagesOf } from '../storage/pages.ts'
import { StoreError, type StoreReader, type StoreRow } from '../storage/store.ts'

export interface CheckedLedger extends Checkpoint {
  readonly groupId: GroupId
  /** Number of leaves whose events were deleted by the retention policy. */
  readonly removed: number
  /** Number of leaves covered by the largest of the given checkpoints. */
  readonly signedSize: number
}

export interface CheckOptions {
  /** Signed checkpoints. The caller must have verified their signatures. */
  readonly checkpoints: readonly Checkpoint[]
  /** Accepts a group that has never opened a ledger. Its events are still decoded. */
  readonly mayLackLedger?: boolean
  /** Called with what is left in the clearing account, unless unfinished work will still change it. */
  readonly onClearing?: (balances: ReturnType<typeof sumClearing>) => void
  readonly onProgress?: (done: number, total: number) => void
}

/** The folder must not be in use. Rejects with `ProofError` or StoreError. */
export async function checkFolder(dataDir: string, options: CheckOptions): Promise<readonly CheckedLedger[]> {
  const folder = dataFolder(dataDir)
  if (!folder.hasData) throw new StoreError('foreign_data', `${dataDir} is not a Martillo data folder`)
  const { afterTurn, clock } = systemTiming
  await using _lock = await folder.lock(clock.nowMs())
  const store = await folder.open()
  try {
    const checked: CheckedLedger[] = []
    const clearing: [string, number][] = []
    let isSettled = true
    for (const groupId of groupsOf(readMeta(store)?.groupCount ?? 0)) {
      const applied = await AppliedState.open({ store, groupId, afterTurn })
      if (applied.ledger === undefined && options.mayLackLedger === true)
        decodeEvents(store, groupId, applied)
      else checked.push(checkLedger(store, groupId, applied, options))
      const fault = findUnloadable(applied.state)
      if (fault !== undefined) throw new StoreError('corrupt', fault)
      if (options.onClearing) clearing.push(...listClearing(applied.state).amounts)
      isSettled &&= applied.state.intents.open.size === 0
    }
    if (isSettled) options.onClearing?.(sumClearing(clearing))
    const foreign = options.checkpoints.find(({ origin }) => !checked.some((one) => one.origin === origin))
    return foreign === undefined ? checked : invalid(`the folder has no ledger ${foreign.origin}`)
  } finally {
    await store.close()
  }
}

/** Throws StoreError `corrupt`. */
function decodeEvents(reader: StoreReader, groupId: GroupId, { history }: AppliedState): void {
  for (const page of pagesOf(reader, eventsRange(groupId)))
    for (const row of page) if (!isHashBlock(row.key)) history.eventsIn(row)
}

/** `applied` must be exactly at its last checkpoint. Throws `ProofError` or StoreError `corrupt`. */
export function checkLedger(
  reader: StoreReader,
  groupId: GroupId,
  applied: AppliedState,
  options: CheckOptions,
): CheckedLedger {
  const { history, ledger = invalid(`group ${groupId} has no ledger`), state } = applied
  const { base, seed } = state.ledger
  const { size } = ledger
  const tree = ledger.current()
  const at = (index: number): string => `group ${groupId}, position ${base + index + 1}`
  const mayBeRemoved = state.retention.removed.position > 0
  const isSeen = new Uint8Array(size)
  let count = 0
  let damage: StoreError | undefined
  const eventsIn = (row: StoreRow) => {
    try {
      return isHashBlock(row.key) ? [] : history.eventsIn(row)
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      // Continue: the damaged block's positions can be identified at the end, as the ones never seen.
      damage ??= error
      return []
    }
  }
  for (const page of pagesOf(reader, eventsRange(groupId))) {
    for (const { event, position } of page.flatMap(eventsIn)) {
      const index = position - base - 1
      // The mark that a removed auction leaves is not an event of the journal.
      if (index < 0 || index >= size || (mayBeRemoved && event.type === 'auction_removed')) continue
      const hash = hashOfLeaf(leafOf(event, position, saltsFrom(seed, position, 1)(position)))
      if (isSeen[index] === 1 || hash !== tree.levels[0]?.read(index, index + 1).toString('latin1'))
        invalid(`${at(index)}: the stored ${event.type} is not the event in the ledger`)
      isSeen[index] = 1
      count += 1
    }
    options.onProgress?.(count, size)
  }
  if (count < size && !mayBeRemoved)
    invalid(`${at(isSeen.indexOf(0))}: ${damage?.message ?? 'the event is missing'}`)
  if (damage !== undefined) throw damage
  checkLevels(tree, at)
  const origin = ledger.originIn(state.house.timeline)
  const signed = options.checkpoints.filter((one) => one.origin === origin)
  for (const one of signed) {
    if (one.size > size)
      invalid(
        `${at(size)}: the folder ends here, before the checkpoint; it is older, was cut, or its node was killed`,
      )
    if (!areEqual(one.root, ledger.rootAt(one.size)))
      invalid(`${at(one.size - 1)}: the ledger up to here is not the signed one`)
  }
  const signedSize = Math.max(0, ...signed.map((one) => one.size))
  return { groupId, origin, size, root: ledger.rootAt(size), removed: size - count, signedSize }
}

function checkLevels({ levels }: Tree, at: (index: number) => string): void {
  for (const [level, below] of levels.entries()) {
    const above = levels[level + 1]
    for (let index = 0; index < (above?.length ?? 0); index++) {
      const root = fold(below.read(index * tileWidth, (index + 1) * tileWidth))
      if (root !== above?.read(index, index + 1).toString('latin1'))
        invalid(
          `${at(index * tileWidth ** (level + 1))}: the tile of level ${level} from here has another root`,
        )
    }
  }
}
