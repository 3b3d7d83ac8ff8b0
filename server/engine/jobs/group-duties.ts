/**
 * A server's background jobs for one group: the conductor, which drives auction deadlines, and the publisher,
 * which sends the outbox.
 *
 * Both act under the same ownership epoch, and both stop at `release`.
 * Source: docs/internals/design.md, "Owners, the monitor, and fencing".
 */
import type { Drill } from '../../../lib/runtime/drill.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { FeedBatch } from '../../../state-cluster/index.ts'
import { Conductor, type ConductorContext } from './conductor.ts'
import { type NotificationSink, Publisher, type PublisherContext } from './publisher.ts'

export interface GroupDutiesOptions extends ConductorContext, Omit<PublisherContext, 'sink' | 'epoch'> {
  readonly metrics: ConductorContext['metrics'] & PublisherContext['metrics']
  /** Without a sink, outbox entries are not published. */
  readonly sink: NotificationSink | undefined
  /** In drill mode, outbox entries wait. */
  readonly drill?: Drill | undefined
}

export class GroupDuties {
  readonly groupId: GroupId
  readonly #serverId: ConductorContext['serverId']
  readonly #conductor: Conductor
  readonly #publisher: Publisher | undefined

  constructor({ drill, sink, ...context }: GroupDutiesOptions) {
    this.groupId = context.groupId
    this.#serverId = context.serverId
    const conductor = new Conductor(context)
    this.#conductor = conductor
    const epoch = (): number | undefined => (drill?.isOn === true ? undefined : conductor.epoch)
    this.#publisher = sink === undefined ? undefined : new Publisher({ ...context, sink, epoch })
  }

  /** The ownership epoch in this group, or `undefined` until the server has registered. */
  get epoch(): number | undefined {
    return this.#conductor.epoch
  }

  start(): void {
    this.#conductor.start()
    this.#publisher?.start()
  }

  /** Handles the feed batch of an applied log entry. */
  observe(batch: FeedBatch): void {
    this.#conductor.observe(batch)
    if (batch.hasOutboxEntries) this.#publisher?.wake()
    if (batch.gained?.includes(this.#serverId) === true) this.#publisher?.gained()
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
    await this.#publisher?.stop()
    await this.#conductor.release()
  }
}
