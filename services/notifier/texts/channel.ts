/**
 * The notifier's text channel: makes one attempt to send a queued notice. The number is read here and goes only to Twilio.
 * A text that is given up becomes no dead letter, because the replicated state lists it. Source: docs/operating/texts.md.
 */

import { LRUCache } from 'lru-cache'
import { limitEntries } from '../../../lib/runtime/cache-limits.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Drill } from '../../../lib/runtime/drill.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { divideDailyLimit, measureCarryMs, sendText } from '../../../lib/texts/send.ts'
import { findTextAccount, type TextAccount, type TextConfig } from '../../../lib/texts/settings.ts'
import { type TextFailure, type TwilioApi, twilioApi } from '../../../lib/texts/twilio.ts'
import type { MailMessage, MailNotice } from '../../../protocol/office/mail.ts'
import { findObstacle } from '../../../protocol/office/message-obstacles.ts'
import { isGeneralCause, resendDelaysMs, textCauses } from '../../../protocol/office/text-kinds.ts'
import type { Passage } from '../gate.ts'
import { readBlock } from '../mail/blocked.ts'
import { SellerShares } from '../seller-shares.ts'
import type { PostResult } from '../webhook.ts'
import { findTextNews, type Sources, summariseText, type TextNews } from './news.ts'
import { ReportPoller } from './report-poller.ts'
import { SenderQueue } from './sender-queue.ts'
import type { AcceptedText, TextHistory } from './source.ts'
import { writeText } from './wording.ts'

/** The delay after each attempt whose response was lost. Each could be one more copy on the phone, which only money is worth. */
const uncertainDelaysMs: Readonly<Record<TextNews['kind'], readonly number[]>> = {
  invitation: [5_000],
  outbid: [5_000],
  new_close: [5_000],
  result: [5_000, 20_000, 60_000, 300_000],
  bill: [5_000, 20_000, 60_000, 300_000],
}
const uncertainRemembered = 10_000
/** How long a text waits for a failure that concerns everybody to be fixed. */
const retryForMs = { outbid: 15 * 60_000, other: 4 * 3_600_000 }
const retryDelayMs = { shortest: 1_000, longest: 60_000 }

interface ChannelParts {
  readonly config: TextConfig
  /** `undefined` while the state nodes have not been reached. */
  readonly sources: () => Partial<Sources> | undefined
  readonly clock: Clock
  readonly logger: Logger
  readonly drill?: Drill
  readonly twilio?: TwilioApi
}

type Signals = Pick<Passage, 'stop' | 'isOwned' | 'recall'>

const drop = (detail: string): PostResult => ({ ok: false, failure: 'obsolete', detail })
const hold = (detail: string, retryAfterMs: number): PostResult => ({
  ok: false,
  failure: 'held',
  detail,
  retryAfterMs,
})

const statesWin = (news: TextNews): boolean =>
  news.kind === 'result' && (news.wins.length > 0 || news.corrections.some(({ kind }) => kind === 'repriced'))

interface WrittenText {
  readonly to: string
  readonly body: string
  readonly summary: Omit<AcceptedText, 'textId'>
  /** The history to record after sending. */
  readonly history: TextHistory
}

/** A text that may have arrived, because a response was lost. */
interface Uncertain extends Pick<WrittenText, 'history' | 'summary'> {
  readonly attempts: number
  readonly retryAtMs: number
}

export class TextChannel {
  readonly #parts: ChannelParts
  #account: TextAccount | undefined
  readonly #queue: SenderQueue
  readonly #poller: ReportPoller
  readonly #shares: SellerShares
  /** A person's queues share one history, so only one of them is served at a time. */
  readonly #busy = new Set<string>()
  readonly #uncertain = new LRUCache<string, Uncertain>(limitEntries(uncertainRemembered))

  constructor(parts: ChannelParts) {
    const { clock, drill, sources, twilio = twilioApi } = parts
    this.#parts = parts
    this.#queue = new SenderQueue(clock)
    this.#shares = new SellerShares(clock)
    this.#poller = new ReportPoller({
      clock,
      source: () => sources()?.texts,
      ask: (textId) => (this.#account && !drill?.isOn ? twilio.readText(this.#account, textId) : undefined),
    })
    this.change(parts.config)
  }

  change(config: TextConfig): void {
    this.#account = findTextAccount(config)
    this.#queue.setRate(this.#account?.perSecond ?? 1)
    this.adoptOpenTexts()
  }

  /** Asks Twilio about the texts that an earlier process has left open. */
  adoptOpenTexts(): void {
    if (this.#account !== undefined) void this.#poller.adopt()
  }

  /** Turns away the waiting texts, so that a shutdown waits only for those in flight. */
  stop(): void {
    this.#queue.stop()
    this.#poller.stop()
  }

  /** `body` is the queued event. Never rejects. */
  async send(body: string, signals: Signals): Promise<PostResult> {
    const { id, data: notice } = JSON.parse(body) as MailMessage['event']
    const { mail, texts } = this.#parts.sources() ?? {}
    if (mail === undefined || texts === undefined)
      return {
        ok: false,
        failure: 'network',
        detail: 'The notifier cannot look up numbers. Give it --state.',
      }

    const waitMs = Math.min(this.#findStartMs(id, notice) - this.#parts.clock.nowMs(), retryDelayMs.longest)
    if (waitMs > 0) return hold('The previous attempt failed.', waitMs)
    if (!(await this.#queue.take(notice, signals.recall))) return hold('Many texts are waiting.', 15_000)
    return await this.#attempt({ mail, texts }, id, notice, signals).finally(() => this.#queue.release())
  }

  #findStartMs(id: string, { atMs, resends }: MailNotice): number {
    const resendAtMs = resends === undefined ? 0 : atMs + (resendDelaysMs[resends - 1] ?? 0)
    return this.#uncertain.get(id)?.retryAtMs ?? resendAtMs
  }

  async #attempt(sources: Sources, id: string, notice: MailNotice, signals: Signals): Promise<PostResult> {
    const { recipient } = notice
    if (signals.stop.aborted) return { ok: false, failure: 'stopped', detail: 'the notifier is stopping' }
    if (this.#busy.has(recipient)) return hold('Another text to this person is on its way.', 250)

    this.#busy.add(recipient)
    try {
      const written = await this.#write(sources, notice)
      const result = 'body' in written ? await this.#post(sources, id, notice, written, signals) : written

      // A text that may have arrived must be corrected later too.
      const uncertain = !result.ok && result.failure === 'obsolete' && this.#uncertain.get(id)
      if (uncertain)
        await sources.texts
          .noteHistory(recipient, uncertain.history, { ...uncertain.summary, textId: '' })
          .catch(() => undefined)
      return result
    } catch (error) {
      // Errors of the state nodes have a code, and are expected during an outage.
      if (!(error instanceof Error && 'code' in error)) this.#parts.logger.warn('text_not_sent', { error })
      const detail = 'The recipient could not be looked up in the state nodes.'
      return { ok: false, failure: 'deferred', detail, retryAfterMs: 5_000 }
    } finally {
      this.#busy.delete(recipient)
    }
  }

  /** The text is written only at its turn, so that the wait cannot make it untrue. */
  async #write(sources: Sources, notice: MailNotice): Promise<WrittenText | PostResult> {
    const { mail, texts } = sources
    await mail.refresh()
    const reader = await mail.readPerson(notice.recipient)
    const circumstances = {
      isBlocked: await readBlock(mail, notice),
      hasNewClose: notice.newClose !== undefined,
    }
    const obstacle = findObstacle(notice.kind, 'text', reader, circumstances)
    if (obstacle !== undefined || reader?.mobile === undefined)
      return drop(`This person gets no such text: ${obstacle}.`)

    const phone = await texts.readHistory(notice.recipient)
    const found = await findTextNews(sources, notice, phone, this.#parts.clock.nowMs())
    if (found === undefined) return drop('The notice is no longer true, or an earlier text covered it.')
    if ('waitMs' in found) return hold('This person got such a text less than a minute ago.', found.waitMs)

    const { history, news } = found
    const body = writeText(news, {
      language: reader.language ?? 'en',
      organisation: (await mail.readOrganisation()).organisationName,
      name: reader.name,
      sharesNumber: phone.sharesNumber === true,
      notice,
      next: statesWin(news) ? await mail.readNextStep(notice) : undefined,
      isFirst: !reader.wasTexted,
    })
    return { to: reader.mobile.number, body, history, summary: summariseText(news, notice) }
  }

  async #post(
    { mail, texts: source }: Sources,
    id: string,
    notice: MailNotice,
    written: WrittenText,
    { isOwned }: Signals,
  ): Promise<PostResult> {
    const { drill, logger, twilio = twilioApi } = this.#parts
    const { baseUrl, recipient: buyerId } = notice
    const { body, history, summary, to } = written
    const ledger = await source.openLedger()
    const account = this.#account
    if (drill?.isOn) return hold('No texts are sent in drill mode.', retryDelayMs.shortest)
    if (isOwned?.() === false) return hold('Another member may be sending this text.', 0)
    if (account === undefined) {
      logger.warn('text_not_sent', { reason: 'the notifier has no Twilio account' })
      return drop('Texts are turned off.')
    }

    const alertsPerDay = divideDailyLimit(account).alerts
    const overShare = await this.#shares.enforce(mail, { notice, channel: 'text', dailyLimit: alertsPerDay })
    if (overShare !== undefined) return overShare

    // A text that a limit refuses takes none of the sender's time.
    const post: TwilioApi['postText'] = (...request) => {
      this.#queue.occupy(measureCarryMs(account, body))
      return twilio.postText(...request)
    }
    const outcome = await sendText(account, ledger, { kind: summary.kind, to, body, baseUrl, buyerId }, post)

    // Nothing may reject from here on, or the text would be sent again.
    const phone = await source.readHistory(buyerId).catch(() => undefined)
    this.#queue.noteBacklog(phone?.backlogMs ?? 0)
    if (outcome.failure !== undefined) return this.#judge(id, notice, written, outcome.failure)

    this.#shares.noteSent(notice, alertsPerDay)
    const textId = outcome.sid
    await source.noteHistory(buyerId, history, { ...summary, textId }).catch(() => undefined)
    if (textId !== '') this.#poller.follow({ buyerId, number: to, textId })
    return { ok: true, status: 201 }
  }

  #judge(
    id: string,
    { atMs }: MailNotice,
    { history, summary }: WrittenText,
    { cause, isUncertain }: TextFailure,
  ): PostResult {
    const detail = textCauses[cause]
    const nowMs = this.#parts.clock.nowMs()
    if (isUncertain) {
      const attempts = (this.#uncertain.get(id)?.attempts ?? 0) + 1
      const delayMs = uncertainDelaysMs[summary.kind][attempts - 1]
      this.#uncertain.set(id, { attempts, history, summary, retryAtMs: nowMs + (delayMs ?? 0) })
      return delayMs === undefined ? drop(detail) : hold(detail, retryDelayMs.shortest)
    }

    const ageMs = nowMs - atMs
    const mayPass = isGeneralCause(cause) || cause === 'expired'
    if (!mayPass || ageMs > retryForMs[summary.kind === 'outbid' ? 'outbid' : 'other']) return drop(detail)
    return hold(detail, Math.min(Math.max(ageMs, retryDelayMs.shortest), retryDelayMs.longest))
  }
}
