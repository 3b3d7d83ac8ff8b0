/**
 * A node's signature of a ledger checkpoint, as it travels between peers.
 *
 * Invariant: it holds all that is needed to check it, so any node may pass it on. Source: docs/reference/spec.md LEDGER6.
 */
import { bytes, count, message, text, type ValueOf } from '../../lib/wire/codec.ts'

export const cosignature = message('cosignature', {
  origin: text(128),
  size: count,
  root: bytes(32),
  /** The signer. */
  nodeId: count,
  publicKey: bytes(32),
  /** When it was signed, since the epoch. */
  seconds: count,
  signature: bytes(64),
})
export type Cosignature = ValueOf<typeof cosignature>
