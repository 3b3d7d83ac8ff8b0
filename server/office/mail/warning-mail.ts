/** Turns a warning's outbox entry into a notice, and forgets the address of a warning that is given up. Source: docs/internals/spec.md WARN2. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { buildMailMessage, type MailMessage } from '../../../protocol/office/mail.ts'
import type { Cluster, OutboxEntry } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { Notifications } from '../../engine/jobs/notification-routes.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { MailLinks } from './mail-links.ts'

const kind = 'ACCOUNT_WARNING'

async function forgetWarning(cluster: Cluster, buyerId: SubjectId, position: number): Promise<void> {
  await cluster.propose(firstGroup(cluster), { type: 'forget_warning', buyerId, position })
}

/** For an ACCOUNT_WARNING entry. The notifier looks up the address at delivery. Rejects with `ClusterError`. */
export async function* prepareWarningMail(
  { cluster, groupId }: OutboxContext,
  { mailer, mailLinks }: { readonly mailer: unknown; readonly mailLinks: MailLinks },
  { atMs, position, recipient }: OutboxEntry,
  timeline: number,
): AsyncGenerator<MailMessage> {
  if (recipient === undefined) return
  // Nothing is sent later that arises while mail is off, as after a restore.
  if (mailer === undefined) return await forgetWarning(cluster, recipient, position)

  const notice = { kind, recipient, atMs, seq: position, ...mailLinks.buildFor(recipient) } as const
  yield buildMailMessage({ timeline, groupId, position }, notice)
}

/** Returns the same notifications, except that removing a warning's dead letter also removes its address from the record. */
export function forgetDroppedWarnings(cluster: Cluster, notifications: Notifications): Notifications {
  return {
    ...notifications,
    async *visitDeadLetters(decide) {
      for await (const visited of notifications.visitDeadLetters(decide)) {
        const { body, kind: letterKind } = visited.letter
        if (visited.became === 'dropped' && letterKind === kind && body !== undefined) {
          const { recipient, seq = 0 } = (JSON.parse(body) as MailMessage['event']).data
          await forgetWarning(cluster, recipient, seq)
        }
        yield visited
      }
    },
  }
}
