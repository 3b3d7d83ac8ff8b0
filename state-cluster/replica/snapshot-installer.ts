/**
 * Installs a snapshot whose rows have arrived: first the members, rows and history, then the loaded state.
 *
 * The writes from `begin` are committed together with the new log. After a crash the node therefore starts
 * either from the old state or, through `finishInstall`, from the new one. `finish` loads the state from
 * durable data.
 *
 * Source: docs/internals/raft.md, the caller's duty 4; docs/internals/spec.md SNAP2 to SNAP4.
 */

import type { Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { finishInstall, writeOfInstalling } from '../storage/incoming-snapshot.ts'
import { type Members, writeOfMembers } from '../storage/member-record.ts'
import type { Store } from '../storage/store.ts'
import { AppliedState, type Machine } from './applied-state.ts'
import type { SnapshotInstaller } from './log-writer.ts'
import type { SnapshotArrival } from './snapshot-arrival.ts'
import { headOf } from './snapshot-head.ts'

export interface InstalledState {
  readonly applied: AppliedState
  readonly members: Members
}

export interface SnapshotInstallerOptions {
  readonly store: Store
  readonly groupId: GroupId
  readonly arrival: SnapshotArrival
  /** Frees the old state, whose memory is needed for the new one. */
  readonly release: () => void
  readonly machine: Machine | undefined
  readonly pieceRows: number
  readonly afterTurn: Timing['afterTurn']
}

export function snapshotInstaller({
  store,
  groupId,
  arrival,
  release,
  machine,
  pieceRows,
  afterTurn,
}: SnapshotInstallerOptions): SnapshotInstaller<InstalledState> {
  let members: Members = new Map()
  return {
    begin(snapshot) {
      if (!arrival.hasArrived) throw new Error('a snapshot is installed when its rows have arrived')
      const head = headOf(snapshot)
      members = head.members
      const writes = [writeOfMembers(groupId, members), writeOfInstalling(groupId, head.position)]
      return { position: head.position, writes }
    },
    async finish() {
      release()
      await finishInstall(store, groupId, () => new Promise((resolve) => afterTurn(resolve)))
      const applied = await AppliedState.open({ store, groupId, machine, pieceRows, afterTurn })
      arrival.done()
      return { applied, members }
    },
  }
}
