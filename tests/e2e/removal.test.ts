/** After a buyer or webhook is removed, nothing is sent to it and the notifier keeps no record of its address. */
import { createECDH, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { pushAddressOf } from '../../protocol/auctions/web-push.ts'
import { TestCluster } from '../support/cluster.ts'
import { call, localEnv, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { type Answer, ok, repeat, startReceiver } from '../support/webhook-receiver.ts'

const env = {
  ...localEnv,
  MARTILLO_WEBHOOK_ATTEMPTS_MAX: '3',
  MARTILLO_WEBHOOK_BACKOFF_BASE_MS: '10',
}

async function openSingle(more: Record<string, string> = {}) {
  const dataDir = temporaryFolder()
  const house = await startHouse({ dataDir, env: { ...env, ...more } })
  onTestFinished(async () => {
    await house.stop()
    removeFolder(dataDir)
  })
  const token = house.operatorToken()
  return { url: house.url, token, dataDir }
}

async function openCluster(more: Record<string, string> = {}) {
  const cluster = await TestCluster.open({
    nodes: 1,
    servers: 1,
    hasNotifier: true,
    env: { ...env, ...more },
  })
  onTestFinished(() => cluster.close())
  return { url: cluster.servers[0]?.url ?? '', token: cluster.operatorToken() }
}

async function scene({ url, token }: { url: string; token: string }, answer: Answer, onChallenge = repeat) {
  const receiver = await startReceiver(answer, onChallenge)
  onTestFinished(() => receiver.stop())
  const ask = async (method: string, path: string, body?: unknown) => {
    const response = await call(url, method, path, { token, ...(body !== undefined && { body }) })
    expect(response.status).toBeLessThan(300)
    return response.body as { id: string; letters: { recipient: string }[]; endpoints: { id: string }[] }
  }
  return {
    receiver,
    ask,
    register: async (name: string) =>
      (await ask('POST', '/buyers', { name, interests: ['clocks'], endpoint: receiver.endpoint(name) })).id,
    notifyAll: () =>
      ask('POST', '/auctions', { title: 'A clock', tags: ['clocks'], openingBid: 100, durationMs: 600_000 }),
    /** The recipients of all dead letters. */
    dead: async () => new Set((await ask('GET', '/dead-letters')).letters.map(({ recipient }) => recipient)),
    postsTo: (name: string) => receiver.received.filter(({ path }) => path === `/${name}`).length,
  }
}

/** Resolves when the notifier has dropped this many messages. */
async function untilDropped(url: string, count: number): Promise<void> {
  await until('the messages are dropped', async () => {
    const metrics = await (await fetch(`${url}/metrics`)).text()
    return Number(/outcome="without_endpoint"\} (\d+)/.exec(metrics)?.[1]) >= count
  })
}

test('queued, retried and half-sent notifications of a removed buyer are dropped', async () => {
  const house = await openSingle()
  const held: ServerResponse[] = []
  const { ask, notifyAll, postsTo, receiver, register, dead } = await scene(
    house,
    (post, response, request) => (post.path === '/ann' ? held.push(response) : ok(post, response, request)),
    (post, response, request) =>
      post.path === '/cid' ? held.push(response) : repeat(post, response, request),
  )
  const ann = await register('ann')
  const cid = await register('cid')
  await register('bob')
  await notifyAll()
  await notifyAll()
  await until('posts are in flight', () => held.length === 2 && postsTo('bob') >= 2)
  for (const id of [ann, cid]) await ask('DELETE', `/buyers/${id}`)
  for (const response of held) response.writeHead(response.req.url === '/ann' ? 500 : 204).end()
  await untilDropped(house.url, 4)
  expect([postsTo('ann'), postsTo('cid'), receiver.challenged.length]).toEqual([1, 0, 3])
  expect(await dead()).toEqual(new Set())
})

test('dead letters and attempts of a removed buyer or webhook are erased from the files', async () => {
  const house = await openSingle()
  const { ask, dead, notifyAll, receiver, register } = await scene(house, (_, response) =>
    response.writeHead(410).end(),
  )
  const ann = await register('ann')
  const bob = await register('bob')
  await ask('POST', `/buyers/${ann}/endpoints/phone`, { url: receiver.endpoint('ann-phone') })
  await ask('POST', `/buyers/${bob}/endpoints/phone`, { url: receiver.endpoint('bob-phone') })
  await notifyAll()
  await until('all have failed', async () => (await dead()).size === 4)
  const attempts = join(house.dataDir, 'webhook-attempts')
  const addresses = () =>
    [join(house.dataDir, 'dead-letters.jsonl'), ...readdirSync(attempts).map((name) => join(attempts, name))]
      .flatMap((file) => [...new Set(readFileSync(file, 'utf8').match(/(?<=:\d+\/)(ann|bob)[-a-z]*/g))])
      .sort()
  await ask('DELETE', `/buyers/${ann}`)
  await until('they are erased', () => !addresses().some((one) => one.startsWith('ann')))
  expect(addresses()).toEqual(['bob', 'bob', 'bob-phone', 'bob-phone'])
  await ask('DELETE', `/buyers/${bob}/endpoints/phone`)
  await until('they are erased', () => !addresses().includes('bob-phone'))
  expect(addresses()).toEqual(['bob', 'bob'])
  expect(await dead()).toEqual(new Set([bob]))
})

test('in a cluster, the notifier drops queued messages and the server erases the dead-letter queue', async () => {
  const house = await openCluster()
  const held: ServerResponse[] = []
  const { ask, notifyAll, postsTo, register } = await scene(house, (post, response, request) => {
    if (post.path === '/cid') return void held.push(response)
    return post.path === '/dan' ? ok(post, response, request) : void response.writeHead(410).end()
  })
  const ann = await register('ann')
  const bob = await register('bob')
  const cid = await register('cid')
  const dead = async () => {
    const { body } = await call(house.url, 'GET', '/dead-letters', house)
    return [...new Set((body as { letters: { recipient: string }[] }).letters.map((one) => one.recipient))]
  }
  await notifyAll()
  await until('two have failed', async () => held.length === 1 && (await dead()).length === 2)
  await ask('DELETE', `/buyers/${cid}`)
  held[0]?.writeHead(500).end()
  await until('only one is left', async () => {
    await ask('DELETE', `/buyers/${ann}`)
    return String(await dead()) === bob
  })
  await register('dan')
  await until('a later message has arrived', () => postsTo('dan') > 0)
  expect(postsTo('cid')).toBe(1)
})

test.each([
  ['one process', openSingle],
  ['a cluster', openCluster],
])('PUSH1 %s removes expired push subscriptions, and refuses those at unlisted hosts', async (_, open) => {
  const service = await startReceiver(({ path }, response) => response.writeHead(Number(path.slice(1))).end())
  onTestFinished(() => service.stop())
  const house = await open({
    MARTILLO_PUSH_CONTACT: 'mailto:ops@example.com',
    MARTILLO_PUSH_HOSTS: new URL(service.endpoint('')).host,
  })
  const { ask, dead, notifyAll, receiver, register } = await scene(house, ok)
  const id = await register('ann')
  const path = `/buyers/${id}/endpoints`
  const keys = {
    p256dh: createECDH('prime256v1').generateKeys('base64url'),
    auth: randomBytes(16).toString('base64url'),
  }
  const unlisted = pushAddressOf({ endpoint: receiver.endpoint('push'), keys })
  for (const [route, body] of [
    [`${path}/unlisted`, { url: unlisted }],
    ['/buyers', { name: 'bob', interests: ['clocks'], endpoint: unlisted }],
  ] as const)
    expect((await call(house.url, 'POST', route, { token: house.token, body })).body).toMatchObject({
      code: 'terms_invalid',
      detail: expect.stringContaining('MARTILLO_PUSH_HOSTS'),
    })

  for (const status of ['201', '404', '410'])
    await ask('POST', `${path}/${status}`, {
      url: pushAddressOf({ endpoint: service.endpoint(status), keys }),
    })
  // An ordinary webhook is never removed.
  await ask('POST', `${path}/webhook`, { url: service.endpoint('410') })
  await notifyAll()
  const list = async () => (await ask('GET', path)).endpoints.map((one) => one.id)
  await until('the expired subscriptions are removed', async () => (await list()).length === 2)
  await until('the webhook has a dead letter', async () => (await dead()).size > 0)
  expect(await list()).toEqual(['201', 'webhook'])
  expect(service.received.filter((post) => post.path === '/404')).toHaveLength(1)
})
