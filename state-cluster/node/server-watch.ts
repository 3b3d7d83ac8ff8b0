/**
 * Hands leadership over when no server is connected to this node, but some are connected to another.
 *
 * Forwarding (LINK18) bridges that time. One connected server is enough to keep
 * the lead, and the successor has one, so leadership does not move back and forth.
 *
 * Source: docs/internals/spec.md LINK19.
 */
import { sleep } from '../../lib/runtime/clock.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import { isServerPrincipal } from '../cluster-view.ts'
import type { NodeReport } from '../link/survey-wire.ts'
import type { Replica } from '../replica/replica.ts'

const checkEveryMs = 500
/** Longer than a server's longest backoff delay, so that a server that is only reconnecting moves nothing. */
const handOverAfterMs = 1_500

export interface ServerWatchOptions {
  readonly nodeId: number
  readonly timing: Timing
  readonly replicas: readonly Pick<Replica, 'isLeader' | 'voters' | 'handOver'>[]
  /** The principals of this node's link clients. */
  readonly listClients: () => readonly string[]
  /** Resolves with `undefined` if the node cannot be asked. */
  readonly requestReport: (nodeId: number) => Promise<NodeReport | undefined>
}

export class ServerWatch {
  readonly #options: ServerWatchOptions
  readonly #stopping = new AbortController()
  /** Since when servers have reached other nodes only. */
  #missedSinceMs: number | undefined

  constructor(options: ServerWatchOptions) {
    this.#options = options
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    const { signal } = this.#stopping
    for (;;) {
      await sleep(this.#options.timing.clock, checkEveryMs, signal)
      if (signal.aborted) return
      await this.#check()
    }
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #check(): Promise<void> {
    const { replicas, timing } = this.#options
    const successors = this.#leadsWithoutServers() ? await this.#findSuccessors() : []

    // A server may have connected while the other nodes were asked.
    if (successors.length === 0 || !this.#leadsWithoutServers()) {
      this.#missedSinceMs = undefined
      return
    }

    const nowMs = timing.clock.monotonicMs()
    this.#missedSinceMs ??= nowMs
    if (nowMs - this.#missedSinceMs < scaleTimeout(timing, handOverAfterMs)) return

    this.#missedSinceMs = undefined
    for (const replica of replicas) replica.handOver(successors)
  }

  #leadsWithoutServers(): boolean {
    const { listClients, replicas } = this.#options
    return replicas.some(({ isLeader }) => isLeader) && !listClients().some(isServerPrincipal)
  }

  /** Lists the other voters that have a server and can apply entries. */
  async #findSuccessors(): Promise<number[]> {
    const { nodeId, replicas, requestReport } = this.#options
    const others = [...new Set(replicas.flatMap(({ voters }) => voters))].filter((id) => id !== nodeId)
    const reports = await Promise.all(others.map(requestReport))

    return others.filter((_, at) => {
      const { clients = [], groups = [] } = reports[at] ?? {}
      const hasServer = clients.some(({ lostAt, name }) => lostAt === undefined && isServerPrincipal(name))
      return hasServer && !groups.some(({ progress }) => progress?.isStalled)
    })
  }
}
