/** The interface of an open database connection. The statements of one session run in order. */
export interface Session {
  /** Identifies the connection. Data that was read on another connection may have changed since. */
  readonly id: object
  /** Runs a statement. 64-bit integers are returned as numbers. */
  rows<Row>(text: string, values?: readonly unknown[]): Promise<readonly Row[]>
}
