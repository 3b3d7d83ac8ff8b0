/** Decides which of a guest's details the door may correct. Source: docs/reference/spec.md GUEST1. */
import { pick, pickBy } from 'es-toolkit'
import type { SaleId } from '../../../../protocol/ids.ts'
import { checkGuest } from '../../../../protocol/same-guest.ts'
import type { Command, PersonView } from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { isAccountInUse } from '../../directory/account-use.ts'
import { isUsedElsewhere } from '../sign-in/sign-in-links.ts'

const fields = ['name', 'email', 'phone'] as const
type Details = Partial<Record<(typeof fields)[number] | 'table', string>>

/** Returns the command, a refusal, or `undefined` if nothing differs. */
export async function planCorrection(
  call: Call,
  saleId: SaleId,
  person: PersonView,
  given: Details,
): Promise<Extract<Command, { readonly type: 'change_buyer' }> | HttpAnswer | undefined> {
  const checked = checkGuest({ ...pickBy(given, Boolean), name: given.name ?? person.name })
  if (!checked.ok) return invalid(`${checked.field} ${checked.fault}`)
  const wanted = { email: '', phone: '', ...checked.guest }
  const changed = fields.filter((field) => field in given && wanted[field] !== (person[field] ?? ''))
  // The table belongs to the sale, so the door can change it for any guest.
  const seating = 'table' in given ? { seat: { saleId, table: wanted.table ?? '' } } : undefined
  if (changed.length === 0) return seating && { type: 'change_buyer', buyerId: person.id, ...seating }
  const changes: Details = pick(wanted, changed)
  const command = {
    type: 'change_buyer',
    buyerId: person.id,
    ...changes,
    ...seating,
    ...(changes.email && { vouchFor: changes.email }),
  } as const
  if (may(call.identity, 'people.manage')) return command
  if (person.addedBy !== undefined && !(await isClaimed(call, person, changes)))
    return { ...command, onlyIfAddedBy: person.addedBy }
  return problemAnswer('role_missing', {
    detail:
      'this account or its shared paddle is in use, so only the guest or an operator can change these details',
  })
}

/** A new address would hand over the account, so a bid or a saved card locks it too. */
async function isClaimed(call: Call, person: PersonView, { email }: Details): Promise<boolean> {
  return (
    person.tokensValidAfterMs > 0 ||
    (email !== undefined && (await isAccountInUse(call.cluster, person))) ||
    (await isUsedElsewhere(call.cluster, identityOf(call).subject, person.id))
  )
}
