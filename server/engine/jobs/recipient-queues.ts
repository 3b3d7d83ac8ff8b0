/**
 * Hands a publisher's messages to the sink, and retries until the sink has them.
 *
 * Each recipient has a queue (a "line"), whose messages are handed over one at a time in the order in which they
 * were added. At most `windowMax` messages are in flight, not counting those of recipients that are behind.
 *
 * Source: docs/internals/spec.md PUBLISH.
 */

import { Backoff } from '../../../lib/runtime/backoff.ts'
import { type CancelTimer, sleep } from '../../../lib/runtime/clock.ts'
import type { NotificationKind, NotificationMessage } from '../../../protocol/auctions/notifications.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isPersonalEndpoint, type MailMessage } from '../../../protocol/office/mail.ts'
import { type MailKind, mailKinds, messageRules } from '../../../protocol/office/mail-kinds.ts'
import type { OutboxEntry } from '../../../state-cluster/engine.ts'
import type { ServerMetrics } from '../metrics.ts'
import { BidPace } from './bid-pace.ts'
import type { NotificationSink, SinkMessage } from './notification-sink.ts'
import { type OutboxContext, type Publication, retryLimits } from './published-entries.ts'

export interface QueueContext extends Pick<OutboxContext, 'clock' | 'random' | 'logger'> {
  readonly metrics: Pick<ServerMetrics, 'notifications' | 'notificationFailures' | 'notificationsDropped'>
  readonly sink: NotificationSink
  readonly windowMax: number
  /** Whether the cluster has confirmed the epoch lately. Default: always. */
  readonly isConfirmed?: () => boolean
}

/** A recipient whose first message has been in progress for this long is behind. */
const behindAfterMs = 2_000
/**
 * Notifications waiting for one slow recipient. Further ones are dropped and counted, except those about the end of an
 * auction.
 */
export const behindPerRecipientMax = 64
/** The limit on the messages of all recipients that are behind, as a multiple of the window. */
const behindFactor = 10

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
  ...mailKinds.filter((kind) => messageRules[kind].queue !== 'outbid'),
  'END_OF_AUCTION',
  'CANCELED_AUCTION',
  'REVEAL_BID',
  'REOPENED_AUCTION',
])

const isMail = (message: SinkMessage): message is MailMessage => isPersonalEndpoint(message.endpoint)

export class RecipientQueues {
  readonly #context: QueueContext
  readonly #stopped: AbortSignal
  /** One queue for each recipient or additional webhook that has a message in flight. */
  readonly #lines = new Map<string, Line>()
  readonly #pace: BidPace
  /**
   * Messages in flight: `#underWay` counts against the window, and `#behind` counts those of recipients that
   * are behind.
   */
  #underWay = 0
  #behind = 0
  #onRoom: () => void = () => undefined

  constructor(context: QueueContext, stopped: AbortSignal) {
    this.#context = context
    this.#stopped = stopped
    this.#pace = new BidPace(context.clock)
  }

  /** Queues a message behind the recipient's previous one. Call `waitForRoom` first. */
  add(name: string, message: SinkMessage, entry: OutboxEntry, publication: Publication): void {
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
   * Only one caller may wait at a time.
   */
  async waitForRoom(name: string, kind: NotificationKind | MailKind): Promise<boolean> {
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

  /** Call after the signal has been aborted. Cancels the timers, and wakes whatever waits. */
  stop(): void {
    for (const line of this.#lines.values()) line.cancel()
    this.#pace.wakeAll()
    this.#onRoom()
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
  async #deliver(message: SinkMessage, before: Promise<boolean> | undefined): Promise<boolean> {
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
        await sleep(this.#context.clock, backoff.nextMs(), this.#stopped)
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

  readonly #isOwned = (): boolean => !this.#isStopped && (this.#context.isConfirmed?.() ?? true)

  get #isStopped(): boolean {
    return this.#stopped.aborted
  }
}
