/** What a request gets when it leaves a choice out. */
import { expect, test } from 'vitest'
import { ann, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

async function must(path: string, token?: string, body?: object) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer
}

const collection = '12 Elm Lane, gate code 4711'

test('KIND3 only staff and winners learn where to collect, unless the sale shows that', async () => {
  const id = (await must('/sales', seller, { title: 'Clocks', collection })).body['id']
  const sale = `/sales/${id}`
  await must(`${sale}/lots`, seller, { lot: '1', title: 'Clock', openingBid: 100, durationMs: 60_000 })
  await must(`${sale}/paddle`, ann, {})
  await must('/bids', ann, { auctionId: `${id}:1`, amount: 100 })
  const bills = `/buyers/ann/bills?about=${id}`
  for (const path of ['/sales', sale, `${sale}/first-screen`])
    for (const token of [undefined, ann]) expect((await must(path, token)).text).not.toContain('gate code')
  expect((await must(bills, ann)).text).not.toContain('gate code')
  expect((await must(sale, seller)).body).toMatchObject({ collection })

  await must(`/auctions/${id}:1/close`, seller, {})
  expect((await must(bills, ann)).body).toMatchObject({ bills: [{ collection }] })
  const [invoice] = (await must(`${sale}/invoices`, seller, {})).body['invoices'] as { id: string }[]
  expect((await must(`/invoices/${invoice?.id}`, ann)).body).toMatchObject({ collection })

  const open = await must('/sales', seller, { title: 'Tools', collection, showsCollection: true })
  expect((await must(`/sales/${open.body['id']}`)).body).toMatchObject({ collection })
})

test("an auction is in the house's currency, unless it names another", async () => {
  await must('/house', house.operatorToken, { currency: 'EUR' })
  const terms = { title: 'Lamp', openingBid: 100, durationMs: 60_000 }
  expect((await must('/auctions', seller, terms)).body['currency']).toBe('EUR')
  expect((await must('/auctions', seller, { ...terms, currency: 'JPY' })).body['currency']).toBe('JPY')
})

test.for([
  ['/auctions', { title: 'Lamp', openingBid: 100, durationMs: 60_000 }],
  ['/sales', { title: 'Lamps' }],
] as const)('HTTP3 a retry of POST %s keeps the currency of its first attempt', async ([path, body]) => {
  const send = (key: string, more = {}) =>
    house.ask(path, { token: seller, key: path + key, body: { ...body, ...more } })
  await must('/house', house.operatorToken, { currency: 'GBP' })
  const { id } = (await send('first')).body

  await must('/house', house.operatorToken, { currency: 'JPY' })
  expect(await send('first')).toMatchObject({ status: 201, body: { id, currency: 'GBP' } })
  for (const change of [{ title: 'Other' }, { currency: 'JPY' }])
    expect((await send('first', change)).body).toMatchObject({ code: 'duplicate_request_differs' })

  const second = await send('second')
  expect(second.body).toMatchObject({ currency: 'JPY' })
  await house.ask(`${path}/${second.body['id']}`, {
    method: 'PATCH',
    token: seller,
    body: { currency: 'EUR' },
  })
  expect(await send('second')).toMatchObject({
    status: 201,
    body: { id: second.body['id'], currency: 'EUR' },
  })
})

test('WIRE6 a misspelt field does not widen a write to everybody', async () => {
  const sale = `/sales/${(await must('/sales', seller, { title: 'Clocks' })).body['id']}`
  const token = house.operatorToken
  for (const [path, body] of [
    ['/tokens/revoke', { userId: 'ann' }],
    [`${sale}/invoices`, { buyerId: 'ann' }],
  ] as const)
    expect((await house.ask(path, { token, body })).body['detail']).toContain('would apply to all')
  await must(`${sale}/paddle`, ann, {})

  const named = await must('/tokens/revoke', token, { subject: 'zoe', note: 'left' })
  expect(named.body['ignoredFields']).toEqual(['note'])
})
