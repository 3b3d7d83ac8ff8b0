/** Plans the door's correction of a guest's details. Source: docs/internals/spec.md GUEST1. */

import { pick, pickBy } from 'es-toolkit'
import type { SaleId } from '../../../../protocol/ids.ts'
import { checkGuest, isStandIn } from '../../../../protocol/office/same-guest.ts'
import { belongsTo } from '../../../../protocol/sales/practice.ts'
import type { Command, PersonView } from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { invalid } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { listNewPhone } from '../../directory/account-use.ts'
import type { Texts } from '../../texts/texts.ts'
import { refuseCorrection } from '../policy.ts'
import { isRecovery } from './recovery.ts'

const fields = ['name', 'email', 'phone'] as const
type Details = Partial<Record<(typeof fields)[number] | 'table', string>>

export interface Correction {
  /** Absent if nothing differs. */
  readonly command?: Extract<Command, { readonly type: 'change_buyer' }>
  /** The command takes the record from whoever has signed in to it. */
  readonly recovers?: true
}

/** Returns the correction, or its refusal. */
export async function planCorrection(
  call: Call,
  texts: Texts,
  saleId: SaleId,
  person: PersonView,
  given: Details,
): Promise<Correction | HttpAnswer> {
  const checked = checkGuest({ ...pickBy(given, Boolean), name: given.name ?? person.name })
  if (!checked.ok) return invalid(`${checked.field} ${checked.fault}`)
  const wanted = { email: '', phone: '', ...checked.guest }
  const changed = fields.filter((field) => field in given && wanted[field] !== (person[field] ?? ''))
  // The table belongs to the sale, so the door can change it for any guest.
  const seating = 'table' in given ? { seat: { saleId, table: wanted.table ?? '' } } : undefined
  if (!belongsTo(person.id, saleId) && (changed.length > 0 || seating !== undefined))
    return invalid(
      'this guest has a real account, which a practice sale does not change: check them in as listed',
    )
  if (changed.length === 0)
    return seating ? { command: { type: 'change_buyer', buyerId: person.id, ...seating } } : {}
  const changes: Details = pick(wanted, changed)
  const command = {
    type: 'change_buyer',
    buyerId: person.id,
    ...changes,
    ...seating,
    // A placeholder's postal address is its host's.
    ...(isStandIn(person.name) && !isStandIn(wanted.name) && person.postalAddress && { postalAddress: '' }),
    ...(changes.email && { vouchFor: changes.email }),
    ...(await listNewPhone(call.cluster, person, changes.phone)),
  } as const
  if (may(call.identity, 'people.manage')) return { command }
  if (await isRecovery(call, texts, person, changes)) return { command, recovers: true }

  const { addedBy } = person
  return (
    (await refuseCorrection(call, person, changes)) ?? {
      command: { ...command, ...(addedBy && { onlyIfAddedBy: addedBy }) },
    }
  )
}
