/** The built command opens the folder in which a release left held lots, a deferred notice and a sale without its room. */
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { askHouse } from '../support/kept-orders.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { type KeptWaits, noticedTitle, subscriberAddress, toWaitsSettings } from '../support/kept-waits.ts'
import { startMailServer } from '../support/mail-server.ts'
import { hasPart, keptReleases, readPart, unpackFiles } from '../support/releases.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => hasPart(version, 'waits-killed'))

describe.each(versions)('the waiting work of %s', (version) => {
  const kept: KeptWaits = JSON.parse(readPart(version, 'waits-answers').toString('utf8'))

  async function open() {
    const folder = folderForTest()
    const dataDir = join(folder, 'data')
    unpackFiles(readPart(version, 'waits-killed'), dataDir)
    const stripe = await FakeStripe.start({ livemode: true })
    onTestFinished(() => stripe.close())
    const mail = await startMailServer()
    onTestFinished(() => mail.close())

    const env = { ...toWaitsSettings(stripe, mail), ...setClockAfter(kept.killedAtMs, folder) }
    const house = await houseForTest({ dataDir, env })
    const ask = (path: string, body?: object, token?: string) => askHouse(house, path, body, token)
    return { ask, house, mail }
  }

  test('COMPAT1: it opens whole, and the deferred notice is delivered', async () => {
    const { house, mail } = await open()
    for (const [request, answer] of kept.exchanges)
      expect(await exchange(house.url, request), request.path).toMatchObject(comparable(answer, false))

    const isNotice = ({ text, to }: { text: string; to: string }) =>
      to === subscriberAddress && text.includes(noticedTitle)
    await expect.poll(() => mail.messages.filter(isNotice)).toHaveLength(1)
  })

  test('COMPAT1: with the new features, held lots stay held, and the sale waits until a bidder returns', async () => {
    const { ask } = await open()

    for (const { cause, invoiceId, isReleased } of kept.holds) {
      const { balance, lines } = await ask(`/invoices/${invoiceId}`)
      if (cause === 'unpaid') expect(balance).toBeGreaterThan(0)
      else expect(lines[0].hold, cause).toBe(isReleased ? undefined : cause)
    }

    const readLot = () => ask(`/auctions/${kept.unseen.auctionId}`)
    const { closesAt } = await readLot()
    await expect.poll(async () => (await readLot())['closesAt']).toBeGreaterThan(closesAt + 6_000)
    expect(await readLot()).toMatchObject({ status: 'open' })

    await ask('/bids', undefined, kept.unseen.token)
    await expect.poll(readLot).toMatchObject({ status: 'sold' })
  })
})
