/** Chooses the failure of texts that staff must hear of. Source: docs/internals/spec.md SMS12. */
import { findShownCause, type TextFailure } from '../../../lib/texts/twilio.ts'

/** The day by which carriers count, as `2027-01-31`. */
const formatCarrierDay = (ms: number): string =>
  new Date(ms).toLocaleDateString('sv', { timeZone: 'America/Los_Angeles' })

/** A cap lasts for the rest of the carrier's day, even though texts to other carriers get through. */
export function findTextProblem<Failure extends TextFailure & { readonly atMs: number }>(
  { failures, problem }: { readonly failures: readonly Failure[]; readonly problem?: Failure },
  nowMs: number,
): Failure | undefined {
  const capped = failures.findLast((failure) => findShownCause(failure) === 'carrier_cap')
  const isCapped = capped !== undefined && formatCarrierDay(capped.atMs) >= formatCarrierDay(nowMs)
  return problem ?? (isCapped ? capped : undefined)
}
