/**
 * Checks the buyers of a state, for the simulator and tests.
 *
 * Invariant: a check reads the state and never changes it. Costs O(buyers).
 * Source: docs/reference/spec.md BUYER5, LIMIT1.
 */
import type { DomainState } from '../../domain.ts'

export function violationsOfBuyers({ buyers, limits, tags }: DomainState): string[] {
  const violations: string[] = []
  if (buyers.size > limits.buyersMax) violations.push('too many buyers')
  if (tags.size > limits.distinctTagsMax) violations.push('too many tags')
  const idle = [...buyers.idleSince(Number.MAX_SAFE_INTEGER)].map(({ id }) => id)
  const never = buyers.sorted().filter(({ isIdle }) => isIdle)
  if (String(idle.sort()) !== String(never.map(({ id }) => id)))
    violations.push('the idle buyers are those that never bid and are not kept')
  return violations
}
