/**
 * Finds the people whom the target of an operation can name. A caller gets no lookup among people whom they may not see.
 *
 * Source: docs/internals/spec.md NAMED1, NAMED2.
 */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import type { MatchedPerson } from '../../../protocol/values/named-person.ts'
import type { PersonDescription } from '../../../protocol/values/person-description.ts'
import { type Cluster, type PersonView, reads, type SaleView } from '../../../state-cluster/index.ts'
import { readHouseIds } from '../../engine/access/house-ids.ts'
import { hasIdOfStaff, may } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { PersonLookup, PersonLookups } from '../../engine/access/rules.ts'
import type { Call } from '../../engine/http/route.ts'
import {
  describeSeller,
  readAccountEvents,
  readBookIdsOf,
  readHeldPaddles,
  readOwnBids,
} from '../directory/account-use.ts'
import { readConsignors } from '../directory/consignor-register.ts'
import { readPeople } from '../directory/contacts.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { countSales } from '../directory/seller-lots.ts'
import { readStaffNames } from '../directory/staff-names.ts'
import { fits } from './fits-description.ts'
import { readColleagues } from './sign-in/staff-access.ts'

const peoplePerRead = 500

const toMatch = ({ id, name }: Pick<PersonView, 'id' | 'name'>): MatchedPerson => ({ id, name })

/** A token needs no record, so somebody can bid, buy, consign and sell without one. */
async function hasTakenPart(cluster: Cluster, id: SubjectId): Promise<boolean> {
  const person = await resolvePerson(cluster, id)
  return (
    (await readHeldPaddles(cluster, person)).length > 0 ||
    (await readBookIdsOf(cluster, person)).length > 0 ||
    (await readConsignors(cluster, [id])).length > 0 ||
    (await countSales(cluster, id)) > 0 ||
    !(await readOwnBids(cluster, id).next()).done ||
    !(await readAccountEvents(cluster, id).next()).done
  )
}

async function findBuyer(cluster: Cluster, id: SubjectId): Promise<MatchedPerson | undefined> {
  const [person] = await readPeople(cluster, [id], true)
  if (person !== undefined)
    return person.isRetained ? { id } : { id: person.mergedInto ?? id, name: person.name }

  const isErased = await cluster.read(reads.isErased, { groupId: firstGroup(cluster), buyerId: id })
  return isErased || (await hasTakenPart(cluster, id)) ? { id } : undefined
}

async function searchBuyers(cluster: Cluster, description: PersonDescription): Promise<MatchedPerson[]> {
  const { field, value } = description
  if (field === 'email') {
    const claimants = await cluster.read(reads.peopleByEmail, { email: value })
    return claimants.filter(({ id }) => findRehearsalOf(id) === undefined).map(toMatch)
  }

  const pages = await readPages((after?: SubjectId) =>
    cluster.read(reads.searchPeople, { query: value, limit: peoplePerRead, ...(after && { after }) }),
  )
  return pages.flatMap(({ people }) => people.filter((one) => fits(description, one)).map(toMatch))
}

/** Searches the people whose details remain for an unpaid purchase. A match has no name, because some of these details are shown to nobody. */
async function searchErased(cluster: Cluster, description: PersonDescription): Promise<MatchedPerson[]> {
  const pages = await readPages(async (after?: SubjectId) => {
    const ids = await cluster.read(reads.retainedBuyers, { limit: peoplePerRead, ...(after && { after }) })
    const next = ids[peoplePerRead - 1]
    return { people: await readPeople(cluster, ids, true), ...(next && { next }) }
  })
  return pages.flatMap(({ people }) =>
    people.filter((one) => fits(description, one)).map(({ id }) => ({ id })),
  )
}

/** An erased person who still owes money has tokens and stored details, so they match if nobody else does. */
async function searchAllBuyers(cluster: Cluster, description: PersonDescription): Promise<MatchedPerson[]> {
  const present = await searchBuyers(cluster, description)
  return present.length > 0 ? present : searchErased(cluster, description)
}

function lookUpBuyers({ cluster, identity }: Call): PersonLookup | undefined {
  if (!may(identity, 'people.block')) return undefined
  return {
    findById: (id) => findBuyer(cluster, id),
    search: (description) => searchAllBuyers(cluster, description),
  }
}

function lookUpStaff(call: Call, sale?: SaleView): PersonLookup {
  return {
    async findById(id) {
      const member = (await readColleagues(call)).find((one) => one.id === id)
      if (member !== undefined) return toMatch(member)

      const hasJob = sale !== undefined && hasIdOfStaff(describeSeller(id), sale)
      const hasLeft = may(call.identity, 'staff.manage') && (await readStaffNames(call.cluster)).has(id)
      return hasJob || hasLeft ? { id } : undefined
    },
    search: async (description) =>
      (await readColleagues(call)).filter((member) => fits(description, member)).map(toMatch),
  }
}

export const personLookups: PersonLookups = {
  buyers: (call) => lookUpBuyers(call),
  staff: (call) => lookUpStaff(call),
  'sale-staff': (call, _, sale) => lookUpStaff(call, sale as SaleView),

  // A block on an id that matches nobody can be lifted, but does not hide the owner of an address from a new block.
  blocks(call, body) {
    const { cluster } = call
    const buyers = lookUpBuyers(call)
    if (buyers === undefined || (body as HttpBodyOf<'blockBidder'>).blocked !== false) return buyers

    async function findBlocked(id: SubjectId): Promise<MatchedPerson | undefined> {
      const block = await cluster.read(reads.block, { groupId: firstGroup(cluster), bidderId: id })
      return block && { id }
    }
    return { ...buyers, findById: async (id) => (await buyers.findById(id)) ?? findBlocked(id) }
  },

  everybody(call) {
    const staff = lookUpStaff(call)
    const buyers = lookUpBuyers(call)
    const findOperator = async (id: SubjectId): Promise<MatchedPerson | undefined> =>
      (await readHouseIds(call.cluster)).includes(id) ? { id } : undefined

    return (
      buyers && {
        findById: async (id) => (await staff.findById(id)) ?? (await buyers.findById(id)) ?? findOperator(id),
        search: async (description) => [
          ...(await staff.search(description)),
          ...(await buyers.search(description)),
        ],
      }
    )
  },
}
