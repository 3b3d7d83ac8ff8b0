import { afterAll, beforeAll, expect, expectTypeOf, test } from 'vitest'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { salePermissions } from '../../../protocol/permissions.ts'
import { findInvoice, type Reader, readInvoices } from '../../office/billing/invoice-reader.ts'
import { type Principal, theServer } from '../access/policy.ts'
import { AccessServer } from './testing/access-server.ts'
import { Scene } from './testing/scene.ts'

const server = new AccessServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

test('PERMIT1 an operation without a resource, a permission or an audit does not compile', () => {
  expectTypeOf<Omit<Operation, 'resource'>>().not.toExtend<Operation>()
  expectTypeOf<Omit<Operation, 'permission'>>().not.toExtend<Operation>()
  expectTypeOf<Omit<Operation, 'audit'>>().not.toExtend<Operation>()
})

test('PERMIT2 a bid has no resource to load', () => {
  const { buyNow, commitBid, placeBid, placeOrder, revealBid } = operations
  for (const operation of [placeBid, buyNow, commitBid, revealBid, placeOrder])
    expect(operation).toMatchObject({ resource: 'none', audit: 'none' })
})

test('PERMIT3 the server sees every invoice, and a reader without an identity sees none', async () => {
  const id = await new Scene(server).invoice()
  const as = (identity: Principal): Reader => ({ cluster: server.cluster, identity })
  const found = await findInvoice(as(theServer), id)
  if (found === undefined) throw new Error('the server must see the invoice')
  expect((await readInvoices(as(theServer), found.book)).invoices).toMatchObject([{ id }])
  expect(await findInvoice(as(undefined), id)).toBeUndefined()
  expect(await readInvoices(as(undefined), found.book)).toEqual({ invoices: [] })
})

test('PERMIT4 a payment is audited once, also when it is retried, and a refused one never', async () => {
  const id = await new Scene(server).invoice()
  const pay = async (amount: number, key: string): Promise<number> =>
    (await server.send('seller', 'POST', `/invoices/${id}/payments`, { amount, method: 'cash' }, key)).status
  server.cluster.applied.length = 0
  expect([await pay(100, 'one'), await pay(100, 'one'), await pay(1_000_000, 'two')]).toEqual([201, 201, 409])
  expect(server.cluster.applied.filter(({ type }) => type === 'note_act')).toMatchObject([
    { act: 'record_payment', actor: 'seller', object: id },
  ])
})

test('PERMIT9 every change that only staff can make in a sale is audited', () => {
  const unaudited = Object.entries<Operation>(operations).filter(
    ([, { allowsOwn, audit, method, permission }]) =>
      method !== 'GET' && permission in salePermissions && !allowsOwn && audit === 'none',
  )
  expect(unaudited.map(([id]) => id)).toEqual([])
})
