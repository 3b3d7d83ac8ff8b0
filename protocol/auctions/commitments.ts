/**
 * Commitments to sealed bids (commit and reveal).
 *
 * The bidder's client sends a digest of the bid and keeps the amount and nonce. The state machine checks them
 * against the digest when they are revealed. The hashed text is unambiguous, because none of its parts can
 * contain a line feed. Its format must never change.
 * Source: docs/reference/protocol.md "Commitments"; docs/internals/spec.md COMMIT1, COMMIT2.
 */
import type { AuctionId, SubjectId } from '../ids.ts'
import type { Amount } from '../money.ts'
import { utf8Length, writeUtf8 } from '../socket/utf8.ts'
import { sha256 } from '../values/sha256.ts'

/** What a bidder keeps until the close, and then reveals. */
export interface SealedBid {
  readonly auctionId: AuctionId
  /** The subject of the bidder's token. */
  readonly bidder: SubjectId
  /** In minor units. */
  readonly amount: Amount
  readonly nonce: string
}

/** The number of random bytes in the nonces of our clients, enough to prevent brute force. */
export const nonceBytes = 16

/** 32 to 64 lower-case hexadecimal digits, so 128 bits at least. */
export const nonceShape = /^[0-9a-f]{32,64}$/
/** 64 lower-case hexadecimal digits. */
export const commitmentShape = /^[0-9a-f]{64}$/

export function isNonce(value: unknown): value is string {
  return typeof value === 'string' && nonceShape.test(value)
}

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
