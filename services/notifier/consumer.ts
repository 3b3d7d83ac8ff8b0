/**
 * Takes notifications out of the queue, delivers them, and removes those that have ended.
 *
 *   receive, ten at a time ──► lines (lines.ts) ──► ended: removed, ten at a time
 *                                    └──► too many, or a stop: shown to other notifiers again
 *
 * Invariant: a message is removed only after it has ended (delivered, dropped, dead-lettered). Until then it stays hidden from other
 * notifiers, and the FIFO queue holds back the rest of its line, which keeps that in order.
 * Left to others: what to do with a message (delivery.ts), SQS (sqs.ts). Source: docs/reference/spec.md NOTE8, NOTE12, NOTE14, NOTE28.
 */
import { Backoff } from '../../lib/runtime/backoff.ts'
import { type CancelTimer, type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Gathering } from './gathering.ts'
import type { Left, Lines } from './lines.ts'
import { batchEntriesMax, type HeldMessage, type Queue } from './queue.ts'

/** Polls at the same time: while one is answered, the next waits at the queue already. */
const readersMax = 2
/** Requests at once that remove or show messages. Beyond that they gather, so that the next requests are full ones. */
const noticesMax = 2
const pollWaitS = 20
/** How long a reader lets messages gather after an answer that was not full. */
const pollGatherMs = 40
/** How long a reader waits after its first, second … failed poll in a row. */
const pollBackoff = { baseMs: 250, maxMs: 15_000 }
/** At a stop: for the queue to learn what has ended, and what has not. */
const lastWordMs = 2_000

export interface ConsumerParts {
  readonly queue: Pick<Queue, 'receive' | 'remove' | 'hide'>
  readonly lines: Lines
  /** After so long without a sign of life of this process, others get its messages. */
  readonly visibilityTimeoutS: number
  readonly clock: Clock
  readonly logger: Logger
  /** 0 to below 1, for jitter. */
  readonly random: () => number
}

/** A notice to the queue about up to ten messages. */
interface Notice {
  readonly handles: readonly string[]
  /** Hidden for so long from now on; absent: removed. */
  readonly forS?: number
}

export class Consumer {
  readonly #parts: ConsumerParts
  readonly #stopping = new AbortController()
  /** Of messages that have not left: they are kept hidden. */
  readonly #handles = new Set<string>()
  /** Of messages that have ended. */
  #ended: string[] = []
  /** By the seconds until their next attempt. */
  readonly #putBack = new Map<number, string[]>()
  readonly #gathering: Gathering
  #requests = 0
  #hasFailed = false
  #onIdle: () => void = () => undefined
  #cancelBeat: CancelTimer = () => undefined
  #isDone = false

  constructor(parts: ConsumerParts) {
    this.#parts = parts
    this.#gathering = new Gathering(parts.clock, () => this.#send())
    for (let reader = 0; reader < readersMax; reader++) void this.#read()
    this.#beatLater()
  }

  /**
   * Takes no more messages and waits, at most `graceMs`, for those under way; posts that have not ended then are
   * broken off, and other notifiers get their messages.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopping.abort()
    await this.#parts.lines.stop(graceMs)
    // What has left says so in its own turn.
    await new Promise((resolve) => setImmediate(resolve))
    this.#send()
    const idle = new AbortController()
    this.#onIdle = () => idle.abort()
    if (this.#requests > 0) await sleep(this.#parts.clock, lastWordMs, idle.signal)
    this.#isDone = true
    this.#gathering.stop()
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
    const { lines } = this.#parts
    // It was hidden for too short a time, and has come once more: the first copy decides, and this one comes again.
    if (lines.find(message.deduplicationId) !== undefined) return
    this.#handles.add(handle)
    void lines.add(message, receives - 1).then((left) => this.#leave(handle, left))
  }

  #leave(handle: string, left: Left): void {
    this.#handles.delete(handle)
    if (left === 'ended') this.#ended.push(handle)
    else {
      const forS = Math.ceil(left.retryInMs / 1_000)
      this.#putBack.set(forS, [...(this.#putBack.get(forS) ?? []), handle])
    }
    this.#send()
  }

  /** Sends notices, as full ones as there are. */
  #send(): void {
    while (this.#requests < noticesMax && this.#ended.length + this.#putBack.size > 0) {
      const isFull = this.#ended.length >= batchEntriesMax || this.#stopping.signal.aborted
      if (!this.#gathering.mayBegin(isFull)) return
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

  /** Never rejects. What the queue did not hear comes again, and is known by its id. */
  async #tell({ forS, handles }: Notice): Promise<void> {
    const { queue } = this.#parts
    try {
      await (forS === undefined ? queue.remove(handles) : queue.hide(handles, forS))
    } catch (error) {
      this.#failed(error)
    }
  }

  #failed(error: unknown): void {
    if (!this.#hasFailed) this.#parts.logger.warn('notification_queue_failed', { error })
    this.#hasFailed = true
  }

  /** Three times within the time for which they are hidden: one that is lost loses nothing. */
  #beatLater(): void {
    const { clock, visibilityTimeoutS } = this.#parts
    if (this.#isDone) return
    this.#cancelBeat = clock.setTimer((visibilityTimeoutS * 1_000) / 3, () => {
      void this.#beat().then(() => this.#beatLater())
    })
  }

  async #beat(): Promise<void> {
    const handles = [...this.#handles]
    for (let from = 0; from < handles.length; from += batchEntriesMax) {
      // Those that have left meanwhile are the queue's again.
      const still = handles.slice(from, from + batchEntriesMax).filter((handle) => this.#handles.has(handle))
      if (still.length > 0) await this.#tell({ handles: still, forS: this.#parts.visibilityTimeoutS })
    }
  }
}
