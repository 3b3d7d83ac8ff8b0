/** Reads data again when the server says that it has changed. */
import type { TopicKind } from '../../../protocol/socket/topics.ts'
import { ProblemError, type Session } from '../../core/index.ts'
import { sentenceFor, watchForStaleReads } from './app.ts'

/** The shortest time between two reads during a bidding war. */
const gapMs = 250
const retryMs = 3_000
/** The longest time for which a slow socket may keep a page empty. */
const firstValueWaitMs = 300
/** Every visitor of the home page learns of a new listing at the same moment. */
const listingsSpreadMs = 10_000

/** Runs one read at a time, and retries until a response is current. All requests during a read share one further read. */
export class Rereading {
  readonly #read: () => Promise<unknown>
  #isDue = false
  #isRunning = false
  #hasStopped = false

  constructor(read: () => Promise<unknown>) {
    this.#read = read
  }

  readonly request = (): void => {
    this.#isDue = true
    if (!this.#isRunning) void this.#run()
  }

  readonly stop = (): void => {
    this.#hasStopped = true
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    // Gathers the requests of one render.
    await Promise.resolve()
    while (this.#isDue && !this.#hasStopped) {
      this.#isDue = false
      let hasFailed = false
      const mayBeStale = watchForStaleReads()
      await this.#read().catch((error: unknown) => {
        // The masthead shows a lost connection. `sentenceFor` rethrows programming errors.
        sentenceFor(error)
        if (error instanceof ProblemError && error.problem.status < 429) return
        hasFailed = true
      })

      const isRetry = hasFailed || mayBeStale()
      this.#isDue ||= isRetry
      const pauseMs = isRetry ? retryMs * (0.5 + Math.random()) : gapMs
      await new Promise((resolve) => setTimeout(resolve, pauseMs))
    }
    this.#isRunning = false
  }
}

export interface Listening {
  /** Await this before the first read. Every change that such a read misses is reported. */
  readonly ready: Promise<void>
  readonly stop: () => void
}

/**
 * Calls `changed` when a topic's data must be fetched again. Source: docs/reference/spec.md ROOM12.
 *
 * The server responds to `listen` with the topic's current value, and reports changes only from then on. So `ready` waits for
 * that value. If the socket is closed or slow, `ready` resolves without it, and `changed` is called when it arrives.
 */
export function onChange(session: Session, kind: TopicKind, id: string, changed: () => void): Listening {
  let isReady = false
  let beReady = (): void => undefined
  const ready = new Promise<void>((resolve) => {
    beReady = () => {
      isReady = true
      resolve()
    }
  })
  if (session.isLive) setTimeout(beReady, firstValueWaitMs)
  else beReady()

  const stop = session.listen(kind, id, () => {
    if (!isReady) beReady()
    else if (kind === 'listings') setTimeout(changed, Math.random() * listingsSpreadMs)
    else changed()
  })
  return { ready, stop }
}

/**
 * Like `onChange`, for the bidder's own records. Their reads follow `listen` in a new socket's first frame, so they need
 * not wait for the topic's first value. Reads over HTTP must wait, or they could miss a change.
 */
export function onOwnChange(
  session: Session,
  kind: 'holdings' | 'paddles',
  id: string,
  changed: () => void,
): () => void {
  let isNews = !session.isLive
  const stopHello = session.on('hello', () => session.canRead && changed())
  const stopTopic = session.listen(kind, id, (count) => {
    if (session.canRead ? count : isNews) changed()
    isNews = true
  })

  return () => {
    stopHello()
    stopTopic()
  }
}
