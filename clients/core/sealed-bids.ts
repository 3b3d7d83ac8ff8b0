/**
 * Makes, keeps and reveals sealed bids of which the house gets a commitment.
 *
 * What hides an amount is on this machine alone. Leaves answers and retries to the session, and the text of a commitment to
 * protocol/commitments.ts.
 *
 * Invariant: amount and nonce are kept before the commitment is sent, so no bid is with the house that cannot be revealed.
 * Source: docs/reference/protocol.md, "Commitments"; docs/reference/spec.md COMMIT8.
 */
import { commitmentOf, isNonce, nonceBytes } from '../../protocol/commitments.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { type Amount, isAmount } from '../../protocol/money.ts'
import { ClientError } from './errors.ts'
import type { HouseHttp } from './http.ts'
import type { Keep, RandomBytes } from './ports.ts'
import type { Session } from './session.ts'
import type { BidOutcome, SeenVersions } from './session-types.ts'

interface Opening {
  readonly amount: Amount
  readonly nonce: string
}

interface SealedBidsOptions {
  readonly session: Pick<Session, 'commitBid' | 'revealBid' | 'subject'>
  /** With the bidder's token. */
  readonly http: Pick<HouseHttp, 'auction'>
  /** A bid takes some hundred bytes, which stay. */
  readonly keep: Keep
  readonly randomBytes: RandomBytes
}

/** `nothing_hidden`: the house has no commitment of this bidder. `not_kept`: it has one that was not made here. */
type Revealed = BidOutcome | { readonly type: 'nothing_hidden' | 'not_kept' }

export class SealedBids {
  readonly #options: SealedBidsOptions

  constructor(options: SealedBidsOptions) {
    this.#options = options
  }

  /**
   * Bids an amount, in the place of an earlier one. Rejects as `Session` does, and with what `keep` throws: then nothing
   * is sent.
   */
  async commit(auctionId: AuctionId, amount: Amount, seen: SeenVersions = {}): Promise<BidOutcome> {
    const { keep, randomBytes, session } = this.#options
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

  /** Whether a bid was made here, by any bidder: where none was, the house need not be asked for one. */
  hasBid(auctionId: AuctionId): boolean {
    return this.#options.keep.getItem(keyOf(auctionId)) !== null
  }

  /**
   * Reveals the commitment that the house has now, which may be of another page. Only once the auction is `revealing`: before
   * that the house would learn the amount.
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

/** Of a commitment: amount and nonce. Of an auction: the last commitment made here. */
const keyOf = (name: string): string => `martillo.bid.${name}`

function openingIn(text: string): Opening | undefined {
  try {
    const { amount, nonce } = JSON.parse(text) as Partial<Opening>
    return isAmount(amount) && isNonce(nonce) ? { amount, nonce } : undefined
  } catch {
    return undefined
  }
}
