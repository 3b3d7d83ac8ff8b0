/**
 * Publishes the outbox entries that this server owns in one group.
 *
 * The publisher expands each entry into one message per recipient and hands the messages to the sink. Each
 * recipient has a queue (a "line"), whose messages are handed over one at a time in outbox order. Message ids
 * are derived from the timeline, position and recipient, so that duplicates after a crash can be detected. At
 * most `windowMax` messages are in flight, not counting those of recipients that are behind.
 *
 * The entries come from state-cluster/machine/outbox.ts. With a queue, the sink is
 * services/notifier/queue-sink.ts, and consumer.ts there receives the messages.
 *
 * Invariant: an entry is published only after the previous one about the same auction. If another server owns
 * that one, the entry is held back until that server has acknowledged it.
 * Source: docs/internals/design.md, "Notifications"; docs/internals/spec.md PUBLISH.
 */

import { uniqBy } from 'es-toolkit'
import { Backoff } from '../../../lib/runtime/backoff.ts'
import { type CancelTimer, sleep } from '../../../lib/runtime/clock.ts'
import type { AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import {
  lineOf,
  matchingAuctionsMax,
  type NotificationData,
  type NotificationKind,
  type NotificationMessage,
  notificationKinds,
  notificationMessage,
  type PushNote,
  signerOf,
} from '../../../protocol/auctions/notifications.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import { type AuctionId, type SubjectId, timelineOf } from '../../../protocol/ids.ts'
import { isPersonalEndpoint, type MailMessage } from '../../../protocol/office/mail.ts'
import { type MailKind, mailKinds } from '../../../protocol/office/mail-kinds.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type BuyerView, ClusterError, type OutboxEntry, reads } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'
import type { ServerMetrics } from '../metrics.ts'
import { BidPace } from './bid-pace.ts'
import { NewAuctionBatches, type NoteNewAuctions } from './new-auctions.ts'
import { OutboxFacts } from './outbox-facts.ts'
import {
  idleMs,
  type OutboxContext,
  type Publication,
  PublishedEntries,
  retryLimits,
} from './published-entries.ts'

/** Receives notifications: the queue, or the notifier in the same process. */
export interface NotificationSink {
  /**
   * Whether `publish` waits for the webhooks. If so, slow recipients are taken out of the window. Default:
   * false.
   */
  readonly waitsForReceivers?: boolean
  /** Whether messages for recipients without a webhook are useless. Default: false, as for a queue. */
  readonly webhooksOnly?: boolean
  /** Whether this process's notifier consumes the queue, so that no other program gets its messages. Default: false. */
  readonly isReadByNotifier?: boolean
  /**
   * Resolves when none of the messages can be lost any more. If it rejects, they are published again. Many
   * calls may be in flight, but never two for one recipient. A sink that retries by itself asks `isOwned`
   * before each attempt, and rejects if another server may be publishing the messages by now.
   */
  publish(messages: readonly Message[], isOwned: () => boolean): Promise<void>
}

type Message = NotificationMessage | MailMessage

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
  /** Receives the new auctions that have tags, for the notices of people's interests. */
  readonly noteNewAuctions?: NoteNewAuctions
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

export interface PublisherContext extends OutboxContext {
  readonly mail?: OutboxMail | undefined
  readonly metrics: Pick<ServerMetrics, 'notifications' | 'notificationFailures' | 'notificationsDropped'>
  readonly sink: NotificationSink
  readonly windowMax: number
  /** Whether the cluster has confirmed the epoch lately. Default: always. */
  readonly isConfirmed?: () => boolean
  /** The deployment's public URL, for the schema links in notifications. */
  readonly publicUrl?: string
}

/** Outbox entries that the publisher reads at a time. */
const outboxPageMax = 256
/** Recipients of one outbox entry that the publisher reads at a time. */
const recipientsPageMax = 256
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

/** A recipient whose first message has been in progress for this long is behind. */
export const behindAfterMs = 2_000
/**
 * Notifications waiting for one slow recipient. Further ones are dropped and counted, except those about the end of an
 * auction.
 */
export const behindPerRecipientMax = 64
/** The limit on the messages of all recipients that are behind, as a multiple of the window. */
const behindFactor = 10

/**
 * Bidders from other groups that the publisher remembers having reported to the first group. At the limit it forgets
 * them, and may report them again.
 */
const notedMax = 10_000

/** An outbox entry that is being published. */
interface Published<Kind> {
  readonly entry: OutboxEntry & { readonly kind: Kind }
  /** The timeline of the epoch under which the entry was read. */
  readonly timeline: number
  readonly publication: Publication
}

/** The queue of one recipient's messages in flight. */
interface Line {
  /** Resolves with whether the last queued message reached the sink. */
  last: Promise<boolean>
  count: number
  /** The id of the latest queued `NEW_BID` message, by auction. */
  readonly newest: Map<AuctionId, string>
  isBehind: boolean
  /** E-mail counts as behind immediately, so that a slow mail server never fills the window. */
  readonly isMail: boolean
  firstSinceMs: number
  cancel: CancelTimer
}

const keptKinds: ReadonlySet<NotificationKind | MailKind> = new Set([
  ...mailKinds.filter((kind) => kind !== 'OUTBID'),
  'END_OF_AUCTION',
  'CANCELED_AUCTION',
  'REVEAL_BID',
  'REOPENED_AUCTION',
])

type Recipient = Pick<BuyerView, 'id' | 'endpoint' | 'endpoints'>

/** The current views of the auctions that a message is about. */
interface Facts {
  readonly auction?: WireView
  readonly auctions?: readonly WireView[]
}

/** Where a message for a recipient goes. */
interface Target {
  readonly endpoint?: string
  /**
   * The queue name of an additional webhook. Absent for the buyer's main webhook, or if the buyer has none.
   */
  readonly line?: string
  readonly signers?: readonly string[]
}

/**
 * Returns the webhooks that receive this kind of notification, or any kind. After a secret is rotated, the old
 * and the new one both sign for a while.
 */
function targetsOf(
  { endpoint, endpoints = [], id }: Recipient,
  kind: NotificationKind | undefined,
  nowMs: number,
): Target[] {
  const wanted = endpoints.filter(
    ({ isPaused, kinds }) => !isPaused && (kind === undefined || kinds.length === 0 || kinds.includes(kind)),
  )
  return [
    endpoint === undefined ? {} : { endpoint },
    ...wanted.map(({ formerUntilMs, id: endpointId, secret, url }) => ({
      endpoint: url,
      line: lineOf(id, endpointId),
      signers: (nowMs < formerUntilMs ? [secret, secret - 1] : [secret]).map((one) =>
        signerOf(id, endpointId, one),
      ),
    })),
  ]
}

const mayHaveOtherReaders = (sink: NotificationSink): boolean => !sink.webhooksOnly && !sink.isReadByNotifier
const isPush = ({ endpoint = '' }: Target): boolean => subscriptionOf(endpoint) !== undefined
const isNotificationKind = (kind: string): kind is NotificationKind => kind in notificationKinds
const isMail = (message: Message): message is MailMessage => isPersonalEndpoint(message.endpoint)

export class Publisher {
  readonly #context: PublisherContext
  readonly #entries: PublishedEntries
  /** One queue for each recipient or additional webhook that has a message in flight. */
  readonly #lines = new Map<string, Line>()
  readonly #noted = new Set<SubjectId>()
  readonly #pace: BidPace
  readonly #newAuctions: NewAuctionBatches | undefined
  readonly #stopping = new AbortController()
  #readPosition = 0
  #hasGained = false
  readonly #heldBackoff: Backoff
  /** Set while a timer waits to read held entries again. */
  #cancelReread: CancelTimer | undefined
  #rereadAtMs = 0
  /**
   * Messages in flight: `#underWay` counts against the window, and `#behind` counts those of recipients that
   * are behind.
   */
  #underWay = 0
  #behind = 0
  /** The outbox may have more than the last read showed. */
  #isWoken = false
  #onWoken: () => void = () => undefined
  #onRoom: () => void = () => undefined
  #running: Promise<void> | undefined

  constructor(context: PublisherContext) {
    this.#context = context
    this.#pace = new BidPace(context.clock)
    this.#heldBackoff = new Backoff(heldRetryLimits, context.random)
    this.#entries = new PublishedEntries(context, () => this.wake())

    const note = context.mail?.noteNewAuctions
    this.#newAuctions = note && new NewAuctionBatches(context, note, this.#stopping.signal)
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
    for (const line of this.#lines.values()) line.cancel()
    this.#pace.wakeAll()
    this.wake()
    this.#onRoom()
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
    const { auctionId, recipient, kind } = published.entry
    const auction = auctionId === undefined ? undefined : await facts.auction(auctionId)
    // The auction is no longer kept, so the notification is dropped (ARCHIVE7).
    if (auctionId !== undefined && auction === undefined) {
      this.#context.metrics.notificationsDropped.add(1)
      return
    }
    if (recipient !== undefined) {
      const buyer = await facts.buyer(recipient)
      if (buyer !== undefined && auctionId !== undefined) this.#noteBidder(recipient)
      const auctions = kind === 'MATCHING_AUCTIONS' ? await this.#matching(buyer?.interests ?? []) : undefined
      if (auctions?.length === 0) return
      const data = {
        ...(auction === undefined ? {} : { auction }),
        ...(auctions === undefined ? {} : { auctions }),
      }
      return this.#hand(published, buyer ?? { id: recipient }, data)
    }
    if (auctionId === undefined || auction === undefined) return
    if (kind === 'NEW_AUCTION') return await this.#announce(published, auction)
    if (kind === 'REVEAL_BID') {
      // After the reveal phase, a bidder can no longer act on this notification.
      if (auction.revealing === true)
        for await (const buyer of this.#hiddenBidders(auctionId, facts))
          await this.#hand(published, buyer, { auction })
      return
    }
    // The lot was reopened, and a separate entry tells its bidders so.
    if (kind === 'END_OF_AUCTION' && auction.winner === undefined) return
    const won = [auction.winner, ...(auction.allocations ?? []).map(({ bidder }) => bidder)]
    const winners = new Set(kind === 'END_OF_AUCTION' ? won : [])
    for await (const buyer of this.#biddersBut(winners, auctionId, facts))
      await this.#hand(published, buyer, { auction })
  }

  async #announce(published: Published<NotificationKind>, auction: WireView): Promise<void> {
    const { id, tags } = auction
    const { atMs, position } = published.entry
    if (tags.length === 0 || isPractice(id)) return

    for await (const buyer of this.#interested(tags)) await this.#hand(published, buyer, { auction })
    this.#newAuctions?.add({ id, tags, position, atMs }, published.publication)
  }

  /**
   * Tells the first group that a buyer has bid. Buyers are stored there, and it does not see bids in other
   * groups (BUYER6).
   */
  #noteBidder(buyerId: SubjectId): void {
    const { cluster, groupId, fault } = this.#context
    const [first] = cluster.groups
    if (first === undefined || first === groupId || this.#noted.has(buyerId)) return
    if (this.#noted.size >= notedMax) this.#noted.clear()
    this.#noted.add(buyerId)
    cluster.propose(first, { type: 'note_bidder', buyerId }).catch((error: unknown) => {
      this.#noted.delete(buyerId)
      if (!(error instanceof ClusterError)) fault(error, 'publisher')
    })
  }

  async #handMail(
    { entry, publication, timeline }: Published<OutboxEntry['kind']>,
    facts: OutboxFacts,
  ): Promise<void> {
    for await (const message of this.#context.mail?.prepare(this.#context, entry, timeline, facts) ?? [])
      if ((await this.#hasRoomFor(message.line, message.event.data.kind)) && !this.#isStopped)
        this.#enqueue(message.line, message, entry, publication)
  }

  /** These follow the entry's own notifications, which may leave nothing to correct. */
  async #handPushCorrections(published: Published<OutboxEntry['kind']>, facts: OutboxFacts): Promise<void> {
    const { clock, mail } = this.#context
    const corrections = mail?.listPushCorrections?.(this.#context, published.entry, facts) ?? []

    for await (const { auction, buyer, kind, push } of corrections) {
      const entry = { ...published.entry, ...(auction && { auctionId: auction.id }), kind }
      const targets = targetsOf(buyer, push.onlyCorrects ? undefined : 'WON_AUCTION', clock.nowMs())
      for (const target of targets.filter(isPush))
        await this.#handTo(target, buyer.id, { ...published, entry }, auction ? { auction } : {}, push)
    }
  }

  async #hand(published: Published<NotificationKind>, recipient: Recipient, facts: Facts): Promise<void> {
    const { clock, sink } = this.#context
    const { auctionId, kind } = published.entry
    if (isPractice(auctionId)) return

    const needsWebhook = kind === 'NEW_AUCTION' && !mayHaveOtherReaders(sink)
    for (const target of targetsOf(recipient, kind, clock.nowMs()))
      if (target.endpoint !== undefined || !needsWebhook)
        await this.#handTo(target, recipient.id, published, facts)
  }

  /** Waits for capacity, then queues the message behind the recipient's previous one. */
  async #handTo(
    target: Target,
    recipient: SubjectId,
    { entry, publication, timeline }: Published<NotificationKind>,
    facts: Facts,
    correction?: PushNote,
  ): Promise<void> {
    const data: NotificationData = {
      kind: entry.kind,
      recipient,
      ...facts,
      ...(entry.seq === undefined ? {} : { seq: entry.seq }),
      ...(entry.price === undefined ? {} : { price: entry.price }),
    }
    const push = correction ?? (isPush(target) ? await this.#context.mail?.writePushNote?.(data) : undefined)

    const name = target.line ?? recipient
    if (!(await this.#hasRoomFor(name, entry.kind)) || this.#isStopped) return
    const { publicUrl } = this.#context
    const message = notificationMessage({
      timeline,
      groupId: this.#context.groupId,
      position: entry.position,
      atMs: entry.atMs,
      ...target,
      ...(correction && facts.auction && { part: facts.auction.id }),
      ...(publicUrl === undefined ? {} : { publicUrl }),
      ...(entry.trace === undefined ? {} : { traceparent: entry.trace }),
      data: { ...data, ...(push && { push }) },
    })
    this.#enqueue(name, message, entry, publication)
  }

  #enqueue(name: string, message: Message, entry: OutboxEntry, publication: Publication): void {
    publication.begin()
    const before = this.#lines.get(name)
    const last = this.#deliver(message, before?.last)
    const line = before ?? this.#startLine(name, last, isMail(message))
    line.last = last
    line.count += 1
    if (entry.kind === 'NEW_BID' && entry.auctionId !== undefined)
      line.newest.set(entry.auctionId, message.id)
    this.#pace.wake(name)
    if (line.isBehind) this.#behind += 1
    else this.#underWay += 1
    void last.then((isDone) => {
      if (isDone) publication.end()
      this.#hasHanded(name, line)
      this.#onRoom()
    })
  }

  /**
   * Waits for capacity. Returns false if the message must be dropped because its recipient is too far behind.
   */
  async #hasRoomFor(name: string, kind: NotificationKind | MailKind): Promise<boolean> {
    const { windowMax, metrics } = this.#context
    const behindMax = behindFactor * windowMax
    while (!this.#isStopped) {
      const line = this.#lines.get(name)
      if (line?.isBehind === true) {
        const isTooFar = line.count >= behindPerRecipientMax || this.#behind >= behindMax
        if (isTooFar && !keptKinds.has(kind)) {
          metrics.notificationsDropped.add(1)
          return false
        }
        if (this.#behind < behindMax) return true
      } else if (this.#underWay < windowMax) return true
      await new Promise<void>((resolve) => {
        this.#onRoom = resolve
      })
    }
    return true
  }

  #startLine(name: string, last: Promise<boolean>, isMail: boolean): Line {
    const line = {
      last,
      count: 0,
      newest: new Map(),
      isBehind: false,
      isMail,
      firstSinceMs: 0,
      cancel: () => undefined,
    }
    this.#lines.set(name, line)
    this.#watchFirst(line)
    return line
  }

  /**
   * Starts the timer for a line's first message. After `behindAfterMs`, the line no longer counts against the
   * window.
   */
  #watchFirst(line: Line): void {
    const { clock, sink } = this.#context
    line.firstSinceMs = clock.monotonicMs()
    if (line.isBehind || sink.waitsForReceivers !== true) return
    line.cancel = clock.setTimer(line.isMail ? 0 : behindAfterMs, () => {
      line.isBehind = true
      this.#underWay -= line.count
      this.#behind += line.count
      this.#onRoom()
    })
  }

  /** Called when the first message in a recipient's queue has finished. */
  #hasHanded(name: string, line: Line): void {
    line.cancel()
    line.count -= 1
    if (line.isBehind) this.#behind -= 1
    else this.#underWay -= 1
    if (line.count === 0) {
      this.#lines.delete(name)
      return
    }
    if (line.isBehind && this.#context.clock.monotonicMs() - line.firstSinceMs < behindAfterMs) {
      line.isBehind = false
      this.#behind -= line.count
      this.#underWay += line.count
    }
    this.#watchFirst(line)
  }

  /** Retries until the sink has the message; false if stopped before. */
  async #deliver(message: Message, before: Promise<boolean> | undefined): Promise<boolean> {
    const { sink, metrics, logger } = this.#context
    if ((await before) === false) return false
    if (!isMail(message) && !(await this.#isDue(message))) return !this.#isStopped
    const backoff = new Backoff(retryLimits, this.#context.random)
    for (let isFirst = true; !this.#isStopped; isFirst = false) {
      try {
        await sink.publish([message], this.#isOwned)
        metrics.notifications.add(1)
        return true
      } catch (error) {
        if (this.#isStopped) break
        metrics.notificationFailures.add(1)
        if (isFirst) logger.warn('notification_not_taken', { id: message.id, error })
        await this.#pause(backoff.nextMs())
      }
    }
    return false
  }

  /** Waits until a recipient's first message may be sent. Returns false if a later `NEW_BID` replaces it. */
  async #isDue({ event, id, line: name = event.data.recipient }: NotificationMessage): Promise<boolean> {
    const { auction, kind } = event.data
    const line = this.#lines.get(name)
    if (kind !== 'NEW_BID' || auction === undefined || line === undefined) return true
    const isDue = await this.#pace.turn(name, auction.id, {
      hasNewer: () => line.newest.get(auction.id) !== id,
      hasAny: () => line.count > 1 || this.#isStopped,
    })
    if (isDue) line.newest.delete(auction.id)
    return isDue
  }

  /** Open auctions with any of the tags, each once. */
  async #matching(interests: readonly string[]): Promise<readonly WireView[]> {
    const found = new Map<AuctionId, WireView>()
    for (const tag of interests) {
      const limit = matchingAuctionsMax - found.size
      if (limit === 0) break
      const page = await this.#context.cluster.read(reads.auctions, {
        status: 'open',
        tag,
        limit: matchingAuctionsMax,
      })
      // An auction in its reveal phase accepts no more bids.
      const biddable = page.auctions.filter(({ id, revealing }) => revealing !== true && !isPractice(id))
      for (const view of biddable.slice(0, limit)) found.set(view.id, wireView(view))
    }
    return [...found.values()]
  }

  /** Lists buyers with a matching interest. Those without a webhook are left out, unless other programs may read the queue. */
  async *#interested(tags: readonly string[]): AsyncGenerator<Recipient> {
    const { cluster, sink } = this.#context
    let after: SubjectId | undefined
    for (;;) {
      const query = { tags, ...(after !== undefined && { after }), limit: recipientsPageMax }
      const page: readonly BuyerView[] = mayHaveOtherReaders(sink)
        ? await cluster.read(reads.interestedBuyers, query)
        : await cluster.read(reads.interestedWebhooks, query)
      yield* page
      after = page.at(-1)?.id
      if (page.length < recipientsPageMax) return
    }
  }

  /** Yields the bidders who have not revealed their bid yet. */
  async *#hiddenBidders(auctionId: AuctionId, facts: OutboxFacts): AsyncGenerator<Recipient> {
    for (let after = 0; ; ) {
      const page = await this.#context.cluster.read(reads.hiddenBidders, {
        auctionId,
        after,
        limit: recipientsPageMax,
      })
      yield* this.#buyersOf(
        page.map(({ id }) => id),
        facts,
      )
      after = page.at(-1)?.number ?? after
      if (page.length < recipientsPageMax) return
    }
  }

  /** All bidders except the winners, who are known by paddle, or by an alias that numbers them in order of first bid. */
  async *#biddersBut(
    winners: ReadonlySet<string | null | undefined>,
    auctionId: AuctionId,
    facts: OutboxFacts,
  ): AsyncGenerator<Recipient> {
    const paddles = [...winners].filter((name): name is string => name?.startsWith('paddle-') === true)
    const query = { auctionId, limit: recipientsPageMax, ...(paddles.length > 0 && { without: paddles }) }
    for (let after = 0; ; after += recipientsPageMax) {
      const page = await this.#context.cluster.read(reads.bidders, { after, ...query })
      const recipients = page.filter((_, index) => !winners.has(`bidder-${after + index + 1}`))
      yield* this.#buyersOf(recipients, facts)
      if (page.length < recipientsPageMax) return
    }
  }

  async *#buyersOf(ids: readonly SubjectId[], facts: OutboxFacts): AsyncGenerator<Recipient> {
    // The first group has not been told yet about a bidder who made only sealed bids.
    for (const id of ids) this.#noteBidder(id)
    const buyers = await Promise.all(ids.map(async (id) => (await facts.buyer(id)) ?? { id }))
    // The records of a merged person may each have bid.
    yield* uniqBy(buyers, ({ id }) => id)
  }

  async #untilWoken(): Promise<void> {
    if (this.#isWoken || this.#isStopped) return
    await new Promise<void>((resolve) => {
      this.#onWoken = resolve
    })
  }

  readonly #isOwned = (): boolean => !this.#isStopped && (this.#context.isConfirmed?.() ?? true)

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.#context.clock, ms, this.#stopping.signal)
  }
}
