/**
 * HTTP handlers for the deployment-wide list of bidders who are blocked from all sales.
 *
 * Every Raft group has a copy of the list, and the copies converge to that of the first group. Retrying a
 * request after an error is safe.
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md PADDLE5.
 */

import { randomUUID } from 'node:crypto'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import type { BlocksBody } from '../../../../protocol/sales/sale-answers.ts'
import { decodeUserId } from '../../../../protocol/user-ids.ts'
import { readDescription } from '../../../../protocol/values/person-description.ts'
import { type Cluster, type Rejected, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { nobodyMatches } from '../../../engine/dispatch/named-people.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid, propose, requestOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { pickContact, readPeople } from '../../directory/contacts.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { previewBlock } from './block-preview.ts'

/**
 * Rounds in which a bidder's block is copied from the first group to the others. More are needed only while other
 * operators change the same bidder; the request then gets `overloaded`.
 */
const roundsMax = 8

export function blockHandlers(cluster: Cluster): Pick<Handlers, 'blockBidder' | 'listBlocked'> {
  return {
    blockBidder: (call, body) => blockBidder(cluster, call, body),
    listBlocked: (call) => listBlocked(call.cluster, call),
  }
}

/** Blocks or unblocks a bidder. The first Raft group decides the outcome and records the audit event. */
async function blockBidder(
  cluster: Cluster,
  call: Call,
  { bidderId, blocked = true, dryRun, reason }: HttpBodyOf<'blockBidder'>,
): Promise<HttpAnswer> {
  if (blocked && findRehearsalOf(bidderId) !== undefined)
    return invalid('bidderId is a guest of a practice sale: block their paddle there instead')
  const matched = call.target?.matched
  const answer = { bidderId, ...(matched && { matched }), blocked }
  if (dryRun) return jsonAnswer(200, { ...answer, preview: await previewBlock(call, bidderId) })

  const liftsNothing = !blocked && matched === undefined
  if (liftsNothing && readDescription(decodeUserId(bidderId)) !== undefined) return nobodyMatches()

  const subject = subjectOf(identityOf(call))
  const reply = await propose(cluster, cluster.groups[0] ?? 0, {
    type: 'block_bidder',
    subject,
    ...requestOf(call),
    bidderId,
    isBlocked: blocked,
    isAct: !liftsNothing,
    ...(reason !== undefined && { reason }),
  })
  if (!reply.ok) return rejectionAnswer(reply)
  const refusal =
    (await followFirst(cluster, subject, bidderId)) ??
    (blocked ? undefined : await unblockMergedIds(cluster, subject, bidderId))
  return refusal ?? jsonAnswer(200, answer)
}

/** Release 0.6.0 could store a block under an id that was merged away. */
async function unblockMergedIds(
  cluster: Cluster,
  subject: SubjectId,
  personId: SubjectId,
): Promise<HttpAnswer | undefined> {
  const { mergedIds } = await resolvePerson(cluster, personId)
  for (const bidderId of mergedIds) {
    const reply = await propose(cluster, cluster.groups[0] ?? 0, {
      type: 'block_bidder',
      subject,
      requestId: randomUUID() as RequestId,
      bidderId,
      isBlocked: false,
      isAct: false,
    })
    const refusal = reply.ok ? await followFirst(cluster, subject, bidderId) : rejectionAnswer(reply)
    if (refusal !== undefined) return refusal
  }
  return undefined
}

/**
 * Copies the first group's entry to the others. It checks again after each round, so that the later of two
 * concurrent changes notices any difference.
 */
async function followFirst(
  cluster: Cluster,
  subject: SubjectId,
  bidderId: SubjectId,
): Promise<HttpAnswer | undefined> {
  for (let round = 0; round < roundsMax; round += 1) {
    const blocks = await Promise.all(
      cluster.groups.map((groupId) => cluster.read(reads.block, { groupId, bidderId })),
    )
    const [first] = blocks
    const isBlocked = first !== undefined
    const behind = cluster.groups.filter((_, at) => (blocks[at] !== undefined) !== isBlocked)
    if (behind.length === 0) return undefined
    const command = {
      type: 'block_bidder',
      subject,
      bidderId,
      isBlocked,
      isAct: false,
      ...(first?.reason !== undefined && { reason: first.reason }),
    } as const
    const replies = await Promise.all(
      behind.map((groupId) =>
        propose(cluster, groupId, { ...command, requestId: randomUUID() as RequestId }),
      ),
    )
    const refused = replies.find((reply): reply is Rejected => !reply.ok)
    if (refused !== undefined) return rejectionAnswer(refused)
  }
  return problemAnswer('overloaded', { detail: 'another request is changing this bidder; try again' })
}

async function listBlocked(
  cluster: Cluster,
  { query: { after, limit } }: Call<HttpQueryOf<'blocks'>>,
): Promise<HttpAnswer> {
  const page = await cluster.read(reads.blockedBidders, {
    limit,
    ...(after !== undefined && { after: after as SubjectId }),
  })
  const last = page.blocked.length === limit ? page.blocked.at(-1) : undefined
  const ids = page.blocked.map(({ bidderId }) => bidderId)
  const people = new Map((await readPeople(cluster, ids)).map((person) => [person.id, person]))
  const unnamed = ids.filter((id) => !people.has(id))
  const areErased = await Promise.all(
    unnamed.map((buyerId) => cluster.read(reads.isErased, { groupId: firstGroup(cluster), buyerId })),
  )
  const withoutRecord = new Set(unnamed.filter((_, at) => !areErased[at]))

  const answer: BlocksBody = {
    blocked: page.blocked.map(({ sinceMs: since, ...block }) => ({
      ...block,
      ...pickContact(people.get(block.bidderId)),
      since,
      ...(withoutRecord.has(block.bidderId) && { hasNoRecord: true }),
    })),
    ...(last !== undefined && { next: last.bidderId }),
  }
  return jsonAnswer(200, answer)
}
