/** Mail that waits in a notifier for longer than the queue can hide it. */
import { expect, it, onTestFinished } from 'vitest'
import { createMailer, type Mailer } from '../../lib/mail/mailer.ts'
import type { MailConfig } from '../../lib/mail/settings.ts'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { mailEndpoint } from '../../protocol/office/mail.ts'
import { startMailServer } from '../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import { Consumer, type ConsumerParts } from './consumer.ts'
import { createDelivery } from './delivery.ts'
import { DeliveryQueues } from './delivery-queues.ts'
import { MailChannel } from './mail/channel.ts'
import type { MailSource } from './mail/source.ts'

const hourMs = 3_600_000
const event = {
  id: 'bill',
  data: { kind: 'INVOICE', recipient: 'ada', baseUrl: 'https://gala.example', atMs: 0 },
}
const message = {
  deduplicationId: 'bill',
  groupId: 'ada',
  endpoint: mailEndpoint,
  body: JSON.stringify(event),
}
const source = {
  refresh: async () => undefined,
  readOrganisation: async () => ({}),
  readPerson: async () => ({
    name: 'Ada',
    email: 'ada@example.org',
    emailStatus: 'vouched',
    mailOptOut: false,
  }),
  writeBillingMail: async () => ({ subject: 'Your invoice', heading: 'Your invoice', blocks: [] }),
} as unknown as MailSource

/** A queue with one message and SQS's rules: only the latest handle counts, and only for 12 hours. */
class OneMessageQueue {
  isDown = false
  isDeleted = false
  receives = 0
  #receivedMs = 0
  #visibleMs = 0
  /** The pending polls of each notifier. */
  readonly #polls: ((batch: Awaited<ReturnType<ConsumerParts['queue']['receive']>>) => void)[][] = [[], []]
  readonly #clock: ManualClock

  constructor(clock: ManualClock) {
    this.#clock = clock
  }

  /** Gives a visible message to the notifier that did not have it last. */
  offer(): void {
    const nowMs = this.#clock.monotonicMs()
    if (this.isDown || this.isDeleted || nowMs < this.#visibleMs) return
    const poll = this.#polls[this.receives % 2]?.shift()
    if (poll === undefined) return

    this.receives += 1
    this.#receivedMs = nowMs
    this.#visibleMs = nowMs + hourMs
    poll([{ message, receives: this.receives, handle: String(this.receives) }])
  }

  connect(notifier: number): ConsumerParts['queue'] {
    const check = ([handle]: readonly string[]): void => {
      if (this.isDown || handle !== String(this.receives)) throw new Error('refused')
    }
    return {
      receive: () => new Promise((resolve) => this.#polls[notifier]?.push(resolve)),
      remove: async (handles) => {
        check(handles)
        this.isDeleted = true
      },
      hide: async (handles, forS) => {
        check(handles)
        const visibleMs = this.#clock.monotonicMs() + forS * 1_000
        if (visibleMs > this.#receivedMs + 12 * hourMs) throw new Error('beyond the limit')
        this.#visibleMs = visibleMs
      },
    }
  }
}

/** Starts a notifier whose daily quota is used up until the test lifts it. */
function startNotifierAtQuota(clock: ManualClock, smtpUrl: string, queue: ConsumerParts['queue']) {
  const dataFolder = temporaryFolder()
  const parts = { clock, logger: silentLogger, random: () => 0.5 }
  const config = { smtpUrl, mailFrom: 'bids@auction.example', mailDailyQuota: 0 } as MailConfig
  const mailer = createMailer(config, { ...parts, dataFolder }) as Mailer
  const channel = new MailChannel({ ...parts, config: { pdfFonts: [] }, mailer, source: () => source })
  const delivery = createDelivery({
    ...parts,
    policy: { attemptsMax: 8, baseMs: 1_000, maxMs: 60_000 },
    post: ({ body }, _line, passage) => channel.send(body, passage),
    deadLetter: () => Promise.reject(new Error('the mail was given up')),
    onAttempt: () => undefined,
    onSettled: () => undefined,
  })
  const lines = new DeliveryQueues({ ...parts, delivery, deliveriesMax: 4 })
  new Consumer({ ...parts, queue, lines, visibilityTimeoutS: hourMs / 1_000 })
  onTestFinished(async () => {
    await mailer.close()
    removeFolder(dataFolder)
  })
  return { mailer, liftQuota: () => mailer.changeServer({ ...config, mailDailyQuota: undefined }) }
}

it.each([
  { cause: 'it waits for 30 hours', hours: 30, outage: [] as number[] },
  { cause: 'the queue is down for longer than the visibility timeout', hours: 5, outage: [1, 2] },
])('NOTE30 a mail is sent once although $cause', async ({ hours, outage }) => {
  const smtp = await startMailServer(0, { hideSTARTTLS: true })
  onTestFinished(() => smtp.close())
  const clock = new ManualClock()
  const queue = new OneMessageQueue(clock)
  const notifiers = [
    startNotifierAtQuota(clock, smtp.loginUrl, queue.connect(0)),
    startNotifierAtQuota(clock, smtp.loginUrl, queue.connect(1)),
  ]

  for (let minute = 0; minute < hours * 60; minute++) {
    queue.isDown = outage.includes(Math.floor(minute / 60))
    queue.offer()
    await new Promise((resolve) => setImmediate(resolve))
    clock.advance(60_000)
  }
  expect(queue.receives).toBeGreaterThan(1)
  expect(notifiers.map(({ mailer }) => mailer.queue.countWaiting()).sort()).toEqual([0, 1])

  for (const { liftQuota } of notifiers) liftQuota()
  await until('the message is deleted', () => queue.isDeleted)
  expect(smtp.messages.map(({ subject }) => subject)).toEqual(['Your invoice'])
})
