import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { openSingleNode } from '../../../state-cluster/index.ts'
import { StandingClock } from '../../testing/standing-clock.ts'
import { TestHouse } from '../../testing/test-server.ts'

const clock = new StandingClock()
const dataDir = mkdtempSync(join(tmpdir(), 'martillo-results-'))
let house: TestHouse<Awaited<ReturnType<typeof openSingleNode>>>

beforeAll(async () => {
  const onFatal = (error: unknown) => expect.unreachable(String(error))
  house = await TestHouse.openOn(await openSingleNode({ dataDir, groupCount: 3, clock, onFatal }), { clock })
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  rmSync(dataDir, { recursive: true })
})

async function send(path: string, body = {}, token = house.operatorToken) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as { id: string; token: string }
}

/** Each lot has a sale of its own, so that the lots spread over the groups. */
async function sellChairs(title: string, bidders: readonly { token: string }[], end = 'close') {
  const sale = await send('/sales', { title, closesAt: Date.now() + 3_600_000 })
  const { id } = await send(`/sales/${sale.id}/lots`, { lot: '1', title, openingBid: 500, multiplier: 20 })
  for (const [at, { token }] of bidders.entries()) {
    await send(`/sales/${sale.id}/paddle`, {}, token)
    await send('/bids', { auctionId: id, amount: 500 * (at + 1), kind: 'exact', multiplier: 20 }, token)
  }
  if (end !== '') await send(`/auctions/${id}/${end}`)
  const { purchases } = await house.call(house.operatorToken, 'listAuctionPurchases', { id, query: {} })
  clock.advance(10)
  return { saleId: sale.id, purchase: `/purchases/${purchases[0]?.id}` }
}

async function list(token: string, query: object) {
  const lines = []
  let after: string | undefined
  do {
    const page = await house.call(token, 'listOwnBids', { query: { ...query, ...(after && { after }) } })
    lines.push(
      ...page.auctions.map(({ outcome, result, title }) => [title, result?.cancelledTotal ?? outcome]),
    )
    after = page.next
  } while (after !== undefined)
  return lines
}

test('LIST4 lists each ended lot of a merged person once, as it stands now, at any page size', async () => {
  const sam = await send('/buyers', { name: 'Sam' })
  const duplicate = await send('/buyers', { name: 'S.' })
  const rival = await send('/buyers', { name: 'Rival' })
  const repriced = await sellChairs('repriced', [sam])
  const lost = await sellChairs('lost', [duplicate, rival])
  await sellChairs('withdrawn', [sam, rival], 'cancel')
  await sellChairs('withdrawn while leading', [rival, duplicate], 'cancel')
  await sellChairs('withdrawn without a bid of theirs', [rival], 'cancel')
  await sellChairs('running', [sam, rival], '')
  await send(`${(await sellChairs('returned', [duplicate])).purchase}/void`, { reason: 'Returned' })
  clock.advance(10)
  await send(`${repriced.purchase}/correction`, { price: 9_001, reason: 'Agreed' })
  clock.advance(10)
  await sellChairs('won', [sam, duplicate])
  await send(`/buyers/${sam.id}/merge`, { duplicateId: duplicate.id })

  const expected = [
    ['won', { type: 'won', quantity: 20, total: 20_000 }],
    ['repriced', { type: 'won', quantity: 20, total: 9_001 }],
    ['returned', 10_000],
    ['withdrawn while leading', { type: 'withdrawn' }],
    ['withdrawn', { type: 'withdrawn' }],
    ['lost', { type: 'outbid' }],
  ]
  for (const limit of [1, 2, 100]) expect(await list(sam.token, { status: 'ended', limit })).toEqual(expected)
  expect((await list(duplicate.token, { status: 'won', limit: 1 })).sort()).toEqual(
    expected.slice(0, 3).sort(),
  )
  expect(await list(sam.token, { status: 'ended', saleId: lost.saleId })).toEqual(expected.slice(-1))
  expect(await list(sam.token, { status: 'ended', from: Date.now() + 60_000 })).toEqual([])
})

test('LIST4 lists a withdrawn single item, sealed bid and absentee bid', async () => {
  const sale = await send('/sales', { title: 'A sale', mode: 'live' })
  const { token } = await send('/buyers', { name: 'Ada', sale: { id: sale.id } })
  const terms = { openingBid: 500, durationMs: 3_600_000 }
  const lots = [
    await send('/auctions', { title: 'single', ...terms }),
    await send('/auctions', { title: 'sealed', format: 'sealed', ...terms }),
    await send(`/sales/${sale.id}/lots`, { lot: '1', title: 'absentee', openingBid: 500 }),
  ]
  for (const { id } of lots) {
    await send('/bids', { auctionId: id, amount: 900 }, token)
    await send(`/auctions/${id}/cancel`)
    clock.advance(10)
  }

  const expected = ['absentee', 'sealed', 'single'].map((title) => [title, { type: 'withdrawn' }])
  for (const limit of [1, 100]) expect(await list(token, { status: 'ended', limit })).toEqual(expected)
})

test.each(['status=ended&after=x', 'status=ended&after=1.2', 'status=lost'])(
  'LIST4 refuses %s',
  async (query) => {
    const token = await house.tokenFor('ann', 'bidder')
    expect((await house.ask(`/bids?${query}`, { token })).body).toMatchObject({ code: 'field_invalid' })
  },
)
