/**
 * Places and reveals commit-reveal sealed bids. The server gets only a commitment (a hash) until the reveal
 * phase.
 *
 * The amount and nonce stay on this device. They are stored before the commitment is sent, so every bid that
 * the server has can be revealed. The session handles responses and retries, and protocol/auctions/commitments.ts
 * computes the commitment.
 * Source: docs/reference/protocol.md, "Commitments"; docs/internals/spec.md COMMIT8.
 */

import { commitmentOf, isNonce, nonceBytes } from '../../../protocol/auctions/commitments.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type Amount, isAmount } from '../../../protocol/money.ts'
import { ClientError } from '../errors.ts'
import type { HouseHttp } from '../http/http.ts'
import { Opaque } from '../opaque.ts'
import type { Keep, RandomBytes } from '../ports.ts'
import type { Session } from '../session.ts'
import type { BidOutcome, SeenVersions } from '../session-types.ts'

interface Opening {
  readonly amount: Amount
  readonly nonce: string
}

interface SealedBidsOptions {
  readonly session: Pick<Session, 'commitBid' | 'revealBid' | 'subject'> &
    Partial<Pick<Session, 'opened' | 'state'>>
  /** Must use the bidder's token. */
  readonly http: Pick<HouseHttp, 'auction'>
  /** Each bid stores a few hundred bytes, which are never removed. */
  readonly keep: Keep
  readonly randomBytes: RandomBytes
}

/**
 * `nothing_hidden`: the bidder has no commitment to reveal now. `not_kept`: the commitment's amount and nonce
 * are not stored on this device.
 */
type Revealed = BidOutcome | { readonly type: 'nothing_hidden' | 'not_kept' }

export class SealedBids extends Opaque {
  readonly #options: SealedBidsOptions

  constructor(options: SealedBidsOptions) {
    super()
    this.#options = options
  }

  /**
   * Commits to an amount, replacing any earlier bid. Rejects with the errors of `Session`. If `keep` throws,
   * this rejects with that error and sends nothing.
   */
  async commit(auctionId: AuctionId, amount: Amount, seen: SeenVersions = {}): Promise<BidOutcome> {
    const { keep, randomBytes, session } = this.#options
    if (session.state?.reason === 'idle') await session.opened?.()
    const bidder = session.subject
    if (bidder === undefined)
      throw new ClientError(
        'unreachable',
        'the server has not identified the bidder: connect with a bidder token',
      )
    const nonce = Array.from(randomBytes(nonceBytes), (byte) => byte.toString(16).padStart(2, '0')).join('')
    const commitment = commitmentOf({ auctionId, bidder, amount, nonce })
    keep.setItem(keyOf(commitment), JSON.stringify({ auctionId, amount, nonce }))
    keep.setItem(keyOf(auctionId), commitment)
    return await session.commitBid({ auctionId, commitment, ...seen })
  }

  /**
   * Whether any bidder has bid in this auction from this device. If not, there is no need to call `reveal`.
   */
  hasBid(auctionId: AuctionId): boolean {
    return this.#options.keep.getItem(keyOf(auctionId)) !== null
  }

  /**
   * Reveals the bidder's current commitment, which another browser tab may have made. Sends nothing unless
   * the auction is `revealing`, because the server must not learn the amount earlier.
   */
  async reveal(auctionId: AuctionId): Promise<Revealed> {
    const { http, session } = this.#options
    const { revealing, you } = await http.auction(auctionId)
    if (revealing !== true || you?.commitment === undefined) return { type: 'nothing_hidden' }
    const opening = this.#openingOf(you.commitment)
    return opening === undefined ? { type: 'not_kept' } : await session.revealBid({ auctionId, ...opening })
  }

  #openingOf(commitment: string): Opening | undefined {
    const text = this.#options.keep.getItem(keyOf(commitment))
    return text === null ? undefined : openingIn(text)
  }
}

/**
 * The storage key. A commitment's key holds its amount and nonce. An auction's key holds the last commitment
 * made here.
 */
const keyOf = (name: string): string => `martillo.bid.${name}`

function openingIn(text: string): Opening | undefined {
  try {
    const { amount, nonce } = JSON.parse(text) as Partial<Opening>
    return isAmount(amount) && isNonce(nonce) ? { amount, nonce } : undefined
  } catch {
    return undefined
  }
}
