import { expect, test } from 'vitest'
import { salePermissions } from '../../../protocol/http/permissions.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { ann, bob, house, openOneHouse } from '../../testing/one-house.ts'
import { beginCharge } from '../billing/provider-payments.ts'

openOneHouse()

const post = (path: string, body: object = {}, token = house.operatorToken) =>
  house.ask(path, { token, body })
const get = async (path: string, token = house.operatorToken) => (await house.ask(path, { token })).body
const patch = (path: string, body: object, token: string) =>
  house.ask(path, { method: 'PATCH', token, body: { ...body, reason } })
const setFee = (basisPoints: number | null) =>
  post('/marketplace/fee', { fee: basisPoints === null ? null : { bands: [{ from: 0, basisPoints }] } })
const vouch = (subject: string, vouched: boolean) =>
  post('/marketplace/sellers', { subject, name: subject, vouched })

const reason = 'A mistake'
const lotTerms = { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 }

/** A sale with one lot, in which Ann has a paddle. */
async function openSale(token: string, saleTerms: object = {}, more: object = {}) {
  const saleId = String((await post('/sales', { title: 'Lamps', ...saleTerms }, token)).body['id'])
  const sale = `/sales/${saleId}`
  const auctionId = String((await post(`${sale}/lots`, { ...lotTerms, lot: '1', ...more }, token)).body['id'])
  await post(`${sale}/paddle`, {}, ann)
  return { auctionId, lot: `/auctions/${auctionId}`, sale, saleId }
}

async function issueInvoice(sale: string): Promise<InvoiceBody> {
  await post(`${sale}/invoices`)
  return ((await get(`${sale}/invoices`))['invoices'] as InvoiceBody[]).at(-1) as InvoiceBody
}

async function appoint(sale: string, subject: string, token: string): Promise<string> {
  await house.ask(`${sale}/staff/${subject}`, { method: 'PUT', token, body: { jobs: ['manager'] } })
  return house.plainTokenFor(subject, 'seller')
}

test.each([null, 0])(
  'SELLER8 with the fee %s, a seller and their manager are told who can vouch for them',
  async (fee) => {
    await setFee(null)
    const early = await house.plainTokenFor('early', 'seller')
    const { lot, sale } = await openSale(early)
    const manager = await appoint(sale, 'earlys-manager', early)

    await setFee(fee)
    for (const token of [early, manager])
      expect((await post(`${lot}/floor-bid`, { paddle: 1, amount: 1_000 }, token)).body).toMatchObject({
        code: 'not_the_seller',
        detail: expect.stringContaining('ask an operator to vouch for the seller early'),
      })
  },
)

test('SELLER8 without a fee, vouching gives every permission, and a fee takes those over money', async () => {
  await setFee(null)
  const token = await house.plainTokenFor('colleague', 'seller')
  const { sale } = await openSale(token)
  expect((await get(sale, token))['permissions']).not.toContain('bids.enter')

  await vouch('colleague', true)
  expect((await get(sale, token))['permissions']).toEqual(Object.keys(salePermissions))
  await setFee(1_000)
  expect((await get(sale, token))['permissions']).not.toContain('cards.charge')
})

test('SELLER1 a manager’s copy does not escape the fee, and does not make the manager a seller', async () => {
  await setFee(null)
  const token = await house.plainTokenFor('earl', 'seller')
  const { sale } = await openSale(token)
  const manager = await appoint(sale, 'earls-manager', token)
  await setFee(1_000)
  const copy = async (by: string) => (await post(`${sale}/copy`, { title: 'More lamps' }, by)).status

  expect(await copy(manager)).toBe(201)
  const ids = ((await get('/marketplace/sellers'))['sellers'] as { id: string }[]).map(({ id }) => id)
  expect(ids.filter((id) => ['earl', 'earls-manager'].includes(id))).toEqual(['earl'])
})

test('SELLER1 relisting a lot does not make its sale’s manager a seller', async () => {
  await setFee(1_000)
  const { lot, sale } = await openSale(house.operatorToken)
  const manager = await appoint(sale, 'relister', house.operatorToken)
  await post(`${lot}/close`)

  expect((await post(`${lot}/relist`, {}, manager)).status).toBe(201)
  const ids = ((await get('/marketplace/sellers'))['sellers'] as { id: string }[]).map(({ id }) => id)
  expect(ids).not.toContain('relister')
})

test('SELLER8 the manager of an operator’s sale keeps their job under a fee', async () => {
  await setFee(1_000)
  const { lot, sale } = await openSale(house.operatorToken)
  const manager = await appoint(sale, 'house-manager', house.operatorToken)

  expect((await post(`${lot}/floor-bid`, { paddle: 1, amount: 1_000 }, manager)).status).toBe(200)
})

test('SELLER8 vouching lets a saleroom and its staff bid for people, but not record money, and can be ended', async () => {
  await setFee(1_000)
  const room = await house.plainTokenFor('room', 'seller')
  const { lot, sale, saleId } = await openSale(room)
  const manager = await appoint(sale, 'rooms-manager', room)
  const addGuest = async () =>
    (await post('/people', { name: 'Gus', saleId, allowDuplicate: true }, manager)).status
  expect(await addGuest()).toBe(403)

  expect((await vouch('room', true)).body).toEqual({ id: 'room', name: 'room', vouched: true })
  expect((await post('/marketplace/sellers', { subject: 'room', name: 'The Room' })).body).toHaveProperty(
    'vouched',
  )
  expect(await addGuest()).toBe(201)
  expect((await get(sale, room))['permissions']).not.toContain('invoices.adjust')
  expect((await post(`${lot}/paper-result`, { paddle: 1, amount: 1_000 }, manager)).status).toBe(200)
  const { id } = await issueInvoice(sale)
  expect((await post(`/invoices/${id}/payments`, { amount: 1, method: 'cash' }, room)).status).toBe(403)

  await vouch('room', false)
  expect(await addGuest()).toBe(403)
})

test('SELLER8 in a book that sold before the fee, the seller records cash, but makes no credit and charges no card', async () => {
  await setFee(null)
  const old = await house.plainTokenFor('old', 'seller')
  const { auctionId, lot, sale } = await openSale(old)
  await post('/bids', { auctionId, amount: 1_000 }, ann)
  await post(`${lot}/close`, {}, old)
  await setFee(1_000)
  const { id, lines } = await issueInvoice(sale)
  const pay = (body: object) => post(`/invoices/${id}/payments`, { method: 'cash', ...body }, old)

  expect((await post(`/invoices/${id}/charge`, {}, old)).status).toBe(403)
  expect((await pay({ amount: 9_000, keepCredit: true })).status).toBe(403)
  expect((await pay({ amount: 1_000 })).status).toBe(201)
  expect((await post(`/purchases/${lines[0]?.id}/void`, { reason }, old)).status).toBe(403)
})

test('SELLER9 after a bid, a charge can only fall, and a reserve can only be removed', async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('rex', 'seller')
  const { auctionId, lot, sale } = await openSale(token, {}, { reserve: 90_000 })
  const setTax = async (taxBasisPoints: number) =>
    (await patch(sale, { charges: { taxBasisPoints } }, token)).status
  expect([await setTax(2_000), (await patch(lot, { reserve: 80_000 }, token)).status]).toEqual([200, 200])

  await post('/bids', { auctionId, amount: 73_300 }, ann)
  expect([await setTax(2_001), await setTax(1_000)]).toEqual([403, 200])
  expect((await patch(lot, { reserve: 70_000 }, token)).status).toBe(403)
  const batch = await post(`${sale}/lots/batch`, { lots: [{ lot: '1', reserve: 70_000 }], reason }, token)
  expect(JSON.stringify(batch.body)).toContain('remove the reserve')
  expect((await patch(lot, { reserve: null }, token)).body).toMatchObject({ price: 1_000 })
})

test('SELLER9 a seller approves only a paddle that was asked for, and offers a single item only to its bidders', async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('pia', 'seller')
  const { sale } = await openSale(token, { needsApproval: true })
  const approve = async (bidderId: string) =>
    (await post(`${sale}/paddles`, { bidderId, status: 'approved' }, token)).status
  expect([await approve('ann'), await approve('bob')]).toEqual([200, 403])

  const auctionId = (await post('/auctions', { ...lotTerms, reserve: 9_000 }, token)).body['id']
  await post('/bids', { auctionId, amount: 1_000 }, bob)
  await post(`/auctions/${auctionId}/close`, {}, token)
  const offer = async (body: object) =>
    (await post(`/auctions/${auctionId}/offers`, { price: 2_000, ...body }, token)).status
  expect(await offer({ bidderId: 'ann' })).toBe(403)
  expect(await offer({ bidderId: 'bob', accepted: true })).toBe(403)
  expect(await offer({ bidderId: 'bob' })).toBe(201)
})

test('SELLER9 an advance bid fixes the reserve too', async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('liv', 'seller')
  const saleTerms = { mode: 'live', showsAdvanceBids: true }
  const { auctionId, lot } = await openSale(token, saleTerms, { durationMs: undefined, reserve: 90_000 })

  expect((await post('/bids', { auctionId, amount: 73_300 }, ann)).status).toBe(201)
  expect((await patch(lot, { reserve: 70_000 }, token)).status).toBe(403)
})

test("SELLER8 SELLER9 the owner of a reverse auction neither cuts nor cancels the supplier's price, nor says that it is paid", async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('otto', 'seller')
  const auctionId = (await post('/auctions', { ...lotTerms, format: 'reverse' }, token)).body['id']
  await post('/bids', { auctionId, amount: 1_000 }, ann)
  await post(`/auctions/${auctionId}/close`, {}, token)
  const { id, lines, total: amount } = await issueInvoice(`/auctions/${auctionId}`)

  expect((await post(`/purchases/${lines[0]?.id}/correction`, { price: 1, reason }, token)).status).toBe(403)
  const replaces = lines[0]?.id
  expect((await post(`/purchases/${replaces}/void`, { reason }, token)).status).toBe(403)
  expect((await post(`/auctions/${auctionId}/relist`, { replaces }, token)).status).toBe(403)
  const offer = { replaces, bidderId: 'ann', price: 1 }
  expect((await post(`/auctions/${auctionId}/offers`, offer, token)).status).toBe(403)
  expect((await post(`/invoices/${id}/payments`, { amount, method: 'cash' }, token)).status).toBe(403)
  expect((await post(`/invoices/${id}/payments`, { amount, method: 'cash' })).status).toBe(201)
})

test('SECOND1 an offer that a friend accepts at a high price reveals no hidden maximum', async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('max', 'seller')
  const { auctionId, lot, sale } = await openSale(token, {}, { reserve: 90_000 })
  await post(`${sale}/paddle`, {}, bob)
  await post('/bids', { auctionId, amount: 73_300 }, ann)
  await post(`${lot}/close`, {}, token)
  const offer = await post(`${lot}/offers`, { bidderId: 'bob', price: 900_000 }, token)
  await post(`/offers/${offer.body['id']}/answer`, { accept: true }, bob)

  expect((await get(`${sale}/underbids`, token))['lots']).toMatchObject([{ bidderId: 'ann', price: 1_000 }])
  expect((await post(`${lot}/second`, { paddle: 1 }, token)).body).toMatchObject({ price: 1_000 })
})

test('SELLER10 a price or a charge that the seller added is listed and never charged, but a lowered price is charged', async () => {
  await setFee(null)
  const token = await house.plainTokenFor('ray', 'seller')
  await vouch('ray', true)
  async function sell(change: (sale: string, purchaseId: string) => Promise<unknown>): Promise<string> {
    const { auctionId, lot, sale } = await openSale(token)
    await post('/bids', { auctionId, amount: 1_000 }, ann)
    await post(`${lot}/close`, {}, token)
    const [purchase] = (await get(`${lot}/purchases`))['purchases'] as [{ id: string }]
    await change(sale, purchase.id)
    return (await issueInvoice(sale)).id
  }
  const freight = { bidderId: 'ann', kind: 'shipping', amount: 700 }
  const invoiceIds = [
    await sell((_, id) => post(`/purchases/${id}/correction`, { price: 9_000, reason }, token)),
    await sell((sale) => post(`${sale}/invoice-lines`, freight, token)),
    await sell((_, id) => post(`/purchases/${id}/correction`, { price: 900, reason }, token)),
    await sell((sale) => post(`${sale}/invoice-lines`, freight)),
  ]
  await post(`/invoices/${invoiceIds[2]}/payments`, { amount: 50, method: 'cash' }, token)
  await vouch('ray', false)

  const outcomes: string[] = []
  for (const invoiceId of invoiceIds)
    outcomes.push((await beginCharge(house.cluster, { invoiceId, provider: 'stripe' })).outcome)
  expect(outcomes).toEqual(['no_consent', 'no_consent', 'no_card', 'no_card'])

  const listEntries = async () =>
    ((await get('/marketplace/sellers?entries=true'))['entries'] as Record<string, unknown>[])
      .filter(({ sellerId }) => sellerId === 'ray')
      .map(({ amount, kind }) => `${kind} ${amount}`)
  expect((await listEntries()).sort()).toEqual(['charge 700', 'payment 50', 'purchase 9000'])
  expect(await get('/marketplace/sellers?entries=true', token)).not.toHaveProperty('entries')
  await vouch('ray', true)
  expect(await listEntries()).toEqual([])
})

test('SELLER10 a set-off leaves out a purchase without consent, unless staff name its sale', async () => {
  await setFee(1_000)
  const mal = await house.plainTokenFor('mal', 'seller')
  const { lot, sale, saleId } = await openSale(mal)
  await post(`${sale}/paddles`, { bidderId: 'sue', status: 'approved' })
  await post(`${lot}/paper-result`, { paddle: 2, amount: 4_000 })

  const sue = await house.plainTokenFor('sue', 'seller')
  const auctionId = (await post('/auctions', { ...lotTerms, openingBid: 10_000 }, sue)).body['id']
  await post('/bids', { auctionId, amount: 10_000 }, bob)
  await post(`/auctions/${auctionId}/close`, {}, sue)
  const { id } = await issueInvoice(`/auctions/${auctionId}`)
  await post(`/invoices/${id}/payments`, { amount: 10_000, method: 'transfer' })

  const setOff = (body: object) => post('/people/sue/account/set-offs', { currency: 'USD', ...body })
  expect(await get('/people/sue/account')).not.toHaveProperty('suggestions.0.setOff')
  expect(await setOff({})).toMatchObject({ status: 201, body: { amount: 0 } })
  expect((await setOff({ amount: 4_000 })).body).toMatchObject({ code: 'over_balance' })
  expect(await setOff({ saleIds: [saleId] })).toMatchObject({ status: 201, body: { amount: 4_000 } })
})
