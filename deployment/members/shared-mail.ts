/**
 * Makes the members' mail look like one sender's: they count one daily quota, and each can say how delivery is going.
 *
 * Source: docs/internals/spec.md MEMBERS13.
 */
import { z } from 'zod'
import { keepRecent, periodsSchema, type SharedCount } from '../../lib/mail/sent-count.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { type MailProgress, readMailProgress } from '../../server/index.ts'
import type { PostResult, RunningNotifier } from '../../services/notifier/index.ts'
import { CallError, decodeJson, encodeJson } from './calls.ts'
import type { Deliverer } from './deliverer.ts'
import type { CallOptions, Member, SharedPart } from './member.ts'

type Periods = z.infer<typeof periodsSchema>

/** A retry may wait for a connection, and then for the mail server. */
const retryTimeoutMs = 120_000
/** Successful retries that the deliverer remembers, in case another operator asks for one again. */
const retriesRemembered = 1_000

/** The messages that each member has sent in the last 24 hours. The count of a lost or removed member stays. */
export class SharedQuota implements SharedCount {
  readonly #name: string
  readonly #part: SharedPart<Record<string, Periods>>
  readonly #clock: Clock
  #unsaved: Periods | undefined

  constructor(member: Pick<Member, 'name' | 'share'>, partName: string, clock: Clock) {
    this.#name = member.name
    this.#part = member.share(partName, z.record(z.string(), periodsSchema))
    this.#clock = clock
  }

  listOthers(): Periods {
    return Object.entries(this.#part.value ?? {}).flatMap(([name, periods]) =>
      name === this.#name ? [] : periods,
    )
  }

  noteOwn(periods: Periods): void {
    this.#unsaved = periods
  }

  /** Rejects with `ClusterError`. */
  async save(): Promise<void> {
    const own = this.#unsaved
    if (own === undefined) return

    await this.#part.change((before) => {
      const counts = Object.entries({ ...before, [this.#name]: own })
      const recent = counts.map(
        ([name, periods]) => [name, keepRecent(periods, this.#clock.nowMs())] as const,
      )
      return Object.fromEntries(recent.filter(([, periods]) => periods.length > 0))
    })
    if (this.#unsaved === own) this.#unsaved = undefined
  }
}

/** The mail of the member that delivers, as any member sees it. */
export class DeliverersMail {
  /** `undefined` if this member delivers, or has not heard from the one that does. */
  progress: MailProgress | undefined
  readonly #member: Member
  readonly #deliverer: Deliverer
  readonly #notifier: RunningNotifier
  /** By the message's body. */
  readonly #retries = new Map<string, Promise<PostResult>>()
  #wasDelivering = false

  constructor(member: Member, deliverer: Deliverer, notifier: RunningNotifier) {
    this.#member = member
    this.#deliverer = deliverer
    this.#notifier = notifier
    member.handle('mail.progress', async () => encodeJson(readMailProgress(notifier.mailer, notifier)))
    member.handle('mail.retry', async (body) => encodeJson(await this.#retryOnce(body.toString())))
  }

  /** Never rejects. */
  async refresh(options: CallOptions): Promise<void> {
    const { name } = this.#deliverer
    const isDelivering = name === this.#member.name
    if (isDelivering && !this.#wasDelivering) this.#notifier.adoptOpenTexts()
    this.#wasDelivering = isDelivering

    if (isDelivering) {
      this.progress = undefined
      return
    }

    // The deliverer retries what failed here.
    this.#notifier.forgetRetriedMail()
    const body = await this.#member
      .call(name, 'mail.progress', new Uint8Array(), options)
      .catch(() => undefined)
    this.progress = body && (decodeJson(body) as MailProgress)
  }

  /** Sends a dead letter through the deliverer, so that operators on two members do not both send it. */
  async retry(body: string): Promise<PostResult> {
    const { name } = this.#deliverer
    try {
      const options = { timeoutMs: retryTimeoutMs }
      return decodeJson(await this.#member.call(name, 'mail.retry', Buffer.from(body), options)) as PostResult
    } catch (error) {
      if (!(error instanceof CallError)) throw error
      return {
        ok: false,
        failure: 'network',
        detail: `${name}, which sends the mail, did not respond. Try again.`,
      }
    }
  }

  async #retryOnce(body: string): Promise<PostResult> {
    const retry = this.#retries.getOrInsertComputed(body, () => this.#notifier.sendMail(body))
    const [oldest = ''] = this.#retries.keys()
    if (this.#retries.size > retriesRemembered) this.#retries.delete(oldest)

    const result = await retry
    if (!result.ok) this.#retries.delete(body)
    return result
  }
}
