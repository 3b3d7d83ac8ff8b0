/**
 * Mails the operators once when a problem has lasted, and once when it is over. The caller finds the problems and words the mail.
 *
 * Source: docs/internals/spec.md MEMBERS14, HEALTH7.
 */
import { z } from 'zod'
import { layOutMail, type MailLanguage } from '../../lib/mail/layout.ts'
import { MailError } from '../../lib/mail/mail-error.ts'
import type { Mail, Mailer } from '../../lib/mail/mailer.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { DeadlineError, withDeadline } from '../../lib/runtime/services.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

/** The delay after a failure of the mail server. */
const retryMs = 60_000
/** A mail server may take minutes for a message. After this long, the next alarm goes beside it. */
const slowAfterMs = 5_000
/** More would take the connections that sign-in codes need. */
const underwayMax = 2

/** By problem: the addresses that were told of it, and nothing since. */
export const toldSchema = z.record(z.string(), z.array(z.string()))
export type Told = z.infer<typeof toldSchema>

/** Outlives the sender, so that a restart or a change of the sending member repeats nothing. */
export interface ToldStore {
  /** May be a moment older than the result of `read`. */
  readonly value: Told | undefined
  read(): Promise<Told | undefined>
  change(edit: (told: Told | undefined) => Told): Promise<unknown>
}

export type AlarmText = Pick<Parameters<typeof layOutMail>[0], 'blocks' | 'subject'>

/** The problems of one moment, by name. A problem can be neither present nor over, as while it cannot be judged. */
export interface Findings {
  readonly present: readonly string[]
  /** Absent, like `writeEnd`, for an event that has no end to report. */
  isOver?(name: string): boolean
  /** Returns undefined if the problem has ended meanwhile. Without a majority, a report can wait long for its reads. */
  writeAlarm(name: string, language: MailLanguage, lastedMs: number): AlarmText | undefined
  writeEnd?(name: string, language: MailLanguage): AlarmText
}

export interface AlarmParts {
  readonly cluster: Pick<Cluster, 'read'>
  readonly told: ToldStore
  /** How long a problem must last. */
  readonly afterMs: number
  /** Returns `undefined` while this process must not send, as without a mail server or when another member delivers. */
  readonly findMailer: () => Pick<Mailer, 'send'> | undefined
  readonly onFailure: (name: string, reason: string) => void
  readonly clock: Clock
}

interface Operators {
  /** By address. */
  readonly languages: ReadonlyMap<string, MailLanguage>
  readonly organisation: string | undefined
}

interface News {
  readonly name: string
  readonly kind: 'alarm' | 'end'
  readonly write: (language: MailLanguage) => AlarmText | undefined
}

export class AlarmMail {
  readonly #parts: AlarmParts
  /** On the monotonic clock. */
  #presentSince = new Map<string, number>()
  #retryAtMs = 0
  /** By problem and address. The promises never reject. */
  readonly #underway = new Map<string, Promise<unknown>>()

  constructor(parts: AlarmParts) {
    this.#parts = parts
  }

  /** Call this regularly, also while another member sends. Rejects with `ClusterError`. */
  async report({ isOver, present, writeAlarm, writeEnd }: Findings, stopping: AbortSignal): Promise<void> {
    const { afterMs, clock, findMailer, told } = this.#parts
    const nowMs = clock.monotonicMs()
    this.#presentSince = new Map(present.map((name) => [name, this.#presentSince.get(name) ?? nowMs]))
    if (findMailer() === undefined || nowMs < this.#retryAtMs) return

    for (const [name, sinceMs] of this.#presentSince) {
      const lastedMs = nowMs - sinceMs
      if (lastedMs >= afterMs)
        await this.#tell(
          { name, kind: 'alarm', write: (language) => writeAlarm(name, language, lastedMs) },
          stopping,
        )
    }

    if (isOver === undefined || writeEnd === undefined) return
    for (const name of Object.keys(told.value ?? {}).filter(isOver))
      await this.#tell({ name, kind: 'end', write: (language) => writeEnd(name, language) }, stopping)
  }

  async #tell(news: News, stopping: AbortSignal): Promise<void> {
    const { findMailer, told } = this.#parts
    const { languages, organisation } = await this.#readOperators()
    const listUntold = (aware: readonly string[] = []): readonly string[] =>
      news.kind === 'alarm' ? [...languages.keys()].filter((address) => !aware.includes(address)) : aware
    if (listUntold(told.value?.[news.name]).length === 0) return

    // A message that ends after this is missing from what is read.
    const underwayBefore = new Set(this.#underway.keys())
    for (const to of listUntold((await told.read())?.[news.name])) {
      const key = `${news.name}\n${to}`
      if (underwayBefore.has(key)) continue
      if (this.#underway.size >= underwayMax) await Promise.race(this.#underway.values())

      const mailer = findMailer()
      if (mailer === undefined) return

      // Somebody who is no longer an operator is only forgotten.
      const language = languages.get(to)
      const text = language && news.write(language)
      if (language !== undefined && text === undefined) return

      const content = language && text && layOutMail({ language, organisation, ...text })
      if (content === undefined) await this.#remember(news, to)
      else {
        const mail = { ...content, to, fromName: organisation }
        await this.#waitBriefly(key, this.#send(mailer, news, mail, stopping))
      }
    }
  }

  /** Slow work goes on afterwards. If it then fails, its message is not remembered, so a later report sends it again. */
  async #waitBriefly(key: string, work: Promise<void>): Promise<void> {
    const forget = (): boolean => this.#underway.delete(key)
    this.#underway.set(key, work.then(forget, forget))
    try {
      await withDeadline({ work, deadlineMs: slowAfterMs, what: 'the alarm', clock: this.#parts.clock })
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error
    }
  }

  async #send(mailer: Pick<Mailer, 'send'>, news: News, mail: Mail, stopping: AbortSignal): Promise<void> {
    const { clock, onFailure } = this.#parts
    try {
      await mailer.send(mail, stopping)
    } catch (error) {
      if (!(error instanceof MailError)) throw error
      onFailure(news.name, error.message)
      if (error.retryable) {
        this.#retryAtMs = clock.monotonicMs() + retryMs
        return
      }
    }
    await this.#remember(news, mail.to)
  }

  async #remember({ kind, name }: News, address: string): Promise<void> {
    await this.#parts.told.change(({ [name]: before = [], ...rest } = {}) => {
      const others = before.filter((one) => one !== address)
      const aware = kind === 'alarm' ? [...others, address] : others
      return aware.length > 0 ? { ...rest, [name]: aware } : rest
    })
  }

  /** The first operator signs in with a token and may have no address, so the contact address stands in. */
  async #readOperators(): Promise<Operators> {
    const { cluster } = this.#parts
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
}
