/** Reads who is an independent seller. Source: docs/internals/spec.md SELLER7. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { platformId, vouchedOrigin } from '../../../protocol/office/billing/marketplace-terms.ts'
import { type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { readHouseIds } from '../../engine/access/house-ids.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { KnownStandings, Standing, Standings } from '../../engine/access/standings.ts'
import { readConsignors, readRegister } from '../billing/consignor-register.ts'

type Sellers = Omit<KnownStandings, 'houseIds'>

export const isVouched = ({ origin }: Consignor): boolean => origin === vouchedOrigin

const toStanding = (entry: Consignor): Standing => (isVouched(entry) ? 'vouched' : 'independent')

/** For jobs and mail, which have no caller. A seller who is not in the register counts as the house's. */
export async function readStanding(cluster: Cluster, sellerId: SubjectId): Promise<Standing> {
  const [entry] = await readConsignors(cluster, [sellerId])
  return entry?.inMarketplace ? toStanding(entry) : 'house'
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
    const staff = sellers.hasFee ? await cluster.read(reads.invitedStaff, {}) : []
    const others = sellers.hasFee ? await readHouseIds(cluster) : []
    // Another request has meanwhile seen a later revision, which this one must not overwrite.
    if (latest !== this.#latest) return this.catchUp(cluster)
    this.#standings.known = { ...sellers, houseIds: new Set([...staff.map(({ id }) => id), ...others]) }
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
