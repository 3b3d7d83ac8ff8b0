/** Remembers the details that a check-in replaces, and brings them back when it is undone. Source: docs/internals/spec.md GUEST13. */

import type { SaleId } from '../../../../protocol/ids.ts'
import type { PreviewItem } from '../../../../protocol/office/billing/previews.ts'
import { isStandIn } from '../../../../protocol/office/same-guest.ts'
import { type Cluster, type Command, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { isAccountInUse } from '../../directory/account-use.ts'

type ChangeBuyer = Extract<Command, { readonly type: 'change_buyer' }>
type Detail = NonNullable<ChangeBuyer['doorChange']>['details'][number]
type Field = Detail['field']

interface Restoration {
  readonly restored: readonly Detail[]
  /** `undefined` if the check-in changed nothing. */
  readonly command: ChangeBuyer | undefined
}

const fields: readonly Field[] = ['name', 'email', 'phone', 'postalAddress', 'table']

function readField(person: PersonView, saleId: SaleId, field: Field): string {
  if (field !== 'table') return person[field] ?? ''
  return person.seats?.find((seat) => seat.saleId === saleId)?.table ?? ''
}

/** Adds what the correction replaces to it. A second correction of an arrived guest keeps the details from before the first. */
export async function withEarlierDetails(
  cluster: Cluster,
  saleId: SaleId,
  person: PersonView,
  correction: ChangeBuyer,
): Promise<ChangeBuyer> {
  const known = await cluster.read(reads.doorChange, { buyerId: person.id, saleId })

  const details = fields.flatMap((field): Detail[] => {
    const present = readField(person, saleId, field)
    const after = (field === 'table' ? correction.seat?.table : correction[field]) ?? present
    const wasConfirmed = field === 'email' && present !== '' && person.emailStatus !== 'unverified'
    const first = known.find((one) => one.field === field && one.after === present) ?? {
      field,
      before: present,
      ...(wasConfirmed && { wasConfirmed }),
    }
    return first.before === after ? [] : [{ ...first, after }]
  })
  return { ...correction, doorChange: { saleId, details } }
}

/**
 * The record has become the new person's own if they have signed in with the new address, or if they were only a placeholder and
 * have used their account. The earlier address would then give it to somebody else.
 */
async function isTakenOver(
  cluster: Cluster,
  person: PersonView,
  changed: readonly Detail[],
): Promise<boolean> {
  if (person.emailStatus === 'verified' && changed.some(({ field }) => field === 'email')) return true
  if (person.mobile?.status === 'verified' && changed.some(({ field }) => field === 'phone')) return true
  const wasPlaceholder = changed.some(({ before, field }) => field === 'name' && isStandIn(before))
  return wasPlaceholder && (await isAccountInUse(cluster, person))
}

/** Both the preview and the undo follow this plan. A detail that somebody has changed since the check-in stays. */
export async function planRestoration(
  cluster: Cluster,
  saleId: SaleId,
  person: PersonView,
): Promise<Restoration> {
  const known = await cluster.read(reads.doorChange, { buyerId: person.id, saleId })
  if (known.length === 0) return { restored: [], command: undefined }

  const changed = known.filter(({ after, field }) => readField(person, saleId, field) === after)
  const restored = (await isTakenOver(cluster, person, changed)) ? [] : changed
  const { table, ...details }: Partial<Record<Field, string>> = Object.fromEntries(
    restored.map(({ before, field }) => [field, before]),
  )
  const confirmed = restored.find(({ wasConfirmed }) => wasConfirmed)
  const command: ChangeBuyer = {
    type: 'change_buyer',
    buyerId: person.id,
    ...details,
    ...(table !== undefined && { seat: { saleId, table } }),
    ...(confirmed && { vouchFor: confirmed.before }),
    keepsVerified: true,
    doorChange: { saleId, details: [] },
  }
  return { restored, command }
}

export const describeRestored = ({ id }: PersonView, { after, before, field }: Detail): PreviewItem => ({
  kind: field,
  effect: 'restored',
  bidderId: id,
  ...(after !== '' && { title: after }),
  ...(before !== '' && { restoredTo: before }),
})
