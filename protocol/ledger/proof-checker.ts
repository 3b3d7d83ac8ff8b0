/**
 * Checks many inclusion proofs against one tree, and hashes only the part of each path that the previous proof has not proven.
 *
 * Above the node where two leaves' paths meet, their proofs must be the same. So proofs in the order of their leaves hash
 * each node once, while memory stays at one path. Any other order gives the same results, more slowly.
 * Source: RFC 6962 §2.1.1; docs/internals/spec.md AUDIT5.
 */
import { hashBytes, inclusionSpans, isIndexIn, nodeHash, type TreeHead } from './merkle.ts'
import { areEqual, fromBase64, type Sha256 } from './primitives.ts'

/** One level of a path: the node that covers the leaf, and its sibling. */
interface Step {
  readonly node: Uint8Array
  readonly sibling: Uint8Array
  /** The sibling as the proof spells it. */
  readonly text: string
}

interface ProvenPath {
  readonly index: number
  /** From the leaf up. */
  readonly steps: readonly Step[]
}

export class ProofChecker {
  readonly #sha256: Sha256
  readonly #head: TreeHead
  #proven: ProvenPath | undefined

  constructor(sha256: Sha256, head: TreeHead) {
    this.#sha256 = sha256
    this.#head = head
  }

  /** Whether the tree has a leaf with this hash at this index. Throws `ProofError` if a hash of the proof is not base64. */
  isIncluded(index: number, hash: Uint8Array, proof: readonly string[]): boolean {
    if (!isIndexIn(index, this.#head.size) || hash.length !== hashBytes) return false
    const spans = inclusionSpans(index, this.#head.size)
    if (proof.length !== spans.length) return false

    const proven = this.#proven
    const steps: Step[] = []
    let node = hash
    for (const { from, to } of spans) {
      const text = proof[steps.length] as string
      const sibling = fromBase64(text, 'a hash of the proof')
      if (sibling.length !== hashBytes) return false
      steps.push({ node, sibling, text })

      const meetsProven = proven !== undefined && from <= proven.index && proven.index < to
      if (meetsProven) return this.#join(proven, { index, steps }, proof.slice(steps.length))
      node = from > index ? nodeHash(this.#sha256, node, sibling) : nodeHash(this.#sha256, sibling, node)
    }

    if (!areEqual(node, this.#head.root)) return false
    this.#proven = { index, steps }
    return true
  }

  /** The last step of `lower` is the mirror image of a proven step, and `upperProof` must repeat the proven steps above it. */
  #join(proven: ProvenPath, lower: ProvenPath, upperProof: readonly string[]): boolean {
    const meetsAt = proven.steps.length - upperProof.length - 1
    const mirror = proven.steps[meetsAt] as Step
    const own = lower.steps[lower.steps.length - 1] as Step
    if (!areEqual(own.node, mirror.sibling) || !areEqual(own.sibling, mirror.node)) return false

    const upper = proven.steps.slice(meetsAt + 1)
    if (upper.some(({ text }, at) => text !== upperProof[at])) return false
    this.#proven = { index: lower.index, steps: lower.steps.concat(upper) }
    return true
  }
}
