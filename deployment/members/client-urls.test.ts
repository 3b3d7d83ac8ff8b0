import { expect, it } from 'vitest'
import { findDirectUrl } from './client-urls.ts'

it.each([
  ['http://127.0.0.1:8080', '127.0.0.1:7400', undefined, 'http://127.0.0.1:8080'],
  ['http://0.0.0.0:8080', '10.0.0.2:7400', undefined, 'http://10.0.0.2:8080'],
  ['http://[::]:8080', '[fd00::2]:7400', undefined, 'http://[fd00::2]:8080'],
  ['http://127.0.0.1:8080', '10.0.0.2:7400', undefined, undefined],
  ['http://0.0.0.0:8080', '10.0.0.2:7400', 'https://bids.example.org', undefined],
])(
  'a member that listens at %s, with address %s and public URL %s, tells clients %s',
  (url, memberAddress, publicUrl, told) => {
    expect(findDirectUrl(url, { memberAddress, publicUrl })).toBe(told)
  },
)
