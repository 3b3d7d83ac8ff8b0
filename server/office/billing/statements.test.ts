import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { nodePrimitives, sha256 } from '../../../lib/runtime/signatures.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { readPolicy } from '../../../protocol/ledger/checkpoint.ts'
import type { StatementProof } from '../../../protocol/ledger/statement.ts'
import { verifyText } from '../../../protocol/ledger/verify.ts'
import type { StatementBody, StatementsBody } from '../../../protocol/office/billing/consignors.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'martillo-statements-'))
let cluster: Cluster
let house: TestHouse<Cluster>
let sellers = 0

async function open(): Promise<void> {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsPerSecond: 10_000, requestsBurst: 10_000 } })
}

async function close(): Promise<void> {
  await house.close()
  await cluster.close()
}

beforeAll(open)
afterAll(async () => {
  await close()
  rmSync(dataDir, { recursive: true, force: true })
})

const flat = (percent: number) => ({ bands: [{ from: 0, basisPoints: percent * 100 }] })

/** A seller of their own, with a sale in a group that does not hold the register's original. */
async function openSale(terms: object = {}) {
  const token = await house.tokenFor(`seller-${sellers++}`, 'seller')
  const send = (method: string, path: string, body?: object, key?: string) =>
    house.ask(path, { method, token, body, ...(key && { key }) })
  const must = async (method: string, path: string, body?: object) => {
    const answer = await send(method, path, body)
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  let saleId: string
  do saleId = String((await must('POST', '/sales', { title: 'Clocks', ...terms }))['id'])
  while (cluster.groupOf(saleId as AuctionId) === cluster.groups[0])
  const path = `/sales/${saleId}`
  const bidder = await house.tokenFor('bea', 'bidder')
  const addLot = (lot: string, consignor: string, openingBid = 1_000) =>
    must('POST', `${path}/lots`, {
      lot,
      title: `Clock ${lot}`,
      openingBid,
      durationMs: 600_000,
      private: { consignor },
    })
  const hammer = async (lot: string, amount?: number, token = bidder) => {
    if (amount !== undefined) {
      await house.ask(`${path}/paddle`, { token, body: {} })
      const bid = await house.ask('/bids', { token, body: { auctionId: `${saleId}:${lot}`, amount } })
      expect(bid.status, bid.text).toBeLessThan(300)
    }
    await must('POST', `/auctions/${saleId}:${lot}/close`, {})
  }
  return {
    saleId,
    path,
    send,
    must,
    addLot,
    hammer,
    bidder,
    enter: async (name: string, more: object = {}) =>
      String((await must('POST', '/consignors', { name, commission: flat(10), ...more }))['id']),
    async sell(lot: string, consignor: string, price: number, token = bidder) {
      await addLot(lot, consignor, price)
      await hammer(lot, price, token)
    },
    list: async () => (await must('GET', `${path}/statements`)) as unknown as StatementsBody,
    show: async (id: string) => (await must('GET', `${path}/statements/${id}`)) as unknown as StatementBody,
  }
}

describe('consignors', () => {
  test('CONSIGN9 a lot keeps its consignor in a move and a copy, after her code has gone to another', async () => {
    const { addLot, enter, hammer, must, path, saleId } = await openSale()
    const mary = await enter('Mary Brown', { code: 'MB' })
    for (const lot of ['1', '2']) await addLot(lot, 'MB')
    await hammer('1')
    await must('PATCH', `/consignors/${mary}`, { code: 'MBR', lotsFollow: true })
    await enter('Mark Black', { code: 'MB' })

    const to = String((await must('POST', '/sales', { title: 'Next' }))['id'])
    await must('POST', `${path}/unsold/move`, { to, lots: ['1'] })
    const copy = String((await must('POST', `${path}/copy`, { title: 'Copy', lots: 'all' }))['id'])

    for (const id of [`${saleId}:2`, `${to}:1`, `${copy}:2`])
      expect(await must('GET', `/auctions/${id}/terms`), id).toMatchObject({
        private: { consignor: 'MBR' },
      })
    expect(await must('GET', `/sales/${to}/statements`)).toMatchObject({
      statements: [{ consignorId: mary }],
    })
  })

  test('CONSIGN12 a new code lists the lots that use the old one, and only the chosen lots follow', async () => {
    const { addLot, enter, must, saleId, sell, send } = await openSale()
    const eve = await enter('Eve Stone', { code: '21' })
    await sell('2', '21', 1_000)
    await addLot('10', '21')
    await addLot('11', 'Eve Stone')
    const change = (body: object) => send('PATCH', `/consignors/${eve}`, { code: '12', ...body })
    const readText = async (lot: string) => (await must('GET', `/auctions/${saleId}:${lot}/terms`))['private']

    expect((await change({})).body).toMatchObject({
      status: 409,
      code: 'consignor_has_lots',
      lots: [
        { auctionId: `${saleId}:2`, lot: '2', saleTitle: 'Clocks', text: '21', isSold: true },
        { auctionId: `${saleId}:10`, isSold: false },
      ],
    })
    expect((await change({ lotsFollow: ['2'] })).status).toBe(400)
    expect((await must('GET', '/consignors'))['consignors']).toMatchObject([{ code: '21' }])

    for (const attempt of ['first', 'retry'])
      expect((await change({ lotsFollow: [`${saleId}:2`] })).status, attempt).toBe(200)
    const dan = await enter('Dan Wood', { code: '21' })
    expect(await Promise.all(['2', '10', '11'].map(readText))).toEqual(
      ['12', '21', 'Eve Stone'].map((consignor) => ({ consignor })),
    )
    expect((await must('GET', `/sales/${saleId}/statements`))['statements']).toMatchObject([
      { consignorId: dan, lots: [{ lot: '10' }] },
      { consignorId: eve, due: 900, lots: [{ lot: '2' }, { lot: '11' }] },
    ])
  })

  test("CONSIGN12 two consignors who had each other's codes swap them after the hammer", async () => {
    const { enter, list, must, sell, send } = await openSale()
    const eve = await enter('Eve Stone', { code: '21' })
    const dan = await enter('Dan Wood', { code: '12', commission: flat(20) })
    await sell('1', '21', 100_000)
    await sell('2', '12', 1_000)

    expect((await send('PATCH', `/consignors/${eve}`, { code: '12' })).body).toMatchObject({
      code: 'consignor_exists',
    })
    await must('PATCH', `/consignors/${dan}`, { code: '', lotsFollow: false })
    await must('PATCH', `/consignors/${eve}`, { code: '12', lotsFollow: false })
    await must('PATCH', `/consignors/${dan}`, { code: '21' })

    expect(await list()).toMatchObject({
      statements: [
        { consignorId: dan, due: 80_000 },
        { consignorId: eve, due: 900 },
      ],
      unmatched: [],
    })
  })

  test('CONSIGN12 a lot that does not follow a new name is not found by the former one', async () => {
    const { enter, list, must, sell, send } = await openSale()
    const ann = await enter('Ann Lee')
    await sell('1', 'Ann Lee', 1_000)
    const change = { name: 'Ann Leigh', lotsFollow: false }

    expect((await send('PATCH', `/consignors/${ann}`, { ...change, phone: 'none' })).status).toBe(400)
    expect(await list()).toMatchObject({ statements: [{ name: 'Ann Lee', due: 900 }] })

    await must('PATCH', `/consignors/${ann}`, change)
    expect((await list()).unmatched).toEqual([{ text: 'Ann Lee', lots: ['1'] }])
  })

  test("CONSIGN11 a seller who guessed a code of the house does not learn the consignor's name", async () => {
    const { addLot, must, saleId } = await openSale()
    const token = house.operatorToken
    const entered = { name: 'Lady Secret', code: 'LS', commission: flat(10) }
    const { id } = (await house.ask('/consignors', { token, body: entered })).body
    await addLot('1', 'LS')

    const body = { code: '', lotsFollow: true }
    expect((await house.ask(`/consignors/${id}`, { method: 'PATCH', token, body })).status).toBe(200)
    expect((await must('GET', `/auctions/${saleId}:1/terms`))['private']).toEqual({ consignor: 'LS' })
  })

  test('CONSIGN1 a retry enters one consignor, a namesake needs a code, and sellers see only their own', async () => {
    const { enter, must, send } = await openSale()
    const ann = { name: 'Ann Lee', email: 'ann@example.org', code: 'AL', commission: flat(15) }
    const first = await send('POST', '/consignors', ann, 'key-1')
    expect(first).toMatchObject({ status: 201, body: ann })
    expect((await send('POST', '/consignors', ann, 'key-1')).body).toEqual(first.body)
    for (const clash of [{ name: 'LEE, Ann' }, { name: 'Bo', code: 'al' }])
      expect(await send('POST', '/consignors', { ...clash, commission: flat(5) })).toMatchObject({
        status: 409,
        body: { code: 'consignor_exists' },
      })
    await enter('Ann Lee', { code: 'AL2' })
    expect((await must('GET', '/consignors'))['consignors']).toHaveLength(2)
    expect((await house.ask('/people?q=lee', { token: house.operatorToken })).body['people']).toHaveLength(2)
    const falling = { bands: [{ from: 5, basisPoints: 1 }] }
    expect((await send('POST', '/consignors', { name: 'Cy', commission: falling })).status).toBe(400)

    const other = await openSale()
    expect(await other.must('GET', '/consignors')).toEqual({ consignors: [] })
    expect((await other.send('PATCH', `/consignors/${first.body['id']}`, { code: 'X' })).status).toBe(404)
    await other.sell('1', 'Ann Lee', 1_000)
    expect(await other.list()).toMatchObject({
      statements: [],
      unmatched: [{ text: 'Ann Lee', lots: ['1'] }],
    })
  })

  test('CONSIGN2 a lot finds its consignor by name or code, in a draft, after a renaming and after the hammer', async () => {
    const { addLot, enter, hammer, list, must, path, saleId, show } = await openSale({ draft: true })
    const jose = await enter('José García', { code: 'JG' })
    for (const [at, text] of ['GARCIA, Jose', 'jg', 'Bo Li', 'Bo Li'].entries())
      await addLot(String(at + 1), text)
    expect(await list()).toMatchObject({
      statements: [
        { consignorId: jose, lots: [{ lot: '1', status: 'unsold', isPending: true }, { lot: '2' }] },
      ],
      unmatched: [{ text: 'Bo Li', lots: ['3', '4'] }],
      openLots: 4,
    })
    await must('PATCH', `/consignors/${jose}`, { name: 'José García Ruiz', lotsFollow: true })
    await must('POST', `${path}/publish`, {})
    for (const lot of ['1', '2', '3']) await hammer(lot, 1_000)
    await hammer('4')

    const bo = await enter('Bo Li', { commission: flat(20) })
    expect((await must('GET', `${path}/purchases`))['purchases']).toMatchObject([
      {},
      {},
      { consignorId: bo, commission: 200 },
    ])
    expect(await show(bo)).toMatchObject({
      sold: 1_000,
      commission: 200,
      lots: [{ status: 'sold' }, { status: 'unsold' }],
    })
    await must('PATCH', `/auctions/${saleId}:2`, { private: { consignor: 'Bo Li' } })
    expect(await show(jose)).toMatchObject({ name: 'José García Ruiz', sold: 1_000, commission: 100 })
    expect(await show(bo)).toMatchObject({ sold: 2_000, commission: 400 })
    await must('PATCH', `/auctions/${saleId}:2`, { private: {} })
    expect(await show(bo)).toMatchObject({ sold: 1_000, commission: 200 })

    await enter('Bo Li', { code: 'BL2' })
    await addLot('9', 'Bo Li')
    expect(await list()).toMatchObject({ unmatched: [{ text: 'Bo Li', lots: ['9'], isAmbiguous: true }] })
    expect(await show(bo)).toMatchObject({ sold: 1_000 })
  })

  test('CONSIGN3 the hammer fixes the commission, by bands and with a minimum, until staff reprice the sale', async () => {
    const { enter, must, saleId, sell, show } = await openSale()
    const bands = [
      { from: 0, basisPoints: 1_500 },
      { from: 100_000, basisPoints: 1_000 },
    ]
    const ann = await enter('Ann', { commission: { bands, minimum: 500 } })
    for (const [at, price] of [300, 2_000, 10_010, 250_000].entries())
      await sell(String(at + 1), 'Ann', price)
    const commissions = async () => (await show(ann)).lots.map(({ commission }) => commission)
    await must('PATCH', `/consignors/${ann}`, { commission: flat(1) })
    expect(await commissions()).toEqual([300, 500, 1_502, 30_000])
    await must('PATCH', `/consignors/${ann}`, { repriceSaleId: saleId })
    expect(await commissions()).toEqual([3, 20, 100, 2_500])
  })

  test("a consignor's data is exported, and after their erasure the statement keeps only its amounts", async () => {
    const { enter, list, must, saleId, sell } = await openSale()
    const ann = await enter('Ann Quill', { email: 'quill@example.org', code: 'AQ' })
    await sell('1', 'AQ', 1_000)
    const exported = await house.ask(`/buyers/${ann}/export`, { token: house.operatorToken })
    expect(exported.body['consignor']).toMatchObject({ code: 'AQ', statements: [{ due: 900 }] })
    await must('POST', `/sales/${saleId}/statements/${ann}/payouts`, { amount: 900, method: 'cash' })
    await house.ask(`/buyers/${ann}`, { method: 'DELETE', token: house.operatorToken })
    expect(await must('GET', '/consignors')).toEqual({ consignors: [] })
    const after = await list()
    expect(after.statements).toMatchObject([{ name: '', due: 900 }])
    expect(JSON.stringify(after)).not.toMatch(/quill/i)
  })
})

describe('statements', () => {
  test('CONSIGN4 expenses reduce what is due, and only staff and the consignor read a statement', async () => {
    const { bidder, enter, must, path, saleId, sell, send, show } = await openSale()
    const ann = await enter('Ann')
    const own = `${path}/statements/${ann}`
    for (const _ of [1, 2])
      await send('POST', `${own}/expenses`, { description: 'Transport', amount: 150 }, 'van')
    expect(await show(ann)).toMatchObject({ expenseTotal: 150, due: -150 })
    await sell('1', 'Ann', 1_000)
    const { expenses, ...totals } = await show(ann)
    expect(totals).toMatchObject({ sold: 1_000, commission: 100, due: 750, balance: 750 })
    expect(await must('DELETE', `${own}/expenses/${expenses[0]?.id}`)).toMatchObject({ due: 900 })
    expect(
      (await send('POST', `${path}/statements/nobody/expenses`, { description: 'x', amount: 1 })).status,
    ).toBe(404)

    const consignor = await house.tokenFor(ann, 'bidder')
    expect(await house.ask(own, { token: consignor })).toMatchObject({ status: 200, body: { due: 900 } })
    for (const token of [bidder, await house.tokenFor('otto', 'seller')])
      for (const target of [own, `${own}/proof`])
        expect((await house.ask(target, { token })).status).toBe(404)
    const lot = `/auctions/${saleId}:1`
    for (const target of [
      path,
      `${path}/lots`,
      `${path}/purchases`,
      lot,
      '/buyers/bea/purchases',
      `/streams/sale/${saleId}`,
    ])
      expect((await house.ask(target, { token: bidder })).text).not.toContain(ann)
  })

  test('CONSIGN5 a payout counts once and never exceeds the balance, and a return leaves a debt', async () => {
    const { enter, must, path, saleId, sell, send, show } = await openSale()
    const ann = await enter('Ann')
    await sell('1', 'Ann', 1_000)
    const pay = (body: object) =>
      send('POST', `${path}/statements/${ann}/payouts`, { method: 'transfer', ...body })
    expect(await pay({ amount: 901 })).toMatchObject({
      body: { code: 'over_balance', balance: 900, detail: expect.stringContaining('$9.00') },
    })
    const first = await pay({ amount: 400, reference: 'T1' })
    expect(first).toMatchObject({ status: 201, body: { balance: 500 } })
    expect((await pay({ amount: 400, reference: 'T1' })).body).toEqual({ ...first.body, repeated: true })
    expect(await pay({ amount: 401, reference: 'T1' })).toMatchObject({
      status: 409,
      body: { code: 'reference_used' },
    })
    const both = await Promise.all(['T2', 'T3'].map((reference) => pay({ amount: 500, reference })))
    expect(both.filter(({ status }) => status === 201)).toHaveLength(1)

    await must('POST', `/auctions/${saleId}:1/reopen`, { override: ['settled'] })
    expect(await show(ann)).toMatchObject({ sold: 0, paidOut: 900, balance: -900 })
    expect((await pay({ amount: 1 })).body['code']).toBe('over_balance')
    expect((await pay({ kind: 'repayment', amount: 901 })).body['code']).toBe('over_balance')
    expect((await pay({ kind: 'repayment', amount: 900 })).body).toMatchObject({ paidOut: 0, balance: 0 })
  })

  test('a late link leaves the invoice alone, a payment shows on the statement, and a returned lot leaves it', async () => {
    const { enter, must, path, sell, show } = await openSale()
    for (const lot of ['1', '2']) await sell(lot, 'Ann', 1_000)
    const [invoice] = (await must('POST', `${path}/invoices`, {}))['invoices'] as [InvoiceBody]
    const ann = await enter('Ann')
    expect(await must('GET', `${path}/totals`)).toMatchObject({ commission: 200 })
    expect(await show(ann)).toMatchObject({ due: 1_800, lots: [{ isPaid: false }, { isPaid: false }] })
    expect(await must('GET', `/invoices/${invoice.id}`)).toEqual(invoice)
    await must('POST', `/invoices/${invoice.id}/payments`, { amount: 2_000, method: 'cash' })
    await must('POST', `${path}/statements/${ann}/payouts`, { amount: 1_800, method: 'cash' })
    await must('POST', `/invoices/${invoice.id}/credit-notes`, {
      reason: 'Returned',
      lines: [invoice.lines[1]?.id],
    })
    expect(await show(ann)).toMatchObject({ balance: -900, lots: [{ isPaid: true }, { status: 'unsold' }] })
  })

  test('a sale whose price would take a statement past the largest amount is left off it, and reported', async () => {
    const { enter, list, sell } = await openSale()
    await enter('Ann')
    for (const lot of ['1', '2'])
      await sell(lot, 'Ann', 2 ** 52, await house.tokenFor(`bidder-${lot}`, 'bidder'))
    expect(await list()).toMatchObject({
      statements: [{ sold: 2 ** 52, lots: [{ lot: '1' }] }],
      unmatched: [{ text: 'Ann', lots: ['2'], isTooLarge: true }],
    })
  })
})

describe('settlement', () => {
  async function verify(proof: unknown) {
    const policy = readPolicy(sha256, String((await house.ask('/ledger')).body['policy']))
    return (await verifyText(nodePrimitives, policy, JSON.stringify(proof))).statement
  }

  test('CONSIGN6 a sale is settled once its lots have ended, and again after a change, also when it was removed', async () => {
    const { addLot, enter, hammer, must, path, sell, send, show } = await openSale()
    const ann = await enter('Ann')
    const bo = await enter('Bo')
    await sell('1', 'Ann', 1_000)
    await addLot('2', 'Bo')
    const proofOf = (id: string) => send('GET', `${path}/statements/${id}/proof`)
    expect((await send('POST', `${path}/settlement`)).body['code']).toBe('sale_not_over')
    expect((await proofOf(ann)).status).toBe(409)
    await hammer('2')
    await must('POST', `${path}/settlement`)
    const ofAnn = (await proofOf(ann)).body
    const ofBo = (await proofOf(bo)).body
    expect(await verify(ofBo)).toMatchObject({ lots: [], due: 0 })

    await must('POST', `${path}/statements/${ann}/payouts`, { amount: 100, method: 'cash' })
    expect((await show(ann)).isChanged).toBeUndefined()
    await must('POST', `${path}/statements/${ann}/expenses`, { description: 'Fotografía', amount: 50 })
    expect((await show(ann)).isChanged).toBe(true)
    expect((await proofOf(ann)).status).toBe(409)
    await must('DELETE', path)
    await must('POST', `${path}/settlement`)
    expect((await proofOf(bo)).body['salt']).toBe(ofBo['salt'])

    await close()
    await open()
    const again = await house.ask(`${path}/statements/${ann}/proof`, { token: house.operatorToken })
    expect(again.body['salt']).not.toBe(ofAnn['salt'])
    expect([(await verify(ofAnn))?.due, (await verify(again.body))?.due]).toEqual([900, 850])
  })

  test('CONSIGN7 a proof shows only its own lots, and fails with a changed price, a dropped lot or another salt', async () => {
    const { enter, must, path, sell } = await openSale()
    const ann = await enter('Ann')
    const bo = await enter('Bo')
    for (const [at, name] of ['Ann', 'Ann', 'Bo'].entries())
      await sell(String(at + 1), name, 1_000 * (at + 1))
    await must('POST', `${path}/settlement`)
    const read = async (id: string) =>
      (await must('GET', `${path}/statements/${id}/proof`)) as unknown as StatementProof
    const proof = await read(ann)
    const other = await read(bo)
    expect(await verify(proof)).toMatchObject({ consignorId: ann, due: 2_700, via: ['hammer', 'hammer'] })
    const leaves = JSON.stringify(
      [proof.settlement, proof.sales].flat().map(({ leaf, secrets }) => [leaf, secrets]),
    )
    for (const secret of ['"bea', ann, bo, proof.salt]) expect(leaves).not.toContain(secret)

    const { sales, statement } = proof
    const [first, second] = statement.lots
    const changed = (part: object, rest: object = {}) => ({
      ...proof,
      statement: { ...statement, ...part },
      ...rest,
    })
    const cheaper = { lots: [{ ...first, price: 900 }, second], due: 2_600 }
    const forged = [{ ...sales[0], leaf: sales[0]?.leaf.replace('"price":1000', '"price":900') }, sales[1]]
    for (const [wrong, why] of [
      [changed(cheaper), /was sold for 1000/],
      [changed(cheaper, { sales: forged }), /not in the signed ledger/],
      [changed({ lots: [first], due: 900 }), /number of lots/],
      [changed({ lots: [first], due: 900 }, { sales: sales.slice(0, 1) }), /not the one that was recorded/],
      [
        changed({ lots: [{ ...first, commission: 200 }, second], due: 2_600 }),
        /not the one that was recorded/,
      ],
      [changed({ consignorId: bo }), /not the one that was recorded/],
      [changed({}, { salt: other.salt }), /not the one that was recorded/],
      [changed({}, { salt: other.salt, settlement: other.settlement }), /not the one that was recorded/],
      [changed({}, { sales: [sales[0], other.sales[0]] }), /not of its sale/],
      [changed({}, { settlement: sales[0] }), /not a settlement/],
      [changed({ paidOut: 2_700 }), /extra or malformed/],
    ] as const)
      await expect(verify(wrong)).rejects.toThrow(why)
  })
})
