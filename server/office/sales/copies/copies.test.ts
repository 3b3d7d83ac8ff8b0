import readWorkbook from 'read-excel-file/node'
import { expect, test } from 'vitest'
import { indexWinners } from '../../../../clients/core/catalogue/export-lots.ts'
import type { Command } from '../../../../state-cluster/index.ts'
import { ann, bob, house, openOneHouse, seller } from '../../../testing/one-house.ts'

openOneHouse()

const hourMs = 3_600_000
const item = { images: [{ url: 'https://example.org/mirror.jpg' }], estimate: { low: 15_000, high: 22_500 } }
const ask = (path: string, body?: object, token = seller) => house.ask(path, { token, body })
const remove = async (path: string) =>
  expect((await house.ask(path, { token: seller, method: 'DELETE' })).status).toBe(204)

async function must(path: string, body?: object, token = seller) {
  const answer = await ask(path, body, token)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return Object(answer.body)
}

const pluck = (rows: readonly Record<string, unknown>[], name: string) => rows.map((row) => row[name])
const readStatuses = async (id: string) => pluck((await must(`/sales/${id}/unsold`)).lots, 'status')
const readLots = async (id: string) => (await must(`/sales/${id}/catalogue`)).lots
const copy = async (id: string, more: object): Promise<string> =>
  (await must(`/sales/${id}/copy`, { title: 'Next', ...more })).id
const offer = (lotId: string) =>
  ask(`/auctions/${lotId}/offers`, { bidderId: 'bob', price: 100, accepted: true })

async function openSale(terms: object = {}, lots = 3): Promise<string> {
  const { id } = await must('/sales', {
    title: 'This week',
    closesAt: house.cluster.clock.nowMs() + hourMs,
    ...terms,
  })
  const lot = { title: 'Mirror', openingBid: 10_000, reserve: 12_000, item, private: { consignor: 'Cora' } }
  await must(`/sales/${id}/lots/batch`, {
    lots: Array.from({ length: lots }, (_, at) => ({ ...lot, lot: String(at + 1) })),
  })
  return id
}

/** Ann, paddle 40, wins lot 1. Bob, paddle 41, has bid 150.00. */
async function sellFirstLot(id: string): Promise<string> {
  await must(`/sales/${id}/paddles`, { bidderId: 'ann', status: 'approved', number: 40, limit: 90_000 })
  await must(`/sales/${id}/paddles`, { bidderId: 'bob', status: 'approved', number: 41 })
  await must('/bids', { auctionId: `${id}:1`, amount: 15_000 }, bob)
  await must('/bids', { auctionId: `${id}:1`, amount: 20_000 }, ann)
  await must(`/auctions/${id}:1/close`, {})
  return id
}

async function endSale(lots = 3): Promise<string> {
  const id = await sellFirstLot(await openSale({}, lots))
  await must(`/sales/${id}/close`, {})
  return id
}

/** All rows of an export table, or the first page of a stream, as text. */
async function readHistory(path: string, query = ''): Promise<string> {
  const { events, next, rows } = await must(path + query, undefined, await house.tokenFor('aud', 'auditor'))
  const rest = rows && next ? await readHistory(path, `?after=${encodeURIComponent(next)}`) : ''
  return JSON.stringify(rows ?? events) + rest
}

async function isListed(id: string): Promise<boolean[]> {
  const pages = await Promise.all(
    ['/sales', '/auctions'].map((path) => must(`${path}?limit=1000`, undefined, ann)),
  )
  return pages.map((page) => JSON.stringify(page).includes(id))
}

test('COPY1: a copy has every setting and appeal, its times move together, and a retry makes no second copy', async () => {
  const closesAt = house.cluster.clock.nowMs() + hourMs
  const section = { id: 'wine', title: 'Wine', mode: 'silent' }
  const charges = { premium: [{ from: 0, basisPoints: 2_000 }], commissionTaxBasisPoints: 2_000 }
  const id = await openSale({
    mode: 'silent',
    conditions: 'Pay today',
    charges,
    closesAt: closesAt + hourMs,
    sections: [{ ...section, closesAt }],
  })
  await must(`/sales/${id}/lots`, { lot: '4', title: 'Rioja', openingBid: 100, section: 'wine' })
  await must(`/sales/${id}/appeals`, { title: 'A roof' })
  const letter = { subject: 'Thank you', text: 'You made our evening.' }
  await house.ask(`/sales/${id}/letters/donors`, { token: seller, method: 'PUT', body: letter })
  const later = closesAt + 1_000 * hourMs
  const send = () =>
    house.ask(`/sales/${id}/copy`, {
      token: seller,
      key: 'next-year',
      body: { title: 'Next', lots: 'all', closesAt: later },
    })
  const next = String((await send()).body['id'])
  expect(await must(`/sales/${next}`)).toEqual({
    ...(await must(`/sales/${id}`)),
    id: next,
    title: 'Next',
    draft: true,
    closesAt: later + hourMs,
    sections: [{ ...section, closesAt: later }],
  })
  expect((await send()).body).toMatchObject({ id: next, lots: 4 })
  expect((await must(`/sales/${next}/giving`)).appeals).toMatchObject([{ title: 'A roof' }])
  expect(JSON.stringify(await must(`/sales/${next}/letters/donors`))).toContain(letter.text)
  await must(`/sales/${next}/publish`, {})
  expect(await must(`/auctions/${next}:4`)).toMatchObject({ section: 'wine', closesAt: later })
  expect(
    (await ask(`/sales/${id}/copy`, { title: 'Next', closesAt: house.cluster.clock.nowMs() - 1 })).body[
      'detail'
    ],
  ).toContain('future')
})

test('COPY2: approved bidders keep their numbers and limits, and erased or refused ones are left out', async () => {
  const id = await endSale()
  const erased = await must('/buyers', { name: 'Eve' })
  await must(`/sales/${id}/paddles`, { bidderId: erased.id, status: 'approved' })
  await must(`/sales/${id}/paddles`, { bidderId: 'rex', status: 'refused' })
  await house.ask(`/buyers/${erased.id}`, { method: 'DELETE', token: house.operatorToken })
  expect((await must(`/sales/${await copy(id, { guests: true })}/paddles`)).paddles).toMatchObject([
    { bidderId: 'ann', paddle: 40, status: 'approved', limit: 90_000, won: 0 },
    { bidderId: 'bob', paddle: 41, status: 'approved' },
  ])
})

test('COPY3: a rehearsal is unlisted, counts nowhere, and can be deleted while it runs', async () => {
  const real = await endSale()
  const id = await copy(real, { practice: true, lots: 'all' })
  expect(await must(`/sales/${id}/publish`, {})).toMatchObject({ practice: true, lots: 3 })
  await sellFirstLot(id)
  for (const one of [id, real]) await must(`/sales/${one}/invoices`, {})
  const readInvoices = async () => (await must('/buyers/ann/invoices', undefined, ann)).invoices
  const invoices = await readInvoices()
  expect(pluck(invoices, 'number')).toEqual(['INV-000001', 'PRACTICE-000001'])
  expect((await ask(`/invoices/${invoices[1].id}/charge`, {})).body['detail']).toContain('practice')
  expect(await isListed(id)).toEqual([false, false])
  expect(await readStatuses(real)).toEqual(['unsold', 'unsold'])
  for (const path of ['/streams/sales?after=0', '/exports/bids', '/exports/sales']) {
    const text = await readHistory(path)
    expect([text.includes(real), text.includes(id)], path).toEqual([true, false])
  }
  expect((await ask(`/sales/${real}/unsold/move`, { to: id })).body['detail']).toContain('practice')
  await remove(`/sales/${id}`)
  expect(pluck(await readInvoices(), 'number')).toEqual(['INV-000001'])
  expect(JSON.stringify(await must('/buyers/ann/purchases', undefined, ann))).not.toContain(id)
})

test('COPY2: a bidder with an overdue invoice keeps the number, but waits for approval', async () => {
  const id = await sellFirstLot(await openSale({ needsApproval: true }))
  await must(`/sales/${id}/invoices`, {})
  expect((await must(`/sales/${await copy(id, { guests: true })}/paddles`)).paddles).toMatchObject([
    { paddle: 40, status: 'waiting' },
    { paddle: 41, status: 'approved' },
  ])
})

test('COPY4: only an ended sale can be hidden, and it can be listed again', async () => {
  const id = await openSale()
  const hide = (hidden: boolean) =>
    house.ask(`/sales/${id}/hidden`, { token: seller, method: 'PUT', body: { hidden } })
  expect((await hide(true)).body['code']).toBe('sale_not_over')
  await must(`/sales/${id}/close`, {})
  expect((await hide(true)).body['hidden']).toBe(true)
  expect(await isListed(id)).toEqual([false, false])
  expect(pluck((await must('/sales?staffed=true')).sales, 'id')).toContain(id)
  await hide(false)
  expect(await isListed(id)).toEqual([true, true])
})

test('MOVE1: unsold lots move at lower estimates, and the old sale cannot sell them in any way', async () => {
  const id = await endSale(120)
  const lots = await readLots(await copy(id, { lots: 'unsold', lowerByPercent: 30, firstLot: 500 }))
  expect(lots[0]).toMatchObject({
    lot: '500',
    openingBid: 7_000,
    reserve: 12_000,
    item: { ...item, estimate: { low: 10_500, high: 15_800 } },
    private: { consignor: 'Cora' },
  })
  expect(await readStatuses(id)).toEqual(Array(119).fill('moved'))
  for (const refused of [
    await offer(`${id}:2`),
    await ask(`/auctions/${id}:2/relist`, {}),
    await ask(`/auctions/${id}:120/reopen`, {}),
  ])
    expect(refused.body['detail']).toContain('moved to another sale')
  expect(await readLots(await copy(id, { lots: 'unsold' }))).toEqual([])
})

test('MOVE1: two moves of the same lots share them out', async () => {
  const id = await endSale()
  const copies = await Promise.all([1, 2].map(() => copy(id, { lots: 'unsold' })))
  expect(pluck((await Promise.all(copies.map(readLots))).flat(), 'lot').sort()).toEqual(['2', '3'])
})

test('MOVE2: a lot that the other sale refuses stays for sale, and repeated steps change nothing', async () => {
  const id = await endSale()
  const unscheduled = (await must('/sales', { title: 'No closing time' })).id
  const first = house.cluster.applied.length
  expect(await must(`/sales/${id}/unsold/move`, { to: unscheduled, lots: ['1', '2', '9'] })).toMatchObject({
    changed: 0,
    skippedCount: 3,
  })
  const next = await copy(id, { lots: 'unsold' })
  await remove(`/sales/${next}`)
  const isStep = ({ type }: Command): boolean => /^(begin_copy|re\w+_lot)$/.test(type)
  for (const step of house.cluster.applied.slice(first).filter(isStep).reverse())
    await house.cluster.propose(house.cluster.groupOf(), step)
  expect((await ask(`/sales/${next}`)).status).toBe(404)
  expect(await readStatuses(id)).toEqual(['unsold', 'unsold'])
  expect((await offer(`${id}:2`)).status).toBe(201)
})

test('MOVE2: a lot stays if the other sale lacks its charge class, and the refusal names the class', async () => {
  const rates = { hammerTaxBasisPoints: 0, premiumTaxBasisPoints: 0, commissionTaxBasisPoints: 0 }
  const id = await openSale({ charges: { classes: [{ name: 'Books', ...rates }] } }, 1)
  await must(`/sales/${id}/lots`, { lot: '2', title: 'Atlas', openingBid: 100, chargeClass: 'Books' })
  await must(`/sales/${id}/close`, {})
  const to = await openSale()
  expect(await must(`/sales/${id}/unsold/move`, { to, lots: ['1', '2'] })).toMatchObject({
    changed: 1,
    skipped: [{ lot: '2', detail: expect.stringContaining('"Books"') }],
  })
})

test('MOVE3: a lot comes back from a draft under any number, and from a published sale only once that gives it up', async () => {
  const id = await endSale()
  const draft = await copy(id, { lots: 'unsold' })
  await house.ask(`/auctions/${draft}:2`, { token: seller, method: 'PATCH', body: { lot: '77' } })
  await remove(`/sales/${draft}/lots/3`)
  expect(await readStatuses(id)).toEqual(['moved', 'unsold'])
  expect(pluck(await readLots(draft), 'lot')).toEqual(['77'])
  await must(`/sales/${id}/unsold/restore`, { lots: ['2'] })
  expect(await readLots(draft)).toEqual([])

  const to = await openSale()
  await must(`/sales/${id}/unsold/return`, { lots: ['3'] })
  expect(await must(`/sales/${id}/unsold/move`, { to })).toMatchObject({ changed: 1 })
  expect(await readStatuses(id)).toEqual(['moved', 'returned'])
  expect(await must(`/sales/${id}/unsold/restore`, { lots: ['2', '3'] })).toMatchObject({
    changed: 1,
    skipped: [{ lot: '2' }],
  })
  await must(`/auctions/${to}:4/close`, {})
  await must(`/sales/${id}/unsold/restore`, { lots: ['2'] })
  expect(await readStatuses(id)).toEqual(['unsold', 'unsold'])
  expect(await must(`/sales/${to}/unsold/restore`, { lots: ['4'] })).toMatchObject({ changed: 0 })
})

test('SECOND1: the underbidder buys a second one at their own bid, and the winner keeps the first', async () => {
  const id = await endSale()
  const lot = `/auctions/${id}:1`
  const result = await must(lot)
  expect((await must(`/sales/${id}/underbids`)).lots).toMatchObject([{ lot: '1', paddle: 41, price: 15_000 }])
  const sent = await must(`${lot}/second`, {})
  expect(sent).toMatchObject({ kind: 'second_one', bidderId: 'bob', price: 15_000, status: 'open' })
  expect((await must(`${lot}/second`, {})).id).toBe(sent.id)
  const { purchaseId } = await must(`/offers/${sent.id}/answer`, { accept: true }, bob)
  expect((await ask(`${lot}/second`, { paddle: 41, accepted: true })).body['detail']).toContain(
    'already bought',
  )
  expect((await ask(`/auctions/${id}:2/second`, {})).body['detail']).toContain('no buyer')
  const { created } = await must(`/purchases/${purchaseId}/correction`, { price: 14_000, reason: 'Misheard' })
  expect((await must(`/sales/${id}/purchases`)).purchases).toMatchObject([
    { paddle: 40 },
    { paddle: 41, hammerPrice: 14_000, via: 'second_one' },
  ])
  expect(await must(`/sales/${id}/totals`)).toMatchObject({ sold: 1, hammer: result.hammerPrice + 14_000 })
  expect(await must(lot)).toMatchObject({ winner: result.winner, hammerPrice: result.hammerPrice })
  await must(`/purchases/${created[0]}/void`, { reason: 'The donor withdrew' })
  expect((await offer(`${id}:1`)).body['detail']).toContain('is sold')
})

test('SECOND1: the donor is credited with both purchases, and exports and imports keep to the winner', async () => {
  const { id } = await must('/sales', {
    title: 'Gala',
    mode: 'silent',
    closesAt: house.cluster.clock.nowMs() + hourMs,
  })
  await must(`/sales/${id}/lots`, { lot: '1', title: 'Villa', openingBid: 100, private: { donor: 'Pat' } })
  await sellFirstLot(id)
  await must(`/auctions/${id}:1/second`, { accepted: true })
  const { purchases } = await must(`/sales/${id}/purchases`)
  expect(indexWinners(purchases).get('1')?.paddle).toBe(40)
  await must(`/purchases/${purchases[0].id}/correction`, { price: 21_000, reason: 'Misheard' })
  const headers = { authorization: `Bearer ${seller}` }
  const file = await fetch(`${house.server.url}/sales/${id}/workbook`, { headers })
  const [, donors] = await readWorkbook(Buffer.from(await file.arrayBuffer()))
  expect(donors?.data[1]).toEqual(expect.arrayContaining(['Pat', 360]))
  const results = [{ lot: '1', hammerPrice: 30_000, buyer: { name: 'Cy', email: 'cy@example.org' } }]
  expect(await must(`/sales/${id}/results/import`, { results, dryRun: true })).toMatchObject({
    results: [{ conflict: { paddle: 40, price: 21_000 } }],
  })
})
