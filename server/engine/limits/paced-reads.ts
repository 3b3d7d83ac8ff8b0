/**
 * Throttles expensive reads that any client can trigger, so that they do not crowd out bids.
 *
 * One read runs at a time, followed by a pause in proportion to its duration. The queue is limited, both in
 * total and per client. Source: docs/reference/spec.md LEDGER13.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { DutyCycle } from '../../../lib/runtime/duty-cycle.ts'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import { type Cluster, ClusterError } from '../../../state-cluster/engine.ts'

/**
 * Requests for ledger proofs in flight. A further one gets `overloaded`, unless it comes from an operator or auditor.
 */
export const pacedCallsMax = 256
/** Requests for ledger proofs in flight per client, operators included (`overloaded`). */
export const pacedCallsPerAskerMax = 8
const pausePerBusyMs = 2
/**
 * The longest pause after a read of the ledger. A slow read has mostly waited for the network, so it needs no longer
 * pause.
 */
const pauseMsMax = 50

export class PacedReads {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #clock: Clock
  readonly #calls = new KeyedCounts()
  readonly #cycle: DutyCycle
  /** The latest error that showed the cluster to be unreachable. A new object for each failure. */
  #outage: { readonly error: ClusterError } | undefined

  constructor(cluster: Pick<Cluster, 'read'>, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
    this.#cycle = new DutyCycle(clock)
  }

  /**
   * Runs `work` for a client, or returns `undefined` if the queue is full. Exempt clients are subject only to
   * the per-client limit.
   */
  async admit<T>(asker: string, isExempt: boolean, work: () => Promise<T>): Promise<T | undefined> {
    const own = this.#calls.get(asker)
    if (own >= pacedCallsPerAskerMax || (this.#calls.total >= pacedCallsMax && !isExempt)) return undefined
    this.#calls.add(asker, 1)
    try {
      return await work()
    } finally {
      this.#calls.add(asker, -1)
    }
  }

  /** Like `Cluster.read`, but queued and throttled. */
  readonly read: Cluster['read'] = (read, args) => {
    const earlierOutage = this.#outage
    return this.#cycle.run(async () => {
      // Queued reads fail together in an outage. Otherwise each would wait for its own timeout.
      if (this.#outage !== undefined && this.#outage !== earlierOutage) throw this.#outage.error
      const sinceMs = this.#clock.monotonicMs()
      try {
        const found = await this.#cluster.read(read, args)
        this.#cycle.pause(Math.min(pausePerBusyMs * (this.#clock.monotonicMs() - sinceMs), pauseMsMax))
        return found
      } catch (error) {
        if (error instanceof ClusterError && error.code !== 'overloaded') this.#outage = { error }
        throw error
      }
    })
  }
}
