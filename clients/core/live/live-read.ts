/**
 * The latest response to one GET, which all queries that make this request share.
 *
 * The server pushes it over the socket. Where it cannot, the read polls over HTTP. While the session reconnects, a read that
 * has a response waits, so that a crowd which has lost its server does not also flood the next one with requests.
 */

import { staleHeader } from '../../../protocol/http/consistency.ts'
import type { Problem } from '../../../protocol/http/problems.ts'
import { answerDepthMax } from '../../../protocol/limits.ts'
import { readJson } from '../../../protocol/socket/json.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import { ClientError, ProblemError } from '../errors.ts'
import type { HttpRequester } from '../http/http-requester.ts'
import type { Clock, Random } from '../ports.ts'
import type { Session } from '../session.ts'

/** The time between polls grows from the first of these to the second while nothing changes. */
const pollMsMin = 1_000
const pollMsMax = 8_000

export interface ReadContext {
  readonly session: Session
  readonly http: HttpRequester
  readonly clock: Clock
  readonly random: Random
  isPaused(path: string): boolean
  /** Called when the response, the failure or the liveness of a read may have changed. */
  onChange(): void
}

/** A value, or a refusal such as 404. It is the same object until the body changes. */
export interface Answer {
  readonly text: string
  readonly value: unknown
}

/** These failures say nothing about the data. Any other problem is the server's answer. */
const isPassing = ({ code, status }: Problem): boolean => status >= 429 && code !== 'stripe_unavailable'

function parseBody(status: number, text: string): unknown {
  const read = readJson(status === 204 ? '{}' : text, answerDepthMax)
  if (!read.ok || typeof read.value !== 'object' || read.value === null)
    return new ClientError('unexpected_answer', `the server returned status ${status} without a JSON object`)
  return status < 300 ? read.value : new ProblemError(read.value as Problem)
}

export const applyPatch = (text: string, patch: string): string =>
  (JSON.parse(patch) as (string | [from: number, to: number])[])
    .map((step) => (typeof step === 'string' ? step : text.slice(...step)))
    .join('')

export class LiveRead {
  readonly path: string
  answer: Answer | undefined
  /** Why the last attempt gave no answer. */
  failure: unknown
  /** The number of the reader's own writes that `answer` may not include yet. */
  writesAwaited = 0
  readonly #context: ReadContext
  readonly #waiting: (() => void)[] = []
  #readId: number | undefined
  #version: string | undefined
  #isConfirmed = false
  /** Whether the present socket will never serve this read. */
  #isRefused = false
  /** The request in flight. The response to any earlier request is ignored. */
  #request: Promise<void> | undefined
  #pollMs = pollMsMin
  #cancelTimer: (() => void) | undefined
  #hasEnded = false

  constructor(path: string, context: ReadContext) {
    this.path = path
    this.#context = context
  }

  get isLive(): boolean {
    const { isLive, readFrames } = this.#context.session
    return this.#isConfirmed && this.writesAwaited === 0 && isLive && !readFrames.isBehind
  }

  /** The id of the read on the open socket, if it has one. */
  get readId(): number | undefined {
    return this.#context.session.readFrames.isOpen(this.#readId) ? this.#readId : undefined
  }

  async waitForAnswer(): Promise<Answer> {
    while (this.answer === undefined) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    return this.answer
  }

  /** Call at first, on a new socket, and when a pause starts or ends. `mayWait` gives a socket time to open. */
  start(mayWait = false): void {
    this.#isRefused = false
    this.#pollMs = pollMsMin
    this.#leaveSocket()
    if (mayWait && this.#context.session.state.name === 'connecting') this.#schedule(2 * pollMsMin)
    else this.#advance()
  }

  /** Reads over HTTP now. Anything that is already on its way may be older than this call, and is ignored. */
  async refresh(): Promise<void> {
    if (this.#hasEnded) return
    if (this.readId !== undefined) this.#leaveSocket()
    this.#joinSocket()
    this.#fetch()
    while (this.#request !== undefined) await this.#request
  }

  end(): void {
    this.#hasEnded = true
    this.#request = undefined
    this.#cancelTimer?.()
    this.#leaveSocket()
  }

  /** Takes the next step for a read that the socket is not known to serve. */
  #advance(): void {
    const { isPaused, session } = this.#context
    this.#joinSocket()

    const isOnSocket = this.readId !== undefined
    const needsFirst = this.answer === undefined && !(isOnSocket && session.isLive)
    const needsPoll = !isOnSocket && session.state.name === 'open' && !isPaused(this.path)
    if (this.#request !== undefined) this.#isConfirmed = false
    else if (needsFirst || needsPoll) this.#fetch()
    else if (this.answer === undefined) this.#schedule(pollMsMin)
  }

  #schedule(delayMs: number): void {
    const { clock, random } = this.#context
    this.#cancelTimer?.()
    this.#cancelTimer = clock.setTimer(Math.round(delayMs * (1 + random() / 4)), () => {
      this.#advance()
      this.#context.onChange()
    })
  }

  #joinSocket(): void {
    const { isPaused, onChange, session } = this.#context
    const isPossible = session.readFrames.isAvailable && !this.#isRefused && !isPaused(this.path)
    if (!isPossible || this.readId !== undefined) return

    // The server patches the last body that it has sent, even one that was not shown.
    let known = this.answer?.text ?? ''
    this.#readId = session.readFrames.open(this.path, this.#version, {
      onResponse: ({ body = known, isPatch, possiblyStale, status, version }) => {
        known = isPatch ? applyPatch(known, body) : body
        this.#request = undefined
        this.#cancelTimer?.()
        this.#take(known, parseBody(status, known), !possiblyStale, version)
      },
      onLateness: onChange,
      onRefused: ({ code, retryAfterMs = pollMsMin }) => {
        this.#isConfirmed = false
        this.#isRefused = !isRetried(code)
        this.#schedule(this.#isRefused ? 0 : retryAfterMs)
        onChange()
      },
    })
  }

  #leaveSocket(): void {
    if (this.#readId !== undefined) this.#context.session.readFrames.end(this.#readId)
    this.#isConfirmed = false
  }

  #fetch(): void {
    const settle = (text: string, value: unknown, isCurrent: boolean): void => {
      if (this.#request !== request) return
      this.#request = undefined
      this.#pollMs = Math.min(pollMsMax, this.#pollMs * 1.5)
      this.#take(text, value, isCurrent && !this.#context.isPaused(this.path))
      this.#schedule(this.#pollMs)
    }
    const request: Promise<void> = this.#context.http.exchange('GET', this.path).then(
      ({ response, text }) =>
        settle(text, parseBody(response.status, text), !response.headers.get(staleHeader)),
      (error: unknown) => settle(String(error), error, true),
    )
    this.#request = request
    // A poll that takes this long leaves the answer in doubt.
    this.#schedule(3 * pollMsMin)
  }

  #take(text: string, value: unknown, isCurrent: boolean, version?: string): void {
    const hasFailed = value instanceof ProblemError ? isPassing(value.problem) : value instanceof Error
    this.failure = hasFailed ? value : undefined
    this.#isConfirmed = isCurrent && !hasFailed

    // A response that no leader has confirmed may be older than the one that is shown.
    if (!hasFailed && (isCurrent || this.answer === undefined)) {
      this.#version = version
      if (text !== this.answer?.text) {
        this.answer = { text, value }
        this.#pollMs = pollMsMin
      }
      for (const resume of this.#waiting.splice(0)) resume()
    }
    this.#context.onChange()
  }
}
