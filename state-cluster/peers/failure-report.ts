/** What a replica tells its peers while it cannot get past a log entry. Source: docs/internals/spec.md INCIDENT5. */
import { count, flag, message, optional, text, type ValueOf, word } from '../../lib/wire/codec.ts'

export const failureReport = message('failure report', {
  index: count,
  /** The digest of the entry's data. */
  digest: text(64),
  /** The result of the clean replay. `applies` asks the leader to release the replica from an earlier `fails`. */
  finding: word({ checking: 1, fails: 2, applies: 3 }),
  /** With `fails`: the digest of the data that would apply instead. Absent if nothing can be set aside. */
  remedy: optional(text(64)),
  /** The replica has never applied the entry, and will not until the log has a decision on it. */
  isUnapplied: flag,
})
export type FailureReport = ValueOf<typeof failureReport>
