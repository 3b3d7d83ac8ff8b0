import { afterAll, beforeAll, expect, test } from 'vitest'
import type { OrderRecord } from '../../../protocol/operating/export-tables.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { completeOrders } from './order-facts.ts'

let house: Awaited<ReturnType<typeof TestHouse.open>>
beforeAll(async () => {
  house = await TestHouse.open()
})
afterAll(() => house.close())

async function post(path: string, body = {}) {
  const answer = await house.ask(path, { token: house.operatorToken, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

test('an order gets its title, and counts as refunded only once its invoice has given money back', async () => {
  const saleId = String((await post('/sales', { title: 'Clocks', mode: 'live' }))['id'])
  const buyer = (await post('/people', { name: 'Ann', saleId, paddle: 1 }))['id']
  const auction = (await post(`/sales/${saleId}/lots`, { lot: '1', title: 'A clock', openingBid: 100 }))['id']
  await post(`/auctions/${auction}/paper-result`, { paddle: 1, amount: 500 })
  const { invoices } = await house.call(house.operatorToken, 'issueInvoices', { id: saleId, body: {} })
  const invoice = `/invoices/${invoices[0]?.id}`
  await post(`${invoice}/payments`, { amount: 500, method: 'cash' })
  await post(`/purchases/${invoices[0]?.lines[0]?.purchaseId}/void`, { reason: 'Broken' })

  const settledAt = Number.MAX_SAFE_INTEGER
  const order = { auction, buyer, settledAt, status: 'failed', time: 0 } as OrderRecord
  const external = { auction: 'external-1', status: 'paid', title: 'A crate' } as OrderRecord
  expect(await completeOrders(house.cluster, [order, external])).toEqual([
    { ...order, title: 'A clock' },
    external,
  ])

  await post(`${invoice}/refunds`, { amount: 500, method: 'cash' })
  expect(await completeOrders(house.cluster, [order, { ...order, settledAt: 1 }])).toMatchObject([
    { status: 'refunded', refundedAt: settledAt },
    { status: 'failed' },
  ])
})
