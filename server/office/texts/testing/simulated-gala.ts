/** The real state machine, publisher, delivery and text channel with default settings, on a simulated clock and without sockets. */
import { createHash } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { createMailSource } from '../../../../cmd/wiring/mail-source.ts'
import { createTextSource } from '../../../../cmd/wiring/text-source.ts'
import { ManualClock } from '../../../../lib/runtime/clock.ts'
import { createLogger } from '../../../../lib/runtime/logger.ts'
import type { Random } from '../../../../lib/runtime/random.ts'
import { parseMobile } from '../../../../lib/texts/numbers.ts'
import { sendText } from '../../../../lib/texts/send.ts'
import { findTextAccount, type TextAccount, type TextConfig } from '../../../../lib/texts/settings.ts'
import type { OutgoingText } from '../../../../lib/texts/twilio.ts'
import type { GroupId, ServerId } from '../../../../protocol/ids.ts'
import { createDelivery } from '../../../../services/notifier/delivery.ts'
import { DirectSink } from '../../../../services/notifier/direct-sink.ts'
import { TextChannel } from '../../../../services/notifier/texts/channel.ts'
import type { Command, Reply } from '../../../../state-cluster/index.ts'
import { Publisher } from '../../../engine/jobs/publisher.ts'
import { MemoryCluster } from '../../../testing/memory-cluster.ts'
import { readNextStep } from '../../billing/own-bill.ts'
import { MailLinks } from '../../mail/mail-links.ts'
import { createOutboxMail } from '../../mail/outbox-mail.ts'
import { createTextLedger } from '../texts.ts'
import { SimulatedSender } from './simulated-sender.ts'

export const stepMs = 250
const groupId = 0 as GroupId
const serverId = 's1' as ServerId
const config = {
  twilioAccountSid: 'AC1',
  twilioAuthToken: 'test',
  twilioUrl: 'http://127.0.0.1:1',
  textsFrom: '+18885550100',
  textsCountries: ['US'],
} as unknown as TextConfig
const logger = createLogger({ level: 'warn', role: 'notifier' })
const ignore = (): void => undefined

function fail(error: unknown): never {
  throw error
}

export class SimulatedGala {
  readonly clock = new ManualClock()
  readonly cluster = new MemoryCluster(this.clock)
  readonly sender: SimulatedSender
  readonly #ledger = createTextLedger(this.cluster)
  readonly #random = (): number => 0.5
  #requests = 0

  constructor(random: Random, onPost: (text: OutgoingText) => void) {
    this.sender = new SimulatedSender({ clock: this.clock, random, report: this.#ledger.report, onPost })
  }

  async start(): Promise<void> {
    const { clock, cluster } = this
    // The first number loads the library, which takes real time.
    await parseMobile('', ['US'])
    const { epoch } = (await this.ask('enlist_server', { webhooksOnly: true })) as { epoch: number }
    const sign = (text: string): string => createHash('sha256').update(text).digest('base64url')
    const site = { publicUrl: 'https://auction.hill-school.example', host: '', stripeKey: 'test' }
    const counter = { add: ignore }
    const publisher = new Publisher({
      clock,
      cluster,
      groupId,
      logger,
      serverId,
      epoch: () => epoch,
      fault: fail,
      random: this.#random,
      mail: createOutboxMail({
        mailer: undefined,
        texts: { isOn: true },
        mailLinks: new MailLinks(site, () => '', sign),
      }),
      metrics: { notifications: counter, notificationFailures: counter, notificationsDropped: counter },
      sink: this.#openSink(),
      windowMax: 1_000,
    })
    cluster.subscribe(groupId, ({ hasOutboxEntries }) => hasOutboxEntries && publisher.wake())
    publisher.start()
  }

  /** Fills in the fields that name the request. Rejects if the command is refused. */
  async ask(type: Command['type'], fields: object): Promise<Reply> {
    const request = { subject: 'sam', requestId: `r${this.#requests++}`, serverId }
    const reply = await this.cluster.propose(groupId, { type, ...request, ...fields } as Command)
    return reply.ok ? reply : fail(new Error(`${type}: ${JSON.stringify(reply)}`))
  }

  /** As a server does, which passes no queue. */
  sendCode(to: string): void {
    const text = {
      kind: 'code',
      to,
      body: 'Hill School: 12345678 is your sign-in code. Do not share it.',
    } as const
    void sendText(findTextAccount(config) as TextAccount, this.#ledger, text, this.sender.postText)
  }

  /** Moves the clock on, and waits until all work waits for the clock again. Only commands take an event-loop iteration. */
  async step(): Promise<void> {
    const { applied } = this.cluster
    this.clock.advance(stepMs)
    do {
      applied.length = 0
      await setImmediate()
      await setImmediate()
    } while (applied.length > 0)
  }

  #openSink(): DirectSink {
    const { clock, cluster } = this
    // The usual sources import these on demand, which would take real time.
    const mail = { ...createMailSource(cluster, {}), readNextStep: readNextStep.bind(undefined, cluster) }
    const texts = { ...createTextSource(cluster), openLedger: async () => this.#ledger }
    const channel = new TextChannel({
      clock,
      config,
      logger,
      sources: () => ({ mail, texts }),
      twilio: this.sender,
    })
    const delivery = createDelivery({
      policy: { attemptsMax: 1, baseMs: 1_000, maxMs: 1_000 },
      post({ body }, _line, passage) {
        passage.onSlow()
        return channel.send(body, passage)
      },
      deadLetter: (_message, reason) => fail(new Error(reason)),
      random: this.#random,
      onAttempt: ignore,
      onSettled: ignore,
    })
    return new DirectSink({ clock, delivery, logger, deliveriesMax: 8, onTaken: ignore })
  }
}
