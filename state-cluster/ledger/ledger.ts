/**
 * One replica's ledger: a Merkle tree with a leaf for every event.
 *
 * Events are buffered and hashed in batches, after the replies to their commands have been sent. Leaf `i` is
 * the event at position `base + i + 1`. Reads and checkpoints always include the buffered events.
 *
 * Source: docs/guides/ledger.md; docs/internals/spec.md LEDGER1, LEDGER2.
 */
import { hash } from 'node:crypto'
import { consistencySpans, tileWidth } from '../../protocol/ledger/merkle.ts'
import type { LedgerHead, LedgerReader, PlacedEvent, ProvenLeaf, StreamEvent } from '../machine/index.ts'
import type { PendingEvents } from '../storage/checkpoint.ts'
import type { HashListPlace } from '../storage/hash-list.ts'
import { hashOfLeaf, leafOf, saltsFrom } from './leaves.ts'
import { Tree } from './tree.ts'

/** About a millisecond of hashing. */
const batchEvents = 256

export interface LedgerOptions extends HashListPlace {
  readonly seed: string
  /** Leaves that are on the disk. */
  readonly size: number
}

/** Every method but `add` may throw StoreError `corrupt`. */
export class Ledger implements LedgerReader {
  /** Set by the cosigner. */
  head: LedgerHead = { keys: [], quorum: 1, forks: [] }
  readonly #options: LedgerOptions
  readonly #tree: Tree
  #waiting: StreamEvent[] = []

  constructor(options: LedgerOptions) {
    this.#options = options
    this.#tree = new Tree(options, options.size)
  }

  get size(): number {
    return this.#tree.size + this.#waiting.length
  }

  /**
   * The ledger's name. A restored cluster continues from an older tree, so each timeline has its own name.
   */
  originIn(timeline: string | undefined): string {
    const { groupId, seed } = this.#options
    return `martillo/${hash('sha256', `origin ${seed} ${timeline ?? ''}`).slice(0, 24)}/${groupId}`
  }

  /** The events of the next entry. */
  add(events: readonly StreamEvent[]): void {
    for (const event of events) this.#waiting.push(event)
  }

  /** Hashes the buffered events if there are enough for a batch. */
  hashBatch(): void {
    if (this.#waiting.length >= batchEvents) this.current()
  }

  /** The tree of all events so far. */
  current(): Tree {
    const events = this.#waiting
    if (events.length === 0) return this.#tree
    this.#waiting = []
    let position = this.#options.base + this.#tree.size + 1
    const saltsAt = saltsFrom(this.#options.seed, position, events.length)
    for (const event of events) {
      this.#tree.append(hashOfLeaf(leafOf(event, position, saltsAt(position))))
      position += 1
    }
    return this.#tree
  }

  rootAt(size: number): Uint8Array {
    return this.current().hashOf({ from: 0, to: size })
  }

  /** Whether exactly this event is the leaf of its position; `undefined` if that position has no leaf. */
  holds({ event, position }: PlacedEvent): boolean | undefined {
    const { base, seed } = this.#options
    const index = position - base - 1
    if (index < 0 || index >= this.size) return undefined
    const stored = this.current().levels[0]?.read(index, index + 1)
    const leaf = leafOf(event, position, saltsFrom(seed, position, 1)(position))
    return hashOfLeaf(leaf) === stored?.toString('latin1')
  }

  prove({ event, position }: PlacedEvent, size: number): ProvenLeaf {
    const { base, seed } = this.#options
    const index = position - base - 1
    const leaf = leafOf(event, position, saltsFrom(seed, position, 1)(position))
    return { ...leaf, index, proof: this.current().prove(index, size) }
  }

  consistency(oldSize: number, size: number): readonly string[] {
    return this.current().formatHashes(consistencySpans(oldSize, size))
  }

  tile(level: number, index: number, width: number): Uint8Array | undefined {
    const hashes = this.current().levels[level]
    const from = index * tileWidth
    return hashes !== undefined && from + width <= hashes.length ? hashes.read(from, from + width) : undefined
  }

  /** Begins a checkpoint: the writes of the history, then those of the tree. */
  freezeAfter({ count, writes }: PendingEvents): PendingEvents {
    return { count, writes: chain([writes, ...this.current().freeze()]) }
  }

  thaw(): void {
    this.#tree.thaw()
  }
}

function* chain<T>(parts: readonly Iterable<T>[]): Generator<T> {
  for (const part of parts) yield* part
}
