import { expect, test } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const minuteMs = 60_000
const post = (path: string, body: object = {}) => house.ask(path, { token: seller, body })
const patch = (path: string, body: object) =>
  house.ask(path, { method: 'PATCH', token: seller, body: { reason: 'New plan', ...body } })

/** Lots 1 and 3 are wine, 2 and 4 have no section, and 5 is live. Times are minutes from the start. */
async function openGala(terms: object = {}, ofWine: object = {}) {
  const startMs = house.cluster.clock.nowMs()
  const at = (minutes: number): number => startMs + minutes * minuteMs
  const wine = { id: 'wine', title: 'Wine', mode: 'silent', closesAt: at(60), ...ofWine }
  const stage = { id: 'stage', title: 'Stage', mode: 'live', roomOnly: true }
  const sale = {
    title: 'Gala',
    closesAt: at(120),
    closesEveryMs: minuteMs,
    sections: [wine, stage],
    ...terms,
  }
  const { body } = await post('/sales', sale)
  expect(body).toMatchObject({ mode: 'silent', sections: [wine, stage] })
  const path = `/sales/${body['id']}`
  const lot = (number: number): string => `/auctions/${body['id']}:${number}`
  const lots = ['wine', undefined, 'wine', undefined, 'stage'].map((section, index) => ({
    lot: String(index + 1),
    title: 'Hamper',
    openingBid: 1_000,
    section,
  }))
  expect((await post(`${path}/lots/batch`, { lots })).body).toMatchObject({ applied: true })
  const token = await house.tokenFor('ann', 'bidder')
  await house.ask(`${path}/paddle`, { token, body: {} })
  const bid = async (number: number) =>
    (
      await house.ask('/bids', {
        token,
        body: { auctionId: `${body['id']}:${number}`, amount: 2_000, kind: 'max' },
      })
    ).body
  async function readCloses(): Promise<(number | string)[]> {
    const views = (await house.ask(`${path}/lots`, { token: seller })).body['lots'] as AuctionView[]
    return views.map(({ closesAt, live, status }) =>
      live ? 'live' : status === 'open' ? Math.round((closesAt - startMs) / minuteMs) : status,
    )
  }
  return { at, bid, lot, path, readCloses, stage, wine }
}

test('SECTION1: invalid sections are refused with their cause', async () => {
  const { at, lot, path, stage, wine } = await openGala()
  for (const [sections, cause] of [
    [[wine, wine], 'different id'],
    [[{ ...stage, closesAt: at(5) }], 'is live'],
    [[{ ...wine, opensAt: at(61) }], 'close after it opens'],
    [[{ ...wine, closesAt: at(-5) }], 'has not passed'],
    [[{ ...wine, extendsTogether: true }], 'softClose'],
  ] as const)
    expect((await post('/sales', { title: 'Gala', sections })).body['detail']).toContain(cause)
  const misplaced = { title: 'Keg', openingBid: 100, section: 'beer' }
  for (const response of [
    await post(`${path}/lots`, { lot: '9', ...misplaced }),
    await patch(lot(1), misplaced),
  ])
    expect(response.body['detail']).toContain('section must be one of wine, stage')
})

test('SECTION2: each section has its own schedule, in a draft and once published', async () => {
  const { path, readCloses, stage, wine } = await openGala({ draft: true })
  await patch(path, { sections: [stage] })
  expect(await readCloses()).toEqual([120, 121, 122, 123, 'live'])
  await patch(path, { sections: [wine, stage] })
  expect(await readCloses()).toEqual([60, 120, 61, 121, 'live'])
  expect((await post(`${path}/publish`)).status).toBe(200)
  expect(await readCloses()).toEqual([60, 120, 61, 121, 'live'])
})

test('SECTION3: only its own lots and bids restrict a section', async () => {
  const { at, bid, path, readCloses, stage, wine } = await openGala()
  const edit = async (change: object) =>
    (await patch(path, { sections: [{ ...wine, ...change }, stage] })).body
  await bid(2)
  await edit({ closesAt: at(30) })
  expect(await readCloses()).toEqual([30, 120, 31, 121, 'live'])
  await bid(1)
  expect((await edit({ closesAt: at(20) }))['detail']).toContain('can only be postponed')
  expect((await edit({ mode: 'live', closesAt: undefined }))['detail']).toContain('cannot change its mode')
  expect((await patch(path, { sections: [stage] })).body['detail']).toContain('cannot be removed')
  await edit({ closesAt: at(200) })
  expect(await readCloses()).toEqual([200, 120, 201, 121, 'live'])
})

test('SECTION4: a moved lot takes the mode and times of its section, and keeps its bids', async () => {
  const { bid, lot, readCloses } = await openGala()
  await patch(lot(4), { section: 'stage' })
  await patch(lot(5), { section: 'wine' })
  expect(await readCloses()).toEqual([60, 120, 61, 'live', 62])
  await bid(1)
  expect((await patch(lot(1), { section: 'stage' })).body['code']).toBe('terms_locked')
  await patch(lot(1), { section: null })
  expect((await house.ask(lot(1))).body).toMatchObject({ bidCount: 1 })
  expect((await patch(lot(1), { section: 'wine' })).body['detail']).toContain('closes no earlier')
  expect(await readCloses()).toEqual([120, 121, 61, 'live', 62])
})

test('SECTION5: a section is extended, closed and reopened alone', async () => {
  const { at, path, readCloses } = await openGala()
  await post(`${path}/extend`, { section: 'wine', byMs: 10 * minuteMs })
  await post(`${path}/extend`, { section: '~', byMs: 5 * minuteMs })
  expect(await readCloses()).toEqual([70, 125, 71, 126, 'live'])
  expect((await post(`${path}/close`, { section: 'beer' })).body['detail']).toContain('no such section')
  await post(`${path}/close`, { section: 'wine' })
  const { body } = await post(`${path}/extend`, { byMs: 5 * minuteMs })
  expect(body['sale']).toMatchObject({ closesAt: at(130), sections: [{ closesAt: at(70) }, {}] })
  expect(await readCloses()).toEqual(['passed', 130, 'passed', 131, 'live'])
  await post(`${path}/close`, { section: '~' })
  await post(`${path}/reopen`, { section: 'wine', forMs: minuteMs, reason: 'Too early' })
  expect(await readCloses()).toEqual([70, 'passed', 71, 'passed', 'live'])
})

test('SECTION6: a room-only section takes bids from the desk, and from phones once that is allowed', async () => {
  const { bid, lot, path, stage, wine } = await openGala()
  expect(await bid(5)).toMatchObject({ code: 'room_only' })
  await post(`${lot(5)}/open`)
  expect(await bid(5)).toMatchObject({ code: 'room_only' })
  await post(`${lot(5)}/floor-bid`, { amount: 1_000 })
  await patch(path, { sections: [wine, { ...stage, roomOnly: false }] })
  await bid(5)
  expect((await house.ask(lot(5))).body).toMatchObject({ bidCount: 2, highBidder: 'paddle-1' })
})

test.each([
  [{ extendsTogether: true }, 3, [150, 120, 150, 121, 'live']],
  [{}, 3, [60, 120, 150, 121, 'live']],
])('SECTION7: a late bid extends only its own section: %o', async (ofWine, number, closes) => {
  const softClose = { windowMs: 90 * minuteMs, extensionMs: 150 * minuteMs }
  const { bid, readCloses } = await openGala({ softClose }, ofWine)
  await bid(number)
  expect(await readCloses()).toEqual(closes)
})

test('SECTION8: the index summarises and filters by section, and features a live lot once it is called', async () => {
  const { at, lot, path } = await openGala()
  await post(`${lot(1)}/close`)
  const { body } = await house.ask(`${path}/index?section=wine`)
  const sections = [
    { id: 'wine', count: 2, over: 1, closesAt: at(61) },
    { id: 'stage', count: 1, scheduled: 1 },
    { id: '~', count: 2, over: 0, closesAt: at(120) },
  ]
  expect(body).toMatchObject({ lots: '1,3', summary: { sections } })
  expect(body['summary']).not.toHaveProperty('front')
  await post(`${lot(5)}/open`)
  expect((await house.ask(`${path}/index?section=~`)).body).toMatchObject({
    lots: '2,4',
    summary: { front: '5' },
  })
})

test('PERMIT8: an auctioneer sees only the reserves of live lots, and cannot move a lot to see another', async () => {
  const { lot } = await openGala({ auctioneers: ['abe'] })
  const token = await house.tokenFor('abe', 'seller')
  for (const number of [1, 5]) await patch(lot(number), { reserve: 7_700 })
  const moved = await house.ask(lot(1), { method: 'PATCH', token, body: { section: 'stage' } })
  expect(moved.body['detail']).toContain('a reserve that you cannot see')
  const desks = await Promise.all([1, 5].map((number) => house.ask(`${lot(number)}/desk`, { token })))
  expect(desks.map(({ body }) => body['reserve'])).toEqual([undefined, 7_700])
})
