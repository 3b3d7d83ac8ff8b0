/**
 * The interface below all connections: an ordered, reliable byte stream, and ways to dial and listen for one.
 *
 * tcp.ts implements it on sockets, and memory-stream.ts within one process. `closed` is called exactly once
 * for an opened stream, and no handler is called after it.
 */
import type { TransportError } from './errors.ts'
import type { ClusterSecret } from './proof.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

export interface StreamHandlers {
  /** Receives bytes in order. The stream never reuses the buffer, so the handler may keep it. */
  data(chunk: Uint8Array): void
  /** The bytes pending from earlier writes have been handed to the network. */
  drained(): void
  /** Either side closed the stream. `fault` is set unless the close was graceful. */
  closed(fault: Error | undefined): void
}

/** The credentials with which the handshake authenticates the other side. */
export interface Trust {
  /** This side proves the first secret and accepts any of them. Empty if none is required. */
  readonly secrets: readonly ClusterSecret[]
  /** The identities that the other side's certificate grants. Absent without TLS. */
  readonly principals?: readonly string[]
  /** The connection was authenticated with a pre-shared key instead of certificates. */
  readonly hasSharedKey?: true
}

export interface ByteStream {
  /** Whether this side dialled the connection. */
  readonly isDialled: boolean
  readonly trust: Trust
  /** The remote address for log lines, such as `127.0.0.1:4100`. */
  readonly remote: string
  /** Bytes written that the network has not taken over yet. */
  readonly pendingBytes: number
  /** Begins to deliver. Until then nothing is read; called once, right after the stream was handed over. */
  open(handlers: StreamHandlers): void
  /** Queues the parts, in order, as one write. They must not be changed afterwards. */
  write(parts: readonly Uint8Array[]): void
  /** Stops reading; the sender's buffers fill up, then the sender itself waits. */
  pause(): void
  resume(): void
  /** Closes gracefully, after sending the pending bytes. */
  end(): void
  /** Closes immediately and drops the pending bytes. */
  destroy(): void
}

/**
 * Calls `done` once, asynchronously, with a stream or an error. Returns a function that cancels the attempt.
 */
export type Dial = (address: Address, done: (outcome: ByteStream | Error) => void) => () => void

export interface StreamServer {
  /** The address actually bound, which matters if port 0 was requested. */
  readonly address: Address
  /** Stops listening. Streams that were accepted live on. */
  close(): Promise<void>
}

/**
 * Rejects with `connect_failed` if the address cannot be listened on. `refused` is called for connections
 * that fail before they become a stream, such as in the TLS handshake.
 */
export type Listen = (
  address: Address,
  accept: (stream: ByteStream) => void,
  refused?: (cause: TransportError) => void,
) => Promise<StreamServer>

/** `host:port` → Address, `[::1]:port` included. Throws a RangeError that says what is wrong. */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([^\s:[\]]+)):(\d{1,5})$/.exec(text)
  const port = Number(match?.[3])
  const host = match?.[1] ?? match?.[2]
  if (host === undefined || port > 65_535) throw new RangeError(`not an address (host:port): ${text}`)
  return { host, port }
}

export function formatAddress(address: Address): string {
  return address.host.includes(':') ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`
}
