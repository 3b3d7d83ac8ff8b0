/** The one answer, for codes and invitations, to whether an address signs in. Source: docs/internals/spec.md WAY1. */
import type { PersonView } from '../../../../state-cluster/index.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import type { Call } from '../../../engine/http/route.ts'

/** Whether an e-mail address needs the record's own token. Closed numbers lead to no record at all. */
export function isClosedTo(
  { texts }: { readonly texts: { readonly isOn: boolean } },
  { identity }: Call,
  person: PersonView,
  address: string,
): boolean {
  if (actsAs(identity, person.id) || address !== person.email) return false
  // Once the site has turned texts off, a proven number is no way in, and must not lock its owner out.
  if (!texts.isOn && person.mobile?.status === 'verified') return false
  return person.closedWays?.includes('email') === true
}
