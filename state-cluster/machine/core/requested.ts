/**
 * The fields shared by all commands that are deduplicated by request id.
 *
 * Invariant: the subject and request id come first in a command's tuple, so a leader can find them even in a
 * command that only a newer release knows.
 * Source: docs/internals/spec.md REQUEST1, REQUEST8, COMPAT8.
 */

import { added, count, id, record, type ValueOf } from '../../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import { lane } from './plain.ts'

/** The subject, and the id that makes a retry count once. */
export const requested = { subject: id<SubjectId>(), requestId: id<RequestId>() }

export const resent = {
  /**
   * Set on a retry: the minimum time since the first attempt, by the sender's monotonic clock. Sending an age
   * avoids comparing clocks of different machines.
   */
  ageMs: added(count),
}

/** A request that not every replica can apply. */
export const refusedRequest = record('refused request', {
  ...requested,
  /** The content's `digestOf`. Both are 0 if the leader could not decode it; then any content matches. */
  digestA: lane,
  digestB: lane,
})
export type RefusedRequest = ValueOf<typeof refusedRequest>
