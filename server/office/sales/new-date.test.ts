import { expect, test } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { formatLocalTime, parseLocalTime } from '../../../protocol/values/local-time.ts'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

// New York's clocks go back on 4 November 2040.
const timeZone = 'America/New_York'
const dayMs = 86_400_000
const at = (text: string): number => parseLocalTime(`2040-${text}`, timeZone)?.atMs ?? 0
const show = (atMs: number): string => formatLocalTime(atMs, timeZone).slice(5)
const post = (path: string, body: object = {}) => house.ask(path, { token: seller, body })
const patch = (path: string, body: object) =>
  house.ask(path, { method: 'PATCH', token: seller, body: { reason: 'Snow', ...body } })

/** A weekend with three sections. Lot 1 is open and has a bid, and lot 4 has times of its own. */
async function openGala(draft = false) {
  const sections = [
    { id: 'wine', title: 'Wine', mode: 'silent', opensAt: at('10-06 18:00'), closesAt: at('10-06 19:30') },
    { id: 'stage', title: 'Stage', mode: 'live', opensAt: at('10-06 21:00') },
    { id: 'sunday', title: 'Sunday', mode: 'silent', closesAt: at('10-07 20:00') },
  ]
  const { body } = await post('/sales', {
    title: 'Gala',
    timeZone,
    closesAt: at('10-06 20:00'),
    sections,
    draft,
  })
  const path = `/sales/${body['id']}`
  const own = { opensAt: at('10-06 22:00'), durationMs: 12 * 3_600_000 }
  for (const [index, terms] of [
    {},
    { section: 'wine' },
    { section: 'stage' },
    own,
    { section: 'sunday' },
  ].entries())
    await post(`${path}/lots`, { lot: `${index + 1}`, title: 'Hamper', openingBid: 1_000, ...terms })
  if (!draft) {
    const token = await house.tokenFor('ann', 'bidder')
    await house.ask(`${path}/paddle`, { token, body: {} })
    const bid = await house.ask('/bids', { token, body: { auctionId: `${body['id']}:1`, amount: 2_000 } })
    expect(bid.status).toBeLessThan(300)
  }
  return path
}

/** The times of the sale and its sections, and those of its timed lots that lie ahead. */
async function readTimes(path: string): Promise<{ sale: string; lots: string }> {
  const sale = (await house.ask(path, { token: seller })).body as SaleBody
  const lots = (await house.ask(`${path}/lots`, { token: seller })).body['lots'] as AuctionView[]
  const list = (parts: readonly { opensAt?: number; closesAt?: number }[]): string =>
    parts
      .flatMap(({ closesAt = 0, opensAt = 0 }) =>
        [opensAt, closesAt].filter((atMs) => atMs > at('01-01 00:00')),
      )
      .map(show)
      .join(', ')
  return { sale: list([sale, ...(sale.sections ?? [])]), lots: list(lots.filter(({ live }) => !live)) }
}

const onWeekend = (sat: string, sun: string) => ({
  sale: `${sat} 20:00, ${sat} 18:00, ${sat} 19:30, ${sat} 21:00, ${sun} 20:00`,
  lots: `${sat} 20:00, ${sat} 18:00, ${sat} 19:30, ${sat} 22:00, ${sun} 10:00, ${sun} 20:00`,
})
const october = onWeekend('10-06', '10-07')
const november = onWeekend('11-03', '11-04')
const fourWeeks = { from: at('10-06 20:00'), to: at('11-03 20:00') }

test.each([
  ['a move', (path: string) => post(`${path}/move`, fourWeeks)],
  ['an extension', (path: string) => post(`${path}/extend`, { byMs: 28 * dayMs })],
  ['an edit', (path: string) => patch(path, { closesAt: fourWeeks.to, title: 'Late gala' })],
])('DATE1 to DATE5: %s moves everything across a clock change, and back', async (_, move) => {
  const path = await openGala()
  expect(await readTimes(path)).toEqual(october)
  expect((await move(path)).status).toBe(200)
  expect(await readTimes(path)).toEqual(november)
  const back = { from: fourWeeks.to, to: fourWeeks.from }
  expect((await post(`${path}/move`, back)).body).toMatchObject({ code: 'reason_required' })
  const tooFar = await post(`${path}/move`, { ...back, to: at('10-05 20:00'), reason: 'Thaw' })
  expect(tooFar.body).toMatchObject({
    code: 'terms_locked',
    detail: expect.stringContaining('undo a postponement'),
  })
  expect((await post(`${path}/move`, { ...back, reason: 'Thaw' })).body).toMatchObject({
    changed: 4,
    skippedCount: 0,
  })
  expect(await readTimes(path)).toEqual(october)
})

test('DATE1, COPY1: a draft, a copy and a rehearsal move in the same way', async () => {
  const path = await openGala(true)
  for (const practice of [false, true]) {
    const { body } = await post(`${path}/copy`, { title: 'Again', practice, closesAt: at('11-03 19:30') })
    expect((await readTimes(`/sales/${body['id']}`)).sale).toBe(
      practice ? '11-03 20:00, 11-03 19:30, 11-04 20:00' : november.sale,
    )
  }
  await post(`${path}/move`, fourWeeks)
  await post(`${path}/publish`)
  expect(await readTimes(path)).toEqual(november)
})

test('DATE2: a section that is over stays, and no close moves into the past', async () => {
  const path = await openGala()
  await post(`${path}/close`, { section: 'sunday' })
  await post(`${path}/move`, fourWeeks)
  expect((await readTimes(path)).sale).toBe(onWeekend('11-03', '10-07').sale)
  const { body } = await post('/sales', { title: 'Fair', closesAt: fourWeeks.to })
  const refused = await post(`/sales/${body['id']}/move`, { from: fourWeeks.to, to: Date.now() - dayMs })
  expect(refused.body).toMatchObject({
    code: 'terms_invalid',
    detail: expect.stringContaining('in the future'),
  })
})

test('DATE5: a small edit moves the rest only with moveAll, and a retry moves nothing twice', async () => {
  const path = await openGala()
  await patch(path, { closesAt: at('10-06 20:30') })
  await patch(path, { closesAt: at('10-09 20:30'), moveAll: false })
  await patch(path, { closesAt: at('10-09 21:30'), moveAll: true })
  const sale = '10-09 21:30, 10-06 19:00, 10-06 20:30, 10-06 22:00, 10-07 21:00'
  expect((await readTimes(path)).sale).toBe(sale)
  const other = await openGala()
  for (const _ of [1, 2]) {
    const request = { token: seller, body: { byMs: 28 * dayMs }, headers: { 'idempotency-key': 'once' } }
    expect((await house.ask(`${other}/extend`, request)).status).toBe(200)
  }
  expect(await readTimes(other)).toEqual(november)
})

test.each([
  ['announced', '10-06 20:00'],
  ['own', '10-06 20:10'],
])('DATE6: the next lot closes at the new time, if the request names its %s close', async (_, from) => {
  const terms = { title: 'Tools', timeZone, closesAt: at('10-06 20:00'), closesEveryMs: 600_000 }
  const { id } = (await post('/sales', terms)).body as SaleBody
  for (const lot of ['1', '2']) await post(`/sales/${id}/lots`, { lot, title: 'Saw', openingBid: 1_000 })
  await post(`/auctions/${id}:1/close`)

  await post(`/sales/${id}/move`, { from: at(from), to: at('10-08 12:00') })
  expect((await house.ask(`/auctions/${id}:2`)).body).toMatchObject({ closesAt: at('10-08 12:00') })
  expect((await post(`/sales/${id}/move`, { to: at('10-07 12:00') })).text).toContain('so give `from`')
})
