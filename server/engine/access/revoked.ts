/**
 * Checks against the committed revocations, for requests that issue a token.
 *
 * Ordinary requests use the server's cached list, which can be up to a second old. That is not enough here, because a
 * token issued in that second would be newer than the revocation and outlive it. So a handler notes the time, commits a
 * command, reads the revocations, and dates the new token to the noted time. A revocation is then either visible to the
 * read or later than the new token.
 */
import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, featureNameOf, type RevokedTokens, reads } from '../../../state-cluster/index.ts'
import { endedSessionMessage, type Identity, isEndedSession } from '../auth/auth.ts'
import { problemAnswer } from '../http/answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'

export const firstGroup = (cluster: Pick<Cluster, 'groups'>): GroupId => cluster.groups[0] ?? (0 as GroupId)

/** Includes every revocation that precedes the last command this server got a reply to. */
export async function readRevoked(cluster: Cluster): Promise<RevokedTokens> {
  return (await cluster.read(reads.house, { groupId: firstGroup(cluster) })).revoked
}

/** For handlers without a command of their own: waits for revocations that are still being committed. */
export async function awaitRevoked(cluster: Cluster): Promise<RevokedTokens> {
  // Changes nothing, because no buyer has this id.
  await cluster.propose(firstGroup(cluster), { type: 'note_bidder', buyerId: 'ext:' as SubjectId })
  return await readRevoked(cluster)
}

/** Whether a credential of this subject, issued at this time, is revoked. */
export function isRevoked(
  { allUntilMs, subjects }: RevokedTokens,
  { subject, issuedAtMs }: { readonly subject: SubjectId; readonly issuedAtMs: number },
): boolean {
  const untilMs = Math.max(allUntilMs, subjects.find(([one]) => one === subject)?.[1] ?? 0)
  return untilMs > 0 && issuedAtMs <= untilMs
}

export const revokedAnswer = (): HttpAnswer =>
  problemAnswer('token_invalid', { detail: 'the token was revoked' })

/** The time until which a buyer's sessions are ended, or 0. It is as fresh as `readRevoked`. */
export async function readTokensValidAfter(cluster: Cluster, buyerId: SubjectId): Promise<number> {
  const { features } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  const isKept = features.some((feature) => featureNameOf(feature) === 'people')
  return isKept ? await cluster.read(reads.tokensValidAfter, { buyerId }) : 0
}

/** Refuses a token that the first verification of its buyer's address has ended. */
export async function refuseEndedSession(
  cluster: Cluster,
  identity: Identity,
): Promise<HttpAnswer | undefined> {
  return isEndedSession(identity, await readTokensValidAfter(cluster, identity.subject))
    ? problemAnswer('token_invalid', { detail: endedSessionMessage })
    : undefined
}
