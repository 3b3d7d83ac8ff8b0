/**
 * Signs checkpoints of one group's ledger together with the other nodes, and cross-checks their signatures.
 *
 * The leader signs its current ledger size. A node that receives a signature signs its own root for that size
 * once it has applied that far. A differing root is forwarded, so that conflicting signatures by one key end
 * up on the same node. A node signs only roots that it computed itself, and publishes only checkpoints that a
 * majority of voters signed.
 *
 * Source: c2sp.org/tlog-cosignature; docs/internals/spec.md LEDGER5, LEDGER6.
 */

import { isSignedBy, type Signer, sha256 } from '../../lib/runtime/signatures.ts'
import {
  checkpointText,
  cosignedMessage,
  signatureLine,
  signatureTypes,
  type VerifierKey,
  writeKey,
} from '../../protocol/ledger/checkpoint.ts'
import { areEqual, utf8 } from '../../protocol/ledger/primitives.ts'
import type { LedgerHead } from '../machine/index.ts'
import type { Cosignature } from '../peers/cosignature.ts'
import type { Ledger } from './ledger.ts'

/**
 * Sizes remembered per signer. The limit is per signer so that one node cannot evict the others' signatures.
 */
const sizesPerNodeMax = 64
/** The latest own signature is resent at this interval, for nodes that were offline. */
const repeatTicks = 4

export type LedgerAlarm =
  /** That node's ledger differs from this node's. Either of them may be wrong. */
  | { readonly type: 'ledger_mismatch'; readonly nodeId: number; readonly checkpoint: string }
  /** That node signed two roots for one size; the two notes prove it. */
  | ({ readonly type: 'ledger_fork' } & LedgerHead['forks'][number])

/** The current state of the replica. */
export interface SignedGroup {
  readonly ledger: Pick<Ledger, 'head' | 'rootAt' | 'size'>
  readonly origin: string
  readonly isLeader: boolean
  readonly voters: readonly number[]
}

export interface CosignerOptions {
  readonly nodeId: number
  readonly signer: Signer
  readonly nowMs: () => number
  /** Sends to every connected node. Delivery is not guaranteed. */
  readonly broadcast: (cosignature: Cosignature) => void
  readonly alarm: (alarm: LedgerAlarm) => void
}

interface Witness {
  /** The key that the node itself announced on its authenticated connection. */
  readonly publicKey: Uint8Array
  /** Oldest first. */
  readonly bySize: Map<number, Cosignature>
  /** Sizes that were not compared with the own ledger yet. */
  readonly unchecked: Set<number>
}

const keyOf = (nodeId: number, publicKey: Uint8Array): VerifierKey => ({
  name: `martillo/node-${nodeId}`,
  type: signatureTypes.cosignature,
  publicKey,
})
const lineOf = ({ nodeId, publicKey, seconds, signature }: Cosignature): string =>
  signatureLine(sha256, keyOf(nodeId, publicKey), signature, seconds)
const noteOf = (one: Cosignature): string => `${checkpointText(one)}\n${lineOf(one)}`

export class Cosigner {
  readonly #options: CosignerOptions
  readonly #witnesses = new Map<number, Witness>()
  /** The first fork detected for each node. */
  readonly #forks = new Map<number, LedgerHead['forks'][number]>()
  /** Nodes whose differing root was forwarded in this tick. One per node is enough and limits the traffic. */
  readonly #passedOn = new Set<number>()
  #origin = ''
  #signed: LedgerHead['signed']
  #latest: Cosignature | undefined
  #ticks = 0

  constructor(options: CosignerOptions) {
    this.#options = options
  }

  tick(group: SignedGroup): void {
    this.#enter(group.origin)
    this.#ticks += 1
    this.#passedOn.clear()
    if (this.#ticks % repeatTicks === 0 && this.#latest !== undefined) this.#options.broadcast(this.#latest)
    // Followers count again too: the voters may have changed while the ledger has not.
    const own = group.isLeader ? this.#own(group, group.ledger.size) : this.#latest
    if (own !== undefined) this.#count(group, own)
    this.#compare(group)
  }

  /** Handles a signature sent by node `from`, which is its own or a forwarded one. */
  receive(group: SignedGroup, from: number, theirs: Cosignature): void {
    const { nodeId, origin, publicKey, root, seconds, signature, size } = theirs
    this.#enter(group.origin)
    if (origin !== group.origin || nodeId === this.#options.nodeId) return
    const witness = this.#witnesses.get(nodeId)
    const isKnownKey = witness !== undefined && areEqual(witness.publicKey, publicKey)
    // Otherwise one node could make up a key for another, and sign twice with it.
    if (!isKnownKey && from !== nodeId) return
    const earlier = isKnownKey ? witness.bySize.get(size) : undefined
    if (earlier !== undefined && areEqual(earlier.root, root)) return
    if (!isSignedBy(publicKey, cosignedMessage(checkpointText(theirs), seconds), signature)) return
    if (!isKnownKey) this.#witnesses.delete(nodeId)
    if (earlier === undefined) this.#keep(theirs).unchecked.add(size)
    else this.#reportFork(earlier, theirs)
    this.#compare(group)
  }

  #enter(origin: string): void {
    if (origin === this.#origin) return
    this.#origin = origin
    this.#witnesses.clear()
    this.#signed = undefined
    this.#latest = undefined
  }

  #keep(one: Cosignature): Witness {
    const witness: Witness = this.#witnesses.get(one.nodeId) ?? {
      publicKey: one.publicKey,
      bySize: new Map(),
      unchecked: new Set(),
    }
    this.#witnesses.set(one.nodeId, witness)
    witness.bySize.set(one.size, one)
    if (witness.bySize.size > sizesPerNodeMax) {
      const [oldest = 0] = witness.bySize.keys()
      witness.bySize.delete(oldest)
      witness.unchecked.delete(oldest)
    }
    return witness
  }

  /** This node's signature for a size, made and sent at first use. */
  #own({ ledger, origin }: SignedGroup, size: number): Cosignature {
    const { broadcast, nodeId, nowMs, signer } = this.#options
    const known = this.#witnesses.get(nodeId)?.bySize.get(size)
    if (known !== undefined) return known
    const checkpoint = { origin, size, root: ledger.rootAt(size) }
    const seconds = Math.floor(nowMs() / 1_000)
    const signature = signer.sign(cosignedMessage(checkpointText(checkpoint), seconds))
    const own = { ...checkpoint, nodeId, publicKey: signer.publicKey, seconds, signature }
    this.#keep(own)
    if (size >= (this.#latest?.size ?? 0)) this.#latest = own
    broadcast(own)
    return own
  }

  #compare(group: SignedGroup): void {
    const { ledger, voters } = group
    for (const [nodeId, { bySize, unchecked }] of this.#witnesses)
      for (const size of unchecked) {
        if (size > ledger.size) continue
        unchecked.delete(size)
        const theirs = bySize.get(size) as Cosignature
        // Old sizes are compared but not signed. Nodes that had forgotten them would otherwise respond
        // forever.
        const isCurrent = size >= (this.#signed?.size ?? 0)
        if (isCurrent) this.#count(group, this.#own(group, size))
        if (areEqual(ledger.rootAt(size), theirs.root)) continue
        this.#options.alarm({ type: 'ledger_mismatch', nodeId, checkpoint: noteOf(theirs) })
        if (this.#passedOn.has(nodeId)) continue
        this.#passedOn.add(nodeId)
        this.#options.broadcast(theirs)
      }
    ledger.head = {
      keys: voters.flatMap((nodeId) => {
        const witness = this.#witnesses.get(nodeId)
        return witness === undefined ? [] : [writeKey(sha256, keyOf(nodeId, witness.publicKey))]
      }),
      quorum: quorumOf(voters),
      forks: [...this.#forks.values()],
      ...(this.#signed !== undefined && { signed: this.#signed }),
    }
  }

  /** Publishes the checkpoint if a majority agrees with it. */
  #count({ voters }: SignedGroup, own: Cosignature): void {
    const { origin, root, size } = own
    const agreeing = voters
      .flatMap((nodeId) => this.#witnesses.get(nodeId)?.bySize.get(size) ?? [])
      .filter((one) => areEqual(one.root, root))
    if (agreeing.length < quorumOf(voters) || size < (this.#signed?.size ?? 0)) return
    const cosignatures = agreeing.map(lineOf).join('')
    if (this.#signed?.note.endsWith(cosignatures) === true) return
    // Tools for transparency logs expect a plain signature under the name of the log.
    const { signer } = this.#options
    const text = checkpointText(own)
    const logKey = { name: origin, type: signatureTypes.note, publicKey: signer.publicKey }
    const note = `${text}\n${signatureLine(sha256, logKey, signer.sign(utf8(text)))}${cosignatures}`
    this.#signed = { origin, size, note }
  }

  #reportFork(first: Cosignature, second: Cosignature): void {
    const { nodeId } = first
    if (this.#forks.has(nodeId)) return
    const fork = { nodeId, checkpoints: [noteOf(first), noteOf(second)] }
    this.#forks.set(nodeId, fork)
    this.#options.alarm({ type: 'ledger_fork', ...fork })
    this.#options.broadcast(first)
    this.#options.broadcast(second)
  }
}

const quorumOf = (voters: readonly number[]): number => Math.floor(voters.length / 2) + 1
