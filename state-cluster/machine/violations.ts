/**
 * Checks the invariants of a state, for the simulator and tests.
 *
 * Each domain checks its own part. Costs O(state).
 *
 * Invariant: a check changes nothing that a command could see; no violation means an empty list.
 * Source: docs/internals/design.md "What must never happen".
 */
import type { SubjectId } from '../../protocol/ids.ts'
import { hashPlain } from './core/plain.ts'
import { domains } from './registry.ts'
import { type State, stateHash, storedObjects } from './state.ts'

/** The violations in words; empty when there is none. */
export function violationsOf(state: State): string[] {
  const violations = domains.flatMap((domain) => domain.violations?.(state) ?? [])
  if (state.requests.size > state.limits.requestsMax) violations.push('too many requests are remembered')
  if (state.refusals.size > state.limits.refusalsMax) violations.push('too many refusals are remembered')
  violations.push(...outboxViolations(state), ...untouchedRows(state))
  return violations
}

/** Rows that have changed without `touch`: they would not be saved, and after a restart the replica would differ. */
function untouchedRows(state: State): string[] {
  const violations: string[] = []
  stateHash(state)
  for (const object of storedObjects(state)) {
    const { a, b } = hashPlain(object.rowKind(), [object.rowKey(), object.rowValue()])
    if (a !== object.laneA || b !== object.laneB)
      violations.push(`row ${object.rowKey()} of kind ${object.rowKind()} has changed without \`touch\``)
  }
  return violations
}

/** Checks that replaceable entries are unique per recipient and auction, and within the recipient's limit. */
function outboxViolations({ limits, outbox }: State): string[] {
  const violations: string[] = []
  const keys = new Set<string>()
  const counts = new Map<SubjectId, number>()
  let size = 0
  for (const block of outbox.blocks())
    for (const record of block.records) {
      if (record === undefined) continue
      size++
      if (record.isGone) violations.push(`${record.number} waits, and is gone`)
      const { kind, recipient, auctionId } = record
      if (recipient === undefined || !outbox.isReplaceable(kind)) continue
      const key = `${kind} ${recipient} ${auctionId}`
      if (keys.has(key)) violations.push(`${key} waits twice`)
      keys.add(key)
      counts.set(recipient, (counts.get(recipient) ?? 0) + 1)
      if (!outbox.waitingFor(recipient).includes(record)) violations.push(`${key} is not known by recipient`)
    }
  if (size !== outbox.size) violations.push('the outbox is not as long as it says')
  for (const [recipient, count] of counts) {
    if (count > limits.outboxPerSubjectMax) violations.push(`${count} entries wait for ${recipient}`)
    if (count !== outbox.waitingFor(recipient).length)
      violations.push(`more is known than waits for ${recipient}`)
  }
  return violations
}
