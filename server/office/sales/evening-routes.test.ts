import { expect, test } from 'vitest'
import type { EveningBody } from '../../../protocol/office/evening.ts'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const post = async (path: string, body: object = {}) => (await house.ask(path, { token: seller, body })).body
const createSale = async (draft = false) => String((await post('/sales', { title: 'Gala', draft }))['id'])
const read = async (id: string) => (await house.ask(`/sales/${id}/evening`)).body as EveningBody

test('EVENING1: anyone reads the latest announcement, until staff take it down', async () => {
  const id = await createSale()
  await post(`/sales/${id}/lots`, { lot: '1', title: 'Hamper', openingBid: 100, durationMs: 600_000 })
  await post(`/sales/${id}/announce`, { text: 'Ten minutes left' })
  await post(`/auctions/${id}:1/announce`, { kind: 'fair_warning', text: 'Going twice' })
  const { at = 0, ...rest } = (await read(id)).announcement ?? {}
  expect(rest).toEqual({ text: 'Ten minutes left', until: at + 600_000 })
  await post(`/auctions/${id}:1/announce`, { text: 'The basket is included' })
  expect((await read(id)).announcement).toMatchObject({ text: 'The basket is included', lot: '1' })
  await house.ask(`/sales/${id}/announce`, { method: 'DELETE', token: seller })
  expect(await read(id)).toEqual({ projector: 'totals' })
})

test('EVENING1, EVENING2: an announcement needs a text, a published sale, and a mail server for e-mail', async () => {
  const id = await createSale()
  expect((await post(`/sales/${id}/announce`, { text: ' ' }))['detail']).toContain('text')
  expect((await post(`/sales/${id}/announce`, { text: 'Hurry', email: true }))['detail']).toContain(
    'not set up',
  )
  expect((await post(`/sales/${await createSale(true)}/announce`, { text: 'Hurry' }))['detail']).toContain(
    'not published',
  )
  expect(await read(id)).toEqual({ projector: 'totals' })
})

test('EVENING3: the projector keeps its screen through an announcement', async () => {
  const id = await createSale()
  await post(`/sales/${id}/projector`, { screen: 'lot' })
  await post(`/sales/${id}/announce`, { text: 'Take your seats' })
  expect((await read(id)).projector).toBe('lot')
})
