/**
 * Keeps reads up to date for a session. A caller names the requests that it makes, and nothing about what changes them.
 *
 *   LiveQuery  runs a function again when one of its responses has changed
 *   LiveRead   holds the response to one path, for all queries
 *   LiveStore  joins the two, and brings every read up to date after a write
 */

import { ownRecordPaths } from '../../../protocol/socket/batching.ts'
import { ClientError } from '../errors.ts'
import { HouseHttp } from '../http/http.ts'
import type { HouseHttpOptions } from '../http/http-requester.ts'
import { createNotify, type Notify, visitEach } from '../listeners.ts'
import { Opaque } from '../opaque.ts'
import type { Session } from '../session.ts'
import { type LiveLoad, LiveQuery } from './live-query.ts'
import { LiveRead, type ReadContext } from './live-read.ts'

/** A read outlives its last query by up to this long, so that the next page can take it over. */
const lingerMs = 500
/** A write waits no longer than this for the reads. They are not live until they have caught up. */
const syncWaitMs = 4_000

export interface LiveStoreOptions extends HouseHttpOptions {
  readonly session: Session
  /** The application shows its bids from the session's frames, so the server need not hurry any read after a bid. */
  readonly showsBidsFromFrames?: boolean
  /** Gets whatever a subscriber throws. Default: `console.error`. */
  readonly onListenerError?: ((error: unknown) => void) | undefined
}

export interface LiveQueryOptions {
  /** Gives the session's first socket two seconds to open, instead of starting over HTTP. */
  readonly waitsForSocket?: boolean
}

export class LiveStore extends Opaque {
  /** A client whose writes return once the store shows their effect. */
  readonly http: HouseHttp
  /** For a run of writes, such as a clerk's keys. Each returns immediately, and the store catches up behind it. */
  readonly quickHttp: HouseHttp
  readonly #options: LiveStoreOptions
  readonly #context: ReadContext
  readonly #notify: Notify
  readonly #reads = new Map<string, LiveRead>()
  readonly #queries = new Set<LiveQuery<unknown>>()
  readonly #listeners = new Set<() => void>()
  /** The reads that wait for the next sync. One is in flight at a time, because the server runs each of its reads. */
  readonly #unsynced = new Set<LiveRead>()
  #syncing: Promise<void> = Promise.resolve()
  #stopListening: (() => void) | undefined
  #isPaused = false
  #isUpdateDue = false
  #cancelSweep: (() => void) | undefined

  constructor(options: LiveStoreOptions) {
    super()
    const { clock, random, session } = options
    this.#options = options
    this.#notify = createNotify(options.onListenerError)
    this.http = new HouseHttp({ ...options, afterWrite: () => this.sync() })
    this.quickHttp = new HouseHttp({ ...options, afterWrite: async () => void this.sync() })
    this.#context = {
      session,
      clock,
      random,
      http: this.http,
      isPaused: (path) => this.#isPaused && !ownRecordPaths.test(path),
      onChange: () => this.#updateSoon(),
    }

    session.readFrames.onSocket(() => this.#restart([...this.#reads.values()]))
    session.on('live', () => this.#updateSoon())
    session.on('state', ({ name }) => name === 'closed' && this.#sweep())
    session.on('bid', ({ frame, outcome }) => {
      if (options.showsBidsFromFrames && session.readFrames.isAvailable) return
      const sync = (): Promise<void> => this.#syncBids(frame.auctionId)
      void outcome.then(sync, sync)
    })
  }

  /** Creates a query, which does nothing until it has a subscriber. Each JSON GET on the function's `http` stays live. */
  query<Data>(load: LiveLoad<Data>, { waitsForSocket = false }: LiveQueryOptions = {}): LiveQuery<Data> {
    const query: LiveQuery<Data> = new LiveQuery(load, {
      notify: this.#notify,
      findRead: (path) => this.#findRead(path, waitsForSocket),
      createHttp: (get) => new HouseHttp({ ...this.#options, get }),
      onChange: () => {
        if (query.hasSubscribers) this.#queries.add(query)
        else this.#queries.delete(query)
        this.#listenWhileQueried()
        this.#updateSoon()
        this.#sweepSoon()
      },
    })
    return query
  }

  /** Whether any read has failed, or has a response that may be out of date. */
  get isBehind(): boolean {
    return [...this.#reads.values()].some((read) => !read.isLive && (read.answer ?? read.failure))
  }

  /** Calls `listener` whenever `isBehind` may have changed, until the returned function is called. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Pause while nobody is looking. Only a bidder's own records, which cost the server little, stay live then. */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return
    this.#isPaused = isPaused
    this.#restart([...this.#reads.values()].filter(({ path }) => !ownRecordPaths.test(path)))
  }

  /** Resolves once every query includes the writes that were acknowledged before this call, or says that it is not live. */
  sync(): Promise<void> {
    this.#sweep()
    return this.#sync([...this.#reads.values()])
  }

  /** This listener also keeps a lazy session connected. */
  #listenWhileQueried(): void {
    const { session } = this.#options
    if (this.#queries.size > 0) {
      this.#stopListening ??= session.on(
        'private',
        ({ auctionId }) => session.readFrames.isAvailable || this.#syncBids(auctionId),
      )
      return
    }
    this.#stopListening?.()
    this.#stopListening = undefined
  }

  #findRead(path: string, mayWait: boolean): LiveRead {
    this.#sweepSoon()
    this.#updateSoon()
    const known = this.#reads.get(path)
    if (known !== undefined) return known

    const read = new LiveRead(path, this.#context)
    if (this.#isClosed) read.failure = new ClientError('closed', 'the session is closed')
    else {
      this.#reads.set(path, read)
      read.start(mayWait)
    }
    return read
  }

  get #isClosed(): boolean {
    return this.#options.session.state.name === 'closed'
  }

  #restart(reads: readonly LiveRead[]): void {
    for (const read of reads) read.start()
    this.#updateSoon()
  }

  #updateSoon(): void {
    if (this.#isUpdateDue) return
    this.#isUpdateDue = true
    void Promise.resolve().then(() => {
      this.#isUpdateDue = false
      visitEach(this.#queries, (query) => query.update())
      visitEach(this.#listeners, (listener) => this.#notify(listener, undefined))
    })
  }

  #sweepSoon(): void {
    if (!this.#isClosed) this.#cancelSweep ??= this.#options.clock.setTimer(lingerMs, () => this.#sweep())
  }

  /** Ends the reads that no query uses. */
  #sweep(): void {
    this.#cancelSweep?.()
    this.#cancelSweep = undefined

    const used = new Set([...this.#queries].flatMap((query) => query.reads))
    for (const read of this.#reads.values()) {
      if (used.has(read) && !this.#isClosed) continue
      read.end()
      this.#reads.delete(read.path)
    }
    this.#updateSoon()
  }

  /** Bids are frequent, so only the reads that show a bid are hurried. The server pushes the others in its own time. */
  #syncBids(auctionId: string): Promise<void> {
    const shown = ['/bids', `/auctions/${encodeURIComponent(auctionId)}`]
    const showsBid = ({ path }: LiveRead): boolean => shown.includes(path.replace(/(\b\/bids)?(\?.*)?$/, ''))
    return this.#sync([...this.#reads.values()].filter(showsBid))
  }

  async #sync(wanted: readonly LiveRead[]): Promise<void> {
    const reads = wanted.filter(({ path }) => !this.#context.isPaused(path))
    if (reads.length === 0) return

    for (const read of reads) {
      read.writesAwaited += 1
      this.#unsynced.add(read)
    }
    this.#updateSoon()

    let isSynced = false
    this.#syncing = this.#syncing.then(async () => {
      await this.#catchUp()
      for (const read of reads) read.writesAwaited -= 1
      isSynced = true
      this.#updateSoon()
    })
    await this.#waitUntil(() => isSynced && ![...this.#queries].some((query) => query.isUpdating))
  }

  async #catchUp(): Promise<void> {
    const { isLive, readFrames } = this.#options.session
    const reads = [...this.#unsynced]
    this.#unsynced.clear()

    const readIds = isLive ? reads.flatMap(({ readId }) => readId ?? []) : []
    const synced = readIds.length > 0 && readFrames.sync(readIds)
    await Promise.all(
      reads.map(async (read) => {
        if (read.readId === undefined || !(await synced)) await read.refresh()
      }),
    )
  }

  #waitUntil(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        cancel()
        stop()
        resolve()
      }
      const cancel = this.#options.clock.setTimer(syncWaitMs, finish)
      const stop = this.subscribe(() => (this.#isClosed || holds()) && finish())
    })
  }
}
