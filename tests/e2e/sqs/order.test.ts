/** Two servers publish to ElasticMQ, and the notifier is killed while it holds several messages for one buyer. */
import { groupBy, uniqBy } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../../clients/core/api/index.ts'
import type { NotificationEvent } from '../../../protocol/auctions/notifications.ts'
import { anyServer, httpOver } from '../../chaos/load.ts'
import { TestCluster } from '../../support/cluster.ts'
import { hasTool, removeFolder, temporaryFolder, until } from '../../support/processes.ts'
import { ok, startReceiver } from '../../support/webhook-receiver.ts'
import { startElasticMq } from './foreign-endpoints.ts'

const rounds = 12
/** The receiver leaves these posts without a response, and the notifier is then killed. */
const heldPosts = [3, 12, 21]

async function startCluster(): Promise<TestCluster> {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const queue = await startElasticMq(folder)
  if (queue === undefined) throw new Error('ElasticMQ could not be installed')
  onTestFinished(() => queue.stop())

  const cluster = await TestCluster.open({
    nodes: 1,
    servers: 2,
    monitors: 0,
    hasNotifier: true,
    queueEnv: {
      SQS_QUEUE_URL: `${queue.endpoint}/000000000000/notification-events.fifo`,
      AWS_ENDPOINT_URL_SQS: queue.endpoint,
      AWS_REGION: queue.region,
      AWS_ACCESS_KEY_ID: 'none',
      AWS_SECRET_ACCESS_KEY: 'none',
      MARTILLO_NOTIFIER_VISIBILITY_TIMEOUT_S: '3',
    },
  })
  onTestFinished(() => cluster.close())
  return cluster
}

test.runIf(hasTool('Maven', 'mvn', ['--version']))(
  "PUBLISH9 NOTE2 a buyer's notifications about one lot stay in order when the notifier is killed",
  async () => {
    const cluster = await startCluster()
    const receiver = await startReceiver((...post) => {
      if (!heldPosts.includes(receiver.received.length)) ok(...post)
    })
    onTestFinished(() => receiver.stop())
    await cluster.notifier?.kill()

    const { serverUrls } = cluster
    const connect = (urls: readonly string[], token = cluster.operatorToken()) =>
      httpOver(urls, anyServer(urls), token)
    const operator = connect(serverUrls)
    const ann = await operator.registerBuyer({
      name: 'Ann',
      interests: [],
      endpoint: receiver.endpoint('ann'),
    })
    const bob = await operator.registerBuyer({ name: 'Bob', interests: [] })
    const terms = { title: 'A clock', openingBid: 100, durationMs: 3_600_000 }
    const lots = await Promise.all(serverUrls.map((url) => connect([url]).createAuction(terms)))
    expect(new Set(lots.map(({ owner }) => owner)).size).toBe(2)

    for (let round = 1; round <= rounds; round++) {
      const bidder = connect(serverUrls, (round % 2 === 1 ? ann : bob).token)
      for (const { id } of lots)
        await bidder.placeBid({ auctionId: id, amount: round * 1_000, kind: 'exact' })
      // In the outbox, a later notification would replace an earlier one.
      await until(
        'the outbox is empty',
        async () => (await apiOf(operator).listServers()).cluster?.queue.outbox === 0,
      )
    }

    for (const count of heldPosts) {
      await cluster.notifier?.start()
      await until(`post ${count} is in flight`, () => receiver.received.length >= count)
      await cluster.notifier?.kill()
    }
    await cluster.notifier?.start()

    const listFirstCopies = (): NotificationEvent[] =>
      uniqBy(receiver.received, ({ id }) => id).map(({ body }) => JSON.parse(body))
    await until('all have arrived', () => listFirstCopies().length === rounds * lots.length)
    for (const events of Object.values(groupBy(listFirstCopies(), ({ subject }) => String(subject)))) {
      const seqs = events.map(({ data }) => Number(data.seq))
      expect(seqs).toEqual(seqs.toSorted((a, b) => a - b))
    }
  },
  600_000,
)
