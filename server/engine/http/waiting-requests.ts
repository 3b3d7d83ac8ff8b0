/**
 * Lets HTTP requests wait for the scheduler, so that a crowd is served late rather than refused.
 *
 * Starting a read costs less than finishing it. So only some reads of a client are in progress, and the others wait
 * here, where they hold no request slot and little memory.
 *
 * Source: docs/internals/spec.md LOAD10.
 */
import { FairQueue } from '../../../lib/runtime/fair-queue.ts'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import type { Scheduler, WorkQueue } from '../../../lib/runtime/scheduler.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { problemAnswer } from './answers.ts'
import type { Outcome } from './route.ts'

/** GET requests of one network or subject that are in progress. Further ones wait. */
export const ownStartedReadsMax = 512
/** GET requests in progress on a server. Beyond it, a client's next one waits until one of its own has ended. */
const startedReadsMax = 4_096
/** GET requests that wait or are in progress. Beyond it, a client that has `ownOpenReadsMax` gets 503. */
export const openReadsMax = 50_000
/** GET requests that one client may still have open when the shared limit, `openReadsMax`, has been reached. */
const ownOpenReadsMax = 64

export class WaitingRequests {
  readonly #scheduler: Scheduler
  readonly #reads: WorkQueue
  /** Writes have their own share, so that a hammer does not wait for a room full of readers. */
  readonly #writes: WorkQueue
  readonly #open = new KeyedCounts()
  readonly #started = new KeyedCounts()
  readonly #unstarted = new FairQueue<string, () => void>()

  constructor(scheduler: Scheduler, isCrowded?: () => boolean) {
    this.#scheduler = scheduler
    this.#reads = scheduler.openQueue(isCrowded)
    this.#writes = scheduler.openQueue()
  }

  /** Serves a request that is not a read. The caller limits how many wait. */
  write(client: string, serve: () => Outcome): Outcome {
    return this.#scheduler.mayRunNow() ? serve() : this.#writes.waitForTurn(client).then(serve)
  }

  read(client: string, serve: () => Outcome): Outcome {
    if (this.#open.total >= openReadsMax && this.#open.get(client) >= ownOpenReadsMax)
      return problemAnswer('overloaded')

    if (!this.#mayStart(client)) {
      const turn = new Promise<void>((resolve) => this.#unstarted.add(client, resolve))
      return this.#track(client, turn.then(serve))
    }

    const outcome = this.#scheduler.mayRunNow() ? serve() : this.#reads.waitForTurn(client).then(serve)
    if (!(outcome instanceof Promise)) return outcome
    this.#started.add(client, 1)
    return this.#track(client, outcome)
  }

  #mayStart(client: string): boolean {
    const own = this.#started.get(client)
    return own === 0 || (own < ownStartedReadsMax && this.#started.total < startedReadsMax)
  }

  #track(client: string, answer: Promise<HttpAnswer>): Promise<HttpAnswer> {
    this.#open.add(client, 1)
    return answer.finally(() => {
      this.#open.add(client, -1)
      this.#started.add(client, -1)
      this.#startWaiting(client)
    })
  }

  #startWaiting(client: string): void {
    while (this.#mayStart(client)) {
      const start = this.#unstarted.take(client)
      if (start === undefined) return
      this.#started.add(client, 1)
      this.#reads.add(client, start)
    }
  }
}
