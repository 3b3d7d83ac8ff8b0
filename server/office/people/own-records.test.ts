/** A record has one person, and a practice sale has its own, over HTTP and three Raft groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Gala, Venue } from './identity/testing/venue.ts'

const venue = new Venue()
beforeAll(() => venue.open())
afterAll(() => venue.close())

// biome-ignore lint/suspicious/noExplicitAny: the test server checks each response against its schema
type Send = (request: string, body?: object) => Promise<any>

/** Sends requests such as `POST /sales`, and resolves with the body of any response. */
const sendAs =
  (token?: string): Send =>
  async (request, body) => {
    const [method, path] = request.split(' ') as [string, string]
    return (await venue.ask(token ?? venue.house.operatorToken, path, body, method)).body
  }
const office = sendAs()
const actAs = async (id: string): Promise<Send> => sendAs(await venue.house.tokenFor(id, 'bidder'))
const readDoor = async (saleId: string) => (await office(`GET /sales/${saleId}/door`)).guests

async function hire({ id: saleId }: Gala, job: string, email?: string): Promise<Send> {
  const { id } = await office('POST /staff', { name: 'Kit', role: 'seller', ...(email && { email }) })
  await office(`PUT /sales/${saleId}/staff/${id}`, { jobs: [job] })
  return sendAs(await venue.house.tokenFor(id, 'seller'))
}

async function list({ id: saleId }: Gala, ...people: readonly object[]): Promise<string[]> {
  return (await office('POST /people/import', { saleId, people })).results.map(({ id }: Gala) => id)
}

async function rehearse({ id: saleId }: Gala): Promise<string> {
  const { id } = await office(`POST /sales/${saleId}/copy`, {
    title: 'Practice',
    practice: true,
    lots: 'all',
    guests: true,
  })
  await office(`POST /sales/${id}/publish`, {})
  return id
}

async function pledge({ id: saleId }: Gala, guestId: string): Promise<void> {
  await office(`PATCH /sales/${saleId}/giving`, { donations: true })
  expect((await (await actAs(guestId))(`POST /sales/${saleId}/donations`, { amount: 5_000 })).status).toBe(
    'pledged',
  )
}

test('COPY5: a rehearsal has its own people, who reach nothing real and go with it', async () => {
  const real = await venue.createSale(1)
  const door = await hire(real, 'door')
  const hal = { name: 'Hal Rehearsed', email: 'hal@example.org', table: '4', notes: 'Vegan', paddle: 7 }
  const [halId] = await list(real, hal)
  const readReal = async () => [
    await readDoor(real.id),
    await office('GET /people'),
    await office(`GET /buyers/${halId}/export`),
  ]
  const before = await readReal()
  const saleId = await rehearse(real)
  const [copy] = await readDoor(saleId)
  expect(copy).toMatchObject(hal)
  const changes = { name: 'Test Person', email: 'test@example.org', table: '9' }
  expect(await door(`POST /sales/${saleId}/arrivals`, { bidderId: copy.id, ...changes })).toMatchObject(
    changes,
  )
  const walkIn = await door('POST /people', { saleId, name: hal.name, email: hal.email })
  await office('POST /people/import', { saleId, people: [{ ...hal, phone: '555 010 0199' }], update: true })
  const { code } = await office(`POST /buyers/${walkIn.id}/sign-in-link`, {})
  const phone = sendAs((await venue.must(undefined, '/sign-in/redeem', { code }))['token'] as string)
  expect((await phone('POST /bids', { auctionId: `${saleId}:1`, amount: 1_000 })).price).toBe(1_000)
  expect((await phone(`POST /sales/${real.id}/paddle`, {})).code).toBe('role_missing')
  expect(
    (await office(`POST /sales/${real.id}/paddles`, { bidderId: copy.id, status: 'approved' })).code,
  ).toBe('not_admitted')
  expect((await office(`POST /buyers/${halId}/merge`, { duplicateId: copy.id })).code).toBe('terms_invalid')
  expect((await office('POST /blocks', { bidderId: copy.id })).code).toBe('field_invalid')
  expect(await readReal()).toEqual(before)

  const next = await office(`POST /sales/${saleId}/copy`, { title: 'Real again', guests: true })
  expect(await readDoor(next.id)).toMatchObject([{ id: halId }])
  await office(`DELETE /sales/${saleId}`)
  for (const { id } of [copy, walkIn]) expect((await office(`GET /buyers/${id}`)).code).toBe('not_found')
})

test('COPY5: a rehearsal does not change, or sign anybody in to, a real account that has joined it', async () => {
  const saleId = await rehearse(await venue.createSale())
  const { id: bidderId } = await venue.register({ name: 'Val Volunteer' }, { id: saleId } as Gala)
  for (const change of [{ name: 'Test Person' }, { table: '3' }])
    expect((await office(`POST /sales/${saleId}/arrivals`, { bidderId, ...change })).detail).toContain(
      'real account',
    )
  expect(await office(`POST /sales/${saleId}/arrivals`, { bidderId })).toHaveProperty('arrivedAt')
  expect((await office(`POST /buyers/${bidderId}/sign-in-link`, { saleId })).code).toBe('role_missing')
  expect((await office(`POST /buyers/${bidderId}/invitation`, { saleId })).detail).toContain('its own guests')
})

test('COPY6: no copy shows a reserve to somebody who could not see it', async () => {
  const real = await venue.createSale()
  await office(`POST /sales/${real.id}/lots`, {
    lot: '3',
    title: 'A clock',
    openingBid: 100,
    reserve: 76_543,
  })
  await office(`PATCH /sales/${real.id}`, { auctioneers: ['abe'] })
  const practice = await office(`GET /auctions/${await rehearse(real)}:3`)
  expect(practice).toMatchObject({ title: 'A clock', reserve: 'none' })

  const abe = sendAs(await venue.house.tokenFor('abe', 'seller'))
  const skipped = [{ lot: '3', detail: expect.stringContaining('reserve') }]
  expect(await abe(`POST /sales/${real.id}/copy`, { title: 'Mine', lots: 'all' })).toMatchObject({
    lots: 2,
    skipped,
  })
  await office(`POST /sales/${real.id}/close`, {})
  expect((await abe(`POST /auctions/${real.id}:3/relist`, { reserve: 200 })).code).toBe('not_the_seller')
  const { id: to } = await office('POST /sales', { title: 'Next', draft: true, auctioneers: ['abe'] })
  expect(await abe(`POST /sales/${real.id}/unsold/move`, { to })).toMatchObject({ changed: 2, skipped })
  expect(await office(`POST /sales/${real.id}/unsold/move`, { to })).toMatchObject({ changed: 1 })
})

test('GUEST8: a substitute gets the seat and nothing else, and an undo gives it back', async () => {
  const lastYear = await venue.createSale(0)
  const gala = await venue.createSale(2)
  const door = await hire(gala, 'door')
  const gus = { name: 'Gus Absent', email: 'gus@example.org', postalAddress: '4 Quiet Lane' }
  const seat = { paddle: 12, table: '7', party: 'Acme' }
  const [gusId = ''] = await list(lastYear, gus)
  await pledge(lastYear, gusId)
  await list(gala, { ...gus, ...seat, notes: 'Is ill' }, { name: 'Ida Other', paddle: 13 })
  const before = await office(`GET /sales/${gala.id}/door`)
  const checkIn = (body: object) =>
    door(`POST /sales/${gala.id}/arrivals`, {
      bidderId: gusId,
      name: 'Sam Instead',
      substitute: true,
      ...body,
    })
  expect((await checkIn({ paddle: 13 })).code).toBe('paddle_taken')
  const sam = await checkIn({})
  expect(sam).toMatchObject({ ...seat, name: 'Sam Instead', insteadOf: gus.name, paddleStatus: 'approved' })
  expect(JSON.stringify(await office(`GET /buyers/${sam.id}/export`))).not.toMatch(/Quiet|Is ill|gus@|5000/)
  expect((await checkIn({ name: 'Tom Too' })).detail).toContain('already taken')
  expect(await office(`GET /sales/${gala.id}/door`)).toMatchObject({
    expected: 2,
    arrived: 1,
    guests: [{ ...gus, replacedBy: 'Sam Instead' }, { name: 'Ida Other' }, { name: 'Sam Instead' }],
  })
  await door(`DELETE /sales/${gala.id}/arrivals/${sam.id}`)
  expect(await office(`GET /sales/${gala.id}/door`)).toEqual(before)

  const bidder = await checkIn({})
  await (await actAs(bidder.id))('POST /bids', { auctionId: gala.lots[0], amount: 1_000 })
  await door(`DELETE /sales/${gala.id}/arrivals/${bidder.id}`)
  expect(await readDoor(gala.id)).toMatchObject([seat, {}, { id: bidder.id, paddleStatus: 'approved' }])
})

test('GUEST8: a guest who arrives after their substitute keeps the paddle that they are handed', async () => {
  const gala = await venue.createSale()
  const [bidderId] = await list(gala, { name: 'Oli Late', paddle: 15, table: '4' })
  const arrivals = `/sales/${gala.id}/arrivals`
  const rex = await office(`POST ${arrivals}`, { bidderId, name: 'Rex Proxy', substitute: true })
  const oli = await office(`POST ${arrivals}`, { bidderId, paddle: 51, table: '7' })
  expect([oli.paddle, oli.table, oli.replacedBy]).toEqual([51, '7', undefined])
  await office(`DELETE ${arrivals}/${rex.id}`)
  expect(await readDoor(gala.id)).toMatchObject([{ paddle: 51 }, { paddle: 15 }])
})

test('COUPLE1: the door and the checkout find a person by the number that they had before a link', async () => {
  const gala = await venue.createSale()
  const [withId, bidderId = ''] = await list(
    gala,
    { name: 'Max Kept', paddle: 13 },
    { name: 'Mo Moved', paddle: 40 },
  )
  await office(`POST /sales/${gala.id}/links`, { bidderId, withId })
  await pledge(gala, bidderId)
  expect(await office(`GET /sales/${gala.id}/door?q=40`)).toMatchObject({
    guests: [{ paddle: 13 }, { paddle: 13 }],
  })
  expect(await office(`GET /sales/${gala.id}/checkout?q=40`)).toMatchObject({ buyers: [{ paddle: 13 }] })
})

test('GUEST8: a shared paddle stays with the partner', async () => {
  const gala = await venue.createSale()
  const [bidderId] = await list(gala, { name: 'Al Pair', paddle: 5 }, { name: 'Bo Pair', paddle: 5 })
  const sam = await office(`POST /sales/${gala.id}/arrivals`, {
    bidderId,
    name: 'Sam Single',
    substitute: true,
  })
  expect([sam.paddle === 5, sam.sharedPaddle]).toEqual([false, undefined])
})

test.each(['pledge', 'invoice', "partner's pledge", 'consignment'])(
  'RECORD1, RECORD2: a %s puts a record out of the reach of the door',
  async (use) => {
    const gala = await venue.createSale()
    const door = await hire(gala, 'door')
    const manager = await hire(gala, 'manager')
    const names = ['Una', 'Pia', 'Ned'].map((name) => ({ name: `${name} ${use}` }))
    const [listedId = '', partnerId = '', otherId] = await list(gala, ...names)
    const isConsignor = use === 'consignment'
    const bidderId = isConsignor
      ? (await office('POST /consignors', { name: 'Una Consignor', commission: { bands: [] } })).id
      : listedId
    await office(`POST /sales/${gala.id}/paddles`, { bidderId, status: 'approved' })
    await office(`POST /sales/${gala.id}/links`, { bidderId: partnerId, withId: bidderId })
    if (!isConsignor) await pledge(gala, use === "partner's pledge" ? partnerId : bidderId)
    if (use === 'invoice') await office(`POST /sales/${gala.id}/invoices`, {})
    const attempts = (send: Send) => [
      () => send(`POST /sales/${gala.id}/arrivals`, { bidderId, again: true, email: 'kit@example.org' }),
      () => send(`POST /sales/${gala.id}/arrivals`, { bidderId, again: true, name: 'Somebody Else' }),
      () => send(`POST /buyers/${bidderId}/sign-in-link`, { saleId: gala.id }),
      () => send(`POST /sales/${gala.id}/links`, { bidderId: otherId, withId: bidderId }),
      () => send(`DELETE /sales/${gala.id}/links/${partnerId}`),
    ]
    for (const attempt of attempts(door)) expect((await attempt()).status).toBe(403)
    const typo = await door(`POST /sales/${gala.id}/arrivals`, { bidderId, name: 'Una Corrected' })
    expect(typo.name).toBe('Una Corrected')
    for (const attempt of attempts(manager).slice(isConsignor ? 3 : 0))
      expect((await attempt()).status).toBeUndefined()
  },
)

test('RECORD2: nobody on the staff links their own record', async () => {
  const gala = await venue.createSale()
  const manager = await hire(gala, 'manager', 'mo@example.org')
  const [bidderId, withId] = await list(gala, { name: 'Mo', email: 'mo@example.org' }, { name: 'Rich Guest' })
  expect((await manager(`POST /sales/${gala.id}/links`, { bidderId, withId })).detail).toContain('own record')
  expect(
    (await (await hire(gala, 'door'))(`POST /sales/${gala.id}/links`, { bidderId, withId })).paddle,
  ).toBe(2)
})

test("RECORD4: an independent seller's entry joins nothing until the person chooses it", async () => {
  const shop = sendAs(await venue.house.tokenFor('shop', 'seller'))
  const { id: saleId } = await shop('POST /sales', { title: 'A shop' })
  const gala = await venue.createSale()
  const kim = { name: 'Kim Private', email: 'kim@example.org' }
  const entry = await shop('POST /people', { saleId, ...kim })
  const readSeen = async () =>
    JSON.stringify([await shop(`GET /people?saleId=${saleId}`), await shop(`GET /buyers/${entry.id}`)])
  expect(await venue.enterCode(kim.email)).toMatchObject({ choices: [{ isFromSeller: true }] })
  const own = await venue.register({ ...kim, phone: '555 010 5555' }, gala)
  const { account, proof } = await venue.enterCode(kim.email, own.token)
  expect(account?.id).toBe(own.id)
  expect((await office(`POST /buyers/${own.id}/merge`, { duplicateId: entry.id })).detail).toContain(
    'independent seller',
  )
  expect(await readSeen()).not.toContain('5555')
  await venue.must(undefined, '/sign-in/email/choose', { proof, id: own.id, alsoMine: [entry.id] })
  expect(await readSeen()).toContain('5555')

  const lee = { name: 'Lee Private', email: 'lee@example.org', postalAddress: '6 Quiet Lane' }
  await shop('POST /people', { saleId, name: lee.name, email: lee.email })
  await office('POST /consignors', { ...lee, commission: { bands: [] } })
  await office('POST /people/import', { saleId: gala.id, people: [lee], update: true })
  expect(await readSeen()).not.toContain('Quiet Lane')
})

test("RECORD4: a consignor's code tells another seller nothing", async () => {
  await office('POST /consignors', {
    name: 'Cora Secret',
    code: 'CS',
    commission: { bands: [{ from: 0, basisPoints: 1_234 }] },
  })
  const rival = sendAs(await venue.house.tokenFor('rival', 'seller'))
  const { id } = await rival('POST /sales', { title: 'A rival', closesAt: Date.now() + 3_600_000 })
  for (const lot of ['1', '2'])
    await rival(`POST /sales/${id}/lots`, {
      lot,
      title: 'Bait',
      openingBid: 10_000,
      private: { consignor: 'CS' },
    })
  const { token } = await venue.register({ name: 'Shill' }, { id } as Gala)
  await venue.bid(token, `${id}:1`, 10_000)
  await rival(`POST /auctions/${id}:1/close`, {})
  const seen = [await rival(`GET /sales/${id}/statements`), await rival(`GET /sales/${id}/purchases`)]
  expect(seen).toMatchObject([
    { statements: [], unmatched: [{ text: 'CS', lots: ['1', '2'] }] },
    { purchases: [{}] },
  ])
  expect(JSON.stringify(seen)).not.toMatch(/Cora|:1234\b/)
  expect((await office(`GET /sales/${id}/statements`)).statements).toMatchObject([{ name: 'Cora Secret' }])
})

test('RECORD5: a merge keeps both notes', async () => {
  const gala = await venue.createSale()
  const [kept, duplicateId] = await list(
    gala,
    { name: 'Katherine Twice', notes: 'Vegan' },
    { name: 'Kate Twice', notes: 'Nut allergy' },
  )
  await office(`POST /buyers/${kept}/merge`, { duplicateId })
  expect(await readDoor(gala.id)).toMatchObject([{ notes: 'Vegan; Nut allergy' }])
})

test("RECORD5: an erasure ends links, and reaches other guests' records and rehearsals", async () => {
  const gala = await venue.createSale(1)
  const hana = { name: 'Hana Holder', email: 'hana@example.org', paddle: 1 }
  const [hanaId, perId = ''] = await list(
    gala,
    hana,
    { name: 'Per Partner', paddle: 1, party: 'Hana Holder', notes: 'Sits by hana holder. Vegan' },
    { name: 'Guest of Hana Holder', email: hana.email, sharesAddress: true, paddle: 2 },
    { name: 'Johana Holder', paddle: 3 },
  )
  const saleId = await rehearse(gala)
  await office(`DELETE /buyers/${hanaId}`)
  for (const id of [gala.id, saleId]) {
    const guests = await readDoor(id)
    expect(guests).toMatchObject([
      { name: 'Guest of …' },
      { name: 'Johana Holder' },
      { notes: 'Sits by …. Vegan' },
    ])
    expect(JSON.stringify(guests)).not.toMatch(/\bhana|sharedPaddle/i)
  }
  await (await actAs(perId))('POST /bids', { auctionId: gala.lots[0], amount: 1_000 })
  await office(`POST /auctions/${gala.lots[0]}/close`, {})
  expect((await office(`POST /sales/${gala.id}/invoices`, {})).invoices).toMatchObject([{ bidderId: perId }])
})

test("AUTH10: revoking a merged record's id ends its person's links", async () => {
  const [kept, duplicateId] = await list(
    await venue.createSale(),
    { name: 'Mo Twice' },
    { name: 'Maureen Twice' },
  )
  await office(`POST /buyers/${kept}/merge`, { duplicateId })
  const { code } = await office(`POST /buyers/${duplicateId}/sign-in-link`, {})
  await office('POST /tokens/revoke', { subject: duplicateId })
  expect((await venue.ask(undefined, '/sign-in/redeem', { code })).status).toBe(401)
})
