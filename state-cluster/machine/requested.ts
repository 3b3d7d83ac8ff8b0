/**
 * The fields of commands with a request id, which count once.
 *
 * Also those of the refusal that takes the place of one. Leaves the memory of requests to request-memory.ts.
 *
 * Invariant: the fields stand first and last in a command's tuple, around its own. So a leader finds them in one that only
 * a newer version knows.
 * Source: docs/reference/spec.md REQUEST1, REQUEST8, COMPAT8.
 */

import { added, count, id, record, type ValueOf } from '../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../protocol/ids.ts'
import { lane } from './plain.ts'

/** The subject, and the id that makes a retry count once. */
export const requested = { subject: id<SubjectId>(), requestId: id<RequestId>() }

export const resent = {
  /**
   * Present when the command was sent before: how long ago at least, by the sender's monotonic clock. So no clock is
   * compared with another one.
   */
  ageMs: added(count),
}

/** A request that not every replica can apply. */
export const refusedRequest = record('refused request', {
  ...requested,
  /** Of its content (`digestOf`); both 0: its leader could not read that, and the refusal holds for any. */
  digestA: lane,
  digestB: lane,
})
export type RefusedRequest = ValueOf<typeof refusedRequest>
