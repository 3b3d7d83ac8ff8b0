/**
 * Holds alerts back until the sender can carry them, and lets the most urgent go first.
 *
 * Twilio sends in order of arrival, and a text in its queue can neither be overtaken nor corrected. So it gets only a few seconds of
 * work at a time. Codes skip this queue, and find Twilio's nearly empty. Source: docs/internals/spec.md SMS10.
 */
import { minBy } from 'es-toolkit'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'

/** A text is overtaken by more urgent ones for only this long, so a stream of outbid texts cannot keep the winners waiting. */
const yieldsForMs = { outbid: 0, result: 60_000, invitation: 4 * 3_600_000 }
type Urgency = keyof typeof yieldsForMs

/** The work that Twilio may hold, so that the sender is not idle while the next text is written. */
const leadMs = 1_000
/** Requests to Twilio in flight. Further texts wait. */
const textRequestsMax = 16
/** Texts of one urgency that wait for the sender. Further ones are put back, so that a hanging Twilio cannot fill the notifier. */
const waitingTextsMax = 1_000

interface Waiting {
  readonly dueMs: number
  readonly finish: (hasTurn: boolean) => void
}

function findUrgency({ kind }: MailNotice): Urgency {
  if (kind === 'OUTBID') return 'outbid'
  return kind === 'INVITATION' ? 'invitation' : 'result'
}

export class SenderQueue {
  readonly #clock: Clock
  readonly #waiting: Record<Urgency, Set<Waiting>> = {
    outbid: new Set(),
    result: new Set(),
    invitation: new Set(),
  }
  /** Turns start together, before their texts have a length, so a slow sender gets few at a time. */
  #concurrentRequests = 1
  #inFlight = 0
  /** When the sender will be idle, on the monotonic clock. */
  #freeAtMs = 0
  #isStopped = false
  #cancelTimer: CancelTimer = () => undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Resolves with true at the notice's turn, which `release` ends. Resolves with false if the queue is full or stops, or on `recall`. */
  take(notice: MailNotice, recall?: AbortSignal): Promise<boolean> {
    const urgency = findUrgency(notice)
    const waiting = this.#waiting[urgency]
    if (this.#isStopped || recall?.aborted || waiting.size >= waitingTextsMax) return Promise.resolve(false)

    return new Promise((resolve) => {
      const leave = (): void => entry.finish(false)
      const entry: Waiting = {
        dueMs: notice.atMs + yieldsForMs[urgency],
        finish(hasTurn) {
          waiting.delete(entry)
          recall?.removeEventListener('abort', leave)
          resolve(hasTurn)
        },
      }
      recall?.addEventListener('abort', leave)
      waiting.add(entry)
      this.#startNext()
    })
  }

  setRate(segmentsPerSecond: number): void {
    this.#concurrentRequests = Math.min(segmentsPerSecond, textRequestsMax)
  }

  release(): void {
    this.#inFlight -= 1
    this.#startNext()
  }

  /** Call just before a text is posted. */
  occupy(carryMs: number): void {
    this.#freeAtMs = Math.max(this.#freeAtMs, this.#clock.monotonicMs()) + carryMs
  }

  /** Makes room for the codes and alerts that other processes have given the sender. */
  noteBacklog(backlogMs: number): void {
    this.#freeAtMs = Math.max(this.#freeAtMs, this.#clock.monotonicMs() + backlogMs)
  }

  /** Turns away the waiting texts and all later ones. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer()
    for (const { finish } of this.#listWaiting()) finish(false)
  }

  #listWaiting(): Waiting[] {
    return Object.values(this.#waiting).flatMap((waiting) => [...waiting])
  }

  #startNext(): void {
    this.#cancelTimer()
    while (this.#inFlight < this.#concurrentRequests) {
      const next = minBy(this.#listWaiting(), ({ dueMs }) => dueMs)
      if (next === undefined) return

      const waitMs = this.#freeAtMs - leadMs - this.#clock.monotonicMs()
      if (waitMs > 0) {
        this.#cancelTimer = this.#clock.setTimer(Math.ceil(waitMs), () => this.#startNext())
        return
      }
      this.#inFlight += 1
      next.finish(true)
    }
  }
}
