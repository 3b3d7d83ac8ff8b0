/**
 * An in-memory `Cluster` with one group that runs the real state machine.
 *
 * Tests of the server use it, and inject faults through its fields. The commands of one event-loop iteration
 * are applied as one log entry, and replies and feed follow in the state machine's order.
 * Source: docs/internals/spec.md ENTRY3; state-cluster/cluster.ts.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import type { GroupId } from '../../protocol/ids.ts'
import {
  type Added,
  type Batch,
  type BatchOutcome,
  type Cluster,
  type ClusterErrorCode,
  type ClusterProcess,
  type ClusterStatus,
  type Command,
  type FeedBatch,
  type FeedGap,
  type Reply,
  replyOf,
} from '../../state-cluster/index.ts'
import * as machine from '../../state-cluster/machine/index.ts'
import { MemoryHistory } from '../../state-cluster/machine/testing/memory-history.ts'

/** The commands of one event-loop iteration. */
class TurnBatch implements Batch {
  readonly commands: Command[] = []
  settle: (outcome: BatchOutcome) => void = () => undefined
  readonly outcome = new Promise<BatchOutcome>((resolve) => {
    this.settle = resolve
  })

  get count(): number {
    return this.commands.length
  }
}

const group = 0 as GroupId

export class MemoryCluster implements Cluster {
  readonly groups = [group]
  /** Set to false to simulate a group without a leader. */
  isReady = true
  /** Proposals fail with this until it is cleared. */
  failure: ClusterErrorCode | Error | undefined
  /** Reads fail with this until it is cleared. */
  readFailure: Error | undefined
  /** Reads wait for this promise before they read the state. */
  readGate: Promise<void> = Promise.resolve()
  /** Reads wait for this promise before they return their result. */
  answerGate: Promise<void> = Promise.resolve()
  /** Replies wait for this; the feed does not. */
  replyGate: Promise<void> = Promise.resolve()
  processesNow: readonly ClusterProcess[] = [{ name: 'state:1', features: machine.knownFeatures }]
  readonly state = machine.emptyState()
  /** Every command that was applied, in order. */
  readonly applied: Command[] = []
  readonly clock: Clock
  readonly #history = new MemoryHistory()
  readonly #listeners = new Set<(batch: FeedBatch) => void>()
  readonly #gapListeners = new Set<(gap: FeedGap) => void>()
  /** While true, batches of the feed are held back. */
  #isFeedHeld = false
  readonly #held: FeedBatch[] = []
  #batch: TurnBatch | undefined
  #index = 0
  #atMs = 0

  constructor(clock: Clock) {
    this.clock = clock
    // Enable all features, as the first leader of a new group does.
    this.state.group.features = machine.knownFeatures
    this.state.past.connect(this.#history)
  }

  groupOf(): GroupId {
    return group
  }

  add(_groupId: GroupId, command: Command): Added {
    if (this.failure instanceof Error) throw this.failure
    if (this.failure !== undefined) return this.failure
    if (this.#batch === undefined) {
      this.#batch = new TurnBatch()
      setImmediate(() => this.#apply())
    }
    // Like a real leader, replace a command that the group cannot apply with its refusal.
    const isApplicable = machine.isApplicable(command, this.state.group)
    this.#batch.commands.push(isApplicable ? command : machine.refusalOf(command))
    return this.#batch
  }

  async propose(groupId: GroupId, command: Command): Promise<Reply> {
    return await replyOf(this.add(groupId, command))
  }

  subscribe(
    _groupId: GroupId,
    listener: (batch: FeedBatch) => void,
    onGap: (gap: FeedGap) => void = () => undefined,
  ): () => void {
    this.#listeners.add(listener)
    this.#gapListeners.add(onGap)
    return () => {
      this.#listeners.delete(listener)
      this.#gapListeners.delete(onGap)
    }
  }

  /** Drops the feed batches produced while `during` runs, and reports a gap to the subscribers. */
  async loseFeed(during: () => Promise<unknown>): Promise<void> {
    const afterIndex = this.#index
    this.holdFeed()
    await during()
    this.#held.length = 0
    this.#isFeedHeld = false
    for (const onGap of this.#gapListeners) onGap({ groupId: group, afterIndex, toIndex: this.#index })
  }

  /** Makes the feed lag behind the applied state, like the feed of a distant server. */
  holdFeed(): void {
    this.#isFeedHeld = true
  }

  releaseFeed(): void {
    this.#isFeedHeld = false
    for (const batch of this.#held.splice(0)) this.#feed(batch)
  }

  /** Adds a batch to the history and the feed without applying a command. */
  inject(batch: FeedBatch): void {
    this.#history.add(batch.events, batch.firstPosition)
    this.#feed(batch)
  }

  #feed(batch: FeedBatch): void {
    for (const listener of this.#listeners) listener(batch)
  }

  read<Args, Answer>(read: machine.Read<Args, Answer>, args: Args): Promise<Answer> {
    const { events, eventsAfter, positionOf } = this.#history
    return this.#read(() => read.run([{ state: this.state, events, eventsAfter, positionOf }], args))
  }

  processes() {
    return this.#read(() => this.processesNow)
  }

  status(): ClusterStatus {
    const { openAuctions, auctions, buyers, outboxLength } = machine.stats(this.state)
    const appliedIndex = this.#index
    return {
      ready: this.isReady,
      groups: [
        {
          groupId: group,
          ready: this.isReady,
          term: 1,
          commitIndex: appliedIndex,
          appliedIndex,
          firstIndex: 1,
          checkpointIndex: 0,
          stateHash: machine.stateHash(this.state),
          openAuctions,
          auctions,
          buyers,
          outboxLength,
        },
      ],
    }
  }

  async close(): Promise<void> {
    this.failure = 'stopped'
  }

  async #read<Value>(take: () => Value): Promise<Value> {
    await this.readGate
    if (this.readFailure !== undefined) throw this.readFailure
    const value = take()
    await this.answerGate
    return value
  }

  #apply(): void {
    const { commands, settle } = this.#batch as TurnBatch
    this.#batch = undefined
    this.#atMs = Math.max(this.#atMs, this.clock.nowMs())
    this.applied.push(...commands)
    const entry = { version: machine.entryVersion, atMs: this.#atMs, commands }
    const { replies, events, firstPosition, outboxCount, gained } = machine.apply(this.state, entry)
    this.#history.add(events, firstPosition)
    this.#index += 1
    void this.replyGate.then(() => settle(replies))
    const keys = machine.listTouchedKeys(this.state, events)
    if (events.length === 0 && keys.length === 0 && outboxCount === 0 && gained.length === 0) return
    const hasOutboxEntries = outboxCount > 0
    const own = {
      groupId: group,
      index: this.#index,
      atMs: this.#atMs,
      events,
      firstPosition,
      hasOutboxEntries,
      keys,
    }
    const deadlines = machine.deadlinesOf(this.state, events)
    const batch: FeedBatch = {
      ...own,
      ...(gained.length > 0 && { gained }),
      ...(deadlines.length > 0 && { deadlines }),
    }
    if (this.#isFeedHeld) this.#held.push(batch)
    else this.#feed(batch)
  }
}
