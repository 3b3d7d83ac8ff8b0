/**
 * The Merkle tree of Certificate Transparency: roots, inclusion proofs and consistency proofs.
 *
 * One descent from the root lists the subtrees of a proof. The prover hashes them, and the verifier learns from the
 * same list how many hashes to expect and on which side each belongs.
 * Invariant: sizes and indexes may be any safe integer; nothing here uses 32-bit arithmetic. Source: RFC 6962 §2.1.
 */
import { areEqual, hashText, type Sha256 } from './primitives.ts'

export const hashBytes = 32
/** A tile has 2^8 hashes (c2sp.org/tlog-tiles). */
export const tileWidth = 256

export interface TreeHead {
  readonly size: number
  readonly root: Uint8Array
}

/** The leaves with from ≤ index < to. */
export interface Span {
  readonly from: number
  readonly to: number
}

export const leafHash = (sha256: Sha256, leaf: string): Uint8Array => hashText(sha256, leaf, [0])

/** Allocating the input of each hash would cost more than hashing it. */
const nodeInput = new Uint8Array(1 + 2 * hashBytes).fill(1)

/** Both children must have `hashBytes` bytes. */
export function nodeHash(sha256: Sha256, left: Uint8Array, right: Uint8Array): Uint8Array {
  nodeInput.set(left, 1)
  nodeInput.set(right, 1 + hashBytes)
  return sha256(nodeInput)
}

/** Where the right child of a subtree with two or more leaves begins. */
export function splitOf({ from, to }: Span): number {
  let width = 1
  while (2 * width < to - from) width *= 2
  return from + width
}

/** Descends toward a leaf until `isGoal`. Gives the subtree reached, and the siblings passed, lowest first. */
function descend(size: number, index: number, isGoal: (span: Span) => boolean) {
  const siblings: Span[] = []
  let goal: Span = { from: 0, to: size }
  while (!isGoal(goal)) {
    const split = splitOf(goal)
    const left = { from: goal.from, to: split }
    const right = { from: split, to: goal.to }
    siblings.push(index < split ? right : left)
    goal = index < split ? left : right
  }
  return { goal, siblings: siblings.reverse() }
}

/** The subtrees whose hashes prove a leaf; 0 ≤ index < size. */
export function inclusionSpans(index: number, size: number): readonly Span[] {
  return descend(size, index, ({ from, to }) => to - from === 1).siblings
}

/** The subtrees whose hashes prove that a tree extends an older one; 0 < oldSize ≤ size. */
export function consistencySpans(oldSize: number, size: number): readonly Span[] {
  const { goal, siblings } = descend(size, oldSize - 1, ({ to }) => to === oldSize)
  // The verifier has the old root already.
  return goal.from === 0 ? siblings : [goal, ...siblings]
}

export const isIndexIn = (index: number, size: number): boolean =>
  Number.isSafeInteger(index) && Number.isSafeInteger(size) && index >= 0 && index < size

const fits = (proof: readonly Uint8Array[], spans: readonly Span[]): boolean =>
  proof.length === spans.length && proof.every(({ length }) => length === hashBytes)

/** Whether `head` begins with all leaves of `old`. An empty tree proves nothing, and is refused. */
export function isConsistent(
  sha256: Sha256,
  old: TreeHead,
  head: TreeHead,
  proof: readonly Uint8Array[],
): boolean {
  if (!isIndexIn(old.size - 1, head.size)) return false
  const spans = consistencySpans(old.size, head.size)
  if (!fits(proof, spans) || (spans.length > 0 && old.root.length !== hashBytes)) return false
  let oldRoot = old.root
  let root = old.root
  for (const [at, { to }] of spans.entries()) {
    const hash = proof[at] as Uint8Array
    if (to === old.size) [oldRoot, root] = [hash, hash]
    else if (to > old.size) root = nodeHash(sha256, root, hash)
    else [oldRoot, root] = [nodeHash(sha256, hash, oldRoot), nodeHash(sha256, hash, root)]
  }
  return areEqual(oldRoot, old.root) && areEqual(root, head.root)
}
