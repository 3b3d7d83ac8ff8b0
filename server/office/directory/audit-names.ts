/**
 * Looks up the names that the audit viewer shows beside ids. No event holds them, so an erasure removes them.
 *
 * Source: docs/internals/spec.md AUDIT6.
 */
import { uniq } from 'es-toolkit'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import type { AuditNames } from '../../../protocol/ledger/answers.ts'
import { reads } from '../../../state-cluster/office.ts'
import { may } from '../../engine/access/policy.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import type { Call } from '../../engine/http/route.ts'
import type { AuditDirectory } from '../../engine/ledger/newest-events.ts'
import { readConsignors } from './consignor-register.ts'
import { findErased, readPeople } from './contacts.ts'
import { resolvePerson } from './resolved-person.ts'
import { readStaffNames } from './staff-names.ts'

export const auditDirectory: AuditDirectory = {
  listIds: async ({ cluster }, id) => (await resolvePerson(cluster, id)).ids,

  async readNames(call, named) {
    // An act on a paddle has the object `SALE/NUMBER`.
    const ids = uniq(named.map((id) => id.split('/')[0])).filter(isId)
    const sales = await describeSales(call, ids)

    const isOfSale = (id: string): boolean => sales.some(({ ids }) => ids.includes(id))
    return { sales, people: await namePeople(call, ids.filter((id) => !isOfSale(id)) as SubjectId[]) }
  },
}

async function describeSales(
  { cluster, identity }: Call,
  ids: readonly string[],
): Promise<AuditNames['sales']> {
  const sales: AuditNames['sales'][number][] = []
  for (const bookId of uniq(ids.map(findHomeId))) {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    if (book === undefined) continue

    const isHidden = book.isDraft && !may(identity, 'sale.read', book)
    sales.push({
      ids: ids.filter((id) => findHomeId(id) === bookId),
      currency: book.currency,
      ...(!isHidden && { title: book.title }),
    })
  }
  return sales
}

/** All staff are named, so that the viewer can offer them. An auditor gets no other names, as in reports. */
async function namePeople(
  { cluster, identity }: Call,
  ids: readonly SubjectId[],
): Promise<AuditNames['people']> {
  const names = await readStaffNames(cluster)
  const others = may(identity, 'people.manage') ? ids.filter((id) => !names.has(id)) : []

  for (const consignor of await readConsignors(cluster, others))
    if (consignor.names[0] !== undefined) names.set(consignor.id, consignor.names[0])
  for (const { id, name } of await readPeople(cluster, others)) names.set(id, name)

  const erased = await findErased(
    cluster,
    others.filter((id) => !names.has(id)),
  )
  return [
    ...[...names].map(([id, name]) => ({ id, name })),
    ...[...erased].map((id) => ({ id, isErased: true as const })),
  ]
}
