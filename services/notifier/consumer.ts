/**
 * Receives notifications from the queue, delivers them, and deletes the settled ones.
 *
 *   receive, ten at a time ──► per-recipient queues (delivery-queues.ts) ──► settled: deleted, ten at a time
 *                                    └──► overflow or shutdown: made visible to other notifiers again
 *
 * A message is deleted only after it is settled (delivered, dropped or dead-lettered). Until then it stays
 * hidden from other notifiers, and the FIFO queue holds back the recipient's later messages, which keeps them
 * in order. A message that cannot be kept hidden any longer is given up here, so that two notifiers never wait
 * to send it.
 *
 * The messages come from server/engine/jobs/publisher.ts, through the queue. delivery.ts makes each attempt.
 *
 * Source: docs/internals/spec.md NOTE8, NOTE12, NOTE14, NOTE28.
 */
import { chunk } from 'es-toolkit'
import { Backoff } from '../../lib/runtime/backoff.ts'
import { type CancelTimer, type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { BatchDelay } from './batch-delay.ts'
import type { DeliveryQueues, Left } from './delivery-queues.ts'
import { batchEntriesMax, type HeldMessage, type Queue } from './queue.ts'

/** Concurrent polls of the queue, so that the next poll is already waiting when one returns. */
const readersMax = 2
/** Concurrent requests that delete messages from the queue or make them visible. Further messages are batched. */
const noticesMax = 2
const pollWaitS = 20
/** How long a reader waits for messages to accumulate after a poll that was not full. */
const pollGatherMs = 40
/** The backoff after consecutive failed polls. */
const pollBackoff = { baseMs: 250, maxMs: 15_000 }
/** How long a shutdown waits for the last delete and release requests. */
const lastWordMs = 2_000

/** SQS hides a message for at most 12 hours after it was received, however often that is renewed. */
const hiddenLimitMs = 12 * 3_600_000
/** A message goes back to the queue this long before the limit, which leaves time to finish a transmission. */
const recallMarginMs = 3_600_000

export interface ConsumerParts {
  readonly queue: Pick<Queue, 'receive' | 'remove' | 'hide'>
  readonly lines: DeliveryQueues
  /** If this process stops renewing its messages for this long, other notifiers receive them. */
  readonly visibilityTimeoutS: number
  readonly clock: Clock
  readonly logger: Logger
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
}

/** A request to delete or hide up to ten messages. */
interface Notice {
  readonly handles: readonly string[]
  /** How long to hide the messages, in seconds from now. If absent, they are deleted. */
  readonly forS?: number
}

/** A message in progress, which must be kept hidden. Times are on the monotonic clock. */
interface Receipt {
  /** The name of the message's line. */
  readonly line: string
  handle: string
  receivedMs: number
  hiddenUntilMs: number
}

export class Consumer {
  readonly #parts: ConsumerParts
  readonly #stopping = new AbortController()
  /** By the message's id. */
  readonly #receipts = new Map<string, Receipt>()
  /** Receipt handles of settled messages that are waiting to be deleted. */
  #ended: string[] = []
  /** Receipt handles of messages to release, keyed by the seconds until their next attempt. */
  readonly #putBack = new Map<number, string[]>()
  readonly #batchDelay: BatchDelay
  #requests = 0
  #hasFailed = false
  #onIdle: () => void = () => undefined
  #cancelBeat: CancelTimer = () => undefined
  #isDone = false

  constructor(parts: ConsumerParts) {
    this.#parts = parts
    this.#batchDelay = new BatchDelay(parts.clock, () => this.#send())
    for (let reader = 0; reader < readersMax; reader++) void this.#read()
    this.#beatLater()
  }

  /**
   * Stops receiving and waits at most `graceMs` for deliveries in flight. The rest are aborted, and their
   * messages go to other notifiers.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopping.abort()
    await this.#parts.lines.stop(graceMs)
    // Messages report their outcome through promises, so let those callbacks run first.
    await new Promise((resolve) => setImmediate(resolve))
    this.#send()
    const idle = new AbortController()
    this.#onIdle = () => idle.abort()
    if (this.#requests > 0) await sleep(this.#parts.clock, lastWordMs, idle.signal)
    this.#isDone = true
    this.#batchDelay.stop()
    this.#cancelBeat()
  }

  async #read(): Promise<void> {
    const { clock, lines, queue, random, visibilityTimeoutS: holdS } = this.#parts
    const { signal } = this.#stopping
    const backoff = new Backoff(pollBackoff, random)
    while (!signal.aborted) {
      await lines.untilRoom()
      try {
        const received = await queue.receive({ waitS: pollWaitS, holdS }, signal)
        if (this.#hasFailed) this.#parts.logger.info('notification_queue_resumed')
        this.#hasFailed = false
        backoff.reset()
        for (const one of received) this.#take(one)
        lines.start()
        if (received.length < batchEntriesMax) await sleep(clock, pollGatherMs, signal)
      } catch (error) {
        if (signal.aborted) return
        this.#failed(error)
        await sleep(clock, backoff.nextMs(), signal)
      }
    }
  }

  #take({ handle, message, receives }: HeldMessage): void {
    const { clock, lines, visibilityTimeoutS } = this.#parts
    const { deduplicationId: id, groupId: line } = message
    const receivedMs = clock.monotonicMs()
    const receipt = { line, handle, receivedMs, hiddenUntilMs: receivedMs + visibilityTimeoutS * 1_000 }

    // The visibility timeout expired while the first copy was in progress. SQS honours only the latest handle.
    const known = this.#receipts.get(id)
    if (known !== undefined) {
      Object.assign(known, receipt)
      return
    }

    this.#receipts.set(id, receipt)
    void lines.add(message, receives - 1).then((left) => {
      this.#receipts.delete(id)
      this.#leave(receipt, left)
    })
  }

  #leave({ handle, hiddenUntilMs }: Receipt, left: Left): void {
    // Another notifier may hold a message that has reappeared, and it must stay hidden for that one.
    const isHidden = this.#parts.clock.monotonicMs() < hiddenUntilMs
    if (left === 'ended') this.#ended.push(handle)
    else if (isHidden) {
      const forS = Math.ceil(left.retryInMs / 1_000)
      this.#putBack.set(forS, [...(this.#putBack.get(forS) ?? []), handle])
    }
    this.#send()
  }

  /** Sends the pending delete and release requests, in batches that are as full as possible. */
  #send(): void {
    while (this.#requests < noticesMax && this.#ended.length + this.#putBack.size > 0) {
      const isFull = this.#ended.length >= batchEntriesMax || this.#stopping.signal.aborted
      if (!this.#batchDelay.mayBegin(isFull)) return
      const notice = this.#nextNotice()
      if (notice === undefined) return
      this.#requests += 1
      void this.#tell(notice).finally(() => {
        this.#requests -= 1
        this.#send()
        if (this.#requests === 0) this.#onIdle()
      })
    }
  }

  #nextNotice(): Notice | undefined {
    if (this.#ended.length > 0) return { handles: this.#ended.splice(0, batchEntriesMax) }
    const [first] = this.#putBack
    if (first === undefined) return undefined
    const [forS, waiting] = first
    const handles = waiting.splice(0, batchEntriesMax)
    if (waiting.length === 0) this.#putBack.delete(forS)
    return { handles, forS }
  }

  /**
   * Resolves with whether the request succeeded. If not, the messages reappear and are recognised as duplicates
   * by their ids.
   */
  async #tell({ forS, handles }: Notice): Promise<boolean> {
    const { queue } = this.#parts
    try {
      await (forS === undefined ? queue.remove(handles) : queue.hide(handles, forS))
      return true
    } catch (error) {
      this.#failed(error)
      return false
    }
  }

  #failed(error: unknown): void {
    if (!this.#hasFailed) this.#parts.logger.warn('notification_queue_failed', { error })
    this.#hasFailed = true
  }

  /** Renews the visibility timeout three times per period, so that one lost renewal does no harm. */
  #beatLater(): void {
    const { clock, visibilityTimeoutS } = this.#parts
    if (this.#isDone) return
    this.#cancelBeat = clock.setTimer((visibilityTimeoutS * 1_000) / 3, () => {
      void this.#beat().then(() => this.#beatLater())
    })
  }

  async #beat(): Promise<void> {
    const { clock, visibilityTimeoutS: forS } = this.#parts
    for (const ids of chunk([...this.#receipts.keys()], batchEntriesMax)) {
      // Skip messages that were settled or released in the meantime.
      const receipts = ids.flatMap((id) => this.#receipts.get(id) ?? [])
      if (receipts.length === 0) continue

      const sentMs = clock.monotonicMs()
      if (await this.#tell({ handles: receipts.map(({ handle }) => handle), forS }))
        for (const receipt of receipts) receipt.hiddenUntilMs = sentMs + forS * 1_000
      else this.#recallExpiring()
    }
    this.#recallExpiring()
  }

  /** Gives up the lines whose messages have reappeared in the queue, or soon would. */
  #recallExpiring(): void {
    const { clock, lines } = this.#parts
    const nowMs = clock.monotonicMs()
    const expiring = [...this.#receipts.values()].filter(
      ({ hiddenUntilMs, receivedMs }) =>
        nowMs >= Math.min(hiddenUntilMs, receivedMs + hiddenLimitMs - recallMarginMs),
    )
    for (const line of new Set(expiring.map(({ line }) => line))) lines.recall(line)
    lines.start()
  }
}
