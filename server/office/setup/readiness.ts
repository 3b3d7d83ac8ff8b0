/** The checks behind "Ready for guests?" and `martillo doctor`. They read what the server knows, and call no outside service. */

import { X509Certificate } from 'node:crypto'
import type { MailerStatus } from '../../../lib/mail/mailer.ts'
import { maskLogins } from '../../../lib/runtime/address-logins.ts'
import { readSmallFile } from '../../../lib/runtime/bounded-file.ts'
import { measureFreeSpace, type ReadFreeBytes } from '../../../lib/runtime/free-space.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { judgeReach } from '../../../lib/runtime/reach.ts'
import { isLiveKey } from '../../../lib/stripe/settings.ts'
import { findShownCause } from '../../../lib/texts/twilio.ts'
import { shownTextCauses } from '../../../protocol/office/text-kinds.ts'
import type { OrderServiceHealth, Readiness, ReadinessCheck } from '../../../protocol/operating/readiness.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/index.ts'
import type { ServerConfig } from '../../engine/config.ts'
import type { BackupContext } from '../../engine/deployment/backup-routes.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { Notifications } from '../../engine/jobs/notification-routes.ts'
import type { UpgradeWait } from '../../engine/server-options.ts'
import type { OrderHealthSource } from '../after-sale/health.ts'
import { readMailProgress } from '../mail/progress.ts'
import { readOldestAtMs } from '../marketplace/site-backlog.ts'
import type { EmailSignIn } from '../people/sign-in/email-sign-in.ts'
import { forecastTexts } from '../texts/forecast.ts'
import { findTextProblem } from '../texts/problem.ts'
import type { Texts } from '../texts/texts.ts'
import { checkOutsideService } from './outside-checks.ts'
import { createSameDiskCheck } from './same-disk.ts'
import type { OfficeSetup } from './setup-routes.ts'
import { checkUpgrade } from './upgrade-check.ts'

export interface ReadinessContext extends Pick<BackupContext, 'clock' | 'drill' | 'readBackupHealth'> {
  readonly config: ServerConfig
  readonly mailer: MailerStatus | undefined
  readonly cluster: Cluster
  readonly texts: Texts
  readonly emailSignIn: EmailSignIn
  readonly notifications: Notifications | undefined
  readonly setup?: OfficeSetup | undefined
  readonly mailLinks: { readonly baseUrl: string }
  readonly cards:
    | {
        readonly reconciliation: { readonly problem: string | undefined }
        readonly link: { findRefusal(): Promise<string | undefined> }
      }
    | undefined
  readonly orderDesk?: () => OrderHealthSource | undefined
  readonly readAuctionTime: () => number
  readonly readFreeBytes?: ReadFreeBytes | undefined
  /** Says why the last attempt to renew the certificate failed, if it did. */
  readonly readRenewalProblem?: (() => string | undefined) | undefined
  readonly readUpgradeWait?: (() => UpgradeWait | undefined) | undefined
  readonly outside?: OutsideCalls | undefined
}

const gibibyte = 2 ** 30
const clockToleranceMs = 5_000
/** Twice the longest backoff, so that a restart of the site raises no alarm. */
const siteEventLateMs = 600_000

/** Every result, by code. `{}` stands for its detail. */
const results = {
  address_internet: ['address', 'well', 'guests open {}'],
  address_network: [
    'address',
    'warning',
    '{} works only on the local network: for links that work from home, start with --domain',
  ],
  address_machine: [
    'address',
    'warning',
    '{} works only on this computer: start with --domain or --lan, or set MARTILLO_PUBLIC_URL',
  ],
  certificate_valid: ['certificate', 'well', 'valid until {}'],
  certificate_proxy: [
    'certificate',
    'well',
    'your proxy provides HTTPS, so its certificate is not checked here',
  ],
  certificate_none: [
    'certificate',
    'warning',
    'connections are not encrypted: on the internet, start with --domain',
  ],
  certificate_expiring: ['certificate', 'fault', 'valid only until {}: renew it'],
  certificate_failing: ['certificate', 'fault', 'cannot be renewed: {}'],
  mail_on: ['mail', 'well', 'sent from {}'],
  mail_off: [
    'mail',
    'warning',
    'not set up, so guests get no invitations or notices: open Settings in the office',
  ],
  mail_delayed: ['mail', 'warning', 'some messages are delayed and will be tried again: {}'],
  mail_slow: ['mail', 'warning', 'the mail server has taken {} s for a message, so mail is late'],
  mail_refusals: ['mail', 'warning', 'some recent messages were refused: {}'],
  mail_refused: [
    'mail',
    'fault',
    'the latest messages were all refused, so check that your provider lets this account write to anyone: {}',
  ],
  mail_failing: ['mail', 'fault', 'not being sent: {}'],
  texts_on: ['texts', 'well', 'sent from {}'],
  texts_limit_low: ['texts', 'warning', 'the guest list needs a limit of {} texts per day'],
  texts_rate_low: ['texts', 'warning', 'the guest list needs a sender that carries {} segments per second'],
  texts_failing: ['texts', 'fault', 'not arriving: {}'],
  cards_live: ['Stripe', 'well', 'live mode: cards are charged'],
  cards_test: ['Stripe', 'warning', 'it is a test key, so no money moves'],
  cards_off: ['Stripe', 'warning', 'not set up, so guests cannot pay by card: open Settings in the office'],
  cards_refused: ['Stripe', 'fault', 'Stripe refuses payments or refunds: {}'],
  cards_failing: ['Stripe', 'fault', 'payments cannot be read: {}'],
  backup_good: ['backup', 'well', 'whole; last good check: {}'],
  backup_same_disk: [
    'backup',
    'warning',
    '{} is on the same disk as the data, so one failure would lose both: connect the backup drive, or choose another place',
  ],
  backup_off: ['backup', 'warning', 'there is no continuous backup: open Settings in the office'],
  backup_starting: ['backup', 'warning', 'not ready yet'],
  backup_unknown: [
    'backup',
    'warning',
    'this server cannot see the continuous backup: members need a leader, and separate roles need MARTILLO_BACKUP_NODES',
  ],
  backup_drill: ['backup', 'warning', 'nothing is backed up in drill mode'],
  backup_replaced: ['backup', 'fault', 'a restored copy has replaced this server'],
  backup_failing: ['backup', 'fault', 'failing: {}'],
  clock_right: ['clock', 'well', "auction time agrees with this machine's clock"],
  clock_off: [
    'clock',
    'warning',
    "auction time differs from this machine's clock by {} s, so lots close at the wrong time: synchronize with NTP, and see martillo house shift-clock --help",
  ],
  disk_ample: ['disk space', 'well', '{} GiB free'],
  disk_low: [
    'disk space',
    'warning',
    '{} GiB free: free some space. When the disk is nearly full, a single server exits, and a node of a cluster stops until there is space',
  ],
  disk_unknown: ['disk space', 'warning', 'cannot be measured for {}'],
  services_running: ['after-sale', 'well', 'running: {}'],
  services_starting: ['after-sale', 'warning', 'not ready yet'],
  services_down: ['after-sale', 'fault', 'not working: {}. Check the process and its database'],
  services_waiting: ['after-sale', 'fault', 'orders wait for a provider: {}. The calls are retried'],
  site_webhooks_current: ['site webhooks', 'well', 'no event is overdue'],
  site_webhooks_late: [
    'site webhooks',
    'fault',
    "an event has waited {} minutes for your site. The office's Marketplace page shows why, and can skip it",
  ],
  parked_none: ['parked', 'well', 'no order is parked'],
  parked_unknown: ['parked', 'warning', 'parked orders cannot be counted while a service is down'],
  parked_orders: [
    'parked',
    'fault',
    'orders that wait for a person: {}. List them with martillo after-sale parked',
  ],
} as const

function report(code: keyof typeof results, given = ''): ReadinessCheck {
  const detail = maskLogins(given)
  const [name, state, text] = results[code]
  return { name, state, code, text: text.replace('{}', () => detail), detail }
}

export function readinessHandlers(context: ReadinessContext) {
  const check = createReadinessCheck(context)
  return { showReadiness: async () => jsonAnswer(200, await check()) } satisfies Partial<Handlers>
}

export function createReadinessCheck(context: ReadinessContext): () => Promise<Readiness> {
  const isOnDataDisk = createSameDiskCheck(context.config.dataDir, context.clock)
  return async () => {
    const [backup, orders] = await Promise.all([checkBackup(context, isOnDataDisk), checkOrders(context)])
    const { baseUrl } = context.mailLinks
    const auctionTime = Math.round(context.readAuctionTime())
    const checks = [
      report(`address_${judgeReach(baseUrl)}`, baseUrl),
      checkCertificate(context),
      checkMail(context),
      ...(await checkTexts(context).catch(omitWithoutCluster)),
      await checkCards(context),
      backup,
      checkClock(auctionTime - context.clock.nowMs()),
      checkDiskSpace(context.config.dataDir, context.readFreeBytes),
      ...checkUpgrade(context.readUpgradeWait?.()),
      ...orders,
      ...(await checkSiteWebhooks(context, auctionTime).catch(omitWithoutCluster)),
      ...(context.outside?.list() ?? []).map(checkOutsideService),
    ]
    return { checks, auctionTime }
  }
}

/** A deployment without a webhook of its site has no such check. */
async function checkSiteWebhooks(
  { cluster, config }: ReadinessContext,
  auctionTimeMs: number,
): Promise<ReadinessCheck[]> {
  const webhooks = await cluster.read(reads.siteWebhooks, {})
  if (webhooks.length === 0) return []

  const times = await Promise.all(webhooks.map((webhook) => readOldestAtMs({ cluster, config }, webhook)))
  const waitMs = auctionTimeMs - Math.min(auctionTimeMs, ...times)
  const isLate = waitMs >= siteEventLateMs
  return [
    isLate
      ? report('site_webhooks_late', String(Math.floor(waitMs / 60_000)))
      : report('site_webhooks_current'),
  ]
}

function checkCertificate({ clock, config, readRenewalProblem }: ReadinessContext): ReadinessCheck {
  if (config.serverTlsCert === undefined)
    return report(config.publicUrl?.startsWith('https:') ? 'certificate_proxy' : 'certificate_none')
  const problem = readRenewalProblem?.()
  if (problem !== undefined) return report('certificate_failing', problem)
  try {
    const { validFrom, validTo } = new X509Certificate(readSmallFile(config.serverTlsCert))
    const endMs = Date.parse(validTo)
    const marginMs = Math.min(7 * 86_400_000, (endMs - Date.parse(validFrom)) / 6)
    return report(
      endMs - clock.nowMs() < marginMs ? 'certificate_expiring' : 'certificate_valid',
      new Date(endMs).toISOString(),
    )
  } catch (error) {
    return report('certificate_failing', (error as Error).message)
  }
}

function checkMail({ emailSignIn, mailer, notifications }: ReadinessContext): ReadinessCheck {
  if (mailer === undefined) return report('mail_off')
  const { problem, refusals, retried, slowSeconds } = readMailProgress(mailer, notifications)
  if (problem !== undefined) return report('mail_failing', problem)
  if (refusals?.isEveryone) return report('mail_refused', refusals.reason)
  const delayed = retried.at(-1) ?? emailSignIn.listFailures().find(({ retrying }) => retrying)
  if (delayed !== undefined) return report('mail_delayed', delayed.reason)
  if (slowSeconds !== undefined) return report('mail_slow', String(slowSeconds))
  return refusals === undefined
    ? report('mail_on', mailer.from)
    : report('mail_refusals', `${refusals.refused}/${refusals.total}. ${refusals.reason}`)
}

/** Many sites do without texts, so they are checked only once they are set up. */
async function checkTexts({ clock, cluster, texts }: ReadinessContext): Promise<ReadinessCheck[]> {
  const account = await texts.readAccount()
  if (account === undefined) return []
  const problem = findTextProblem(await cluster.read(reads.textLog, {}), clock.nowMs())
  const cause = problem && findShownCause(problem)
  // The pages translate the cause by its name.
  if (cause !== undefined) return [{ ...report('texts_failing', shownTextCauses[cause]), detail: cause }]

  const { perDayNeeded, perSecondNeeded } = (await forecastTexts(cluster, clock.nowMs(), account)) ?? {}
  if (perDayNeeded !== undefined) return [report('texts_limit_low', String(perDayNeeded))]
  if (perSecondNeeded !== undefined) return [report('texts_rate_low', String(perSecondNeeded))]
  return [report('texts_on', account.from)]
}

/** The other checks need no cluster, and matter most while it is down. */
function omitWithoutCluster(error: unknown): ReadinessCheck[] {
  if (error instanceof ClusterError) return []
  throw error
}

async function checkCards({ cards, config: { stripeKey } }: ReadinessContext): Promise<ReadinessCheck> {
  if (stripeKey === undefined) return report('cards_off')
  const problem = cards?.reconciliation.problem
  if (problem !== undefined) return report('cards_failing', problem)
  const refusal = await cards?.link.findRefusal()
  if (refusal !== undefined) return report('cards_refused', refusal)
  return report(isLiveKey(stripeKey) ? 'cards_live' : 'cards_test')
}

async function checkBackup(
  { drill, readBackupHealth, setup }: ReadinessContext,
  isOnDataDisk: (folder: string) => Promise<boolean>,
): Promise<ReadinessCheck> {
  if (drill?.isOn === true) return report(drill.reason === 'replaced' ? 'backup_replaced' : 'backup_drill')
  const { checkedAt = 0, problem, state = 'unknown' } = (await readBackupHealth?.()) ?? {}
  const location = setup?.describe().backup.location
  if (state === 'good' && location !== undefined && (await isOnDataDisk(location)))
    return report('backup_same_disk', location)
  return report(`backup_${state}`, state === 'good' ? new Date(checkedAt).toISOString() : problem)
}

/** The after-sale services are optional, and do not run in drill mode. */
async function checkOrders({ drill, orderDesk }: ReadinessContext): Promise<ReadinessCheck[]> {
  if (orderDesk === undefined || drill?.isOn === true) return []
  const services = await orderDesk()?.health()
  if (services === undefined) return [report('services_starting'), report('parked_unknown')]

  const running = checkServices(services)
  const count = services.reduce((sum, { parked = 0 }) => sum + parked, 0)
  if (count > 0) return [running, report('parked_orders', String(count))]
  return [running, report(running.code === 'services_down' ? 'parked_unknown' : 'parked_none')]
}

function checkServices(services: readonly OrderServiceHealth[]): ReadinessCheck {
  const listReasons = (kind: 'callProblem' | 'problem'): string =>
    services.flatMap((one) => (one[kind] === undefined ? [] : `${one.service} (${one[kind]})`)).join('; ')

  const down = listReasons('problem')
  if (down !== '') return report('services_down', down)
  const waiting = listReasons('callProblem')
  if (waiting !== '') return report('services_waiting', waiting)
  return report('services_running', services.map(({ service }) => service).join(', '))
}

/** `offsetMs` is auction time less the time of the machine that checks. */
export function checkClock(offsetMs: number): ReadinessCheck {
  const offMs = Math.abs(offsetMs)
  return offMs > clockToleranceMs
    ? report('clock_off', String(Math.round(offMs / 1_000)))
    : report('clock_right')
}

export function checkDiskSpace(folder: string, readFreeBytes?: ReadFreeBytes): ReadinessCheck {
  const space = measureFreeSpace(folder, readFreeBytes)
  if (space === undefined) return report('disk_unknown', folder)
  return report(space.isLow ? 'disk_low' : 'disk_ample', (space.bytes / gibibyte).toFixed(1))
}
