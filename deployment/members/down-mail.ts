/**
 * Mails the operators when a member stays down, and again when it is back or removed.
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
import { type Cluster, reads } from '../../state-cluster/index.ts'
import type { KnownMember, Member, SharedPart } from './member.ts'

export const checkDownEveryMs = 2_000
/** The delay after a failure of the mail server. */
const retryMs = 60_000

/** By member: the addresses that were told that it is down, and nothing since. */
const toldSchema = z.record(z.string(), z.array(z.string()))

type News = 'down' | 'back' | 'removed'

const words = {
  en: {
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

export interface DownMailParts {
  readonly member: Pick<Member, 'name' | 'list' | 'share'> & { readonly cluster: Pick<Cluster, 'read'> }
  /** How long a member must be down. */
  readonly afterMs: number
  /** Returns `undefined` while this member must not send, as without a mail server or when another member delivers. */
  readonly findMailer: () => Pick<Mailer, 'send'> | undefined
  /** The site's address, for the link. */
  readonly readUrl: () => string
  readonly clock: Clock
  readonly logger: Logger
}

export class DownMail {
  readonly #parts: DownMailParts
  readonly #told: SharedPart<z.infer<typeof toldSchema>>
  /** Since when each member has not served, on the monotonic clock. */
  readonly #downSince = new Map<string, number>()
  #retryAtMs = 0

  constructor(parts: DownMailParts) {
    this.#parts = parts
    this.#told = parts.member.share('down-mail', toldSchema)
  }

  /** Call this every `checkDownEveryMs`, on every member. Rejects with `ClusterError`. */
  async check(stopping: AbortSignal): Promise<void> {
    const { afterMs, clock, findMailer, member } = this.#parts
    const nowMs = clock.monotonicMs()
    const members = member.list()
    this.#noteDown(members, nowMs)
    if (findMailer() === undefined || nowMs < this.#retryAtMs) return

    for (const [name, sinceMs] of this.#downSince)
      if (nowMs - sinceMs >= afterMs) await this.#tell(name, 'down', stopping)
    for (const name of Object.keys(this.#told.value ?? {}))
      if (!this.#downSince.has(name))
        await this.#tell(name, members.some((one) => one.name === name) ? 'back' : 'removed', stopping)
  }

  #noteDown(members: readonly KnownMember[], nowMs: number): void {
    const down = members.filter(({ isServing }) => !isServing).map(({ name }) => name)
    for (const name of this.#downSince.keys()) if (!down.includes(name)) this.#downSince.delete(name)
    for (const name of down) if (!this.#downSince.has(name)) this.#downSince.set(name, nowMs)
  }

  async #tell(name: string, news: News, stopping: AbortSignal): Promise<void> {
    const { clock, findMailer, logger } = this.#parts
    const { languages, organisation } = await this.#readOperators()
    const listUntold = (told: readonly string[] = []): readonly string[] =>
      news === 'down' ? [...languages.keys()].filter((address) => !told.includes(address)) : told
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
      const told = news === 'down' ? [...others, address] : others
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
    const { clock, member, readUrl } = this.#parts
    const text = words[language]
    const members = member.list()
    const count = text.count(members.filter(({ isServing }) => isServing).length, members.length)
    const button = { button: text.open, url: `${readUrl()}/#/office/cluster` }
    if (news !== 'down') return { subject: text[news](name), blocks: [count, button] }

    const address = members.find((one) => one.name === name)?.address ?? ''
    const minutes = Math.max(1, Math.round((clock.monotonicMs() - (this.#downSince.get(name) ?? 0)) / 60_000))
    return { subject: text.down(name), blocks: [text.silent(address, minutes), count, text.advice, button] }
  }
}
