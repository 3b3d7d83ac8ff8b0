/**
 * The Raft core's recoverable errors. None of them means that the node's state is damaged.
 *
 * A refused step returns a preallocated `StepError`, which is cheap enough to happen thousands of times per
 * second. Storage throws `StorageError`. Broken invariants are in assert.ts.
 */

/** Why a proposal was dropped. */
export type ProposalDropReason =
  | 'no_leader'
  | 'forwarding_disabled'
  | 'not_a_member'
  | 'transferring_leadership'
  | 'too_many_uncommitted_bytes'

export type StepError =
  | {
      readonly code: 'proposal_dropped'
      readonly reason: ProposalDropReason
      readonly message: 'raft proposal dropped'
    }
  | { readonly code: 'step_local_message'; readonly message: string }
  | { readonly code: 'step_peer_not_found'; readonly message: string }

function dropped(reason: ProposalDropReason): StepError {
  return Object.freeze({ code: 'proposal_dropped', reason, message: 'raft proposal dropped' })
}

export const DROPPED_NO_LEADER = dropped('no_leader')
export const DROPPED_FORWARDING_DISABLED = dropped('forwarding_disabled')
export const DROPPED_NOT_A_MEMBER = dropped('not_a_member')
export const DROPPED_TRANSFERRING = dropped('transferring_leadership')
export const DROPPED_TOO_MANY_BYTES = dropped('too_many_uncommitted_bytes')

/** A message that only the node itself may make was handed to `step`. */
export const STEP_LOCAL_MESSAGE: StepError = Object.freeze({
  code: 'step_local_message',
  message: 'a local message cannot be stepped from outside',
})
/** A response from a node that is not in the configuration. */
export const STEP_PEER_NOT_FOUND: StepError = Object.freeze({
  code: 'step_peer_not_found',
  message: 'the sender is not in the configuration',
})

export type StorageErrorCode =
  /** The index is at or below the last compaction. */
  | 'compacted'
  /** The index is above the last entry. */
  | 'unavailable'
  /** The snapshot offered is older than the one in place. */
  | 'snapshot_out_of_date'
  /** A snapshot is needed and being made: repeat the request later. */
  | 'snapshot_temporarily_unavailable'

const STORAGE_ERROR_TEXT: Readonly<Record<StorageErrorCode, string>> = {
  compacted: 'the index is compacted away',
  unavailable: 'the entry at the index is not there',
  snapshot_out_of_date: 'the snapshot is older than the one in place',
  snapshot_temporarily_unavailable: 'the snapshot is not ready yet',
}

/** Thrown by implementations of `Storage`. Any other error that they throw propagates to the caller. */
export class StorageError extends Error {
  override readonly name = 'StorageError'
  readonly code: StorageErrorCode
  readonly retryable: boolean

  constructor(code: StorageErrorCode) {
    super(STORAGE_ERROR_TEXT[code])
    this.code = code
    this.retryable = code === 'snapshot_temporarily_unavailable'
  }
}

/**
 * A configuration change that does not fit the current configuration. `Changer` throws it, so a caller can
 * test a change before proposing it. For a committed change it becomes an assertion.
 */
export class ConfChangeError extends Error {
  override readonly name = 'ConfChangeError'
  readonly code = 'conf_change_invalid'
  readonly retryable = false
}

export function isStorageError(error: unknown, code: StorageErrorCode): error is StorageError {
  return error instanceof StorageError && error.code === code
}
