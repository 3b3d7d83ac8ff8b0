/**
 * Detects divergence: replicas of a group that have different state hashes at the same log index.
 *
 * A replica counts as divergent only when a majority of voters agree on a hash other than its own. One
 * damaged state therefore stops only one node, even if that node is the leader.
 *
 * Source: docs/internals/design.md; docs/internals/spec.md GUARD1.
 */

/** Replicas exchange state hashes at every index that is a multiple of this number. */
const hashEveryEntries = 256

/** Hashes are also exchanged at empty entries, which a leader appends when elected and at its checkpoints. */
export function isCompared({ index, data }: { readonly index: number; readonly data: Uint8Array }): boolean {
  return index % hashEveryEntries === 0 || data.length === 0
}
/** Number of indexes remembered. Older indexes are no longer compared. */
const indexesMax = 16

/** This replica's state differs from the state that the majority computed from the log. */
export class DivergenceError extends Error {
  override readonly name = 'DivergenceError'
  readonly code = 'state_differs'
  readonly retryable = false
}

export class Divergence {
  /** Hashes by index, in order of arrival, and then by node. */
  readonly #reported = new Map<number, Map<number, string>>()

  report(nodeId: number, index: number, hash: string): void {
    let hashes = this.#reported.get(index)
    if (hashes === undefined) {
      hashes = new Map()
      this.#reported.set(index, hashes)
      for (const old of this.#reported.keys()) {
        if (this.#reported.size <= indexesMax) break
        this.#reported.delete(old)
      }
    }
    hashes.set(nodeId, hash)
  }

  isDivergent(self: number, index: number, voters: readonly number[]): boolean {
    const hashes = this.#reported.get(index)
    const own = hashes?.get(self)
    if (hashes === undefined || own === undefined) return false
    const counts = new Map<string, number>()
    for (const voter of voters) {
      const hash = hashes.get(voter)
      if (hash !== undefined && hash !== own) counts.set(hash, (counts.get(hash) ?? 0) + 1)
    }
    return [...counts.values()].some((count) => count > voters.length / 2)
  }
}
