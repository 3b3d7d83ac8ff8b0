/**
 * Assertions for conditions that are never false in a correct program. They stay on in production.
 *
 * Invalid input and disk failures are not invariants and have their own errors. Never catch an
 * `InvariantError` to continue: the process exits and restarts from the log. There are two exceptions. The cluster link closes
 * only the session whose request broke an invariant (docs/internals/spec.md LINK12), and a server fails only that request.
 *
 * Source: docs/internals/style.md, "Errors", 3.
 */

export class InvariantError extends Error {
  readonly code = 'invariant_broken'
  readonly retryable = false
  constructor(message: string) {
    super(`invariant broken: ${message}`)
    this.name = 'InvariantError'
  }
}

/** Throws `InvariantError` unless the condition holds. The message states what should have been true. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(message)
}

/** For the default branch over a union, so that a missing case is a compile error. */
export function assertNever(value: never, message: string): never {
  throw new InvariantError(`${message}: ${String(value)}`)
}
