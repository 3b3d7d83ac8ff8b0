import { expect, it } from 'vitest'
import { base64, fromBase64, fromJson, ProofError, utf8 } from './primitives.ts'

it('base64 spells the examples of RFC 4648', () => {
  const spelled = ['', 'f', 'fo', 'foo', 'foob', 'fooba', 'foobar'].map((text) => base64(utf8(text)))
  expect(spelled).toEqual(['', 'Zg==', 'Zm8=', 'Zm9v', 'Zm9vYg==', 'Zm9vYmE=', 'Zm9vYmFy'])
})

it('base64 reads back every byte at every place of a group', () => {
  for (let length = 1; length <= 7; length++)
    for (let first = 0; first < 256; first++) {
      const bytes = Uint8Array.from({ length }, (_, at) => first + 89 * at)
      expect(fromBase64(base64(bytes), 'it')).toEqual(bytes)
    }
})

it.each(['Zg', 'Zh==', 'Zm9=', 'Z===', '====', 'Zg==Zg==', 'Zm-_', 'Zm9\n', 'Zm9é'])(
  '%j is not canonical base64',
  (text) => {
    expect(() => fromBase64(text, 'it')).toThrow(ProofError)
  },
)

it('JSON may have many brackets, but not many levels', () => {
  expect(fromJson(`[${'[],'.repeat(100)}[]]`, 'it')).toHaveLength(101)
  expect(() => fromJson(`${'[{"a":'.repeat(33)}0${'}]'.repeat(33)}`, 'it')).toThrow('nested too deeply')
})
