/**
 * One GET request that stays live, for all the readers who get the same response to it.
 *
 * It keeps no response. Each reader remembers only the version that it has, so an idle read costs little memory.
 * Invariant: runs never overlap, so no reader gets an older response after a newer one.
 */
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import type { Match } from '../http/http.ts'
import type { ReadResponse } from '../ws/read-frames.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import type { ReadPlan } from './audience.ts'

/** One `read` frame of one socket. */
export interface Reader {
  readonly id: FrameId
  readonly session: SocketSession
  readonly read: LiveRead
  /** The version that the client has, or is being sent. */
  version: string | undefined
  possiblyStale: boolean
  /** The number of the latest run whose response it was offered. */
  run: number
  isAnswered: boolean
  /** A response for which the socket has had no room yet. */
  waiting: ReadResponse | undefined
}

/** Whether the reader would end up with another response, if it were not offered this one. */
export function needs(reader: Reader, { possiblyStale, version }: ReadResponse): boolean {
  const latest = reader.waiting ?? reader
  return !reader.isAnswered || latest.version !== version || latest.possiblyStale !== possiblyStale
}

/** Whether the same request may soon get a better response, although nothing has changed. */
export const isFailure = ({ possiblyStale, status }: ReadResponse): boolean =>
  status >= 500 || status === 429 || possiblyStale

export interface RunResult extends ReadResponse {
  /** Counts the runs of one read, from 1. */
  readonly run: number
}

interface ReadStart {
  readonly key: string
  readonly path: string
  readonly match: Match
  readonly plan: ReadPlan
  /** Never rejects. */
  readonly request: (read: LiveRead, session: SocketSession) => Promise<ReadResponse>
}

export class LiveRead {
  readonly key: string
  readonly path: string
  readonly match: Match
  readonly plan: ReadPlan
  readonly readers = new Set<Reader>()
  /** The version of the last response, if that was a success and no run that a cue may have caused is in flight. */
  settledVersion: string | undefined
  /** Whether the last response was a paddle with a limit, which each bid uses up or frees. */
  showsLimit = false
  hasFailed = false
  runCount = 0
  readonly #request: ReadStart['request']
  #running: Promise<RunResult> | undefined
  #next: Promise<RunResult> | undefined

  constructor({ key, match, path, plan, request }: ReadStart) {
    this.key = key
    this.path = path
    this.match = match
    this.plan = plan
    this.#request = request
  }

  /** Resolves with the result of a run that starts after this call, in the turns of `session`. Concurrent callers share it. */
  run(session: SocketSession): Promise<RunResult> {
    if (this.#next !== undefined) return this.#next
    if (this.#running === undefined) return this.#start(session)

    this.#next = this.#running.then(() => this.#start(session))
    return this.#next
  }

  #start(session: SocketSession): Promise<RunResult> {
    // A shared read has no cues. If it forgot its version, a returning crowd would keep it running without a pause.
    if (this.plan.cues.length > 0) this.settledVersion = undefined
    this.#next = undefined
    this.#running = this.#request(this, session).then((response) => {
      this.#running = undefined
      this.runCount += 1
      this.hasFailed = isFailure(response)
      this.showsLimit = this.match.route.id === 'showPaddle' && response.body.includes('"limit":')
      this.settledVersion = response.status === 200 && !response.possiblyStale ? response.version : undefined
      return { ...response, run: this.runCount }
    })
    return this.#running
  }
}
