/** A site's backend does what the guides show with a token of its own role, and can obtain no more. The server has three groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
const url = 'https://site.invalid/hook'
const received: SiteEvent[] = []
const refusedLotIds = new Set<string>()
const patiently = { timeout: 60_000 }
let house: TestHouse<Cluster>
let backend: string

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  const sitePoster = {
    timeoutMs: 1_000,
    findFault: () => undefined,
    deriveSecret: () => 'secret',
    close: () => undefined,
    async post(_webhook: unknown, _id: string, body: string) {
      const event: SiteEvent = JSON.parse(body).data
      if (event.kind === 'sold' && refusedLotIds.has(event.auctionId)) return 'status 400'
      received.push(event)
      return undefined
    },
  }
  house = await TestHouse.openOn(cluster, { settings: { registrationOpen: false }, sitePoster })
  backend = await issue('shop', 'backend', house.operatorToken)
  await must('/marketplace/webhooks', { url, kinds: ['sold', 'unsold', 'offer_declined', 'offer_expired'] })
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

const ask = (path: string, body?: object, token = backend) => house.ask(path, { token, body })

async function must(path: string, body?: object, token = backend, method?: string): Promise<Json> {
  const response = await house.ask(path, { token, body, ...(method && { method }) })
  expect(response.status, `${path}: ${response.text}`).toBeLessThan(300)
  return response.body
}

async function issue(subject: string, role: string, token = backend): Promise<string> {
  const named = role === 'bidder' && { name: subject }
  return (await must('/tokens', { subject, roles: [role], ...named }, token))['token']
}

/** The last bidder wins. */
async function sell(bidderIds: readonly string[], seller = backend): Promise<string> {
  const { id } = await must(
    '/auctions',
    { title: 'A clock', openingBid: 1_000, durationMs: 3_600_000 },
    seller,
  )
  for (const [at, bidderId] of bidderIds.entries())
    await must(
      '/bids',
      { auctionId: id, amount: 10_000 * (at + 1), kind: 'exact' },
      await issue(bidderId, 'bidder'),
    )
  await must(`/auctions/${id}`, { title: 'A brass clock', reason: 'It is brass' }, backend, 'PATCH')
  await must(`/auctions/${id}/close`, {})
  return id
}

const listEvents = (auctionId: string): SiteEvent[] =>
  received.filter((event) => event.auctionId === auctionId)

const findPurchaseId = async (auctionId: string): Promise<string> =>
  (await must(`/auctions/${auctionId}/purchases`))['purchases'][0].id

test(
  'SELLER7 a backend offers an unpaid lot, and hears of the offers that are declined or expire',
  patiently,
  async () => {
    const auctionId = await sell(['shop:cy', 'shop:ben', 'shop:ada'])
    const replaces = await findPurchaseId(auctionId)
    await must(`/purchases/${replaces}/second-chance`)
    const offer = (bidderId: string, expiresInMs: number) =>
      must(`/auctions/${auctionId}/offers`, { bidderId, price: 9_000, replaces, expiresInMs })

    const declined = await offer('shop:ben', 60_000)
    await must(`/offers/${declined['id']}/answer`, { accept: false }, await issue('shop:ben', 'bidder'))
    const expired = await offer('shop:cy', 60_000)
    for (const groupId of house.cluster.groups)
      await house.cluster.propose(groupId, { type: 'shift_clock', toMs: expired['expiresAt'] + 1 })

    await expect
      .poll(() => listEvents(auctionId), patiently)
      .toMatchObject([
        { kind: 'sold' },
        {
          kind: 'offer_declined',
          offerId: declined['id'],
          bidderId: 'shop:ben',
          price: 9_000,
          currency: 'USD',
        },
        { kind: 'offer_expired', offerId: expired['id'], bidderId: 'shop:cy', price: 9_000, currency: 'USD' },
      ])
  },
)

test(
  'SELLER17 a refused event is listed and delays only its lot, whose later events follow a skip',
  patiently,
  async () => {
    const { id: stuckId } = await must('/auctions', {
      title: 'A lamp',
      openingBid: 1_000,
      durationMs: 3_600_000,
    })
    refusedLotIds.add(stuckId)
    await must('/bids', { auctionId: stuckId, amount: 1_000 }, await issue('shop:ada', 'bidder'))
    await must(`/auctions/${stuckId}/close`, {})
    await must(`/purchases/${await findPurchaseId(stuckId)}/void`, { reason: 'Broken' })
    const readStuck = async (): Promise<Json[]> =>
      (await must('/marketplace/webhooks'))['webhooks'][0].stuck ?? []
    await expect
      .poll(readStuck, patiently)
      .toMatchObject([{ kind: 'sold', saleId: stuckId, lastError: 'status 400' }])

    const otherId = await sell(['shop:ben'])
    await expect.poll(() => listEvents(otherId), patiently).toHaveLength(1)
    expect(listEvents(stuckId)).toEqual([])
    const readAge = async () =>
      /^martillo_site_webhook_oldest_event_seconds (.+)$/m.exec(
        (await ask('/metrics', undefined, house.operatorToken)).text,
      )?.[1]
    expect(await readAge()).toBeDefined()

    expect((await ask('/marketplace/webhooks', { url, skip: 'unknown' })).status).toBe(404)
    await must(
      '/marketplace/webhooks',
      { url, skip: (await readStuck())[0]?.['eventId'] },
      house.operatorToken,
    )
    await expect
      .poll(() => listEvents(stuckId), patiently)
      .toMatchObject([{ kind: 'unsold', reason: 'undone' }])
    await expect.poll(readAge, patiently).toBe('0')
    expect(await readStuck()).toEqual([])
  },
)

test('PERMIT15 a backend takes a fee, records a payment, pays the seller and gives money back', async () => {
  await must('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  await must('/marketplace/sellers', { subject: 'shop:sam', name: 'Sam' })
  const auctionId = await sell(['shop:ada'], await issue('shop:sam', 'seller'))
  const [invoice] = (await must(`/auctions/${auctionId}/invoices`))['invoices']
  await must(`/invoices/${invoice.id}/payments`, {
    amount: invoice.total,
    method: 'transfer',
    reference: 'order-1',
  })

  const statements = `/sales/${auctionId}/statements`
  expect((await must(statements))['statements']).toMatchObject([{ consignorId: 'shop:sam', balance: 9_000 }])
  expect((await must('/people/shop:sam/account'))['balances']).toMatchObject([{ credit: 9_000 }])
  await must(`${statements}/shop:sam/payouts`, { amount: 9_000, method: 'transfer', reference: 'payout-1' })

  await must(`/purchases/${await findPurchaseId(auctionId)}/void`, { reason: 'Returned' })
  await must(`/invoices/${invoice.id}/refunds`, {
    amount: invoice.total,
    method: 'transfer',
    reason: 'Returned',
  })
  expect((await must('/marketplace/events'))['events']).toContainEqual(
    expect.objectContaining({ kind: 'refund_recorded' }),
  )
})

test('PERMIT15 a backend sets off what a seller owes against their proceeds', async () => {
  const soldId = await sell(['shop:ada'], await issue('shop:tia', 'seller'))
  const [invoice] = (await must(`/auctions/${soldId}/invoices`))['invoices']
  await must(`/invoices/${invoice.id}/payments`, { amount: invoice.total, method: 'transfer' })
  await must(`/auctions/${await sell(['shop:tia'])}/invoices`)

  await must('/people/shop:tia/account/set-offs', { currency: 'USD' })
  expect((await must('/people/shop:tia/account'))['balances']).toMatchObject([{ owed: 1_000, credit: 0 }])
})

test('PERMIT15 a backend blocks, signs out and erases a user', async () => {
  const token = await issue('shop:una', 'bidder')
  await must('/blocks', { bidderId: 'shop:una' })
  await must('/tokens/revoke', { subject: 'shop:una' })
  expect((await ask('/buyers/shop:una', undefined, token)).status).toBe(401)
  await must('/buyers/shop:una', undefined, backend, 'DELETE')
  expect((await ask('/buyers/shop:una', undefined, house.operatorToken)).status).toBe(404)
})

test('PERMIT16 a backend gets no other role, no id of the house and no trust', async () => {
  await issue('other-shop', 'backend', house.operatorToken)
  const { id: staffId } = await must('/staff', { name: 'Carla', role: 'seller' }, house.operatorToken)
  await issue('books', 'bookkeeper', house.operatorToken)
  await issue('audit', 'auditor', house.operatorToken)
  await must('/tokens', { subject: 'alice', name: 'Alice', roles: ['operator'] }, house.operatorToken)
  const staffIds = ['operator', 'shop', 'other-shop', staffId, 'books', 'audit', 'alice']
  const refused: [string, object][] = [
    ['/backups', {}],
    ...['operator', 'auditor', 'bookkeeper', 'reader', 'backend'].map((role): [string, object] => [
      '/tokens',
      { subject: 'shop:eve', roles: ['bidder', role] },
    ]),
    ...staffIds.flatMap((subject): [string, object][] => [
      ['/tokens', { subject, roles: ['seller'], houseId: true }],
      ['/tokens/revoke', { subject }],
      ['/blocks', { bidderId: subject }],
      ['/blocks', { bidderId: subject, blocked: false }],
      ['/marketplace/sellers', { subject, name: 'Eve' }],
    ]),
    ['/tokens/revoke', {}],
    ['/marketplace/sellers', { subject: 'shop:eve', name: 'Eve', vouched: true }],
  ]
  for (const [path, body] of refused)
    expect((await ask(path, body)).status, `${path} ${JSON.stringify(body)}`).toBe(403)
  for (const id of staffIds)
    expect((await house.ask(`/buyers/${id}`, { token: backend, method: 'DELETE' })).status, id).toBe(403)

  // An operator renews a bookkeeper's token as before, without `houseId`.
  await issue('books', 'bookkeeper', house.operatorToken)
})

test('PERMIT16 a seller’s token from a backend has no powers of staff, also after a renewal or on a second device', async () => {
  const operator = house.operatorToken
  await must('/marketplace/sellers', { subject: 'saleroom', name: 'A saleroom', vouched: true }, operator)
  const { id: houseSaleId } = await must('/sales', { title: 'The house’s' }, operator)
  await must(`/sales/${houseSaleId}/staff/saleroom`, { jobs: ['manager'] }, operator, 'PUT')
  const vouched = await issue('saleroom', 'seller', operator)
  const { id: ownSaleId } = await must('/sales', { title: 'Their own' }, vouched)
  const listPermissions = async (saleId: string, token: string): Promise<string[]> =>
    (await must(`/sales/${saleId}`, undefined, token))['permissions'] ?? []
  expect(await listPermissions(ownSaleId, vouched)).toContain('bids.enter')
  expect(await listPermissions(houseSaleId, vouched)).toContain('bids.enter')

  const issued = await issue('saleroom', 'seller')
  const renewed = (await must('/tokens/renew', {}, issued))['token']
  const { code } = await must('/sign-in/device-links', {}, issued)
  const copied = String((await house.ask('/sign-in/redeem', { body: { code } })).body['token'])
  for (const token of [issued, renewed, copied]) {
    expect(await listPermissions(ownSaleId, token)).toContain('lots.edit')
    expect(await listPermissions(ownSaleId, token)).not.toContain('bids.enter')
    expect(await listPermissions(houseSaleId, token)).toEqual([])
  }
})

test('PERMIT16 revoking a backend ends the tokens that it issued', async () => {
  const leaked = await issue('leaky', 'backend', house.operatorToken)
  const user = await issue('shop:vic', 'bidder', leaked)
  const revoked = await must('/tokens/revoke', { subject: 'leaky' }, house.operatorToken)
  expect(revoked['siteWebhooks']).toMatchObject([{ url }])
  for (const token of [leaked, user]) expect((await ask('/tokens/renew', {}, token)).status).toBe(401)
})

test('SELLER17 the readiness check fails once an event has waited ten minutes', patiently, async () => {
  const readCheck = async (): Promise<Json> =>
    (await must('/house/readiness', undefined, house.operatorToken))['checks'].find(
      ({ name }: Json) => name === 'site webhooks',
    )
  expect(await readCheck()).toMatchObject({ state: 'well' })

  const { id } = await must('/auctions', { title: 'A vase', openingBid: 1_000, durationMs: 3_600_000 })
  refusedLotIds.add(id)
  await must('/bids', { auctionId: id, amount: 1_000 }, await issue('shop:ada', 'bidder'))
  await must(`/auctions/${id}/close`, {})
  const { auctionTime } = await must('/house/readiness', undefined, house.operatorToken)
  await must('/house/clock', { to: auctionTime + 660_000 }, house.operatorToken)
  await expect.poll(readCheck, patiently).toMatchObject({ state: 'fault', code: 'site_webhooks_late' })
})
