import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { CustomerTransferBody, DebtorsBody } from '../../../protocol/office/billing/customers.ts'
import type { InvoiceBody, InvoicesBody } from '../../../protocol/office/billing/invoices.ts'
import { demoSellerId } from '../../../protocol/sales/demo.ts'
import { featureNumberOf, knownFeatures, reads } from '../../../state-cluster/index.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { TestHouse } from '../../testing/test-server.ts'

interface Guest {
  readonly id: string
  readonly token: string
}

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())

async function register(name: string): Promise<Guest> {
  const { body } = await office.house.ask('/buyers', { body: { name } })
  return { id: String(body['id']), token: String(body['token']) }
}

/** `token` is the seller's. */
async function leadItem(guest: Guest, terms: object = {}, token?: string): Promise<string> {
  const item = { title: 'A clock', openingBid: 500, durationMs: 3_600_000, ...terms }
  const { id } = await office.send('/auctions', item, { token })
  await office.send('/bids', { auctionId: id, amount: 500 }, { token: guest.token })
  return id
}

async function closeItem(id: string): Promise<InvoiceBody> {
  await office.send(`/auctions/${id}/close`, {})
  return (await office.send<InvoicesBody>(`/auctions/${id}/invoices`)).invoices[0] as InvoiceBody
}

/** Gives `name` a job in a new sale, which the guests join. */
async function hire(name: string, job: string, ...guests: readonly Guest[]) {
  const path = `/sales/${(await office.send('/sales', { title: 'A gala' })).id}`
  for (const { token } of guests) await office.send(`${path}/paddle`, {}, { token })
  await office.send(`${path}/staff/${name}`, { jobs: [job] }, { method: 'PUT' })
  return { path, as: { token: await office.house.tokenFor(name, 'seller') } }
}

test.each([
  { format: 'english' },
  { format: 'sealed' },
  { format: 'multi_unit', formatTerms: { quantity: 1 } },
])(
  'BUYER14: the leader of a single item ($format) who erases her account is still billed by name',
  async (terms) => {
    const ada = await register('Ada Quill')
    const id = await leadItem(ada, terms)
    await office.send(`/buyers/${ada.id}`, undefined, { method: 'DELETE', token: ada.token })

    // The list would reveal a sealed bid.
    expect((await office.ask('/erasures')).text).not.toContain(ada.id)
    expect(await closeItem(id)).toMatchObject({ name: 'Ada Quill', balance: 500 })
    expect((await office.ask('/erasures')).text).toContain(ada.id)
  },
)

test("CUSTOMER11: a cashier collects a guest's single item, on the account or on its invoice", async () => {
  const bea = await register('Bea')
  const invoice = await closeItem(await leadItem(bea))
  const { as } = await hire('carl', 'cashier', bea)
  const account = `/people/${bea.id}/account`
  const cash = { amount: 500, method: 'cash' }

  expect(await office.readAccount(bea.id, as.token)).toMatchObject({ suggestions: [{ payment: 500 }] })
  expect(await office.send('/debtors', undefined, as)).toMatchObject({
    debtors: [{ personId: bea.id, owed: 500 }],
  })
  expect(await office.send(`/buyers/${bea.id}/invoices`, undefined, as)).toMatchObject({
    invoices: [{ id: invoice.id }],
  })

  const { items, transferId } = await office.send<CustomerTransferBody>(`${account}/payments`, cash, as)
  expect(items).toEqual([])
  await office.send(`${account}/transfers/${transferId}/undo`, { reason: 'A mistake' }, as)

  await office.send(`/invoices/${invoice.id}/payments`, cash, as)
  const paid = await office.send<InvoiceBody>(`/invoices/${invoice.id}`, undefined, as)
  expect(paid).toMatchObject({ status: 'paid', payments: [{ by: 'carl' }] })

  const move = `/invoices/${invoice.id}/payments/${paid.payments[0]?.id}/move`
  expect((await office.ask(move, { reason: 'A mistake', bidderId: 'other' }, as)).status).toBe(403)
})

test("CUSTOMER11: the job reaches no other seller's item and no stranger, and ends with the job in the sale", async () => {
  const cy = await register('Cy')
  const own = await closeItem(await leadItem(cy))
  const foreign = await closeItem(await leadItem(cy, {}, await office.house.tokenFor('sol', 'seller')))
  const read = async ({ id }: InvoiceBody, { as }: Awaited<ReturnType<typeof hire>>): Promise<number> =>
    (await office.ask(`/invoices/${id}`, undefined, as)).status

  const cashier = await hire('cleo', 'cashier', cy)
  expect(await read(own, cashier)).toBe(200)
  expect(await read(foreign, cashier)).toBe(404)
  expect(await read(own, await hire('dora', 'door', cy))).toBe(404)

  const manager = await hire('max', 'manager')
  await office.send(`${manager.path}/paddles`, { bidderId: cy.id, status: 'approved' }, manager.as)
  expect(await read(own, manager)).toBe(404)

  await office.send(`${cashier.path}/staff/cleo`, { jobs: [] }, { method: 'PUT' })
  expect(await read(own, cashier)).toBe(404)
})

test("CUSTOMER11: the house's items and sales have one seller, whichever operator listed them", async () => {
  const eve = await register('Eve')
  const invoice = await closeItem(await leadItem(eve, {}, await office.house.tokenFor('omar', 'operator')))
  const { as, path } = await hire('cato', 'cashier', eve)

  expect(await office.send(`${path}/checkout?bidderId=${eve.id}`, undefined, as)).toMatchObject({
    buyers: [{ otherDebts: { amounts: [{ amount: 500 }] } }],
  })
  await office.send(`/invoices/${invoice.id}/payments`, { amount: 500, method: 'cash' }, as)
  expect(await office.send(`/invoices/${invoice.id}`)).toMatchObject({ status: 'paid' })
})

test('CUSTOMER11: an independent sale, and the demo, have another seller than the house', async () => {
  const flo = await register('Flo')
  const invoice = await closeItem(await leadItem(flo, {}, await office.house.tokenFor('fay', 'operator')))
  const fred = { token: await office.house.plainTokenFor('fred', 'seller') }
  const path = `/sales/${(await office.send('/sales', { title: 'His own' }, fred)).id}`
  await office.send(`${path}/paddle`, {}, { token: flo.token })
  await office.send(`${path}/staff/hal`, { jobs: ['cashier'] }, { ...fred, method: 'PUT' })
  const helper = { token: await office.house.tokenFor('hal', 'seller') }
  expect((await office.ask(`/invoices/${invoice.id}`, undefined, helper)).status).toBe(404)

  const demo = await closeItem(await leadItem(flo, {}, await office.house.tokenFor(demoSellerId, 'operator')))
  const { as } = await hire('cora', 'cashier', flo)
  expect((await office.ask(`/invoices/${invoice.id}`, undefined, as)).status).toBe(200)
  expect((await office.ask(`/invoices/${demo.id}`, undefined, as)).status).toBe(404)
})

test.each([
  ['operator', 'seller'],
  ['seller', 'seller'],
  ['seller', 'operator'],
])(
  'CUSTOMER11: one id lists a sale as %s and an item as %s, and its cashier reaches both',
  async (saleRole, itemRole) => {
    const subject = `${saleRole}-${itemRole}`
    const lister = { token: await office.house.plainTokenFor(subject, saleRole) }
    const path = `/sales/${(await office.send('/sales', { title: 'A gala' }, lister)).id}`
    await office.send(`${path}/staff/carl`, { jobs: ['cashier'] }, { ...lister, method: 'PUT' })
    const guest = await register('Gus')
    await office.send(`${path}/paddle`, {}, { token: guest.token })
    const { id } = await closeItem(
      await leadItem(guest, {}, await office.house.plainTokenFor(subject, itemRole)),
    )

    const cashier = { token: await office.house.plainTokenFor('carl', 'seller') }
    expect((await office.ask(`/invoices/${id}`, undefined, cashier)).status).toBe(200)
  },
)

test('CUSTOMER12: an item without a fee is listed apart, for its seller and the house, until it is invoiced', async () => {
  const dee = await register('Dee')
  const token = await office.house.tokenFor('sue', 'seller')
  const id = await leadItem(dee, {}, token)
  await office.send(`/auctions/${id}/close`, {})
  const readApart = async (as = {}) =>
    (await office.send<DebtorsBody>('/debtors', undefined, as)).uninvoicedItems

  const listed = [{ bookId: id, personId: dee.id, name: 'Dee', amount: 500 }]
  expect(await readApart()).toMatchObject(listed)
  expect(await readApart({ token })).toMatchObject(listed)
  expect(await readApart({ token: await office.house.tokenFor('tom', 'seller') })).toBeUndefined()
  expect(await office.readAccount(dee.id)).toMatchObject({ balances: [], suggestions: [] })

  await office.send(`/auctions/${id}/invoices`, {})
  expect(await readApart()).toBeUndefined()
  expect(await office.readAccount(dee.id)).toMatchObject({ balances: [{ owed: 500 }] })
})

test('CUSTOMER12: an item with a fee is in both balances from its close, and opening it changes neither', async () => {
  await office.send('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  onTestFinished(async () => void (await office.send('/marketplace/fee', { fee: null })))
  const eve = await register('Eve')
  const id = await leadItem(eve, {}, await office.house.tokenFor('sal', 'seller'))
  await office.send(`/auctions/${id}/close`, {})
  async function readBalances(): Promise<number[]> {
    const { debtors, inCredit } = await office.send<DebtorsBody>('/debtors')
    const rows = [...debtors, ...inCredit].filter(({ personId }) => [eve.id, 'sal'].includes(personId))
    return rows.map(({ balance }) => balance)
  }

  expect(await readBalances()).toEqual([500, -450])
  await office.send(`/auctions/${id}/invoices`)
  expect(await readBalances()).toEqual([500, -450])
})

test('CUSTOMER12: the upgrade finds the items that sold before it, and neither invoices nor mails anybody', async () => {
  const cluster = new MemoryCluster(systemClock)
  const { group, openAccounts } = cluster.state
  group.features = knownFeatures.filter((one) => one !== featureNumberOf('named_acts'))
  delete openAccounts.progress.hasSingleItems
  const house = await TestHouse.openOn(cluster)
  onTestFinished(() => house.close())
  const send = async (path: string, body?: object, token = house.operatorToken) =>
    (await house.ask(path, { token, body })).body

  await send('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const buyer = await house.tokenFor('flo', 'bidder')
  for (const seller of [house.operatorToken, await house.tokenFor('sal', 'seller')]) {
    const { id } = await send(
      '/auctions',
      { title: 'A clock', openingBid: 500, durationMs: 3_600_000 },
      seller,
    )
    await send('/bids', { auctionId: id, amount: 500 }, buyer)
    await send(`/auctions/${id}/close`, {})
  }
  expect(await send('/debtors')).toEqual({ debtors: [], inCredit: [], totals: [] })

  const listBookEvents = async () =>
    (await cluster.read(reads.billingFeed, { groupId: 0 as GroupId, after: 0, limit: 100 })).events
  const before = await listBookEvents()
  group.features = knownFeatures
  await send('/sales', { title: 'Any command continues the index' })
  expect(await send('/debtors')).toMatchObject({
    debtors: [{ personId: 'flo', owed: 500 }],
    inCredit: [{ personId: 'sal', credit: 450 }],
    uninvoicedItems: [{ personId: 'flo', amount: 500 }],
  })
  expect(await listBookEvents()).toEqual(before)
})
