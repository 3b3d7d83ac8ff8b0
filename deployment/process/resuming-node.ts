/**
 * Wraps a state node so that it stops while its disk is full, and restarts when there is space.
 *
 * This happens only if the store is intact; the cluster continues with the other nodes meanwhile. Any other
 * failure ends the process (`onFatal`). At most one node has the folder open.
 *
 * Source: docs/internals/spec.md DISK1.
 */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { type StateNode, StoreError } from '../../state-cluster/index.ts'

/** How often to check whether a full disk has space again. */
const spaceLookMs = 1_000

/** Faults of one node's data that the other nodes can repair. */
export const curable: ReadonlySet<string> = new Set([
  'corrupt',
  'state_differs',
  'data_lost',
  'data_damaged',
  'old_copy',
  'cluster_exists',
])

export interface ResumingNodeOptions {
  readonly open: (port: number, onFatal: (error: Error) => void) => Promise<StateNode>
  /** The port for the first start; 0 picks a free one. Restarts reuse the same port. */
  readonly port: number
  readonly dataDir: string
  readonly hasRoom: (dataDir: string) => boolean
  readonly clock: Clock
  readonly logger: Logger
  readonly onFatal: (error: unknown) => void
}

export class ResumingNode {
  readonly host: string
  readonly port: number
  readonly clusterId: string
  readonly #options: ResumingNodeOptions
  #node: StateNode | undefined
  readonly #closing = new AbortController()
  /** The stop and restart that are in progress. */
  #resuming: Promise<void> = Promise.resolve()

  private constructor(options: ResumingNodeOptions, node: StateNode) {
    this.#options = options
    this.#node = node
    this.host = node.address.host
    this.port = node.address.port
    this.clusterId = node.clusterId
  }

  static async open(options: ResumingNodeOptions): Promise<ResumingNode> {
    let opened: ResumingNode | undefined
    const node = await options.open(options.port, (error) => {
      if (opened === undefined) options.onFatal(error)
      else opened.#failed(error)
    })
    opened = new ResumingNode(options, node)
    return opened
  }

  /** Undefined while the disk is full. */
  get node(): StateNode | undefined {
    return this.#node
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#resuming
    await this.#node?.close()
    this.#node = undefined
  }

  #failed(error: Error): void {
    const node = this.#node
    if (!isDiskFull(error)) this.#options.onFatal(error)
    else if (node !== undefined) this.#resuming = this.#resume(node, error)
  }

  async #resume(node: StateNode, error: StoreError): Promise<void> {
    const { logger, dataDir, hasRoom, onFatal, clock } = this.#options
    const { signal } = this.#closing
    this.#node = undefined
    logger.error('stepped_aside', { reason: error.message })
    await node.close()
    while (!signal.aborted && this.#node === undefined) {
      await sleep(clock, spaceLookMs, signal)
      if (signal.aborted || !hasRoom(dataDir)) continue
      try {
        await this.#reopen()
        logger.info('came_back', { dataDir })
      } catch (failure) {
        if (isDiskFull(failure)) continue
        onFatal(failure)
        return
      }
    }
  }

  /** Also rejects if the node fails while it is still opening. */
  async #reopen(): Promise<void> {
    let early: Error | undefined
    let isOpen = false
    const node = await this.#options.open(this.port, (failure) => {
      if (isOpen) this.#failed(failure)
      else early ??= failure
    })
    if (early === undefined) {
      isOpen = true
      this.#node = node
      return
    }
    await node.close()
    throw early
  }
}

function isDiskFull(error: unknown): error is StoreError {
  return error instanceof StoreError && error.isStoreIntact
}
