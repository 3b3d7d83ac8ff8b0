/**
 * The fields and replies that the buyer commands share.
 *
 * A released code must never change its meaning, and a new field must be `added` at the end.
 * Source: docs/internals/spec.md ENTRY1, BUYER1 to BUYER7.
 */

import { added, count, id, optional, record, text, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { accepted, type CommandOf } from '../../core/domain.ts'

/** When the buyer's own token was issued. `state_changed` if that token has been ended (BUYER11). */
export const ownToken = { tokenIssuedAtMs: added(count) }

/** The backend that issued the sender's token, and when the backend's own token was issued. Needs the feature `site_backends`. */
export const throughBackend = {
  backend: added(record('backend', { id: id<SubjectId>(), issuedAtMs: count })),
}

export const signInCode = {
  /** Normalised by `normaliseEmail`. */
  email: text(),
  /** A keyed hash of the address and the code. The code itself never reaches the log. */
  codeHash: text(128),
}

/** Both ids are absent if nobody has the address. The server then sends no mail, but responds the same. */
export const codeSet = accepted('code_set', 33, {
  buyerId: optional(id<SubjectId>()),
  staffId: added(id<SubjectId>()),
})

/** All fields are absent if the code is wrong, expired or used. The new token must be dated after `tokensValidAfterMs`. */
export const codeTried = accepted('code_tried', 34, {
  buyerId: optional(id<SubjectId>()),
  tokensValidAfterMs: optional(count),
  staffId: added(id<SubjectId>()),
})

export const buyerRegistered = accepted('buyer', 32, { buyerId: id<SubjectId>() })

export type RegisterBuyer = CommandOf<'register_buyer'>
export type SetEndpoint = CommandOf<'set_endpoint'>

declare module '../../core/domain.ts' {
  interface ReplyTypes {
    readonly buyer: VariantOf<typeof buyerRegistered>
    readonly code_set: VariantOf<typeof codeSet>
    readonly code_tried: VariantOf<typeof codeTried>
  }
  interface OutboxKinds {
    readonly MATCHING_AUCTIONS: true
  }
}
