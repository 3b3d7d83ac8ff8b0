/**
 * Posts the events of one site's webhook under a lease, until nothing is in flight or due.
 *
 * A post that ends starts the next ones immediately. Beside them, one loop reads new events, and stores the positions with each
 * renewal of the lease. Source: docs/internals/spec.md SELLER4.
 */
import { isEqual } from 'es-toolkit'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import type { SitePage, SiteWebhook } from './site-events.ts'
import { type Delivered, type Lane, SiteLanes } from './site-lanes.ts'
import { type Attempt, SitePacing } from './site-pacing.ts'
import type { SiteSlots } from './site-slots.ts'

/** How often a server looks for new events, and renews a lease. */
export const checkEveryMs = 1_000
/** No post starts later than this after a renewal, so that each ends within the lease. */
const startWithinMs = 3_000

/** What a server remembers of a webhook from one lease to the next. */
export interface DeliveryMemory {
  readonly slots: SiteSlots
  readonly delivered: Delivered
}

export interface DeliveryParts {
  readonly clock: Clock
  readonly stop: AbortSignal
  readonly groupCount: number
  readonly storedLanesMax: number
  /** The longest that a post takes. */
  readonly timeoutMs: number
  /** Reads a page of the group with this index. If the group is down, the page is empty and ends at `after`. */
  readonly readPage: (group: number, after: number) => Promise<SitePage>
  readonly readWebhook: () => Promise<SiteWebhook | undefined>
  /** Stores the next version. Resolves with `undefined` if somebody else has changed the webhook. */
  readonly save: (webhook: SiteWebhook) => Promise<SiteWebhook | undefined>
  /** Resolves with the reason for a failure, or with `undefined`. */
  readonly post: (event: SiteEvent, lane: Lane, stop: AbortSignal) => Promise<string | undefined>
  readonly onFault: (error: unknown) => void
}

export class SiteDelivery {
  readonly #parts: DeliveryParts
  readonly #lanes: SiteLanes
  readonly #pacing: SitePacing
  readonly #posts = new Set<Promise<void>>()
  /** Once it is aborted, no post starts, and retries are cut short. */
  readonly #ending = new AbortController()
  #waking = new AbortController()
  /** The webhook as it was last read or stored. */
  #webhook: SiteWebhook
  /** The monotonic time at which the lease was last asked for. */
  #leasedAtMs: number | undefined
  #hasMorePages = false
  #hasReadEvents = false

  constructor(webhook: SiteWebhook, memory: DeliveryMemory, parts: DeliveryParts) {
    this.#parts = parts
    this.#webhook = webhook
    this.#lanes = new SiteLanes(webhook, parts.groupCount, parts.storedLanesMax, memory.delivered)
    this.#pacing = new SitePacing(webhook, this.#lanes, memory.slots, parts.timeoutMs)
  }

  /** Call it once. Resolves when no post is in flight. Rejects with `ClusterError`. */
  async run(): Promise<void> {
    try {
      await this.#readAndRenew()
    } finally {
      this.#ending.abort()
      await Promise.all(this.#posts)
    }
    await this.#release()
  }

  get #wantsPage(): boolean {
    return this.#hasMorePages && this.#lanes.mayRead
  }

  get #leaseAgeMs(): number {
    return this.#parts.clock.monotonicMs() - (this.#leasedAtMs ?? Number.NEGATIVE_INFINITY)
  }

  get #mayStart(): boolean {
    return this.#leaseAgeMs < startWithinMs && !this.#ending.signal.aborted && !this.#parts.stop.aborted
  }

  async #readAndRenew(): Promise<void> {
    const { clock, stop } = this.#parts
    while (!stop.aborted && !this.#ending.signal.aborted) {
      this.#waking = new AbortController()
      if (this.#lanes.mayRead) await this.#readPages()

      const hasWork = !this.#pacing.isIdle || this.#pacing.choose(clock.nowMs()) !== undefined
      if (!hasWork && !this.#wantsPage) return
      if (this.#leaseAgeMs >= checkEveryMs && !(await this.#renew())) return

      this.#startPosts()
      if (!this.#wantsPage && !this.#pacing.isIdle)
        await sleep(clock, checkEveryMs - this.#leaseAgeMs, this.#waking.signal)
    }
  }

  async #readPages(): Promise<void> {
    const pages = await Promise.all(
      this.#lanes.readTo.map((after, group) => this.#parts.readPage(group, after)),
    )
    for (const [group, page] of pages.entries()) this.#lanes.addPage(group, page)
    this.#hasMorePages = pages.some(({ isEnd }) => !isEnd)
    this.#hasReadEvents ||= pages.some(({ events }) => events.length > 0)
  }

  async #renew(): Promise<boolean> {
    const { clock, timeoutMs } = this.#parts
    const askedAtMs = clock.monotonicMs()
    const notBeforeMs = clock.nowMs() + startWithinMs + timeoutMs + checkEveryMs
    const isSaved = await this.#save({ ...this.#pacing.describe(this.#webhook), notBeforeMs })
    if (!isSaved) return false

    this.#leasedAtMs = askedAtMs
    this.#pacing.retryReads()
    return true
  }

  async #save(webhook: SiteWebhook): Promise<boolean> {
    const saved = await this.#parts.save(webhook)
    if (saved === undefined) return false
    this.#webhook = saved
    this.#lanes.forgetDelivered(saved)
    return true
  }

  async #release(): Promise<void> {
    const { readWebhook, save, stop } = this.#parts
    const stored = this.#webhook
    const settled = this.#pacing.describe(stored)
    if (this.#leasedAtMs === undefined) {
      // Without a post, only a change of the lanes is worth a write.
      const hasMoved = this.#hasReadEvents && !isEqual(settled.positions, stored.positions)
      if (hasMoved || settled.backlog?.lateSales.length !== stored.backlog?.lateSales.length)
        await this.#save(settled)
      return
    }
    if (await this.#save(settled)) return

    // A skip or a change of kinds leaves the lease in the record, and every sale would wait for its end.
    // Another change can overtake the release too, so it is repeated for as long as the lease is there.
    let triedVersion = stored.version
    while (!stop.aborted) {
      const changed = await readWebhook()
      if (changed?.notBeforeMs !== stored.notBeforeMs || changed.version === triedVersion) return
      if (await save({ ...changed, notBeforeMs: 0 })) return
      triedVersion = changed.version
    }
  }

  #startPosts(): void {
    const { clock, onFault } = this.#parts
    while (this.#mayStart) {
      const attempt = this.#pacing.choose(clock.nowMs())
      if (attempt === undefined) return
      this.#pacing.start(attempt, clock.nowMs())

      const post: Promise<void> = this.#attempt(attempt)
        .catch((error: unknown) => {
          this.#ending.abort()
          onFault(error)
        })
        .then(() => {
          this.#posts.delete(post)
          this.#startPosts()
          if (this.#pacing.isIdle || this.#wantsPage) this.#waking.abort()
        })
      this.#posts.add(post)
    }
  }

  async #attempt(attempt: Attempt): Promise<void> {
    const { clock, post, stop } = this.#parts
    const { lane } = attempt
    await this.#catchUp(lane)
    const event = lane.events[0]?.event
    if (event === undefined || !this.#mayStart) return this.#pacing.cancel(attempt)

    // A retry may hang, and the delivery must not wait for an event that an operator has just skipped.
    const signal = lane.stuck ? AbortSignal.any([stop, this.#ending.signal]) : stop
    const reason = await post(event, lane, signal)
    if (reason === undefined) this.#pacing.succeed(attempt, clock.nowMs())
    else if (signal.aborted) this.#pacing.cancel(attempt)
    else this.#pacing.fail(attempt, event, reason, clock.nowMs())
  }

  /** Reads a lane's own pages, until it has an event. */
  async #catchUp(lane: Lane): Promise<void> {
    while (lane.events.length === 0 && this.#lanes.isBehind(lane) && this.#mayStart) {
      const after = lane.readTo
      this.#lanes.fill(lane.group, after, await this.#parts.readPage(lane.group, after))
      if (lane.readTo === after) return
    }
  }
}
