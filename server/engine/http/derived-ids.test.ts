import { randomUUID } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { isId, type RequestId, type SubjectId } from '../../../protocol/ids.ts'
import { auctionIdOf, buyerIdOf, newRequestId, requestIdOf, strangerOf } from './derived-ids.ts'

const ann = 'ann' as SubjectId
const key = (text: string) => text as RequestId

describe('derived ids', () => {
  test('HTTP4 the same subject and request id name the same auction and buyer, different ones name different ones', () => {
    expect(auctionIdOf(ann, key('k'))).toBe(auctionIdOf(ann, key('k')))
    expect(auctionIdOf(ann, key('k'))).toMatch(/^[a-z2-7]{20}$/)
    const all = [
      auctionIdOf(ann, key('k')),
      auctionIdOf(ann, key('l')),
      auctionIdOf('bob' as SubjectId, key('k')),
      auctionIdOf('an' as SubjectId, key('nk')),
      buyerIdOf(ann, key('k'), 'a'),
      buyerIdOf(ann, key('k'), 'b'),
      buyerIdOf('bob' as SubjectId, key('k'), 'a'),
    ]
    expect(new Set(all).size).toBe(all.length)
    expect(buyerIdOf(ann, key('k'), 'a')).toBe(buyerIdOf(ann, key('k'), 'a'))
  })

  test('HTTP4 a client without a token is known from anywhere by a random key, by any other only from its address', () => {
    const isKnownAnywhere = (text: string) =>
      strangerOf(key(text), '192.0.2.1') === strangerOf(key(text), '198.51.100.7')
    const known = Array.from({ length: 200 }, () => isKnownAnywhere(randomUUID())).filter(Boolean).length
    expect(known, 'a few have four characters in a row by chance').toBeGreaterThan(160)
    expect(isKnownAnywhere('0192F8A1-7C3B-7D4E-9A5F-6B2C8D1E0F93'), 'version 7').toBe(true)
    for (const text of [
      '1',
      'registration-0001-of-ana',
      'ana@example.com',
      'a'.repeat(40),
      // A hash of a name, as long as a random key.
      'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
      '886313e1-3b8a-5372-9b90-0c9aee199e5d',
      'c232ab00-9414-11ec-b3c8-9f6bdeced846',
      '00000000-0000-4000-8000-000000000001',
      '12345678-1234-4234-8234-123456789abc',
      '98765432-0fed-4cba-9876-543210fedcba',
    ])
      expect(isKnownAnywhere(text), text).toBe(false)
    expect(strangerOf(key('1'), '192.0.2.1')).toBe(strangerOf(key('1'), '192.0.2.1'))
    expect(isId(strangerOf(key('1'), '::1'))).toBe(true)
  })

  test('HTTP3 any visible key up to 255 characters is valid, quoted or not; an id stays as it is', () => {
    expect(requestIdOf('abc-1')).toBe('abc-1')
    expect(requestIdOf('"abc-1"')).toBe('abc-1')
    expect(requestIdOf('my key / 7')).toBe('my key / 7')
    expect(requestIdOf('"my key / 7"')).toBe('my key / 7')
    const long = requestIdOf(`my key / 7${'x'.repeat(245)}`)
    expect(isId(long)).toBe(true)
    expect(long).toBe(requestIdOf(`"my key / 7${'x'.repeat(245)}"`))
    expect(long).not.toBe(requestIdOf(`my key / 8${'x'.repeat(245)}`))
    expect(requestIdOf(String(long)), 'no other key takes the id of a hashed one').not.toBe(long)
    for (const bad of ['x'.repeat(256), 'a\u0001', 'ключ', '""'])
      expect(requestIdOf(bad), bad).toBeUndefined()
    expect(newRequestId()).not.toBe(newRequestId())
  })
})
