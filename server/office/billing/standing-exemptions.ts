/**
 * Tax exemptions that carry into later sales. An intent takes each decision to every group, also after a crash.
 *
 * Source: docs/internals/spec.md EXEMPT1, EXEMPT2.
 */
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, type Command, type Rejected, reads } from '../../../state-cluster/index.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, invalid } from '../../engine/http/call-parts.ts'
import type { Handlers } from '../../engine/http/route.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { deriveIntentId, type Intents, retryAfterIncident } from '../intents.ts'

type Decisions = Extract<Command, { type: 'set_standing_exemptions' }>['decisions']

interface ExemptionWork {
  readonly personId: SubjectId
  readonly decisions: Decisions
  readonly refusal?: Rejected | undefined
}

interface ExemptionContext {
  readonly cluster: Cluster
  readonly intents: Intents
  readonly readAuctionTime: () => number
}

async function sendDecisions(
  cluster: Cluster,
  { id, mergedIds }: ResolvedPerson,
  decisions: Decisions,
): Promise<Rejected | undefined> {
  for (const groupId of cluster.groups)
    for (const personId of [id, ...mergedIds]) {
      const reply = await cluster.propose(groupId, { type: 'set_standing_exemptions', personId, decisions })
      retryAfterIncident(reply)
      if (!reply.ok) return reply
    }
  return undefined
}

/** Gives a merged person the latest decisions about any of their records. Idempotent. */
export async function mergeExemptions(cluster: Cluster, person: ResolvedPerson): Promise<void> {
  for (const personId of [person.id, ...person.mergedIds]) {
    const decisions = await cluster.read(reads.standingExemptions, { personId })
    if (decisions.length > 0) await sendDecisions(cluster, person, decisions)
  }
}

export function exemptionHandlers({ cluster, intents, readAuctionTime }: ExemptionContext) {
  const job = intents.define<ExemptionWork>('set_exemption', {
    async step(work) {
      const refusal = await sendDecisions(
        cluster,
        await resolvePerson(cluster, work.personId),
        work.decisions,
      )
      return { state: { ...work, refusal }, isDone: true }
    },
    // The next decision about the person makes the groups agree again.
    abandon: (work) => ({ state: { ...work, refusal: { ok: false, code: 'state_changed' } }, isDone: true }),
    concerns: ({ personId }) => ({ personId }),
  })

  return {
    async setStandingExemption(call, { bidderId: personId, taxExempt: isExempt }, book) {
      if (isPractice(book.id)) return invalid('a practice sale cannot change the tax in other sales')
      const paddle = await call.cluster.read(reads.paddle, { saleId: book.id as SaleId, bidderId: personId })
      if (paddle === undefined)
        return problemAnswer('not_admitted', { detail: 'this person has no paddle in the sale' })

      // A decision must outrank the earlier ones even if this server's clock is behind.
      const [latest] = await call.cluster.read(reads.standingExemptions, { personId })
      const rank = Math.max(Math.floor(readAuctionTime()), (latest?.rank ?? 0) + 1)
      const { operator, requestId, subject } = actorOf(call)
      const scope = operator ? {} : { sellerId: book.sellerId }

      const intentId = deriveIntentId('set_exemption', subject, requestId)
      const done = await job.run(intentId, { personId, decisions: [{ ...scope, isExempt, rank }] })
      if (done.refusal !== undefined) return rejectionAnswer(done.refusal)
      if (done.personId !== personId || done.decisions[0]?.isExempt !== isExempt)
        return problemAnswer('duplicate_request_differs')
      return jsonAnswer(200, { bidderId: personId, taxExempt: isExempt, ...scope })
    },
  } satisfies Partial<Handlers>
}
