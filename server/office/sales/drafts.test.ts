import { describe, expect, test } from 'vitest'
import { ann, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const hour = 3_600_000
const vase = { title: 'Zebra vase', openingBid: 1_000, durationMs: hour }
const get = (path: string, token?: string) => house.ask(path, { token })
const post = (path: string, token: string, body = {}) => house.ask(path, { token, body })
const patch = (path: string, token: string, body: object) => house.ask(path, { method: 'PATCH', token, body })
const remove = (path: string, token: string) => house.ask(path, { method: 'DELETE', token })

async function newSale(terms = {}, lots = {}): Promise<string> {
  const { body, status } = await post('/sales', seller, {
    title: 'Zebra gala',
    auctioneers: ['clara'],
    ...terms,
  })
  expect(status).toBe(201)
  for (const [lot, more] of Object.entries(lots))
    expect(
      await post(`/sales/${body['id']}/lots`, seller, { ...vase, lot, ...(more as object) }),
    ).toMatchObject({ status: 201 })
  return String(body['id'])
}

describe('drafts over HTTP', () => {
  test('DRAFT1 to everybody but its staff, a draft answers like a sale that does not exist', async () => {
    const id = await newSale({ draft: true }, { 1: {} })
    const requests = (sale: string): [string, string, object?][] => [
      ...['', '/lots', '/catalogue', '/paddle', '/paddles', '/deposits', '/purchases', '/written-bids'].map(
        (part) => ['GET', `/sales/${sale}${part}`] as [string, string],
      ),
      ...['', '/terms', '/bids', '/desk'].map(
        (part) => ['GET', `/auctions/${sale}:1${part}`] as [string, string],
      ),
      ['GET', `/streams/sale/${sale}`],
      ['GET', `/streams/auction/${sale}:1`],
      ['GET', `/people?saleId=${sale}`],
      ['PATCH', `/sales/${sale}`, { title: 'Mine' }],
      ['PATCH', `/auctions/${sale}:1`, { title: 'Mine' }],
      ['POST', `/sales/${sale}/publish`, {}],
      ['POST', `/sales/${sale}/lots`, { ...vase, lot: '1' }],
      ['POST', `/sales/${sale}/paddle`, {}],
      ['POST', `/sales/${sale}/paddles`, { bidderId: 'bob', status: 'approved' }],
      ['POST', `/sales/${sale}/deposits`, { bidderId: 'bob', kind: 'received', amount: 1, reference: 'r' }],
      ['POST', '/bids', { auctionId: `${sale}:1`, amount: 1_000 }],
      ['POST', `/auctions/${sale}:1/cancel`, {}],
      ['DELETE', `/sales/${sale}/lots/1`],
      ['DELETE', `/sales/${sale}`],
    ]
    for (const token of [undefined, ann, await house.tokenFor('otto', 'seller')]) {
      const outcomes = (sale: string) =>
        Promise.all(
          requests(sale).map(async ([method, path, body]) => {
            const answer = await house.ask(path, { method, token, body })
            return [
              method,
              path.replace(sale, 'ID'),
              answer.status,
              answer.body['code'],
              answer.body['detail'],
            ]
          }),
        )
      expect(await outcomes(id)).toEqual(await outcomes('none'))
      for (const path of ['/sales', '/sales?limit=1', '/auctions'])
        expect((await get(path, token)).text).not.toContain(id)
    }
  })

  test('staff preview the views that the lots will have, and bids and auctioneers get a 404', async () => {
    const closesAt = Date.now() + 2 * hour
    const bySchedule = { durationMs: undefined }
    const id = await newSale(
      { draft: true, closesAt, closesEveryMs: 30_000 },
      { 10: bySchedule, 2: bySchedule, '2A': bySchedule },
    )
    const clara = await house.tokenFor('clara', 'seller')
    expect((await get('/sales', clara)).text).toContain(id)
    const pick = ({ askingBid, closesAt, id, status, title }: Record<string, unknown>) => ({
      askingBid,
      closesAt,
      id,
      status,
      title,
    })
    const previews = (await get(`/sales/${id}/lots`, clara)).body['lots'] as never[]
    expect(previews).toMatchObject(
      [0, 30_000, 60_000].map((ms) => ({ draft: true, closesAt: closesAt + ms })),
    )
    expect((await get(`/auctions/${id}:10`, house.operatorToken)).body).toMatchObject({
      draft: true,
      closesAt: closesAt + 60_000,
    })
    for (const action of ['open', 'close', 'cancel', 'pause', 'reopen', 'retract-bid'])
      expect((await post(`/auctions/${id}:2/${action}`, seller)).status).toBe(404)
    expect(await post(`/sales/${id}/publish`, seller)).toMatchObject({
      status: 200,
      body: { draft: false, lots: 3 },
    })
    const published = await get(`/sales/${id}/lots`)
    expect((published.body['lots'] as never[]).map(pick)).toEqual(previews.map(pick))
    expect(published.text).not.toContain('draft')
    expect((await post(`/sales/${id}/publish`, seller)).status).toBe(200)
    expect(await remove(`/sales/${id}/lots/2`, seller)).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('withdraw') },
    })
    expect(await patch(`/auctions/${id}:2`, seller, { lot: '3' })).toMatchObject({
      body: { code: 'terms_locked' },
    })
  })

  test('a draft lot is renumbered, checked by version and deleted, and the sale changes its currency', async () => {
    const id = await newSale({ draft: true }, { 1: { private: { donor: 'Dee' } }, 2: {} })
    expect(await patch(`/auctions/${id}:1`, seller, { lot: '2' })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('already has a lot 2') },
    })
    expect(await patch(`/auctions/${id}:1`, seller, { lot: '2A', version: 1 })).toMatchObject({
      status: 200,
      body: { id: `${id}:2A`, version: 2, draft: true },
    })
    expect(await patch(`/auctions/${id}:2A`, seller, { title: 'Late', version: 1 })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('current version is 2') },
    })
    expect(await patch(`/auctions/${id}:2A`, seller, { reserveVisibility: 'hidden' })).toMatchObject({
      status: 422,
      body: { detail: expect.stringContaining('reserve') },
    })
    expect((await remove(`/sales/${id}/lots/2`, seller)).status).toBe(204)
    expect((await patch(`/sales/${id}`, seller, { currency: 'EUR' })).body).toMatchObject({
      version: 2,
      lots: 1,
    })
    expect((await get(`/sales/${id}/catalogue`, seller)).body['lots']).toMatchObject([
      { lot: '2A', currency: 'EUR', private: { donor: 'Dee' } },
    ])
    expect((await remove(`/sales/${id}`, seller)).status).toBe(204)
    expect((await get(`/auctions/${id}:2A/terms`, seller)).status).toBe(404)
  })

  test('an outline has every number and each consignor once, whatever the limit', async () => {
    const from = (consignor: string) => ({ private: { consignor } })
    const id = await newSale({}, { 1: from('Dee'), 2: from('Dee'), 10: from('Eve'), '2A': {} })
    await post(`/auctions/${id}:2/cancel`, seller)
    const path = `/sales/${id}/catalogue?outline=true&limit=1`

    expect((await get(path, seller)).body).toEqual({
      lots: [],
      outline: {
        numbers: ['1', '2', '2A', '10'],
        withdrawn: ['2'],
        consignors: ['Dee', 'Eve'],
        sections: [],
      },
      showsReserves: true,
    })
    expect((await get(path, ann)).status).toBe(403)
  })

  test('a publication that cannot succeed says why and changes nothing', async () => {
    const id = await newSale(
      { draft: true },
      { 1: { durationMs: undefined }, 7: { opensAt: Date.now() - 2 * hour } },
    )
    const why = async () => (await post(`/sales/${id}/publish`, seller)).body['detail']
    expect(await why()).toContain('no closing time')
    await patch(`/sales/${id}`, seller, { closesAt: Date.now() - hour })
    expect(await why()).toContain("the sale's closing time has already passed")
    await patch(`/sales/${id}`, seller, { closesAt: Date.now() + hour })
    expect(await why()).toContain('lot 7')
    expect((await get(`/sales/${id}`)).status).toBe(404)
  })
})

describe('editing a sale over HTTP', () => {
  test('terms change until the first bid; then only texts, with a reason', async () => {
    const id = await newSale({ place: 'Lima', conditions: 'Pay\r\nsoon' }, { 1: {} })
    const path = `/sales/${id}`
    expect((await get(path)).body).toMatchObject({ conditions: 'Pay\nsoon', conditionsVersion: 1 })
    expect((await get(path)).body).not.toHaveProperty('auctioneers')
    const edited = await patch(path, seller, { place: null, charges: { feePerLot: 100 }, version: 1 })
    expect(edited.body).toMatchObject({ version: 2, conditionsVersion: 2, auctioneers: ['clara'] })
    expect(edited.body).not.toHaveProperty('place')
    expect((await patch(path, seller, { title: 'Late', version: 1 })).status).toBe(409)
    expect((await patch(path, seller, { timeZone: 'Mars/Olympus' })).body['detail']).toContain('timeZone')
    expect((await patch(path, await house.tokenFor('clara', 'seller'), { auctioneers: [] })).status).toBe(403)
    await post(`${path}/paddle`, ann)
    expect((await post('/bids', ann, { auctionId: `${id}:1`, amount: 1_000 })).status).toBe(201)
    expect((await patch(path, seller, { currency: 'JPY', reason: 'Risk' })).body['code']).toBe('terms_locked')
    expect((await patch(path, seller, { conditions: 'Pay now' })).body['code']).toBe('reason_required')
    await patch(path, seller, { conditions: 'Pay now', reason: 'Typo' })
    const { events } = (await get(`/streams/sale/${id}?type=sale_edited`)).body
    expect(events).toMatchObject([
      { event: { version: 2, fields: ['charges', 'place'] } },
      { event: { version: 3, conditionsVersion: 3, fields: ['conditions'], reason: 'Typo' } },
    ])
  })
})

describe('private fields over HTTP', () => {
  const fields = { consignor: 'Quixote', notes: 'Quixote\nwants it back' }

  test('only staff read them, only the seller and operators read a reserve, and an edit makes no version', async () => {
    const id = await newSale({}, { 1: { reserve: 7_777, private: fields } })
    const clara = await house.tokenFor('clara', 'seller')
    const otto = await house.tokenFor('otto', 'seller')
    for (const path of [`/sales/${id}/catalogue`, `/auctions/${id}:1/terms`]) {
      for (const token of [seller, house.operatorToken])
        expect((await get(path, token)).text).toMatch(/"reserve":7777.*Quixote/)
      expect((await get(path, clara)).text).toContain('Quixote')
      expect((await get(path, clara)).text).not.toContain('"reserve"')
      expect((await get(path, otto)).status).toBe(403)
    }
    const edited = await patch(`/auctions/${id}:1`, clara, { private: { location: 'Quixote shelf' } })
    expect(edited.body).toMatchObject({ version: 1, seq: 1 })
    expect((await get(`/auctions/${id}:1/terms`, seller)).body['private']).toEqual({
      location: 'Quixote shelf',
    })
    for (const path of [
      `/auctions/${id}:1`,
      `/sales/${id}/lots`,
      `/streams/auction/${id}:1`,
      '/streams/house',
    ])
      expect((await get(path, house.operatorToken)).text).not.toContain('Quixote')
    expect(house.logLines.join()).not.toContain('Quixote')
  })

  test('a standalone auction has them too, within limits, and null clears them', async () => {
    const { id } = (await post('/auctions', seller, { ...vase, private: fields })).body
    expect((await get(`/auctions/${id}/terms`, seller)).body).toMatchObject({ ...vase, private: fields })
    for (const tooMuch of [{ a: 'x'.repeat(5_000), b: 'x'.repeat(5_000) }, { '': 'x' }, { cost: 5 }])
      expect((await patch(`/auctions/${id}`, seller, { private: tooMuch })).status).toBe(400)
    await patch(`/auctions/${id}`, seller, { private: null })
    expect((await get(`/auctions/${id}/terms`, seller)).body).not.toHaveProperty('private')
  })
})
