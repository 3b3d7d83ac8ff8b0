/**
 * The commands of buyers: their fields and stable codes.
 *
 * Leaves the rules to the files of the commands, which index.ts lists.
 *
 * Invariant: a released code keeps its meaning for ever, and a new field is `added` at the end.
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
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { accepted } from '../../domain.ts'
import { requested, resent } from '../../requested.ts'

export const registerBuyer = variant('register_buyer', 32, {
  ...requested,
  /** The server that will publish MATCHING_AUCTIONS to it. */
  serverId: id<ServerId>(),
  buyerId: id<SubjectId>(),
  name: text(),
  /** Sorted, unique tags. */
  interests: list(text()),
  /** Webhook address; absent: no webhook. */
  endpoint: optional(text()),
  ...resent,
  /** An operator registers it: what is kept free of strangers may be used. */
  mayUseReserve: added(mark),
})

/** Forgets a buyer. Repeated, it has the same effect. */
export const removeBuyer = variant('remove_buyer', 33, { buyerId: id<SubjectId>() })

/** To the first group: a bid of the buyer was accepted in another one. Repeated, it has the same effect. */
export const noteBidder = variant('note_bidder', 34, { buyerId: id<SubjectId>() })

/** Makes or changes a further webhook of a buyer. It says all of it, so that a repeat has the same effect. */
export const setEndpoint = variant('set_endpoint', 35, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
  url: text(),
  kinds: list(text()),
  isPaused: flag,
  /** The number that its secret has now, or the next one. */
  secret: count,
  /** For how long the former secret signs too, where this is the next one. */
  formerForMs: count,
})

/** Repeated, it has the same effect. */
export const removeEndpoint = variant('remove_endpoint', 36, {
  buyerId: id<SubjectId>(),
  endpointId: text(),
})

export const buyerRegistered = accepted('buyer', 32, { buyerId: id<SubjectId>() })

export type RegisterBuyer = VariantOf<typeof registerBuyer>
export type RemoveBuyer = VariantOf<typeof removeBuyer>
export type NoteBidder = VariantOf<typeof noteBidder>
export type SetEndpoint = VariantOf<typeof setEndpoint>
export type RemoveEndpoint = VariantOf<typeof removeEndpoint>

declare module '../../domain.ts' {
  interface CommandTypes {
    readonly register_buyer: RegisterBuyer
    readonly remove_buyer: RemoveBuyer
    readonly note_bidder: NoteBidder
    readonly set_endpoint: SetEndpoint
    readonly remove_endpoint: RemoveEndpoint
  }
  interface ReplyTypes {
    readonly buyer: VariantOf<typeof buyerRegistered>
  }
  interface OutboxKinds {
    readonly MATCHING_AUCTIONS: true
  }
}
