/** Imports files with moved rows into sales that have what no import can see: absentee bids, and a hold from an earlier sale. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { Random } from '../../lib/runtime/random.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

interface Item {
  readonly title: string
  /** No two items share one. */
  readonly description: string
}

const folder = temporaryFolder()
const titles = ['Heifer', 'Heifer', 'Heifer', 'Oak table', 'Persian rug', 'Silver teapot']
let house: TestHouse

beforeAll(async () => {
  house = await TestHouse.open({ clock: systemClock })
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

async function send<Body>(path: string, body?: object, token = house.operatorToken): Promise<Body> {
  const answer = await house.ask(path, { token, ...(body && { body }) })
  expect(answer.status, `${path}: ${JSON.stringify(answer.body)}`).toBeLessThan(300)
  return answer.body as Body
}

function importItems(sale: string, items: readonly Item[], ...options: string[]) {
  const file = join(folder.path, 'lots.csv')
  const rows = items.map(({ description, title }, at) => `${at + 1},${title},${description},10`)
  writeFileSync(file, ['Lot,Title,Description,Opening bid', ...rows].join('\n'))
  const env = { MARTILLO_URL: house.server.url, MARTILLO_TOKEN: house.operatorToken }
  return startVerb(['sale', 'import', sale, file, ...options], env).ended
}

async function createSale(bidder: string): Promise<string> {
  const { id } = await send<{ id: string }>('/sales', { title: 'Farm sale', mode: 'live' })
  await send(`/sales/${id}/paddle`, {}, bidder)
  return id
}

/** Returns the path of the purchase. */
async function sell(sale: string, lot: number): Promise<string> {
  await send(`/auctions/${sale}:${lot}/paper-result`, { paddle: 1, amount: 10_000 })
  const { purchases } = await send<{ purchases: { id: string }[] }>(`/sales/${sale}/purchases`)
  return `/purchases/${purchases[0]?.id}`
}

async function moveHeldLot(to: string, lot: number, item: Item, bidder: string): Promise<void> {
  const earlier = await createSale(bidder)
  const terms = { title: item.title, item: { description: item.description }, openingBid: 1_000 }
  await send(`/sales/${earlier}/lots`, { lot: `${lot}`, ...terms })

  const purchase = await sell(earlier, lot)
  await send(`${purchase}/hold`, { reason: item.description })
  await send(`${purchase}/void`, { reason: 'Not paid' })
  await send(`/sales/${earlier}/unsold/move`, { to })
}

function takeOne<One>(random: Random, list: One[]): One {
  return list.splice(random.below(list.length), 1)[0] as One
}

function moveRows(random: Random, items: readonly Item[]): Item[] {
  const rows = [...items]
  const title = random.below(2) === 0 ? 'Heifer' : 'Copper kettle'
  const row = random.below(3) === 0 ? takeOne(random, rows) : { title, description: 'A late entry' }
  return rows.toSpliced(random.below(rows.length + 1), 0, row)
}

it.each([0, 1, 2, 3, 4, 5])('CLI41 bids, holds and withdrawals stay with their items: %i', async (round) => {
  const random = new Random(Number(process.env['TEST_SEED'] ?? 1), round)
  const ann = await house.tokenFor(`ann${round}`, 'bidder')
  const sale = await createSale(ann)
  const unplaced = titles.map((title, at) => ({ title, description: `Tag ${at}` }))
  const items = titles.map(() => takeOne(random, unplaced))

  const lots = items.map((_, at) => at + 1)
  const held = items.length - random.below(3)
  const heldItem = items[held - 1] as Item
  const withBids = lots.filter((lot) => lot !== held)
  const withdrawn = takeOne(random, withBids)
  await importItems(sale, items.slice(0, held - 1))
  await moveHeldLot(sale, held, heldItem, ann)
  expect(await importItems(sale, items)).toMatchObject({ code: 0 })
  await send(`/auctions/${sale}:${withdrawn}/cancel`, { reason: 'Damaged' })
  for (const lot of withBids) await send('/bids', { auctionId: `${sale}:${lot}`, amount: 90_000 }, ann)

  async function readLot(lot: number) {
    const path = `/auctions/${sale}:${lot}`
    const view = await send<AuctionView & { you?: { maxBid?: number } }>(path, undefined, ann)
    return { title: view.title, item: view.item, status: view.status, maxBid: view.you?.maxBid }
  }
  const before = await Promise.all(lots.map(readLot))
  expect(before.filter(({ maxBid }) => maxBid === 90_000)).toHaveLength(withBids.length)

  const file = moveRows(random, items)
  const hasMoves = items.some((item, at) => item !== file[at])
  expect(await importItems(sale, file), JSON.stringify(file)).toMatchObject({ code: hasMoves ? 2 : 0 })
  expect(await importItems(sale, file, '--match', 'items')).toMatchObject({ code: 0 })
  expect(await Promise.all(lots.map(readLot))).toEqual(before)
  expect((await send<{ lots: unknown[] }>(`/sales/${sale}/catalogue`)).lots).toHaveLength(file.length)

  await sell(sale, held)
  await send(`/sales/${sale}/invoices`, {})
  const { invoices } = await send<{ invoices: { id: string }[] }>(`/sales/${sale}/invoices`)
  expect(await send(`/invoices/${invoices[0]?.id}`)).toMatchObject({
    lines: [{ hold: 'staff', holdReason: heldItem.description }],
  })
})
