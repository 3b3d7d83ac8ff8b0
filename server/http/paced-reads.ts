/**
 * Keeps costly reads that anybody may cause from crowding out bids.
 *
 * Invariant: one such read runs at a time, and pauses make up for the time that they take. One asker holds a bounded
 * part of a bounded queue. Source: docs/reference/spec.md LEDGER13.
 */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'

export const pacedCallsMax = 256
export const pacedCallsPerAskerMax = 8
const pausePerBusyMs = 2
/** A slow read has mostly waited for the network. */
const pauseMsMax = 50

export class PacedReads {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #clock: Clock
  readonly #calls = new Map<string, number>()
  #callCount = 0
  #last: Promise<unknown> = Promise.resolve()
  #owedMs = 0

  constructor(cluster: Pick<Cluster, 'read'>, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
  }

  /** Runs a call of this asker; `undefined` where there is no room. Exempt askers have room when strangers fill the queue. */
  async admit<T>(asker: string, isExempt: boolean, work: () => Promise<T>): Promise<T | undefined> {
    const own = this.#calls.get(asker) ?? 0
    if (own >= pacedCallsPerAskerMax || (this.#callCount >= pacedCallsMax && !isExempt)) return undefined
    this.#count(asker, 1)
    try {
      return await work()
    } finally {
      this.#count(asker, -1)
    }
  }

  /** As `Cluster.read`, when its turn has come. */
  readonly read: Cluster['read'] = (read, args) => {
    const answer = this.#last.then(async () => {
      if (this.#owedMs >= 1) {
        await sleep(this.#clock, Math.min(this.#owedMs, pauseMsMax))
        this.#owedMs = 0
      }
      const sinceMs = this.#clock.monotonicMs()
      const found = await this.#cluster.read(read, args)
      this.#owedMs += pausePerBusyMs * (this.#clock.monotonicMs() - sinceMs)
      return found
    })
    // Those in the queue fail with it: each would otherwise wait for a time-out of its own. Any other error concerns one read.
    const last = answer.catch((error: unknown) => {
      if (error instanceof ClusterError && error.code !== 'overloaded') throw error
    })
    this.#last = last
    last.catch(() => {
      if (this.#last === last) this.#last = Promise.resolve()
    })
    return answer
  }

  #count(asker: string, by: number): void {
    const count = (this.#calls.get(asker) ?? 0) + by
    if (count === 0) this.#calls.delete(asker)
    else this.#calls.set(asker, count)
    this.#callCount += by
  }
}
