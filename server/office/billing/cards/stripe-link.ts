/**
 * A server's connection to Stripe, with the limits that keep a slow Stripe away from everything else.
 *
 * Work with Stripe has its own queues, and a request waits for it only for a limited time. Nothing else in the server waits for it.
 */
import pLimit from 'p-limit'
import { type Clock, sleep } from '../../../../lib/runtime/clock.ts'
import type { Drill } from '../../../../lib/runtime/drill.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import { NoteLimit } from '../../../../lib/runtime/note-limit.ts'
import type { StripeAdapter } from '../../../../lib/stripe/adapter.ts'
import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import { RefundSender } from '../../../../lib/stripe/recovery.ts'
import { type Cluster, ClusterError } from '../../../../state-cluster/index.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import type { ServerMetrics } from '../../../engine/metrics.ts'
import type { IntentJob } from '../../intents.ts'
import type { MailLinks } from '../../mail/mail-links.ts'
import type { Transfer } from '../customers/transfer.ts'
import { PollSchedule } from './poll-schedule.ts'

export interface LinkParts {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly clock: Clock
  readonly drill?: Drill | undefined
  readonly logger: Logger
  readonly metrics: ServerMetrics
  readonly mailLinks: MailLinks
  readonly transfers: IntentJob<Transfer>
  /** The deployment's time, by which attempts are dated. */
  readonly nowMs: () => number
  readonly fault: (error: unknown, where: string) => void
}

/** The request cannot be carried out by card. The message is for the caller. */
export class CardRefusal extends Error {
  readonly why: 'nothing_owed' | 'pending' | 'amount' | 'other'

  constructor(why: CardRefusal['why'], message: string) {
    super(message)
    this.why = why
  }
}

/** How long a request waits for Stripe. It is shorter than the timeouts of common proxies. */
const responseWaitMs = 15_000
/** Concurrent tasks in each queue. The adapter limits the rate of their requests. */
const tasksAtOnce = 8
/** Requests that may wait for a free slot. Further ones fail immediately. */
const waitingRequestsMax = 1_000

const unavailable = (message: string): StripeCallError =>
  new StripeCallError({ code: 'unreachable', message }, { retryable: true })

/** For `catch`: an object that Stripe does not have becomes `undefined`. */
export function ignoreMissing(error: unknown): undefined {
  if (error instanceof StripeCallError && error.isMissing) return undefined
  throw error
}

export class StripeLink {
  readonly parts: LinkParts
  /** Runs charges and reconciliation, so that a thousand of them do not delay a buyer who wants to pay. */
  readonly inBackground = pLimit(tasksAtOnce)
  readonly polls = new PollSchedule()
  readonly refunds = new RefundSender(() => this.parts.clock.monotonicMs())
  readonly #forRequests = pLimit(tasksAtOnce)
  readonly #locks = new Map<string, Promise<unknown>>()
  readonly #notes: NoteLimit
  readonly #closing = new AbortController()
  #adapter: Promise<StripeAdapter> | undefined

  constructor(parts: LinkParts) {
    this.parts = parts
    this.#notes = new NoteLimit({ clock: parts.clock, everyMs: 60_000, kindsMax: 100 })
  }

  get cluster(): Cluster {
    return this.parts.cluster
  }

  get closed(): AbortSignal {
    return this.#closing.signal
  }

  /** Loads the `stripe` package at the first call. */
  async connect(): Promise<StripeAdapter> {
    if (this.closed.aborted) throw unavailable('This server is stopping.')
    if (this.parts.drill?.isOn === true) throw unavailable('Stripe is not called in drill mode.')
    const { paymentsUrl: url, stripeKey: key = '' } = this.parts.config
    this.#adapter ??= import('../../../../lib/stripe/adapter.ts').then(
      ({ StripeAdapter }) => new StripeAdapter({ key, url }),
    )
    return await this.#adapter
  }

  /** Why Stripe refuses this server's pages, charges or refunds, if it does. */
  async findRefusal(): Promise<string | undefined> {
    return (await this.#adapter)?.refusals.latest
  }

  /** Abandons the work in flight. Reconciliation finds its outcome later. */
  close(): void {
    this.#closing.abort()
    void this.#adapter?.then((adapter) => adapter.close()).catch(() => undefined)
  }

  /** Runs `work` after all earlier work with the same key on this server. */
  async exclusively<Result>(key: string, work: () => Promise<Result>): Promise<Result> {
    const result = (this.#locks.get(key) ?? Promise.resolve()).then(work, work)
    this.#locks.set(key, result)
    try {
      return await result
    } finally {
      if (this.#locks.get(key) === result) this.#locks.delete(key)
    }
  }

  /** Runs work for a request. Rejects with `StripeCallError` when time is up; work that has begun goes on. */
  async forRequest<Result>(work: () => Promise<Result>, waitMs = responseWaitMs): Promise<Result> {
    const late = (): StripeCallError => unavailable('Stripe is taking too long to respond.')
    if (this.#forRequests.pendingCount >= waitingRequestsMax) throw late()
    this.polls.noteActivity()
    let isAbandoned = false
    const result = this.#forRequests(() => (isAbandoned ? Promise.reject(late()) : work()))
    result.catch((error: unknown) => (isAbandoned || error instanceof StripeCallError) && this.report(error))
    isAbandoned = !(await this.waitFor(result, waitMs))
    if (isAbandoned) throw late()
    return await result
  }

  /** Resolves to whether `work` ended in time, in whichever way. */
  async waitFor(work: Promise<unknown>, waitMs = responseWaitMs): Promise<boolean> {
    const ended = new AbortController()
    const end = (): void => ended.abort()
    work.then(end, end)
    await sleep(this.parts.clock, waitMs, ended.signal)
    return ended.signal.aborted
  }

  /** Logs a failure that reconciliation will make up for. */
  readonly report = (error: unknown): void => {
    const isExpected = [ClusterError, CardRefusal].some((kind) => error instanceof kind)
    if (this.closed.aborted || isExpected) return
    if (error instanceof StripeCallError) {
      this.parts.metrics.stripeFailures.add(1)
      this.warn('stripe_failed', error.reason.code, error.message)
    } else this.parts.fault(error, 'cards')
  }

  warn(event: 'stripe_failed' | 'stripe_webhook_refused', code: string, reason: string): void {
    const omitted = this.#notes.pass(code)
    if (omitted !== undefined)
      this.parts.logger.warn(event, { code, reason, ...(omitted > 0 && { omitted }) })
  }
}
