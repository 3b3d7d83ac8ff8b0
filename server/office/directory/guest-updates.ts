/**
 * Adds and corrects the details of guests from a later list. An empty cell removes nothing, and a verified address or number stays.
 *
 * Source: docs/reference/protocol.md, "People".
 */

import { pick } from 'es-toolkit'
import type { Guest, GuestResult } from '../../../protocol/office/guests.ts'
import { isSamePhone, orderedNameKey, seatFields } from '../../../protocol/office/same-guest.ts'
import { wantsTexts } from '../../../protocol/office/text-kinds.ts'
import { belongsTo } from '../../../protocol/sales/practice.ts'
import { type Cluster, type Command, type PersonView, reads } from '../../../state-cluster/index.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import type { Directory, Person } from './directory.ts'
import { refuseStep, type Step } from './import-plan.ts'

/** The rule of `PATCH /buyers/:id`. It gives `undefined` if this seller may change the person's details. */
export type RefuseEdit = (
  cluster: Cluster,
  seller: Identity,
  person: PersonView,
  changes: Pick<Guest, 'email'> & { readonly texts?: false },
) => Promise<unknown>

export interface UpdateOptions {
  readonly update: boolean
  readonly refuseEdit: RefuseEdit
}

export type ChangeBuyer = Extract<Command, { readonly type: 'change_buyer' }>
type Change = NonNullable<GuestResult['changes']>[number]

const contactFields = ['name', 'email', 'phone', 'postalAddress'] as const
const fieldNames: Partial<Record<Change['field'], string>> = {
  email: 'e-mail address',
  phone: 'phone number',
  postalAddress: 'postal address',
}
const listFields = (changes: readonly Change[]): string =>
  changes.map(({ field }) => fieldNames[field] ?? field).join(', ')

function listChanges(fields: readonly Change['field'][], stored: Partial<Guest>, guest: Guest): Change[] {
  return fields.flatMap((field) => {
    const before = stored[field]
    const after = guest[field]
    if (after === undefined || after === before) return []
    if (before === undefined) return { field, after }
    const isSame =
      field === 'name'
        ? orderedNameKey(before) === orderedNameKey(after)
        : field === 'phone' && isSamePhone(before, after)
    return isSame ? [] : { field, before, after }
  })
}

/** The contact details that may change. The step is told about the others. */
async function planContact(
  directory: Directory,
  step: Step,
  person: Person,
  { refuseEdit, update }: UpdateOptions,
): Promise<Change[]> {
  const { caller, cluster, isOperator } = directory
  const { details, guest } = step
  let changes = listChanges(contactFields, person, guest)
  // A number that has no recorded choice would get texts at the next invitation.
  if (guest.refusesTexts && person.phone !== undefined && person.mobile === undefined)
    changes.push({ field: 'phone', before: person.phone, after: '' })
  if (changes.length === 0) return []
  if (step.isOneOfSeveral && update) {
    refuseStep(step, 'several guests have this name: add the paddle number to say who this is')
    return []
  }
  if (changes[0]?.field === 'name' && (!step.isRenamed || person.emailStatus === 'verified')) {
    details.push(
      `already registered as ${person.name}: if this is someone else, import them without the e-mail address`,
    )
    return []
  }
  if (person.emailStatus === 'verified' && changes.some(({ field }) => field === 'email')) {
    details.push('keeps the e-mail address that they have verified')
    changes = changes.filter(({ field }) => field !== 'email')
  }
  if (person.mobile?.status === 'verified' && changes.some(({ field }) => field === 'phone')) {
    details.push('keeps the phone number that they have verified')
    changes = changes.filter(({ field }) => field !== 'phone')
  }
  if (isOperator || changes.length === 0) return changes
  const record = await cluster.read(reads.person, { buyerId: person.id })
  const wanted = Object.fromEntries(changes.map(({ after, field }) => [field, after]))
  if (record !== undefined && (await refuseEdit(cluster, caller, record, wanted)) === undefined)
    return changes
  details.push(`differs in details that only the guest or an operator can change: ${listFields(changes)}`)
  return []
}

/** A seller ends only the texts of somebody who is already in their sale. */
async function planEndOfTexts(
  { caller, cluster, isOperator }: Directory,
  step: Step,
  { refuseEdit, update }: UpdateOptions,
): Promise<void> {
  const { details, guest, outcome, person } = step
  if (!guest.refusesTexts || !wantsTexts(person) || outcome === 'refused') return
  if (!isOperator && outcome !== 'unchanged') return

  const record = person && (await cluster.read(reads.person, { buyerId: person.id }))
  if (record && (await refuseEdit(cluster, caller, record, { texts: false })) !== undefined) {
    details.push('still gets texts, which only the guest or an operator can turn off')
    return
  }

  details.push(update ? 'gets no more texts' : 'still gets texts, because stored details stay as they are')
  step.endsTexts = update
  if (update && outcome === 'unchanged') step.outcome = 'updated'
}

/** Completes the step with its `changes`, and with the details that `buildUpdate` saves. */
export async function planUpdate(directory: Directory, step: Step, options: UpdateOptions): Promise<void> {
  const { details, guest, outcome, person, repeats } = step
  if (outcome === 'refused' || repeats !== undefined) return
  if (person !== undefined && !belongsTo(person.id, directory.sale?.id)) {
    details.push('has a real account, which a practice sale does not change')
    return
  }
  const contact = person === undefined ? [] : await planContact(directory, step, person, options)
  await planEndOfTexts(directory, step, options)
  const seat = listChanges(seatFields, directory.findSeat(person?.seats), guest)
  const all = [...contact, ...seat]
  if (all.length === 0 || step.outcome === 'refused') return
  const changes = outcome === 'unchanged' ? all : contact
  step.saved = all.filter((change) => options.update || !changes.includes(change)).map(({ field }) => field)
  if (changes.length === 0) return
  step.changes = changes
  if (!options.update)
    details.push(`differs from the stored details, which stay as they are: ${listFields(changes)}`)
  else if (outcome === 'unchanged') step.outcome = 'updated'
}

export function buildUpdate(
  { caller, isOperator, sale }: Directory,
  { guest, outcome, person, saved = [] }: Step,
): ChangeBuyer | undefined {
  if (person === undefined || saved.length === 0 || outcome === 'refused') return undefined
  const given: Partial<Guest> = pick({ phone: '', ...guest }, saved)
  const contact = pick(given, contactFields)
  const seat = pick(given, seatFields)
  return {
    type: 'change_buyer',
    buyerId: person.id,
    ...contact,
    ...(contact.email !== undefined && { vouchFor: contact.email, keepsVerified: true }),
    ...(Object.keys(contact).length > 0 && !isOperator && { onlyIfAddedBy: subjectOf(caller) }),
    ...(Object.keys(seat).length > 0 && { seat: { ...seat, ...(sale && { saleId: sale.id }) } }),
  }
}
