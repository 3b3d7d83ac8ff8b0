/**
 * Takes the e-mail address and phone number of erased people off their invoices. The name and postal address stay for the legal period.
 *
 * Source: docs/internals/spec.md PERSON10.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'

/** Call it when a person is erased, and when an invoice to them is written. */
export function followErasure({ buyers, erased, group, recipients }: DomainState, personId: SubjectId): void {
  // The oldest erasures are not in the list of erased people, but left a removed record in the first group.
  const isErased = erased.has(personId) || buyers.get(buyers.resolve(personId))?.isRemoved === true
  if (isErased && group.has('named_acts')) recipients.dropContact(personId)
}

/** Applies the rule to the people who were erased before its feature was on. */
export function followEarlierErasures(state: DomainState): void {
  for (const personId of state.recipients.listPeople()) followErasure(state, personId)
}
