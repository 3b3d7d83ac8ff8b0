/** The built command opens the folder of a house in the middle of its trade, as tests/support/kept-trade.ts describes it. */
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { describe, expect, onTestFinished, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { askHouse } from '../support/kept-orders.ts'
import { comparable, exchange, setClockAfter } from '../support/kept-start.ts'
import { erasedConsignorName, type KeptTrade, listPosted, startSiteReceiver } from '../support/kept-trade.ts'
import { hasPart, keptReleases, readPart, unpackFiles } from '../support/releases.ts'
import type { Json } from '../support/stripe/account.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => hasPart(version, 'trade-killed'))

/** Only the events of one sale have an order. */
const groupBySale = (events: readonly Json[]): Record<string, Json[]> => {
  const bySale: Record<string, Json[]> = {}
  for (const event of events) {
    const { auctionId, bookId } = event['data']
    const saleId = bookId ?? auctionId.split(':')[0]
    bySale[saleId] = [...(bySale[saleId] ?? []), event]
  }
  return bySale
}

describe.each(versions)('the trade of %s', (version) => {
  const kept: KeptTrade = JSON.parse(readPart(version, 'trade-answers').toString('utf8'))

  async function open() {
    const folder = folderForTest()
    const dataDir = join(folder, 'data')
    unpackFiles(readPart(version, 'trade-killed'), dataDir)
    const receiver = await startSiteReceiver()
    onTestFinished(() => receiver.stop())

    const house = await houseForTest({ dataDir, env: setClockAfter(kept.killedAtMs, folder) })
    const ask = (path: string, body?: object) => askHouse(house, path, body)
    return { ask, house, receiver }
  }

  test('COMPAT1: it opens whole, with the paid pledge and without the name of the erased consignor', async () => {
    const { ask, house } = await open()
    for (const [request, answer] of kept.exchanges)
      expect(await exchange(house.url, request), request.path).toMatchObject(comparable(answer, false))

    expect(await ask(`/invoices/${kept.pledge.invoiceId}`)).toMatchObject({ total: 5_000, balance: 0 })

    const { id, saleId } = kept.erasedConsignor
    const { statements } = await ask(`/sales/${saleId}/statements`)
    expect(statements).toMatchObject([{ consignorId: id, lots: [{ commission: 10_000 }] }])
    expect(JSON.stringify([statements, await ask('/consignors')])).not.toContain(erasedConsignorName)
  })

  test("COMPAT1, SELLER4: the site's webhook gets its backlog, signed and in order within each sale", async () => {
    const { ask, receiver } = await open()
    const { backlog, id, secret } = kept.webhook
    await receiver.until(() => listPosted(receiver.received).length >= backlog.length)

    expect(Object.keys(groupBySale(backlog))).toHaveLength(2)
    expect(groupBySale(listPosted(receiver.received))).toMatchObject(groupBySale(backlog))

    // The server's clock is in the past, so `verify` would refuse the timestamps.
    for (const { body, headers, id: eventId } of receiver.received) {
      const sentAt = new Date(1_000 * Number(headers['webhook-timestamp']))
      expect(headers['webhook-signature']).toBe(new Webhook(secret).sign(eventId, sentAt, body))
    }
    await expect.poll(() => ask('/marketplace/webhooks')).toMatchObject({ webhooks: [{ id, failures: 0 }] })
  })

  test('COMPAT1, SELLER1: only the listings that were made under the fee bear it when they sell', async () => {
    const { ask } = await open()
    const listings = [kept.withoutFee, kept.withFee].flatMap(({ itemId, lotId }) => [itemId, lotId])
    for (const auctionId of listings) await ask(`/auctions/${auctionId}/close`, {})

    async function readFees() {
      const { events } = await ask('/marketplace/events')
      return listings.map((listing) => {
        const purchase = events.find(
          ({ auctionId, kind }: Json) => kind === 'purchase_recorded' && auctionId === listing,
        )
        return purchase && (purchase.commission ?? 0)
      })
    }
    await expect.poll(readFees).toEqual([0, 0, 1_000, 1_000])
  })

  test('COMPAT1, ADVANCE3: the call places the written bids that waited in the book', async () => {
    const { ask } = await open()
    const path = `/auctions/${kept.book.contestedLotId}`
    expect(await ask(path)).toMatchObject({ bidCount: 0 })

    await ask(`${path}/open`, {})
    const lot = await ask(path)
    expect(lot).toMatchObject({ status: 'open', price: 22_000 })
    expect(lot['highBidder']).toContain(String(kept.book.paddle))
  })
})
