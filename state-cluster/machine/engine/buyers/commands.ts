/**
 * The fields and wire codes of the buyer commands. index.ts lists the files that implement them.
 *
 * A released code must never change its meaning, and a new field must be `added` at the end.
 * Source: docs/reference/spec.md ENTRY1, BUYER1 to BUYER7.
 */

import {
  added,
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
import type { AuctionId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { accepted } from '../../core/domain.ts'
import { requested, resent } from '../../core/requested.ts'
import { contactChange } from './contact.ts'
import { seatCodec } from './seats.ts'

/** When the buyer's own token was issued. `state_changed` if that token has been ended (BUYER11). */
const ownToken = { tokenIssuedAtMs: added(count) }

export const registerBuyer = variant('register_buyer', 32, {
  ...requested,
  /** The server that will publish the buyer's MATCHING_AUCTIONS notification. */
  serverId: id<ServerId>(),
  buyerId: id<SubjectId>(),
  name: text(),
  /** Sorted, unique tags. */
  interests: list(text()),
  /** The webhook's URL, if the buyer has one. */
  endpoint: optional(text()),
  ...resent,
  /**
   * Set for an operator's registration, which may use the capacity that is reserved from anonymous clients.
   */
  mayUseReserve: added(mark),
  ...contactChange,
  /** `subject` is a staff member who adds this person: the address is vouched for, and the record is kept. */
  byStaff: added(mark),
  ...ownToken,
})

/** Erases a buyer. Idempotent. */
export const removeBuyer = variant('remove_buyer', 33, {
  buyerId: id<SubjectId>(),
  /** Retains the name and contact details, for collecting an unpaid purchase only, until `finish_erasure`. */
  retainsDetails: added(mark),
})

/** Tells the first group that another group accepted a bid from this buyer. Idempotent. */
export const noteBidder = variant('note_bidder', 34, { buyerId: id<SubjectId>() })

/** Creates or replaces an additional webhook. It carries the whole webhook, so it is idempotent. */
export const setEndpoint = variant('set_endpoint', 35, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
  url: text(),
  kinds: list(text()),
  isPaused: flag,
  /** The secret's current version number, or the next number to rotate it. */
  secret: count,
  /** On a rotation, how long the previous secret keeps signing. */
  formerForMs: count,
  ...ownToken,
})

/** Removes an additional webhook. Idempotent. */
export const removeEndpoint = variant('remove_endpoint', 36, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
})

/** Changes the fields that are present. Idempotent. */
export const changeBuyer = variant('change_buyer', 37, {
  buyerId: id<SubjectId>(),
  name: added(text()),
  ...contactChange,
  mailOptOut: added(flag),
  /** Staff vouch for this address. `state_changed` if the buyer has a different one after the change. */
  vouchFor: added(text()),
  /** `state_changed` unless this staff member added the buyer, and the buyer has never signed in with a code. */
  onlyIfAddedBy: added(id<SubjectId>()),
  ...ownToken,
  seat: added(seatCodec),
  /** `state_changed` if `email` would replace a verified address. */
  keepsVerified: added(mark),
})

/** Protects the buyer from eviction and expiry. Idempotent. */
export const keepBuyer = variant('keep_buyer', 38, { buyerId: id<SubjectId>() })

const signInCode = {
  /** Normalised by `normaliseEmail`. */
  email: text(),
  /** A keyed hash of the address and the code. The code itself never reaches the log. */
  codeHash: text(128),
}

/** Adds a code for an address; previous ones work until they expire. A retry with the same hash counts once. */
export const setSignInCode = variant('set_sign_in_code', 39, {
  ...signInCode,
  /** The code also reaches the member of staff who was invited with this address. */
  forStaff: added(flag),
})

export const trySignInCode = variant('try_sign_in_code', 40, {
  ...signInCode,
  /** Picked at random by the server, never by the client: a retry of this command counts once and gets the same reply. */
  attemptId: id(),
  /** The server's time, for `tokensValidAfterMs`. */
  nowMs: count,
  /** The subject of a valid token that came with the code. */
  callerId: optional(id<SubjectId>()),
})

/** Adds a lot to a buyer's watch list, or removes it. Idempotent. */
export const watchLot = variant('watch_lot', 41, {
  buyerId: id<SubjectId>(),
  auctionId: id<AuctionId>(),
  isWatching: flag,
})

/** Forgets the details that `remove_buyer` retained. A buyer who has registered again stays. Idempotent. */
export const finishErasure = variant('finish_erasure', 42, { buyerId: id<SubjectId>() })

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

export type RegisterBuyer = VariantOf<typeof registerBuyer>
export type RemoveBuyer = VariantOf<typeof removeBuyer>
export type NoteBidder = VariantOf<typeof noteBidder>
export type SetEndpoint = VariantOf<typeof setEndpoint>
export type RemoveEndpoint = VariantOf<typeof removeEndpoint>
export type ChangeBuyer = VariantOf<typeof changeBuyer>
export type KeepBuyer = VariantOf<typeof keepBuyer>
export type SetSignInCode = VariantOf<typeof setSignInCode>
export type TrySignInCode = VariantOf<typeof trySignInCode>
export type WatchLot = VariantOf<typeof watchLot>
export type FinishErasure = VariantOf<typeof finishErasure>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly register_buyer: RegisterBuyer
    readonly remove_buyer: RemoveBuyer
    readonly note_bidder: NoteBidder
    readonly set_endpoint: SetEndpoint
    readonly remove_endpoint: RemoveEndpoint
    readonly change_buyer: ChangeBuyer
    readonly keep_buyer: KeepBuyer
    readonly set_sign_in_code: SetSignInCode
    readonly try_sign_in_code: TrySignInCode
    readonly watch_lot: WatchLot
    readonly finish_erasure: FinishErasure
  }
  interface ReplyTypes {
    readonly buyer: VariantOf<typeof buyerRegistered>
    readonly code_set: VariantOf<typeof codeSet>
    readonly code_tried: VariantOf<typeof codeTried>
  }
  interface OutboxKinds {
    readonly MATCHING_AUCTIONS: true
  }
}
