/**
 * Assembles everything that keeps reads and topics current.
 *
 *   an entry ─► the keys that it touched ─► feed ─┐
 *                                                 ├─► ReadRegistry ─► RunQueue ─► run again ─► push if different
 *   a run ────► the keys that it read ────────────┘
 *
 * Source: docs/internals/load.md, "Live reads"; docs/internals/spec.md FRESH2, FRESH11.
 */
import type { Scheduler } from '../../lib/runtime/scheduler.ts'
import { type FeedBatch, keys } from '../../state-cluster/engine.ts'
import { LiveReads, type LiveReadsContext } from './live/live-reads.ts'
import { ReadAudit, reportMiss } from './live/read-audit.ts'
import { ReadRegistry, type RegistryContext } from './live/read-registry.ts'
import { RunQueue } from './live/run-queue.ts'
import type { EngineOptions } from './server-options.ts'
import { Topics, type TopicsContext } from './topics/topics.ts'

type LiveContext = Omit<LiveReadsContext & TopicsContext & RegistryContext, 'registry' | 'runs' | 'queue'> &
  Pick<EngineOptions, 'cluster' | 'logger'> & { readonly scheduler: Scheduler }

export class LiveUpdates {
  readonly reads: LiveReads
  readonly topics: Topics
  readonly #registry: ReadRegistry

  constructor(context: LiveContext) {
    const { clock, logger, metrics, scheduler } = context
    const runs = new RunQueue(clock, scheduler)
    const queue = scheduler.openQueue()
    const registry = new ReadRegistry({ ...context, runs, queue })
    this.#registry = registry
    this.reads = new LiveReads({ ...context, registry, runs, queue })
    this.topics = new Topics({ ...context, registry })

    const missed = (read: string): void => reportMiss(metrics, logger, read)
    new ReadAudit({ registry, runs, missed }).start()
  }

  deliver({ events, keys: touched }: FeedBatch): void {
    this.#registry.touch(touched)
    this.topics.count(touched, events)
  }

  /** Call after a gap in the feed, or a change of this server's settings. */
  touchEverything(): void {
    this.#registry.touch([keys.everything])
    this.topics.count([keys.everything], [])
  }

  /** This server may learn of a merge after the entries that join the paddles. Reads of bids and bills have this key. */
  touchPerson(personId: string): void {
    this.#registry.touch([keys.paddlesOf(personId)])
    this.topics.followMerge(personId)
    this.topics.count([keys.paddlesOf(personId)], [])
  }

  stop(): void {
    this.#registry.stop()
  }
}
