import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, expectTypeOf, test } from 'vitest'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { salePermissions } from '../../../protocol/http/permissions.ts'
import { type Effects, plain } from '../../../protocol/operations/effects.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { findInvoice, type Reader, readInvoices } from '../../office/billing/invoice-reader.ts'
import { type Principal, theServer } from '../access/policy.ts'
import { createEnginePolicy } from '../access/rules.ts'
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

test('PERMIT1 an operation that leaves out an effect or the scope of a link does not compile', () => {
  expectTypeOf<Omit<typeof operations.showSale, 'link'>>().not.toExtend<Operation>()
  expectTypeOf<Omit<typeof operations.placeBid, 'link'>>().not.toExtend<Operation>()
  expectTypeOf<Omit<Effects, 'concerns'>>().not.toExtend<Effects>()
  expectTypeOf<Omit<Effects, 'amounts'>>().not.toExtend<Effects>()
  expectTypeOf<Omit<Effects, 'voids'>>().not.toExtend<Effects>()
  expectTypeOf<Effects & { by: 'dispatcher' }>().not.toExtend<Operation['audit']>()
})

const all = Object.entries<Operation>(operations)
const listBodyFields = ({ body }: Operation): string[] => Object.keys(body ? httpBodies[body].shape : {})

test('PERMIT1 every field that an operation names in its effects exists', () => {
  const missing = all.flatMap(([id, operation]) => {
    const { answer, audit, link, path } = operation
    const { concerns, home, record } = audit === 'none' ? plain : audit
    const known = [
      ...Array.from(path.matchAll(/:(\w+)/g), ([, name]) => `path.${name}`),
      ...listBodyFields(operation).map((name) => `body.${name}`),
      ...Object.keys(Object(answer).shape ?? {}).map((name) => `response.${name}`),
    ]
    return [...concerns, home, record, link]
      .filter((name) => name?.includes('.') && !known.includes(name))
      .map((name) => `${id} ${name}`)
  })
  expect(missing).toEqual([])
})

test('PERMIT1 only the policy refuses a caller', () => {
  const server = new URL('../..', import.meta.url)
  const refusing = readdirSync(server, { recursive: true, encoding: 'utf8' }).filter(
    (file) =>
      file.endsWith('.ts') &&
      !/(\.test|policy)\.ts$|^engine.(access|http)/.test(file) &&
      /problemAnswer\(\s*'(role_missing|not_the_seller)'|refuse(Role|Staff)\(/.test(
        readFileSync(new URL(file, server), 'utf8'),
      ),
  )
  expect(refusing).toEqual([])
})

test('PERMIT8 every operation that could probe the reserve of a lot has a rule', () => {
  const probing = all.filter(([, operation]) => {
    const fields = listBodyFields(operation)
    const namesPrice = fields.includes('belowReserve') && fields.includes('amount')
    const changesTerms = fields.some((name) => /^(reserve|buyNow|format|section|openingBid)/.test(name))
    return operation.path.startsWith('/auctions/:id') && (namesPrice || changesTerms)
  })
  expect(
    createEnginePolicy({ isFromOperator: () => false }, { recheck: (check) => check }).rules,
  ).toMatchObject(Object.fromEntries(probing.map(([id]) => [id, expect.any(Function)])))
  expect(probing.length).toBeGreaterThan(2)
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
