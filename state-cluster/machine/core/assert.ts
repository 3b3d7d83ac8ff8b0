/**
 * Assertions for the state machine. They are always on, and their errors carry details for debugging.
 *
 * After a broken invariant the state cannot be trusted. Code that catches an `InvariantError` may report it,
 * but must not keep using that state: the replica loads it again from the checkpoint and the log, or exits.
 *
 * Invariant: the facts of an error never contain a reserve or a maximum bid.
 * Source: docs/internals/style.md "Errors" 3.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
  /** The rule in words, without the facts; `message` has both. */
  readonly rule: string

  constructor(rule: string, facts: Readonly<Record<string, string | number | undefined>>) {
    const parts = Object.entries(facts).map(([key, value]) => `${key}=${value}`)
    super(parts.length === 0 ? rule : `${rule} (${parts.join(', ')})`)
    this.rule = rule
  }
}

/** Throws `InvariantError`. Callers test the condition, so `facts` is built only on failure. */
export function fail(rule: string, facts: Readonly<Record<string, string | number | undefined>> = {}): never {
  throw new InvariantError(rule, facts)
}
