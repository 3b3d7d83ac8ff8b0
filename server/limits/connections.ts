/**
 * Bounds how many connections without a request an address, or a network, has open.
 *
 * Each takes one of the files that a process may have open. A carrier ends it after ten seconds without a request, but who
 * opens them faster, or asks now and then, leaves none for others. What connections are used for is bounded in
 * `admission.ts`; WebSockets count there.
 * Invariant: nobody is refused while a quarter of the files that WebSockets leave is free, however fast connections come
 * and go; beyond that, who has opened most of them waits, and no connection outlives its answer. Source: docs/reference/spec.md
 * RATE18.
 */
import { readFileSync } from 'node:fs'
import { KeyedBuckets } from '../../lib/runtime/token-bucket.ts'

/** For the state, webhooks, and connections within the house. */
const otherFiles = 256
/** So long a connection without a request can stay, with the carrier's own precision. */
const staySeconds = 14

/** Who opens a connection: its address, or /64, and the network that this is of. */
export interface Opener {
  readonly key: string
  readonly network: string
}

export class Connections {
  readonly #files: number
  readonly #opened: KeyedBuckets
  readonly #openedOfNetwork: KeyedBuckets
  #open = 0

  /** `filesMax`: what the process may have open; `keysMax`: of so many addresses the rate is kept. */
  constructor(filesMax: number, keysMax: number) {
    this.#files = Math.max(8, filesMax - otherFiles)
    const shareOf = (files: number) =>
      new KeyedBuckets({ burst: files, perSecond: files / staySeconds }, keysMax)
    this.#opened = shareOf(this.#files / 8)
    this.#openedOfNetwork = shareOf(this.#files / 2)
  }

  /** Those that are open and are no WebSockets. */
  get open(): number {
    return this.#open
  }

  /**
   * Counts a new connection; false: it has to be closed, which `closed` counts. `nowMs` is monotonic, `sockets` how many
   * WebSockets there are.
   */
  opened({ key, network }: Opener, nowMs: number, sockets: number): boolean {
    this.#open += 1
    const ofAddressMs = this.#opened.take(key, nowMs)
    const ofNetworkMs = this.#openedOfNetwork.take(network, nowMs)
    return (ofAddressMs === 0 && ofNetworkMs === 0) || !this.isCrowded(sockets)
  }

  /** Whether more than three quarters of the files are taken that so many WebSockets leave. */
  isCrowded(sockets: number): boolean {
    return this.#open > ((this.#files - sockets) * 3) / 4
  }

  /** One has ended, or has become a WebSocket. */
  closed(): void {
    this.#open = Math.max(0, this.#open - 1)
  }
}

/** How many files this process may have open; infinite where the system does not say. */
export function openFilesMax(): number {
  try {
    const [, soft = ''] = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8')) ?? []
    return soft === '' ? Number.POSITIVE_INFINITY : Number(soft)
  } catch {
    return Number.POSITIVE_INFINITY
  }
}
