/**
 * The wire format of a node's signature on a ledger checkpoint.
 *
 * It contains everything needed to verify it, so any node may forward it.
 *
 * Source: docs/internals/spec.md LEDGER6.
 */
import { bytes, count, message, text, type ValueOf } from '../../lib/wire/codec.ts'

export const cosignature = message('cosignature', {
  origin: text(128),
  size: count,
  root: bytes(32),
  /** The signer. */
  nodeId: count,
  publicKey: bytes(32),
  /** The signing time, in seconds since the epoch. */
  seconds: count,
  signature: bytes(64),
})
export type Cosignature = ValueOf<typeof cosignature>
