import { expect, test } from 'vitest'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const post = (path: string, body: object = {}) => house.ask(path, { token: seller, body })

async function openSale(): Promise<string> {
  const { id } = await house.call(seller, 'createSale', { body: { title: 'Gala' } })
  for (const lot of ['1', '2'])
    await house.call(seller, 'createLot', {
      id,
      body: { lot, title: 'Hamper', openingBid: 100, durationMs: 600_000 },
    })
  return id
}

test('WHOLE1: each change to a whole sale is one request', async () => {
  const id = await openSale()
  const steps = [
    [() => house.call(seller, 'extendSale', { id, body: { byMs: 60_000 } }), 'open'],
    [() => house.call(seller, 'pauseSale', { id }), 'paused'],
    [() => house.call(seller, 'resumeSale', { id }), 'open'],
    [() => house.call(seller, 'closeSale', { id }), 'passed'],
    [() => house.call(seller, 'reopenSale', { id, body: { forMs: 60_000, reason: 'Too early' } }), 'open'],
  ] as const
  for (const [change, status] of steps) {
    const result = await change()
    expect(result).toMatchObject({ changed: 2, skippedCount: 0 })
    expect('pausedAt' in result.sale).toBe(status === 'paused')
    expect((await house.call(undefined, 'listLots', { id })).lots).toMatchObject([{ status }, { status }])
  }
})

test('WHOLE1: when two staff extend the same version, the second is told', async () => {
  const path = `/sales/${await openSale()}`
  const extend = () => post(`${path}/extend`, { byMs: 60_000, version: 1 })
  expect((await extend()).status).toBe(200)
  expect((await extend()).body).toMatchObject({
    code: 'state_changed',
    detail: expect.stringContaining('version is 2'),
  })
  expect((await post(`${path}/extend`, { byMs: -1 })).body['detail']).toContain('byMs')
})
