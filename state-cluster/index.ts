/**
 * The entry point of the whole state cluster: all of office.ts, and the means to run nodes and connect to them.
 *
 * Production code outside this folder imports only this file, office.ts or engine.ts. The simulator, benchmarks and
 * tests may import the modules directly.
 *
 * Source: docs/internals/style.md.
 */

export { isBlocked } from './blocked-read.ts'
export {
  findMonitorName,
  isServerPrincipal,
  notifierPrincipal,
  ordersPrincipal,
  readClusterView,
} from './cluster-view.ts'
export { connectCluster, type RemoteCluster, type RemoteClusterOptions } from './link/client/remote.ts'
export type { CountLink } from './link/client/retry-queue.ts'
export { heirsMax, type RecordedFailover } from './link/survey-wire.ts'
export { sharedRecordLengthMax } from './machine/engine/house/shared-record.ts'
export { checkBackup, type Restored, type RestoreOptions, restoreBackup } from './node/backup.ts'
export { areHeartbeats, type BackupSource } from './node/backup-source.ts'
export { type CheckedLedger, checkFolder } from './node/check-ledger.ts'
export { type DroppedEntry, dropEntry } from './node/drop-entry.ts'
export { readFolderIdentity, readFolderMembers } from './node/folder-identity.ts'
export type { HostLoad, NodeRareEvent, StartProgress } from './node/host.ts'
export { decodeLogBatches, encodeLogBatches, endInCut, type LogBatch, listStamps } from './node/log-batch.ts'
export {
  type MembersByGroup,
  MembershipClient,
  MembershipError,
  type NewMember,
} from './node/membership-client.ts'
export {
  clusterIdOf,
  type NodeGroupStatus,
  type NodeNote,
  openStateNode,
  type StateNode,
  type StateNodeOptions,
} from './node/node.ts'
export { type Recovered, recoverFolder } from './node/recover.ts'
export { setAsideInFolder } from './node/set-aside.ts'
export { openSingleNode, type SingleNode, type SingleNodeOptions } from './node/single-node.ts'
export { stallKinds } from './node/stall-watch.ts'
export * from './office.ts'
export { readOwnersIfAble } from './owners-read.ts'
export { EntryError, isDiskFault, StateHashError } from './replica/applied-state.ts'
export type { FailingCommand } from './replica/containment.ts'
export type { Standstill } from './replica/failed-entries.ts'
export type { ChangeOutcome, MemberChange } from './replica/membership.ts'
export { snapshotReasons } from './replica/rare-events.ts'
export { defaultReplicaSettings, type ReplicaSettings } from './replica/settings.ts'
export type { DiskParts } from './storage/disk-parts.ts'
export { hasRoom } from './storage/disk-space.ts'
export { checkFolderAccess } from './storage/folder.ts'
export { findLockingProcess } from './storage/folder-lock.ts'
export { StoreError, type StoreErrorCode, type StoreStats } from './storage/store.ts'
