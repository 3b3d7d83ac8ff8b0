import { afterAll, expect, test } from 'vitest'
import { startVerb, temporaryFolder } from '../../clients/cli/testing/harness.ts'
import { applyEvent } from '../../clients/core/lots/auction-state.ts'
import { ann, client, house, openOneHouse, seller } from '../../server/testing/one-house.ts'

openOneHouse()
const folder = temporaryFolder()
afterAll(() => folder.remove())

const edit = (id: string, body: object) =>
  house.ask(`/auctions/${id}`, { method: 'PATCH', token: house.operatorToken, body })
const bid = (auctionId: string, amount: number) =>
  house.ask('/bids', { token: ann, body: { auctionId, amount } })
const env = () => ({
  MARTILLO_URL: house.server.url,
  MARTILLO_DATA_DIR: folder.path,
  MARTILLO_TOKEN: house.operatorToken,
})

test('a refused edit names the field and changes nothing', async () => {
  const id = await house.createAuction({ openingBid: 100, reserve: 1_000 })
  const refusal = async (body: object) => {
    const { body: problem, status } = await edit(id, body)
    return `${status} ${problem['code']}: ${problem['detail']}`
  }
  expect(await refusal({ title: null })).toMatch(/field_invalid: title/)
  expect(await refusal({ buyNow: 500 })).toMatch(/terms_invalid: buyNow must be at least reserve/)
  expect(await refusal({ lotFee: 5 })).toMatch(/terms_invalid: lotFee applies only to a lot/)
  expect(await refusal({ title: 'X', version: 2 })).toMatch(/409 state_changed: .*current version is 1/)
  await bid(id, 800)
  expect(await refusal({ title: 'X' })).toMatch(/422 reason_required/)
  expect(await refusal({ reserve: 2_000, reason: 'Why' })).toMatch(/409 terms_locked: reserve/)
  expect((await house.ask(`/auctions/${id}`)).body).toMatchObject({ version: 1, corrections: [] })
})

test('a watcher that applies the events has the same view as a new snapshot, also when a number is used again', async () => {
  const { body: sale } = await house.ask('/sales', { token: seller, body: { title: 'Clocks' } })
  const id = `${sale['id']}:1`
  const lot = { lot: '1', title: 'Clok', openingBid: 100, durationMs: 600_000, reserve: 1_000 }
  const add = (more: object) =>
    house.ask(`/sales/${sale['id']}/lots`, { token: seller, body: { ...lot, ...more } })
  await add({ softClose: { windowMs: 1_000, extensionMs: 1_000 } })
  await house.ask(`/sales/${sale['id']}/paddle`, { token: ann, body: {} })
  const watcher = await client()
  const { auction: first } = await watcher.ask({ type: 'subscribe', auctionId: id })
  const compare = async () => {
    const { body: view } = await house.ask(`/auctions/${id}`)
    await watcher.find(({ seq }) => seq === view['seq'])
    const events = watcher.frames.filter(({ auctionId }) => auctionId === id)
    expect((events as never[]).reduce(applyEvent, first as never)).toEqual(view)
    return view
  }
  await edit(id, { softClose: null, item: { description: 'Brass' } })
  await bid(id, 800)
  await edit(id, { title: 'Clock', reserve: 555, reason: 'A typo' })
  expect(await compare()).toMatchObject({
    version: 3,
    price: 555,
    corrections: [{ fields: ['reserve', 'title'] }],
  })
  await house.ask(`/auctions/${id}/cancel`, { token: seller, body: {} })
  expect(await add({ title: 'Vase' })).toMatchObject({ status: 201 })
  expect(await compare()).toMatchObject({
    title: 'Vase',
    version: 4,
    status: 'open',
    price: null,
    corrections: [],
  })
  expect((await house.ask(`/auctions/${id}/bids`)).body).toEqual({ bids: [] })
})

test('auction edit changes only what it is given', async () => {
  const id = await house.createAuction({
    currency: 'EUR',
    reserve: 9_000,
    tags: ['oak'],
    item: { year: 1968 },
  })
  const run = (...more: string[]) => startVerb(['auction', 'edit', id, ...more], env()).ended
  const changes = ['--opening', '12.50', '--description', 'Brass', '--remove', 'reserve']
  expect((await run(...changes)).stdout).toContain('saved as version 2')
  expect((await run(...changes)).stdout).toContain('nothing changed')
  expect((await run('--title', 'X', '--if-version', '1')).stderr).toContain('current version is 2')
  expect((await house.ask(`/auctions/${id}`)).body).toMatchObject({
    currency: 'EUR',
    openingBid: 1_250,
    reserve: 'none',
    tags: ['oak'],
    item: { year: 1968, description: 'Brass' },
  })
})
