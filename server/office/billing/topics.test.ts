/** The topics of accounts fire for the people whom an event concerns, also if the event does not name them. */
import { memoize } from 'es-toolkit'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
const slowly = { timeout: 20_000 }
let house: TestHouse<Awaited<ReturnType<typeof openSingleNode>>>

beforeAll(async () => {
  const onFatal = (error: Error) => expect.unreachable(error.message)
  house = await TestHouse.openOn(await openSingleNode({ dataDir, groupCount: 3, onFatal }))
})
afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

/** Issuing a token is an audit event about its subject, which would fire their topics. So each gets only one. */
const findToken = memoize((subject: string) => house.tokenFor(subject, 'bidder'))

async function post(path: string, body = {}, token = house.operatorToken) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

/** Gives each guest a paddle in a new sale, whose only lot the first guest wins. */
async function sellLot(...guests: readonly [string, ...string[]]): Promise<string> {
  const saleId = String((await post('/sales', { title: 'Gala' }))['id'])
  await post(`/sales/${saleId}/lots`, { lot: '1', title: 'Vase', openingBid: 100, durationMs: 3_600_000 })
  for (const guest of guests) await post(`/sales/${saleId}/paddle`, {}, await findToken(guest))
  await post('/bids', { auctionId: `${saleId}:1`, amount: 900 }, await findToken(guests[0]))
  await post(`/auctions/${saleId}:1/close`)
  return saleId
}

async function issueInvoice(saleId: string): Promise<{ id: string; total: number }> {
  const { invoices } = await post(`/sales/${saleId}/invoices`)
  return (invoices as { id: string; total: number }[])[0] ?? expect.fail('no invoice was issued')
}

/** Resolves with a function that returns the latest value of the subject's own topic. */
async function listen(kind: string, subject: string): Promise<() => number> {
  const client = await house.client({ token: await findToken(subject) })
  onTestFinished(async () => void (await client.ask({ type: 'unlisten', topic: `${kind}/${subject}` })))
  await client.ask({ type: 'listen', topic: `${kind}/${subject}` })
  expect((await client.next('pushed'))['value']).toBe(0)
  return () => Number(client.all('pushed').at(-1)?.['value'])
}

test('ROOM8 a collected lot reaches its buyer and their partner, and nobody else', async () => {
  const saleId = await sellLot('ann', 'amy', 'abe')
  await post(`/sales/${saleId}/links`, { bidderId: 'amy', withId: 'ann' })
  const invoice = await issueInvoice(saleId)
  const buyer = await listen('holdings', 'ann')
  const account = await listen('account', 'ann')
  const partner = await listen('account', 'amy')
  const neighbour = await listen('account', 'abe')

  await post(`/invoices/${invoice.id}/collection`, { collected: true })

  await expect.poll(buyer, slowly).toBe(1)
  await expect.poll(account, slowly).toBeGreaterThan(0)
  await expect.poll(partner, slowly).toBe(1)
  expect(neighbour()).toBe(0)
})

test("ROOM8 the checkout of a shared bill changes the partner's account, but not their holdings", async () => {
  const saleId = await sellLot('bob', 'bea')
  await post(`/sales/${saleId}/links`, { bidderId: 'bea', withId: 'bob' })
  const holdings = await listen('holdings', 'bea')
  const account = await listen('account', 'bea')

  const invoice = await issueInvoice(saleId)
  await post(`/invoices/${invoice.id}/payments`, { amount: invoice.total, method: 'cash' })
  await post(`/invoices/${invoice.id}/collection`, { collected: true })

  await expect.poll(account, slowly).toBeGreaterThanOrEqual(3)
  await expect.poll(holdings, slowly).toBe(1)
})

test('ROOM8 a payer learns that their partner has left the paddle', async () => {
  const saleId = await sellLot('dee', 'dan')
  await post(`/sales/${saleId}/links`, { bidderId: 'dan', withId: 'dee' })
  const paddles = await listen('paddles', 'dee')

  const unlinked = await house.ask(`/sales/${saleId}/links/dan`, {
    token: house.operatorToken,
    method: 'DELETE',
  })

  expect(unlinked.status, unlinked.text).toBeLessThan(300)
  await expect.poll(paddles, slowly).toBeGreaterThan(0)
})

test('ROOM8 a guest learns that a substitute has taken their number', async () => {
  const saleId = String((await post('/sales', { title: 'Gala' }))['id'])
  const guestId = String((await post('/people', { name: 'Eve Absent', saleId }))['id'])
  const paddles = await listen('paddles', guestId)

  await post(`/sales/${saleId}/arrivals`, { bidderId: guestId, substitute: true, name: 'Sam Instead' })
  await expect.poll(paddles, slowly).toBeGreaterThan(0)
})

test('ROOM8 a guest and their substitute learn that the number has gone back', async () => {
  const saleId = String((await post('/sales', { title: 'Gala' }))['id'])
  const guestId = String((await post('/people', { name: 'Fay Absent', saleId }))['id'])
  const arrivals = `/sales/${saleId}/arrivals`
  const { id } = await post(arrivals, { bidderId: guestId, substitute: true, name: 'Tom Instead' })
  await post(`/sales/${saleId}/paddle`, {}, await findToken(String(id)))
  const guest = await listen('paddles', guestId)
  const substitute = await listen('paddles', String(id))

  const undone = await house.ask(`${arrivals}/${id}`, { token: house.operatorToken, method: 'DELETE' })

  expect(undone.body).toMatchObject({ id, seatReturnedTo: guestId })
  await expect.poll(guest, slowly).toBeGreaterThan(0)
  await expect.poll(substitute, slowly).toBeGreaterThan(0)
})

test('ROOM8 the holder of a joined paddle learns of a swap', async () => {
  const saleId = await sellLot('gus', 'gil', 'guy')
  await post(`/sales/${saleId}/paddles/merge`, { from: 2, into: 1, reason: 'Registered twice' })
  const paddles = await listen('paddles', 'gil')

  await post(`/sales/${saleId}/paddles/swap`, { paddle: 1, withPaddle: 3 })
  await expect.poll(paddles, slowly).toBeGreaterThan(0)
})

test('ROOM8 after a merge, the topics of both ids follow the whole person', async () => {
  const keptId = String((await post('/people', { name: 'Mia Kept' }))['id'])
  const mergedId = String((await post('/people', { name: 'Mia Twice' }))['id'])
  const client = await house.client({ token: await findToken(keptId) })
  const topics = ['account', 'holdings', 'paddles'].map((kind) => `${kind}/${mergedId}`)
  for (const topic of topics) await client.ask({ type: 'listen', topic })
  const readValues = () =>
    topics.map((topic) => client.all('pushed').findLast((one) => one['topic'] === topic)?.['value'])
  await expect.poll(readValues, slowly).toEqual([null, null, null])

  await post(`/buyers/${keptId}/merge`, { duplicateId: mergedId })
  await expect.poll(readValues, slowly).toEqual(topics.map(() => expect.any(Number)))

  // This sale has never heard of the merged id.
  const saleId = await sellLot(keptId)
  const holdings = await house.client({ token: await findToken(keptId) })
  await holdings.ask({ type: 'listen', topic: `holdings/${mergedId}` })
  expect((await holdings.next('pushed'))['value']).toBe(0)
  const { purchases } = await house.call(house.operatorToken, 'listPurchases', { id: saleId })
  await post(`/purchases/${purchases[0]?.id}/void`, { reason: 'A mistake' })
  await expect.poll(() => holdings.all('pushed').at(-1)?.['value'], slowly).toBeGreaterThan(0)
})
