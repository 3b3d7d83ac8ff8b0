/**
 * Restores a state from rows in one call, for tests. It runs the same steps as a replica (restore.ts).
 *
 * Source: docs/internals/spec.md HASH1, SNAP4.
 */
import type { Row } from '../core/changes.ts'
import type { Limits } from '../core/limits.ts'
import { restoring } from '../restore.ts'
import type { State } from '../state.ts'

/** Throws `CodecError` as `restoring` does. */
export function restored(rows: Iterable<Row>, limits?: Limits): State {
  const steps = restoring(rows, limits)
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  return step.value
}
