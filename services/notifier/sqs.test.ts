/** The SQS adapter: credentials, partial failures, forbidden characters and existing queues. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DeleteQueueCommand, SQSClient } from '@aws-sdk/client-sqs'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { localQueueUrl, startLocalQueue, variablesOf } from '../../tests/support/local-queue.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { notifierConfig, startNotifier } from './index.ts'
import { openConfiguredQueue } from './over-queue.ts'
import { openQueue } from './sqs.ts'

afterEach(() => vi.unstubAllEnvs())

it('NOTE18 an endpoint of its own needs neither a region nor credentials, and takes those of the SDK', async () => {
  for (const name of ['AWS_REGION', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_PROFILE'])
    vi.stubEnv(name, undefined)
  for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, '/nowhere')
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
  const signed: string[] = []
  const sqs = createServer((request, response) => {
    signed.push(
      /Credential=(\w+\/)\d+\/([\w-]+)/
        .exec(request.headers.authorization ?? '')
        ?.slice(1)
        .join('') ?? '',
    )
    response.writeHead(200, { 'content-type': 'application/x-amz-json-1.0' }).end('{"Attributes":{}}')
  }).listen(0, '127.0.0.1')
  await once(sqs, 'listening')
  const endpoint = `http://127.0.0.1:${(sqs.address() as AddressInfo).port}`
  const options = { queueUrl: `${endpoint}/0/notification-events.fifo`, endpoint }
  const without = await openQueue(options)
  without.close()
  vi.stubEnv('AWS_REGION', 'eu-west-1')
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'given')
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'given')
  const given = await openQueue(options)
  given.close()
  const env = {
    SQS_QUEUE_URL: options.queueUrl,
    AWS_ENDPOINT_URL_SQS: endpoint,
    MARTILLO_SQS_CREATE_QUEUES: 'never',
    MARTILLO_SQS_REGION: 'sa-east-1',
    MARTILLO_SQS_ACCESS_KEY_ID: 'own',
    MARTILLO_SQS_SECRET_ACCESS_KEY: 'own',
  }
  const { notifier } = loadConfig({ notifier: notifierConfig }, { env })
  const own = await openConfiguredQueue({ ...notifier, sqsQueueUrl: options.queueUrl })
  own.close()
  sqs.close()
  expect(signed).toEqual(['none/us-east-1', 'given/eu-west-1', 'own/sa-east-1'])
})

it.each(['MARTILLO_SQS_ACCESS_KEY_ID', 'MARTILLO_SQS_SECRET_ACCESS_KEY'])(
  'NOTE18 %s alone is refused',
  (name) => {
    expect(() => loadConfig({ notifier: notifierConfig }, { env: { [name]: 'half' } })).toThrow(
      'must be set together',
    )
  },
)

async function openLocalQueue(prepare?: Parameters<typeof startLocalQueue>[0]) {
  const local = await startLocalQueue(prepare)
  const queueUrl = localQueueUrl(local, 'notification-events.fifo')
  const queue = await openQueue({ ...local, queueUrl, create: { visibilityTimeoutS: 30, receivesMax: 111 } })
  onTestFinished(async () => {
    queue.close()
    await local.stop()
  })
  return { local, queue }
}

it.each(['send', 'receive'] as const)(
  'NOTE23 a queue that vanishes is created again by the next %s',
  async (method) => {
    const { local, queue } = await openLocalQueue()
    const client = new SQSClient(local)
    onTestFinished(() => client.destroy())
    for (const QueueUrl of [queue.url, queue.deadLetterUrl])
      await client.send(new DeleteQueueCommand({ QueueUrl }))
    const message = { deduplicationId: 'one', groupId: 'lot', body: 'You won' }
    const use = {
      send: () => queue.send([message]),
      receive: () => queue.receive({ holdS: 30, waitS: 0 }, new AbortController().signal),
    }
    await expect(use[method]()).rejects.toMatchObject({ code: 'QueueDoesNotExist' })
    expect(await use.send()).toEqual([])
    expect(await use.receive()).toMatchObject([{ message }])
    await queue.deadLetter(message, 'refused')
    expect(await queue.holdLetters(1)).toMatchObject([{ reason: 'refused' }])
  },
)

it.each(['remove', 'hide'] as const)(
  '%s retries the entries that SQS failed, and reports what is left',
  async (method) => {
    const requests: string[][] = []
    const { queue } = await openLocalQueue((app) =>
      app.addHook('preHandler', async ({ body, headers }, reply) => {
        if (!String(headers['x-amz-target']).endsWith('Batch')) return undefined
        const { Entries } = body as { Entries: { Id: string; ReceiptHandle: string }[] }
        requests.push(Entries.map((entry) => entry.ReceiptHandle))
        const Failed = Entries.flatMap(({ Id, ReceiptHandle: handle }) => {
          if (handle === 'stale') return [{ Id, Code: 'ReceiptHandleIsInvalid', SenderFault: true }]
          const fails = handle === 'always' || (handle === 'once' && requests.length === 1)
          return fails ? [{ Id, Code: 'InternalError', SenderFault: false }] : []
        })
        return reply.type('application/x-amz-json-1.0').send(JSON.stringify({ Failed, Successful: [] }))
      }),
    )
    await queue[method](['fine', 'once'], 5)
    expect(requests.splice(0)).toEqual([['fine', 'once'], ['once']])
    await expect(queue[method](['stale', 'fine', 'always'], 5)).rejects.toThrow(
      '2 of 3 messages (ReceiptHandleIsInvalid, InternalError)',
    )
    expect(requests).toEqual([['stale', 'fine', 'always'], ['always'], ['always']])
  },
)

it('characters that SQS forbids never reach it, and the webhook URL keeps its meaning', async () => {
  const { queue } = await openLocalQueue()
  const endpoint = 'https://example.com/\uffff\ufffe\x01\ud800/😀?q=\uffff'
  const message = { deduplicationId: '1', groupId: 'ana', body: '{}', endpoint }
  expect(await queue.send([message])).toEqual([])
  const [received] = await queue.receive({ waitS: 5, holdS: 30 }, new AbortController().signal)
  expect(received?.message.endpoint).toBe(new URL(endpoint).href)
  await queue.deadLetter(message, 'bad \uffff\0 😀')
  const [letter] = await queue.holdLetters(30)
  expect(letter).toMatchObject({
    reason: 'bad \ufffd\ufffd 😀',
    message: { endpoint: new URL(endpoint).href },
  })
})

it.each([
  { sqsCreateQueues: 'never', webhookAttemptsMax: 2, warnings: 1 },
  { sqsCreateQueues: 'always', webhookAttemptsMax: 2, warnings: 1 },
  { sqsCreateQueues: 'never', webhookAttemptsMax: 1, warnings: 0 },
])(
  'a notifier warns if an existing queue allows too few receives: %o',
  async ({ warnings, ...overrides }) => {
    const { local, queue } = await openLocalQueue()
    const env = { ...variablesOf(local), SQS_QUEUE_URL: queue.url }
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
    const dataFolder = temporaryFolder()
    onTestFinished(() => removeFolder(dataFolder))
    const warn = vi.fn()
    const notifier = await startNotifier({
      config: loadConfig({ notifier: notifierConfig }, { env, overrides }).notifier,
      dataFolder,
      clock: systemClock,
      logger: { ...silentLogger, warn },
      metrics: createMetrics({ withProcess: false }),
      random: Math.random,
    })
    await notifier.stop()
    const found = warn.mock.calls.filter(([event]) => event === 'queue_receive_limit_low')
    expect(found).toHaveLength(warnings)
    for (const [, facts] of found)
      expect(facts).toMatchObject({ maxReceiveCount: 111, remedy: expect.stringContaining('112') })
  },
)
