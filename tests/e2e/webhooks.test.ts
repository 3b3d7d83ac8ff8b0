import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestCluster } from '../support/cluster.ts'
import { call, until } from '../support/processes.ts'
import { type Answer, type Received, type Receiver, startReceiver } from '../support/webhook-receiver.ts'

let cluster: TestCluster
let receiver: Receiver
const posts: Received[] = []
const keep: Answer = (post, response) => {
  posts.push(post)
  response.writeHead(204).end()
}

beforeAll(async () => {
  receiver = await startReceiver(keep, keep)
  cluster = await TestCluster.open({ nodes: 1, servers: 1, hasNotifier: true })
})

afterAll(async () => {
  await cluster?.close()
  await receiver?.stop()
})

test('NOTE6 a server gives a buyer the secret that the notifier signs with, without a file that both share', async () => {
  const [server] = cluster.servers
  if (server === undefined) throw new Error('no server')
  const url = server.url
  const token = cluster.operatorToken()
  const auction = { title: 'A clock', tags: ['clocks'], openingBid: 100, durationMs: 600_000 }
  expect(await call(url, 'POST', '/auctions', { token, body: auction })).toMatchObject({ status: 201 })
  const endpoint = receiver.endpoint('hook')
  const buyer = await call(url, 'POST', '/buyers', { body: { name: 'Ada', interests: ['clocks'], endpoint } })
  const { webhookSecret } = buyer.body as { webhookSecret: string }
  const ofKind = (kind: string): Received | undefined =>
    posts.find(({ body }) => JSON.parse(body).data.kind === kind)
  await until('what matches is posted', () => ofKind('MATCHING_AUCTIONS') !== undefined)
  // The auction itself may be published after the registration, and then goes to the buyer too.
  for (const { body, headers } of posts)
    expect(new Webhook(webhookSecret).verify(body, headers)).toHaveProperty('data.kind')
  expect(posts[0]).toBe(ofKind('WEBHOOK_CHALLENGE'))
  const { headers, body } = ofKind('MATCHING_AUCTIONS') as Received
  expect(JSON.parse(body)).toMatchObject({ id: headers['webhook-id'] })
})
