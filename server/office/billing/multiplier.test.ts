/** Lots that are sold "times the money", through the API: twenty panels, with a premium of 10% and a tax of 5%. */
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

const charges = { premium: [{ from: 0, basisPoints: 1_000 }], taxBasisPoints: 500 }
const reason = 'One was missing'
const multiplier = 20
let house: TestHouse
let consignorId: string

beforeAll(async () => {
  house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
  await must('/house', { organisationName: 'Mill Rooms' })
  consignorId = (
    await must('/consignors', { name: 'Cleo', commission: { bands: [{ from: 0, basisPoints: 2_000 }] } })
  ).id
})
afterAll(() => house.close())

/** Returns the response's body, which has a `code` if the request is refused. */
async function send(path: string, body?: object, { by, method }: { by?: string; method?: 'PATCH' } = {}) {
  const token = by === undefined ? house.operatorToken : await house.tokenFor(by, 'bidder')
  return JSON.parse((await house.ask(path, { token, body, ...(method && { method }) })).text)
}

async function must(...request: Parameters<typeof send>) {
  const body = await send(...request)
  expect(body.status, JSON.stringify(body)).not.toBeTypeOf('number')
  return body
}

async function readPdf(path: string): Promise<string> {
  const response = await fetch(house.server.url + path, {
    headers: { authorization: `Bearer ${house.operatorToken}` },
  })
  return (await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })).text
}

async function offerPanels(saleTerms: object = {}, lotTerms: object = {}) {
  const sale = `/sales/${(await must('/sales', { title: 'Farm sale', charges, ...saleTerms })).id}`
  const { id: auctionId } = await must(`${sale}/lots`, {
    lot: '1',
    title: 'Panels',
    openingBid: 5_00,
    increments: [{ from: 0, step: 1_00 }],
    multiplier,
    private: { consignor: 'Cleo' },
    ...(!('mode' in saleTerms) && { durationMs: 600_000 }),
    ...lotTerms,
  })
  for (const by of ['ann', 'bob']) await must(`${sale}/paddle`, {}, { by })

  return {
    sale,
    lot: `/auctions/${auctionId}`,
    bid: (by: string, amount: number, seen: object = { multiplier }) =>
      send('/bids', { auctionId, amount, ...seen }, { by }),
    readPurchase: async () => (await must(`${sale}/purchases`)).purchases[0],
    readExposure: async (by: string) => (await must(`${sale}/paddle`, undefined, { by })).exposure,
  }
}

test('TIMES1: the reserve is for one unit, and the winner, the invoice and the statement have the total', async () => {
  const { bid, lot, readPurchase, sale } = await offerPanels({}, { reserve: 6_00 })
  await bid('ann', 9_00)
  await must(`${lot}/close`, {})

  expect(await must(lot, undefined, { by: 'ann' })).toMatchObject({
    hammerPrice: 6_00,
    multiplier,
    outcome: { type: 'won', quantity: 20, total: 120_00 },
  })
  expect(await readPurchase()).toMatchObject({
    quantity: 20,
    price: 120_00,
    premium: 12_00,
    tax: 6_60,
    total: 138_60,
  })
  expect(await must(`${sale}/statements/${consignorId}`)).toMatchObject({
    lots: [{ quantity: 20 }],
    due: 96_00,
  })

  await must(`${sale}/invoices`, {})
  const [invoice] = (await must(`${sale}/invoices`)).invoices
  expect(await readPdf(`/invoices/${invoice.id}/pdf`)).toMatch(/Quantity: 20 × \$?6\.00/)
  expect(await readPdf(`${sale}/statements/${consignorId}/pdf`)).toMatch(/Quantity: 20 × \$?6\.00/)
})

test('TIMES1: only a lot of a sale has a multiplier, and 1 is none', async () => {
  const { id } = await must('/auctions', { title: 'Clock', openingBid: 1_00, durationMs: 600_000 })
  expect(await send(`/auctions/${id}`, { multiplier }, { method: 'PATCH' })).toMatchObject({
    code: 'terms_invalid',
  })

  const { bid, lot } = await offerPanels({}, { multiplier: 1 })
  expect(await must(lot)).not.toHaveProperty('multiplier')
  expect(await bid('ann', 5_00)).toMatchObject({ code: 'multiplier_mismatch' })
  expect(await bid('ann', 5_00, { multiplier: 1 })).toMatchObject({ price: 5_00 })
})

test.each([
  ['buy-now', {}, { by: 'ann' }],
  ['floor-bid', { paddle: 1, amount: 5_00 }, {}],
  ['written-bid', { paddle: 1, amount: 5_00 }, {}],
  ['paper-result', { paddle: 1, amount: 5_00 }, {}],
])('TIMES2: %s must name the multiplier, like a bid', async (route, body, sender) => {
  const { bid, lot, readExposure } = await offerPanels({}, { buyNow: 5_00 })
  for (const seen of [{}, { multiplier: 19 }]) {
    expect(await bid('ann', 5_00, seen)).toMatchObject({ code: 'multiplier_mismatch' })
    expect(await send(`${lot}/${route}`, { ...body, ...seen }, sender)).toMatchObject({
      code: 'multiplier_mismatch',
    })
  }

  await must(`${lot}/${route}`, { ...body, multiplier }, sender)
  expect(await readExposure('ann')).toBe(100_00)
})

test('TIMES3: a limit counts the total, also after a retraction and a reopening', async () => {
  const { bid, lot, readExposure } = await offerPanels({ limit: 150_00 })
  expect(await bid('ann', 7_51)).toMatchObject({ code: 'over_limit' })
  expect(await bid('ann', 2 ** 52)).toMatchObject({ code: 'amount_invalid' })
  expect(await send(`${lot}/floor-bid`, { paddle: 1, amount: 8_00, multiplier })).toMatchObject({
    code: 'over_limit',
  })

  await bid('ann', 6_00)
  await bid('bob', 7_50)
  expect([await readExposure('ann'), await readExposure('bob')]).toEqual([0, 150_00])
  await must(`${lot}/retract-bid`, {})
  await must(`${lot}/close`, {})
  expect(await readExposure('ann')).toBe(100_00)
  await must(`${lot}/reopen`, {})
  expect(await readExposure('ann')).toBe(120_00)
})

test('TIMES3: a deposit must cover the total at the hammer of a live lot', async () => {
  const { lot, readPurchase, sale } = await offerPanels({
    mode: 'live',
    deposit: { least: 10_00, multiple: 5 },
  })
  const deposit = (reference: string) =>
    must(`${sale}/deposits`, { bidderId: 'ann', kind: 'received', amount: 10_00, reference })
  await deposit('first')
  await must(`${lot}/open`, {})
  await must(`${lot}/floor-bid`, { amount: 5_00, multiplier })
  expect(await send(`${lot}/hammer`, { paddle: 1 })).toMatchObject({ code: 'over_limit' })

  await deposit('second')
  await must(`${lot}/hammer`, { paddle: 1 })
  expect(await readPurchase()).toMatchObject({ quantity: 20, price: 100_00 })
})

test('TIMES4: a change voids the bids that were left, and a public bid fixes the multiplier', async () => {
  const { bid, lot, readExposure } = await offerPanels({ mode: 'live' })
  await bid('ann', 9_00)
  await must(`${lot}/written-bid`, { paddle: 2, amount: 8_00, multiplier })
  await must(lot, { multiplier: 200, voidWrittenBids: true }, { method: 'PATCH' })
  expect(await readExposure('ann')).toBe(0)

  await bid('ann', 6_00, { multiplier: 200 })
  expect(await must(`${lot}/open`, {})).toMatchObject({ bidCount: 1, price: 5_00 })
  expect(await send(lot, { multiplier, reason }, { method: 'PATCH' })).toMatchObject({ code: 'terms_locked' })
})

async function sellPanels() {
  const panels = await offerPanels()
  await panels.bid('bob', 5_00)
  await panels.bid('ann', 6_00)
  await must(`${panels.lot}/close`, {})
  const correct = async (change: object) =>
    send(`/purchases/${(await panels.readPurchase()).id}/correction`, { ...change, reason, reinvoice: true })
  return { ...panels, correct }
}

test('TIMES5: 19 instead of 20 after payment leaves one unit to refund, and later corrections keep the 19', async () => {
  const { correct, lot, readPurchase, sale } = await sellPanels()
  await must(`${sale}/invoices`, {})
  const [invoice] = (await must(`${sale}/invoices`)).invoices
  await must(`/invoices/${invoice.id}/payments`, { amount: 138_60, method: 'cash' })

  await correct({ quantity: 19 })
  expect((await must(`${sale}/checkout?q=1`)).buyers[0].balance).toBe(-6_93)
  expect((await must(`${sale}/statements/${consignorId}`)).due).toBe(91_20)
  expect(await must(lot, undefined, { by: 'ann' })).toMatchObject({
    hammerPrice: 6_00,
    multiplier: 19,
    atClose: { multiplier },
    outcome: { quantity: 19, total: 114_00 },
  })

  await must(`${sale}/paddles`, { bidderId: 'ann', taxExempt: true })
  await must(`${sale}/paddles/merge`, { from: 1, into: 2, reason })
  expect(await readPurchase()).toMatchObject({ paddle: 2, quantity: 19, total: 125_40 })
})

test('TIMES5: a total that has no price for one unit is shown whole, and one unit can become several again', async () => {
  const { correct, lot, readPurchase } = await sellPanels()
  await correct({ quantity: 3, price: 10_00 })
  const view = await must(lot)
  expect([view.hammerPrice, view.multiplier]).toEqual([10_00, undefined])

  await correct({ quantity: 1, price: 6_00 })
  await correct({ quantity: 21 })
  expect(await readPurchase()).toMatchObject({ quantity: 21, price: 126_00 })
})

test('TIMES6: an offer, a paper result, a relisting and a copy are for all of the corrected units', async () => {
  const { correct, lot, readPurchase, sale } = await sellPanels()
  await correct({ quantity: 19 })
  const { id: replaces } = await readPurchase()
  expect(await send(`${lot}/offers`, { paddle: 2, price: 6_00, quantity: 1 })).toMatchObject({
    code: 'quantity_invalid',
  })
  expect(await send(`${lot}/offers`, { paddle: 2, price: 6_00 })).toMatchObject({ code: 'state_changed' })
  expect(await must(`/purchases/${replaces}/second-chance`)).toMatchObject({
    bidderId: 'bob',
    quantity: 19,
    price: 95_00,
  })

  await must(`${lot}/offers`, { paddle: 2, price: 95_00, replaces, accepted: true })
  expect(await readPurchase()).toMatchObject({ bidderId: 'bob', quantity: 19, price: 95_00 })
  await must(`${lot}/paper-result`, { paddle: 1, amount: 7_00, multiplier: 19 })
  expect(await readPurchase()).toMatchObject({ bidderId: 'ann', quantity: 19, price: 133_00 })

  const copy = await must(`${sale}/copy`, { title: 'Next week', lots: 'all' })
  expect(await must(`/auctions/${copy.id}:1/terms`)).toMatchObject({ multiplier: 19 })
  const { auctionId } = await must(`${lot}/relist`, { replaces: (await readPurchase()).id })
  expect(await must(`/auctions/${auctionId}`)).toMatchObject({ multiplier: 19, openingBid: 5_00 })
})

test('TIMES5: a bid is no consent to units that a correction adds', async () => {
  const { bid, lot, readPurchase, sale } = await offerPanels()
  await must(`${sale}/paddles`, { bidderId: 'cy', status: 'approved' })
  await bid('cy', 5_00)
  await must(`${lot}/close`, {})

  for (const quantity of [200, 199]) {
    await must(`/purchases/${(await readPurchase()).id}/correction`, { quantity, reason })
    expect(await readPurchase()).toMatchObject({ quantity, hasConsent: false })
  }
})

test('TIMES6: a purchase from before a reopening does not decide the units', async () => {
  const { bid, lot } = await offerPanels({}, { multiplier: 1 })
  await bid('ann', 5_00, {})
  for (const act of ['close', 'reopen', 'retract-bid']) await must(`${lot}/${act}`, {})
  await must(lot, { multiplier }, { method: 'PATCH' })
  await must(`${lot}/close`, {})

  expect(await must(`${lot}/offers`, { paddle: 2, price: 100_00 })).toMatchObject({ quantity: 20 })
})
