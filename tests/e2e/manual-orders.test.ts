/** Orders whose steps have no provider, and the cases in which those steps are simulated. */

import { chmodSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { extractText } from 'unpdf'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { listAllInvoices } from '../../clients/core/billing/invoices.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { houseHttp } from '../support/bidder.ts'
import { unpackScene } from '../support/kept-scenes.ts'
import {
  call,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'
import { vouchFor } from '../support/vouch.ts'

const patience = { timeout: 60_000 }

function newFolder(): string {
  const folder = temporaryFolder()
  // The database server may run as another user.
  chmodSync(folder, 0o755)
  onTestFinished(() => removeFolder(folder))
  return folder
}

async function start(dataDir: string, more: { env?: NodeJS.ProcessEnv } = {}): Promise<House> {
  const house = await startHouse({ dataDir, args: ['--after-sale'], ...more })
  onTestFinished(async () => void (await house.stop()))
  return house
}

/** Resolves with the id of the order. */
async function sell(house: House, buyerToken: string, sellerToken = house.operatorToken()): Promise<string> {
  const seller = houseHttp(house.url, sellerToken)
  const buyer = houseHttp(house.url, buyerToken)
  const { id: auction } = await seller.createAuction({
    title: 'A clock',
    openingBid: 100,
    buyNow: 500,
    durationMs: 600_000,
  })
  await apiOf(buyer).buyNow({ id: auction })
  const list = async () => (await buyer.saleOrders({ auction })).orders
  await expect.poll(list, patience).toHaveLength(1)
  return (await list())[0]?.id as string
}

const run = async (house: House, ...args: string[]): Promise<string> =>
  succeeded(await martillo([...args, '--url', house.url, '--data', house.dataDir])).stdout

test.skipIf(!hasPostgres)(
  'AFTER30 AFTER32 staff mark the steps that have no provider, and a provider gets the address',
  async () => {
    const dataDir = newFolder()
    let house = await start(dataDir)
    let operator = houseHttp(house.url, house.operatorToken())
    const issue = async (subject: string) =>
      (await operator.issueToken({ subject: subject as SubjectId, roles: ['seller'] })).token
    await vouchFor(operator, 'sara')
    const sara = await issue('sara')
    const otherSeller = await issue('sam')
    const ada = await operator.registerBuyer({
      name: 'Ada',
      interests: [],
      postalAddress: '1 Main St\nLondon',
    })
    const bob = await operator.registerBuyer({ name: 'Bob', interests: [] })
    const sent = await sell(house, ada.token)
    const lost = await sell(house, bob.token, sara)
    const unpaid = await sell(house, bob.token)
    const later = await sell(house, ada.token)
    const mark = (id: string, token: string, body: object) =>
      call(house.url, 'POST', `/after-sale/orders/${id}/mark`, { token, body })

    const books = new Map<string, { auctionId: string }>()
    for (const id of [sent, lost]) books.set(id, { auctionId: (await operator.saleOrder(id)).auctionId })
    for (const { auctionId } of books.values()) await apiOf(operator).issueAuctionInvoices({ id: auctionId })

    const waiting = await operator.saleOrder(sent)
    expect(waiting).toMatchObject({
      state: 'created',
      waitsForStaff: true,
      delivery: { method: 'shipping', name: 'Ada', address: '1 Main St\nLondon' },
    })
    expect(JSON.stringify(waiting)).not.toContain('simulated')
    expect((await operator.saleOrder(lost)).delivery).toEqual({ method: 'pick-up', name: 'Bob' })
    expect((await mark(lost, bob.token, { status: 'paid' })).status).toBe(403)
    expect((await mark(lost, otherSeller, { status: 'paid' })).status).toBe(404)
    expect((await mark(lost, sara, { status: 'shipped' })).status).toBe(400)
    expect(await mark(lost, sara, { status: 'delivered' })).toMatchObject({
      status: 409,
      body: { detail: 'the order is waiting to be paid' },
    })

    expect(await run(house, 'after-sale', 'mark', sent, 'paid', '--method', 'cash')).toContain(
      '1 Main St, London',
    )
    // The second mark is a repeat.
    for (const status of ['paid', 'packed'] as const)
      await apiOf(operator).markOrder({ id: sent, body: { status } })
    await apiOf(operator).markOrder({ id: sent, body: { status: 'delivered', trackingNumber: 'MX-1' } })
    await expect
      .poll(() => operator.saleOrder(sent), patience)
      .toMatchObject({
        state: 'delivered',
        trackingNumber: 'MX-1',
        providers: { payment: 'staff', packing: 'staff', delivery: 'staff' },
      })

    for (const status of ['paid', 'packed', 'failed', 'returned', 'refunded'])
      await expect
        .poll(async () => (await mark(lost, sara, { status, reason: 'lost' })).status, patience)
        .toBe(200)
    await expect
      .poll(() => operator.saleOrder(lost), patience)
      .toMatchObject({ state: 'cancelled', reason: 'lost' })
    expect((await mark(unpaid, house.operatorToken(), { status: 'failed', step: 'packing' })).status).toBe(
      409,
    )
    await apiOf(operator).markOrder({ id: unpaid, body: { status: 'failed', step: 'payment' } })
    await expect.poll(async () => (await operator.saleOrder(unpaid)).state, patience).toBe('cancelled')
    for (const [id, money] of [
      [sent, { paid: 500, refunded: 0, balance: 0, payments: [{ provider: 'staff', method: 'cash' }] }],
      [lost, { paid: 500, refunded: 500, balance: 0 }],
    ] as const)
      await expect
        .poll(() => listAllInvoices(operator, books.get(id) as { auctionId: string }), patience)
        .toMatchObject([money])
    expect(await apiOf(operator).listParkedOrders()).toEqual({ parked: [] })

    // The audit trail has each payment and refund once, and no amount for a repeat or another mark.
    const { events } = await operator.stream('house', { limit: 1_000 })
    const listMarkedAmounts = (id: string) =>
      events.flatMap(({ event }) =>
        event.type === 'act_done' && event.act === 'mark_order' && event.object === id
          ? (event.amounts ?? [])
          : [],
      )
    const paid = { name: 'paid', before: 0, after: 500 }
    expect(listMarkedAmounts(sent)).toEqual([paid])
    expect(listMarkedAmounts(lost)).toEqual([paid, { name: 'refunded', before: 0, after: 500 }])

    // It says who failed the order and why, and that nobody voided its purchase by hand.
    const acts = events.flatMap(({ event }) => (event.type === 'act_done' ? event : []))
    expect(acts).toContainEqual(
      expect.objectContaining({ object: lost, fields: ['failed'], actor: 'sara', reason: 'lost' }),
    )
    const voided = acts.find(({ act }) => act === 'cancel_purchase')
    expect(voided).toMatchObject({ role: 'house', reason: 'Automatic: the order could not be delivered' })
    expect(voided).not.toHaveProperty('actor')

    // The receipt has the payment and its refund, and not the order's id, under which the books know both.
    const [invoice] = await listAllInvoices(operator, books.get(lost) as { auctionId: string })
    const receipt = await fetch(`${house.url}/invoices/${invoice?.id}/receipt`, {
      headers: { authorization: `Bearer ${bob.token}` },
    })
    const { text } = await extractText(new Uint8Array(await receipt.arrayBuffer()), { mergePages: true })
    expect(text).toContain('Refund')
    expect(text).not.toContain(lost)

    // A warehouse that is connected later gets the orders that were waiting for staff.
    await apiOf(operator).markOrder({ id: later, body: { status: 'paid' } })
    await house.stop()
    const requests: unknown[] = []
    const warehouse = createServer(async (request, response) => {
      requests.push(await json(request))
      response.writeHead(202).end()
    })
    await new Promise<void>((resolve) => warehouse.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void warehouse.close())
    house = await start(dataDir, {
      env: { MARTILLO_DISTRIBUTION_URL: `http://127.0.0.1:${(warehouse.address() as AddressInfo).port}` },
    })
    operator = houseHttp(house.url, house.operatorToken())
    await expect
      .poll(() => requests[0], patience)
      .toMatchObject({ want: 'preparing', orderId: later, delivery: waiting.delivery })
    expect(await mark(later, house.operatorToken(), { status: 'packed' })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('a provider handles the packing') },
    })
  },
)

test.skipIf(!hasPostgres)(
  'AFTER31 a data folder of 0.3.0 stops simulating, and its simulated order can be undone',
  async () => {
    // That release has simulated the payment and the delivery of one order.
    const { dataDir, env, facts } = unpackScene('0.3.0', 'simulated-order', newFolder())
    const { orderId: old, token } = facts
    const house = await start(dataDir, { env })
    const read = (id: string) => houseHttp(house.url, house.operatorToken()).saleOrder(id)

    const providers = { payment: 'simulated', packing: 'simulated', delivery: 'simulated' }
    const simulated = { state: 'delivered', simulated: true, providers }
    expect(await read(await sell(house, token))).toMatchObject({ state: 'created', waitsForStaff: true })
    expect(await read(old)).toMatchObject(simulated)

    await expect
      .poll(() => run(house, 'doctor'), patience)
      .toMatch(/^warn +simulation +A clock .* payment of \$5.00 and delivery/m)
    await run(house, 'after-sale', 'undo-simulation')
    await expect.poll(() => read(old), patience).toMatchObject({ state: 'cancelled' })
  },
)
