/** Queues the message that a caller asks for, once for each idempotency key. Source: docs/internals/spec.md OUTBOX9. */
import type { Command, Reply } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { identityOf, propose, requestOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'

type Mail = Omit<Extract<Command, { readonly type: 'queue_mail' }>, 'type'>

/** Rejects with `ClusterError`. */
export async function requestMail(call: Call, mail: Mail): Promise<Reply> {
  const { cluster } = call
  const command: Command = (await isFeatureOn(cluster, 'site_backends'))
    ? { type: 'request_mail', subject: subjectOf(identityOf(call)), ...requestOf(call), ...mail }
    : // Fallback for release 0.13.0
      { type: 'queue_mail', ...mail }
  return await propose(cluster, firstGroup(cluster), command)
}
