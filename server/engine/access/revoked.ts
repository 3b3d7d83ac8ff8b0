/**
 * Checks against the committed revocations, for requests that issue a token.
 *
 * Ordinary requests use the server's cached list, which can be up to a second old. That is not enough here, because a
 * token issued in that second would be newer than the revocation and outlive it. So a handler notes the time, commits a
 * command, reads the revocations, and dates the new token to the noted time. A revocation is then either visible to the
 * read or later than the new token.
 */
import { type GroupId, invitedPrefix, type SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type RevokedTokens, reads } from '../../../state-cluster/engine.ts'
import { endedSessionMessage, type Identity, isEndedSession } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { findNewestSerial, type Sponsor } from '../auth/sign-outs.ts'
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

/** The time up to which the subject's tokens are ended, or 0. A change of role spares the subject's unused sign-in link. */
function findCutoff(revoked: RevokedTokens, subject: SubjectId, isOwnLink = false): number {
  const { allUntilMs, signOuts = [], subjects } = revoked
  const own = signOuts.filter((one) => one.subject === subject && !(isOwnLink && one.kind === 'role'))
  return Math.max(
    allUntilMs,
    subjects.find(([one]) => one === subject)?.[1] ?? 0,
    ...own.map(({ atMs }) => atMs),
  )
}

/** Whether a credential of this subject, issued at this time, is revoked. */
export function isRevoked(
  revoked: RevokedTokens,
  { subject, issuedAtMs }: { readonly subject: string; readonly issuedAtMs: number },
  isOwnLink = false,
): boolean {
  const untilMs = findCutoff(revoked, subject, isOwnLink)
  return untilMs > 0 && issuedAtMs <= untilMs
}

/** The time for a token that must outlive what is revoked so far. It adds 2 ms, because a token's time may be read back one lower. */
export const dateAfter = (revoked: RevokedTokens, subject: SubjectId, startedMs: number): number =>
  Math.max(startedMs, findCutoff(revoked, subject) + 2)

/** Only invited staff can be removed. Tokens that other operators issue are for programs, and outlive their issuer's. */
export const toSponsor = (revoked: RevokedTokens, id: SubjectId): Sponsor | undefined =>
  id.startsWith(invitedPrefix) ? { id, seen: findNewestSerial(revoked) } : undefined

/** A backend sponsors every token that it issues, so that revoking a leaked backend's token ends those too. */
export const toBackendSponsor = (revoked: RevokedTokens, backend: Identity): Sponsor => ({
  id: subjectOf(backend),
  seen: findNewestSerial(revoked),
  issuedAtMs: backend.issuedAtMs,
})

/** Only invited staff and backends are sponsors, and no backend has the id of invited staff. Renewals and device links keep the sponsor. */
export const isFromBackend = ({ sponsor }: Identity): boolean =>
  sponsor !== undefined && !sponsor.id.startsWith(invitedPrefix)

/** A field for the commands that save a buyer's webhook, so that the webhook stops when the backend is revoked. */
export function nameBackend(identity: Identity | undefined): {
  readonly backend?: { readonly id: SubjectId; readonly issuedAtMs: number }
} {
  const sponsor = identity?.sponsor
  if (sponsor?.issuedAtMs === undefined) return {}
  return { backend: { id: sponsor.id, issuedAtMs: Math.floor(sponsor.issuedAtMs) } }
}

export { invitedPrefix } from '../../../protocol/ids.ts'

export const revokedAnswer = (): HttpAnswer =>
  problemAnswer('token_invalid', { detail: 'the token was revoked' })

/** The time until which a buyer's sessions are ended, or 0. It is as fresh as `readRevoked`. */
export async function readTokensValidAfter(cluster: Cluster, buyerId: SubjectId): Promise<number> {
  return await cluster.read(reads.tokensValidAfter, { buyerId })
}

/** Refuses a token that a first verification, or a correction of its buyer's address or number, has ended. */
export async function refuseEndedSession(
  cluster: Cluster,
  identity: Identity,
): Promise<HttpAnswer | undefined> {
  const { way } = identity
  const buyerId = subjectOf(identity)
  const person = way && (await cluster.read(reads.person, { buyerId }))
  const ended = person ?? { tokensValidAfterMs: await readTokensValidAfter(cluster, buyerId) }
  return isEndedSession(identity, ended)
    ? problemAnswer('token_invalid', { detail: endedSessionMessage })
    : undefined
}
