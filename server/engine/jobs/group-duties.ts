/**
 * A server's background jobs for one group: the conductor, which drives auction deadlines, and the publisher,
 * which sends the outbox.
 *
 * Both act under the same ownership epoch, and both stop at `release`. Each epoch gets a new publisher, because
 * the entries that the previous one had read may belong to another server by now.
 * Source: docs/internals/design.md, "Owners, the monitor, and fencing".
 */
import type { Drill } from '../../../lib/runtime/drill.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch } from '../../../state-cluster/engine.ts'
import { Conductor, type ConductorContext } from './conductor.ts'
import type { NotificationSink } from './notification-sink.ts'
import { Publisher, type PublisherContext } from './publisher.ts'

/**
 * A server hands nothing to the queue once its last accepted heartbeat is this old. It may have been fenced, and
 * its messages could then arrive after the new owner's later ones.
 */
const confirmedForMs = 2_500

export interface GroupDutiesOptions
  extends ConductorContext,
    Omit<PublisherContext, 'sink' | 'epoch' | 'isConfirmed' | 'ofAll'> {
  readonly metrics: ConductorContext['metrics'] & PublisherContext['metrics']
  /** Without a sink, outbox entries are not published. */
  readonly sink: NotificationSink | undefined
  /** In drill mode, outbox entries wait. */
  readonly drill?: Drill | undefined
  /** See `EngineOptions`. */
  readonly publishesForAll?: (() => boolean) | undefined
}

export class GroupDuties {
  readonly groupId: GroupId
  readonly #options: GroupDutiesOptions
  readonly #conductor: Conductor
  #publisher: Publisher | undefined
  /** The epoch to publish under, as of the last accepted heartbeat, and when that was sent on the monotonic clock. */
  #confirmed: { readonly epoch: number | undefined; readonly sentMs: number } | undefined
  #isReleased = false

  constructor(options: GroupDutiesOptions) {
    this.groupId = options.groupId
    this.#options = options
    this.#conductor = new Conductor({
      ...options,
      stamped: (stampMs, heardMs, sentMs) => {
        options.stamped?.(stampMs, heardMs, sentMs)
        this.#confirmEpoch(sentMs)
      },
    })
  }

  /** The ownership epoch in this group, or `undefined` until the server has registered. */
  get epoch(): number | undefined {
    return this.#conductor.epoch
  }

  /** See `Conductor`. */
  get groupDueMs(): number {
    return this.#conductor.groupDueMs
  }

  /** See `Conductor`. */
  get unreachableCount(): number {
    return this.#conductor.unreachableCount
  }

  start(): void {
    this.#conductor.start()
  }

  /** Handles the feed batch of an applied log entry. */
  observe(batch: FeedBatch): void {
    this.#conductor.observe(batch)
    if (batch.hasOutboxEntries) this.#publisher?.wake()
    if (batch.gained?.includes(this.#options.serverId) === true) this.#publisher?.gained()
  }

  /** Call after a gap in the feed, during which auctions may have moved and the outbox may have grown. */
  missed(): void {
    this.#conductor.pulseNow()
    this.#publisher?.gained()
  }

  /** Tells the conductor that an auction of this group has a deadline at `atMs` (epoch ms). */
  dueAt(atMs: number): void {
    this.#conductor.dueAt(atMs)
  }

  /** Call when a client has connected. */
  reportClients(): void {
    this.#conductor.reportClients()
  }

  /** Stops publishing, then gives up ownership. */
  async release(): Promise<void> {
    this.#isReleased = true
    await this.#publisher?.stop()
    await this.#conductor.release()
  }

  #confirmEpoch(sentMs: number): void {
    const { publishesForAll, sink } = this.#options
    const epoch = publishesForAll?.() === false ? undefined : this.#conductor.epoch
    const isNew = epoch !== this.#confirmed?.epoch
    this.#confirmed = { epoch, sentMs }
    if (!isNew || sink === undefined || this.#isReleased) return

    void this.#publisher?.stop()
    this.#publisher = epoch === undefined ? undefined : this.#createPublisher(epoch, sink)
    this.#publisher?.start()
  }

  #createPublisher(epoch: number, sink: NotificationSink): Publisher {
    const { clock, drill, publishesForAll } = this.#options
    const isCurrent = (): boolean => this.#conductor.epoch === epoch
    const isRecent = (): boolean => clock.monotonicMs() - (this.#confirmed?.sentMs ?? 0) < confirmedForMs
    return new Publisher({
      ...this.#options,
      ...(publishesForAll && { ofAll: true }),
      sink,
      epoch: () => (isCurrent() && drill?.isOn !== true ? epoch : undefined),
      isConfirmed: () => isCurrent() && isRecent() && publishesForAll?.() !== false,
    })
  }
}
