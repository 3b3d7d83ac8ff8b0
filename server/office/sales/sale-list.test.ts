import { afterEach, beforeEach, expect, test } from 'vitest'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { StandingClock } from '../../testing/standing-clock.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dayMs = 86_400_000
let clock: StandingClock
let house: TestHouse

beforeEach(async () => {
  clock = new StandingClock()
  house = await TestHouse.open({ clock })
})
afterEach(() => house.close())

const inDays = (days: number): number => clock.nowMs() + days * dayMs

async function post(path: string, body: object = {}): Promise<string> {
  const answer = await house.ask(path, { token: house.operatorToken, body })
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return String(answer.body['id'])
}

/** Each sale has two lots, and is newer than the one before. */
async function addSale(title: string, terms: object): Promise<string> {
  clock.advance(1)
  const id = await post('/sales', { title, ...terms })
  for (const lot of ['1', '2']) await post(`/sales/${id}/lots`, { lot, title, openingBid: 1_000 })
  return id
}

async function listCurrent(newest: number): Promise<string[]> {
  const { body } = await house.ask(`/sales?current=true&newest=${newest}`)
  return (body['sales'] as SaleBody[]).map(({ title }) => title)
}

async function withdrawLots(saleId: string): Promise<void> {
  for (const lot of ['1', '2']) await post(`/auctions/${saleId}:${lot}/cancel`, { reason: 'Over' })
}

test('HOME1 a finished sale is current until three days after its last date', async () => {
  const silent = { mode: 'silent', closesAt: inDays(1) }
  const later = { id: 'later', title: 'Later' }
  const sales = {
    Plain: silent,
    Live: { mode: 'live', opensAt: inDays(1) },
    Section: { ...silent, sections: [{ ...later, mode: 'silent', closesAt: inDays(8) }] },
    Dinner: { ...silent, sections: [{ ...later, mode: 'live', opensAt: inDays(8) }] },
    'In turn': { closesAt: inDays(1), closesEveryMs: dayMs },
  }
  for (const [title, terms] of Object.entries(sales)) await withdrawLots(await addSale(title, terms))

  clock.advance(4.5 * dayMs)
  expect(await listCurrent(9)).toEqual(['In turn', 'Dinner', 'Section'])
  clock.advance(7 * dayMs)
  expect(await listCurrent(9)).toEqual([])
})

test('HOME1 a sale is current while a lot has not ended, whatever its dates', async () => {
  const silent = { mode: 'silent', closesAt: inDays(1) }
  async function addLateLot(title: string): Promise<string> {
    const id = await addSale(title, silent)
    await withdrawLots(id)
    const lot = { lot: '3', title, openingBid: 1_000, durationMs: 20 * dayMs }
    const lotId = await post(`/sales/${id}/lots`, lot)
    expect((await house.ask(`/auctions/${lotId}`)).body['closesAt']).toBeGreaterThan(inDays(19))
    return lotId
  }
  await addLateLot('Own close')
  await post(`/auctions/${await addLateLot('Withdrawn')}/cancel`, { reason: 'Over' })
  await post(`/auctions/${await addSale('Paused lot', silent)}:1/pause`, { reason: 'Disputed' })
  await post(`/sales/${await addSale('Paused', silent)}/pause`, { reason: 'Snow' })
  await addSale('Uncalled', { mode: 'live', opensAt: inDays(1) })

  clock.advance(5 * dayMs)
  expect(await listCurrent(9)).toEqual(['Uncalled', 'Paused', 'Paused lot', 'Own close'])
})

test('HOME1 finished and abandoned sales make room for an older sale whose day is still to come', async () => {
  await addSale('Annual', { mode: 'live', opensAt: inDays(30) })
  await addSale('Undated', { mode: 'live' })
  await addSale('Weekly', { mode: 'live', opensAt: inDays(1) })
  await withdrawLots(await addSale('Finished', { mode: 'live', opensAt: inDays(4) }))
  expect(await listCurrent(2)).toEqual(['Weekly', 'Undated'])

  clock.advance(5 * dayMs)
  expect(await listCurrent(2)).toEqual(['Weekly', 'Annual'])
  expect(await listCurrent(4)).toEqual(['Finished', 'Weekly', 'Undated', 'Annual'])
})
