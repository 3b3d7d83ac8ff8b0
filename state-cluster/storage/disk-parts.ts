/**
 * What the bytes of a folder are: log, state, history.
 *
 * Every row is read and counted. That takes a second for a few hundred thousand rows, so it is for a person who
 * asks, not for every tick. Pages that LMDB keeps around the rows, and free ones, are in no part.
 * Invariant: state and history are read from one view, so their numbers are right whatever is written meanwhile; the log is
 * read as it goes on.
 */

import { setImmediate as nextTurn } from 'node:timers/promises'
import type { GroupId } from '../../protocol/ids.ts'
import { hashesRange } from './hash-list.ts'
import { entryRange, eventsRange, incomingRange, rowRange, stagedRange } from './layout.ts'
import { pagesOf } from './pages.ts'
import type { Store, StoreRange, StoreReader } from './store.ts'

export interface DiskParts {
  /** Entries of the log. */
  readonly logBytes: number
  /** Rows of the state, those that wait in a checkpoint or a snapshot for their places included. */
  readonly stateBytes: number
  /** Events of all auctions. */
  readonly historyBytes: number
  /** Hashes of the Merkle tree. */
  readonly ledgerBytes: number
}

/** Keys and values of all groups, in bytes. Other turns come in between. */
export async function partsOf(store: Store, groups: readonly GroupId[]): Promise<DiskParts> {
  const sum = async (
    reader: StoreReader,
    rangesOf: (groupId: GroupId) => readonly StoreRange[],
  ): Promise<number> => {
    let byteCount = 0
    for (const range of groups.flatMap(rangesOf)) {
      for (const page of pagesOf(reader, range)) {
        for (const { key, value } of page) byteCount += key.length + value.length
        await nextTurn()
      }
    }
    return byteCount
  }
  const view = store.view()
  try {
    return {
      logBytes: await sum(store, (groupId) => [entryRange(groupId, 0, 2 ** 48 - 1)]),
      stateBytes: await sum(view, (groupId) => [
        rowRange(groupId),
        stagedRange(groupId, 0),
        incomingRange(groupId),
      ]),
      historyBytes: await sum(view, (groupId) => [
        { ...eventsRange(groupId), from: hashesRange(groupId).to },
      ]),
      ledgerBytes: await sum(view, (groupId) => [hashesRange(groupId)]),
    }
  } finally {
    view.close()
  }
}
