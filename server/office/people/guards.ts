/** Resolves the people whom a request names, in its path or its body, before a handler runs. */
import type { Permission } from '../../../protocol/http/permissions.ts'
import { isId, type SaleId } from '../../../protocol/ids.ts'
import { reads } from '../../../state-cluster/index.ts'
import { decideOnOwner, type Guard, type Guards, idOf, notTheOwner } from '../../engine/access/guards.ts'
import type { FindStoredId } from '../../engine/access/rules.ts'
import { hasRole } from '../../engine/auth/auth.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { type ResolvedPerson, resolveCaller, resolvePerson } from '../directory/resolved-person.ts'
import { admitStaffOfGuest } from './policy.ts'

declare module '../../engine/http/route.ts' {
  interface Resources {
    readonly person: ResolvedPerson
    readonly 'person-billing': ResolvedPerson
  }
}

/** The permissions that a sale's standing gives its staff over its guests, whatever their own standing is. */
const overGuests: readonly Permission[] = ['people.edit', 'people.sign-in']

const guardPerson =
  (refusal: () => HttpAnswer): Guard<ResolvedPerson> =>
  (call, operation) => {
    const decision = decideOnOwner(call, operation, refusal)
    if ('status' in decision) {
      const mayBeStaff = overGuests.includes(operation.permission) && hasRole(call.identity, 'seller')
      return mayBeStaff && isId(idOf(call)) ? admitStaffOfGuest(call, operation.permission) : decision
    }

    // Thousands of guests read their own records at each reconnect, so that costs no further read.
    const { isGranted, ownerId = '' } = decision
    if (!isGranted && operation.method === 'GET')
      return { ...decision, resource: resolveCaller(identityOf(call)) }
    return resolvePerson(call.cluster, ownerId).then((resource) => ({ ...decision, resource }))
  }

export const personGuards: Partial<Guards> = {
  person: guardPerson(notTheOwner),
  'person-billing': guardPerson(() => problemAnswer('not_found')),
}

/**
 * An id that was merged away names its person. It stays as it is in a sale where it has a paddle, because that sale knows of the
 * merge, and may still keep an invoice or a deposit under the id.
 */
export const findStoredId: FindStoredId = async ({ cluster }, id, homeId) => {
  const person = await resolvePerson(cluster, id)
  if (person.id === id || homeId === undefined) return person.id

  const paddle = await cluster.read(reads.paddle, { saleId: findHomeId(homeId) as SaleId, bidderId: id })
  return paddle === undefined ? person.id : id
}
