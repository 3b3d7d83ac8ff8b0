/** Reads the facts that decide whose a sale is. Source: docs/internals/spec.md SELLER8, SELLER11. */

import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { describeEntry, platformId } from '../../../protocol/office/billing/marketplace-terms.ts'
import {
  decideStanding,
  isKnownOperator,
  type ListedAs,
  type Listing,
  type SellerStanding,
} from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { chooseListedAs } from '../../engine/access/listed-as.ts'
import { findStanding } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs } from '../../engine/auth/caller.ts'
import type { KnownSellers, Standings } from '../../engine/auth/standings.ts'
import { readConsignors, readRegister } from './consignor-register.ts'

type Reader = Pick<Cluster, 'groups' | 'read'>
type Register = Pick<KnownSellers, 'findEntry' | 'hasFee'>

export const isVouched = (entry: Consignor | undefined): boolean => describeEntry(entry) === 'vouched'

function describeRegister(entries: readonly Consignor[]): Register {
  const sellers = new Map(
    entries.filter((one) => one.inMarketplace).map((one) => [one.id, describeEntry(one)]),
  )
  return { hasFee: sellers.has(platformId), findEntry: (id) => sellers.get(id) }
}

async function readOwnPeople(cluster: Reader): Promise<Omit<KnownSellers, keyof Register>> {
  const [{ earlierSellers }, tokenHolders, staff, former] = await Promise.all([
    cluster.read(reads.house, { groupId: firstGroup(cluster) }),
    cluster.read(reads.operatorIds, {}),
    cluster.read(reads.invitedStaff, {}),
    cluster.read(reads.formerStaff, {}),
  ])
  const isInvited = (id: SubjectId): boolean => staff.some((one) => one.id === id)

  return {
    trustsEarlier: earlierSellers?.isTrusted === true,
    isOperator: (id) => isKnownOperator(id, tokenHolders, earlierSellers),
    isInvited,
    wasInvited: (id) => isInvited(id) || former.some(([one]) => one === id),
  }
}

/** The facts that concern these entries of the register, which must include the platform's. Rejects with `ClusterError`. */
export async function readSellerFacts(cluster: Reader, entries: readonly Consignor[]): Promise<KnownSellers> {
  return { ...describeRegister(entries), ...(await readOwnPeople(cluster)) }
}

/** For work that has no caller, such as a card charge. Rejects with `ClusterError`. */
export async function readSellerStanding(cluster: Reader, listing: Listing): Promise<SellerStanding> {
  if (listing.listedAs === 'house') return 'house'
  const entries = await readConsignors(cluster, [listing.sellerId, platformId])
  return decideStanding(await readSellerFacts(cluster, entries), listing)
}

/** Whose the caller's copy of a sale is. `undefined` if that is as unknown as the original's. Rejects with `ClusterError`. */
export async function readCopyOwner(
  cluster: Reader,
  caller: Identity,
  sale: Listing,
): Promise<ListedAs | undefined> {
  const standing = await readSellerStanding(cluster, sale)
  if (standing === 'house') return 'house'
  if (actsAs(caller, sale.sellerId)) return chooseListedAs(caller)
  return standing === 'unknown' ? undefined : 'independent'
}

/** Finds a sale or a single item. A book outlives its sale, and a sale may have no book yet. Rejects with `ClusterError`. */
export async function readListing(cluster: Reader, homeId: string): Promise<Listing | undefined> {
  return (
    (await cluster.read(reads.sale, { saleId: homeId as SaleId })) ??
    (await cluster.read(reads.auction, { auctionId: homeId as AuctionId })) ??
    (await cluster.read(reads.billingBook, { bookId: homeId })).book
  )
}

/** Whether staff of a listing count as the house's: in its own listing with any token, and anywhere if invited. Rejects with `ClusterError`. */
export async function isColleagueIn(
  cluster: Reader,
  staff: Identity,
  listing: Listing | undefined,
): Promise<boolean> {
  if (listing !== undefined && findStanding(staff, listing) === 'house') return true
  return (await cluster.read(reads.invitedStaff, {})).some(({ id }) => actsAs(staff, id))
}

/** Keeps a server's `Standings` up to date. It reads the register again only after a seller's entry has changed. */
export class StandingsReader {
  readonly #standings: Standings
  readonly #directCluster: Cluster
  #latest: { readonly revision: number; readonly register: Promise<Register> } | undefined

  constructor(standings: Standings, directCluster: Cluster) {
    this.#standings = standings
    this.#directCluster = directCluster
  }

  /** Pass the request's own cluster, so that a live read runs again when a standing changes. Rejects with `ClusterError`. */
  async catchUp(cluster: Cluster): Promise<void> {
    const [page, people] = await Promise.all([
      cluster.read(reads.consignorPage, { groupId: firstGroup(cluster), limit: 0 }),
      readOwnPeople(cluster),
    ])
    const revision = page.sellersRevision ?? page.revision
    if (this.#latest?.revision !== revision) this.#latest = { revision, register: this.#load(revision) }

    const latest = this.#latest
    const register = await latest.register
    // Another request has meanwhile seen a later revision, which this one must not overwrite.
    if (latest !== this.#latest) return this.catchUp(cluster)
    this.#standings.known = { ...register, ...people }
  }

  async #load(revision: number): Promise<Register> {
    try {
      return describeRegister(revision === 0 ? [] : await readRegister(this.#directCluster))
    } catch (error) {
      this.#latest = undefined
      throw error
    }
  }
}
