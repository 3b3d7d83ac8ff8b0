/**
 * Keeps the books in step with Stripe, with or without webhooks.
 *
 * One server at a time reads Stripe's events, which are what the webhooks report, and finishes what is undecided. It starts with all
 * the events that Stripe keeps (30 days), so it needs no stored cursor, and finds what a restored state has forgotten. It also
 * lists older refunds and disputes once. Every step is idempotent, so two servers that overlap do no harm.
 */
import pLimit from 'p-limit'
import { sleep } from '../../../../lib/runtime/clock.ts'
import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import type { CheckoutPage, StripeNotice } from '../../../../lib/stripe/objects.ts'
import { isInDoubt } from '../../../../lib/stripe/recovery.ts'
import { lookBackMs, overlapMs } from '../../../../lib/stripe/restore-search.ts'
import type { GroupId } from '../../../../protocol/ids.ts'
import { pageLimitMax } from '../../../../protocol/limits.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { type ChargeAttempt, readUndecided } from '../provider-payments.ts'
import type { Collector } from './collector.ts'
import { revokeTestCards } from './live-switch.ts'
import { recordAllReturns, recordPage, recordPayment } from './outcomes.ts'
import type { Waiting } from './poll-schedule.ts'
import { followRefund } from './refunds.ts'
import { recordSetupPage } from './saved-cards.ts'
import type { StripeLink } from './stripe-link.ts'

/** A server that has not read the events for this long may have missed some, because they expire after 30 days. */
const absenceMs = 25 * 86_400_000
/** An attempt or a refund that has not changed for this long is polled less often. */
const staleAfterMs = 3_600_000
/** Interval at which open pages and pending payments are read one by one, in case their events have expired. */
const thoroughEveryMs = 10 * 60_000
/** The events after which a page may be outdated, or a refund may wait to be sent. */
const moneyEvents = ['payment_recorded', 'payment_undone', 'credit_note_issued', 'return_recorded']
/** Interval at which the books are checked for those events. */
const changesEveryMs = 500
const eventsAtOnce = 4
/** Without monitors a dead server stays live, so one that sends no heartbeat for this long is passed over. */
const silenceMs = 60_000

/** No event may ever report on such an attempt. */
const isUnsent = (attempt: ChargeAttempt): boolean => attempt.status === 'begun' || isInDoubt(attempt)

const recordAnyPage = (link: StripeLink, page: CheckoutPage): Promise<void> =>
  page.setupId === undefined ? recordPage(link, page) : recordSetupPage(link, page)

/** Reads the object that an event is about from Stripe, and records its present state. */
export async function recordNotice(link: StripeLink, { id, kind }: StripeNotice): Promise<void> {
  const stripe = await link.connect()
  try {
    if (kind === 'checkout') await recordAnyPage(link, await stripe.readPage(id))
    else await recordPayment(link, await stripe.readPayment(id), kind === 'return')
  } catch (error) {
    if (!(error instanceof StripeCallError && error.isMissing)) throw error
    link.report(error)
  }
}

export class Reconciliation {
  /** Why Stripe failed the last poll, if it did. */
  problem: string | undefined
  readonly #link: StripeLink
  readonly #collector: Collector
  /** The times of the recent events that are recorded, by id. */
  readonly #recorded = new Map<string, number>()
  /** The attempts and refunds that are being followed. */
  readonly #following = new Set<string>()
  /** How far each group's billing feed has been read. */
  readonly #positions = new Map<GroupId, number>()
  /** By Stripe's clock, so a wrong clock here loses nothing. */
  #sinceMs = 0
  #thoroughAtMs = Number.NEGATIVE_INFINITY
  #isInCharge = false
  #polledAtMs = Number.NEGATIVE_INFINITY
  #hasListedReturns = false
  #hasCheckedCards = false

  constructor(link: StripeLink, collector: Collector) {
    this.#link = link
    this.#collector = collector
  }

  /** Runs until the link is closed. Never rejects. */
  async run(): Promise<void> {
    const { closed, parts, report } = this.#link
    const repeat = async (everyMs: number, work: () => Promise<void>): Promise<void> => {
      while (!closed.aborted) {
        await work().catch(report)
        await sleep(parts.clock, everyMs, closed)
      }
    }
    const startMs = parts.nowMs()
    await this.#link.connect().catch(report)
    await Promise.all([
      repeat(parts.config.stripeReconcileMs, () => this.#reconcile()),
      repeat(changesEveryMs, () => this.#followChanges(startMs)),
    ])
  }

  /** Closes a page soon after its invoice has changed, and sends a refund soon after staff have asked for it. */
  async #followChanges(startMs: number): Promise<void> {
    const { cluster } = this.#link
    for (const groupId of this.#isInCharge ? cluster.groups : []) {
      const after = this.#positions.get(groupId)
      const start = after === undefined ? { fromMs: startMs } : { after }
      const wanted = { groupId, ...start, types: moneyEvents, limit: pageLimitMax }
      const { events, next } = await cluster.read(reads.billingFeed, wanted)
      for (const bookId of new Set(events.map(({ event }) => event.bookId)))
        await this.#followUndecided('changes', bookId)
      this.#positions.set(groupId, next)
    }
  }

  /** The live server with the first name is in charge. One that reaches no majority may have been removed, so it is not. */
  async #isFirstServer(): Promise<boolean> {
    const { cluster, parts } = this.#link
    if ((await cluster.confirmReads?.([firstGroup(cluster)])) === false) return false
    const { atMs, servers } = await cluster.read(reads.owners, { groupId: firstGroup(cluster) })
    return !servers.some(
      ({ lastConductedMs, serverId, standing }) =>
        standing === 'live' && atMs - lastConductedMs < silenceMs && serverId < parts.config.serverId,
    )
  }

  async #reconcile(): Promise<void> {
    this.#isInCharge = await this.#isFirstServer()
    if (!this.#isInCharge) return
    const { polls, report } = this.#link
    if (!polls.tick(await this.#findWaiting())) return
    const isComplete = await this.#poll().catch((error: unknown) => {
      if (error instanceof StripeCallError) this.problem = error.message
      report(error)
    })
    if (isComplete !== undefined) this.problem = undefined
    polls.noteResult(isComplete === true)
    if (isComplete !== undefined) this.#catchUp()
  }

  async #findWaiting(): Promise<Waiting> {
    const undecided = await readUndecided(this.#link.cluster)
    const attempts = undecided.attempts.filter(({ provider }) => provider === 'stripe')
    const refunds = undecided.refunds.filter(({ provider }) => provider === 'stripe')
    const freshMs = this.#link.parts.nowMs() - staleAfterMs
    if (attempts.some((one) => isUnsent(one) || one.changedAtMs > freshMs)) return 'fresh'
    if (refunds.some(({ atMs, status }) => status === 'requested' || atMs > freshMs)) return 'fresh'
    return attempts.length + refunds.length > 0 ? 'stale' : 'nothing'
  }

  /** Starts the work that is needed once after a start. What fails is tried again after the next poll. */
  #catchUp(): void {
    const link = this.#link
    const nowMs = link.parts.nowMs()
    if (nowMs - this.#polledAtMs > absenceMs) this.#hasListedReturns = false
    this.#polledAtMs = nowMs
    if (!this.#hasCheckedCards)
      this.#start('test cards', async () => {
        await revokeTestCards(link)
        this.#hasCheckedCards = true
      })
    if (!this.#hasListedReturns)
      this.#start('returns', async () => {
        await recordAllReturns(link, nowMs - lookBackMs)
        this.#hasListedReturns = true
      })
  }

  /** Resolves to whether every event is recorded. */
  async #poll(): Promise<boolean> {
    const link = this.#link
    const { clock, metrics } = link.parts
    const notices = await Array.fromAsync((await link.connect()).listNotices(this.#sinceMs))
    const isThorough = clock.monotonicMs() - this.#thoroughAtMs >= thoroughEveryMs
    await this.#followUndecided(isThorough ? 'all' : 'unsent')
    if (isThorough) this.#thoroughAtMs = clock.monotonicMs()
    const isComplete = await this.#recordNotices(notices)
    if (isComplete) metrics.reconciliations.add(1)
    return isComplete
  }

  /** Takes the latest first. Resolves to whether all are recorded; the next pass retries the others. */
  async #recordNotices(notices: readonly StripeNotice[]): Promise<boolean> {
    const link = this.#link
    const undecided = new Set((await readUndecided(link.cluster)).attempts.map(({ id }) => id))
    const record = async (notice: StripeNotice): Promise<void> => {
      const { eventId, kind, page, payment } = notice
      const attemptId = (page ?? payment)?.metadata['attempt_id'] ?? ''
      // These two states are final, so the event's copy is current.
      if (payment?.status === 'succeeded') await recordPayment(link, payment)
      else if (page?.setupId !== undefined) await recordSetupPage(link, page)
      else if (kind === 'return' || undecided.has(attemptId)) await recordNotice(link, notice)
      this.#recorded.set(eventId, notice.atMs)
    }
    const fresh = notices.filter(({ eventId }) => !this.#recorded.has(eventId))
    await pLimit(eventsAtOnce).map(fresh, (notice) => record(notice).catch(link.report))
    const missed = fresh.findLast(({ eventId }) => !this.#recorded.has(eventId))
    this.#sinceMs = Math.max(this.#sinceMs, ((missed ?? notices[0])?.atMs ?? 0) - overlapMs)
    for (const [eventId, atMs] of this.#recorded) if (atMs < this.#sinceMs) this.#recorded.delete(eventId)
    return missed === undefined
  }

  /** Does not wait for Stripe, so one slow bank holds up nothing else. */
  async #followUndecided(scope: 'changes' | 'unsent' | 'all', bookId?: string): Promise<void> {
    const link = this.#link
    const { attempts, refunds } = await readUndecided(link.cluster, bookId)
    for (const attempt of attempts) {
      const isDue = scope === 'all' || (scope === 'unsent' && isUnsent(attempt))
      this.#start(attempt.id, () =>
        isDue ? this.#collector.follow(attempt) : this.#collector.closeIfOutdated(attempt),
      )
    }
    for (const refund of refunds)
      if (scope === 'all' || refund.status === 'requested')
        this.#start(refund.id, () => followRefund(link, refund))
  }

  #start(id: string, work: () => Promise<void>): void {
    if (this.#following.has(id)) return
    this.#following.add(id)
    void this.#link
      .inBackground(work)
      .catch(this.#link.report)
      .finally(() => this.#following.delete(id))
  }
}
