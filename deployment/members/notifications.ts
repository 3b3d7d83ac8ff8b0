/**
 * Connects a member's notifier to those of the other members.
 *
 * Without a queue, one member delivers the whole outbox (deliverer.ts), and all keep the dead letters and the log of
 * attempts. With a queue, every member publishes its own entries and delivers from the queue, as the separate roles do.
 * Source: docs/internals/spec.md MEMBERS10, MEMBERS11, MEMBERS13.
 */

import type { Drill } from '../../lib/runtime/drill.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { ServerConfig, ServerOptions } from '../../server/index.ts'
import {
  type ByHandParts,
  type NotifierParts,
  type RunningNotifier,
  visitDeadLetters,
} from '../../services/notifier/index.ts'
import { toldSchema } from '../alarms/alarm-mail.ts'
import type { SharedAlarms } from '../alarms/readiness-alarms.ts'
import { deadlines } from '../process/settings.ts'
import { SharedDeadLetters } from './dead-letters.ts'
import { Deliverer, electEveryMs } from './deliverer.ts'
import { judgeMembers } from './health.ts'
import { checkHealthEveryMs, HealthMail } from './health-mail.ts'
import { loopService } from './link.ts'
import { listOthersUp } from './majority.ts'
import type { RunningMember } from './running-member.ts'
import type { MemberConfig } from './settings.ts'
import { DeliverersMail, SharedQuota } from './shared-mail.ts'
import type { SharedSettings } from './shared-settings.ts'

const shareEveryMs = 1_000
const fetchLettersEveryMs = 5_000
/** How long a start or an operator waits for another member's dead letters, and how long the background job does. */
const briefWaitMs = 3_000
const longWaitMs = 60_000
/** Lines of the attempt log that wait to be copied to the other members. Further ones stay on this member alone. */
const uncopiedAttemptsMax = 20_000

type Notifications = NonNullable<ServerOptions['notifications']>

interface SingleServerParts {
  readonly notifications: Notifications
  readonly byHand: ByHandParts
  readonly config: { readonly member: MemberConfig; readonly server: ServerConfig }
  readonly drill: Drill
}

export class MemberNotifications {
  readonly #deliverer: Deliverer
  readonly #member: RunningMember
  readonly #settings: SharedSettings
  readonly #quotas: Readonly<Record<'sent' | 'interests', SharedQuota>>
  #letters: SharedDeadLetters | undefined
  #attempts: string[] = []

  constructor(member: RunningMember, settings: SharedSettings) {
    const { logger, timing } = member.parts
    this.#member = member
    this.#settings = settings
    this.#quotas = {
      sent: new SharedQuota(member, 'mail-sent', timing.clock),
      interests: new SharedQuota(member, 'mail-sent-interests', timing.clock),
    }
    this.#deliverer = new Deliverer(member, timing.clock, logger)
  }

  /** What the notifier needs before it starts. */
  get forNotifier(): Pick<NotifierParts, 'peers' | 'sharedCounts'> {
    return {
      sharedCounts: this.#quotas,
      peers: {
        shareDeadLetter: async (line) => await this.#letters?.share(line),
        shareAttempt: (line) => {
          if (this.#attempts.length < uncopiedAttemptsMax) this.#attempts.push(line)
        },
      },
    }
  }

  /** Starts the background jobs, and returns the server's options in place of a single server's. */
  async start(
    start: StartService,
    notifier: RunningNotifier,
    single: SingleServerParts,
  ): Promise<Pick<ServerOptions, 'notifications' | 'publishesForAll'>> {
    const member = this.#member
    const repeat = (name: string, everyMs: number, work: (stopping: AbortSignal) => Promise<void>) =>
      start(loopService(name, member.parts, everyMs, work))

    member.handle('attempts.add', async (lines) => {
      notifier.copyAttempts(lines.toString().split('\n'))
      return new Uint8Array()
    })
    member.handle('attempts.flush', async () => {
      await this.#copyAttempts()
      return new Uint8Array()
    })
    member.handle('notifications.erase', async () => {
      await notifier.eraseRemoved()
      return new Uint8Array()
    })
    await repeat('deliverer', electEveryMs, () =>
      this.#deliverer.elect((holder) => this.#settings.isBetterSenderThan(holder)),
    )
    await repeat('mail quota', shareEveryMs, async () => {
      for (const quota of Object.values(this.#quotas)) await quota.save()
    })
    await repeat('attempts', shareEveryMs, () => this.#copyAttempts())
    for (const mail of this.#createHealthMail(notifier, single))
      await repeat('health mail', checkHealthEveryMs, (signal) => mail.check(signal))

    const eraseRemoved = async (): Promise<void> => {
      // Attempts that are not copied yet would otherwise arrive after the erasure.
      await Promise.all([this.#copyAttempts(), this.#tellOthers('attempts.flush', '')])
      await Promise.all([notifier.eraseRemoved(), this.#tellOthers('notifications.erase', '')])
    }
    const notifications = { ...single.notifications, eraseRemoved }
    if (notifier.deadLetters === undefined) return { notifications }

    const letters = new SharedDeadLetters(member, notifier.deadLetters)
    this.#letters = letters
    // A new member counts as a spare once it serves. What fails here is left to the background job.
    const fetchFirst = () => letters.catchUp({ timeoutMs: briefWaitMs }).catch(() => undefined)
    await start({ ...deadlines, name: 'dead letters', start: fetchFirst, stop: async () => undefined })
    await repeat('copying dead letters', fetchLettersEveryMs, (signal) =>
      letters.catchUp({ timeoutMs: longWaitMs, signal }),
    )

    const mail = new DeliverersMail(member, this.#deliverer, notifier)
    await repeat('mail progress', shareEveryMs, (signal) => mail.refresh({ timeoutMs: briefWaitMs, signal }))
    const visit = visitDeadLetters({
      ...single.byHand,
      sendMail: (body) => mail.retry(body),
      shareSettled: (line) => letters.share(line),
    })

    // A publisher without a mailer discards mail, so it waits until an inherited account is in use.
    const isMailReady = (): boolean => notifier.mailer !== undefined || !this.#settings.hasMailAccount

    return {
      publishesForAll: () => this.#deliverer.isSelf() && isMailReady(),
      notifications: {
        ...notifications,
        readMailElsewhere: () => mail.progress,
        async *visitDeadLetters(decide) {
          await letters.catchUp({ timeoutMs: briefWaitMs })
          yield* visit(decide)
        },
      },
    }
  }

  shareAlarms(): SharedAlarms {
    return {
      memberName: this.#member.name,
      told: this.#member.share('readiness-mail', toldSchema),
      isSender: () => this.#deliverer.isSelf(),
    }
  }

  #createHealthMail(notifier: RunningNotifier, { config, drill }: SingleServerParts): HealthMail[] {
    const afterMs = config.member.memberDownMailMs
    if (afterMs === 0) return []

    const member = this.#member
    const { logger, timing } = member.parts
    const readOwnUrl = () => member.list().find(({ name }) => name === member.name)?.url ?? ''
    const parts = {
      judge: () => judgeMembers(member.list(), this.#settings),
      member,
      afterMs,
      findMailer: () => (this.#deliverer.isSelf() && !drill.isOn ? notifier.mailer : undefined),
      readUrl: () => config.server.publicUrl?.replace(/\/$/, '') ?? readOwnUrl(),
      clock: timing.clock,
      logger,
    }
    return [new HealthMail('fault', parts), new HealthMail('warning', parts)]
  }

  async #copyAttempts(): Promise<void> {
    const lines = this.#attempts.splice(0)
    if (lines.length > 0) await this.#tellOthers('attempts.add', lines.join('\n'))
  }

  /** A member that does not respond misses the call. */
  async #tellOthers(handler: string, text: string): Promise<void> {
    const member = this.#member
    const options = { timeoutMs: briefWaitMs }
    await Promise.allSettled(
      listOthersUp(member).map(({ name }) => member.call(name, handler, Buffer.from(text), options)),
    )
  }
}
