/**
 * Verifies the tokens of new sockets a few at a time.
 *
 * The bidders of a dead server all bring a token that is new here. Verified as they come, they would hold up bids for seconds.
 * Invariant: a token waits for a few of each other network, however many those have sent; what waits counts among the bytes
 * that its address holds. Source: docs/reference/spec.md AUTH19.
 */
import pLimit, { type LimitFunction } from 'p-limit'
import type { TokenCheck, Tokens } from '../auth/auth.ts'
import type { Budget, Holder } from './budget.ts'

/** Under way at a time; also how many of one network wait among those of all. */
const checksMax = 16
/** Of a waiting socket, beside its token. */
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

  /** As `Tokens.verify`. Not for tokens of an authority: one that hangs would hold up all others. */
  async verify(token: string, holder: Holder): Promise<TokenCheck> {
    const bytes = token.length + waitingBytes
    if (!this.#heldBytes.hold(holder, bytes)) return noRoom
    const network = holder.network ?? holder.key
    const own = this.#byNetwork.get(network) ?? { inTurn: pLimit(checksMax), count: 0 }
    this.#byNetwork.set(network, own)
    own.count += 1
    const check = await own.inTurn(() => this.#ofAll(() => this.#tokens.verify(token)))
    own.count -= 1
    if (own.count === 0) this.#byNetwork.delete(network)
    this.#heldBytes.release(holder, bytes)
    return check
  }
}
