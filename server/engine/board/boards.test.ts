import { range } from 'es-toolkit'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { boardLotsMax, recentLotEventsMax, unansweredBoardsMax } from '../../../protocol/limits.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { type Frame, TestHouse } from '../../testing/test-server.ts'
import { Boards } from './boards.ts'

let house: TestHouse
let ana: string
let bo: string

beforeEach(async () => {
  house = await TestHouse.open({ clock: systemClock })
  ana = await house.tokenFor('ana', 'bidder')
  bo = await house.tokenFor('bo', 'bidder')
})
afterEach(() => house.close())

const createLot = (terms = {}): Promise<string> => house.createAuction({ durationMs: 3_600_000, ...terms })
const asStaff = (path: string, body = {}) => house.ask(path, { token: house.operatorToken, body })
const hasRows = (frame: Frame): boolean => frame['rows'] !== undefined

async function bid(token: string, auctionId: string, amount: number): Promise<void> {
  const answer = await house.ask('/bids', { token, body: { auctionId, amount } })
  expect(answer.status, answer.text).toBe(201)
}

/** Returns the only lot of a new sale, and Ana's paddle. */
async function createSaleLot(terms: object) {
  const path = `/sales/${(await asStaff('/sales', { title: 'Spring', ...terms })).body['id']}`
  const { id } = (await asStaff(`${path}/lots`, { lot: '1', title: 'A quilt', openingBid: 100 })).body
  const { paddle } = (await asStaff(`${path}/paddles`, { bidderId: 'ana', status: 'approved' })).body
  await asStaff(`${path}/paddles`, { bidderId: 'bo', status: 'approved' })
  return { id: String(id), paddle }
}

it.each([false, true])(
  'BOARD1 a socket gets a card once, and then only its row (binary: %s)',
  async (binary) => {
    const first = await createLot({ item: { description: 'Long', estimate: { low: 100, high: 200 } } })
    const second = await createLot()
    const guest = await house.client({ binary })

    const set = await guest.ask({ type: 'board', lots: [first] })
    expect(set['cards']).toMatchObject([{ id: first, price: null, item: { estimate: { low: 100 } } }])
    expect(JSON.stringify(set)).not.toContain('Long')
    expect((await guest.ask({ type: 'board', lots: [first, second] }))['cards']).toMatchObject([
      { id: second },
    ])

    await guest.ask({ type: 'board', lots: [second] })
    await bid(ana, first, 500)
    await bid(ana, second, 500)
    expect((await guest.find(hasRows))['rows']).toMatchObject([{ id: second, price: 100, bidCount: 1 }])
    expect(guest.all('bid_placed')).toEqual([])
    expect(guest.faults).toEqual([])
  },
)

it('BOARD1 a result comes as a row, and any other change of status as a card', async () => {
  const id = await createLot()
  await bid(ana, id, 500)
  const guest = await house.client()
  await guest.ask({ type: 'board', lots: [id] })

  for (const act of ['pause', 'resume']) {
    const { status } = (await asStaff(`/auctions/${id}/${act}`)).body
    await guest.find(({ type, cards }) => type === 'tick' && Object(cards)[0]?.status === status)
  }
  await asStaff(`/auctions/${id}/close`)

  const [row] = (await guest.find(hasRows))['rows'] as object[]
  const card = guest.frames.flatMap(({ cards }) => cards ?? []).at(-1)
  expect(row).toMatchObject({ status: 'sold', hammerPrice: 100 })
  expect([{ ...card, ...row }]).toEqual((await house.ask(`/board?lots=${id}`)).body['cards'])
  expect(guest.faults).toEqual([])
})

it('BOARD1 the end of a watch is confirmed with the next response or tick', async () => {
  const auctionId = await createLot()
  const guest = await house.client()
  await guest.ask({ type: 'board', lots: [] })
  await guest.ask({ type: 'subscribe', auctionId })

  const [left, back] = await Promise.all([
    guest.ask({ type: 'unsubscribe', auctionId }),
    guest.ask({ type: 'subscribe', auctionId }),
  ])
  expect(guest.frames.indexOf(left)).toBeLessThan(guest.frames.indexOf(back))

  const last = await guest.ask({ type: 'unsubscribe', auctionId })
  await expect.poll(() => guest.frames[guest.frames.indexOf(last) + 1]?.type).toBe('tick')
})

it("BOARD1 a watcher gets their own bids and a rival's once and in order", async () => {
  const auctionId = await createLot()
  const own = await house.client({ token: ana })
  await own.ask({ type: 'subscribe', auctionId })
  const place = (amount: number) =>
    own.ask({ type: 'place_bid', auctionId, amount, kind: 'exact', requestId: `request-${amount}` })

  await place(500)
  await bid(bo, auctionId, 900)
  await place(5_000)
  await own.find(({ price, type }) => type === 'bid_placed' && price === 5_000)

  const { seq } = (await house.ask(`/auctions/${auctionId}`)).body
  expect(own.all('bid_placed').map((frame) => frame['seq'])).toEqual(range(2, Number(seq) + 1))
})

it("BOARD1 a sale's new total comes with a tick", async () => {
  const { id } = (
    await asStaff('/sales', { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000 })
  ).body
  await house.ask(`/sales/${id}/giving`, {
    method: 'PATCH',
    token: house.operatorToken,
    body: { goal: 9_000 },
  })
  await asStaff(`/sales/${id}/lots`, { lot: '1', title: 'A quilt', openingBid: 100 })
  await asStaff(`/sales/${id}/paddles`, { bidderId: 'ana', status: 'approved' })
  const guest = await house.client()
  await guest.ask({ type: 'board', lots: [] })
  await guest.ask({ type: 'listen', topic: `raised/${id}` })
  await guest.next('pushed')

  await bid(ana, `${id}:1`, 500)
  const pushed = await guest.next('pushed')
  expect(pushed['value']).toEqual({ raised: 100 })
  expect(guest.frames[guest.frames.indexOf(pushed) - 1]?.type).toBe('tick')
})

it("BOARD2 a bidder's board has their running bids, and nobody else's", async () => {
  const id = await createLot()
  await bid(ana, id, 777)
  const own = await house.client({ token: ana })
  const rival = await house.client({ token: bo })

  expect(await own.ask({ type: 'board', lots: [] })).toMatchObject({
    own: [id],
    cards: [{ id }],
    standings: [{ id, you: { status: 'winning', maxBid: 777 } }],
  })
  const { own: listed, standings } = await rival.ask({ type: 'board', lots: [id] })
  expect({ listed, standings }).toEqual({ listed: [], standings: [{ id, seq: 2, you: { status: 'none' } }] })

  await asStaff(`/auctions/${id}/cancel`)
  expect((await own.find((frame) => frame.type === 'tick' && 'own' in frame))['own']).toEqual([])
})

it('BOARD2 the outcome of a guest who did not bid follows the close and a paper result', async () => {
  const sale = await asStaff('/sales', { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000 })
  const path = `/sales/${sale.body['id']}`
  const { id } = (await asStaff(`${path}/lots`, { lot: '1', title: 'A quilt', openingBid: 100 })).body
  const { paddle } = (await asStaff(`${path}/paddles`, { bidderId: 'ana', status: 'approved' })).body
  const guest = await house.client({ token: bo })
  await guest.ask({ type: 'board', lots: [id] })
  const readOutcome = () => Object(guest.frames.flatMap(({ standings }) => standings ?? []).at(-1)).outcome

  await asStaff(`/auctions/${id}/close`)
  await expect.poll(readOutcome).toEqual({ type: 'unsold' })

  const entered = await asStaff(`/auctions/${id}/paper-result`, { paddle, amount: 3_000 })
  expect(entered.status, entered.text).toBeLessThan(300)
  await expect.poll(readOutcome).toBeUndefined()
})

it('BOARD2 a bidder with too many running bids still gets the standings of the named lots', async () => {
  const ids = await Promise.all(range(boardLotsMax + 1).map(() => createLot()))
  for (const id of ids) await bid(ana, id, 500)

  const dealer = await house.client({ token: ana })
  expect(await dealer.ask({ type: 'board', lots: ids.slice(-1) })).toMatchObject({
    own: null,
    standings: [{ you: { status: 'winning' } }],
  })
})

it('BOARD3 a draft looks like a lot that does not exist, until it is published', async () => {
  const sale = await asStaff('/sales', { title: 'Spring', draft: true, closesAt: Date.now() + 3_600_000 })
  const path = `/sales/${sale.body['id']}`
  const { id } = (await asStaff(`${path}/lots`, { lot: '1', title: 'A secret', openingBid: 100 })).body
  const guest = await house.client({ token: ana })

  const missing = [id, 'unknown']
  expect(await guest.ask({ type: 'board', lots: missing })).toMatchObject({ missing })
  expect(JSON.stringify(guest.frames)).not.toContain('A secret')
  expect((await house.ask(`/board?lots=${missing}`)).body).toEqual({ cards: [], missing })

  await asStaff(`${path}/publish`)
  expect((await guest.find((frame) => 'cards' in frame))['cards']).toMatchObject([{ id }])
  await guest.find((frame) => 'standings' in frame)
})

it("BOARD3 no hidden command changes a rival's frames", async () => {
  const [timed, live] = await Promise.all([
    createSaleLot({ closesAt: Date.now() + 3_600_000, allowsLowerMaximum: true }),
    createSaleLot({ mode: 'live' }),
  ])
  const english = await createLot()
  const sealed = await createLot({ format: 'sealed' })
  const committed = await createLot({ format: 'sealed', formatTerms: { revealForMs: 60_000, deposit: 100 } })
  for (const id of [timed.id, live.id, english, sealed]) await bid(bo, id, 2_000)
  for (const id of [timed.id, english]) await bid(ana, id, 90_000)
  await house.ask(`/auctions/${committed}/commit-bid`, { token: bo, body: { commitment: 'b'.repeat(64) } })
  // After a correction, the leader may withdraw the rest of a maximum.
  const correction = { title: 'A copy', reason: 'Not an original' }
  await house.ask(`/auctions/${english}`, { method: 'PATCH', token: house.operatorToken, body: correction })

  const rival = await house.client({ token: bo })
  const lots = [timed.id, live.id, english, sealed, committed]
  for (const auctionId of lots) await rival.ask({ type: 'subscribe', auctionId, wantsRefresh: true })
  await rival.ask({ type: 'board', lots })

  const staff = house.operatorToken
  for (const [token, path, body] of [
    [ana, `/auctions/${timed.id}/lower-maximum`, { amount: 9_000 }],
    [ana, `/auctions/${english}/withdraw-bid`, {}],
    [ana, '/bids', { auctionId: sealed, amount: 9_000 }],
    [ana, '/bids', { auctionId: sealed, amount: 9_500 }],
    [ana, `/auctions/${sealed}/withdraw-bid`, {}],
    [ana, `/auctions/${committed}/commit-bid`, { commitment: 'a'.repeat(64) }],
    [ana, '/bids', { auctionId: live.id, amount: 9_000 }],
    [ana, `/auctions/${live.id}/withdraw-bid`, {}],
    [staff, `/auctions/${live.id}/written-bid`, { paddle: live.paddle, amount: 9_000 }],
    [staff, `/auctions/${live.id}/withdraw-written-bid`, { paddle: live.paddle }],
  ] as const) {
    const seenCount = rival.frames.length
    const answer = await house.ask(path, { token, body })
    expect.soft(answer.status, `${path} ${answer.text}`).toBeLessThan(300)

    // The response brings whatever the next tick would.
    await rival.ask({ type: 'board', lots })
    const news = rival.frames
      .slice(seenCount)
      .filter((frame) => lots.some((id) => JSON.stringify(frame).includes(id)))
    expect.soft(news, path).toEqual([])
  }
})

it.each([
  ['board card', 'english'],
  ['board standing', 'sealed'],
])('FRESH11 the audit repairs and reports a %s that changed unannounced', async (name, format) => {
  const id = await createLot({ format })
  await bid(ana, id, 500)
  const spies = [vi.spyOn(Boards.prototype, 'deliver'), vi.spyOn(Boards.prototype, 'doubt')]
  for (const spy of spies) {
    spy.mockImplementation(() => undefined)
    onTestFinished(() => spy.mockRestore())
  }
  const guest = await house.client(format === 'sealed' ? { token: ana } : {})
  await guest.ask({ type: 'board', lots: [id] })

  await bid(ana, id, 900)
  await guest.find(({ rows, standings, type }) => type === 'tick' && (rows ?? standings) !== undefined)
  await expect(house.close()).rejects.toThrow(name)
  house = await TestHouse.open()
})

it('BOARD3 too many lots or boards are refused', async () => {
  const guest = await house.client()
  const lots = range(boardLotsMax + 1).map(String)
  expect(await guest.ask({ type: 'board', lots })).toMatchObject({
    code: 'field_invalid',
    message: 'lots must have at most 100 entries',
  })
  for (const query of [lots.join(), 'a,,b', 'a%20b'])
    expect((await house.ask(`/board?lots=${query}`)).body['code']).toBe('field_invalid')

  const frames = range(unansweredBoardsMax + 1).map((id) => ({ type: 'board', id, lots: [`lot-${id}`] }))
  await guest.ask({ type: 'batch', frames })
  await guest.until(() => guest.all('board_set').length === unansweredBoardsMax, 'the boards')
  expect(guest.all('error').at(-1)).toMatchObject({ replyTo: unansweredBoardsMax, code: 'limit_exceeded' })
})

it('BOARD5 a snapshot brings the bids and watchers that HTTP would, from memory', async () => {
  const id = await createLot()
  const guest = await house.client({ token: ana })
  const other = await house.client()
  for (const client of [guest, other]) await client.ask({ type: 'board', lots: [id] })
  const open = { type: 'subscribe', auctionId: id, wantsRecent: true }
  await bid(ana, id, 500)
  await guest.ask(open)
  await bid(bo, id, 900)
  await asStaff(`/auctions/${id}/remove-bids`, { bidderId: 'bo', reason: 'Asked' })

  const read = vi.spyOn(house.cluster, 'read')
  const snapshots = [await guest.ask(open), await other.ask(open)]
  expect(read.mock.calls.filter(([{ code }]) => code === reads.events.code)).toEqual([])
  for (const [at, token] of [ana, undefined].entries()) {
    const { bids } = (await house.ask(`/auctions/${id}/bids`, { token })).body
    expect(snapshots[at]?.['recent']).toEqual({ bids, after: 0, watchers: 2 })
  }
})

it('BOARD5 a long history is cut, and a sealed lot has neither bids nor a count of watchers', async () => {
  const long = await createLot()
  for (const at of range(recentLotEventsMax + 5)) await bid(at % 2 ? ana : bo, long, 100_000 * (at + 1))
  const sealed = await createLot({ format: 'sealed' })
  await bid(ana, sealed, 900)

  const guest = await house.client()
  const readRecent = async (auctionId: string) =>
    (await guest.ask({ type: 'subscribe', auctionId, wantsRecent: true }))['recent']
  const { bids } = (await house.ask(`/auctions/${long}/bids?after=6&limit=500`)).body
  expect(await readRecent(long)).toEqual({ bids, after: 6, watchers: 1 })
  expect(await readRecent(sealed)).toEqual({ bids: [], after: 0 })
})

it("BOARD7 other people's bids do not change a page of an account's events", async () => {
  await bid(ana, await createLot(), 500)
  const readWins = async () => (await house.ask('/streams/account?type=won&from=1', { token: ana })).text
  const before = await readWins()

  await bid(bo, await createLot(), 500)
  expect(await readWins()).toBe(before)
})

it('BOARD2 an open board without lots follows a written bid as staff enter, change and withdraw it', async () => {
  const { id, paddle } = await createSaleLot({ mode: 'live' })
  const guest = await house.client({ token: ana })
  await guest.ask({ type: 'board', lots: [] })

  for (const amount of [30_000, 40_000]) {
    await asStaff(`/auctions/${id}/written-bid`, { paddle, amount })
    await guest.find(({ standings }) => Object(standings)[0]?.you.writtenBid === amount)
  }

  await asStaff(`/auctions/${id}/withdraw-written-bid`, { paddle })
  await guest.find(({ own, type }) => type === 'tick' && Object(own).length === 0)
  expect(guest.all('tick').flatMap(({ own }) => (own === undefined ? [] : [own]))).toEqual([[id], []])
})
