/**
 * Handles the frames of live reads: GET requests whose later responses are pushed whenever they differ.
 *
 *   read frame ─► Reader ─► LiveRead ─► dispatcher ─► ReadSender ─► socket
 *                              ▲
 *   changes ─► ReadRegistry ─► Pacer
 *
 * Every run goes through the dispatcher, so it passes the read barrier and the permission check like any request.
 * Source: docs/reference/websocket.md, "Live reads"; docs/reference/spec.md FRESH1 to FRESH8.
 */
import { liveReadsPerSocketMax, readBodyLengthMax } from '../../../protocol/limits.ts'
import type { ClientFrameOf, FrameId } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { FeedBatch } from '../../../state-cluster/engine.ts'
import type { Admission } from '../auth/admission.ts'
import type { Identity } from '../auth/auth.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Http, Match } from '../http/http.ts'
import { Budget, clientOf } from '../limits/budget.ts'
import type { Rush } from '../limits/rush.ts'
import type { ServerMetrics } from '../metrics.ts'
import type { Topics } from '../topics/topics.ts'
import { describeResponse, isReadable, notReadable, type ReadResponse } from '../ws/read-frames.ts'
import { type FrameError, refuse } from '../ws/refuse.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { type IncrementalTask, socketCost, type TaskScheduler } from '../ws/task-scheduler.ts'
import type { AccountTurns } from './account-turns.ts'
import { catalogueOperations, hasStaffRole, paddlesCue, planRead, staffActCue } from './audience.ts'
import { fewReaders, isFailure, LiveRead, needs, type Reader, type RunResult } from './live-read.ts'
import { ReadRegistry } from './read-registry.ts'
import { ReadSender, type SenderContext } from './read-sender.ts'

/** Bytes for one client's live reads and their unsent responses (`limit_exceeded`, or a response with status 503). */
const liveBytesPerClientMax = 32 * 1024 * 1024
/** Bytes for the live reads of all clients, except operators. */
const liveBytesMax = 256 * 1024 * 1024
/** First responses and synced reads that one socket may wait for (`overloaded`). */
const awaitedReadsMax = 4 * liveReadsPerSocketMax

/** More sockets with live reads than this are a crowd. */
const crowdSockets = 100
/** A socket's reads count as resumed for this long after its first one. */
const resumingMs = 2_000
/** A shared read sends at most about 500 frames or 500 kB per second. */
const msPerFrame = 2
const bytesPerMs = 500
/** A crowd gets a sale's new count of paddles this often. No guest's page shows it. */
const paddlesEveryMs = 60_000
const retryMs = 1_000
/** Each internal error is logged, so such a read is retried slowly. */
const faultRetryMs = 15_000

const estimateBytes = (path: string): number => 1_024 + 4 * path.length

const tooManyAwaited: FrameError = {
  code: 'overloaded',
  message: `a socket waits for at most ${awaitedReadsMax} reads`,
}

interface LiveReadsContext extends Omit<SenderContext, 'memory'> {
  readonly http: Pick<Http, 'findGet' | 'answerLive'>
  readonly topics: Pick<Topics, 'followKeys'>
  readonly admission: Admission
  readonly rush: Rush
  readonly accountTurns: AccountTurns
  readonly sweeps: TaskScheduler
  readonly metrics: ServerMetrics
  readonly fault: (error: unknown, where: string) => void
}

interface LiveSocket {
  readonly readers: Map<FrameId, Reader>
  readonly sender: ReadSender
  /** Sockets with the same claims and host share their reads. */
  readonly claims: string
  resumesUntilMs: number
  awaitedCount: number
  /** The last of the catalogue pages that this socket is restoring. */
  restoring: Promise<void> | undefined
}

export class LiveReads {
  readonly #context: LiveReadsContext & SenderContext
  readonly #registry: ReadRegistry
  /** The version of each sale's read for which staff were last cued. */
  readonly #cuedVersions = new WeakMap<LiveRead, string>()
  /** The runs that began after these readers' frames arrived, and will answer them. */
  readonly #firstRuns = new WeakMap<Reader, Promise<void>>()
  readonly #sockets = new Map<SocketSession, LiveSocket>()

  constructor(context: LiveReadsContext) {
    const memory = new Budget({ perHolderMax: liveBytesPerClientMax, totalMax: liveBytesMax })
    this.#context = { ...context, memory }
    this.#registry = new ReadRegistry({
      ...context,
      isCrowded: () => this.#sockets.size > crowdSockets || context.rush.isOn,
      refresh: (read) => this.#refreshAll(read),
    })
  }

  async open(session: SocketSession, frame: ClientFrameOf<'read'>): Promise<void> {
    const match = this.#context.http.findGet(frame.path)
    if (match === undefined || !isReadable(match)) return refuse(session, frame.id, notReadable)
    if (!session.isOpen) return

    const socket = this.#openSocket(session)
    const refusal = this.#admit(session, socket, frame)
    if (refusal !== undefined) return refuse(session, frame.id, refusal)

    // The reader is registered before the read runs, so no change can fall between its first response and the next.
    const reader = this.#register(session, socket, frame, match)
    if (this.#resume(socket, reader)) return

    socket.awaitedCount += 1
    const fresh = reader.read.findResultAfter(session.heardMs)
    const restoredFor = frame.version === undefined ? undefined : reader.read.plan.audience
    if (fresh !== undefined) this.#offer(reader, fresh)
    else if (restoredFor === 'staff') await this.#restoreInTurn(socket, reader)
    else if (restoredFor === 'account') await this.#restoreAccount(reader)
    else await this.#refreshOne(reader)
    await socket.sender.sent
    socket.awaitedCount -= 1
  }

  end(session: SocketSession, { id, readId }: ClientFrameOf<'end_read'>): void {
    const reader = this.#sockets.get(session)?.readers.get(readId)
    if (reader !== undefined) this.#remove(reader, false)
    session.send(encodeServerFrame({ type: 'read_ended', replyTo: id }))
  }

  async sync(session: SocketSession, { id, readIds }: ClientFrameOf<'sync_reads'>): Promise<void> {
    if (!session.isOpen) return
    const socket = this.#openSocket(session)
    const readers = [...new Set(readIds ?? socket.readers.keys())].flatMap(
      (one) => socket.readers.get(one) ?? [],
    )
    const count = Math.max(1, readers.length)
    if (socket.awaitedCount + count > awaitedReadsMax) return refuse(session, id, tooManyAwaited)

    // The client has written something, so the versions that it kept prove nothing any more.
    socket.resumesUntilMs = 0
    socket.awaitedCount += count
    await Promise.all(
      readers.map(async (reader) => {
        await this.#context.queue.waitForTurn(clientOf(session.holder))
        if (reader.read.readers.has(reader)) await this.#refreshOne(reader)
      }),
    )
    await socket.sender.sent
    socket.awaitedCount -= count
    session.send(encodeServerFrame({ type: 'reads_synced', replyTo: id }))
  }

  leave(session: SocketSession): void {
    for (const reader of this.#sockets.get(session)?.readers.values() ?? []) this.#remove(reader, true)
    this.#sockets.delete(session)
  }

  deliver(batch: FeedBatch): void {
    this.#registry.deliver(batch)
  }

  /** Call when this server has handled a write other than a bid, because some writes have no event. */
  noteWrite(identity: Identity): void {
    this.#registry.cue(identity.subject)
    if (hasStaffRole(identity)) this.#registry.cue(staffActCue)
  }

  /** Call when this server has accepted a bid, because a sealed bid has no event. */
  noteBid(subject: string, from?: SocketSession): void {
    this.#registry.noteBid(subject, from)
  }

  /** Call when events may have been missed. */
  noteGap(): void {
    this.#registry.cueAll()
  }

  stop(): void {
    this.#registry.stop()
  }

  #openSocket(session: SocketSession): LiveSocket {
    const socket = this.#sockets.get(session) ?? {
      readers: new Map(),
      sender: new ReadSender(session, this.#context),
      claims: JSON.stringify([session.identity, session.host]),
      resumesUntilMs: this.#registry.nowMs + resumingMs,
      awaitedCount: 0,
      restoring: undefined,
    }
    this.#sockets.set(session, socket)
    return socket
  }

  /** Reserves the memory of a new reader, or returns why it is refused. */
  #admit(
    session: SocketSession,
    socket: LiveSocket,
    { id, path }: ClientFrameOf<'read'>,
  ): FrameError | undefined {
    const { admission, clock, memory, metrics } = this.#context
    if (socket.readers.has(id)) return { code: 'field_invalid', message: 'id is that of another live read' }
    if (socket.readers.size >= liveReadsPerSocketMax)
      return { code: 'limit_exceeded', message: `a socket has at most ${liveReadsPerSocketMax} live reads` }
    if (socket.awaitedCount >= awaitedReadsMax) return tooManyAwaited

    const retryAfterMs = admission.request(session.identity, session.address, clock.monotonicMs())
    if (retryAfterMs > 0) {
      metrics.rateLimited.add(1, { what: 'request' })
      return { code: 'rate_limited', message: 'too many requests; slow down', retryAfterMs }
    }

    if (memory.hold(session.holder, estimateBytes(path))) return undefined
    return {
      code: 'limit_exceeded',
      message: 'no memory is left for live reads of this client: end some, or use HTTP',
    }
  }

  #register(
    session: SocketSession,
    socket: LiveSocket,
    { id, path, version }: ClientFrameOf<'read'>,
    match: Match,
  ): Reader {
    const plan = planRead(path, match, session.identity)
    const owner = plan.isForOperators ? 'operators ' : socket.claims
    const key = plan.identity === undefined ? path : owner + path
    const read = this.#registry.open(
      key,
      () => new LiveRead({ key, path, match, plan, clock: this.#context.clock, request: this.#request }),
    )

    const reader = {
      id,
      session,
      read,
      version,
      possiblyStale: false,
      run: 0,
      isAnswered: false,
      waiting: undefined,
    }
    read.readers.add(reader)
    socket.readers.set(id, reader)
    return reader
  }

  #remove(reader: Reader, mayReturn: boolean): void {
    const { id, read, session } = reader
    this.#sockets.get(session)?.readers.delete(id)
    this.#context.memory.release(session.holder, estimateBytes(read.path))
    read.readers.delete(reader)
    if (read.readers.size === 0) this.#registry.release(read, mayReturn)
  }

  /** Confirms a returning guest's version without a run, if she would still have it had her socket stayed open. */
  #resume(socket: LiveSocket, reader: Reader): boolean {
    const { id: replyTo, read, session, version } = reader
    if (this.#registry.nowMs >= socket.resumesUntilMs || read.plan.audience === 'staff') return false
    if (version === undefined || version !== read.settledVersion) return false
    if (this.#registry.pacerOf(read).isCued(read)) return false

    reader.isAnswered = true
    reader.run = read.runCount
    session.send(encodeServerFrame({ type: 'read_result', replyTo, status: 200, version }))
    return true
  }

  async #restoreAccount(reader: Reader): Promise<void> {
    const turn = this.#context.accountTurns.find(reader.session)
    if (turn !== undefined) await turn
    if (reader.session.isOpen && reader.run === 0) await this.#refreshOne(reader)
  }

  /** Lets a rush of guests go first. The office page has the earlier response, and marks it as out of date meanwhile. */
  #restoreInTurn(socket: LiveSocket, reader: Reader): Promise<void> {
    const { queue, rush } = this.#context
    const client = clientOf(reader.session.holder)
    const isWaiting = (): boolean => reader.session.isOpen && reader.run === 0
    const restore = async (): Promise<void> => {
      if (isWaiting()) await rush.giveWay(client)
      await queue.waitForTurn(client)
      if (isWaiting()) await (this.#firstRuns.get(reader) ?? this.#answerWaiting(reader))
    }
    if (!catalogueOperations.has(reader.read.match.route.id)) return restore()

    // The pages go one by one, so that a rush that begins later overtakes the rest.
    socket.restoring = Promise.resolve(socket.restoring).then(restore, restore)
    return socket.restoring
  }

  /** Runs the read for this reader, and for the other operators who are waiting for their first response to it. */
  #answerWaiting(reader: Reader): Promise<void> {
    const { read, session } = reader
    if (!read.plan.isForOperators) return this.#refreshOne(reader)

    const waiting = new Set([reader, ...[...read.readers].filter(({ run }) => run === 0)])
    if (read.runCount === 0) this.#registry.pacerOf(read).noteRun(read)
    const answered = this.#run(read, session).then((result) => {
      for (const one of waiting) this.#offer(one, result)
    })
    for (const one of waiting) this.#firstRuns.set(one, answered)
    return answered
  }

  readonly #request = async (
    { match, path, plan }: LiveRead,
    session: SocketSession,
  ): Promise<ReadResponse> => {
    const { fault, http, metrics } = this.#context
    const { address, holder } = session
    // A response that all guests share must not depend on the header of one.
    const host = plan.identity === undefined ? '' : session.host
    metrics.liveReadRuns.add(1, { audience: plan.audience })
    try {
      return describeResponse(
        await http.answerLive(path, match, { address, holder, host, identity: plan.identity }),
      )
    } catch (error) {
      fault(error, 'live read')
      return describeResponse(problemAnswer('internal'))
    }
  }

  /** The read's other readers wait for their usual turn, so that no client can make the server write to a crowd. */
  async #refreshOne(reader: Reader): Promise<void> {
    const { read, session } = reader
    if (read.readers.size === 1) this.#registry.pacerOf(read).noteRun(read)
    const result = await this.#run(read, session)

    // A crowd may have waited for the same run, and must not all be served in one task.
    const { queue } = this.#context
    if (read.readers.size > fewReaders && !queue.mayContinue())
      await queue.waitForTurn(clientOf(session.holder))
    this.#offer(reader, result)
  }

  async #refreshAll(read: LiveRead): Promise<void> {
    const [first] = read.readers
    if (first === undefined) return

    const pacer = this.#registry.pacerOf(read)
    pacer.noteRun(read)
    const result = await this.#run(read, first.session)

    if (read.news === 'none') return

    // A reader who is still waiting for its first response gets a later run, which has every write from before its request.
    const behind = [...read.readers].filter((reader) => reader.run > 0 && needs(reader, result))

    // A new paddle has no event, but its sale counts it. The door's and the office's lists should not wait for their interval.
    const { params, route } = read.match
    if (route.id === 'showSale' && behind.length > 0 && this.#cuedVersions.get(read) !== result.version) {
      this.#cuedVersions.set(read, result.version)
      this.#registry.cue(paddlesCue(params['id'] as string))
    }

    const { nowMs } = this.#registry
    if (read.news === 'paddles' && behind.length > crowdSockets && nowMs < read.offeredMs + paddlesEveryMs)
      return
    read.noteOffered(result, nowMs)

    if (behind.length <= fewReaders) {
      for (const reader of behind) this.#offer(reader, result)
    } else {
      pacer.rest(read, behind.length * Math.max(msPerFrame, result.body.length / bytesPerMs))
      this.#context.sweeps.add(this.#offerEach(behind, result))
    }
  }

  *#offerEach(readers: readonly Reader[], result: RunResult): IncrementalTask {
    for (const reader of readers) {
      this.#offer(reader, result)
      yield socketCost + Math.min(result.body.length, readBodyLengthMax) / bytesPerMs
    }
  }

  #offer(reader: Reader, result: RunResult): void {
    // The offer of a later run to all readers may have passed this one by.
    if (result.run < reader.read.offeredRun) reader.read.news = 'other'
    if (this.#sockets.get(reader.session)?.sender.offer(reader, result) === false)
      this.#retry(reader.read, retryMs)
  }

  async #run(read: LiveRead, session: SocketSession): Promise<RunResult> {
    const result = await read.run(session)
    if (result.run === 1) this.#registry.pacerOf(read).estimateCost(read, result.body.length)
    if (isFailure(result)) this.#retry(read, result.status === 500 ? faultRetryMs : retryMs)
    return result
  }

  #retry(read: LiveRead, afterMs: number): void {
    const pacer = this.#registry.pacerOf(read)
    read.news = 'other'
    pacer.cue(read)
    pacer.rest(read, afterMs)
  }
}
