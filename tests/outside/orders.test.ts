/** A real server sells lots while the outside services of its orders fail, shows the trouble, and goes on when they are back. */
import { expect, onTestFinished, test } from 'vitest'
import { hasPostgres, testPostgres } from '../../services/after-sale/testing/postgres.ts'
import { folderForTest } from '../support/backups.ts'
import { houseHttp } from '../support/bidder.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { isLongRun } from '../support/long-run.ts'
import { startHouse } from '../support/processes.ts'
import { type RunningServer, readCheck, readLog, sellUnderEachFault, startStandIn } from './outages.ts'
import { amqp, http, postgres, relayTo, webSocket } from './protocols.ts'
import { faults, type StandIn } from './stand-in.ts'

const patience = { timeout: 60_000, interval: 250 }
/** One for each fault. Reporting is optional, and no order waits for it. */
const services = ['orders', 'payments', 'distribution', 'delivery'] as const

/** Puts a stand-in before a real database. Returns it, and the URL that leads through it. */
async function relayDatabase(realUrl: string): Promise<{ standIn: StandIn; url: string }> {
  const url = new URL(realUrl)
  const standIn = await startStandIn(relayTo(postgres, url))
  url.host = new URL(standIn.url).host
  return { standIn, url: url.href }
}

async function startWithOrders(
  databaseUrls: readonly string[],
  more: NodeJS.ProcessEnv,
): Promise<RunningServer> {
  const settings = services.map((name, at) => [
    `MARTILLO_${name.toUpperCase()}_DATABASE_URL`,
    databaseUrls[at],
  ])
  const env = { ...Object.fromEntries(settings), ...more }
  const house = await startHouse({ dataDir: folderForTest(), args: ['--after-sale'], env })
  onTestFinished(async () => void (await house.stop('SIGKILL')))
  return { url: house.url, token: house.operatorToken() }
}

test.skipIf(!hasPostgres)(
  'SERVICE6 an order outlasts faults of PostgreSQL and of each provider',
  async () => {
    const server = await testPostgres()
    const databases = await Promise.all(services.map(async (name) => relayDatabase(await server.urlOf(name))))
    const providers = {
      payments: await startStandIn(http(), 'refuses'),
      distribution: await startStandIn(http(), 'hangs before its headers'),
      delivery: await startStandIn(http(), 'trickles'),
    }
    const house = await startWithOrders(
      databases.map(({ url }) => url),
      {
        MARTILLO_PAYMENTS_URL: providers.payments.url,
        MARTILLO_DISTRIBUTION_URL: providers.distribution.url,
        MARTILLO_DELIVERY_URL: providers.delivery.url,
      },
    )
    const sell = () => sellToHighestBidder(house.token, house.url)

    for (const [at, { standIn }] of databases.entries()) standIn.fault = faults[at]
    await expect
      .poll(() => readCheck(house, 'after-sale'), patience)
      .toMatch(new RegExp(services.join(' \\(.+')))
    const auction = await sell()
    for (const { standIn } of databases) standIn.restart()

    // The order meets one provider after another.
    for (const [name, provider] of Object.entries(providers)) {
      const trouble = `wait for a provider: ${name} (${new URL(provider.url).host}: `
      await expect.poll(() => readCheck(house, 'after-sale'), patience).toContain(trouble)
      await sell()
      provider.restart()
    }

    const operator = houseHttp(house.url, house.token)
    await expect
      .poll(() => operator.saleOrders({ auction }), patience)
      .toMatchObject({ orders: [{ state: 'delivered' }] })
    await expect.poll(() => readCheck(house, 'after-sale'), patience).toMatch(/^running/)
  },
)

// The tests of each bus, which need its real broker, show that the events arrive once it is back.
test.runIf(isLongRun).each([
  ['MARTILLO_AMQP_URL', amqp],
  ['MARTILLO_PULSAR_URL', webSocket],
])(
  'SERVICE6 a server starts and sells while PostgreSQL and the broker at %s fail',
  async (setting, protocol) => {
    const database = await startStandIn(postgres, 'refuses')
    const broker = await startStandIn(protocol, 'refuses')
    const urls = services.map((name) => `${database.url}/${name}?user=test&password=test`)
    const house = await startWithOrders(urls, { [setting]: broker.url })

    await expect.poll(() => readLog(house), patience).toContain('dead letters')
    await sellUnderEachFault(broker, house)
  },
)
