import readWorkbook from 'read-excel-file/node'
import { expect, test } from 'vitest'
import { indexWinners } from '../../../../clients/spreadsheets/catalogue/export-lots.ts'
import type { Command } from '../../../../state-cluster/index.ts'
import { ann, bob, house, openOneHouse, seller } from '../../../testing/one-house.ts'

openOneHouse()

const hourMs = 3_600_000
const item = { images: [{ url: 'https://example.org/mirror.jpg' }], estimate: { low: 15_000, high: 22_500 } }
const ask = (path: string, body?: object, token = seller) => house.ask(path, { token, body })
const remove = async (path: string) =>
  expect((await house.ask(path, { token: seller, method: 'DELETE' })).status).toBe(204)

const pluck = (rows: readonly Record<string, unknown>[], name: string) => rows.map((row) => row[name])
const readStatuses = async (id: string) =>
  pluck((await house.call(seller, 'listUnsoldLots', { id })).lots, 'status')
const readLots = async (id: string) => (await house.call(seller, 'listCatalogue', { id })).lots
const copy = async (id: string, more: object): Promise<string> =>
  (await house.call(seller, 'copySale', { id, body: { title: 'Next', ...more } })).id
const offer = (lotId: string) =>
  ask(`/auctions/${lotId}/offers`, { bidderId: 'bob', price: 100, accepted: true })

async function openSale(terms: object = {}, lots = 3): Promise<string> {
  const { id } = await house.call(seller, 'createSale', {
    body: {
      title: 'This week',
      closesAt: house.cluster.clock.nowMs() + hourMs,
      ...terms,
    },
  })
  const lot = { title: 'Mirror', openingBid: 10_000, reserve: 12_000, item, private: { consignor: 'Cora' } }
  await house.call(seller, 'batchLots', {
    id,
    body: {
      lots: Array.from({ length: lots }, (_, at) => ({ ...lot, lot: String(at + 1) })),
    },
  })
  return id
}

/** Ann, paddle 40, wins lot 1. Bob, paddle 41, has bid 150.00. */
async function sellFirstLot(id: string): Promise<string> {
  await house.call(seller, 'admitBidder', {
    id,
    body: { bidderId: 'ann', status: 'approved', number: 40, limit: 90_000 },
  })
  await house.call(seller, 'admitBidder', { id, body: { bidderId: 'bob', status: 'approved', number: 41 } })
  await house.call(bob, 'placeBid', { body: { auctionId: `${id}:1`, amount: 15_000 } })
  await house.call(ann, 'placeBid', { body: { auctionId: `${id}:1`, amount: 20_000 } })
  await house.call(seller, 'closeAuction', { id: `${id}:1` })
  return id
}

async function endSale(lots = 3): Promise<string> {
  const id = await sellFirstLot(await openSale({}, lots))
  await house.call(seller, 'closeSale', { id })
  return id
}

/** All rows of an export table, or the first page of a stream, as text. */
async function readHistory(path: string, query = ''): Promise<string> {
  const { body, status } = await ask(path + query, undefined, await house.tokenFor('aud', 'auditor'))
  expect(status).toBe(200)
  const { events, next, rows } = body
  const rest = rows && next ? await readHistory(path, `?after=${encodeURIComponent(String(next))}`) : ''
  return JSON.stringify(rows ?? events) + rest
}

async function isListed(id: string): Promise<boolean[]> {
  const query = { limit: 1_000 }
  const pages = await Promise.all([
    house.call(ann, 'listSales', { query }),
    house.call(ann, 'listAuctions', { query }),
  ])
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
  await house.call(seller, 'createLot', {
    id,
    body: { lot: '4', title: 'Rioja', openingBid: 100, section: 'wine' },
  })
  await house.call(seller, 'addAppeal', { id, body: { title: 'A roof' } })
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
  expect(await house.call(seller, 'showSale', { id: next })).toEqual({
    ...(await house.call(seller, 'showSale', { id })),
    id: next,
    title: 'Next',
    draft: true,
    closesAt: later + hourMs,
    sections: [{ ...section, closesAt: later }],
  })
  expect((await send()).body).toMatchObject({ id: next, lots: 4 })
  expect((await house.call(seller, 'showGiving', { id: next })).appeals).toMatchObject([{ title: 'A roof' }])
  expect(JSON.stringify(await house.call(seller, 'showLetter', { id: next, kind: 'donors' }))).toContain(
    letter.text,
  )
  await house.call(seller, 'publishSale', { id: next })
  expect(await house.call(seller, 'showAuction', { id: `${next}:4` })).toMatchObject({
    section: 'wine',
    closesAt: later,
  })
  expect(
    (await ask(`/sales/${id}/copy`, { title: 'Next', closesAt: house.cluster.clock.nowMs() - 1 })).body[
      'detail'
    ],
  ).toContain('future')
})

test('COPY2: approved bidders keep their numbers and limits, and erased or refused ones are left out', async () => {
  const id = await endSale()
  const erased = await house.call(seller, 'registerBuyer', { body: { name: 'Eve' } })
  await house.call(seller, 'admitBidder', { id, body: { bidderId: erased.id, status: 'approved' } })
  await house.call(seller, 'admitBidder', { id, body: { bidderId: 'rex', status: 'refused' } })
  await house.ask(`/buyers/${erased.id}`, { method: 'DELETE', token: house.operatorToken })
  expect(
    (await house.call(seller, 'listPaddles', { id: await copy(id, { guests: true }) })).paddles,
  ).toMatchObject([
    { bidderId: 'ann', paddle: 40, status: 'approved', limit: 90_000, won: 0 },
    { bidderId: 'bob', paddle: 41, status: 'approved' },
  ])
})

test('COPY3: a rehearsal is unlisted, counts nowhere, and can be deleted while it runs', async () => {
  const real = await endSale()
  const id = await copy(real, { practice: true, lots: 'all' })
  expect(await house.call(seller, 'publishSale', { id })).toMatchObject({ practice: true, lots: 3 })
  await sellFirstLot(id)
  for (const one of [id, real]) await house.call(seller, 'issueInvoices', { id: one })
  const readInvoices = async () => (await house.call(ann, 'listBuyerInvoices', { id: 'ann' })).invoices
  const invoices = await readInvoices()
  expect(pluck(invoices, 'number')).toEqual(['INV-000001', 'PRACTICE-000001'])
  expect((await ask(`/invoices/${invoices[1]?.id}/charge`, {})).body['detail']).toContain('practice')
  expect(await isListed(id)).toEqual([false, false])
  expect(await readStatuses(real)).toEqual(['unsold', 'unsold'])
  for (const path of ['/streams/sales?after=0', '/exports/bids', '/exports/sales']) {
    const text = await readHistory(path)
    expect([text.includes(real), text.includes(id)], path).toEqual([true, false])
  }
  expect((await ask(`/sales/${real}/unsold/move`, { to: id })).body['detail']).toContain('practice')
  await remove(`/sales/${id}`)
  expect(pluck(await readInvoices(), 'number')).toEqual(['INV-000001'])
  expect(JSON.stringify(await house.call(ann, 'listBuyerPurchases', { id: 'ann' }))).not.toContain(id)
})

test('COPY2: a bidder with an overdue invoice keeps the number, but waits for approval', async () => {
  const id = await sellFirstLot(await openSale({ needsApproval: true }))
  await house.call(seller, 'issueInvoices', { id })
  expect(
    (await house.call(seller, 'listPaddles', { id: await copy(id, { guests: true }) })).paddles,
  ).toMatchObject([
    { paddle: 40, status: 'waiting' },
    { paddle: 41, status: 'approved' },
  ])
})

test('COPY4: only an ended sale can be hidden, and it can be listed again', async () => {
  const id = await openSale()
  const hide = (hidden: boolean) =>
    house.ask(`/sales/${id}/hidden`, { token: seller, method: 'PUT', body: { hidden } })
  expect((await hide(true)).body['code']).toBe('sale_not_over')
  await house.call(seller, 'closeSale', { id })
  expect((await hide(true)).body['hidden']).toBe(true)
  expect(await isListed(id)).toEqual([false, false])
  expect(
    pluck((await house.call(seller, 'listSales', { query: { staffed: 'true' } })).sales, 'id'),
  ).toContain(id)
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
  const unscheduled = (await house.call(seller, 'createSale', { body: { title: 'No closing time' } })).id
  const first = house.cluster.applied.length
  expect(
    await house.call(seller, 'moveLots', { id, body: { to: unscheduled, lots: ['1', '2', '9'] } }),
  ).toMatchObject({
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
  await house.call(seller, 'createLot', {
    id,
    body: { lot: '2', title: 'Atlas', openingBid: 100, chargeClass: 'Books' },
  })
  await house.call(seller, 'closeSale', { id })
  const to = await openSale()
  expect(await house.call(seller, 'moveLots', { id, body: { to, lots: ['1', '2'] } })).toMatchObject({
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
  await house.call(seller, 'restoreLots', { id, body: { lots: ['2'] } })
  expect(await readLots(draft)).toEqual([])

  const to = await openSale()
  await house.call(seller, 'returnLots', { id, body: { lots: ['3'] } })
  expect(await house.call(seller, 'moveLots', { id, body: { to } })).toMatchObject({ changed: 1 })
  expect(await readStatuses(id)).toEqual(['moved', 'returned'])
  expect(await house.call(seller, 'restoreLots', { id, body: { lots: ['2', '3'] } })).toMatchObject({
    changed: 1,
    skipped: [{ lot: '2' }],
  })
  await house.call(seller, 'closeAuction', { id: `${to}:4` })
  await house.call(seller, 'restoreLots', { id, body: { lots: ['2'] } })
  expect(await readStatuses(id)).toEqual(['unsold', 'unsold'])
  expect(await house.call(seller, 'restoreLots', { id: to, body: { lots: ['4'] } })).toMatchObject({
    changed: 0,
  })
})

test('SECOND1: the underbidder buys a second one at their own bid, and the winner keeps the first', async () => {
  const id = await endSale()
  const lotId = `${id}:1`
  const result = await house.call(seller, 'showAuction', { id: lotId })
  expect((await house.call(seller, 'listUnderbids', { id })).lots).toMatchObject([
    { lot: '1', paddle: 41, price: 15_000 },
  ])
  const sent = await house.call(seller, 'sellSecond', { id: lotId })
  expect(sent).toMatchObject({ kind: 'second_one', bidderId: 'bob', price: 15_000, status: 'open' })
  expect((await house.call(seller, 'sellSecond', { id: lotId })).id).toBe(sent.id)
  const { purchaseId } = await house.call(bob, 'answerPurchaseOffer', { id: sent.id, body: { accept: true } })
  expect((await ask(`/auctions/${lotId}/second`, { paddle: 41, accepted: true })).body['detail']).toContain(
    'already bought',
  )
  expect((await ask(`/auctions/${id}:2/second`, {})).body['detail']).toContain('no buyer')
  const { created } = await house.call(seller, 'correctPurchase', {
    id: String(purchaseId),
    body: { price: 14_000, reason: 'Misheard' },
  })
  expect((await house.call(seller, 'listPurchases', { id })).purchases).toMatchObject([
    { paddle: 40 },
    { paddle: 41, hammerPrice: 14_000, via: 'second_one' },
  ])
  expect(await house.call(seller, 'showSaleTotals', { id })).toMatchObject({
    sold: 1,
    hammer: Number(result.hammerPrice) + 14_000,
  })
  expect(await house.call(seller, 'showAuction', { id: lotId })).toMatchObject({
    winner: result.winner,
    hammerPrice: result.hammerPrice,
  })
  await house.call(seller, 'voidPurchase', { id: String(created[0]), body: { reason: 'The donor withdrew' } })
  expect((await offer(`${id}:1`)).body['detail']).toContain('is sold')
})

test('SECOND1: the donor is credited with both purchases, and exports and imports keep to the winner', async () => {
  const { id } = await house.call(seller, 'createSale', {
    body: {
      title: 'Gala',
      mode: 'silent',
      closesAt: house.cluster.clock.nowMs() + hourMs,
    },
  })
  await house.call(seller, 'createLot', {
    id,
    body: { lot: '1', title: 'Villa', openingBid: 100, private: { donor: 'Pat' } },
  })
  await sellFirstLot(id)
  await house.call(seller, 'sellSecond', { id: `${id}:1`, body: { accepted: true } })
  const { purchases } = await house.call(seller, 'listPurchases', { id })
  expect(indexWinners(purchases).get('1')?.paddle).toBe(40)
  await house.call(seller, 'correctPurchase', {
    id: String(purchases[0]?.id),
    body: { price: 21_000, reason: 'Misheard' },
  })
  const headers = { authorization: `Bearer ${seller}` }
  const file = await fetch(`${house.server.url}/sales/${id}/workbook`, { headers })
  const [, donors] = await readWorkbook(Buffer.from(await file.arrayBuffer()))
  expect(donors?.data[1]).toEqual(expect.arrayContaining(['Pat', 360]))
  const results = [{ lot: '1', hammerPrice: 30_000, buyer: { name: 'Cy', email: 'cy@example.org' } }]
  expect(await house.call(seller, 'importResults', { id, body: { results, dryRun: true } })).toMatchObject({
    results: [{ conflict: { paddle: 40, price: 21_000 } }],
  })
})

test('COPY7 a copy keeps its texts except where to collect, unless the request replaces them', async () => {
  const texts = { place: 'Hill Farm', description: 'Tools', collection: '4 January' }
  const id = await openSale(texts, 1)
  const plain = await house.call(seller, 'copySale', { id, body: { title: 'Next' } })
  expect(plain).toMatchObject({ place: 'Hill Farm', description: 'Tools' })
  expect(plain).not.toHaveProperty('collection')
  const practice = await house.call(seller, 'copySale', { id, body: { title: 'Trial', practice: true } })
  expect(practice).toMatchObject(texts)

  const replace = { place: null, collection: '11 January', showsCollection: true }
  const next = await house.call(seller, 'copySale', { id, body: { title: 'Next', replace } })
  expect(next).toMatchObject({ description: 'Tools', collection: '11 January', showsCollection: true })
  expect(next).not.toHaveProperty('place')
})
