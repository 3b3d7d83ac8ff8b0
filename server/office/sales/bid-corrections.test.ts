import { expect, test } from 'vitest'
import { ann, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const get = async (path: string) => (await house.ask(path, { token: seller })).body
const post = async (path: string, body = {}, token = seller) => (await house.ask(path, { token, body })).body

/** Ann, Bob and Eve have paddles 1, 2 and 3. Lot 1 opens at 100 and rises by 10. */
async function start(mode: 'live' | 'silent', terms = {}) {
  const { id } = await post('/sales', { title: 'Clocks', mode, increments: [{ from: 0, step: 1_000 }] })
  const sale = `/sales/${id}`
  const auctionId = `${id}:1`
  await post(`${sale}/lots`, { lot: '1', title: 'Clock', openingBid: 10_000, durationMs: 600_000, ...terms })
  for (const bidderId of ['ann', 'bob', 'eve'])
    await post(`${sale}/paddles`, { bidderId, status: 'approved' })
  const lot = `/auctions/${auctionId}`
  const act = (name: string, body = {}) => post(`${lot}/${name}`, body)
  return { sale, lot, act, bidOnline: (amount: number) => post('/bids', { auctionId, amount }, ann) }
}

test('UNDO2, LIVE8 a mistyped maximum is removed after two other bids, and stays visible on every page', async () => {
  const { act, bidOnline, lot } = await start('silent')
  await bidOnline(500_000)
  await act('written-bid', { paddle: 2, amount: 12_000 })
  await act('written-bid', { paddle: 3, amount: 20_000 })
  const removal = { bidderId: 'ann', reason: 'Typed 5000' }
  expect(await act('remove-bids', { bidderId: 'ann' })).toMatchObject({ status: 400 })
  expect(await act('remove-bids', { ...removal, expect: { seq: 2 } })).toMatchObject({
    code: 'state_changed',
  })
  expect(await act('remove-bids', removal)).toMatchObject({ price: 13_000, highBidder: 'paddle-3' })
  expect((await get(`${lot}/bids?limit=1`))['bids']).toMatchObject([{ retracted: true }])
  expect(JSON.stringify(await get(`${lot}/bids?after=2`))).not.toContain('retracted')
  expect(await act('withdraw-written-bid', { paddle: 3 })).toMatchObject({ code: 'state_changed' })
})

test('UNDO5 one request removes a person from a sale', async () => {
  const { bidOnline, lot, sale } = await start('silent')
  await bidOnline(500_000)
  expect(await post(`${sale}/remove-bids`, { bidderId: 'ann', reason: 'A prank' })).toEqual({
    accepted: true,
  })
  expect(await get(lot)).toMatchObject({ price: null })
})

test('CLERK4, UNDO4, LIVE4 the clerk splits increments, goes back 25 bids and starts again', async () => {
  const { act, bidOnline } = await start('live')
  await bidOnline(10_000)
  await act('open')
  for (let at = 1; at <= 27; at++) await act('floor-bid', { amount: 10_000 + 500 * at })
  for (let at = 26; at >= 2; at--)
    expect(await act('retract-bid')).toMatchObject({ price: 10_000 + 500 * at })
  expect(await act('restart')).toMatchObject({ price: 10_000, highBidder: 'paddle-1', bidCount: 1 })
  expect(await act('floor-bid', { amount: 10_000 })).toMatchObject({ code: 'bid_too_low' })
})

test('LIVE14 a cover bid waits for the clerk, and takes over the bid of its own line', async () => {
  const { act } = await start('live')
  for (const paddle of [2, 3]) await act('written-bid', { paddle, kind: 'telephone', amount: 20_000 })
  expect(await act('open')).toMatchObject({ price: null })
  await act('floor-bid', { amount: 11_000, source: 'telephone' })
  expect(await act('execute-written-bid', { paddle: 2 })).toMatchObject({ code: 'paddle_needed' })
  expect(await act('execute-written-bid', { paddle: 2, holdsBid: true })).toMatchObject({
    price: 11_000,
    highBidder: 'paddle-2',
  })
  expect(await act('floor-bid', { amount: 12_000 })).toMatchObject({ price: 13_000, highBidder: 'paddle-2' })
})

test('LIVE8, LIVE14 a written bid below the opening bid runs when the auctioneer comes down, and up to the reserve', async () => {
  const { act } = await start('live', { reserve: 12_000 })
  await act('written-bid', { paddle: 2, amount: 9_000 })
  expect(await act('open')).toMatchObject({ price: null })
  expect(await act('asking-bid', { amount: 6_000 })).toMatchObject({ price: 6_000, highBidder: 'paddle-2' })
  expect(await act('execute-written-bid', { paddle: 2, amount: 9_500 })).toMatchObject({
    code: 'amount_invalid',
  })
  expect(await act('execute-written-bid', { paddle: 2, amount: 7_000 })).toMatchObject({ price: 7_000 })
  expect(await act('execute-written-bid', { paddle: 2 })).toMatchObject({ price: 9_000, reserve: 'not_met' })
})

test("LIVE8 a written bid for the leader has the same reply below and above the leader's own maximum", async () => {
  const { act, bidOnline } = await start('silent')
  await bidOnline(50_000)
  for (const [at, amount] of [20_000, 90_000].entries())
    expect(await act('written-bid', { paddle: 1, amount })).toMatchObject({
      auction: { price: 10_000, bidCount: at + 2 },
    })
})

test('LIVE14 a written bid meets a reserve that lies between two increments', async () => {
  const { act } = await start('live', { reserve: 14_500 })
  await act('written-bid', { paddle: 2, amount: 14_500 })
  expect(await act('open')).toMatchObject({ price: 14_500, reserve: 'met' })
})
