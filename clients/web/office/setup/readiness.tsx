/** The page "Ready for guests?", and the banner that shows its failing checks elsewhere in the office. */

import type { JSX } from 'preact'
import type { ShownTextCause } from '../../../../protocol/office/text-kinds.ts'
import type { Readiness, ReadinessCheck } from '../../../../protocol/operating/readiness.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { momentInWords } from '../../base/words.ts'
import { Link, PageHead } from '../../staff/parts.tsx'
import { textCauseWords, warnOfTextLimit, warnOfTextRate } from '../text-words.ts'
import './setup.css'
import type { HouseHttp } from '../../../core/index.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'

const deviceToleranceMs = 60_000

const names: Readonly<Record<ReadinessCheck['name'], string>> = {
  address: t`Public address`,
  certificate: t`Certificate`,
  mail: t`E-mail`,
  texts: t`Text messages`,
  Stripe: t`Card payments`,
  backup: t`Backup`,
  clock: t`Clock`,
  'disk space': t`Disk space`,
  'after-sale': t`After-sale services`,
  parked: t`Parked orders`,
  upgrade: t`Upgrade`,
  'site webhooks': t`Webhooks of your site`,
  queue: t`Notification queue`,
  pictures: t`Picture bucket`,
  'identity provider': t`Identity provider`,
  webhooks: t`Webhooks`,
  'log collector': t`Log collector`,
  'trace collector': t`Trace collector`,
  'log peers': t`Logs of other processes`,
  'backup download': t`Backup download`,
  reports: t`Report runs`,
}
const states = { well: t`In order`, warning: t`Take note`, fault: t`Failing` }

const describeLastCall = (why: string): string => t`The last call failed: ${why}`

const sentences: Readonly<Record<string, (detail: string) => string>> = {
  address_internet: (url) => tGuests`Guests open ${url}.`,
  address_network: (url) => t`${url} works only on the local network. Links will not work from home.`,
  address_machine: (url) => t`${url} works only on this computer. Start Martillo with --domain or --lan.`,
  certificate_valid: (at) => t`It is valid until ${momentInWords(Date.parse(at))}.`,
  certificate_proxy: () => t`Your proxy provides HTTPS, so its certificate is not checked here.`,
  certificate_none: () => t`Connections are not encrypted. On the internet, start Martillo with --domain.`,
  certificate_expiring: (at) =>
    t`The certificate is valid only until ${momentInWords(Date.parse(at))}. Renew it.`,
  certificate_failing: (why) => t`The certificate cannot be renewed: ${why}`,
  mail_on: (from) => t`Messages are sent from ${from}.`,
  mail_off: () => tGuests`Guests get no invitations or notices by e-mail.`,
  mail_delayed: (why) => t`Some messages are delayed and will be tried again: ${why}`,
  mail_refusals: (why) => t`Some recent messages were refused: ${why}`,
  mail_refused: (why) =>
    t`The latest messages were all refused. Check that your provider lets this account write to anyone. ${why}`,
  mail_failing: (why) => t`E-mail is not being sent: ${why}`,
  texts_on: (from) => t`Texts are sent from ${from}.`,
  texts_limit_low: warnOfTextLimit,
  texts_rate_low: warnOfTextRate,
  texts_failing: (cause) => t`Texts are not arriving. ${textCauseWords[cause as ShownTextCause]}`,
  cards_live: () => t`Stripe is in live mode: cards are charged.`,
  cards_test: () => t`Stripe is in test mode: no money moves.`,
  cards_off: () => tGuests`Guests cannot pay by card.`,
  cards_refused: (why) => t`Stripe refuses payments or refunds: ${why}`,
  cards_failing: (why) => t`Card payments cannot be read: ${why}`,
  backup_good: (at) => t`Last good check: ${momentInWords(Date.parse(at))}`,
  backup_same_disk: (folder) =>
    t`${folder} is on the same disk as the data, so one failure would lose both. Connect the backup drive, or choose another place.`,
  backup_off: () => t`There is no continuous backup.`,
  backup_starting: () => t`The continuous backup is not ready yet.`,
  backup_unknown: () => t`This server cannot see the continuous backup.`,
  backup_drill: () => t`Nothing is backed up in drill mode.`,
  backup_replaced: () => t`This server was replaced`,
  backup_failing: (why) => t`The continuous backup is failing: ${why}`,
  clock_right: () => t`Auction time agrees with the server and with this device.`,
  clock_off: (seconds) =>
    [
      t`Auction time differs from the server’s clock by ${seconds} seconds, so lots may close at the wrong time.`,
      t`If auction time is ten minutes or more behind, correcting it moves timed lots whose close has passed to a later day.`,
      t`Correct the server’s clock, then run: martillo house shift-clock --to now`,
    ].join(' '),
  clock_device: (seconds) =>
    t`Auction time differs from this device by ${seconds} seconds. Check both clocks.`,
  disk_ample: (free) => t`${free} GiB are free.`,
  disk_low: (free) =>
    t`Only ${free} GiB are free. Free some space, because bidding stops when the disk is full.`,
  services_running: (names) => t`These services are running: ${names}.`,
  services_starting: () => t`The after-sale services are not ready yet.`,
  services_down: (why) => t`An after-sale service is not working: ${why}`,
  services_waiting: (why) => t`Orders wait for a provider: ${why}`,
  mail_slow: (seconds) => t`The mail server has taken ${seconds} seconds for a message, so mail is late.`,
  outside_working: () => t`No call is failing.`,
  outside_unknown: (why) => t`The last call failed, over an hour ago: ${why}`,
  queue_failing: (why) => t`Notifications wait for the queue: ${why}`,
  pictures_failing: (why) => t`Pictures cannot be uploaded or shown: ${why}`,
  identity_provider_failing: (why) =>
    t`The identity provider is failing, so its users may be unable to sign in: ${why}`,
  webhooks_failing: describeLastCall,
  log_collector_failing: describeLastCall,
  trace_collector_failing: describeLastCall,
  log_peers_failing: describeLastCall,
  backup_download_failing: describeLastCall,
  reports_failing: describeLastCall,
  site_webhooks_current: () => t`No event is overdue.`,
  site_webhooks_late: (minutes) =>
    t`An event has waited ${minutes} minutes for your site. The Marketplace page shows why.`,
  parked_none: () => t`No order is parked.`,
  parked_unknown: () => t`Parked orders cannot be counted while a service is down.`,
  parked_orders: (count) => t`Parked orders, which wait for a person: ${count}.`,
  upgrade_held: (release) =>
    t`The new features and fixes are off, because HOLD_MARTILLO_UPGRADE keeps the way back to ${release}.`,
  upgrade_outdated: (names) =>
    t`The new features and fixes are off until these processes run the new version: ${names}.`,
  upgrade_settling: (at) =>
    t`The new features and fixes switch on by themselves: ${momentInWords(Date.parse(at))}.`,
  upgrade_backup_failing: (why) => t`The upgrade needs a backup: ${why}`,
}

export const describeCheck = ({ code, detail, text }: ReadinessCheck): string =>
  sentences[code]?.(detail) ?? text

/** A server cannot tell that its own clock is wrong, so this device's clock is a second opinion. */
function compareWithDevice({ auctionTime, checks }: Readiness): readonly ReadinessCheck[] {
  const offMs = Math.abs(auctionTime - Date.now())
  return checks.map((check) =>
    check.code === 'clock_right' && offMs > deviceToleranceMs
      ? { ...check, state: 'warning', code: 'clock_device', detail: String(Math.round(offMs / 1_000)) }
      : check,
  )
}

export function ReadyPage(): JSX.Element {
  const { data: checks, error } = useLive((http) => apiOf(http).showReadiness().then(compareWithDevice))
  return (
    <>
      <PageHead title={t`Ready for guests?`} />
      {error !== undefined && (
        <p class="fault" role="alert">
          {error}
        </p>
      )}
      {error === undefined && checks && (
        <ul class="panel setup-checks">
          {checks.map((check) => (
            <li key={check.name}>
              <strong>{names[check.name]}</strong>
              <span class="setup-state" data-state={check.state}>
                {states[check.state]}
              </span>
              <span class="setup-text">{describeCheck(check)}</span>
            </li>
          ))}
        </ul>
      )}
    </>
  )
}

/** Describes the services that are not set up. Only an operator may ask. */
export async function listMissingServices(http: HouseHttp): Promise<readonly string[]> {
  const { checks } = await apiOf(http).showReadiness()
  return checks
    .filter(({ code }) => ['mail_off', 'cards_off', 'backup_off'].includes(code))
    .map(describeCheck)
}

/** A service that was left out on purpose gets no banner, and an upgrade has its own. */
export function ReadinessNotice(): JSX.Element | false {
  const checks = useLive((http) => apiOf(http).showReadiness()).data?.checks ?? []
  const failing = checks.filter(
    ({ code, name, state }) =>
      (state === 'fault' && name !== 'upgrade') || ['disk_low', 'clock_off'].includes(code),
  )
  return (
    failing.length > 0 && (
      <section class="office-warning" aria-label={t`Failing checks`}>
        {failing.map((check) => (
          <p class="setup-text" key={check.name}>
            {describeCheck(check)}
          </p>
        ))}
        <div class="actions">
          <Link to={{ page: 'office', section: 'ready' }} label={t`Ready for guests?`} />
        </div>
      </section>
    )
  )
}
