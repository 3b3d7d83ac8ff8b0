/**
 * The results of ledger reads, and the interface through which a replica serves them.
 *
 * A leaf includes all its secrets. The server decides which of them a client receives.
 *
 * Source: docs/internals/spec.md LEDGER7.
 */
import { count, list, message, optional, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { PlacedEvent } from '../../core/events.ts'

export const ledgerHead = message('head of a ledger', {
  /** The latest checkpoint that a majority has signed. */
  signed: optional(message('checkpoint', { origin: text(), size: count, note: text() })),
  /** The verifier keys that this node has received from voters since it started. */
  keys: list(text()),
  quorum: count,
  forks: list(message('fork', { nodeId: count, checkpoints: list(text()) })),
})
export type LedgerHead = ValueOf<typeof ledgerHead>

export const provenLeaf = message('proven leaf', {
  index: count,
  leaf: text(),
  party: optional(text()),
  amount: optional(text()),
  /** In base64. */
  proof: list(text()),
})
export type ProvenLeaf = ValueOf<typeof provenLeaf>
export type Leaf = Omit<ProvenLeaf, 'index' | 'proof'>

/** Sizes and positions must be within the ledger. */
export interface LedgerReader {
  readonly head: LedgerHead
  readonly size: number
  prove(placed: PlacedEvent, size: number): ProvenLeaf
  consistency(oldSize: number, size: number): readonly string[]
  /** Returns `undefined` if the tile is beyond the end of the tree. */
  tile(level: number, index: number, width: number): Uint8Array | undefined
}

declare module '../../core/read.ts' {
  interface ReadSource {
    /** Absent until the ledger is opened. */
    readonly ledger?: LedgerReader | undefined
  }
}
