/** Warns staff of bidders who may bid on their own goods. Refusing such a bidder would tell anybody who consigns. */
import { chunk } from 'es-toolkit'
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { ListedPerson } from '../../../protocol/office/guests.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { readRegister } from '../directory/consignor-register.ts'
import { type Directory, entriesPerRead } from '../directory/directory.ts'
import { findHiddenConsignors } from './consignor-scope.ts'

async function findConsignorsAt(cluster: Cluster, addresses: ReadonlySet<string>): Promise<PersonView[]> {
  const found: PersonView[] = []
  for (const consignors of chunk(await readRegister(cluster), entriesPerRead)) {
    const people = await cluster.read(reads.people, { ids: consignors.map(({ id }) => id) })
    found.push(...people.filter(({ email }) => email !== undefined && addresses.has(email)))
  }
  return found
}

/** Marks the people who have the address of one of the sale's consignors, if the caller may see that consignor. */
export async function markConsignors(
  { caller, cluster, sale }: Directory,
  people: ListedPerson[],
): Promise<ListedPerson[]> {
  if (sale === undefined || !may(caller, 'statements.read', sale)) return people

  // A match is rare, so the lots are searched only after one.
  const matches = await findConsignorsAt(cluster, new Set(people.flatMap(({ email }) => email ?? [])))
  if (matches.length === 0) return people
  const { book } = await cluster.read(reads.billingBook, { bookId: sale.id })
  if (book === undefined) return people

  const pages = await readPages((after?: string) =>
    cluster.read(reads.namedConsignors, { bookId: sale.id, ...(after && { after }) }),
  )
  const named = pages.flatMap(({ ids }) => ids)
  const hidden = await findHiddenConsignors(cluster, caller, book, named)
  const shown = matches.filter(({ id }) => named.includes(id) && !hidden.has(id))

  return people.map((person) => {
    const consignor = shown.find(({ email }) => email === person.email)
    return consignor === undefined ? person : { ...person, matchingConsignor: consignor.name }
  })
}
