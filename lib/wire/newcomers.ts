/**
 * Limits the connections that are still in their handshake, per address and in total.
 *
 * At a limit the oldest connection is closed, not the new one. An anonymous client therefore cannot lock
 * others out by holding connections open: a real handshake takes milliseconds, and an idle one is displaced
 * as more arrive.
 *
 * Source: docs/internals/spec.md PEER21.
 */
export interface NewcomerLimits {
  readonly inAllMax: number
  readonly perAddressMax: number
}

/** Enough for all nodes and servers of a large cluster to dial concurrently, even from one machine. */
export const newcomerLimits: NewcomerLimits = { inAllMax: 512, perAddressMax: 256 }

interface Newcomer {
  readonly host: string
  readonly end: () => void
}

export class Newcomers {
  readonly #limits: NewcomerLimits
  /** Oldest first. */
  readonly #all = new Set<Newcomer>()
  readonly #ofHost = new Map<string, Set<Newcomer>>()

  constructor(limits: NewcomerLimits = newcomerLimits) {
    this.#limits = limits
  }

  get count(): number {
    return this.#all.size
  }

  /**
   * Registers a connection from `remote` (`host:port`). `end` is called if a newer one displaces it. Returns
   * an idempotent function that frees the slot.
   */
  add(remote: string, end: () => void): () => void {
    const host = remote.replace(/:\d+$/, '')
    const newcomer: Newcomer = { host, end }
    const { inAllMax, perAddressMax } = this.#limits
    const same = this.#ofHost.get(host) ?? new Set()
    const [oldestSame] = same
    const [oldest] = this.#all
    const displaced =
      same.size >= perAddressMax ? oldestSame : this.#all.size >= inAllMax ? oldest : undefined
    if (displaced !== undefined) {
      this.#remove(displaced)
      displaced.end()
    }
    this.#all.add(newcomer)
    this.#ofHost.getOrInsertComputed(host, () => new Set()).add(newcomer)
    return () => this.#remove(newcomer)
  }

  #remove(newcomer: Newcomer): void {
    this.#all.delete(newcomer)
    const same = this.#ofHost.get(newcomer.host)
    same?.delete(newcomer)
    if (same?.size === 0) this.#ofHost.delete(newcomer.host)
  }
}
