import { expect, test } from 'vitest'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const post = (path: string, body: object = {}) => house.ask(path, { token: seller, body })

async function openSale(): Promise<string> {
  const path = `/sales/${(await post('/sales', { title: 'Gala' })).body['id']}`
  for (const lot of ['1', '2'])
    await post(`${path}/lots`, { lot, title: 'Hamper', openingBid: 100, durationMs: 600_000 })
  return path
}

test('WHOLE1: each change to a whole sale is one request', async () => {
  const path = await openSale()
  const steps = [
    ['extend', { byMs: 60_000 }, 'open'],
    ['pause', {}, 'paused'],
    ['resume', {}, 'open'],
    ['close', {}, 'passed'],
    ['reopen', { forMs: 60_000, reason: 'Too early' }, 'open'],
  ] as const
  for (const [action, request, status] of steps) {
    const { body } = await post(`${path}/${action}`, request)
    expect(body).toMatchObject({ changed: 2, skippedCount: 0 })
    expect('pausedAt' in Object(body['sale'])).toBe(action === 'pause')
    expect((await house.ask(`${path}/lots`)).body['lots']).toMatchObject([{ status }, { status }])
  }
})

test('WHOLE1: when two staff extend the same version, the second is told', async () => {
  const path = await openSale()
  const extend = () => post(`${path}/extend`, { byMs: 60_000, version: 1 })
  expect((await extend()).status).toBe(200)
  expect((await extend()).body).toMatchObject({
    code: 'state_changed',
    detail: expect.stringContaining('version is 2'),
  })
  expect((await post(`${path}/extend`, { byMs: -1 })).body['detail']).toContain('byMs')
})
