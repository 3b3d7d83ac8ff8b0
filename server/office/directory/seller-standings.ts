/** Reads who is an independent seller. Source: docs/internals/spec.md SELLER8. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { platformId, vouchedOrigin } from '../../../protocol/office/billing/marketplace-terms.ts'
import { type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { readHouseIds } from '../../engine/access/house-ids.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { KnownStandings, Standing, Standings } from '../../engine/auth/standings.ts'
import { readConsignors, readRegister } from './consignor-register.ts'

type Reader = Pick<Cluster, 'groups' | 'read'>
type Sellers = Omit<KnownStandings, 'houseIds'>

export const isVouched = ({ origin }: Consignor): boolean => origin === vouchedOrigin

const toStanding = (entry: Consignor): Standing => (isVouched(entry) ? 'vouched' : 'independent')

async function readOwnIds(cluster: Reader): Promise<Set<SubjectId>> {
  const staff = await cluster.read(reads.invitedStaff, {})
  return new Set([...staff.map(({ id }) => id), ...(await readHouseIds(cluster))])
}

/** For work that has no caller, such as a card charge. Rejects with `ClusterError`. */
export async function readStanding(cluster: Reader, sellerId: SubjectId): Promise<Standing> {
  const entries = (await readConsignors(cluster, [sellerId, platformId])).filter((one) => one.inMarketplace)
  const own = entries.find(({ id }) => id === sellerId)
  if (own !== undefined) return toStanding(own)

  const hasFee = entries.length > 0
  if (!hasFee) return 'house'
  return (await readOwnIds(cluster)).has(sellerId) ? 'house' : 'independent'
}

async function readSellers(cluster: Cluster): Promise<Sellers> {
  const entries = (await readRegister(cluster)).filter(({ inMarketplace }) => inMarketplace)
  return {
    registered: new Map(entries.map((entry) => [entry.id, toStanding(entry)])),
    hasFee: entries.some(({ id }) => id === platformId),
  }
}

/** Keeps a server's `Standings` up to date. While nothing changes, that costs one small read, or four under a fee. */
export class StandingsReader {
  readonly #standings: Standings
  readonly #directCluster: Cluster
  #latest: { readonly revision: number; readonly sellers: Promise<Sellers> } | undefined

  constructor(standings: Standings, directCluster: Cluster) {
    this.#standings = standings
    this.#directCluster = directCluster
  }

  /** Pass the request's own cluster, so that a live read runs again when a standing changes. Rejects with `ClusterError`. */
  async catchUp(cluster: Cluster): Promise<void> {
    const page = await cluster.read(reads.consignorPage, { groupId: firstGroup(cluster), limit: 0 })
    const revision = page.sellersRevision ?? page.revision
    if (this.#latest?.revision !== revision) this.#latest = { revision, sellers: this.#load(revision) }

    const latest = this.#latest
    const sellers = await latest.sellers
    const houseIds = sellers.hasFee ? await readOwnIds(cluster) : new Set<SubjectId>()
    // Another request has meanwhile seen a later revision, which this one must not overwrite.
    if (latest !== this.#latest) return this.catchUp(cluster)
    this.#standings.known = { ...sellers, houseIds }
  }

  async #load(revision: number): Promise<Sellers> {
    if (revision === 0) return { registered: new Map(), hasFee: false }
    try {
      return await readSellers(this.#directCluster)
    } catch (error) {
      this.#latest = undefined
      throw error
    }
  }
}
