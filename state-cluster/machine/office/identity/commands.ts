/** The fields and wire codes of the commands that prove, merge and erase records of people. */
import {
  count,
  flag,
  id,
  list,
  mark,
  optional,
  text,
  type VariantOf,
  variant,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { accepted } from '../../core/domain.ts'

/** Uses a mailed code up, like `try_sign_in_code`, but leaves the choice of a record to `claim_record`. */
export const proveAddress = variant('prove_address', 512, {
  email: text(),
  codeHash: text(128),
  attemptId: id(),
  callerId: optional(id<SubjectId>()),
})

/** The proven owner of an address says that a record is theirs. */
export const claimRecord = variant('claim_record', 513, {
  buyerId: id<SubjectId>(),
  email: text(),
  /** The server's time, for `tokensValidAfterMs`. */
  nowMs: count,
  /** Picked at random by the server, so that a retry of this command counts once. */
  attemptId: id(),
  /** The owner also holds a token of this record. */
  hasToken: flag,
  /** Ends earlier tokens even if the address was verified before. */
  endsTokens: optional(mark),
  /** The proof is the invitation that was queued at this time. */
  invitedAtMs: optional(count),
})

/** Makes `fromId` an alias of `intoId`. Idempotent. */
export const mergeRecords = variant('merge_records', 514, {
  fromId: id<SubjectId>(),
  intoId: id<SubjectId>(),
  /** Where both records have a detail, that of `fromId` stays. */
  prefersFrom: flag,
})

/** Tells a group that a person has erased their details, or has registered again. Idempotent. */
export const noteErased = variant('note_erased', 515, { buyerId: id<SubjectId>(), isErased: flag })

/** Records whether the mail server refused the latest message to a person for good. Idempotent. */
export const noteBounce = variant('note_bounce', 516, { buyerId: id<SubjectId>(), hasBounced: flag })

/** The people who have the address, the oldest claim first. Both fields are empty if the code is wrong. */
export const addressProved = accepted('address_proved', 512, {
  buyerIds: list(id<SubjectId>()),
  staffId: optional(id<SubjectId>()),
})

export type ProveAddress = VariantOf<typeof proveAddress>
export type ClaimRecord = VariantOf<typeof claimRecord>
export type MergeRecords = VariantOf<typeof mergeRecords>
export type NoteErased = VariantOf<typeof noteErased>
export type NoteBounce = VariantOf<typeof noteBounce>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly prove_address: ProveAddress
    readonly claim_record: ClaimRecord
    readonly merge_records: MergeRecords
    readonly note_erased: NoteErased
    readonly note_bounce: NoteBounce
  }
  interface ReplyTypes {
    readonly address_proved: VariantOf<typeof addressProved>
  }
}
