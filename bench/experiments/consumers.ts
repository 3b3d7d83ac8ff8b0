/**
 * Experiment: sends 1,000 notifications per minute through the FIFO queue with one consumer, and with ten.
 *
 * It uses the real notifier and SQS protocol. The receiver takes 180 ms to respond, like a slow mail or
 * payment service. Source: docs/reference/experiments.md, "Ten consumers".
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { range } from 'es-toolkit'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { notificationMessage } from '../../protocol/auctions/notifications.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import { notifierConfig, startNotifier } from '../../services/notifier/index.ts'
import { localQueueUrl, startLocalQueue, variablesOf } from '../../tests/support/local-queue.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { until } from '../load/until.ts'
import { type Spread, spreadOf } from '../report.ts'

const receiverMs = 180
const buyers = 100
const consumerCounts = [1, 10] as const
const perMinute = 1_000
const intervalMs = 60_000 / perMinute
const targetMs = 200
/** How long a run goes on after its last notification. One consumer would need minutes for its backlog. */
const graceMs = 1_000

export interface ConsumersFigures {
  readonly receiverMs: number
  readonly perMinute: number
  readonly seconds: number
  /** Notifications in each run. */
  readonly sent: number
  readonly runs: readonly ConsumersRun[]
}

interface ConsumersRun extends Deliveries {
  readonly consumers: number
}

interface Deliveries {
  readonly delivered: number
  /** Notifications that reached the receiver within the target. */
  readonly inTime: number
  /** Notifications to which the receiver had also responded by then. */
  readonly answeredInTime: number
  /** From when a notification was due until it arrived, for those that did. */
  readonly waits: Spread
}

export async function consumers(seconds = 30): Promise<ConsumersFigures> {
  const sent = Math.round((seconds * perMinute) / 60)
  const runs: ConsumersRun[] = []
  for (const count of consumerCounts) {
    runs.push({ consumers: count, ...(await measure(count, sent)) })
    process.stderr.write(`consumers: ${JSON.stringify(runs.at(-1))}\n`)
  }
  return { receiverMs, perMinute, seconds, sent, runs }
}

async function measure(count: number, sent: number): Promise<Deliveries> {
  const local = await startLocalQueue()
  const dataFolder = temporaryFolder()
  const receiver = await startReceiver()
  try {
    // The AWS SDK reads its credentials from the environment.
    Object.assign(process.env, variablesOf(local))
    const overrides = {
      sqsQueueUrl: localQueueUrl(local, `confirmations-${count}.fifo`),
      sqsEndpointUrl: local.endpoint,
      notifierPollers: count,
      webhookPrivateAddresses: 'allow',
    }
    const { notifier: config } = loadConfig({ notifier: notifierConfig }, { env: {}, overrides })
    const notifier = await startNotifier({
      config,
      dataFolder,
      clock: systemClock,
      logger: silentLogger,
      random: Math.random,
      metrics: createMetrics({ withProcess: false }),
    })
    const deliveries = await sendOnSchedule(receiver, sent, (number) =>
      notifier.sink.publish([confirmationTo(number, `${receiver.url}/${nameOf(number)}`)]),
    )
    await notifier.stop()
    return deliveries
  } finally {
    receiver.stop()
    await local.stop()
    removeFolder(dataFolder)
  }
}

async function sendOnSchedule(
  { answeredMs, arrivedMs }: Receiver,
  sent: number,
  publish: (number: number) => Promise<void>,
): Promise<Deliveries> {
  // Warm up each webhook, because its first post may be slow and so does not occupy a consumer.
  await Promise.all(range(buyers).map(publish))
  await until(() => answeredMs.size >= buyers)

  const beganMs = performance.now()
  const findDueMs = (number: number): number => beganMs + (number - buyers) * intervalMs
  const published: Promise<void>[] = []
  for (const number of range(buyers, buyers + sent)) {
    await sleep(systemClock, Math.max(0, Math.ceil(findDueMs(number) - performance.now())))
    published.push(publish(number))
  }
  await Promise.all([...published, sleep(systemClock, graceMs)])

  const listWaits = (times: ReadonlyMap<number, number>): number[] =>
    [...times].filter(([number]) => number >= buyers).map(([number, ms]) => ms - findDueMs(number))
  const waits = listWaits(arrivedMs)
  return {
    delivered: waits.length,
    inTime: waits.filter((ms) => ms <= targetMs).length,
    answeredInTime: listWaits(answeredMs).filter((ms) => ms <= targetMs).length,
    waits: spreadOf(waits),
  }
}

interface Receiver {
  readonly url: string
  /** When each notification first arrived, and first got its response, by its number. */
  readonly arrivedMs: ReadonlyMap<number, number>
  readonly answeredMs: ReadonlyMap<number, number>
  stop(): void
}

/** Starts a receiver that responds slowly to confirmations, and immediately to webhook challenges. */
async function startReceiver(): Promise<Receiver> {
  const arrivedMs = new Map<number, number>()
  const answeredMs = new Map<number, number>()
  const server = createServer(async (request, response) => {
    const id = String(request.headers['webhook-id'])
    const { data } = JSON.parse(await text(request))
    if (id.startsWith('challenge-')) {
      response.end(JSON.stringify({ challenge: data.challenge }))
      return
    }

    const number = data.price - 1
    if (!arrivedMs.has(number)) arrivedMs.set(number, performance.now())
    setTimeout(() => {
      response.writeHead(204).end()
      if (!answeredMs.has(number)) answeredMs.set(number, performance.now())
    }, receiverMs)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    arrivedMs,
    answeredMs,
    stop() {
      server.closeAllConnections()
      server.close()
    },
  }
}

const nameOf = (at: number): string => `buyer-${at % buyers}`

function confirmationTo(at: number, endpoint: string) {
  return notificationMessage({
    timeline: 0,
    groupId: 0 as GroupId,
    position: at + 1,
    atMs: Date.now(),
    endpoint,
    data: { kind: 'NEW_BID', recipient: nameOf(at) as SubjectId, price: at + 1 },
  })
}
