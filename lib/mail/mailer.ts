/**
 * Sends e-mail over a few SMTP connections that stay open, because providers limit logins. Each call makes one attempt,
 * and its caller decides whether to retry from the `MailError`. A process has one mailer, so that its limits hold for all mail.
 */
import { hash } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { domainToASCII } from 'node:url'
import type { Clock } from '../runtime/clock.ts'
import type { Drill } from '../runtime/drill.ts'
import type { Logger } from '../runtime/logger.ts'
import { ConnectionPool } from './connection-pool.ts'
import { layOutMail, logoContentId, type MailContent, type MailLook, toOneLine } from './layout.ts'
import { blameInheritedAccount, explainFailure, MailError, UnconfirmedMailError } from './mail-error.ts'
import { MailPace } from './pace.ts'
import { type MailRefusals, RefusalRecord } from './refusal-record.ts'
import { type MailPriority, SendQueue } from './send-queue.ts'
import { SentCount, type SharedCounts } from './sent-count.ts'
import { type MailConfig, parseSender } from './settings.ts'
import { parseSmtpUrl } from './smtp-url.ts'
import { reportHandOver, smtpTimeouts, Transmission } from './transmission.ts'

export interface MailAttachment {
  readonly filename: string
  readonly contentType: string
  readonly content: Buffer | string
}

/** The lists that a reader can stop, each with its description for mail programs. */
const listDescriptions = { interests: 'Matching auctions', notices: 'Auction notices' }

export interface Mail extends MailContent {
  readonly attachments?: readonly MailAttachment[] | undefined
  readonly to: string
  /** The recipient's name. */
  readonly toName?: string | undefined
  /** The sender's name, used if MARTILLO_MAIL_FROM has none. */
  readonly fromName?: string | undefined
  readonly replyTo?: string | undefined
  /** The local part of the Message-ID. Keep it the same across retries, so that mail programs can hide a duplicate. */
  readonly id?: string | undefined
  /** The list that `unsubscribeUrl` stops. Absent if unsubscribing does not stop this message. */
  readonly list?: keyof typeof listDescriptions | undefined
}

/** How mail is going. It cannot send, so any code may use it. */
export interface MailerStatus {
  /** The sender's address. */
  readonly from: string
  readonly queue: Omit<SendQueue, 'take' | 'changeLimits'>
  /** Why no mail leaves: the account is refused, or the last attempt did not reach the server. */
  readonly problem: string | undefined
  /** How long the mail server takes for a message. Absent unless that is unusually long. */
  readonly slowSeconds: number | undefined
  /** Absent if none of the latest messages was refused. */
  readonly refusals: MailRefusals | undefined
}

/**
 * Whatever is sent here is lost if its one attempt fails. So only sign-in mail, tests and alarms go directly, and all other mail
 * goes through the outbox to the notifier. scripts/lint/direct-mail.test.ts lists the files that may use this type.
 */
export interface Mailer extends MailerStatus {
  /** Sends the waiting and all later messages through another server. Returns false if `config` names none. */
  changeServer(config: MailConfig): boolean
  /** Sends a message that someone is waiting for. Resolves when the mail server has accepted it. Rejects with a `MailError`. */
  send(mail: Mail, signal?: AbortSignal): Promise<void>
  /**
   * Like `send`, with a priority. The wait may be long, so `write` is called only when the turn has come. It returns
   * `undefined` if there is nothing to send any more, and its errors are passed on.
   */
  sendInTurn(
    priority: MailPriority,
    write: () => Promise<Mail | undefined>,
    signal?: AbortSignal,
    /** Ends the wait for a turn, but leaves a message alone once it has its turn. */
    recall?: AbortSignal,
  ): Promise<void>
  /** Aborts the messages that are waiting or in flight, and closes the connections. Never rejects. */
  close(): Promise<void>
}

interface MailerParts {
  readonly clock: Clock
  readonly logger: Logger
  /** Holds the count for the daily quota. */
  readonly dataFolder: string
  readonly sharedCounts?: SharedCounts | undefined
  /** Limits each message's whole exchange. Default: the deadlines of RFC 5321. */
  readonly timeoutMs?: number
  /** If it rejects, the message is sent without logo and colour. */
  readonly readLook?: () => Promise<MailLook | undefined>
  readonly drill?: Drill | undefined
  /** A message for which `keep` returns true is not sent. */
  readonly inbox?: { keep(mail: Mail): boolean } | undefined
}

const interrupted = (): MailError => new MailError('Sending was interrupted.', true)

function checkRecipient(to: string): void {
  if (!/^[^\s@<>,;\p{Cc}]+@[^\s@<>,;\p{Cc}]+$/u.test(to))
    throw new MailError('The recipient is not a valid e-mail address.', false)
}

/** Connects with the first message. */
function openAccount(config: MailConfig, clock: Clock) {
  const sender = parseSender(config.mailFrom ?? '')
  const parsed = parseSmtpUrl(config.smtpUrl ?? '')
  if (typeof parsed === 'string' || sender === undefined) return undefined
  const { intervalMs, ...server } = parsed
  const settings = {
    // The default is an address literal on most machines, which some relays refuse.
    name: domainToASCII(sender.address.split('@')[1] ?? '') || 'localhost',
    ...server,
    ...smtpTimeouts,
    pool: true,
    // Only to replace a connection that the server closed while it was idle.
    maxRequeues: 1,
    disableFileAccess: true,
    disableUrlAccess: true,
  } as const
  // Loaded here, so that a server without mail starts sooner.
  const transport = import('nodemailer').then(({ createTransport }) => {
    const open = (maxMessages: number) =>
      createTransport({ ...settings, maxMessages }).use('stream', reportHandOver)
    const usual = new ConnectionPool(() => open(server.maxMessages))
    // An extra connection closes after its message, so that the account is back within its limit.
    const extra = open(1)
    function close(): void {
      usual.close()
      extra.close()
    }
    return { usual, extra, close }
  })
  const isInherited = config.isMailInherited === true
  return {
    sender,
    server,
    intervalMs,
    isInherited,
    transport,
    record: new RefusalRecord(sender.address, clock),
  }
}

function openCounts(parts: MailerParts): Record<keyof SharedCounts, SentCount> {
  const { dataFolder, sharedCounts } = parts
  return {
    sent: new SentCount(join(dataFolder, 'mail-sent.json'), parts, sharedCounts?.sent),
    interests: new SentCount(join(dataFolder, 'mail-sent-interests.json'), parts, sharedCounts?.interests),
  }
}

/** Returns undefined if no mail server is configured. */
export function createMailer(config: MailConfig, parts: MailerParts): Mailer | undefined {
  const first = openAccount(config, parts.clock)
  if (first === undefined) return undefined
  let account = first
  let counts: ReturnType<typeof openCounts> | undefined
  let unreachable: string | undefined
  let pace = new MailPace()
  function readLimits(limit: number | undefined) {
    const limits = { connections: account.server.maxConnections, intervalMs: account.intervalMs }
    if (limit === undefined) return { ...limits, quota: undefined }
    counts ??= openCounts(parts)
    return { ...limits, quota: { limit, ...counts } }
  }
  const queue = new SendQueue({ ...parts, ...readLimits(config.mailDailyQuota) })
  const closing = new AbortController()
  setMaxListeners(0, closing.signal)

  async function transmit(mail: Mail, attempt: AbortController, isExtra: boolean): Promise<void> {
    checkRecipient(mail.to)
    const { signal } = attempt
    const { isInherited, record, sender, server, transport } = account
    const look = await parts.readLook?.().catch(() => undefined)
    const transmission = new Transmission(attempt, parts.timeoutMs)
    const endTiming = pace.begin()
    try {
      const message = { ...compose(mail, sender, look), signal, onHandOver: transmission.onHandOver }
      await (await transport)[isExtra ? 'extra' : 'usual'].sendMail(message)
      unreachable = undefined
      record.note(mail.to, undefined)
    } catch (error) {
      const cause = transmission.judge(
        signal.aborted ? signal.reason : explainFailure(error, mail.to, server.auth?.pass),
      )
      const isUnconfirmed = cause instanceof UnconfirmedMailError
      const failure = isInherited && !isUnconfirmed ? blameInheritedAccount(cause) : cause
      if (transport === account.transport)
        unreachable = failure.status === undefined ? failure.message : undefined
      if (!failure.retryable && !isUnconfirmed) record.note(mail.to, failure.message)
      throw failure
    } finally {
      transmission.end()
      endTiming()
    }
  }

  const sendInTurn: Mailer['sendInTurn'] = async (priority, write, signal, recall) => {
    if (parts.drill?.isOn === true) throw new MailError('No mail is sent in drill mode.', true)
    const attempt = new AbortController()
    const abort = (): void => attempt.abort(interrupted())
    const stops = signal === undefined ? [closing.signal] : [closing.signal, signal]
    for (const stop of stops) stop.addEventListener('abort', abort)
    if (stops.some(({ aborted }) => aborted)) abort()
    const turn = await queue.take(priority, AbortSignal.any([attempt.signal, recall ?? attempt.signal]))
    try {
      if (turn === undefined) throw interrupted()
      const mail = await write()
      const leaves = mail !== undefined && parts.inbox?.keep(mail) !== true
      if (leaves) await transmit(mail, attempt, turn.isExtra)
      turn.release(leaves ? 'sent' : 'skipped')
    } catch (error) {
      turn?.release(error instanceof MailError ? error : 'skipped')
      throw error
    } finally {
      for (const stop of stops) stop.removeEventListener('abort', abort)
    }
  }

  return {
    get from() {
      return account.sender.address
    },
    get problem() {
      return queue.pause?.reason ?? unreachable
    },
    get slowSeconds() {
      return pace.slowSeconds
    },
    get refusals() {
      return account.record.summarise()
    },
    changeServer(changed) {
      const next = openAccount(changed, parts.clock)
      if (next === undefined) return false
      void account.transport.then((transport) => transport.close())
      account = next
      unreachable = undefined
      pace = new MailPace()
      queue.changeLimits(readLimits(changed.mailDailyQuota))
      return true
    },
    queue,
    send: (mail, signal) => sendInTurn('code', async () => mail, signal),
    sendInTurn,
    async close() {
      closing.abort()
      await account.transport.then((transport) => transport.close())
      await Promise.all([counts?.sent.flush(), counts?.interests.flush()])
    },
  }
}

type Sender = NonNullable<ReturnType<typeof parseSender>>

/**
 * RFC 2919. The sender's domain may be a provider's, such as gmail.com, so only the site's will do. A site without one uses the
 * RFC's namespace `localhost`, where a hash of the sender keeps its lists apart from other sites'.
 */
function formatListId(list: NonNullable<Mail['list']>, unsubscribeUrl: string, sender: Sender): string {
  const { hostname } = new URL(unsubscribeUrl)
  const isDomain = hostname.includes('.') && isIP(hostname) === 0
  const domain = isDomain ? hostname : `${hash('sha256', sender.address).slice(0, 32)}.localhost`
  return `${listDescriptions[list]} <${list}.${domain}>`
}

function compose(mail: Mail, sender: Sender, look: MailLook | undefined) {
  const { draft, list, replyTo, unsubscribeUrl } = mail
  const listId = list && unsubscribeUrl && formatListId(list, unsubscribeUrl, sender)
  const logo = draft &&
    look?.logo && { filename: 'logo.png', cid: logoContentId, content: Buffer.from(look.logo.bytes) }
  return {
    from: { name: toOneLine(sender.name || (mail.fromName ?? '')), address: sender.address },
    to: { name: toOneLine(mail.toName ?? ''), address: mail.to },
    subject: toOneLine(mail.subject),
    text: mail.text,
    html: draft && look ? layOutMail(draft, look).html : mail.html,
    ...(replyTo && { replyTo: { name: '', address: replyTo } }),
    attachments: [...(mail.attachments ?? []), ...(logo ? [logo] : [])],
    ...(mail.id === undefined ? {} : { messageId: `<${mail.id}@${sender.address.split('@')[1]}>` }),
    headers: {
      'Auto-Submitted': 'auto-generated',
      'Content-Language': mail.language,
      ...(listId && { 'List-Id': { prepared: true, value: listId } }),
      ...(unsubscribeUrl && { 'List-Unsubscribe': { prepared: true, value: `<${unsubscribeUrl}>` } }),
      // RFC 8058 allows one-click unsubscribe only over HTTPS.
      ...(unsubscribeUrl?.startsWith('https:') && { 'List-Unsubscribe-Post': 'List-Unsubscribe=One-Click' }),
    },
  }
}
