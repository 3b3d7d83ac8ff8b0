import { describe, expect, it } from 'vitest'
import { cursorLengthMax, readCursor, readStreamName, writeCursor } from './streams.ts'

describe('STREAM4 names and cursors', () => {
  it.each([
    ['account', { kind: 'account' }],
    ['account/ann@x.example', { kind: 'account', id: 'ann@x.example' }],
    ['auction/sale-7:lot-3', { kind: 'auction', id: 'sale-7:lot-3' }],
    ['book/nyx:gold', { kind: 'book', id: 'nyx:gold' }],
    ['sales', { kind: 'sales' }],
    ['house', { kind: 'house' }],
  ])('reads %s', (text, name) => {
    expect(readStreamName(text)).toEqual(name)
  })

  it.each(['', 'auction', 'auction/', 'auction/a/b', 'account/ä', 'sales/1', 'house/x', 'Sales', 'book'])(
    'refuses "%s"',
    (text) => {
      expect(readStreamName(text)).toBeUndefined()
    },
  )

  it('reads the cursors that it writes, and no others', () => {
    for (const places of [
      [{ timeline: 0, position: 0 }],
      [
        { timeline: 3, position: Number.MAX_SAFE_INTEGER },
        { timeline: 0, position: 7 },
      ],
    ])
      expect(readCursor(writeCursor(places))).toEqual(places)
    const long = writeCursor(Array.from({ length: cursorLengthMax }, () => ({ timeline: 0, position: 0 })))
    for (const text of ['', '7', '1-', '1-2.', '-1-2', '1-2,1-3', '1-9999999999999999', long])
      expect(readCursor(text)).toBeUndefined()
  })
})
