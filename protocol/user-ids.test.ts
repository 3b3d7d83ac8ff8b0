import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { idShape } from './ids.ts'
import { decodeUserId, encodeUserId, isUserId } from './user-ids.ts'

test('AUTH30 a valid id is stored as it is, and any other in a form that never changes', async () => {
  await fc.assert(fc.property(fc.stringMatching(idShape), (id) => encodeUserId(id) === id))
  expect(encodeUserId('auth0|123')).toBe('ext:_.auth0_7C_123')
  expect(encodeUserId("é_'x")).toBe('ext:_._C3A95F27_x')
})

test('AUTH30 every user id comes back unchanged', async () => {
  const texts = fc.oneof(fc.string(), fc.string({ unit: 'grapheme' })).filter(isUserId)
  await fc.assert(fc.property(texts, (id) => decodeUserId(encodeUserId(id)) === id))
})

test.each(['', ' ada', 'a\nb', '\ud800', 'x'.repeat(129), '|'.repeat(61)])(
  'AUTH30 %j is no user id',
  (text) => {
    expect(isUserId(text)).toBe(false)
  },
)

test.each(['ext:_.ada', 'ext:_._FF_', 'ext:auth0_7C123'])('AUTH30 %s stands for no other id', (subject) => {
  expect(decodeUserId(subject)).toBe(subject)
})
