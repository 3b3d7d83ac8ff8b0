/**
 * Handles the frames of topics. A topic is a live read whose response is sent as a `pushed` frame.
 *
 * A shared topic is read and encoded once, however many listen. Only the latest value counts, so a new socket needs no
 * cursor. Source: docs/internals/spec.md ROOM3, ROOM4.
 */
import { topicsPerSocketMax } from '../../../protocol/limits.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { Cluster, Key, StreamEvent } from '../../../state-cluster/engine.ts'
import type { Tokens } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { clientOf } from '../limits/budget.ts'
import { memoryCosts } from '../limits/socket-memory.ts'
import { findAudience } from '../live/audience.ts'
import { KeyIndex } from '../live/key-index.ts'
import { isFailure, type LiveRead, type RunResult, type Subscriber } from '../live/live-read.ts'
import type { ReadRegistry } from '../live/read-registry.ts'
import { describeResponse } from '../ws/read-frames.ts'
import { noMemory, refuse } from '../ws/refuse.ts'
import type { SocketSession } from '../ws/socket-session.ts'
import { listPublicBids } from './engine-topics.ts'
import type { Reading, Source, TopicSet } from './topic-set.ts'

/** The shortest time between two changed values. */
const gapMs = 500

export interface TopicsContext extends Pick<Reading, 'routes'> {
  readonly sets: readonly TopicSet[]
  readonly registry: ReadRegistry
  readonly tokens: Pick<Tokens, 'isOver'>
  /** Returns a cluster whose reads are queued for this client. */
  readonly clusterFor: (client: string) => Cluster
  readonly office: Pick<Reading, 'buildPayUrl'>
}

interface Listener extends Subscriber {
  readonly read: LiveRead
}

interface Counter {
  changes: number
  /** The keys grow when another record is merged into the listener's. */
  readonly listKeys: () => ReadonlySet<Key>
}

/** Finds the counters of one listener. The feed never touches it. */
const listenerKey = (subject: string | undefined): Key => `listener ${subject}`

export class Topics {
  readonly #context: TopicsContext
  readonly #sources: ReadonlyMap<string, Source>
  readonly #bySession = new Map<SocketSession, Map<string, Listener>>()
  /** The topics whose value is a count, by the keys that they count. */
  readonly #counters = new KeyIndex<LiveRead>()
  readonly #counts = new Map<LiveRead, Counter>()
  readonly #frames = new WeakMap<RunResult, EncodedFrame>()

  constructor(context: TopicsContext) {
    this.#context = context
    this.#sources = new Map(context.sets.flatMap(({ sources }) => Object.entries<Source>(sources)))
  }

  listen(session: SocketSession, { id: replyTo, topic: name }: ClientFrameOf<'listen'>): void {
    const own = this.#bySession.get(session) ?? new Map<string, Listener>()
    const source = this.#sources.get(name.split('/')[0] ?? '')
    if (source === undefined) {
      const message = `topic must begin with one of ${[...this.#sources.keys()].join(', ')}`
      refuse(session, replyTo, { code: 'field_invalid', message })
      return
    }
    if (!own.has(name) && own.size >= topicsPerSocketMax) {
      const message = `a socket listens to at most ${topicsPerSocketMax} topics`
      refuse(session, replyTo, { code: 'limit_exceeded', message })
      return
    }
    if (!own.has(name) && !session.memory.hasRoom()) {
      refuse(session, replyTo, noMemory)
      return
    }

    // A repeated frame gets the value again, and keeps the count.
    const listener = this.#addListener(session, name, source)
    this.unlisten(session, name)
    this.#bySession.set(session, own.set(name, listener))
    session.send(encodeServerFrame({ type: 'listening', replyTo }))

    // A value that may lag needs no run for each newcomer. The next change reaches them with everybody else.
    const mayLag = source.waitsForTick && !listener.read.isRunning
    const fresh = listener.read.findResultAfter(mayLag ? Number.NEGATIVE_INFINITY : session.heardMs)
    if (fresh === undefined) void this.#context.registry.refreshOne(listener.read, listener)
    else listener.offer(fresh)
  }

  unlisten(session: SocketSession, name: string): void {
    const listener = this.#bySession.get(session)?.get(name)
    if (listener === undefined) return

    const { read } = listener
    this.#bySession.get(session)?.delete(name)
    session.framesForTick?.delete(name)
    session.memory.release(memoryCosts.reader)
    this.#context.registry.leave(read, listener)
    if (read.readers.size > 0) return
    this.#counters.delete(read)
    this.#counts.delete(read)
  }

  leave(session: SocketSession): void {
    for (const name of this.#bySession.get(session)?.keys() ?? []) this.unlisten(session, name)
    this.#bySession.delete(session)
  }

  /** Advances the topics that count these changes. */
  count(touched: readonly Key[], events: readonly StreamEvent[]): void {
    if (this.#counts.size === 0) return
    this.#counters.touch([...touched, ...listPublicBids(events)], (read) => {
      const counter = this.#counts.get(read) as Counter
      counter.changes++
      this.#context.registry.mark(read)
    })
  }

  /** From now on, this person's topics also count the changes of a record that was merged into theirs. */
  followMerge(personId: string): void {
    const reads: LiveRead[] = []
    this.#counters.touch([listenerKey(personId)], (read) => reads.push(read))
    for (const read of reads) {
      this.#counters.set(read, (this.#counts.get(read) as Counter).listKeys())
      // A topic under the merged id has been null until now.
      this.#context.registry.mark(read)
    }
  }

  #open(session: SocketSession, name: string, source: Source): LiveRead {
    const { clusterFor, office, registry, routes } = this.#context
    const [kind, id = ''] = name.split('/')
    const identity = source.isPrivate && session.identity
    const audience = findAudience(identity)

    const read = registry.open({
      key: identity === undefined ? `topic ${name}` : `topic-of ${session.id} ${name}`,
      name: `topic ${kind}`,
      payer: session.memory,
      plan: { audience, lane: audience, identity },
      compute: async ({ holder }, dependencies) => {
        const cluster = dependencies.record(clusterFor(clientOf(holder)))
        const changes: number = this.#counts.get(read)?.changes ?? 0
        const value = await source.read({
          buildPayUrl: office.buildPayUrl,
          changes,
          cluster,
          id,
          identity,
          routes,
        })
        return describeResponse({ status: 200, headers: {}, body: JSON.stringify(value) })
      },
    })

    const { counts } = source
    if (counts !== undefined && !this.#counts.has(read)) {
      const listKeys = (): Set<Key> => new Set([listenerKey(subjectOf(identity)), ...counts(id, identity)])
      this.#counts.set(read, { changes: 0, listKeys })
      this.#counters.set(read, listKeys())
    }
    return read
  }

  #addListener(session: SocketSession, name: string, source: Source): Listener {
    const { registry, tokens } = this.#context
    const read = this.#open(session, name, source)
    let version: string | undefined
    let run = 0

    const listener: Listener = {
      session,
      read,
      needs(result) {
        run = Math.max(run, result.run)
        return result.run === run && result.version !== version && !isFailure(result)
      },
      offer: (result) => {
        if (!read.readers.has(listener) || !listener.needs(result)) return
        if (version !== undefined) registry.rest(read, source.gapMs ?? gapMs)
        const waiting = source.waitsForTick && version !== undefined ? session.framesForTick : undefined
        version = result.version

        const needsToken = source.isPrivate || waiting === undefined
        if (needsToken && session.identity !== undefined && tokens.isOver(session.identity))
          session.close(4401)
        else if (waiting !== undefined) waiting.set(name, this.#encode(name, result))
        else session.sendInTurn(this.#encode(name, result))
      },
    }
    read.readers.add(listener)
    session.memory.charge(memoryCosts.reader)
    return listener
  }

  #encode(topic: string, result: RunResult): EncodedFrame {
    return this.#frames.getOrInsertComputed(result, () =>
      encodeServerFrame({ type: 'pushed', topic, value: JSON.parse(result.body) }),
    )
  }
}
