/** Signs a subject out on every device, and leaves the sessions that they handed out. Source: docs/internals/spec.md SIGNIN8. */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'
import type { Identity, IssuedToken, Tokens } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { problemAnswer } from '../http/answers.ts'
import { identityOf, senderOf } from '../http/call-parts.ts'
import type { Call } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import {
  awaitRevoked,
  dateAfter,
  firstGroup,
  isFromBackend,
  isRevoked,
  readRevoked,
  revokedAnswer,
} from './revoked.ts'

export const tooManyRevoked = "too many subjects have revoked tokens: revoke everyone's tokens first"

/** Resolves with the response that refuses it, if any. */
export async function endSessions(
  cluster: Cluster,
  subject: SubjectId,
  by: ReturnType<typeof senderOf>,
  kind: 'devices' | 'role' = 'devices',
  caller?: Identity,
): Promise<HttpAnswer | undefined> {
  const reply = await cluster.propose(firstGroup(cluster), {
    type: 'revoke_tokens',
    subject,
    by,
    kind,
    ...(caller && isFromBackend(caller) && { isFromBackend: true }),
  })
  return reply.ok ? undefined : problemAnswer(reply.code, { detail: tooManyRevoked })
}

interface SessionsContext {
  readonly clock: Clock
  readonly cluster: Cluster
  readonly tokens: Tokens
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

/** Ends all of the caller's tokens, and issues one that expires when the caller's would have. */
export async function replaceOwnTokens(
  { clock, cluster, revoked, tokens }: SessionsContext,
  call: Call,
): Promise<IssuedToken | HttpAnswer> {
  const caller = identityOf(call)
  const subject = subjectOf(caller)
  if (isRevoked(await awaitRevoked(cluster), caller)) return revokedAnswer()
  const refusal = await endSessions(cluster, subject, senderOf(call, undefined), 'devices', caller)
  if (refusal !== undefined) return refusal

  const after = await readRevoked(cluster)
  // A revocation that came in between must end the new token too.
  if (isRevoked({ ...after, signOuts: [] }, caller)) return revokedAnswer()
  await revoked()

  const ttlSeconds = Math.max(1, Math.floor((caller.expiresAtMs - clock.nowMs()) / 1000))
  return await tokens.issue(subject, caller.roles, ttlSeconds, dateAfter(after, subject, 0), caller)
}
