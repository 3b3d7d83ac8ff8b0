/** What each job reads about one person, over HTTP and three Raft groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { PeopleBody } from '../../../protocol/office/guests.ts'
import type { PersonMessagesBody, PersonOverviewBody } from '../../../protocol/office/person-overview.ts'
import { until } from '../../../tests/support/processes.ts'
import { type Gala, Venue } from './identity/testing/venue.ts'

const venue = new Venue()
beforeAll(() => venue.open())
afterAll(() => venue.close())

let galas = 0

const readPerson = (token: string, id: string, sale?: Gala): Promise<PersonOverviewBody> =>
  venue.must(token, `/people/${id}/overview${sale ? `?saleId=${sale.id}` : ''}`)

const listHoldings = ({ sale }: PersonOverviewBody): string[] =>
  sale?.holdings.map(({ amount, kind }) => `${kind} ${amount}`) ?? []

async function listMessages(token: string, id: string): Promise<string[]> {
  const read = async () => (await venue.must<PersonMessagesBody>(token, `/people/${id}/messages`)).messages
  await until('every fate is recorded', async () =>
    (await read()).every(({ status }) => status !== 'not_recorded'),
  )
  const messages = await read()
  return messages.map(({ amount, kind, status }) => [kind, amount, status].filter(Boolean).join(' '))
}

/** Ann has arrived, has paid for a lot and a pledge, and leads the open lot with a hidden maximum. */
async function openGala(details: { readonly email?: string } = { email: `ann${++galas}@example.org` }) {
  const gala = await venue.createSale()
  const path = `/sales/${gala.id}`
  const ann = await venue.list(gala, { name: 'Ann Lee', paddle: 12, ...details })
  await venue.operate(`${path}/arrivals`, { bidderId: ann })
  await venue.operate(`/auctions/${gala.lots[0]}/floor-bid`, { paddle: 12, amount: 30_000 })
  await venue.operate(`/auctions/${gala.lots[0]}/close`, {})
  await venue.operate(`${path}/donations`, { paddle: 12, amount: 10_000 })
  await venue.operate(`${path}/invoices`, { send: false })
  await venue.operate(`${path}/payments`, { bidderId: ann, amount: 40_000, method: 'cash' })
  const bid = { auctionId: gala.lots[1], amount: 98_765, kind: 'max' }
  await venue.must(await venue.house.tokenFor(ann, 'bidder'), '/bids', bid)
  return { gala, path, ann }
}

async function hire(path: string, job: string): Promise<string> {
  const id = `${job}${++galas}`
  await venue.operate(`${path}/staff/${id}`, { jobs: [job] }, 'PUT')
  return await venue.house.tokenFor(id, 'seller')
}

test('each job reads only what its lists show, and nobody reads a maximum', async () => {
  const { ann, gala, path } = await openGala()
  const { operatorToken } = venue.house
  await venue.operate(`/buyers/${ann}/invitation`, { saleId: gala.id })
  const tokens = {
    operator: operatorToken,
    cashier: await hire(path, 'cashier'),
    clerk: await hire(path, 'clerk'),
    door: await hire(path, 'door'),
    bookkeeper: await venue.house.tokenFor('books', 'bookkeeper'),
  }

  const seen: Record<string, unknown> = {}
  for (const [job, token] of Object.entries(tokens)) {
    const person = await readPerson(token, ann)
    expect(person).toMatchObject({ name: 'Ann Lee', sales: [{ id: gala.id, paddle: 12 }] })
    expect(JSON.stringify(person)).not.toContain('98765')
    seen[job] = {
      holdings: listHoldings(person),
      won: person.sale?.paddle?.won,
      bills: person.sale?.payerIds.length,
      mayCheckIn: person.sale?.mayCheckIn,
      messages: await listMessages(token, ann),
    }
  }

  const holdings = ['bid 1000', 'purchase 30000', 'donation 10000']
  const invitation = 'INVITATION queued'
  const receipt = 'RECEIPT 40000 queued'
  expect(seen).toEqual({
    operator: { holdings, won: 30_000, bills: 1, mayCheckIn: true, messages: [invitation, receipt] },
    cashier: { holdings, won: 30_000, bills: 1, mayCheckIn: false, messages: [invitation, receipt] },
    clerk: {
      holdings: ['bid 1000', 'donation 10000'],
      won: 30_000,
      bills: 0,
      mayCheckIn: true,
      messages: [invitation],
    },
    door: { holdings: [], won: 0, bills: 0, mayCheckIn: true, messages: [invitation] },
    bookkeeper: { holdings: holdings.slice(1), bills: 1, mayCheckIn: false, messages: [receipt] },
  })
})

test('staff of another sale learn nothing, also when they give the id a paddle', async () => {
  const { ann, gala } = await openGala()
  const seller = await venue.house.tokenFor('sam', 'seller')
  expect((await venue.ask(seller, `/people/${ann}/overview?saleId=${gala.id}`)).status).toBe(404)

  const own = await venue.must<Gala>(seller, '/sales', { title: 'Fair' })
  await venue.must(seller, `/sales/${own.id}/paddles`, { bidderId: ann, status: 'approved' })
  const person = await readPerson(seller, ann, gala)
  expect(person).toMatchObject({ sales: [{ id: own.id }], sale: { id: own.id, holdings: [] } })
  expect(JSON.stringify(person)).not.toMatch(/Ann Lee|example\.org/)
  expect(await listMessages(seller, ann)).toEqual([])
})

test('a merged id leads to the kept record, with the wins and receipts of both', async () => {
  const { ann: duplicateId, gala } = await openGala()
  const other = await venue.createSale()
  const kept = await venue.list(other, { name: 'Ann Lee-Ray', email: 'kept@example.org' })
  await venue.operate(`/buyers/${kept}/merge`, { duplicateId })

  for (const id of [kept, duplicateId]) {
    const person = await readPerson(venue.house.operatorToken, id, gala)
    expect(person).toMatchObject({
      id: kept,
      name: 'Ann Lee-Ray',
      sales: [{ id: other.id }, { id: gala.id }],
    })
    expect(listHoldings(person)).toEqual(expect.arrayContaining(['purchase 30000', 'donation 10000']))
    // The merge has mailed the duplicate's credited invoice, and the one that replaces it.
    expect(await listMessages(venue.house.operatorToken, id)).toEqual([
      'INVOICE queued',
      'INVOICE queued',
      'RECEIPT 40000 queued',
    ])
  }
})

test('a bidder without a record has a paddle and bids, and a partner has the shared bill', async () => {
  const { ann, gala, path } = await openGala()
  await venue.operate(`${path}/paddles`, { bidderId: 'shop-7', status: 'approved' })
  await venue.bid(await venue.house.tokenFor('shop-7', 'bidder'), gala.lots[1], 2_000)
  const bare = await readPerson(venue.house.operatorToken, 'shop-7')
  expect(bare.record).toBeUndefined()
  expect(bare.sale).toMatchObject({ paddle: { status: 'approved' }, payerIds: ['shop-7'] })
  expect(listHoldings(bare)).toEqual(['bid undefined'])

  const bob = await venue.list(gala, { name: 'Bob Lee' })
  await venue.operate(`${path}/links`, { bidderId: bob, withId: ann })
  const partner = await readPerson(venue.house.operatorToken, bob)
  expect(partner.sale).toMatchObject({ paddle: { paddle: 12, linkedTo: ann }, payerIds: [ann] })
  expect(partner.sale?.people).toContainEqual({ bidderId: ann, name: 'Ann Lee' })
  const holder = await readPerson(venue.house.operatorToken, ann)
  expect(holder.sale?.people).toContainEqual({ bidderId: bob, name: expect.any(String) })
  expect((await venue.ask(venue.house.operatorToken, '/people/nobody/overview')).status).toBe(404)
})

test('NOTICE9 the fate of a message stays when an address is added later', async () => {
  const { ann } = await openGala({})
  const { operatorToken } = venue.house
  expect(await listMessages(operatorToken, ann)).toEqual(['RECEIPT 40000 no_address'])

  await venue.operate(`/buyers/${ann}`, { email: 'late@example.org', vouch: true }, 'PATCH')
  expect(await listMessages(operatorToken, ann)).toEqual(['RECEIPT 40000 no_address'])
})

test('the list of people says who has arrived, and whose seat a substitute has taken', async () => {
  const { gala, path } = await openGala()
  const absent = await venue.list(gala, { name: 'Sam Absent' })
  await venue.list(gala, { name: 'Lou Late' })
  await venue.operate(`${path}/arrivals`, { bidderId: absent, substitute: true, name: 'Tina Instead' })

  const { people } = await venue.operate<PeopleBody>(`/people?saleId=${gala.id}`)
  const states = people.map(({ arrivedAt, isReplaced, name }) => [
    name,
    isReplaced ? 'replaced' : arrivedAt !== undefined,
  ])
  expect(Object.fromEntries(states)).toEqual({
    'Ann Lee': true,
    'Sam Absent': 'replaced',
    'Lou Late': false,
    'Tina Instead': true,
  })
})
