/**
 * Waits for a state node to answer the first request of a process, and explains why none did.
 *
 * That request has a queue of its own, because it may wait longer than other requests.
 */
import type { TransportError, TransportErrorCode } from '../../../lib/wire/errors.ts'
import { type Address, formatAddress } from '../../../lib/wire/stream.ts'
import type { Timing } from '../../../lib/wire/timing.ts'
import { ClusterError } from '../../cluster.ts'
import type { NodeLink } from './node-link.ts'
import { type ReadRequest, ReadRequests } from './read-requests.ts'

export interface FirstContactLimits {
  /** Time for `connectCluster` to find any node. */
  readonly startTimeoutMs: number
  /**
   * `connectCluster` fails once every configured node has refused this process for this long. Default: never,
   * because an operator may fix the cause while a server waits.
   */
  readonly refusedMsMax: number
}

interface FirstContactOptions {
  /** The configured addresses, in the order in which an error names them. */
  readonly nodes: readonly Address[]
  readonly timing: Timing
}

/**
 * Errors from a reachable node that refuses this process: wrong secret, certificate or cluster, or shutdown.
 */
const refusals: ReadonlySet<TransportErrorCode> = new Set(['refused', 'untrusted', 'not_greeted'])

export class FirstContact {
  readonly #options: FirstContactOptions
  readonly #limits: FirstContactLimits
  readonly #configured: ReadonlySet<NodeLink>
  readonly #requests: ReadRequests
  /** Since when each node has refused every attempt. */
  readonly #refusedSince = new Map<NodeLink, number>()
  #lastFault: TransportError | undefined
  /** Makes `request` fail. Called when all configured nodes keep refusing this client, or it needs an upgrade. */
  #giveUp: () => void = () => undefined

  constructor(options: FirstContactOptions, limits: FirstContactLimits, configured: ReadonlySet<NodeLink>) {
    this.#options = options
    this.#limits = limits
    this.#configured = configured
    this.#requests = new ReadRequests(options.timing, {
      readTimeoutMs: limits.startTimeoutMs,
      readsMax: 1,
      // Starting nodes also close connections, so only the timeout limits this request.
      connectionsLostMax: Number.POSITIVE_INFINITY,
    })
  }

  /** Call once. Rejects with ClusterError `unavailable` if no node answers in time; its cause is the last fault. */
  async request(request: ReadRequest<void>): Promise<void> {
    const refused = new Promise<never>((_, reject) => {
      this.#giveUp = () => reject(new ClusterError('unavailable', 'every state node refused the connection'))
    })
    try {
      await Promise.race([this.#requests.request(request), refused])
    } catch (error) {
      throw error instanceof ClusterError && error.code === 'unavailable' ? this.#explainSilence() : error
    } finally {
      this.close()
    }
  }

  /** Call when a node may be able to take the request. */
  flush(): void {
    this.#requests.flush()
  }

  noteFault(node: NodeLink, cause: TransportError): void {
    this.#lastFault = cause
    // A feature cannot be turned off again, so only an upgrade of this process can help.
    if (cause.theirRefusal === 'feature_unknown') this.#giveUp()

    const nowMs = this.#options.timing.clock.monotonicMs()
    if (!refusals.has(cause.code)) this.#refusedSince.delete(node)
    else if (!this.#refusedSince.has(node)) this.#refusedSince.set(node, nowMs)

    const untilMs = nowMs - this.#limits.refusedMsMax
    const isRefused = (one: NodeLink): boolean => (this.#refusedSince.get(one) ?? nowMs + 1) <= untilMs
    if ([...this.#configured].every(isRefused)) this.#giveUp()
  }

  close(): void {
    this.#requests.close()
  }

  #explainSilence(): ClusterError {
    const cause = this.#lastFault
    const where = this.#options.nodes.map(formatAddress).join(', ')
    const why = cause === undefined ? '' : `: ${cause.message}`
    return new ClusterError('unavailable', `no state node answered (${where})${why}`, { cause })
  }
}
