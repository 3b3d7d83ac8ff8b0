/**
 * Mails the operators when a member's problem lasts, and again when it is over or the member is removed. Faults and
 * warnings have an instance each, so that a standing warning does not hide a fault.
 *
 * The shared record remembers who was told what, so a change of the sending member repeats nothing.
 * Source: docs/reference/spec.md MEMBERS14.
 */

import { z } from 'zod'
import { layOutMail, type MailLanguage } from '../../lib/mail/layout.ts'
import { MailError } from '../../lib/mail/mail-error.ts'
import type { Mailer } from '../../lib/mail/mailer.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { describeProblem, english, type Tag } from '../../protocol/operating/member-problems.ts'
import { spanishProblems } from '../../protocol/operating/member-problems-spanish.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import type { JudgedMember } from './health.ts'
import type { Member, SharedPart } from './member.ts'

export const checkHealthEveryMs = 2_000
/** The delay after a failure of the mail server. */
const retryMs = 60_000

/** By member: the addresses that were told of its problem, and nothing since. */
const toldSchema = z.record(z.string(), z.array(z.string()))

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
    count: (up: number, all: number) => `Máquinas en servicio: ${up} de ${all}.`,
    open: 'Abrir la página del clúster',
  },
}

export interface HealthMailParts {
  readonly member: Pick<Member, 'share'> & { readonly cluster: Pick<Cluster, 'read'> }
  readonly judge: () => readonly JudgedMember[]
  /** How long a problem must last. */
  readonly afterMs: number
  /** Returns `undefined` while this member must not send, as without a mail server or when another member delivers. */
  readonly findMailer: () => Pick<Mailer, 'send'> | undefined
  /** The site's address, for the link. */
  readonly readUrl: () => string
  readonly clock: Clock
  readonly logger: Logger
}

export class HealthMail {
  readonly #severity: Severity
  readonly #parts: HealthMailParts
  readonly #told: SharedPart<z.infer<typeof toldSchema>>
  /** Since when each member has had this severity, on the monotonic clock. */
  readonly #unwellSince = new Map<string, number>()
  #retryAtMs = 0

  constructor(severity: Severity, parts: HealthMailParts) {
    this.#severity = severity
    this.#parts = parts
    this.#told = parts.member.share(severity === 'fault' ? 'down-mail' : 'warning-mail', toldSchema)
  }

  /** Call this every `checkHealthEveryMs`, on every member. Rejects with `ClusterError`. */
  async check(stopping: AbortSignal): Promise<void> {
    const { afterMs, clock, findMailer, judge } = this.#parts
    const nowMs = clock.monotonicMs()
    const members = judge()
    this.#noteUnwell(members, nowMs)
    if (findMailer() === undefined || nowMs < this.#retryAtMs) return

    for (const [name, sinceMs] of this.#unwellSince)
      if (nowMs - sinceMs >= afterMs) await this.#tell(name, 'unwell', stopping)
    for (const name of Object.keys(this.#told.value ?? {})) {
      const health = members.find((one) => one.name === name)?.health
      // A warning is not over just because a fault has joined it.
      if (health !== 'fault' && health !== this.#severity)
        await this.#tell(name, health === undefined ? 'removed' : 'back', stopping)
    }
  }

  #noteUnwell(members: readonly JudgedMember[], nowMs: number): void {
    const unwell = members.filter(({ health }) => health === this.#severity).map(({ name }) => name)
    for (const name of this.#unwellSince.keys()) if (!unwell.includes(name)) this.#unwellSince.delete(name)
    for (const name of unwell) if (!this.#unwellSince.has(name)) this.#unwellSince.set(name, nowMs)
  }

  async #tell(name: string, news: News, stopping: AbortSignal): Promise<void> {
    const { clock, findMailer, logger } = this.#parts
    const { languages, organisation } = await this.#readOperators()
    const listUntold = (told: readonly string[] = []): readonly string[] =>
      news === 'unwell' ? [...languages.keys()].filter((address) => !told.includes(address)) : told
    if (listUntold(this.#told.value?.[name]).length === 0) return

    for (const to of listUntold((await this.#told.read())?.[name])) {
      const mailer = findMailer()
      if (mailer === undefined) return

      // Somebody who is no longer an operator is only forgotten.
      const language = languages.get(to)
      const content = language && layOutMail({ language, organisation, ...this.#write(name, news, language) })
      try {
        if (content !== undefined) await mailer.send({ ...content, to, fromName: organisation }, stopping)
      } catch (error) {
        if (!(error instanceof MailError)) throw error
        logger.warn('member_mail_failed', { member: name, reason: error.message })
        if (error.retryable) {
          this.#retryAtMs = clock.monotonicMs() + retryMs
          continue
        }
      }
      await this.#remember(name, to, news)
    }
  }

  async #remember(name: string, address: string, news: News): Promise<void> {
    await this.#told.change(({ [name]: before = [], ...rest } = {}) => {
      const others = before.filter((one) => one !== address)
      const told = news === 'unwell' ? [...others, address] : others
      return told.length > 0 ? { ...rest, [name]: told } : rest
    })
  }

  /** The first operator signs in with a token and may have no address, so the contact address stands in. */
  async #readOperators() {
    const { cluster } = this.#parts.member
    const staff = await cluster.read(reads.invitedStaff, {})
    const { settings } = await cluster.read(reads.house, { groupId: 0 as GroupId })

    const languages = new Map<string, MailLanguage>()
    for (const { email, id, role } of staff) {
      if (role !== 'operator' || email === undefined) continue
      languages.set(email, (await cluster.read(reads.person, { buyerId: id }))?.language ?? 'en')
    }
    if (languages.size === 0 && settings.contactEmail) languages.set(settings.contactEmail, 'en')
    return { languages, organisation: settings.organisationName }
  }

  #write(name: string, news: News, language: MailLanguage) {
    const { clock, judge, readUrl } = this.#parts
    const text = words[language]
    const members = judge()
    const count = text.count(members.filter(({ health }) => health !== 'fault').length, members.length)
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

    const minutes = Math.max(
      1,
      Math.round((clock.monotonicMs() - (this.#unwellSince.get(name) ?? 0)) / 60_000),
    )
    return { subject: text.down(name), blocks: [text.silent(address, minutes), count, text.advice, button] }
  }
}
