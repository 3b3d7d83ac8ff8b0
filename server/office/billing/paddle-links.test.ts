import { expect, test } from 'vitest'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { ann, bob, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

/** Ann has paddle 1, Bob 2 and Eve 3. Each lot opens at 10.00, and rises by 1.00. */
async function openGala() {
  const operator = await house.tokenFor('olga', 'operator')
  const eve = await house.tokenFor('eve', 'bidder')
  const post = (path: string, body: object = {}, token = operator) => house.ask(path, { token, body })
  const get = async (path: string, token = operator) => (await house.ask(path, { token })).body
  const id = (await post('/sales', { title: 'Gala' }, seller)).body['id']
  const sale = `/sales/${id}`
  for (const token of [ann, bob, eve]) await post(`${sale}/paddle`, {}, token)
  const terms = {
    title: 'Wine',
    openingBid: 1_000,
    durationMs: 3_600_000,
    increments: [{ from: 0, step: 100 }],
  }
  for (const lot of ['1', '2', '3']) await post(`${sale}/lots`, { ...terms, lot }, seller)
  const bid = (token: string, lot: number, amount: number, kind = 'max') =>
    post('/bids', { auctionId: `${id}:${lot}`, amount, kind }, token)
  const close = (lot: number) => post(`/auctions/${id}:${lot}/close`)
  return {
    id,
    sale,
    eve,
    post,
    get,
    bid,
    close,
    win: (token: string, lot: number, amount: number) =>
      bid(token, lot, amount, 'exact').then(() => close(lot)),
    look: (token: string, lot: number) => get(`/auctions/${id}:${lot}`, token),
    link: (more = {}, token = operator) =>
      post(`${sale}/links`, { bidderId: 'bob', withId: 'ann', ...more }, token),
    remove: (path: string) => house.ask(`${sale}${path}`, { method: 'DELETE', token: operator }),
    listOpen: async (token = operator) =>
      (await get(`${sale}/invoices?status=open`, token))['invoices'] as InvoiceBody[],
  }
}

test('COUPLE1 linked people share a number, a limit and a block', async () => {
  const { bid, get, link, post, sale } = await openGala()
  expect((await link({ withId: 'bob' })).body).toMatchObject({ detail: 'choose two different people' })
  await link()
  expect((await link({ bidderId: 'ann', withId: 'bob' })).body).toMatchObject({ paddle: 1 })
  expect(await get(`${sale}/paddles?limit=1`)).toMatchObject({
    paddles: [
      { paddle: 1, linkedWith: ['bob'] },
      { paddle: 1, linkedTo: 'ann' },
    ],
    next: 1,
  })
  await post(`${sale}/paddles`, { bidderId: 'bob', status: 'approved', limit: 5_000 })
  await bid(ann, 1, 3_000)
  expect((await bid(bob, 2, 3_000)).body).toMatchObject({ code: 'over_limit' })
  await post(`${sale}/paddles`, { bidderId: 'ann', status: 'blocked' })
  expect((await bid(bob, 2, 1_000)).body).toMatchObject({ code: 'not_admitted' })
})

test('COUPLE3 a link takes the competition of the two out of the price, and undoing it puts that back', async () => {
  const { bid, eve, get, link, look, remove } = await openGala()
  await bid(eve, 1, 2_000)
  await bid(ann, 1, 5_000)
  await bid(bob, 1, 9_000)
  await bid(ann, 2, 3_000, 'exact')
  await bid(bob, 2, 4_000, 'exact')
  expect((await link({ dryRun: true })).body).toMatchObject({ contestedLots: ['1', '2'] })
  expect(await look(ann, 1)).toMatchObject({ price: 5_100 })
  await link()
  for (const token of [ann, bob]) {
    expect(await look(token, 1)).toMatchObject({
      price: 2_100,
      bidCount: 3,
      you: { status: 'winning', maxBid: 9_000 },
    })
    expect(await look(token, 2)).toMatchObject({ price: 3_000, you: { maxBid: 4_000 } })
  }
  await bid(ann, 3, 2_000)
  expect(JSON.stringify(await get('/bids', bob))).toContain(':3"')
  await bid(bob, 3, 7_000)
  expect(await look(ann, 3)).toMatchObject({ price: 1_000, you: { status: 'winning', maxBid: 7_000 } })
  await remove('/links/ann')
  expect(await look(ann, 1)).toMatchObject({ price: 5_100, you: { status: 'outbid', maxBid: 5_000 } })
  expect(await look(bob, 2)).toMatchObject({ price: 4_000, you: { status: 'winning' } })
})

test('COUPLE4 two unpaid invoices become one, which both people see even once the sale is removed', async () => {
  const { close, eve, get, link, listOpen, post, remove, sale, win } = await openGala()
  await win(ann, 1, 2_000)
  await win(bob, 2, 3_000)
  await close(3)
  await post(`${sale}/donations`, { paddle: 2, amount: 500 })
  await post(`${sale}/invoices`)
  expect((await link()).body).toMatchObject({ purchases: 1, pledges: 1, invoices: 1, amount: 3_500 })
  const open = await listOpen(bob)
  expect(open).toMatchObject([{ bidderId: 'ann', balance: 5_500, sharedWith: ['bob'] }])
  expect((await get(`${sale}/checkout?q=bob`))['buyers']).toMatchObject([{ bidderId: 'ann', balance: 5_500 }])
  await post(`/invoices/${open[0]?.id}/payments`, { method: 'cash', amount: 5_500 })
  expect((await remove('')).status).toBe(204)
  expect((await get('/buyers/bob/invoices', bob))['invoices']).toContainEqual(
    expect.objectContaining({ paid: 5_500 }),
  )
  expect(await get(`/invoices/${open[0]?.id}`, eve)).toMatchObject({ code: 'invoice_not_found' })
})

test('COUPLE5 undoing a link splits the unpaid bill by who won each lot', async () => {
  const { get, link, listOpen, post, remove, sale, win } = await openGala()
  await win(bob, 1, 2_000)
  await link()
  await win(bob, 2, 3_000)
  await win(ann, 3, 4_000)
  await post(`${sale}/invoices`)
  const [shared] = await listOpen()
  expect(shared?.balance).toBe(9_000)
  await remove('/links/bob')
  expect(await listOpen()).toMatchObject([
    { bidderId: 'ann', balance: 4_000 },
    { bidderId: 'bob', balance: 5_000, paddle: 2 },
  ])
  expect(await get(`/invoices/${shared?.id}`, bob)).toMatchObject({ code: 'invoice_not_found' })
})

test('COUPLE6 joined paddles keep both phones bidding, and their payments, for good', async () => {
  const { bid, close, get, listOpen, post, remove, sale, win } = await openGala()
  await win(bob, 1, 2_000)
  await post(`${sale}/invoices`)
  await post(`/invoices/${(await listOpen())[0]?.id}/payments`, { method: 'cash', amount: 2_000 })
  await bid(bob, 2, 3_000, 'exact')
  for (const _ of [1, 2])
    expect((await post(`${sale}/paddles/merge`, { from: 2, into: 1, reason: 'Twice' })).status).toBe(200)
  await remove('/links/bob')
  await close(2)
  await win(bob, 3, 4_000)
  await post(`${sale}/invoices`)
  expect(await listOpen(bob)).toMatchObject([{ bidderId: 'ann', balance: 7_000 }])
  expect((await get(`${sale}/paddles`))['paddles']).toMatchObject([{ paddle: 1, won: 9_000 }, { paddle: 3 }])
})

test('COUPLE7 an independent seller cannot link bidders, but a guest list links two rows with one paddle', async () => {
  const { bid, get, id, link, post, sale } = await openGala()
  await bid(bob, 1, 5_000)
  expect((await link({}, seller)).status).toBe(403)
  expect((await post(`${sale}/paddles/merge`, { from: 2, into: 1, reason: 'Twice' }, seller)).status).toBe(
    409,
  )
  const guests = [
    { name: 'Jo Lee', paddle: 7 },
    { name: 'Al Lee', paddle: 7 },
    { name: 'Cy Poe', paddle: 2 },
    { name: 'Di Orr' },
  ]
  for (const _ of [1, 2]) await post('/people/import', { saleId: id, people: guests }, seller)
  expect((await get(`${sale}/paddles?after=3`))['paddles']).toMatchObject([
    { paddle: 4, name: 'Di Orr' },
    { paddle: 7, name: 'Jo Lee' },
    { paddle: 7, name: 'Al Lee' },
  ])
})

/** A gala with an invited manager, whose token is `staff`. */
async function openStaffedGala() {
  const gala = await openGala()
  const id = String((await gala.post('/staff', { name: 'Kit', role: 'seller' })).body['id'])
  await house.ask(`${gala.sale}/staff/${id}`, { method: 'PUT', token: seller, body: { jobs: ['manager'] } })
  return { ...gala, staff: await house.tokenFor(id, 'seller') }
}

test('COUPLE7 invited staff link guests who have not bid, and each guest is told with whom', async () => {
  const { bid, get, link, post, sale, staff } = await openStaffedGala()
  const { id, token } = (await house.ask('/buyers', { body: { name: 'Flo Ray' } })).body
  await post(`${sale}/paddle`, {}, String(token))
  expect((await link({ bidderId: id }, staff)).status).toBe(200)
  expect(await get(`${sale}/paddle`, ann)).toMatchObject({ partnerNames: ['Flo Ray'] })
  await bid(ann, 1, 5_000)
  expect((await link({ bidderId: id }, staff)).status).toBe(200)
  // Flo has not bid, but sees Ann's maximum.
  expect((await link({ withId: id }, staff)).status).toBe(403)
  await post(`${sale}/paddles/merge`, { from: 3, into: 2, reason: 'Twice' })
  expect(await get(`${sale}/paddle`, bob)).toMatchObject({ partnerNames: ['eve'] })
})

test.each(['open', 'ended'])('COUPLE7 invited staff cannot share a maximum on an %s lot', async (stage) => {
  const { bid, close, get, id, link, look, post, sale, staff } = await openStaffedGala()
  const jo = { name: `Jo ${stage}`, paddle: 7 }
  await post('/people/import', { saleId: id, people: [jo] }, staff)
  const listGuests = async () => (await get(`${sale}/paddles?after=3`))['paddles'] as { bidderId: string }[]
  const joId = (await listGuests())[0]?.bidderId ?? ''
  await bid(await house.tokenFor(joId, 'bidder'), 1, 7_700)
  if (stage === 'ended') await close(1)
  expect((await link({ withId: joId }, staff)).status).toBe(403)
  expect((await link({ bidderId: joId, withId: 'bob' }, staff)).status).toBe(403)
  const imported = await post(
    '/people/import',
    { saleId: id, people: [jo, { name: 'Al Orr', paddle: 7 }] },
    staff,
  )
  expect(imported.text).toContain('only an operator can link')
  expect(await listGuests()).toHaveLength(1)
  expect((await post(`${sale}/paddles/merge`, { from: 2, into: 7, reason: 'Twice' }, staff)).status).toBe(200)
  expect(await look(bob, 1)).not.toHaveProperty('you.maxBid', 7_700)
})

test('COUPLE7 a refusal does not tell who has left a sealed bid', async () => {
  const { link, post, sale, staff } = await openStaffedGala()
  const lot = { lot: '4', title: 'Tender', openingBid: 100, durationMs: 600_000, format: 'sealed' }
  const made = await post(`${sale}/lots`, lot)
  expect(made.status, made.text).toBe(201)
  expect((await link({}, staff)).status).toBe(403)
})

test('COPY2 a copy keeps a couple on one paddle, and everybody else on their own', async () => {
  const { get, link, post, sale } = await openGala()
  await link({ bidderId: 'eve' })
  await post(`${sale}/paddles`, { bidderId: 'ann', status: 'approved', limit: 5_000 })
  const { id } = (await post(`${sale}/copy`, { title: 'Next gala', guests: true })).body
  expect((await get(`/sales/${id}/paddles`))['paddles']).toMatchObject([
    { bidderId: 'ann', paddle: 1, limit: 5_000 },
    { bidderId: 'eve', paddle: 1, limit: 5_000, status: 'approved', linkedTo: 'ann' },
    { bidderId: 'bob', paddle: 2 },
  ])
})
