/**
 * Verifies the tokens of new sockets a few at a time.
 *
 * When a server dies, all its bidders arrive with tokens that this server has not cached. Verifying them all
 * immediately would delay bids for seconds. A token waits for only a few tokens of each other network, and
 * counts towards its address's memory budget while it waits.
 *
 * Source: docs/reference/spec.md AUTH19.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import pLimit, { type LimitFunction } from 'p-limit'
import type { Budget, Holder } from '../limits/budget.ts'
import type { TokenCheck, Tokens } from './auth.ts'

/**
 * Concurrent checks of new sockets' tokens, and the most tokens that one network may have in the shared queue. The
 * others wait, and networks are served round-robin.
 */
const checksMax = 16
/** The memory of a waiting socket, excluding its token. */
const waitingBytes = 512

const noRoom: TokenCheck = {
  ok: false,
  message: 'too many tokens are waiting to be verified',
  retryAfterMs: 1_000,
}

export class TokenQueue {
  readonly #tokens: Pick<Tokens, 'verify'>
  readonly #heldBytes: Pick<Budget, 'hold' | 'release'>
  readonly #ofAll = pLimit(checksMax)
  readonly #byNetwork = new Map<string, { readonly inTurn: LimitFunction; count: number }>()

  constructor(tokens: Pick<Tokens, 'verify'>, heldBytes: Pick<Budget, 'hold' | 'release'>) {
    this.#tokens = tokens
    this.#heldBytes = heldBytes
  }

  /** A queued `Tokens.verify`. Not for identity providers' tokens: a hung provider would block the queue. */
  async verify(token: string, holder: Holder): Promise<TokenCheck> {
    const bytes = token.length + waitingBytes
    if (!this.#heldBytes.hold(holder, bytes)) return noRoom
    const network = holder.network ?? holder.key
    const own = this.#byNetwork.get(network) ?? { inTurn: pLimit(checksMax), count: 0 }
    this.#byNetwork.set(network, own)
    own.count += 1
    const check = await own.inTurn(() => this.#ofAll(() => this.#verifyLater(token)))
    own.count -= 1
    if (own.count === 0) this.#byNetwork.delete(network)
    this.#heldBytes.release(holder, bytes)
    return check
  }

  /** Most checks never leave this thread, so without the pause the whole queue would run in one iteration. */
  async #verifyLater(token: string): Promise<TokenCheck> {
    await nextTurn()
    return await this.#tokens.verify(token)
  }
}
