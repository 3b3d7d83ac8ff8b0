/**
 * Turns the checks of "Ready for guests?" and `martillo doctor` into alarms.
 *
 * Source: docs/internals/spec.md HEALTH7.
 */
import type { MailLanguage } from '../../lib/mail/layout.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { AlarmMail, type AlarmParts, type AlarmText, type Findings, type ToldStore } from './alarm-mail.ts'
import type { WorkCheck } from './stuck-work.ts'

export type Check = ReadinessCheck | WorkCheck
type CheckName = Check['name']

/** Among members, one reports for the `deployment`, each for its own `machine`, and the mail about their `health` covers the rest. */
type Scope = 'deployment' | 'machine' | 'health'

const subjects: Record<CheckName, Record<MailLanguage, string> & { readonly scope: Scope }> = {
  address: { scope: 'deployment', en: 'Public address', es: 'Dirección pública' },
  backup: { scope: 'deployment', en: 'Backup', es: 'Copia de seguridad' },
  mail: { scope: 'deployment', en: 'E-mail', es: 'Correo' },
  Stripe: { scope: 'deployment', en: 'Card payments', es: 'Pagos con tarjeta' },
  texts: { scope: 'deployment', en: 'Text messages', es: 'Mensajes de texto' },
  incident: { scope: 'deployment', en: 'Incident', es: 'Incidente' },
  unfinished: { scope: 'deployment', en: 'Unfinished work', es: 'Trabajo sin terminar' },
  'after-sale': { scope: 'deployment', en: 'After-sale services', es: 'Servicios de posventa' },
  parked: { scope: 'deployment', en: 'Parked orders', es: 'Pedidos detenidos' },
  upgrade: { scope: 'deployment', en: 'Upgrade', es: 'Actualización' },
  'site webhooks': { scope: 'deployment', en: 'Webhooks of your site', es: 'Webhooks de tu sitio' },
  certificate: { scope: 'machine', en: 'Certificate', es: 'Certificado' },
  queue: { scope: 'machine', en: 'Notification queue', es: 'Cola de notificaciones' },
  pictures: { scope: 'machine', en: 'Picture bucket', es: 'Almacén de imágenes' },
  'identity provider': { scope: 'machine', en: 'Identity provider', es: 'Proveedor de identidad' },
  webhooks: { scope: 'machine', en: 'Webhooks', es: 'Webhooks' },
  'log collector': { scope: 'machine', en: 'Log collector', es: 'Colector de registros' },
  'trace collector': { scope: 'machine', en: 'Trace collector', es: 'Colector de trazas' },
  'log peers': { scope: 'machine', en: 'Logs of other processes', es: 'Registros de otros procesos' },
  'backup download': { scope: 'machine', en: 'Backup download', es: 'Descarga de la copia' },
  reports: { scope: 'machine', en: 'Report runs', es: 'Ejecuciones de informes' },
  clock: { scope: 'health', en: 'Clock', es: 'Reloj' },
  'disk space': { scope: 'health', en: 'Disk space', es: 'Espacio en disco' },
}

const words = {
  en: { alarm: 'a problem needs your attention', end: 'the problem is over', open: 'See all checks' },
  es: {
    alarm: 'un problema requiere tu atención',
    end: 'el problema ha terminado',
    open: 'Ver todas las comprobaciones',
  },
}

/** The other warnings describe a choice, such as having no cards. */
const alarmingWarnings: readonly string[] = ['clock_off', 'disk_low']
const undecided: readonly string[] = [
  'backup_starting',
  'backup_unknown',
  'disk_unknown',
  'services_starting',
  'parked_unknown',
  'outside_unknown',
]

/** An alarm about mail either fails too, or gets through and so makes the check pass. */
const isAlarming = ({ code, name, state }: Check): boolean =>
  name !== 'mail' && (state === 'fault' || alarmingWarnings.includes(code))

export interface SharedAlarms {
  readonly memberName: string
  readonly told: ToldStore
  readonly isSender: () => boolean
}

export interface ReadinessAlarmParts extends Omit<AlarmParts, 'onFailure'> {
  readonly readChecks: () => Promise<readonly Check[]>
  /** Absent on a single server. */
  readonly shared: SharedAlarms | undefined
  readonly logger: Logger
}

export class ReadinessAlarms {
  readonly #parts: ReadinessAlarmParts
  readonly #senders: readonly { readonly scopes: readonly Scope[]; readonly mail: AlarmMail }[]
  /** When each check last failed or had no result. A start counts too, because it clears some faults until they recur. */
  readonly #doubtedAtMs: Map<string, number>

  constructor(parts: ReadinessAlarmParts) {
    const { clock, findMailer, logger, shared } = parts
    this.#parts = parts
    this.#doubtedAtMs = new Map(Object.keys(subjects).map((name) => [name, clock.monotonicMs()]))

    const own: AlarmParts = {
      ...parts,
      onFailure: (check, reason) => logger.warn('alarm_mail_failed', { check, reason }),
    }
    if (shared === undefined) {
      this.#senders = [{ scopes: ['deployment', 'machine', 'health'], mail: new AlarmMail(own) }]
      return
    }

    const forAll: AlarmParts = {
      ...own,
      told: shared.told,
      findMailer: () => (shared.isSender() ? findMailer() : undefined),
    }
    this.#senders = [
      { scopes: ['machine'], mail: new AlarmMail(own) },
      { scopes: ['deployment'], mail: new AlarmMail(forAll) },
    ]
  }

  /** Rejects with `ClusterError`. */
  async check(stopping: AbortSignal): Promise<void> {
    const { afterMs, clock, readChecks } = this.#parts
    const checks = await readChecks()
    const nowMs = clock.monotonicMs()
    for (const check of checks)
      if (isAlarming(check) || undecided.includes(check.code)) this.#doubtedAtMs.set(check.name, nowMs)

    const failing = checks.filter(isAlarming).map(({ name }) => name)
    for (const { mail, scopes } of this.#senders) {
      const findings: Findings = {
        present: failing.filter((name) => scopes.includes(subjects[name].scope)),
        // A check that only a later release knows is left to that release.
        isOver: (name) => nowMs - (this.#doubtedAtMs.get(name) ?? nowMs) >= afterMs,
        writeAlarm: (name, language) => this.#write(checks, name as CheckName, 'alarm', language),
        writeEnd: (name, language) => this.#write(checks, name as CheckName, 'end', language),
      }
      await mail.report(findings, stopping)
    }
  }

  #write(
    checks: readonly Check[],
    name: CheckName,
    kind: 'alarm' | 'end',
    language: MailLanguage,
  ): AlarmText {
    const { [language]: title, scope } = subjects[name]
    const machine = scope === 'machine' ? this.#parts.shared?.memberName : undefined
    const topic = machine === undefined ? title : `${title} (${machine})`

    const results = checks.filter((one) => one.name === name).map(({ text }) => `${topic}: ${text}.`)
    const site = checks.find((one) => one.name === 'address')?.detail
    return {
      subject: `${topic}: ${words[language][kind]}`,
      blocks: [...results, { button: words[language].open, url: `${site}/#/office/ready` }],
    }
  }
}
