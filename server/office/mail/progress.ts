/** Says how the delivery of e-mail is going, whether this server's mailer delivers or another member's. */
import type { MailerStatus } from '../../../lib/mail/mailer.ts'
import type { MailProgress, Notifications } from '../../engine/jobs/notification-routes.ts'

export function readMailProgress(
  mailer: MailerStatus | undefined,
  notifications:
    | Pick<Notifications, 'countPutBackMail' | 'listRetriedMail' | 'readMailElsewhere'>
    | undefined,
): MailProgress {
  return (
    notifications?.readMailElsewhere?.() ?? {
      waiting: (mailer?.queue.countWaiting() ?? 0) + (notifications?.countPutBackMail?.() ?? 0),
      retried: notifications?.listRetriedMail?.() ?? [],
      pause: mailer?.queue.pause,
      problem: mailer?.problem,
      refusals: mailer?.refusals,
      slowSeconds: mailer?.slowSeconds,
    }
  )
}
