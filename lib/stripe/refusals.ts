/** Remembers which kinds of request Stripe refuses because of the key or the account, so that staff can be shown why. */
import { StripeCallError } from './errors.ts'

export class RecentRefusals {
  readonly #byKind = new Map<string, string>()

  /** Stripe's reason for the latest refusal, until a request of the same kind succeeds. */
  get latest(): string | undefined {
    return [...this.#byKind.values()].at(-1)
  }

  async watch<Result>(kind: string, request: Promise<Result>): Promise<Result> {
    try {
      const result = await request
      this.#byKind.delete(kind)
      return result
    } catch (error) {
      if (error instanceof StripeCallError && concernsEveryone(kind, error)) {
        this.#byKind.delete(kind)
        this.#byKind.set(kind, error.message.slice(0, 300))
      }
      throw error
    }
  }
}

/** A charge or a refund can be refused for its own card or payment, but a page has neither yet. */
const concernsEveryone = (kind: string, error: StripeCallError): boolean =>
  error.isKeyRefused ||
  (kind.endsWith('page') &&
    !error.retryable &&
    !error.isMissing &&
    !error.reason.code.startsWith('amount_too_'))
