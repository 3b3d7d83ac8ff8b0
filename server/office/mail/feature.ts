/** The routes of e-mail and dead letters, and the jobs that queue closing reminders and notices of matching auctions. */

import type { ServerId } from '../../../protocol/ids.ts'
import type { Engine, Job } from '../../engine/feature.ts'
import { notificationHandlers } from '../../engine/jobs/notification-routes.ts'
import { remindWatchers } from './closing-reminders.ts'
import { queueDueMatches } from './interest-notices.ts'
import { reachHandlers } from './reach-routes.ts'
import { RetryAllMail } from './retry-all.ts'
import { mailHandlers } from './routes.ts'
import { testMailHandlers } from './test-mail.ts'
import { forgetDroppedWarnings } from './warning-mail.ts'

type Context = Engine & Parameters<typeof mailHandlers>[0] & ConstructorParameters<typeof RetryAllMail>[0]

function createMailHandlers(context: Context) {
  const retryAll = new RetryAllMail(context)
  const deadLetters = retryAll.guarded && forgetDroppedWarnings(context.cluster, retryAll.guarded)
  return { ...notificationHandlers(deadLetters), ...mailHandlers(context, retryAll) }
}

function startJob(
  job: typeof remindWatchers,
  { clock, config, directCluster: cluster, faults, readAuctionTime: nowMs, released }: Engine,
): void {
  const serverId = config.serverId as ServerId
  void job({ cluster, clock, nowMs, serverId, fault: faults.reportBackground }, released)
}

export const mail = {
  routes: [createMailHandlers, testMailHandlers, reachHandlers],
  /** `hasMailer` resolves once a mail server is configured, which can be after the start. */
  jobs: (context: Engine & { readonly hasMailer: Promise<void> }): Job[] => [
    {
      start() {
        const canDeliver = context.notifications?.demoInbox ? Promise.resolve() : context.hasMailer
        void canDeliver.then(() => startJob(remindWatchers, context))
      },
    },
    // Push needs no mail server.
    { start: () => startJob(queueDueMatches, context) },
  ],
} as const
