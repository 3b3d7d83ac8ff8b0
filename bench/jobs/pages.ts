/**
 * The reads with which the web pages open (docs/guides/web.md, docs/guides/gala.md, docs/guides/ledger.md).
 *
 * A bid comes before each visit, so that the server's cache answers only the reads that bids do not change.
 */
import { NewestAudit, screenLines } from '../../clients/core/http/newest-audit.ts'
import { nodePrimitives } from '../../lib/runtime/signatures.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import type { Api } from '../old-house/api.ts'
import { readMainThreadMs } from '../usage.ts'
import { checkCount, type Job, type JobContext } from './job.ts'
import type { JobHouse } from './job-house.ts'
import { createSale, placeBids, registerBidders, type SeededSale, step } from './sales.ts'

const visitCount = 30
/** Enough to fill every first screen. */
const floorLotCount = 60
const shownCount = 20

interface Scene {
  readonly house: JobHouse
  readonly api: Api
  /** It has a bid on each lot, and a paddle for every three lots. */
  readonly sale: SeededSale
  /** The token of the bidder who bids before each visit. */
  readonly token: string
}

type Visit = (scene: Scene) => Promise<void>

interface Page {
  readonly name: string
  readonly mode?: 'live'
  readonly prepare?: Visit
  /** Rejects if the page would show the wrong thing. */
  readonly visit: Visit
}

/** Returns the CPU time of the server's main thread, which is precise enough for a single visit. */
async function measureVisits(
  { random, startHouse }: JobContext,
  lotCount: number,
  page: Page,
): Promise<number> {
  const house = await startHouse()
  const { api } = house
  const tokens = await registerBidders(api, Math.ceil(lotCount / 3))
  const token = await api.issueToken('ada', 'bidder', 'Ada')
  const sale = await createSale(
    api,
    lotCount,
    [...tokens, token],
    page.mode && { mode: page.mode, showsAdvanceBids: true },
  )
  await placeBids(api, { count: lotCount, kind: 'max', lotIds: sale.lotIds, random, tokens })
  const scene = { house, api, sale, token }
  await page.prepare?.(scene)
  await house.waitUntilIdle()

  const { pid } = house.server.process
  let ms = 0
  for (let count = 0; count < visitCount; count++) {
    const auctionId = sale.lotIds[random.below(sale.lotIds.length)]
    await api.send('/bids', { auctionId, amount: (10 + count) * step }, token)
    const earlierMs = readMainThreadMs(pid)
    await page.visit(scene)
    ms += readMainThreadMs(pid) - earlierMs
  }
  await house.server.stop('SIGKILL')
  return ms
}

/** A first screen shows as much of a small sale as of a large one, so it need not cost more. */
function definePage(page: Page, floor = `the same visits, with ${floorLotCount} lots`, plain?: Visit): Job {
  return {
    name: page.name,
    unit: 'lots',
    usualSize: 300,
    measure: `the server's CPU for ${visitCount} visits`,
    floor,
    toFloorMax: 3,
    async run(context) {
      const lotCount = Math.max(context.size, floorLotCount)
      const ms = await measureVisits(context, lotCount, page)
      const floorMs = await (plain === undefined
        ? measureVisits(context, floorLotCount, page)
        : measureVisits(context, lotCount, { ...page, visit: plain }))
      return { ms, floorMs, serverCpuMs: ms }
    },
  }
}

/** Checks the length of the list `field` in a response. Without a token, the reader is a guest. */
async function readList(api: Api, path: string, field: string, count: number, token = ''): Promise<void> {
  const body = await api.send<Record<string, readonly object[]>>(path, undefined, token)
  checkCount(`${field} in ${path}`, body[field]?.length ?? 0, count)
}

async function readAllLots({ api, sale }: Scene, list: 'lots' | 'catalogue'): Promise<void> {
  let count = 0
  for (let after: string | undefined = ''; after !== undefined;) {
    const path: string = `/sales/${sale.id}/${list}?limit=1000${after && `&after=${after}`}`
    const page = await api.send<{ lots: readonly object[]; next?: string }>(path)
    count += page.lots.length
    after = page.next
  }
  checkCount('lots', count, sale.lotIds.length)
}

const homePage = definePage({
  name: 'home-page',
  async visit({ api, sale }) {
    await readList(api, '/sales?current=true&newest=12', 'sales', 1)
    await api.send(`/sales/${sale.id}/index?show=coming`, undefined, '')
    await readList(api, '/auctions?status=open&order=closing&item=picture&limit=24', 'auctions', 24)
  },
})

const search = definePage({
  name: 'search',
  visit: ({ api }) =>
    readList(api, `/auctions?q=lamp&status=open&order=closing&limit=${shownCount}`, 'auctions', shownCount),
})

const livePreview = definePage({
  name: 'live-preview',
  mode: 'live',
  async visit({ api, sale }) {
    const path = `/sales/${sale.id}/first-screen`
    const { index } = await api.send<{ index: { summary: { scheduled: number } } }>(path, undefined, '')
    checkCount('lots to come', index.summary.scheduled, sale.lotIds.length)
  },
})

const controlRoom = definePage(
  {
    name: 'control-room',
    async visit(scene) {
      for (const part of ['', '/progress', '/index', '/door', '/evening', '/figures'])
        await scene.api.send(`/sales/${scene.sale.id}${part}`)
      await readAllLots(scene, 'catalogue')
      await readAllLots(scene, 'lots')
    },
  },
  'as many readings of all lots',
  (scene) => readAllLots(scene, 'lots'),
)

const auditViewer = definePage({
  name: 'audit-viewer',
  async prepare({ api, sale }) {
    for (const id of sale.lotIds) await api.send(`/auctions/${id}/extend`, { byMs: 60_000 })
  },
  async visit({ api, house }) {
    const http = houseHttp(house.server.url, api.operatorToken)
    const audit = await NewestAudit.open(http, 'house', { crypto: nodePrimitives })
    await audit.readUpTo(screenLines)
    checkCount('proven lines', audit.lines.filter(({ fault }) => fault === undefined).length, screenLines)
  },
})

const myBids = definePage({
  name: 'my-bids',
  /** The bidder has won an earlier sale of the same size. */
  async prepare({ api, sale, token }) {
    const { id, lotIds } = await createSale(api, sale.lotIds.length, [token])
    await Promise.all(lotIds.map((auctionId) => api.send('/bids', { auctionId, amount: step }, token)))
    await api.send(`/sales/${id}/close`, {})
  },
  async visit({ api, token }) {
    await api.send('/bids', undefined, token)
    await readList(api, `/bids?status=ended&limit=${shownCount}`, 'auctions', shownCount, token)
  },
})

const checkoutSearch = definePage({
  name: 'checkout-search',
  visit: ({ api, sale }) => readList(api, `/sales/${sale.id}/checkout?q=Ada`, 'buyers', 1, api.operatorToken),
})

export const pageJobs: readonly Job[] = [
  homePage,
  search,
  livePreview,
  controlRoom,
  auditViewer,
  myBids,
  checkoutSearch,
]
