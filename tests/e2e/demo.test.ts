/** The demo on a real server: lots with pictures are sold, silver is traded, and Ctrl-C stops it. */
import { afterAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { detailsOf } from '../../protocol/auctions/lot-details.ts'
import { isTourSale } from '../../protocol/sales/demo.ts'
import { houseHttp } from '../support/bidder.ts'
import { isLongRun } from '../support/long-run.ts'
import {
  collect,
  freePort,
  type House,
  removeFolder,
  spawnMartillo,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'

const dataDir = temporaryFolder()
let house: House
afterAll(async () => {
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(isLongRun)('a demo holds a sale of each kind, lets a newcomer win, and begins again', async () => {
  house = await startHouse({ dataDir })
  const place = ['--url', house.url, '--data', dataDir, '--json']
  const demo = spawnMartillo(['demo', '--lots', '3', '--every', '1s', ...place])
  const { exit } = collect(demo)
  const http = houseHttp(house.url, house.operatorToken())
  const findSales = async (mode?: string) => (await http.sales()).sales.filter((sale) => sale.mode === mode)
  const lotsOf = async (mode?: string) => (await http.lots((await findSales(mode))[0]?.id as never)).lots
  await until('the live sale has its lots', async () => (await findSales('live'))[0]?.lots === 3, 120_000)

  // A newcomer who answers the one rival bid wins.
  const { token } = await houseHttp(house.url).registerBuyer({ name: 'Nina' })
  const nina = houseHttp(house.url, token)
  const silentId = (await findSales('silent'))[0]?.id as never
  await apiOf(nina).enterSale({ id: silentId, body: { conditionsVersion: 1 } })
  const auctionId = (await lotsOf('silent'))[0]?.id as never
  await until(
    'the newcomer has won',
    async () => {
      const { askingBid: amount, status, you } = await nina.auction(auctionId)
      if (status === 'open' && you?.status !== 'winning')
        await nina.placeBid({ auctionId, amount }).catch(String)
      return status !== 'open'
    },
    120_000,
  )
  expect((await nina.auction(auctionId)).you?.status).toBe('won')

  for (const mode of [undefined, 'silent', 'live']) {
    await until(
      `a second sale of mode ${mode} begins`,
      async () => (await findSales(mode)).length > 1,
      120_000,
    )
    // On a busy machine, the first sale's few seconds can pass before the bidders have their paddles.
    const hasSold = async (): Promise<boolean> => {
      const pages = await Promise.all((await findSales(mode)).map(({ id }) => http.lots(id)))
      return pages.some(({ lots }) => lots.some(({ status }) => status === 'sold'))
    }
    await until(`a sale of mode ${mode} sells a lot`, hasSold, 120_000)
  }
  expect((await apiOf(http).showProgress({ id: silentId })).donations).toBeGreaterThan(0)
  const lots = await lotsOf('silent')
  expect((await http.sale(silentId)).closesAt).toBeLessThanOrEqual(lots[0]?.closesAt ?? 0)
  const [image] = detailsOf(lots[0]?.item).images ?? []
  const picture = await fetch(`${house.url}${image?.url}`)
  expect([picture.status, picture.headers.get('content-type')]).toEqual([200, 'image/svg+xml'])
  await until(
    'silver was traded',
    async () => (await http.candles('demo:silver', 1)).candles.length > 0,
    120_000,
  )
  demo.kill('SIGINT')
  const { code, stderr, stdout } = await exit
  expect([code, stderr]).toEqual([0, expect.stringMatching(/^warning: .* is not a demo.*\n.*\n$/)])
  expect(JSON.parse(stdout.split('\n')[0] ?? '')).toMatchObject({ event: 'sale', lots: 3 })
})

test('TOUR5 a house that starts with a demo ends with it, and goes on with both live sales at its next start', async () => {
  const folder = temporaryFolder()
  const port = String(await freePort())
  const http = houseHttp(`http://127.0.0.1:${port}`)
  for (const start of [1, 2]) {
    const child = spawnMartillo(['start', '--demo', '--port', port, '--data', folder])
    const { exit } = collect(child)
    const isHeld = async (): Promise<boolean> => {
      const { sales } = await http.sales()
      const { lots } = await http.lots(sales.findLast(({ mode }) => mode === 'silent')?.id as never)
      return sales.length === 2 * start + 2 && lots.some(({ bidCount }) => bidCount > 0)
    }
    await until('somebody bids in its own sale', () => isHeld().catch(() => false), 120_000)
    expect(await http.signInMethods()).toMatchObject({ demo: true })
    const tourSale = (await http.sales()).sales.find(isTourSale) ?? expect.unreachable()
    const { lots } = await http.lots(tourSale.id)
    expect(new Set(lots.map(({ status }) => status))).toEqual(new Set(['scheduled']))

    child.kill('SIGINT')
    const { code, stdout } = await exit
    expect([code, stdout]).toEqual([0, expect.stringContaining('Take the tour')])
    expect(stdout).not.toContain('#/sale/')
  }

  // Real sales may follow a start without the demo.
  await (await startHouse({ dataDir: folder })).stop()
  const later = await startHouse({ dataDir: folder, args: ['--demo'], env: { MARTILLO_AFTER_SALE: 'false' } })
  const site = await houseHttp(later.url).signInMethods()
  await later.stop()
  expect(site).not.toHaveProperty('demo')
  removeFolder(folder)
})
