/**
 * Remembers the house's own people as they work, so that their listings from before the feature `own_sales` become the house's.
 *
 * Source: docs/internals/spec.md SELLER11.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import { isKnownOperator } from '../../../protocol/sales/seller-standing.ts'
import { isOutside } from '../../../protocol/user-ids.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { hasRole, type Identity } from '../../engine/auth/auth.ts'
import { operatorId, subjectOf } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'

export class OwnSellers {
  readonly #cluster: Cluster
  readonly #isProviderStaff: boolean
  /** The callers about whom the state has nothing more to learn. */
  readonly #settled = new Set<SubjectId>()

  constructor(cluster: Cluster, config: Pick<ServerConfig, 'tokenSellersAreStaff'>) {
    this.#cluster = cluster
    this.#isProviderStaff = config.tokenSellersAreStaff
    if (!this.#isProviderStaff) this.#settled.add(operatorId)
  }

  /** The caller is an operator, or one of the provider's staff. If the cluster fails, their next act tries again. */
  async note(caller: Identity): Promise<void> {
    const subject = subjectOf(caller)
    if (this.#settled.has(subject)) return

    try {
      if (await this.#remember(caller)) this.#settled.add(subject)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
    }
  }

  /** Resolves with false if the state has refused the facts. */
  async #remember(caller: Identity): Promise<boolean> {
    const groupId = firstGroup(this.#cluster)
    const { earlierSellers } = await this.#cluster.read(reads.house, { groupId })

    // A house without earlier listings needs only the provider's operators, whose guests it keeps when they leave.
    const subject = subjectOf(caller)
    if (earlierSellers === undefined && !isOutside(subject)) return true

    const isNewOperator = hasRole(caller, 'operator') && !isKnownOperator(subject, [], earlierSellers)
    const isNewProvider =
      this.#isProviderStaff && earlierSellers !== undefined && !earlierSellers.isProviderStaff
    if (!isNewOperator && !isNewProvider) return true

    const reply = await this.#cluster.propose(groupId, {
      type: 'note_own_seller',
      ...(isNewOperator && { operatorId: subject }),
      ...(isNewProvider && { isProviderStaff: true }),
    })
    return reply.ok
  }
}
