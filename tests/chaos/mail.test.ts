/**
 * Every winner gets the "won" e-mail although the notifier is killed at random. Delivery is at least once, so the test
 * prints how many got it twice. The long run: TEST_WINNERS=500.
 */
import { GetQueueAttributesCommand, GetQueueUrlCommand, SQSClient } from '@aws-sdk/client-sqs'
import { expect, onTestFinished, test } from 'vitest'
import { TestCluster } from '../support/cluster.ts'
import { startMailServer } from '../support/mail-server.ts'
import { call, until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'

const winners = Number(process.env['TEST_WINNERS'] ?? 30)
const isLong = winners > 100
const kills = isLong ? 8 : 2
/** The notifier and the queue run at low priority, so a busy machine slows them most. */
const timeoutMs = 600_000

test(`each of ${winners} winners gets the e-mail while the notifier is killed ${kills} times`, async () => {
  const smtp = await startMailServer(0, { hideSTARTTLS: true })
  onTestFinished(() => smtp.close())
  const env = { ...smtp.env, MARTILLO_GROUP_COUNT: '3', MARTILLO_NOTIFIER_VISIBILITY_TIMEOUT_S: '3' }
  const size = isLong ? { nodes: 3, servers: 2 } : { nodes: 1, servers: 1 }
  const cluster = await TestCluster.open({ ...size, hasNotifier: true, env })
  onTestFinished(() => cluster.close())
  const notifier = cluster.notifier as Station
  const operator = cluster.operatorToken()
  async function ask(at: number, path: string, body: object, token = operator, method = 'POST') {
    const url = cluster.serverUrls[at % size.servers] as string
    const key = crypto.randomUUID()
    for (;;) {
      const answer = await call(url, method, path, { token, body, key })
      if (answer.status >= 500) continue
      expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
      return answer.body
    }
  }
  async function forEachWinner(work: (at: number) => Promise<unknown>) {
    let next = 0
    const worker = async () => {
      while (next < winners) await work(next++)
    }
    await Promise.all(Array.from({ length: 10 }, worker))
  }

  const lots: unknown[] = []
  await forEachWinner(async (at) => {
    const { id: buyerId, token } = await ask(at, '/buyers', { name: `Guest ${at}` })
    await ask(at, `/buyers/${buyerId}`, { email: `w${at}@example.org`, vouch: true }, operator, 'PATCH')
    const { id } = await ask(at, '/auctions', {
      title: `item ${at}`,
      openingBid: 100,
      durationMs: 3_600_000,
    })
    await ask(at, '/bids', { auctionId: id, amount: 100 }, String(token))
    lots[at] = id
  })

  const closing = forEachWinner((at) => ask(at, `/auctions/${lots[at]}/close`, {}))
  const reached = () => new Set(smtp.messages.map(({ to }) => to)).size
  const killedAt = []
  for (let kill = 0; kill < kills; kill++) {
    const count = Math.ceil(((kill + Math.random()) / kills) * winners * 0.7)
    const before = smtp.messages.length
    const isDue = () => reached() === winners || (reached() >= count && smtp.messages.length > before)
    await until(`${count} winners have the message`, isDue, timeoutMs)
    killedAt.push(reached())
    await notifier.kill()
    await notifier.start()
  }
  await closing
  await until('every winner has the message', () => reached() === winners, timeoutMs)
  // Repeats arrive until the queue has handed out everything that a killed notifier held.
  const queueEnv = (cluster.queue as Station).facts['env'] as Record<string, string>
  const { AWS_ACCESS_KEY_ID: accessKeyId = '', AWS_SECRET_ACCESS_KEY: secretAccessKey = '' } = queueEnv
  const { AWS_ENDPOINT_URL_SQS: endpoint = '', AWS_REGION: region = '', SQS_QUEUE_URL: url = '' } = queueEnv
  const sqs = new SQSClient({ endpoint, region, credentials: { accessKeyId, secretAccessKey } })
  onTestFinished(() => sqs.destroy())
  const { QueueUrl } = await sqs.send(new GetQueueUrlCommand({ QueueName: url.split('/').at(-1) }))
  const countMessages = new GetQueueAttributesCommand({
    QueueUrl,
    AttributeNames: ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'],
  })
  const isEmpty = async () => Object.values((await sqs.send(countMessages)).Attributes ?? {}).join() === '0,0'
  await until('the queue is empty', isEmpty, timeoutMs)

  const received = Array.from({ length: winners }, (_, at) =>
    smtp.messages.filter(({ to }) => to === `w${at}@example.org`),
  )
  for (const [at, messages] of received.entries()) {
    expect(new Set(messages.map(({ subject }) => subject))).toEqual(new Set([`You won item ${at}`]))
    expect(new Set(messages.map(({ parsed }) => parsed.messageId)).size).toBe(1)
  }
  for (const station of cluster.all) expect(station.log).not.toContain('@example.org')
  const count = (fits: (copies: number) => boolean) => received.filter(({ length }) => fits(length)).length
  const copies = { once: count((n) => n === 1), twice: count((n) => n === 2), more: count((n) => n > 2) }
  process.stdout.write(`${JSON.stringify({ winners, killedAt, ...copies })}\n`)
}, 1_800_000)
