/**
 * The entry point of the notifier, which carries notifications from the publisher (server/jobs) to buyers'
 * webhooks.
 *
 * They travel through a queue if one is configured, and are otherwise delivered in this process. A published
 * notification either reaches its webhook at least once, in the order of publication and with the same id, or
 * becomes a dead letter. A failing webhook delays only its own buyer.
 * Source: docs/internals/design.md, "Notifications".
 */

import { join } from 'node:path'
import { createMailer, type Mailer } from '../../lib/mail/mailer.ts'
import type { SharedCounts } from '../../lib/mail/sent-count.ts'
import type { MailConfig } from '../../lib/mail/settings.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { type Drill, noDrill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import { passingTraces, type Traces } from '../../lib/runtime/traces.ts'
import type { TextConfig } from '../../lib/texts/settings.ts'
import { isPersonalEndpoint, mailEndpoint, textEndpoint } from '../../protocol/office/mail.ts'
import { HostAddresses } from './addresses.ts'
import { type AttemptLog, openAttemptLog } from './attempt-log.ts'
import type { NotifierConfig } from './config.ts'
import { type Counters, notifierCounters } from './counters.ts'
import { eraseLetters, queueBox } from './dead-letter-box.ts'
import { type DeadLetterCopy, type DeadLetterWriter, deadLetterFile } from './dead-letter-file.ts'
import { createDelivery, type Delivery } from './delivery.ts'
import { DirectSink } from './direct-sink.ts'
import { checkRemovals, type EraseStep, Erasure } from './erasure.ts'
import { Gate } from './gate.ts'
import { deadLettersIn, hasQueue, type QueueConfig } from './homes.ts'
import { MailChannel, type RetriedMail } from './mail/channel.ts'
import { DemoInbox } from './mail/demo-inbox.ts'
import { isPush, pushKeyOf, withPush } from './push.ts'
import { QueueError } from './queue.ts'
import type { BuyerSource } from './recipients.ts'
import { loadWebhookKey, type WebhookKey, webhookKeyFromTokens, webhookSecretOf } from './secret.ts'
import type { NotificationSink } from './sink.ts'
import { TextChannel } from './texts/channel.ts'
import { type PostResult, timed, webhookPoster } from './webhook.ts'

export { type Attempt, type AttemptLog, attemptsOf, openAttemptLog } from './attempt-log.ts'
export { type ByHand, type ByHandParts, countQueuedLetters, openByHand, visitDeadLetters } from './by-hand.ts'
export { type NotifierConfig, notifierConfig } from './config.ts'
export type { DeadLetter, Fate, Visited } from './dead-letter-box.ts'
export { eraseLetters } from './dead-letter-box.ts'
export type { DeadLetterCopy } from './dead-letter-file.ts'
export { Erasure } from './erasure.ts'
export type { MailSource } from './mail/source.ts'
export { isUnlistedPush, pushKeyOf } from './push.ts'
export type { BuyerSource } from './recipients.ts'
export { loadWebhookKey, webhookKeyFromTokens, webhookSecretOf } from './secret.ts'
export { createSitePoster } from './site-poster.ts'
export type { TextSource } from './texts/source.ts'
export type { PostResult } from './webhook.ts'

/** Sockets open to webhooks. Further posts wait. */
const webhookSocketsMax = 2_048
/** Posts in the slow lane, in flight or waiting. Further ones are deferred; quick webhooks are still served. */
export const slowPostsMax = 1_024

export interface NotifierParts {
  readonly config: NotifierConfig
  readonly dataFolder: string
  /**
   * The key that signs webhooks. Default: the key in `webhookKeyFile` or the data folder, created if it is
   * missing.
   */
  readonly key?: WebhookKey
  /**
   * Whether the deployment already has buyers. If so, a missing key was lost, and creating one logs a
   * warning.
   */
  readonly hadBuyers?: boolean
  /** Tells which buyers and webhooks still exist. While there is no source, all are assumed to. */
  readonly buyers?: () => BuyerSource | undefined
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
  /** By default, trace contexts are propagated but no spans are recorded. */
  readonly traces?: Traces
  /** In drill mode, the queue is left alone and no mail is sent. */
  readonly drill?: Drill
  /** A demo keeps the mail to its invented addresses, also without a mail server. */
  readonly isDemo?: boolean
  /** Present on a member, whose records the other members keep too. */
  readonly peers?: {
    /** Resolves when a majority has this line of the dead-letter file. */
    shareDeadLetter(line: string): Promise<void>
    shareAttempt(line: string): void
  }
  /** The server in the same process. With HTTPS, it offers web push. */
  readonly site?: Parameters<typeof pushKeyOf>[2]
  /** Lets members count one daily quota of e-mail. */
  readonly sharedCounts?: SharedCounts
  readonly outside?: OutsideCalls | undefined
}

export interface RunningNotifier {
  /** The sink for a publisher in the same process. */
  readonly sink: NotificationSink
  /** Returns the secret (`whsec_…`) with which a buyer verifies its webhooks. */
  webhookSecretOf(signer: string): string
  /** The key that browsers subscribe with; `undefined` while push is off. */
  readonly pushKey: string | undefined
  /** Erases removed buyers and webhooks from dead letters and attempts. Never rejects. */
  eraseRemoved(): Promise<void>
  /** A server in the same process sends through this too, so that both share its connections and its quota. */
  readonly mailer: Mailer | undefined
  /** Present on a demo. */
  readonly demoInbox: Pick<DemoInbox, 'list'> | undefined
  /** Turns mail on or off, or changes its server. Read `mailer` again afterwards. */
  changeMail(config: MailConfig): Promise<void>
  changeTexts(config: TextConfig): void
  /** Makes one attempt to send a dead-lettered e-mail or text. */
  sendMail(body: string, endpoint?: string): Promise<PostResult>
  listRetriedMail(): readonly RetriedMail[]
  countPutBackMail(): number
  /** Call when this member has taken over the delivery. */
  adoptOpenTexts(): void
  /** Call when another member has taken over the delivery. */
  forgetRetriedMail(): void
  /** The dead-letter file. Absent with a queue. */
  readonly deadLetters?: DeadLetterCopy | undefined
  /** A server in the same process logs the attempts of the site's webhooks here too. */
  readonly attempts: Pick<AttemptLog, 'add'>
  /** Logs the attempts of another member. */
  copyAttempts(lines: readonly string[]): void
  /** The approximate length of the queue. Absent without a queue. */
  readonly countQueued?: (() => Promise<number>) | undefined
  /** Waits at most `notifierStopGraceMs` for deliveries in flight, then closes everything. Never rejects. */
  stop(): Promise<void>
}

/**
 * Returns the webhook key that all processes of a deployment share. It is read from `webhookKeyFile`, or else
 * derived from the JWT secret. Returns `undefined` if neither is set.
 */
export function sharedWebhookKey(
  { webhookKeyFile }: NotifierConfig,
  jwtSecret: string | undefined,
): WebhookKey | undefined {
  if (webhookKeyFile !== undefined) return loadWebhookKey(webhookKeyFile)
  return jwtSecret === undefined ? undefined : webhookKeyFromTokens(jwtSecret)
}

/**
 * Starts delivering from the queue at `sqsQueueUrl`, or else from the publisher in this process. Rejects with
 * `QueueError` if the queue refuses its settings, or with a file error if the key cannot be read or created.
 */
export async function startNotifier(parts: NotifierParts): Promise<RunningNotifier> {
  const { config } = parts
  const path = config.webhookKeyFile ?? join(parts.dataFolder, 'webhook.key')
  const effect =
    'a new key was created: buyers cannot verify webhook signatures until they register again and get new secrets'
  const made = (): void => {
    if (parts.hadBuyers === true) parts.logger.warn('webhook_key_lost', { path, effect })
  }
  const key = parts.key ?? loadWebhookKey(path, made)
  const privateAllowed = config.webhookPrivateAddresses === 'allow'
  const { gate, poster } = openGate(parts, key)
  const attempts = openAttemptLog({
    ...parts,
    megabytesMax: config.webhookAttemptsMb,
    share: parts.peers?.shareAttempt,
  })
  const inbox = parts.isDemo ? new DemoInbox(parts.clock) : undefined
  const mailerParts = { ...parts, inbox, readLook: async () => await parts.buyers?.()?.mail?.readLook() }
  let mailer = createMailer(config, mailerParts)
  const mail = new MailChannel({
    ...parts,
    inbox,
    get mailer() {
      return mailer
    },
    source: () => parts.buyers?.()?.mail,
  })
  const texts = new TextChannel({ ...parts, sources: () => parts.buyers?.() })
  const stopping = new AbortController()
  const started = hasQueue(config)
    ? await startOverQueue(config, { ...parts, key, gate, mail, texts, attempts }, stopping.signal)
    : startDirect({ ...parts, key, gate, mail, texts, attempts })
  const { sink, queueUrl } = started
  parts.logger.info('notifier_started', { ...(queueUrl && { queueUrl }), privateAllowed })
  const erasure = new Erasure({ ...parts, steps: [started.eraseLetters, attempts.erase] })
  erasure.start()
  return {
    sink,
    eraseRemoved: () => erasure.run(),
    get mailer() {
      return mailer
    },
    demoInbox: inbox,
    async changeMail(changed) {
      if (mailer?.changeServer(changed) === true) return
      const previous = mailer
      mailer = createMailer(changed, mailerParts)
      await previous?.close()
    },
    changeTexts: (changed) => texts.change(changed),
    async sendMail(body, endpoint) {
      const signals = { stop: stopping.signal }
      return await (endpoint === textEndpoint ? texts.send(body, signals) : mail.send(body, signals, false))
    },
    listRetriedMail: () => mail.listRetried(),
    countPutBackMail: () => mail.countPutBack(),
    adoptOpenTexts: () => texts.adoptOpenTexts(),
    forgetRetriedMail: () => mail.forget(),
    deadLetters: started.deadLetters,
    attempts,
    copyAttempts: attempts.copy,
    countQueued: started.countQueued,
    pushKey: pushKeyOf(config, key, parts.site),
    webhookSecretOf: (signer) => webhookSecretOf(key, signer),
    async stop() {
      stopping.abort()
      mailer?.queue.stop()
      texts.stop()
      await Promise.all([erasure.stop(), started.stop()])
      await mailer?.close()
      poster.close()
      await attempts.close()
    },
  }
}

/** Opens the connections to webhooks, behind their limits and challenges. */
function openGate({ buyers, clock, config }: NotifierParts, key: WebhookKey) {
  const privateAllowed = config.webhookPrivateAddresses === 'allow'
  const addresses = new HostAddresses(clock)
  const poster = webhookPoster({
    timeoutMs: config.webhookTimeoutMs,
    privateAllowed,
    now: () => clock.nowMs(),
    socketsMax: webhookSocketsMax,
    addresses,
  })
  const gate = new Gate({
    poster: timed(
      withPush(
        poster,
        config,
        () => key,
        () => clock.nowMs(),
        buyers,
      ),
      clock,
    ),
    isPush: (endpoint) => isPush(config, endpoint),
    addresses,
    clock,
    privateAllowed,
    mustRepeat: config.webhookChallenge === 'repeat',
    slowMax: slowPostsMax,
  })
  return { gate, poster }
}

interface DeliveringParts extends NotifierParts {
  readonly key: WebhookKey
  readonly gate: Gate
  readonly mail: MailChannel
  readonly texts: TextChannel
  readonly attempts: AttemptLog
}

interface Started {
  readonly sink: NotificationSink
  readonly queueUrl?: string
  readonly countQueued?: () => Promise<number>
  readonly deadLetters?: DeadLetterCopy
  readonly eraseLetters: EraseStep
  stop(): Promise<void>
}

function startDirect(parts: DeliveringParts): Started {
  const { buyers, config, clock, logger, peers } = parts
  const counters = notifierCounters(parts.metrics)
  const sharing = peers && { share: peers.shareDeadLetter, checkRemovals: () => checkRemovals(buyers?.()) }
  const deadLetter = deadLetterFile(deadLettersIn(parts.dataFolder), () => clock.nowMs(), undefined, sharing)
  const sink = new DirectSink({
    delivery: deliveryTo(deadLetter, counters, parts),
    clock,
    logger,
    deliveriesMax: config.notifierPollers,
    hasPeers: peers !== undefined,
    onTaken: (messages) => counters.sent.add(messages),
  })
  return {
    sink,
    deadLetters: deadLetter.copy,
    eraseLetters: deadLetter.erase,
    stop: () => sink.stop(config.notifierStopGraceMs),
  }
}

async function startOverQueue(
  config: QueueConfig,
  parts: DeliveringParts,
  stopping: AbortSignal,
): Promise<Started> {
  const { awaitQueue, sinkOver, consume } = await import('./over-queue.ts')
  const queue = await awaitQueue(config, parts)
  const counters = notifierCounters(parts.metrics)
  const sink = sinkOver(queue, counters, { ...parts, isReadByNotifier: config.notifierReadsQueue })

  let consumer: ReturnType<typeof consume> | undefined
  const { drill = noDrill } = parts
  void queue.opened.then((opened) => {
    if (!config.notifierReadsQueue) return
    const delivery = deliveryTo((message, reason) => opened.deadLetter(message, reason), counters, parts)
    drill.whenOff(() => {
      if (!stopping.aborted) consumer = consume(opened, delivery, config, parts)
    })
  })

  return {
    sink,
    queueUrl: config.sqsQueueUrl,
    countQueued: async () => await queue.current().count(),
    eraseLetters: eraseLetters((decide) => queueBox(queue.current()).visit(decide)),
    async stop() {
      await consumer?.stop(config.notifierStopGraceMs)
      sink.close()
      queue.close()
    },
  }
}

function deliveryTo(
  deadLetter: DeadLetterWriter,
  counters: Counters,
  {
    attempts,
    buyers,
    config,
    drill = noDrill,
    key,
    gate,
    mail,
    texts,
    clock,
    logger,
    outside,
    random,
    traces = passingTraces,
  }: DeliveringParts,
): Delivery {
  const notes = new NoteLimit({ clock, everyMs: 10_000, kindsMax: addressFailures.size })
  return createDelivery({
    policy: {
      attemptsMax: config.webhookAttemptsMax,
      baseMs: config.webhookBackoffBaseMs,
      maxMs: config.webhookBackoffMaxMs,
    },
    async post({ signers, traceparent, ...post }, line, passage) {
      // Messages that were on their way when this deployment was replaced.
      if (drill.isOn && !passage.stop.aborted)
        await new Promise<void>((resolve) => {
          drill.whenOff(resolve)
          passage.stop.addEventListener('abort', () => resolve(), { once: true })
        })
      if (isPersonalEndpoint(post.endpoint)) {
        // E-mail and texts have their own connection limits, and must not take the place of a webhook.
        passage.onSlow()
        return await (post.endpoint === textEndpoint ? texts : mail).send(post.body, passage)
      }
      const span = traces.begin('webhook', {
        kind: 'client',
        parent: traceparent,
        attributes: { id: post.id },
      })
      const secrets = signers.map((signer) => webhookSecretOf(key, signer))
      const followed = span === undefined ? {} : { traceparent: span.context }
      const result = await gate.post({ ...post, ...followed, secrets }, line, passage)
      if (result.ok || result.failure === 'gone') outside?.note('webhooks', undefined, line)
      else if (receiverFailures.has(result.failure)) outside?.note('webhooks', result.detail, line)
      span?.end({
        fault: result.ok ? undefined : result.detail,
        attributes: result.status === undefined ? {} : { 'http.response.status_code': result.status },
      })
      return result
    },
    deadLetter,
    buyers,
    random,
    onAttempt(result, id, message) {
      const counter = message.endpoint === mailEndpoint ? counters.mailAttempts : counters.attempts
      // The replicated state counts texts.
      if (message.endpoint !== textEndpoint) counter.add(1, { result: result.ok ? 'ok' : result.failure })
      attempts.add(id, message, result)
      if (result.ok || !addressFailures.has(result.failure)) return
      const omitted = notes.pass(result.failure)
      if (omitted !== undefined) logger.warn('webhook_address_refused', { reason: result.detail, omitted })
    },
    onSettled(id, outcome, reason) {
      mail.settle(id)
      counters.settled.add(1, { outcome })
      if (outcome === 'dead_lettered') logger.warn('notification_dead_lettered', { id, reason })
    },
  })
}

const receiverFailures: ReadonlySet<string> = new Set(['network', 'status', 'timeout'])
const addressFailures: ReadonlySet<string> = new Set(['endpoint_invalid', 'address_refused'])

export interface OpenSink extends NotificationSink {
  close(): Promise<void>
}

/**
 * Opens only the sink, for a server whose notifiers run in other processes. The queue may be down. Rejects with
 * `QueueError` if a setting is wrong; the code is `queue_url_missing` if `sqsQueueUrl` is not set.
 */
export async function openSink(
  parts: Pick<NotifierParts, 'config' | 'clock' | 'logger' | 'metrics' | 'outside' | 'random'>,
): Promise<OpenSink> {
  const { config, metrics } = parts
  if (!hasQueue(config))
    throw new QueueError(
      'queue_url_missing',
      'SQS_QUEUE_URL is not set: set it to the URL of the notification queue',
      false,
    )
  const { awaitQueue, sinkOver } = await import('./over-queue.ts')
  const queue = await awaitQueue(config, parts)
  const sink = sinkOver(queue, notifierCounters(metrics), parts)
  return {
    waitsForReceivers: sink.waitsForReceivers,
    webhooksOnly: sink.webhooksOnly,
    publish: (messages, isOwned) => sink.publish(messages, isOwned),
    async close() {
      sink.close()
      queue.close()
    },
  }
}

/**
 * Creates the configured queue and its dead-letter queue if they are missing, and resolves with their URLs.
 * Rejects with `QueueError`.
 */
export async function createQueues(
  config: NotifierConfig,
): Promise<{ readonly url: string; readonly deadLetterUrl: string | undefined }> {
  if (!hasQueue(config))
    throw new QueueError(
      'queue_url_missing',
      'SQS_QUEUE_URL is not set: set it to the URL of the queue to create',
      false,
    )
  const { openConfiguredQueue } = await import('./over-queue.ts')
  const queue = await openConfiguredQueue({ ...config, sqsCreateQueues: 'always' })
  queue.close()
  return { url: queue.url, deadLetterUrl: queue.deadLetterUrl }
}
