/**
 * A connection in use, for those who write or read with it.
 *
 * Invariant: statements of one session run in their order.
 */
export interface Session {
  /** Of the connection: what was read on another one may have changed since. */
  readonly id: object
  /** Integers of 64 bits come as numbers. */
  rows<Row>(text: string, values?: readonly unknown[]): Promise<readonly Row[]>
}
