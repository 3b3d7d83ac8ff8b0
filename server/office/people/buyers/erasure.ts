/**
 * Erases a person in up to two steps.
 *
 * The first step removes the account and ends all contact. If the person may owe something, or is owed as a consignor, it sets the name and contact details
 * aside. The second step erases those once nothing is owed. Responses check the debts themselves, so they never show details that
 * only wait for the next pass of `ErasureSweeper`.
 */

import type { CancelTimer, Clock } from '../../../../lib/runtime/clock.ts'
import type { BuyerProfileBody } from '../../../../protocol/http/page-answers.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import {
  type Cluster,
  ClusterError,
  type PersonView,
  type Reply,
  reads,
} from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import type { Call } from '../../../engine/http/route.ts'
import { endLinks } from '../../billing/paddle-links.ts'
import { readCardsOf, saveCard } from '../../billing/provider-payments.ts'
import { readJoinedSales } from '../../directory/account-use.ts'
import { forgetConsignor } from '../../directory/consignor-register.ts'
import { type DebtSources, findDebts, hasUnpaid } from '../../directory/debts.ts'
import { type ResolvedPerson, resolvePerson } from '../../directory/resolved-person.ts'
import { eraseMentions } from './mentions.ts'

const sweepEveryMs = 60_000
const buyersPerRead = 100

/** Stops a person from bidding in every group, or lets them bid again. Rejects with `ClusterError`. */
export async function noteErased(cluster: Cluster, personId: SubjectId, isErased: boolean): Promise<void> {
  for (const buyerId of (await resolvePerson(cluster, personId)).ids)
    for (const groupId of cluster.groups)
      if (isErased || (await cluster.read(reads.isErased, { groupId, buyerId })))
        await cluster.propose(groupId, { type: 'note_erased', buyerId, isErased })
}

type ErasureContext = Pick<DebtSources, 'orderDesk'> & Parameters<typeof endLinks>[0]

/** Ends the person's links, and removes them from other guests' records and from practice sales. */
async function eraseTraces(context: ErasureContext, call: Call, person: PersonView): Promise<void> {
  const { cluster } = call
  const copyIds = await cluster.read(reads.practiceCopies, { personId: person.id })
  for (const id of [person.id, ...copyIds]) {
    const resolved = await resolvePerson(cluster, id)
    await endLinks(context, call, resolved)
    // Anybody can register under any name, and must not be able to edit a guest list that way.
    if (person.addedBy !== undefined || person.seats !== undefined || person.emailStatus === 'verified')
      for (const sale of await readJoinedSales(cluster, resolved))
        await eraseMentions(cluster, { ...person, id }, sale.id)
    const saleId = findRehearsalOf(id)
    if (saleId === undefined) continue
    await noteErased(cluster, id, true)
    for (const groupId of cluster.groups.toReversed())
      await cluster.propose(groupId, { type: 'discard_guests', saleId, guestId: id })
  }
}

/** Says what an erasure would leave of a person. Rejects with `ClusterError`. */
export async function previewErasure(
  sources: DebtSources,
  person: ResolvedPerson,
): Promise<NonNullable<BuyerProfileBody['erasure']>> {
  const { cluster } = sources
  const preview = { hasUnpaid: hasUnpaid(await findDebts(sources, person)) }

  const times = await Promise.all(
    cluster.groups.map((groupId) =>
      cluster.read(reads.recipientKeptUntil, { groupId, personIds: person.ids }),
    ),
  )
  const invoicesUntil = Math.max(...times)
  return invoicesUntil === 0 ? preview : { ...preview, invoicesUntil }
}

/** Rejects with `ClusterError`. */
export async function erasePerson(
  context: ErasureContext,
  call: Call,
  erased: ResolvedPerson,
): Promise<Reply> {
  const buyerId = erased.id
  const { cluster } = call
  const sources = { cluster, orderDesk: context.orderDesk }
  const groupId = firstGroup(cluster)
  // This comes first, so that no bid can arrive after the debts were counted.
  if ((await cluster.read(reads.buyer, { buyerId })) !== undefined) await noteErased(cluster, buyerId, true)
  const person = await cluster.read(reads.person, { buyerId })
  if (person !== undefined) await eraseTraces(context, call, person)
  const debts = await findDebts(sources, erased)
  const retains = debts.mayOwe
  // Staff can read a consignor's name, so it must not depend on `mayOwe`.
  if (!hasUnpaid(debts)) await forgetConsignor(cluster, erased)
  for (const [saleId] of await readCardsOf(cluster, erased))
    for (const id of erased.ids) await saveCard(cluster, saleId, id, undefined)
  return cluster.propose(groupId, { type: 'remove_buyer', buyerId, ...(retains && { retainsDetails: true }) })
}

interface SweeperContext extends DebtSources {
  readonly clock: Clock
  readonly fault: (error: unknown, where: string) => void
}

/** Finishes the erasures of people who no longer owe anything. Every server runs one; the command is idempotent. */
export class ErasureSweeper {
  readonly #context: SweeperContext
  #cancel: CancelTimer = () => undefined
  #isStopped = false

  constructor(context: SweeperContext) {
    this.#context = context
  }

  start(): void {
    if (this.#isStopped) return
    this.#cancel = this.#context.clock.setTimer(sweepEveryMs, () => {
      void this.#sweep()
        .catch((error: unknown) => {
          // The next pass retries what the cluster could not do.
          if (!(error instanceof ClusterError)) this.#context.fault(error, 'erasure')
        })
        .then(() => this.start())
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel()
  }

  async #sweep(): Promise<void> {
    const { cluster } = this.#context
    for (let from = {}; ;) {
      const ids = await cluster.read(reads.retainedBuyers, { limit: buyersPerRead, ...from })
      for (const buyerId of ids) {
        if (this.#isStopped) return
        const person = await resolvePerson(cluster, buyerId)
        const debts = await findDebts(this.#context, person)
        if (!hasUnpaid(debts)) await forgetConsignor(cluster, person)
        if (!debts.mayOwe) await cluster.propose(firstGroup(cluster), { type: 'finish_erasure', buyerId })
      }
      if (ids.length < buyersPerRead) return
      from = { after: ids.at(-1) }
    }
  }
}
