/**
 * Experiment: sends confirmations through the FIFO queue with one consumer, and with ten.
 *
 * It uses the real notifier and SQS protocol. The receiver takes 180 ms to respond, like a slow mail or
 * payment service. Each buyer has its own message group, so its confirmations stay in order. A confirmation
 * counts once, when the receiver has responded.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { systemClock } from '../../lib/runtime/clock.ts'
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
const confirmationCounts = [1_000, 10_000] as const

export interface ConsumersFigures {
  readonly receiverMs: number
  readonly buyers: number
  readonly runs: readonly ConsumersRun[]
  readonly missed: readonly string[]
}

interface ConsumersRun {
  readonly consumers: number
  readonly confirmations: number
  readonly seconds: number
  readonly perSecond: number
  /** Time from the start of publishing to the response to each confirmation. */
  readonly waits: Spread
  /** Duplicate deliveries, which a queue is allowed to make. */
  readonly repeated: number
}

/** Skips runs with more than `most` confirmations. 10,000 with one consumer take half an hour. */
export async function consumers(most = Number.POSITIVE_INFINITY): Promise<ConsumersFigures> {
  const runs: ConsumersRun[] = []
  for (const confirmations of confirmationCounts.filter((count) => count <= most))
    for (const count of consumerCounts) {
      runs.push(await confirm(count, confirmations))
      process.stderr.write(`consumers: ${JSON.stringify(runs.at(-1))}\n`)
    }
  return { receiverMs, buyers, runs, missed: [] }
}

async function confirm(count: number, confirmations: number): Promise<ConsumersRun> {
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
    const publish = (from: number, number: number): Promise<void> =>
      notifier.sink.publish(
        Array.from({ length: number }, (_, at) =>
          confirmationTo(from + at, `${receiver.url}/${nameOf(from + at)}`),
        ),
      )
    // Warm up each webhook, because its first post may be slow and so does not occupy a consumer.
    await publish(0, buyers)
    await until(() => receiver.answeredMs.size >= buyers)
    receiver.answeredMs.clear()
    const beganMs = performance.now()
    await publish(buyers, confirmations)
    await until(() => receiver.answeredMs.size >= confirmations)
    const seconds = (performance.now() - beganMs) / 1_000
    await notifier.stop()
    return {
      consumers: count,
      confirmations,
      seconds: Math.round(seconds * 10) / 10,
      perSecond: Math.round((10 * confirmations) / seconds) / 10,
      waits: spreadOf([...receiver.answeredMs.values()].map((ms) => ms - beganMs)),
      repeated: receiver.repeated,
    }
  } finally {
    receiver.stop()
    await local.stop()
    removeFolder(dataFolder)
  }
}

interface Receiver {
  readonly url: string
  /** The time of the first response to each confirmation, by id. */
  readonly answeredMs: Map<string, number>
  repeated: number
  stop(): void
}

/** Starts a receiver that responds slowly to confirmations, and immediately to webhook challenges. */
async function startReceiver(): Promise<Receiver> {
  const answeredMs = new Map<string, number>()
  const server = createServer(async (request, response) => {
    const id = String(request.headers['webhook-id'])
    const body = await text(request)
    if (id.startsWith('challenge-')) {
      response.end(JSON.stringify({ challenge: JSON.parse(body).data.challenge }))
      return
    }
    setTimeout(() => {
      response.writeHead(204).end()
      if (answeredMs.has(id)) receiver.repeated++
      else answeredMs.set(id, performance.now())
    }, receiverMs)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const receiver: Receiver = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    answeredMs,
    repeated: 0,
    stop() {
      server.closeAllConnections()
      server.close()
    },
  }
  return receiver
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
