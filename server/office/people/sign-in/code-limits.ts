/** Limits the codes that each client requests and tries, by e-mail and by text together. The state machine limits each address. */
import { randomInt } from 'node:crypto'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import { KeyedBuckets } from '../../../../lib/runtime/token-bucket.ts'
import type { ClientLimits } from '../../../engine/auth/client-limits.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { ServerMetrics } from '../../../engine/metrics.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'

export const codeDigits = 8
/**
 * A whole venue may share one IP address, so the burst is large, and the slow refill limits mail to strangers. A
 * successful sign-in is refunded, so only unused codes add up.
 */
const codesPerSecond = 1 / 20
const attemptsPerSecond = 1 / 2
/** Checked first, so that one guest who keeps pressing the button does not use up the venue's rate limit. */
const repeatsPerClient = { burst: 8, perSecond: 1 / 60 }

export const createCode = (): string => String(randomInt(10 ** codeDigits)).padStart(codeDigits, '0')

export const wrongCodeAnswer = (): HttpAnswer =>
  problemAnswer('token_invalid', {
    detail:
      'the code is wrong, has expired, was already used or was tried too often: check it, or request a new one',
  })

export interface CodeLimitContext {
  readonly clientLimits: ClientLimits
  readonly clock: Clock
  readonly config: ServerConfig
  readonly metrics: ServerMetrics
}

export class CodeLimits {
  readonly #context: CodeLimitContext
  readonly #repeats: KeyedBuckets
  readonly #starts: KeyedBuckets
  readonly #confirmations: KeyedBuckets
  readonly #attempts: KeyedBuckets

  constructor(context: CodeLimitContext) {
    const { ratedKeysMax, signInCodesBurst: burst } = context.config
    this.#context = context
    this.#repeats = new KeyedBuckets(repeatsPerClient, ratedKeysMax)
    this.#starts = new KeyedBuckets({ burst, perSecond: codesPerSecond }, ratedKeysMax)
    this.#confirmations = new KeyedBuckets({ burst, perSecond: codesPerSecond }, ratedKeysMax)
    this.#attempts = new KeyedBuckets({ burst, perSecond: attemptsPerSecond }, ratedKeysMax)
  }

  /** Counts a request for a code, and returns the refusal if there is one. */
  limitRequest(call: Call, address: string): HttpAnswer | undefined {
    const client = this.#identifyClient(call)
    const repeatMs = this.#repeats.take(`${client} ${address}`, this.#context.clock.monotonicMs())
    if (repeatMs > 0) return this.refuseAddress(repeatMs)

    const clientMs = this.#take(this.#starts, client)
    return clientMs > 0
      ? this.#refuse('too many codes were requested from your network', clientMs)
      : undefined
  }

  /** Counts an entered code, and returns the refusal if there is one. */
  limitAttempt(call: Call): HttpAnswer | undefined {
    const waitMs = this.#take(this.#attempts, this.#identifyClient(call))
    return waitMs > 0
      ? this.#refuse('too many wrong codes were entered from your network', waitMs)
      : undefined
  }

  /** Counts a code for an address that was just given. */
  allowConfirmation(call: Call): boolean {
    const isLimited = this.#take(this.#confirmations, this.#identifyClient(call)) > 0
    if (isLimited) this.#context.metrics.rateLimited.add(1, { what: 'sign_in' })
    return !isLimited
  }

  /** Counts a notice to an address that nobody has verified. `topic` names both. */
  allowNotice(call: Call, topic: string): boolean {
    const client = this.#identifyClient(call)
    const nowMs = this.#context.clock.monotonicMs()
    if (this.#repeats.take(`${client} ${topic}`, nowMs) > 0) return false
    return this.#confirmations.take(client, nowMs) <= 0
  }

  /** Call when a code was right. */
  refund(call: Call, address: string): void {
    const client = this.#identifyClient(call)
    const nowMs = this.#context.clock.monotonicMs()
    for (const buckets of [this.#attempts, this.#starts, this.#confirmations])
      buckets.charge(client, nowMs, -1)
    this.#repeats.charge(`${client} ${address}`, nowMs, -1)
  }

  refuseAddress(waitMs: number): HttpAnswer {
    return this.#refuse('too many codes were requested for this address', waitMs)
  }

  #take(buckets: KeyedBuckets, client: string): number {
    const { clientLimits, clock } = this.#context
    return clientLimits.reached.noteWait(
      'MARTILLO_SIGN_IN_CODES_BURST',
      buckets.take(client, clock.monotonicMs()),
    )
  }

  /** By IP address even with a token, because anyone can register more buyers. */
  #identifyClient({ address }: Call): string {
    return this.#context.clientLimits.holder(undefined, address).key
  }

  #refuse(reason: string, waitMs: number): HttpAnswer {
    this.#context.metrics.rateLimited.add(1, { what: 'sign_in' })
    const seconds = Math.max(1, Math.ceil(waitMs / 1000))
    const detail = `${reason}: use a code that you have received, ask the staff to sign you in, or try again in ${Math.ceil(seconds / 60)} min`
    return problemAnswer('rate_limited', { detail }, { 'Retry-After': String(seconds) })
  }
}
