/**
 * Chooses the one member that delivers notifications.
 *
 * Its name is in the shared record. It keeps the job for as long as its server is live, and then the first member to
 * notice takes over. The monitor's lease would not do, because it outlasts a server that hangs or is still starting.
 * Source: docs/internals/spec.md MEMBERS10.
 */
import { z } from 'zod'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import type { Member, SharedPart } from './member.ts'

export const electEveryMs = 500
/** A member stops delivering when it has not read its own name through the leader for this long. */
const confirmedForMs = 3_000
/** A new deliverer waits this long, so that its predecessor has read the change. */
const handOverMs = 1_000

type Candidate = Pick<Member, 'name' | 'share'> & { readonly cluster: Pick<Cluster, 'read'> }

export class Deliverer {
  readonly #member: Candidate
  readonly #part: SharedPart<string>
  readonly #clock: Clock
  readonly #logger: Logger
  /** The period in which this member may deliver, on the monotonic clock. */
  #fromMs = 0
  #untilMs = 0

  constructor(member: Candidate, clock: Clock, logger: Logger) {
    this.#member = member
    this.#part = member.share('deliverer', z.string())
    this.#clock = clock
    this.#logger = logger
  }

  /** The member that delivers, as last read. */
  get name(): string {
    return this.#part.value ?? this.#member.name
  }

  readonly isSelf = (): boolean => {
    const nowMs = this.#clock.monotonicMs()
    return this.#part.value === this.#member.name && this.#fromMs <= nowMs && nowMs < this.#untilMs
  }

  /** Call this every `electEveryMs`. It also takes the job from a live holder that it `outranks`. Rejects with `ClusterError`. */
  async elect(outranks: (holder: string) => boolean = () => false): Promise<void> {
    const { cluster, name: self } = this.#member
    const askedMs = this.#clock.monotonicMs()
    const holder = await this.#part.read()
    if (holder === self) {
      this.#untilMs = askedMs + confirmedForMs
      return
    }

    const { servers } = await cluster.read(reads.owners, { groupId: 0 as GroupId })
    const live = servers.flatMap(({ serverId, standing }): string[] =>
      standing === 'live' ? [serverId] : [],
    )
    if (!live.includes(self) || (holder !== undefined && live.includes(holder) && !outranks(holder))) return

    this.#untilMs = 0
    try {
      const chosen = await this.#part.change((latest) => (latest === holder ? self : latest))
      if (chosen === self) this.#logger.info('delivery_taken_over', { from: holder })
    } finally {
      // A change whose response was lost may have counted too.
      this.#fromMs = this.#clock.monotonicMs() + (holder === undefined ? 0 : handOverMs)
    }
  }
}
