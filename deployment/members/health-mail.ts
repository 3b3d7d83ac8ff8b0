/**
 * Mails the operators when a member's problem lasts, and again when it is over or the member is removed. Faults and
 * warnings have an instance each, so that a standing warning does not hide a fault.
 *
 * The shared record remembers who was told what, so a change of the sending member repeats nothing.
 * Source: docs/internals/spec.md MEMBERS14.
 */

import type { MailLanguage } from '../../lib/mail/layout.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { describeProblem, english, type Tag } from '../../protocol/operating/member-problems.ts'
import { spanishProblems } from '../../protocol/operating/member-problems-spanish.ts'
import {
  AlarmMail,
  type AlarmParts,
  type AlarmText,
  type Findings,
  toldSchema,
} from '../alarms/alarm-mail.ts'
import type { JudgedMember } from './health.ts'
import type { Member } from './member.ts'

export const checkHealthEveryMs = 2_000

type News = 'unwell' | 'back' | 'removed'
type Severity = 'fault' | 'warning'

const spanish: Tag = (parts, ...values) => {
  const text = english(parts, ...values.map((_, at) => `{${at}}`))
  return (spanishProblems[text] ?? text).replace(/\{(\d)\}/g, (_, at) => String(values[Number(at)]))
}

const words = {
  en: {
    tag: english,
    unwell: (name: string, label: string) => `The machine ${name} has a problem: ${label}`,
    well: (name: string) => `The machine ${name} is healthy again`,
    down: (name: string) => `The machine ${name} is down`,
    back: (name: string) => `The machine ${name} is back`,
    removed: (name: string) => `The machine ${name} was removed`,
    silent: (address: string, minutes: number) =>
      `It has not served bidders for ${minutes === 1 ? 'a minute' : `${minutes} minutes`}. Its address is ${address}.`,
    advice:
      'Bidding continues on the other machines, but it stops if half of them are down. Start this machine again, or remove it and add another.',
    tooFew:
      'With so few machines, bidding may have stopped. Start this machine again, and check the cluster page.',
    count: (up: number, all: number) => `Machines that are running: ${up} of ${all}.`,
    open: 'Open the cluster page',
  },
  es: {
    tag: spanish,
    unwell: (name: string, label: string) => `La máquina ${name} tiene un problema: ${label}`,
    well: (name: string) => `La máquina ${name} ya no tiene problemas`,
    down: (name: string) => `La máquina ${name} está caída`,
    back: (name: string) => `La máquina ${name} vuelve a funcionar`,
    removed: (name: string) => `Se ha eliminado la máquina ${name}`,
    silent: (address: string, minutes: number) =>
      `Lleva ${minutes === 1 ? 'un minuto' : `${minutes} minutos`} sin atender a los postores. Su dirección es ${address}.`,
    advice:
      'Las pujas continúan en las demás máquinas, pero se detienen si cae la mitad. Vuelve a iniciar esta máquina, o elimínala y añade otra.',
    tooFew:
      'Con tan pocas máquinas, las pujas pueden haberse detenido. Vuelve a iniciar esta máquina y revisa la página del clúster.',
    count: (up: number, all: number) => `Máquinas en servicio: ${up} de ${all}.`,
    open: 'Abrir la página del clúster',
  },
}

export interface HealthMailParts extends Pick<AlarmParts, 'afterMs' | 'clock' | 'findMailer'> {
  readonly member: Pick<Member, 'share'> & Pick<AlarmParts, 'cluster'>
  readonly judge: () => readonly JudgedMember[]
  /** The site's address, for the link. */
  readonly readUrl: () => string
  readonly logger: Logger
}

export class HealthMail {
  readonly #severity: Severity
  readonly #parts: HealthMailParts
  readonly #mail: AlarmMail

  constructor(severity: Severity, parts: HealthMailParts) {
    this.#severity = severity
    this.#parts = parts
    this.#mail = new AlarmMail({
      ...parts,
      cluster: parts.member.cluster,
      told: parts.member.share(severity === 'fault' ? 'down-mail' : 'warning-mail', toldSchema),
      onFailure: (member, reason) => parts.logger.warn('member_mail_failed', { member, reason }),
    })
  }

  /** Call this every `checkHealthEveryMs`, on every member. Rejects with `ClusterError`. */
  check(stopping: AbortSignal): Promise<void> {
    const healths = new Map(this.#parts.judge().map(({ health, name }) => [name, health]))
    const findings: Findings = {
      present: [...healths.keys()].filter((name) => healths.get(name) === this.#severity),
      // A warning is not over just because a fault has joined it.
      isOver: (name) => healths.get(name) !== 'fault' && healths.get(name) !== this.#severity,
      writeAlarm: (name, language, lastedMs) =>
        this.#isUnwell(name) ? this.#write(name, 'unwell', language, lastedMs) : undefined,
      writeEnd: (name, language) => this.#write(name, healths.has(name) ? 'back' : 'removed', language),
    }
    return this.#mail.report(findings, stopping)
  }

  #isUnwell(name: string): boolean {
    return this.#parts.judge().some((member) => member.name === name && member.health === this.#severity)
  }

  #write(name: string, news: News, language: MailLanguage, lastedMs = 0): AlarmText {
    const { judge, readUrl } = this.#parts
    const text = words[language]
    const members = judge()
    const running = members.filter(({ health }) => health !== 'fault').length
    const count = text.count(running, members.length)
    const button = { button: text.open, url: `${readUrl()}/#/office/cluster` }
    if (news === 'back' && this.#severity === 'warning')
      return { subject: text.well(name), blocks: [count, button] }
    if (news !== 'unwell') return { subject: text[news](name), blocks: [count, button] }

    const { address = '', problems = [] } = members.find((one) => one.name === name) ?? {}
    if (!['down', 'not_serving'].includes(problems[0]?.code ?? 'down')) {
      const described = problems.map((problem) => describeProblem(problem, text.tag))
      const subject = text.unwell(name, described.map(({ label }) => label).join(', '))
      return { subject, blocks: [...described.map(({ advice }) => advice), count, button] }
    }

    const minutes = Math.max(1, Math.round(lastedMs / 60_000))
    const advice = 2 * running > members.length ? text.advice : text.tooFew
    return { subject: text.down(name), blocks: [text.silent(address, minutes), count, advice, button] }
  }
}
