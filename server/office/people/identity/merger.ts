/**
 * Merges two records of one person across all Raft groups, as a recorded intent that also finishes after a crash.
 *
 *     records ──► sales ──► done ─ ─ (once every server knows, as an intent of its own) ─ ─► late ──► sales ──► done
 *
 * The first group decides the direction, and every later step reads it from there. So concurrent merges agree.
 * Source: docs/internals/spec.md PERSON4, PERSON5.
 */

import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { type Cluster, ClusterError, type Rejected, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import { issueReplacements, withBilledPayers } from '../../billing/mail-invoices.ts'
import { linkPaddles } from '../../billing/paddle-links.ts'
import { mergeExemptions } from '../../billing/standing-exemptions.ts'
import { readHeldPaddles } from '../../directory/account-use.ts'
import type { WarningRequest } from '../../directory/account-warnings.ts'
import { readConsignors, saveConsignor } from '../../directory/consignor-register.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { deriveStepRequest, type IntentJob, type Intents, retryAfterIncident } from '../../intents.ts'
import { type BarrierContext, MergeBarrier } from './merge-barrier.ts'
import type { MergePlan } from './merge-plan.ts'

/** The stage that merges the records, by the name that stored intents and earlier releases use. */
const recordsStage = 'alias'

export interface MergerContext extends BarrierContext {
  readonly intents: Intents
}

/** `needsInvoice` is decided beforehand, so that an invoice which the merge credits is replaced even after a crash. */
type Paddle = readonly [SaleId, mergedId: SubjectId, needsInvoice: boolean]

interface Merge extends MergePlan {
  readonly actor: SubjectId
  readonly warns?: WarningRequest
  readonly stage: typeof recordsStage | 'late' | 'sales'
  /** The paddles of merged ids that are still to be joined. */
  readonly left: readonly Paddle[]
  /** Set in the stage `sales` of the late pass, for which no request waits. */
  readonly isLate?: boolean
  readonly refusal?: Rejected['code']
  readonly problems: Readonly<Record<string, string>>
}

async function needsInvoice(
  cluster: Cluster,
  bookId: SaleId,
  bidderId: SubjectId,
  intoId: SubjectId,
): Promise<boolean> {
  const { amount } = await cluster.read(reads.linkPreview, { bookId, bidderId, intoId, isMerge: true })
  const payerIds = await withBilledPayers(cluster, bookId, [bidderId, intoId])
  const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds })
  return amount > 0 && accounts.some(({ invoices }) => invoices.length > 0)
}

export class Merger {
  readonly #context: MergerContext
  readonly #barrier: MergeBarrier
  readonly #job: IntentJob<Merge>

  constructor(context: MergerContext) {
    this.#context = context
    this.#barrier = new MergeBarrier(context)
    this.#job = context.intents.define<Merge>('merge_people', {
      step: async (merge, id) => {
        const state = await (merge.stage === 'sales' ? this.#joinNextSale(merge) : this.#begin(merge, id))
        return { state, isDone: state.left.length === 0 }
      },
      // Each sale is merged whole, and merging the two records again takes up the rest.
      abandon: (merge) => ({ state: { ...merge, left: [], refusal: 'state_changed' }, isDone: true }),
      concerns: ({ intoId }) => ({ personId: intoId }),
    })
  }

  /** Idempotent. `problems` has the reason for each sale that refused. Rejects with `ClusterError`. */
  async merge(
    plan: MergePlan,
    actor: SubjectId,
    warns?: WarningRequest,
  ): Promise<Pick<Merge, 'problems' | 'refusal'>> {
    const outcome = await this.#job.run(newRequestId(), {
      ...plan,
      actor,
      ...(warns && { warns }),
      stage: recordsStage,
      left: [],
      problems: {},
    })
    await this.#context.revoked()
    return outcome
  }

  async #begin(merge: Merge, id: string): Promise<Merge> {
    const { cluster } = this.#context
    const { fromId, intoId, prefersFrom, stage, warns } = merge
    if (stage === 'late') await this.#waitForServers(merge)
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'merge_records',
      fromId,
      intoId,
      prefersFrom,
      ...(warns && { warns }),
    })
    if (!reply.ok) return { ...merge, refusal: reply.code }
    if (stage === recordsStage)
      await this.#job.start(deriveStepRequest(id, 'late'), { ...merge, stage: 'late' })
    await Promise.all(cluster.groups.map((groupId) => cluster.readBarrier?.(groupId)))
    const person = await resolvePerson(cluster, intoId)
    const { id: personId, mergedIds } = person
    for (const mergedId of mergedIds) await this.#moveBlock(mergedId, personId, merge.actor)
    await mergeExemptions(cluster, person)

    const left: Paddle[] = []
    const held = await readHeldPaddles(cluster, person)
    for (const { bidderId, paddle, sale } of held.sort((one, other) => other.sale.madeMs - one.sale.madeMs)) {
      // The late pass is only for paddles that the first one did not see.
      const isJoined = stage === 'late' && [paddle.bidderId, ...(paddle.partnerIds ?? [])].includes(personId)
      if (bidderId === personId || isJoined) continue
      left.push([sale.id, bidderId, await needsInvoice(cluster, sale.id, bidderId, personId)])
    }

    for (const consignor of await readConsignors(cluster, mergedIds)) {
      if (consignor.mergedInto === personId) continue
      const saved = await saveConsignor(cluster, {
        ...consignor,
        mergedInto: personId,
        version: consignor.version + 1,
      })
      if (!saved.ok && saved.code === 'state_changed')
        throw new ClusterError('overloaded', 'the consignor was changed meanwhile')
    }
    return { ...merge, stage: 'sales', left, isLate: stage === 'late' }
  }

  /** A concurrent merge may have chosen the other direction. */
  async #waitForServers({ fromId, intoId }: Merge): Promise<void> {
    const person = await resolvePerson(this.#context.cluster, intoId)
    for (const id of [fromId, intoId]) if (id !== person.id) await this.#barrier.wait(id)
  }

  /** Nobody escapes a block by merging. The first group's entry of the merged id goes last, so an interrupted move is repeated. */
  async #moveBlock(mergedId: SubjectId, personId: SubjectId, subject: SubjectId): Promise<void> {
    const { cluster } = this.#context
    const block = await cluster.read(reads.block, { groupId: firstGroup(cluster), bidderId: mergedId })
    if (block === undefined) return
    const command = {
      type: 'block_bidder',
      subject,
      isAct: false,
      ...(block.reason !== undefined && { reason: block.reason }),
    } as const
    for (const groupId of cluster.groups.toReversed())
      for (const bidderId of [personId, mergedId]) {
        const reply = await cluster.propose(groupId, {
          ...command,
          requestId: newRequestId(),
          bidderId,
          isBlocked: bidderId === personId,
        })
        retryAfterIncident(reply)
      }
  }

  async #joinNextSale(merge: Merge): Promise<Merge> {
    const { cluster } = this.#context
    const [next, ...left] = merge.left
    if (next === undefined) return merge
    const [bookId, bidderId, isInvoiced] = next
    const { id: intoId } = await resolvePerson(cluster, bidderId)
    const reply = await linkPaddles(cluster, {
      subject: merge.actor,
      requestId: newRequestId(),
      operator: true,
      bookId,
      bidderId,
      intoId,
      isMerge: true,
      reason: 'Two records of one person were merged',
      ...(merge.prefersFrom && bidderId === merge.fromId && { keepsNumber: true }),
    })
    // The first pass tells the caller which sale is held up. The late pass stays unfinished until it can join that sale.
    if (merge.isLate) retryAfterIncident(reply)
    if (!reply.ok) return { ...merge, left, problems: { ...merge.problems, [bookId]: reply.code } }
    // The charges have gone to the partner's bill, if the person shares one.
    for (const payerId of isInvoiced ? await withBilledPayers(cluster, bookId, [intoId]) : [])
      await issueReplacements(this.#context, bookId, { payerId, by: merge.actor })
    return { ...merge, left }
  }
}
