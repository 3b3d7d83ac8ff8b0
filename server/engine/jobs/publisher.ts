/**
 * Publishes the outbox entries that this server owns in one group.
 *
 *   outbox entry ─► its recipients (entry-recipients.ts) ─► a message each ─► their queues (recipient-queues.ts) ─► sink
 *
 * Message ids are derived from the timeline, position and recipient, so that duplicates after a crash can be
 * detected.
 *
 * The entries come from state-cluster/machine/outbox.ts. With a queue, the sink is
 * services/notifier/queue-sink.ts, and consumer.ts there receives the messages.
 *
 * Invariant: an entry is published only after the previous one about the same auction. If another server owns
 * that one, the entry is held back until that server has acknowledged it.
 * Source: docs/internals/design.md, "Notifications"; docs/internals/spec.md PUBLISH.
 */

import { Backoff } from '../../../lib/runtime/backoff.ts'
import { type CancelTimer, sleep } from '../../../lib/runtime/clock.ts'
import type { AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import {
  type NotificationData,
  type NotificationKind,
  notificationKinds,
  notificationMessage,
  type PushNote,
} from '../../../protocol/auctions/notifications.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import { type SubjectId, timelineOf } from '../../../protocol/ids.ts'
import type { MailMessage } from '../../../protocol/office/mail.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type BuyerView, ClusterError, type OutboxEntry, reads } from '../../../state-cluster/engine.ts'
import {
  type AuctionViews,
  EntryRecipients,
  listTargets,
  mayHaveOtherReaders,
  type Recipient,
  type Target,
} from './entry-recipients.ts'
import { OutboxFacts } from './outbox-facts.ts'
import {
  idleMs,
  type OutboxContext,
  type Publication,
  PublishedEntries,
  retryLimits,
} from './published-entries.ts'
import { type QueueContext, RecipientQueues } from './recipient-queues.ts'
import { type EntryWatcher, WatchedEntries } from './watched-entries.ts'

/** A push message that replaces the one which a buyer's browsers show about a lot. */
export interface PushCorrection {
  readonly buyer: BuyerView
  /** Absent for news about a whole sale. */
  readonly auction?: WireView
  readonly kind: NotificationKind
  readonly push: PushNote
}

/** Turns outbox entries into e-mail notices. The office supplies it. */
export interface OutboxMail {
  /** Whether an entry of this kind can lead to e-mail. */
  covers(kind: OutboxEntry['kind']): boolean
  /** Rejects with `ClusterError`. */
  writePushNote?(data: NotificationData): Promise<PushNote>
  /** Rejects with `ClusterError`. */
  listPushCorrections?(
    context: OutboxContext,
    entry: OutboxEntry,
    facts: OutboxFacts,
  ): AsyncIterable<PushCorrection>
  /** Each is offered an entry once its messages are queued, and works through its own batches. */
  readonly watchers?: readonly EntryWatcher[]
  /** Starts to read the recipients of a page of entries, so that they are read concurrently. */
  prefetch(entries: readonly OutboxEntry[], facts: OutboxFacts): void
  /** Yields one message for each recipient who gets e-mail. Rejects with `ClusterError`. */
  prepare(
    context: OutboxContext,
    entry: OutboxEntry,
    timeline: number,
    facts: OutboxFacts,
  ): AsyncIterable<MailMessage>
}

export interface PublisherContext extends OutboxContext, QueueContext {
  readonly mail?: OutboxMail | undefined
  /** The deployment's public URL, for the schema links in notifications. */
  readonly publicUrl?: string
}

/** Outbox entries that the publisher reads at a time. */
const outboxPageMax = 256
/**
 * The minimum interval between reads, so that entries accumulate at high rates. A page costs little more than
 * one entry.
 */
const gatherMs = 20
/**
 * The limit on unacknowledged entries, as a multiple of the window, so that one slow recipient does not stop
 * the others.
 */
const readAheadFactor = 10

/** The delays before held entries are read again. The other server usually needs only one acknowledgement. */
const heldRetryLimits = { baseMs: 100, maxMs: 2_000 }

/** An outbox entry that is being published. */
interface Published<Kind> {
  readonly entry: OutboxEntry & { readonly kind: Kind }
  /** The timeline of the epoch under which the entry was read. */
  readonly timeline: number
  readonly publication: Publication
}

const isPush = ({ endpoint = '' }: Target): boolean => subscriptionOf(endpoint) !== undefined
const isNotificationKind = (kind: string): kind is NotificationKind => kind in notificationKinds

export class Publisher {
  readonly #context: PublisherContext
  readonly #entries: PublishedEntries
  readonly #recipients: EntryRecipients
  readonly #queues: RecipientQueues
  readonly #watched: readonly WatchedEntries[]
  readonly #stopping = new AbortController()
  #readPosition = 0
  #hasGained = false
  readonly #heldBackoff: Backoff
  /** Set while a timer waits to read held entries again. */
  #cancelReread: CancelTimer | undefined
  #rereadAtMs = 0
  /** The outbox may have more than the last read showed. */
  #isWoken = false
  #onWoken: () => void = () => undefined
  #running: Promise<void> | undefined

  constructor(context: PublisherContext) {
    this.#context = context
    this.#recipients = new EntryRecipients(context)
    this.#queues = new RecipientQueues(context, this.#stopping.signal)
    this.#heldBackoff = new Backoff(heldRetryLimits, context.random)
    this.#entries = new PublishedEntries(context, () => this.wake())

    const watchers = context.mail?.watchers ?? []
    this.#watched = watchers.map((watcher) => new WatchedEntries(context, watcher, this.#stopping.signal))
  }

  start(): void {
    this.#entries.start()
    this.#running = this.#run()
  }

  /** Call when the outbox has new entries. */
  wake(): void {
    this.#isWoken = true
    this.#onWoken()
  }

  /**
   * Call when entries moved here from another server. Their positions may be lower than those already read.
   */
  gained(): void {
    this.#hasGained = true
    this.wake()
  }

  /** Stops reading and handing over. Unacknowledged entries are published again after the next start. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#cancelReread?.()
    this.#queues.stop()
    this.wake()
    await this.#running
    await this.#entries.stop()
  }

  async #run(): Promise<void> {
    const { clock, random } = this.#context
    const backoff = new Backoff(retryLimits, random)
    while (!this.#isStopped) {
      const epoch = this.#context.epoch()
      if (epoch === undefined || this.#entries.isFenced) {
        await this.#pause(idleMs)
        continue
      }
      this.#isWoken = false
      const beganMs = clock.monotonicMs()
      try {
        const hasMore = await this.#readPage(timelineOf(epoch))
        backoff.reset()
        if (hasMore) continue
        await this.#untilWoken()
        const restMs = beganMs + gatherMs - clock.monotonicMs()
        if (restMs > 0) await this.#pause(restMs)
      } catch (error) {
        if (!(error instanceof ClusterError)) this.#context.fault(error, 'publisher')
        await this.#pause(backoff.nextMs())
      }
    }
  }

  /**
   * Reads one page of entries and publishes its messages. Returns false if there is no further page, or no
   * capacity.
   */
  async #readPage(timeline: number): Promise<boolean> {
    const { cluster, groupId, ofAll, serverId, windowMax } = this.#context
    const entries = this.#entries
    if (entries.size >= readAheadFactor * windowMax) return false
    if (entries.size === 0 || this.#hasGained) this.#readPosition = 0
    this.#hasGained = false
    entries.beginRead()
    const page = await cluster.read(reads.outbox, {
      groupId,
      serverId,
      after: this.#readPosition,
      limit: outboxPageMax,
      ...(ofAll && { ofAll }),
    })
    const fresh = this.#selectReady(page)
    const facts = new OutboxFacts(cluster, [...fresh])
    this.#context.mail?.prefetch([...fresh], facts)
    for (const entry of page) {
      const { position } = entry
      if (fresh.has(entry)) {
        const publication = entries.publish(position)
        try {
          const { kind } = entry
          if (this.#context.mail?.covers(kind)) await this.#handMail({ entry, timeline, publication }, facts)
          if (isNotificationKind(kind))
            await this.#expand({ entry: { ...entry, kind }, timeline, publication }, facts)
          if (this.#context.mail?.covers(kind))
            await this.#handPushCorrections({ entry, timeline, publication }, facts)
        } catch (error) {
          entries.drop(position)
          throw error
        }
        if (this.#isStopped) return false
        for (const watched of this.#watched) watched.offer(entry, publication)
        publication.end()
      }
      // Entries came from another server in the meantime; their positions may be before this one.
      if (this.#hasGained) return true
      this.#readPosition = position
    }
    return page.length === outboxPageMax
  }

  /** Returns the page's new entries, except those that follow an entry which this publisher has not taken. */
  #selectReady(page: readonly OutboxEntry[]): ReadonlySet<OutboxEntry> {
    const ready = new Map<number, OutboxEntry>()
    const isTaken = (position: number): boolean => ready.has(position) || this.#entries.has(position)

    for (const entry of page) {
      const { follows, position } = entry
      if (isTaken(position)) continue
      if (follows === undefined || isTaken(follows)) ready.set(position, entry)
      else this.#rereadLater()
    }
    return new Set(ready.values())
  }

  /** The feed does not report another server's acknowledgements, so held entries are polled. */
  #rereadLater(): void {
    if (this.#cancelReread !== undefined || this.#isStopped) return

    const { clock } = this.#context
    if (clock.monotonicMs() - this.#rereadAtMs > heldRetryLimits.maxMs) this.#heldBackoff.reset()
    this.#cancelReread = clock.setTimer(this.#heldBackoff.nextMs(), () => {
      this.#cancelReread = undefined
      this.#rereadAtMs = clock.monotonicMs()
      this.gained()
    })
  }

  async #expand(published: Published<NotificationKind>, facts: OutboxFacts): Promise<void> {
    const { entry } = published
    const { auctionId } = entry
    const auction = auctionId === undefined ? undefined : await facts.auction(auctionId)
    // The auction is no longer kept, so the notification is dropped (ARCHIVE7).
    if (auctionId !== undefined && auction === undefined) {
      this.#context.metrics.notificationsDropped.add(1)
      return
    }

    const { recipients, views } = await this.#recipients.find(entry, auction, facts)
    for await (const recipient of recipients) await this.#hand(published, recipient, views)
  }

  async #handMail(
    { entry, publication, timeline }: Published<OutboxEntry['kind']>,
    facts: OutboxFacts,
  ): Promise<void> {
    for await (const message of this.#context.mail?.prepare(this.#context, entry, timeline, facts) ?? [])
      if ((await this.#queues.waitForRoom(message.line, message.event.data.kind)) && !this.#isStopped)
        this.#queues.add(message.line, message, entry, publication)
  }

  /** These follow the entry's own notifications, which may leave nothing to correct. */
  async #handPushCorrections(published: Published<OutboxEntry['kind']>, facts: OutboxFacts): Promise<void> {
    const { clock, mail } = this.#context
    const corrections = mail?.listPushCorrections?.(this.#context, published.entry, facts) ?? []

    for await (const { auction, buyer, kind, push } of corrections) {
      const entry = { ...published.entry, ...(auction && { auctionId: auction.id }), kind }
      const targets = listTargets(buyer, push.onlyCorrects ? undefined : 'WON_AUCTION', clock.nowMs())
      for (const target of targets.filter(isPush))
        await this.#handTo(target, buyer.id, { ...published, entry }, auction ? { auction } : {}, push)
    }
  }

  async #hand(
    published: Published<NotificationKind>,
    recipient: Recipient,
    views: AuctionViews,
  ): Promise<void> {
    const { clock, sink } = this.#context
    const { auctionId, kind } = published.entry
    if (isPractice(auctionId)) return

    const needsWebhook = kind === 'NEW_AUCTION' && !mayHaveOtherReaders(sink)
    for (const target of listTargets(recipient, kind, clock.nowMs()))
      if (target.endpoint !== undefined || !needsWebhook)
        await this.#handTo(target, recipient.id, published, views)
  }

  /** Waits for capacity, then queues the message behind the recipient's previous one. */
  async #handTo(
    target: Target,
    recipient: SubjectId,
    { entry, publication, timeline }: Published<NotificationKind>,
    views: AuctionViews,
    correction?: PushNote,
  ): Promise<void> {
    const data: NotificationData = {
      kind: entry.kind,
      recipient,
      ...views,
      ...(entry.seq === undefined ? {} : { seq: entry.seq }),
      ...(entry.price === undefined ? {} : { price: entry.price }),
    }
    const push = correction ?? (isPush(target) ? await this.#context.mail?.writePushNote?.(data) : undefined)

    const name = target.line ?? recipient
    if (!(await this.#queues.waitForRoom(name, entry.kind)) || this.#isStopped) return
    const { publicUrl } = this.#context
    const message = notificationMessage({
      timeline,
      groupId: this.#context.groupId,
      position: entry.position,
      atMs: entry.atMs,
      ...target,
      ...(correction && views.auction && { part: views.auction.id }),
      ...(publicUrl === undefined ? {} : { publicUrl }),
      ...(entry.trace === undefined ? {} : { traceparent: entry.trace }),
      data: { ...data, ...(push && { push }) },
    })
    this.#queues.add(name, message, entry, publication)
  }

  async #untilWoken(): Promise<void> {
    if (this.#isWoken || this.#isStopped) return
    await new Promise<void>((resolve) => {
      this.#onWoken = resolve
    })
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.#context.clock, ms, this.#stopping.signal)
  }
}
