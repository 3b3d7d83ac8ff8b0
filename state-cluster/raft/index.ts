/**
 * The public interface of the Raft core.
 *
 * The core is pure: it has no clock, I/O or dependencies, and no randomness other than `Config.random`.
 * docs/internals/raft.md lists the caller's duties, and fuzz/node.ts is a complete caller.
 *
 * The algorithm is that of etcd-io/raft 3.6, whose files correspond to these:
 *
 *   rawnode.go, node.go       rawnode.ts
 *   raft.go                   raft.ts, step.ts, leader.ts, follower.ts, candidate.ts, campaign.ts
 *   log.go, log_unstable.go   log.ts, unstable.ts, entry-ring.ts
 *   storage.go                storage.ts, memory-storage.ts, and the test suite in storage-contract.ts
 *   tracker/                  tracker.ts, progress.ts, inflights.ts
 *   quorum/, confchange/      quorum.ts, confchange.ts
 *   read_only.go              read-only.ts
 *
 * Where etcd-io/raft departs from the Raft paper, this core follows etcd-io/raft: a configuration takes effect when it
 * is applied (§6), most requests from older terms are ignored (§5.1), and a snapshot whose last entry is already in the
 * log changes only the commit index (§7).
 *
 * The interface differs from etcd-io/raft as follows:
 *
 * - `step` and `propose` return expected refusals as frozen values, so that a dropped proposal costs nothing. A broken
 *   rule throws `AssertionError`, and storage throws `StorageError`.
 * - There is no logger, no `Node` with channels and no `Bootstrap`. A group starts from a snapshot that holds its
 *   configuration.
 * - Indexes, terms and ids are safe integers. `LOCAL_APPEND_THREAD` and `LOCAL_APPLY_THREAD` are −1 and −2.
 * - There is no protobuf. Configuration changes have a versioned encoding of their own, but limits in bytes count as
 *   protobuf would (sizes.ts), so that batches are cut at the same places.
 * - `proposeAll` appends several entries in one message.
 *
 * The behaviour differs as follows:
 *
 * - Reads are confirmed by a counter in the heartbeat, not by the reader's context. That needs one number per member,
 *   and contexts need not be unique.
 * - A leader that is no longer a voter confirms reads with a quorum, even if there is only one voter. Otherwise it could
 *   respond from an old commit index (testdata/scenarios/interaction/read_index_former_voter.txt).
 * - A lone voter also serves reads only after committing an entry of its term, because after a restart its commit index
 *   may be lower than what it acknowledged.
 * - A configuration change that is dropped for its size does not block the next one.
 * - A limit of 0 on entries to apply, which `maxSizePerMsg: 0` implies, means one entry. Otherwise nothing would be applied.
 * - An acknowledgement below the probed index does not end probing. Otherwise the leader would go back, and send a
 *   snapshot to an up-to-date follower that had refused a message from an old term.
 * - With `commitInVotes`, vote requests and responses carry the last committed entry in `entries` (duty 18), as in
 *   tikv/raft-rs. Nodes of earlier releases ignore it.
 * - With `unansweredCommits`, an append that carries only the commit index has a `context` and is not acknowledged, so a
 *   single entry takes six messages instead of eight. Nodes of earlier releases still acknowledge it.
 */
export { AssertionError } from './assert.ts'
export { asV2, changesOf, decodeConfChange } from './confchange-codec.ts'
export type { Config, ReadOnlyOption } from './config.ts'
export { EntryRing } from './entry-ring.ts'
export {
  ConfChangeError,
  isStorageError,
  type ProposalDropReason,
  type StepError,
  StorageError,
  type StorageErrorCode,
} from './errors.ts'
export { MemoryStorage } from './memory-storage.ts'
export type { Progress } from './progress.ts'
export { RawNode, type SnapshotStatus } from './rawnode.ts'
export { entriesSize, entrySize } from './sizes.ts'
export type { BasicStatus, Status } from './status.ts'
export type { InitialState, Storage } from './storage.ts'
export * from './types.ts'
