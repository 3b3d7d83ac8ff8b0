/**
 * Commitments to sealed bids: the text that a bidder binds itself to, and its digest.
 *
 * The bidder's client makes the commitment and keeps amount and nonce; the machine compares them when they are revealed.
 *
 * Invariant: no two bids have the same text, because no part of it contains a line feed; a released text never changes.
 * Source: docs/reference/protocol.md "Commitments"; docs/reference/spec.md COMMIT1, COMMIT2.
 */
import type { AuctionId, SubjectId } from './ids.ts'
import type { Amount } from './money.ts'
import { sha256 } from './sha256.ts'
import { utf8Length, writeUtf8 } from './utf8.ts'

/** What a bidder keeps until the close, and then reveals. */
export interface SealedBid {
  readonly auctionId: AuctionId
  /** The subject of its token. */
  readonly bidder: SubjectId
  /** In minor units. */
  readonly amount: Amount
  readonly nonce: string
}

/** Random bytes of a nonce that our clients make: nobody can try them all. */
export const nonceBytes = 16

/** 32 to 64 lower-case hexadecimal digits, so 128 bits at least. */
export const nonceShape = /^[0-9a-f]{32,64}$/
/** 64 lower-case hexadecimal digits. */
export const commitmentShape = /^[0-9a-f]{64}$/

/** Whether a text may serve as a nonce. */
export function isNonce(value: unknown): value is string {
  return typeof value === 'string' && nonceShape.test(value)
}

/** Whether a text may be a commitment. */
export function isCommitment(value: unknown): value is string {
  return typeof value === 'string' && commitmentShape.test(value)
}

/** SHA-256 of the five lines that name the bid. */
export function commitmentOf({ amount, auctionId, bidder, nonce }: SealedBid): string {
  const text = ['martillo bid 1', auctionId, bidder, amount, nonce].join('\n')
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(text, bytes, 0)
  return sha256(bytes)
}
