/**
 * The protocol's identifiers, as branded types so that they cannot be mixed up. All are strings except
 * `GroupId`.
 *
 * An id is validated with `isId` where it enters the system, so it has 1 to 128 characters of
 * [A-Za-z0-9._:@-]. A request id is validated with the more lenient `isRequestId`. Source:
 * docs/reference/protocol.md, "Values".
 */

declare const brand: unique symbol
/** The brand is optional, so a plain string fits any id, but an id of one kind does not fit another. */
type Branded<Base, Name extends string> = Base & { readonly [brand]?: Name }

export type AuctionId = Branded<string, 'AuctionId'>
/**
 * A sale's id. It has no colon, because a lot's id uses one to separate the sale from the lot number
 * (`lots.ts`).
 */
export type SaleId = Branded<string, 'SaleId'>
/** The subject of a token (`sub`): a bidder, a seller, a buyer. */
export type SubjectId = Branded<string, 'SubjectId'>
/** The subject of a caller's token. It is no `SubjectId`, because a merged person has several (server/engine/auth/caller.ts). */
export type TokenSubject = string & { readonly [brand]: 'TokenSubject' }
/** Chosen by a client for one bid or one HTTP request; a retry carries the same one. */
export type RequestId = Branded<string, 'RequestId'>
/** A server process that conducts auctions. */
export type ServerId = Branded<string, 'ServerId'>
/** A Raft group, 0 to 65535. */
export type GroupId = number & { readonly [brand]: 'GroupId' }

export const idLengthMax = 128

export const idShape = /^[A-Za-z0-9._:@-]{1,128}$/

export const requestIdShape = /^[\x20-\x7e]{1,128}$/

/**
 * The number of epochs in a timeline. A restore or recovery starts a new timeline with higher epochs, so an
 * epoch shows which history a position belongs to.
 */
export const epochsPerTimeline = 2 ** 24

/** Returns an epoch's timeline, which is 0 in a cluster that was never restored or recovered. */
export function timelineOf(epoch: number): number {
  return Math.floor(epoch / epochsPerTimeline)
}

/** Whether a string may serve as an id of any kind: 1 to 128 characters of `[A-Za-z0-9._:@-]`. */
export function isId(value: unknown): value is string {
  return typeof value === 'string' && idShape.test(value)
}

/** Whether a string is a valid request id: 1 to 128 printable ASCII characters, which allows base64. */
export function isRequestId(value: unknown): value is string {
  return typeof value === 'string' && requestIdShape.test(value)
}

/** The ids of invited staff begin with this. */
export const invitedPrefix = 'staff:'
