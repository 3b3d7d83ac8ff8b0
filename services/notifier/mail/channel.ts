/**
 * The notifier's e-mail channel: makes one attempt to send a queued notice. Retries and dead letters are in delivery.ts.
 * The address is read here and goes only to the mail server. Source: docs/operating/mail.md.
 */

import { createHash } from 'node:crypto'
import { layOutMail, type MailContent } from '../../../lib/mail/layout.ts'
import { MailError, RefusedAddressError, UnconfirmedMailError } from '../../../lib/mail/mail-error.ts'
import type { Mail, Mailer } from '../../../lib/mail/mailer.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { MailMessage, MailNotice } from '../../../protocol/office/mail.ts'
import { isAlwaysSent, messageRules } from '../../../protocol/office/mail-kinds.ts'
import type { MessageFate } from '../../../protocol/office/message-fates.ts'
import { findObstacle, type Obstacle, toFate } from '../../../protocol/office/message-obstacles.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { BoundedSet } from '../bounded-set.ts'
import type { Passage } from '../gate.ts'
import { SellerShares } from '../seller-shares.ts'
import type { PostFailure, PostResult } from '../webhook.ts'
import { readBlock } from './blocked.ts'
import type { DemoInbox } from './demo-inbox.ts'
import { findNews, type News } from './news.ts'
import { ReaderLocks } from './reader-locks.ts'
import { attributeToSeller } from './seller-mail.ts'
import type { MailHistory, MailSource, MailVerdict, Organisation, Reader } from './source.ts'
import { writeMail } from './templates.ts'
import { writeWarning } from './warning.ts'

/** Beyond this many, messages are put back, so that a hanging mail server cannot fill the notifier and starve webhooks. */
const waitingForConnection = 500
const putBackCounted = 100_000
const putBackMs = 15_000
const failuresRemembered = 100

/** A message whose last attempt failed and that will be retried. */
export interface RetriedMail {
  readonly id: string
  readonly kind: string
  readonly recipient: string
  readonly reason: string
  readonly atMs: number
}

interface ChannelParts {
  readonly config: { readonly pdfFonts: readonly string[] }
  /** `undefined` if no mail server is configured. */
  readonly mailer: Mailer | undefined
  /** Present on a demo. */
  readonly inbox?: DemoInbox | undefined
  readonly logger: Logger
  /** `undefined` while the state nodes have not been reached. */
  readonly source: () => MailSource | undefined
  readonly clock: Clock
}

const fail = (failure: PostFailure, detail: string): PostResult => ({ ok: false, failure, detail })
const notSetUp = fail('network', 'MARTILLO_SMTP_URL is not set on the notifier.')
const obsolete = fail('obsolete', 'the notice is no longer true, or its recipient gets no e-mail')
/** The address changed after the message was queued. An invoice is still due, so staff must see that it was not sent. */
const unconfirmed = fail('gone', 'The e-mail address is not confirmed. Confirm it under People, and retry.')

/** A donor of lots has no record. The letter brings the name and address that staff entered. */
const donor: Reader = { name: '', email: '', emailStatus: 'vouched', mailOptOut: false }
const practiceWords = { en: '[PRACTICE]', es: '[ENSAYO]' }

const deriveMessageId = (id: string, { atMs }: MailNotice): string =>
  createHash('sha256').update(`${id} ${atMs}`).digest('hex').slice(0, 32)

/** Never rejects, because the attempt has its result already. */
async function noteFate(source: MailSource, notice: MailNotice, fate: MessageFate): Promise<void> {
  if (messageRules[notice.kind].isRecorded) await source.noteFate(notice, fate, 'mail').catch(() => undefined)
}

/** Ends a message that has met an obstacle since it was queued. */
async function giveUp(source: MailSource, notice: MailNotice, obstacle: Obstacle): Promise<PostResult> {
  await noteFate(source, notice, toFate(obstacle))
  return obstacle === 'unverified' && isAlwaysSent(notice.kind) ? unconfirmed : obsolete
}

/** The person may have another address by now, of which the verdict says nothing. Never rejects. */
async function noteVerdict(
  source: MailSource,
  { recipient }: MailNotice,
  { to }: Mail,
  verdict: MailVerdict,
): Promise<void> {
  const person = await source.readPerson(recipient).catch(() => undefined)
  if (person?.email === to) await source.noteBounce?.(recipient, verdict).catch(() => undefined)
}

type Signals = Pick<Passage, 'stop' | 'recall' | 'isOwned' | 'isRequeued'>

interface Attempt extends Signals {
  /** An operator retries a dead letter. That is not limited to a seller's share, and also goes to a refused address. */
  readonly isRetry: boolean
  /** Called once the message has a connection, before it is written. */
  onTurn(): Promise<void>
}

interface Written {
  readonly mail: Mail
  /** The previous message to this reader was refused. */
  readonly hasBounced: boolean
  /** The history to record after sending. */
  readonly remember: ((sentAtMs: number) => MailHistory) | undefined
}

export class MailChannel {
  readonly #parts: ChannelParts
  readonly #putBack = new BoundedSet(putBackCounted)
  readonly #retried = new Map<string, RetriedMail>()
  readonly #shares: SellerShares
  readonly #readers = new ReaderLocks()

  constructor(parts: ChannelParts) {
    this.#parts = parts
    this.#shares = new SellerShares(parts.clock)
  }

  listRetried(): readonly RetriedMail[] {
    return [...this.#retried.values()]
  }

  countPutBack(): number {
    return this.#putBack.size
  }

  /** Call when another member has taken over the delivery. */
  forget(): void {
    this.#retried.clear()
    this.#putBack.clear()
  }

  /** The message was delivered, dropped or dead-lettered. */
  settle(id: string): void {
    this.#retried.delete(id)
    this.#putBack.delete(id)
  }

  /** `body` is the queued event. If `mayWait` is false, a pause or a used-up quota fails the attempt. Never rejects. */
  async send(body: string, signals: Signals, mayWait = true): Promise<PostResult> {
    const { inbox, logger, mailer } = this.#parts
    const source = this.#parts.source()
    if (mailer === undefined && inbox === undefined) return notSetUp
    if (source === undefined)
      return fail('network', 'The notifier cannot look up addresses. Give it --state and the cluster secret.')
    try {
      const { id, data } = JSON.parse(body) as MailMessage['event']
      if (mailer === undefined) return await this.#keepInInbox(source, id, data)

      const { priority } = messageRules[data.kind]
      const delay = mailer.queue.explainDelay(priority)
      if (!mayWait && delay !== undefined) return fail('held', delay)
      if (mailer.queue.countWaiting(priority) >= waitingForConnection) {
        const detail = delay ?? 'Many messages are waiting for the mail server.'
        if (mayWait) this.#putBack.add(id)
        return { ok: false, failure: 'held', detail, retryAfterMs: putBackMs }
      }
      this.#putBack.delete(id)

      let release = (): void => undefined
      const onTurn = async (): Promise<void> => {
        release = await this.#readers.acquire(data)
      }
      const attempt = { ...signals, isRetry: !mayWait || signals.isRequeued === true, onTurn }
      const result = await this.#attempt(mailer, source, { id, data }, attempt).finally(() => release())
      if (!result.ok && (result.failure === 'status' || result.failure === 'network'))
        this.#noteRetry({ id, kind: data.kind, recipient: data.recipient, reason: result.detail })
      return result
    } catch (error) {
      // Errors of the state nodes have a code, and are expected during an outage.
      if (!(error instanceof Error && 'code' in error)) logger.warn('mail_not_written', { error })
      const detail = 'The recipient could not be looked up in the state nodes.'
      return { ok: false, failure: 'deferred', detail, retryAfterMs: 5_000 }
    }
  }

  /** For a demo without a mail server. With one, the mailer diverts these messages. */
  async #keepInInbox(source: MailSource, id: string, notice: MailNotice): Promise<PostResult> {
    const written = await this.#write(source, id, notice, false)
    if (!('mail' in written)) return written
    if (this.#parts.inbox?.keep(written.mail) !== true) return notSetUp

    await this.#noteSent(source, notice, written)
    return { ok: true, status: 250 }
  }

  async #attempt(
    mailer: Mailer,
    source: MailSource,
    { id, data: notice }: Pick<MailMessage['event'], 'id' | 'data'>,
    { isOwned, isRetry, onTurn, recall, stop }: Attempt,
  ): Promise<PostResult> {
    const { clock } = this.#parts
    let written = obsolete as Written | PostResult
    let startedMs = clock.monotonicMs()
    let hasTurn = false
    const write = async (): Promise<Mail | undefined> => {
      hasTurn = true
      await onTurn()
      startedMs = clock.monotonicMs()
      written = await this.#write(source, id, notice, isRetry)
      if ('mail' in written && !isRetry) {
        const outgoing = { notice, dailyLimit: mailer.queue.quota?.limit, draft: written.mail.draft }
        written = (await this.#shares.enforce(source, { ...outgoing, channel: 'mail' })) ?? written
      }
      if (isOwned?.() === false) written = fail('deferred', 'Another member may be sending this message.')
      return 'mail' in written ? written.mail : undefined
    }
    const timed = (result: PostResult): PostResult => ({
      ...result,
      tookMs: Math.round(clock.monotonicMs() - startedMs),
    })
    try {
      await mailer.sendInTurn(messageRules[notice.kind].priority, write, stop, recall)
    } catch (error) {
      if (!(error instanceof MailError)) throw error
      // Staff decide whether to send it again.
      if (error instanceof UnconfirmedMailError) return timed(fail('gone', error.message))
      if (stop.aborted || mailer.queue.isStopped) return fail('stopped', 'the notifier is stopping')
      if (!hasTurn && recall?.aborted === true)
        return fail('held', 'The message went back to the queue to wait.')
      const { message: detail, problem, retryable, status } = error
      if (problem !== undefined) return timed(fail('held', detail))
      const verdict = error instanceof RefusedAddressError ? 'address_refused' : 'message_refused'
      if (!retryable && 'mail' in written) {
        await noteVerdict(source, notice, written.mail, verdict)
        await noteFate(source, notice, 'failed')
      }
      if (status === undefined) return timed(fail(retryable ? 'network' : 'gone', detail))
      return timed({ ok: false, failure: retryable ? 'status' : 'gone', detail, status })
    }
    if (!('mail' in written)) return timed(written)
    this.#shares.noteSent(notice, mailer.queue.quota?.limit, written.mail.draft)
    await this.#noteSent(source, notice, written)
    if (isRetry) await noteFate(source, notice, 'queued')
    return timed({ ok: true, status: 250 })
  }

  async #noteSent(source: MailSource, notice: MailNotice, written: Written): Promise<void> {
    const { clock } = this.#parts
    if (written.hasBounced) await noteVerdict(source, notice, written.mail, 'accepted')
    // If this fails, the warning is sent again, which is better than keeping its address for ever.
    if (notice.kind === 'ACCOUNT_WARNING') await source.forgetWarning(notice.recipient, notice.seq ?? 0)
    // If this fails, the reader may be told again. Retrying the message would make that certain.
    if (written.remember !== undefined)
      await source.noteHistory(notice.recipient, written.remember(clock.nowMs())).catch(() => undefined)
  }

  /** Returns the message, or the reason not to send one now. */
  async #write(
    source: MailSource,
    id: string,
    notice: MailNotice,
    isRetry: boolean,
  ): Promise<Written | PostResult> {
    await source.refresh()
    if (notice.kind === 'ACCOUNT_WARNING') {
      const mail = await writeWarning(source, notice)
      if (mail === undefined) return obsolete
      const hasBounced = (await source.readPerson(notice.recipient))?.bouncedAtMs !== undefined
      return { mail: { ...mail, id: deriveMessageId(id, notice) }, hasBounced, remember: undefined }
    }

    const { address, list, topic } = messageRules[notice.kind]
    const isBilling = topic === 'document' || topic === 'letter'
    const found = isBilling ? undefined : await findNews(source, notice, this.#parts.clock.nowMs())
    if (found === undefined && !isBilling) return obsolete
    if (found !== undefined && 'waitMs' in found) {
      const detail = found.reason ?? 'This person got an outbid message less than a minute ago.'
      return { ok: false, failure: 'deferred', detail, retryAfterMs: found.waitMs }
    }
    const organisation = await source.readOrganisation()
    const isBlocked = await readBlock(source, notice)
    const reader = address === 'its_own' ? donor : await source.readPerson(notice.recipient)
    const obstacle = findObstacle(notice.kind, 'mail', reader, { isBlocked, isRetry })
    if (obstacle !== undefined || reader?.email === undefined)
      return await giveUp(source, notice, obstacle ?? 'no_address')

    const drafted =
      found === undefined
        ? await this.#writeBillingMail(source, notice, reader, organisation)
        : writeMail(
            found.news,
            reader,
            organisation,
            notice,
            await this.#readTimeZones(source, found.news, notice),
          )
    if (drafted === undefined) return obsolete
    const content = attributeToSeller(drafted, found?.news.kind ?? notice.kind, notice.seller)
    const mail = {
      to: reader.email,
      toName: reader.name,
      ...content,
      ...(isPractice(notice.about ?? '') && {
        subject: `${practiceWords[content.language]} ${content.subject}`,
      }),
      list: list === 'none' ? undefined : list,
      replyTo: organisation.contactEmail,
      fromName: organisation.organisationName,
      id: deriveMessageId(id, notice),
    }
    return { mail, hasBounced: reader.bouncedAtMs !== undefined, remember: found?.remember }
  }

  /** A notice may list lots of several sales. */
  async #readTimeZones(source: MailSource, news: News, { recipient }: MailNotice) {
    const lots = 'lots' in news ? news.lots : 'lot' in news ? [news.lot] : []
    const saleIds = new Set(lots.flatMap(({ id }) => lotOfId(id)?.saleId ?? []))
    const sales = await Promise.all([...saleIds].map((id) => source.readSale(id, recipient)))
    return new Map(sales.flatMap((sale) => (sale?.timeZone ? [[sale.id, sale.timeZone] as const] : [])))
  }

  async #writeBillingMail(
    source: MailSource,
    notice: MailNotice,
    { language = 'en', name }: Reader,
    { organisationName: organisation }: Organisation,
  ): Promise<(MailContent & Partial<Pick<Mail, 'attachments' | 'to' | 'toName'>>) | undefined> {
    const { clock, config, logger } = this.#parts
    const letter = await source.writeBillingMail(notice, { language, fonts: config.pdfFonts, clock, logger })
    if (letter === undefined) return undefined
    if (letter.invitesTo !== undefined && (await source.isBlocked(notice.recipient, letter.invitesTo)))
      return undefined
    const unsubscribeUrl =
      isAlwaysSent(notice.kind) || letter.to !== undefined ? undefined : notice.unsubscribeUrl
    return {
      ...layOutMail({ name, ...letter, language, organisation, baseUrl: notice.baseUrl, unsubscribeUrl }),
      attachments: letter.attachments,
      ...(letter.to !== undefined && { to: letter.to, toName: letter.toName }),
    }
  }

  #noteRetry(mail: Omit<RetriedMail, 'atMs'>): void {
    this.#retried.delete(mail.id)
    this.#retried.set(mail.id, { ...mail, atMs: this.#parts.clock.nowMs() })
    const [oldest = ''] = this.#retried.keys()
    if (this.#retried.size > failuresRemembered) this.#retried.delete(oldest)
  }
}
