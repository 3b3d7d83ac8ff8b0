/**
 * Sends a charge or a refund so that money moves once, whatever became of an earlier request. Servers and the payments service
 * both use these functions, and only record the results.
 *
 * An idempotency key is not enough. Stripe forgets a key after a day, and until then replays its first response, even a 500, after
 * which the money may or may not have moved. So a retry first looks for what was created, and a key is given up only when Stripe
 * has listed nothing for `lostAfterMs`. Source: docs/internals/spec.md CARD11.
 */
import type { StripeAdapter } from './adapter.ts'
import { StripeCallError } from './errors.ts'
import type { CardPayment, CardRefund } from './objects.ts'

/** After this time, a request that Stripe does not list has had no effect. */
const lostAfterMs = 5 * 60_000
/** A failed key is retried only this long, so that the last retry has timed out before the key is given up. */
const retryForMs = 2 * 60_000
/** Allows for the difference between our clock and Stripe's. */
const clockSkewMs = 3_600_000

interface Attempt {
  readonly id: string
  readonly status: string
  readonly atMs: number
  readonly changedAtMs: number
  readonly reference?: string | undefined
}

/** Finds the payment that an attempt created. Without `customerId`, it looks through the payments of all customers. */
export async function findCharge(
  stripe: StripeAdapter,
  { atMs, reference }: Pick<Attempt, 'atMs' | 'reference'>,
  isWanted: (payment: CardPayment) => boolean | Promise<boolean>,
  customerId?: string,
): Promise<CardPayment | undefined> {
  if (reference !== undefined) return await stripe.readPayment(reference)
  const filter = customerId === undefined ? { sinceMs: atMs - clockSkewMs } : { sinceMs: 0, customerId }
  for await (const payment of stripe.listPayments(filter)) if (await isWanted(payment)) return payment
  return undefined
}

export const isLost = ({ changedAtMs }: Pick<Attempt, 'changedAtMs'>, nowMs: number): boolean =>
  nowMs - changedAtMs > lostAfterMs

/** Stripe responded with an error that leaves the outcome open. The attempt is then pending, with no payment to follow. */
export const isInDoubt = ({ reference, status }: Pick<Attempt, 'reference' | 'status'>): boolean =>
  status === 'pending' && reference === undefined

/**
 * Decides what follows when `findCharge` has found nothing. `nowMs` must be from before that search. `replace` means: cancel the
 * attempt and begin another, which has a new key.
 */
export function planRetry(attempt: Attempt, nowMs: number): 'send' | 'wait' | 'replace' {
  if (!isInDoubt(attempt) || nowMs - attempt.changedAtMs < retryForMs) return 'send'
  return isLost(attempt, nowMs) ? 'replace' : 'wait'
}

export type ChargeResult =
  | { readonly status: 'created'; readonly payment: CardPayment }
  /** `card_gone`: Stripe does not have the card or its customer. The reason is for staff. */
  | { readonly status: 'refused' | 'card_gone' | 'in_doubt'; readonly reason: string }

/** Rejects with `StripeCallError` if Stripe has not decided anything. Retry with the same key then. */
export async function sendCharge(
  stripe: StripeAdapter,
  charge: Parameters<StripeAdapter['charge']>[0],
): Promise<ChargeResult> {
  try {
    return { status: 'created', payment: await stripe.charge(charge) }
  } catch (error) {
    if (!(error instanceof StripeCallError)) throw error
    if (!error.retryable) return { status: error.isMissing ? 'card_gone' : 'refused', reason: error.message }
    if (!error.isKeySpent) throw error
    const plan = 'If Stripe shows no charge after five minutes, the card is charged again.'
    return { status: 'in_doubt', reason: `${error.describe()} ${plan}` }
  }
}

export type RefundResult = Pick<CardRefund, 'status'> & Partial<CardRefund>

export class RefundSender {
  readonly #nowMs: () => number
  /** When each key first got an error that Stripe may replay. After a restart, the wait starts again. */
  readonly #failedAtMs = new Map<string, number>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Returns the refund that `isWanted`, or else creates it. Rejects with `StripeCallError` while the outcome is unknown. */
  async send(
    stripe: StripeAdapter,
    refund: Parameters<StripeAdapter['refund']>[0],
    isWanted: (known: CardRefund) => boolean,
  ): Promise<RefundResult> {
    const nowMs = this.#nowMs()
    const changedAtMs = this.#failedAtMs.get(refund.key)
    let isSent = false
    try {
      for await (const known of stripe.listRefunds(refund.paymentId)) if (isWanted(known)) return known
      isSent = true
      return await stripe.refund(refund)
    } catch (error) {
      if (!(error instanceof StripeCallError)) throw error
      if (!error.retryable) return { status: 'failed', reason: error.reason }
      if (!isSent || !error.isKeySpent) throw error
      if (changedAtMs === undefined) this.#failedAtMs.set(refund.key, this.#nowMs())
      if (!isLost({ changedAtMs: changedAtMs ?? nowMs }, nowMs)) throw error
      this.#failedAtMs.delete(refund.key)
      const message = `${error.describe()} Stripe shows no refund, so you can try again.`
      return { status: 'failed', reason: { code: error.reason.code, message } }
    }
  }
}
