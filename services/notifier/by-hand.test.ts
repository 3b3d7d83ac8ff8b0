/** Dead letters as an operator goes through them, in the file of a house and on a real queue; and tries of webhooks. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { type LocalQueueEndpoint, localQueueUrl, startLocalQueue } from '../../tests/support/local-queue.ts'
import { ok, startReceiver } from '../../tests/support/webhook-receiver.ts'
import type { DeadLetter, Fate, Visited } from './dead-letter-box.ts'
import { attemptsOf, type ByHand, notifierConfig, openByHand, startNotifier } from './index.ts'
import { bidNotification } from './testing/messages.ts'

const ends: (() => unknown)[] = []

afterEach(async () => {
  vi.unstubAllEnvs()
  for (const end of ends.splice(0).reverse()) await end()
})

/** Starts a server whose notifications fail until `repair` is called, with an operator for it. */
async function failingHouse(queue?: LocalQueueEndpoint) {
  let isBroken = true
  const receiver = await startReceiver((got, response, request) => {
    if (isBroken) response.writeHead(500).end()
    else ok(got, response, request)
  })
  ends.push(() => receiver.stop())
  const dataFolder = mkdtempSync(join(tmpdir(), 'martillo-by-hand-'))
  ends.push(() => rmSync(dataFolder, { recursive: true }))
  const overrides = {
    webhookAttemptsMax: 1,
    webhookBackoffBaseMs: 0,
    webhookPrivateAddresses: 'allow',
    notifierStopGraceMs: 0,
    ...(queue && {
      sqsQueueUrl: localQueueUrl(queue, 'notification-events.fifo'),
      sqsEndpointUrl: queue.endpoint,
    }),
  }
  const config = loadConfig({ notifier: notifierConfig }, { env: {}, overrides }).notifier
  const common = { config, dataFolder, clock: systemClock }
  const metrics = createMetrics({ withProcess: false })
  const house = await startNotifier({ ...common, logger: silentLogger, metrics, random: Math.random })
  ends.push(() => house.stop())
  const messages = [1, 2, 3].map((at) => {
    const buyer = at === 3 ? 'ben' : 'ana'
    return bidNotification(at, buyer, receiver.endpoint(buyer))
  })
  await house.sink.publish(messages)
  await vi.waitFor(async () => expect(await metrics.text()).toContain('outcome="dead_lettered"} 3'), 60_000)
  // A single server signs webhooks with the key in its data folder, whatever its token key is.
  const byHand = await openByHand({ ...common, key: Buffer.alloc(32, 1) })
  ends.push(() => byHand.close())
  const repair = (): void => {
    isBroken = false
    receiver.received.length = 0
  }
  return { byHand, dataFolder, house, receiver, repair }
}

async function visit(byHand: ByHand, decide: (letter: DeadLetter) => Fate): Promise<readonly Visited[]> {
  const all = await Array.fromAsync(byHand.letters.visit(decide))
  // Only those of one buyer have an order.
  return all.sort((x, y) =>
    x.letter.recipient < y.letter.recipient ? -1 : x.letter.recipient > y.letter.recipient ? 1 : 0,
  )
}

const idsOf = (visited: readonly Visited[]): readonly string[] =>
  visited.map(({ letter }) => letter.id).sort()

describe('attempts', () => {
  it('NOTE27 can be seen: when, to whom, with which status and after how long', async () => {
    const { dataFolder, receiver } = await failingHouse()
    const all = { fits: () => true, limit: 10 }
    const attempts = await vi.waitFor(async () => {
      const found = await attemptsOf(dataFolder, all)
      expect(found).toHaveLength(3)
      return found
    }, 60_000)
    const ofBen = attempts.find(({ recipient }) => recipient === 'ben')
    expect(ofBen).toMatchObject({
      id: '0-3-ben',
      endpoint: receiver.endpoint('ben'),
      attempt: 1,
      status: 500,
      fault: 'the receiver answered 500',
    })
    expect(Math.abs((ofBen?.at ?? 0) - Date.now())).toBeLessThan(60_000)
    expect(ofBen?.ms).toBeGreaterThanOrEqual(0)
    expect(await attemptsOf(dataFolder, { fits: ({ recipient }) => recipient === 'ana', limit: 1 })).toEqual([
      attempts.findLast(({ recipient }) => recipient === 'ana'),
    ])
  })
})

describe('dead letters', () => {
  it('NOTE25 in the file of a house: listed, delivered once more in order, dropped', async () => {
    const { byHand, dataFolder, house, receiver, repair } = await failingHouse()
    // A full disk has cut a line short.
    appendFileSync(join(dataFolder, 'dead-letters.jsonl'), '{"at":1,"rea\n')
    const all = await visit(byHand, () => 'keep')
    expect(idsOf(all)).toEqual(['0-1-ana', '0-2-ana', '0-3-ben'])
    expect(all[0]?.letter).toMatchObject({
      kind: 'NEW_BID',
      recipient: 'ana',
      reason: 'the receiver answered 500',
    })
    // The second one waits for the first, which still fails.
    const tried = await visit(byHand, ({ recipient }) => (recipient === 'ana' ? 'retry' : 'keep'))
    expect(tried.map(({ became }) => became)).toEqual(['failed', 'kept', 'kept'])
    repair()
    const retried = await visit(byHand, ({ recipient }) => (recipient === 'ana' ? 'retry' : 'drop'))
    expect(retried.map(({ became }) => became)).toEqual(['delivered', 'delivered', 'dropped'])
    expect(receiver.received.map(({ id }) => id)).toEqual(['0-1-ana', '0-2-ana'])
    const [first] = receiver.received
    const verify = () =>
      new Webhook(house.webhookSecretOf('ana' as SubjectId)).verify(first?.body ?? '', first?.headers ?? {})
    expect(verify).not.toThrow()
    expect(await visit(byHand, () => 'keep')).toEqual([])
  })

  it('NOTE25 on the queue: put back for its notifiers, which deliver it though its id has ended', async () => {
    const local = await startLocalQueue()
    ends.push(() => local.stop())
    vi.stubEnv('AWS_REGION', local.region)
    vi.stubEnv('AWS_ACCESS_KEY_ID', local.credentials.accessKeyId)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', local.credentials.secretAccessKey)
    const { byHand, receiver, repair } = await failingHouse(local)
    // A buyer's second letter is behind its first.
    expect(idsOf(await visit(byHand, () => 'keep'))).toEqual(['0-1-ana', '0-3-ben'])
    repair()
    const moved = await visit(byHand, ({ recipient }) => (recipient === 'ana' ? 'retry' : 'drop'))
    expect(moved.map(({ became }) => became).sort()).toEqual(['dropped', 'requeued', 'requeued'])
    await receiver.until(() => receiver.received.length === 2)
    expect(receiver.received.map(({ id }) => id)).toEqual(['0-1-ana', '0-2-ana'])
    expect(await visit(byHand, () => 'keep')).toEqual([])
  })
})

it('NOTE26 a webhook is tried with a signed challenge, and the answer is said', async () => {
  const { byHand, receiver } = await failingHouse()
  const endpoint = receiver.endpoint('ana')
  expect(await byHand.test(endpoint, 'ana')).toMatchObject({
    result: { ok: true, status: 200 },
    repeated: true,
  })
  await receiver.stop()
  expect(await byHand.test(endpoint, 'ana')).toMatchObject({ result: { ok: false, failure: 'network' } })
})
