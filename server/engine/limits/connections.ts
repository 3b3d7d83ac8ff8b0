/**
 * Limits the idle connections that one address or network can keep open.
 *
 * Each connection uses a file descriptor. The transport closes it after ten seconds without a request, but a
 * client that opens them faster, or sends an occasional request, could use them all up. `auth/client-limits.ts` limits
 * requests and WebSockets.
 *
 * Nobody is refused while a quarter of the descriptors not used by WebSockets is free. Beyond that, the
 * clients that opened the most connections are refused, and connections are closed after their response.
 * Source: docs/internals/spec.md RATE18.
 */
import { KeyedBuckets } from '../../../lib/runtime/token-bucket.ts'

/** File descriptors reserved for state, webhooks and connections within the cluster. */
const otherFiles = 256
/** How long an idle connection can last, allowing for the transport's coarse timer. */
const staySeconds = 14

/** The source of a connection: its address (or IPv6 /64), and the network that contains it. */
export interface Opener {
  readonly key: string
  readonly network: string
}

export class Connections {
  readonly #files: number
  readonly #opened: KeyedBuckets
  readonly #openedOfNetwork: KeyedBuckets
  #open = 0

  /** `filesMax` is the process's descriptor limit. Rates are tracked for at most `keysMax` addresses. */
  constructor(filesMax: number, keysMax: number) {
    this.#files = Math.max(8, filesMax - otherFiles)
    const shareOf = (files: number) =>
      new KeyedBuckets({ burst: files, perSecond: files / staySeconds }, keysMax)
    this.#opened = shareOf(this.#files / 8)
    this.#openedOfNetwork = shareOf(this.#files / 2)
  }

  /** The number of open connections that are not WebSockets. */
  get open(): number {
    return this.#open
  }

  /**
   * Counts a new connection. If it returns false, close the connection, and still call `closed`. `nowMs` is
   * monotonic, and `sockets` is the number of WebSockets.
   */
  opened({ key, network }: Opener, nowMs: number, sockets: number): boolean {
    this.#open += 1
    const ofAddressMs = this.#opened.take(key, nowMs)
    const ofNetworkMs = this.#openedOfNetwork.take(network, nowMs)
    return (ofAddressMs === 0 && ofNetworkMs === 0) || !this.isCrowded(sockets)
  }

  /** Whether more than three quarters of the descriptors not used by WebSockets are taken. */
  isCrowded(sockets: number): boolean {
    return this.#open > ((this.#files - sockets) * 3) / 4
  }

  /** Call when a connection ends or becomes a WebSocket. */
  closed(): void {
    this.#open = Math.max(0, this.#open - 1)
  }
}
