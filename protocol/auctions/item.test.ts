import { expect, it } from 'vitest'
import { checkHttpBody } from '../http/http-bodies.ts'
import { storedItem } from './item.ts'

const terms = { title: 'A digger', openingBid: 100, durationMs: 1_000 }
const url = 'https://pictures.example/digger.jpg'

it.each(['createAuction', 'editAuction'] as const)(
  'SALE10 %s keeps a malformed member, and names it',
  (name) => {
    const item = { images: [url], estimate: 5_000, description: 'Yellow' }
    expect(checkHttpBody(name, { ...terms, item, colour: 'yellow' })).toMatchObject({
      ok: true,
      body: { item },
      ignoredFields: ['colour', 'item.images', 'item.estimate'],
    })
  },
)

it('SALE10 a lot with a malformed member is refused', () => {
  expect(checkHttpBody('createLot', { ...terms, lot: '1', item: { images: [url] } })).toMatchObject({
    ok: false,
    message: expect.stringContaining('images.0 must be {url'),
  })
})

it.each([
  [{ wood: 'oak', images: [{ alt: 'A digger', url }] }],
  [{ description: null }],
  [[1, 2]],
  [7],
  ['Yellow'],
  [null],
])('a single item holds %j unchanged, without a warning', (item) => {
  const read = checkHttpBody('createAuction', { ...terms, item })
  expect(read).not.toHaveProperty('ignoredFields')
  expect(JSON.stringify(read.ok && read.body.item)).toBe(JSON.stringify(item))
})

it('a response may hold a malformed member', () => {
  expect(storedItem.parse({ images: [url] })).toEqual({ images: [url] })
})
