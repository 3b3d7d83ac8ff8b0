/** Signs a subject out on every device, and leaves the sessions that they handed out. Source: docs/internals/spec.md SIGNIN8. */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'
import { problemAnswer } from '../http/answers.ts'
import type { senderOf } from '../http/call-parts.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { firstGroup } from './revoked.ts'

export const tooManyRevoked = "too many subjects have revoked tokens: revoke everyone's tokens first"

/** Resolves with the response that refuses it, if any. */
export async function endSessions(
  cluster: Cluster,
  subject: SubjectId,
  by: ReturnType<typeof senderOf>,
  kind: 'devices' | 'role' = 'devices',
): Promise<HttpAnswer | undefined> {
  const reply = await cluster.propose(firstGroup(cluster), { type: 'revoke_tokens', subject, by, kind })
  return reply.ok ? undefined : problemAnswer(reply.code, { detail: tooManyRevoked })
}
