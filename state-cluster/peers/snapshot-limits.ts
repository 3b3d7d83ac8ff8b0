/**
 * The limits of snapshot transfers, shared by sender and receiver. On either side, a transfer uses less
 * memory than `windowChunks` × (`chunkBytes` + `rowBytesMax`).
 * Source: docs/internals/spec.md PEER12.
 */
import type { FrameKind } from '../../lib/wire/kinds.ts'

export interface SnapshotLimits {
  /** A chunk is sent once it has this many bytes; its last row may go beyond. */
  readonly chunkBytes: number
  /** The most chunks that may be sent but not yet stored. */
  readonly windowChunks: number
  /** A longer row (key, value and 8 bytes) aborts the transfer. */
  readonly rowBytesMax: number
  /** A transfer without progress for this long is aborted. */
  readonly stallMs: number
  /** The most concurrent incoming transfers from one peer. */
  readonly incomingMax: number
}

export const snapshotLimits: SnapshotLimits = {
  chunkBytes: 256 * 1024,
  windowChunks: 8,
  rowBytesMax: 8 * 1024 * 1024,
  stallMs: 20_000,
  incomingMax: 16,
}

/** Sends the frames of a transfer. `send` returns false if it cannot take the frame now. */
export interface FrameChannel {
  send(kind: FrameKind, parts: readonly Uint8Array[]): boolean
}
