/**
 * Measures how many bytes of a data folder belong to the log, the state, the history and the ledger.
 *
 * It reads every row, about a second per few hundred thousand, so it is meant for on-demand use. LMDB's page
 * overhead and free pages are not counted. Everything except the log is read from one consistent view.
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
  /** Rows of the state, including those staged by a checkpoint or an incoming snapshot. */
  readonly stateBytes: number
  /** Events of all auctions. */
  readonly historyBytes: number
  /** Hashes of the Merkle tree. */
  readonly ledgerBytes: number
}

/** Sums the sizes of the keys and values of all groups, yielding to the event loop between pages. */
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
