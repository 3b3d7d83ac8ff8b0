/** Writes the groups of a version 0.1.0 store into an empty store as checkpoints of today, and verifies them. */

import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { groupsOf } from '../groups.ts'
import { rows, type State, stateHash } from '../machine/index.ts'
import { newConfState } from '../raft/index.ts'
import { AppliedState, writeOfNewState } from '../replica/applied-state.ts'
import { type CheckpointPosition, writeOfCheckpoint } from '../storage/checkpoint.ts'
import { encodeBytes, rowKey, rowName } from '../storage/layout.ts'
import { pack } from '../storage/pack.ts'
import type { Store, StoreReader, StoreWrite } from '../storage/store.ts'
import { convertHistory } from './convert-history.ts'
import { type AuctionEnd, convertState, listAuctions } from './convert-state.ts'
import { readOldGroup } from './old-group.ts'

/** Limits on what is held in memory before it is written. */
const eventsPerFlush = 100_000
const writesPerCommit = 1_024

const endingEvents: ReadonlySet<string> = new Set(['auction_sold', 'auction_passed', 'auction_cancelled'])

/** Resolves with the new checkpoints in order of group; each names `nodeId` as its only voter. Rejects with StoreError. */
export async function convertStore(
  source: StoreReader,
  target: Store,
  { groupCount, nodeId }: { readonly groupCount: number; readonly nodeId: number },
): Promise<readonly (readonly [GroupId, CheckpointPosition])[]> {
  const checkpoints: [GroupId, CheckpointPosition][] = []
  const bidderIds = new Set<unknown>()
  // Buyers live in the first group, and their rows record whether they have bid in any group. So it comes last.
  for (const groupId of groupsOf(groupCount).toReversed()) {
    const converted = await convertGroup(source, target, groupId, bidderIds)
    const position = { ...converted, confState: newConfState([nodeId]) }
    await target.commit([writeOfCheckpoint(groupId, position)])
    // Loading the checkpoint compares its hash with that of the converted state.
    await AppliedState.open({ store: target, groupId, afterTurn: systemTiming.afterTurn })
    checkpoints.unshift([groupId, position])
  }
  return checkpoints
}

async function convertGroup(
  source: StoreReader,
  target: Store,
  groupId: GroupId,
  bidderIds: Set<unknown>,
): Promise<Omit<CheckpointPosition, 'confState'>> {
  const old = readOldGroup(source, groupId)
  await target.commit([writeOfNewState(groupId, { index: 0, term: 0, confState: newConfState([]) })])
  const { history } = await AppliedState.open({ store: target, groupId, afterTurn: systemTiming.afterTurn })
  const flush = async (): Promise<void> => {
    await commitAll(target, history.freeze().writes)
    history.thaw()
  }
  const ends = new Map<string, AuctionEnd>()
  let eventCount = 0
  for (const event of convertHistory(old.history, listAuctions(old.rows(), bidderIds))) {
    history.add(event, ++eventCount)
    if (endingEvents.has(event.type) && 'auctionId' in event)
      ends.set(event.auctionId as string, [event.atMs, eventCount])
    if (history.freshCount >= eventsPerFlush) await flush()
  }
  await flush()
  const state = convertState(old.rows, { bidderIds, ends, eventCount })
  await commitAll(target, encodeRows(groupId, state))
  return { index: old.index, term: old.term, stateHash: stateHash(state) }
}

function* encodeRows(groupId: GroupId, state: State): Generator<StoreWrite> {
  for (const row of rows(state)) {
    const key = rowKey(groupId, rowName(row.kind, row.key))
    yield { key, value: encodeBytes(key, pack(row.value)) }
  }
}

async function commitAll(store: Store, writes: Iterable<StoreWrite>): Promise<void> {
  const batch: StoreWrite[] = []
  for (const write of writes) if (batch.push(write) === writesPerCommit) await store.commit(batch.splice(0))
  await store.commit(batch)
}
